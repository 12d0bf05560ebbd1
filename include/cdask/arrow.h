/* Exchange of tables with any Arrow library in this process, through the Arrow C data interface. */
#ifndef CDASK_ARROW_H
#define CDASK_ARROW_H

#include <cdask/context.h>
#include <cdask/table.h>

#ifdef __cplusplus
extern "C" {
#endif

#ifndef ARROW_C_DATA_INTERFACE
#define ARROW_C_DATA_INTERFACE

#define ARROW_FLAG_DICTIONARY_ORDERED 1
#define ARROW_FLAG_NULLABLE           2
#define ARROW_FLAG_MAP_KEYS_SORTED    4

/* Layouts fixed by the specification (https://arrow.apache.org/docs/format/CDataInterface.html). */
struct ArrowSchema {
    const char *format;
    const char *name;
    const char *metadata;
    int64_t flags;
    int64_t n_children;
    struct ArrowSchema **children;
    struct ArrowSchema *dictionary;
    void (*release)(struct ArrowSchema *);
    void *private_data;
};

struct ArrowArray {
    int64_t length;
    int64_t null_count;
    int64_t offset;
    int64_t n_buffers;
    int64_t n_children;
    const void **buffers;
    struct ArrowArray **children;
    struct ArrowArray *dictionary;
    void (*release)(struct ArrowArray *);
    void *private_data;
};
#endif

/* Exports `table` as an Arrow struct array. Its children are the columns and, if the table has an
 * index, the index as the last one; an unnamed index is called "__index_level_0__". The schema's
 * metadata holds the name of that child under "cdask.index", and "1" under "cdask.series" if the
 * table is a series. Buffers are shared, except those of bool columns, which are packed.
 *
 * Ownership: the caller releases both structures through their release callbacks. They keep the
 * buffers alive, even after dk_table_unref().
 * Thread: any. The release callbacks may be called from any thread, but before dk_close().
 * Errors: DK_ENOMEM. */
DK_API dk_status dk_table_to_arrow(dk_table *table, struct ArrowSchema *schema,
                                   struct ArrowArray *array, dk_error *err) DK_NODISCARD;

/* The same as dk_table_to_arrow() and then dk_table_unref(). If that was the last reference,
 * timestamps and durations are converted to their unit in place, which saves a copy.
 *
 * Ownership: takes the caller's reference to `table`, also on failure.
 * Thread: any.   Errors: DK_ENOMEM. */
DK_API dk_status dk_table_move_to_arrow(dk_table *table, struct ArrowSchema *schema,
                                        struct ArrowArray *array, dk_error *err) DK_NODISCARD;

/* Imports an Arrow struct array (a record batch) as a table. Its memory is accounted to `dk`.
 * Columns of types that cdask has share their buffers. Other types are converted: packed bools;
 * strings with 32-bit offsets; unsigned integers of 8 to 32 bits, to the next wider signed type;
 * timestamps in other units, to ns (dk_table_column_dtype() gives the unit); float nulls, to NaN.
 * All remaining types are refused. `index` names the column that becomes the index; NULL: rows are
 * numbered.
 *
 * Ownership: takes both structures, also on failure; their release callbacks become NULL. `*out` is
 * the caller's.
 * Thread: any.
 * Errors: DK_ENOTSUP (a type is refused; `err` names the column and its format), DK_ECOLUMN,
 * DK_EOVERFLOW, DK_ENOMEM. */
DK_API dk_status dk_table_from_arrow(dk_context *dk, struct ArrowSchema *schema,
                                     struct ArrowArray *array, const char *index, dk_table **out,
                                     dk_error *err) DK_NODISCARD;

/* Like dk_table_from_arrow(), but unsigned integers of 8 to 32 bits keep their type, and their
 * buffers are shared. */
DK_API dk_status dk_table_from_arrow_exact(dk_context *dk, struct ArrowSchema *schema,
                                           struct ArrowArray *array, const char *index,
                                           dk_table **out, dk_error *err) DK_NODISCARD;

#ifdef __cplusplus
}
#endif
#endif
