/* The keys of rows that come block by block, as numbers (key_lists.h). */
#ifndef KERNELS_KEY_NUMBERING_H
#define KERNELS_KEY_NUMBERING_H

#include "column/kernels/hash/key_lists.h"

struct key_numbering;

/* Whether a column that has `nvalues` different values in `nrows` rows seems to have few in `nmore`
 * others. */
bool key_numbering_suits(int64_t nrows, int64_t nvalues, int64_t nmore);

/* For rows with the types of `columns`, which are two or more, and about `nrows` of them. A row in
 * which a value is missing has no key, unless `keeps_missing`. */
dk_status key_numbering_new(struct memory *memory, const struct view *columns, int32_t ncolumns,
                            bool keeps_missing, int64_t nrows,
                            struct key_numbering **out) DK_NODISCARD;
void key_numbering_free(struct key_numbering *keys);
dk_status key_numbering_add(struct key_numbering *keys, const struct view *columns) DK_NODISCARD;
/* The same of rows whose keys are written. */
dk_status key_numbering_add_keys(struct key_numbering *keys, const struct view *texts) DK_NODISCARD;

int32_t key_numbering_ncolumns(const struct key_numbering *keys);
/* Appends the keys of the first `nrows` rows to `out`, of type DK_TEXT. */
dk_status key_numbering_write(const struct key_numbering *keys, int64_t nrows,
                              struct vec *out) DK_NODISCARD;
/* Writes what key_lists_open() reads, and the numbers of all rows.
 * Ownership: the columns are the caller's; NULL: the numbers would be too large. */
dk_status key_numbering_finish(const struct key_numbering *keys, struct column **parts,
                               int64_t *starts, struct column **numbers) DK_NODISCARD;

#endif
