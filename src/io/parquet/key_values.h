/* The type and the values of one Hive key, from the strings in its folder names. */
#ifndef IO_PARQUET_KEY_VALUES_H
#define IO_PARQUET_KEY_VALUES_H

#include "io/parquet/hive.h"

/* The footers that are asked for the types of keys. */
#define KEY_PROBES 3

struct key_source {
    struct view strings;                         /* distinct, unescaped, none missing */
    dk_type given;                               /* by the caller; DK_TYPE_COUNT: none */
    bool wants_category;                         /* in place of strings */
    const struct hive_key *recorded[KEY_PROBES]; /* in footer entries */
    int32_t nrecorded;
};

struct key_values {
    dk_type type;
    struct column *values; /* of the plain type; of a category its dictionary. The caller's. */
    int32_t *rows;         /* for each string the row of its value; the caller gives the room */
    int64_t unreadable;    /* with DK_EPARSE: the string that is not of the given type */
    bool is_unrecorded;    /* the footers list categories, but not all of the strings */
};

/* The type is the given one; else the recorded one if all strings fit it; else int64 if all are
 * integers as str() writes them; else a category. Recorded strings are a category, too, as in Dask
 * and pandas.   Errors: DK_EPARSE, DK_ENOMEM. */
dk_status key_values_find(struct memory *memory, const struct key_source *source,
                          struct key_values *out) DK_NODISCARD;

#endif
