/* Hive partitioning: folders such as year=2024/ that hold the value of a key column.
 *
 * This is the one place that knows folder names, in both directions. A folder name has no type, so
 * each file that cdask writes into such folders records the types of the keys in one footer entry.
 * docs/reference/datasets.md describes both formats. Types have the marks of column/nullable.h, and
 * values are of the plain type. */
#ifndef IO_PARQUET_HIVE_H
#define IO_PARQUET_HIVE_H

#include "base/arena.h"
#include "base/text.h"
#include "base/writer.h"
#include "column/kernels/strings/words.h"

#define HIVE_KEYS_MAX  64
#define HIVE_MISSING   "__HIVE_DEFAULT_PARTITION__"
#define HIVE_ENTRY_KEY "cdask.partitioning"

struct hive_key {
    const char *name;
    dk_type type;
    struct column *categories; /* the dictionary of a DK_CATEGORY; NULL: none */
};

/* ---- writing ---- */

/* Refuses a column that cannot be a key.   Errors: DK_EINVAL (no name), DK_ETYPE. */
dk_status hive_check_key(const char *name, dk_type type, dk_error *err) DK_NODISCARD;

/* Appends "name=value" for one row of `values`, without a slash or a terminating zero. Different
 * values give different names.   Errors: DK_EINVAL (too long for a folder name), DK_ENOFILE (the
 * machine lacks the rules of the time zone), DK_ENOMEM. */
dk_status hive_put_folder(struct writer *out, const char *name, dk_type type,
                          const struct view *values, int64_t row, dk_error *err) DK_NODISCARD;

/* Appends the value of the footer entry HIVE_ENTRY_KEY: JSON, without zero bytes. `keys` are in the
 * order of the folders.   Errors: DK_ENOFILE (as above), DK_ENOMEM.   (hive_entry.c) */
dk_status hive_put_entry(struct text *out, const struct hive_key *keys, int32_t nkeys,
                         dk_error *err) DK_NODISCARD;

/* ---- reading ---- */

/* A folder name as it stands in a path. */
struct hive_folder {
    struct word name;
    struct word value;
};

/* Finds the next key folder of the path `*at`, and moves behind it. The file's own name is none. */
bool hive_next_folder(const char **at, struct hive_folder *out);
bool hive_is_missing(struct word value);
/* "a%20b" is "a b". The result is terminated; its bytes are NULL if memory ran out. */
struct word hive_unescape(struct arena *arena, struct word escaped);

/* Reads a footer entry, which may be any bytes. Damaged keys are left out; another version has no
 * keys. Names live in `arena`, and the caller owns the references to categories, also on failure.
 * Errors: DK_ENOMEM.   (hive_entry.c) */
dk_status hive_read_entry(struct arena *arena, struct word entry,
                          struct hive_key keys[HIVE_KEYS_MAX], int32_t *nkeys) DK_NODISCARD;

/* ---- values and types as strings (hive_values.c) ---- */

/* Appends a value that is not missing, as Python's str() writes it and without escapes.
 * Errors: DK_ENOFILE (as above), DK_ENOMEM. */
dk_status hive_format_value(struct text *out, dk_type type, const struct view *values, int64_t row,
                            dk_error *err) DK_NODISCARD;
/* The reverse, for any type but DK_CATEGORY: appends the value to `out`, of the plain type.
 * Errors: DK_EPARSE (the string is no such value), DK_ENOMEM. */
dk_status hive_parse_value(struct word string, dk_type type, struct vec *out) DK_NODISCARD;

/* The names of dk_type_name(), with details for "decimal(10, 2)" and "period[M]". */
void hive_format_type(struct text *out, dk_type type);
/* DK_TYPE_COUNT: no key has such a type. */
dk_type hive_parse_type(const char *name);

#endif
