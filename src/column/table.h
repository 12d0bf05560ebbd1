/* Tables: named columns and an index. */
#ifndef COLUMN_TABLE_H
#define COLUMN_TABLE_H

#include "column/column.h"
#include "column/types/index_fields.h"

/* Immutable once shared. `index` NULL: rows are labelled 0 .. nrows - 1 (pandas RangeIndex).
 * Names are owned by the table; names[0] may be NULL for an unnamed series. */
struct dk_table {
    atomic_int refs;
    struct memory *memory;
    uint64_t serial; /* of its ledger: no other table had it */
    int64_t nrows;
    int32_t ncolumns;
    bool is_series;
    char **names;
    struct column **columns;
    struct index_fields index_fields; /* its strings and levels lie behind the table */
    struct column *index;
};

/* Borrows names and columns (references are added). `index` and `index_name` may be NULL. All
 * columns have `nrows` rows. */
dk_status table_new(struct memory *memory, int64_t nrows, int32_t ncolumns,
                    const char *const *names, struct column *const *columns, const char *index_name,
                    struct column *index, bool is_series, dk_table **out) DK_NODISCARD;
/* The same with an index that may have levels. */
dk_status table_new_indexed(struct memory *memory, int64_t nrows, int32_t ncolumns,
                            const char *const *names, struct column *const *columns,
                            struct index_fields index_fields, struct column *index, bool is_series,
                            dk_table **out) DK_NODISCARD;
/* Rows of `tables` one after another; names and types must agree (DK_ETYPE names the column).
 * Numbered rows become an int64 index that starts again at every table (pandas concat), except for
 * a single table. */
dk_status table_concat(struct memory *memory, dk_table *const *tables, size_t ntables,
                       dk_table **out, dk_error *err) DK_NODISCARD;
/* Where the tables come from, which may drop each as soon as its rows have been copied. */
struct table_owner {
    void (*let_go)(void *self, size_t table);
    void *self;
};
/* The same. Large tables need hardly more memory than their rows take once, if `owner` had the last
 * references. The first table stays. */
dk_status table_concat_from(struct memory *memory, const struct table_owner *owner,
                            dk_table *const *tables, size_t ntables, dk_table **out,
                            dk_error *err) DK_NODISCARD;
/* The same with the rows of all in the order of their labels. Each table is sorted by them, and
 * none is missing. */
dk_status table_unite(struct memory *memory, dk_table *const *tables, size_t ntables,
                      dk_table **out, dk_error *err) DK_NODISCARD;
/* Errors: DK_ETYPE (table_concat() cannot put `table` behind `first`: `err` says why). */
dk_status table_check_alike(const dk_table *first, const dk_table *table,
                            dk_error *err) DK_NODISCARD;
/* Rows [start, start + nrows) sharing the buffers; numbered rows keep their labels. */
dk_status table_slice(dk_table *table, int64_t start, int64_t nrows, dk_table **out) DK_NODISCARD;
/* The same, but numbered rows are numbered from 0 again. */
dk_status table_window(dk_table *table, int64_t start, int64_t nrows, dk_table **out) DK_NODISCARD;
/* Rows `rows[i]` of the columns from `first_column` on, in that order, with their labels or
 * (`relabel`) numbered from 0. */
dk_status table_take(const dk_table *table, int32_t first_column, const int64_t *rows,
                     int64_t nrows, bool relabel, dk_table **out, dk_error *err) DK_NODISCARD;
/* The columns of `table` from `first_column` on with other labels, which are borrowed; NULL: they
 * are numbered from 0. */
dk_status table_relabel(dk_table *table, int32_t first_column, struct index_fields index_fields,
                        struct column *index, dk_table **out) DK_NODISCARD;
/* `table` without names and index, and with `count` more columns in front, which are borrowed. */
dk_status table_prepend(const dk_table *table, struct column *const *first, int32_t count,
                        dk_table **out) DK_NODISCARD;
/* The first row of part `i` of `nrows` rows cut into `nparts`: where they do not divide, the first
 * parts have a row more. */
int64_t first_row_of_part(int64_t nrows, int32_t i, int32_t nparts);
/* Unlike dk_table_nbytes(), without dictionaries and the other rows of buffers that it shares. */
int64_t table_rows_nbytes(const dk_table *table);
/* The type of the index's view, where dk_table_index_dtype() gives what the public API calls it. */
dk_type table_index_storage(const dk_table *table);
/* The index as a column with a reference of the caller's: numbered rows are materialised. */
struct column *table_index_column(const dk_table *table) DK_NODISCARD;

/* Moves to disk what nobody but `table` holds, and returns how many bytes. What the disk does not
 * take stays where it is. */
int64_t table_put_on_disk(dk_table *table);
/* Tells the system that the rows are going to be read, if they are on disk. */
void table_fetch(const dk_table *table);

#endif
