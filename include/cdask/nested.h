/* Lists, structs and maps.
 *
 * Nested types are written as strings, with Arrow's names for the leaf types:
 *
 *     list<int64>    map<string, double>    struct<id: int32, "seen at": timestamp[us](UTC)>
 *
 * They come from Parquet, Arrow and JSON lines, from dk_aggregate(groups, "list") and from
 * dk_call():
 *
 *     "struct.field"  (structs, name or position)     "list.get"    (lists, position)
 *     "list.len"      (lists)                         "list.slice"  (lists, start, stop, step)
 *     "str.split"     (strings, pat, n)               "list.join"   (lists of strings, separator)
 *
 * dk_astype(x, DK_TEXT) gives JSON. Tables have them in Arrow's layout, which dk_table_to_arrow()
 * shares. To the other functions of tables they are DK_TEXT, in a private encoding. They cannot be
 * keys or the index, and are nested at most 60 levels deep.
 *
 * Thread: any, for all functions here. */
#ifndef CDASK_NESTED_H
#define CDASK_NESTED_H

#include <cdask/frame.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Returns the nested type of this name. Its number means nothing in other contexts. DK_TYPE_COUNT:
 * there is no such type, memory ran out, or the context already has 8,191 types of this function
 * and dk_type_make(). */
DK_API dk_type dk_type_nested(dk_context *dk, const char *name);

/* Returns the name of a nested type, such as dk_frame_column_dtype() gives; NULL: it is another
 * type. The name lives as long as the context. */
DK_API const char *dk_type_nested_name(dk_context *dk, dk_type type);

/* Like dk_type_nested_name(), for a column of a table. The name lives as long as the table. */
DK_API const char *dk_table_nested_type(const dk_table *table, int32_t column);

/* Returns a row for each item of the lists in `columns`, which must be equally long in each row.
 * Other columns and the index are repeated. A series needs no `columns`. An empty or missing list
 * gives one row with a missing value, or with `drop_empty` none. The items of a map are structs of
 * "key" and "value". Columns that have no lists stay as they are.
 *
 * Errors (carried): DK_ECOLUMN, DK_EINVAL. Computing fails with DK_EINVAL if lengths differ.
 * Source: pandas DataFrame.explode; with `drop_empty` Series.list.flatten. */
DK_API dk_frame dk_explode(dk_frame frame, dk_names columns, bool drop_empty);

#ifdef __cplusplus
}
#endif
#endif
