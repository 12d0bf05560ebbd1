/* Logical types: decimals, timestamps of a wide range, times of day, binary and UUIDs.
 *
 *     dk_type_named()              values
 *     "decimal(15, 2)"             exact numbers of up to 38 digits, here 2 of them after the point
 *     "datetime64[us][wide]"       timestamps, durations and dates ("date[wide]") over the whole
 *                                  range of their unit, not only from 1677 to 2262
 *     "date32"                     dates as Arrow stores them: the days since 1970 in an int32
 *     "time"                       times of day, in microseconds
 *     "binary", "uuid"             bytes; a UUID has 16
 *
 * With "[pyarrow]" after its name a type is Arrow-backed: comparing a missing value gives a missing
 * result.
 *
 * They come from dk_astype(), from Arrow, and from Parquet files that are read with
 * `logical_types`. dk_frame_column_dtype() gives them. For dk_table_column_dtype() they are
 * DK_INT64 or DK_TEXT, and dk_table_logical_type() gives the rest. For a decimal, dk_table_float()
 * gives the nearest double and dk_table_int() the integer part. For a temporal type, both give the
 * value in its unit. dk_table_text() gives the bytes of binary values.
 *
 * The engine reads and moves the dates of Parquet and Arrow files as "date32", and widens them for
 * results and task functions: to DK_TIMESTAMP, or as "date[wide]" to DK_INT64. After dk_astype() to
 * "date32" they stay DK_INT32, which dk_table_to_arrow() shares.
 *
 * Thread: any, for all functions here. */
#ifndef CDASK_TYPES_H
#define CDASK_TYPES_H

#include <cdask/frame.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Returns the type of decimals with `precision` digits, 1 to 38, of which `scale`, 0 to 38, are
 * after the point; DK_TYPE_COUNT: there is none. */
DK_API dk_type dk_type_decimal(int32_t precision, int32_t scale);

/* Return the precision and the scale of a decimal type, or 0 for other types. */
DK_API int32_t dk_type_precision(dk_type type);
DK_API int32_t dk_type_scale(dk_type type);

/* Returns the counterpart of a wide type that stores nanoseconds, such as "datetime64[us]" for
 * "datetime64[us][wide]". Other types are returned unchanged. */
DK_API dk_type dk_type_narrow(dk_type type);

/* Returns a decimal literal with the digits that `text` shows, such as "-12.50" or "1e-3".
 * Errors (carried): DK_EPARSE (it is not a number, or has more than 38 digits). */
DK_API dk_frame dk_decimal(dk_context *dk, const char *text);

/* Returns a literal of the type "binary", which dk_astype() can convert to a UUID if it has 16
 * bytes.
 * Ownership: copies the bytes.
 * Errors (carried): DK_EINVAL (`bytes` is NULL, and `nbytes` not 0). */
DK_API dk_frame dk_binary(dk_context *dk, const void *bytes, size_t nbytes);

/* Returns the logical type of `column` (-1: the index); for a column without one, its dtype. */
DK_API dk_type dk_table_logical_type(const dk_table *table, int32_t column);

#define DK_DECIMAL_TEXT_MAX 48

/* Writes the decimal in `column` (-1: the index) at `row` with all its digits, such as "-12.50",
 * and returns its length; 0: the value is missing, or is not a decimal. `out` has room for
 * DK_DECIMAL_TEXT_MAX bytes. */
DK_API size_t dk_table_decimal(const dk_table *table, int32_t column, int64_t row, char *out);

/* Makes a table in which `column` has the logical type of that name. Its values are not converted:
 * the int64 150 is 1.50 as a "decimal(15, 2)". Task functions get partitions without logical types,
 * and call this to restore them.
 *
 * Ownership: `*out` is the caller's.
 * Errors: DK_EINVAL (no such column), DK_ETYPE (the type has another physical type than the
 * column), DK_ENOMEM. */
DK_API dk_status dk_table_with_type(dk_table *table, int32_t column, const char *type,
                                    dk_table **out, dk_error *err) DK_NODISCARD;

