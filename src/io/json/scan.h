/* The lines of one partition, batch by batch: what json_files gives the engine. */
#ifndef IO_JSON_SCAN_H
#define IO_JSON_SCAN_H

#include "io/json/plan.h"

struct json_scan;

/* Borrows the source and `columns`, each of which is asked for once. The rest is said of the
 * functions of these names in io/source.h. */
dk_status json_scan_open(const struct json_source *source, int32_t partition,
                         const int32_t *columns, int32_t ncolumns, struct json_scan **out,
                         dk_error *err) DK_NODISCARD;
dk_status json_scan_next(struct json_scan *scan, int64_t max_rows, int64_t *nrows,
                         dk_error *err) DK_NODISCARD;
dk_status json_scan_load(struct json_scan *scan, int32_t first, int32_t ncolumns,
                         const int32_t *rows, int64_t nrows, struct vec *vecs,
                         dk_error *err) DK_NODISCARD;
struct csv_input *json_scan_input(struct json_scan *scan);
int64_t json_scan_nbytes(const struct json_scan *scan);
void json_scan_close(struct json_scan *scan);

#endif
