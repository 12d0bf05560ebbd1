/* The names of dtypes in the metadata that pandas writes into Parquet and Arrow files. */
#ifndef IO_PANDAS_DTYPE_H
#define IO_PANDAS_DTYPE_H

#include <string.h>

#include "column/nullable.h"

/* Whether missing values of the dtype are <NA>: it is nullable, or backed by Arrow. */
static inline bool pandas_dtype_has_na(const char *name, size_t nbytes)
{
    static const char arrow[] = "[pyarrow]";
    size_t length = sizeof(arrow) - 1;
    if (nbytes > length && memcmp(name + nbytes - length, arrow, length) == 0)
        return true;
    return type_is_nullable(type_named(name, nbytes));
}

#endif
