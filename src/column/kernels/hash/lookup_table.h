/* A hash table from literal keys to literal values, built once and probed by any thread. */
#ifndef KERNELS_LOOKUP_TABLE_H
#define KERNELS_LOOKUP_TABLE_H

#include "column/vec.h"

struct lookup_table;

/* `keys` are strings, or values of 64 bits: int64, uint64, float64, timestamps or durations. There
 * is a value for each. Of equal keys the last one counts. Borrows the data of
 * both.   NULL: out of memory. */
struct lookup_table *lookup_table_new(struct memory *memory, const struct view *keys,
                                      const struct view *values) DK_NODISCARD;
void lookup_table_free(struct lookup_table *table);

/* out = the value of each row's key, or a missing one if there is no such key. A missing key
 * matches missing rows. member_set_key_type() of `in` is that of the keys.   Errors: DK_ENOMEM. */
dk_status lookup_table_apply(const struct lookup_table *table, const struct view *in,
                             struct vec *out, dk_error *err) DK_NODISCARD;

#endif
