/* The type in which two columns come together. DK_TYPE_COUNT: there is none but pandas' object. */
#ifndef COLUMN_TYPES_COMMON_TYPE_H
#define COLUMN_TYPES_COMMON_TYPE_H

#include "column/types/type.h"

enum combination {
    COMBINE_VALUES, /* they go into one column */
    COMBINE_KEYS    /* they are compared, so zones do not matter, and bools are numbers */
};

/* Of the columns of expressions. Categoricals whose known categories differ become their values. */
dk_type common_type_of(const struct logical_type *a, const struct logical_type *b,
                       enum combination how);

/* That of known categories, if the library has it. Other types stay as they are. */
dk_type uncategorized_type(const struct logical_type *type);

/* Of physical keys or indexes. Numbers of two types get 64 bits, and categories become strings. */
dk_type common_key_type(dk_type a, dk_type b);
/* Of a column that several files have in several types. */
dk_type unite_types(dk_type a, dk_type b);

#endif
