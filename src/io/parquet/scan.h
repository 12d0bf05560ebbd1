/* The rows of one partition, batch by batch: what parquet_files gives the engine. */
#ifndef IO_PARQUET_SCAN_H
#define IO_PARQUET_SCAN_H

#include "io/parquet/plan.h"

/* The functions of these names in io/source.h. The scan borrows the source, whose memory it takes.
 */
dk_status parquet_scan_open(struct memory *memory, const struct source *self, int32_t partition,
                            const int32_t *columns, int32_t ncolumns, struct source_scan **out,
                            dk_error *err) DK_NODISCARD;
int64_t parquet_scan_skip(struct source_scan *self, const struct source_condition *conditions,
                          int32_t count);
dk_status parquet_scan_next(struct source_scan *self, int64_t max_rows, int64_t *nrows,
                            dk_error *err) DK_NODISCARD;
dk_status parquet_scan_load(struct source_scan *self, int32_t first, int32_t ncolumns,
                            const int32_t *rows, int64_t nrows, struct vec *vecs,
                            dk_error *err) DK_NODISCARD;
dk_status parquet_scan_load_beside(struct source_scan *self, int32_t lane, int32_t column,
                                   const int32_t *rows, int64_t nrows, struct vec *vec,
                                   dk_error *err);
bool parquet_scan_bounds(struct source_scan *self, int32_t column, struct vec *out);
bool parquet_scan_count(struct source_scan *self, int32_t column, int64_t *nvalues);
int64_t parquet_scan_pass(struct source_scan *self);
dk_status parquet_scan_load_codes(struct source_scan *self, int32_t lane, int32_t column,
                                  const int32_t *rows, int64_t nrows, struct vec *vec,
                                  struct vec *codes, dk_error *err);
dk_status parquet_scan_append(struct source_scan *self, int32_t column, int64_t nrows,
                              struct vec *vec, dk_error *err) DK_NODISCARD;
void parquet_scan_narrow(struct source_scan *self, int64_t first, int64_t nrows);
void parquet_scan_omit_values(struct source_scan *self, int32_t column);
void parquet_scan_again(struct source_scan *self);
int64_t parquet_scan_nbytes(const struct source_scan *self);
void parquet_scan_close(struct source_scan *self);

#endif
