/* The levels of an index that rows got from several keys.
 *
 * Such an index is one text column of row keys (kernels/sort/row_key.h), so it is aligned, sorted,
 * joined and sent as any other. Its name tells the levels: byte 1, then for each one the letter of
 * its type
 * ('a' + dk_type), the length of its name or nothing if it has none, a colon, and the name. Users
 * never see it: what prints, exports or takes the index apart reads it with this. After the letter
 * of a categorical level may come its categories (level_categories.h): their length in square
 * brackets, then their encoding. */
#ifndef COLUMN_LEVELS_H
#define COLUMN_LEVELS_H

#include "base/text.h"
#include "column/kernels/sort/row_key.h"
#include "column/kernels/strings/words.h"
#include "column/table.h"

struct level {
    dk_type type;
    const char *name; /* not terminated; NULL: none */
    size_t nbytes;
    struct word categories; /* encoded; empty: the sorted values of the rows */
};

/* Reads the levels that an index name tells, at most ROW_KEY_MAX, into `out`, which may be NULL.
 * Returns how many there are; 0: it is the name of an index of one level, or NULL. */
int32_t levels_read(const char *index_name, struct level *out);
void levels_write(struct text *text, const struct level *levels, int32_t nlevels);
/* Whether the row keys of two indexes can be compared: both have one level, or as many levels, with
 * floats in the same ones. */
bool levels_are_comparable(const char *left_name, const char *right_name);

/* A name that is a number, as those of columns without names are in pandas: this byte, then its
 * digits. "0" is another name. */
#define NAME_IS_NUMBER '\2'

/* A name as people read it. Names of columns may have several parts, too: "(x, sum)" is written
 * into `room`, cut if it is too long. Others, and NULL, are returned as they are. */
#define LEVELS_SHOWN_MAX 256
const char *levels_shown(const char *name, char room[LEVELS_SHOWN_MAX]);

/* The values of each level of `table`'s index, which has some.   Errors: DK_ENOMEM, DK_EPARSE (it
 * was made by others). */
dk_status levels_columns(const dk_table *table, const struct level *levels, int32_t nlevels,
                         struct column **out, dk_error *err) DK_NODISCARD;
/* `table` with the levels of its index as columns before (`first`) or behind its own, and rows
 * numbered from 0. Unnamed levels are called `unnamed`, in which a # is their number; NULL: they
 * have no name. It is as much of a series as `table`. */
dk_status levels_spread(const dk_table *table, const char *unnamed, bool first, dk_table **out,
                        dk_error *err) DK_NODISCARD;
/* The opposite: the last `nlevels` columns, whose names may be NULL, become the index.
 * Errors: DK_ENOMEM. */
dk_status levels_gather(const dk_table *table, int32_t nlevels, dk_table **out) DK_NODISCARD;

#endif