/* ---- what a type is made of ---- */

typedef enum dk_type_id {
    DK_ID_UNKNOWN, /* the number is no type of this context */
    DK_ID_BOOL,
    DK_ID_NUMBER,
    DK_ID_STRING,
    DK_ID_CATEGORY,
    DK_ID_TIMESTAMP,
    DK_ID_DURATION,
    DK_ID_DATE,
    DK_ID_WIDE_TIME,
    DK_ID_TIME_OF_DAY,
    DK_ID_BYTES,
    DK_ID_DECIMAL,
    DK_ID_PERIOD,
    DK_ID_NESTED,
    DK_ID_OBJECT,
    DK_ID_EXTENSION
} dk_type_id;

/* The family of pandas' arrays, which decides how missing values behave. */
typedef enum dk_backend { DK_BACKEND_NUMPY, DK_BACKEND_NULLABLE, DK_BACKEND_ARROW } dk_backend;

typedef struct dk_type_info {
    dk_type_id id;
    dk_backend backend;
    /* The type with the Arrow backend and without it; for categories, with nullable strings and
     * without them. Both are the type itself if it has no such counterpart. */
    dk_type marked;
    dk_type unmarked;
    /* A period's frequency, a nested type's name, an extension's bytes, or encoded categories. They
     * live as long as the type. */
    const void *parameters;
    size_t nbytes;
    uint64_t digest;  /* of interned parameters, which tells types apart that get the same number */
    bool is_declared; /* see DK_CATEGORIES_DECLARED */
    uint64_t reserved[4];
} dk_type_info;

/* Describes any type. */
DK_API void dk_type_describe(dk_context *dk, dk_type type, dk_type_info *out);

/* Makes a type that lives as long as the context, and whose number means nothing in others.
 * dk_astype() gives it to a series of the stored values.
 *
 *     DK_ID_PERIOD      int64 ordinals; `parameters` is pandas' frequency, such as "15min"
 *     DK_ID_EXTENSION   strings that the library only moves and compares; `parameters` are any
 * bytes DK_ID_OBJECT      the same without parameters
 *
 * Ownership: copies the parameters.
 * Errors: DK_EINVAL (another id), DK_ENOTSUP (the context has too many types), DK_ENOMEM. */
DK_API dk_status dk_type_make(dk_context *dk, dk_type_id id, const void *parameters, size_t nbytes,
                              dk_type *out, dk_error *err) DK_NODISCARD;

typedef enum dk_categories {
    DK_CATEGORIES_RECODED, /* the values get their codes; any that are not listed are appended */
    DK_CATEGORIES_PRESENT, /* every partition has just these categories already */
    DK_CATEGORIES_DECLARED /* they are expected, but no result depends on that */
} dk_categories;

/* Returns a categorical series whose type has the categories and the order of the first column of
 * `like`. That type lives as long as an expression has it, and its number is then used again.
 * Errors (carried): DK_ETYPE (one of them is not categorical), DK_ENOTSUP (too many types). */
DK_API dk_frame dk_with_categories(dk_frame series, const dk_table *like, dk_categories how);

/* Returns a series whose values have the type of the categories of `series`, and that needs as few
 * steps as possible: what dk_astype() has made categorical, or else the categorical series as a
 * file or a function gave it. Any other series is returned as it is. Use it to convert categories
 * of different types before they are joined, since the int8 1 and the int64 1 are two categories.
 * Errors (carried): DK_EINVAL (it is no series). */
DK_API dk_frame dk_category_origin(dk_frame series);

/* Makes a series without rows that has the categories of `type`.
 * Ownership: `*out` is the caller's.
 * Errors: DK_ETYPE (the type has none), DK_ENOMEM. */
DK_API dk_status dk_type_categories(dk_context *dk, dk_type type, dk_table **out,
                                    dk_error *err) DK_NODISCARD;

#ifdef __cplusplus
}
#endif
#endif
