#include "column/types/index_fields.h"

#include <string.h>

#include "column/column.h"
#include "column/nullable.h"
#include "column/types/label.h"

static size_t string_nbytes(const char *string)
{
    return string ? strlen(string) + 1 : 0;
}

static const char *put_string(char **at, const char *string)
{
    if (!string)
        return NULL;
    size_t nbytes = string_nbytes(string);
    *at += nbytes;
    return memcpy(*at - nbytes, string, nbytes);
}

size_t index_fields_nbytes(struct index_fields fields)
{
    size_t nbytes = string_nbytes(fields.name);
    for (int32_t i = 0; i < fields.nlevels; i++)
        nbytes += sizeof(struct level) + string_nbytes(fields.levels[i].name) +
                  string_nbytes(fields.levels[i].parameters);
    return (nbytes + sizeof(void *) - 1) / sizeof(void *) * sizeof(void *);
}

struct index_fields index_fields_put(char **at, struct index_fields fields)
{
    char *next = *at;
    *at += index_fields_nbytes(fields);
    if (!fields.nlevels)
        return index_named(put_string(&next, fields.name));
    struct level *levels = (void *)next;
    next += (size_t)fields.nlevels * sizeof(*levels);
    for (int32_t i = 0; i < fields.nlevels; i++) {
        levels[i] = fields.levels[i];
        levels[i].name = put_string(&next, levels[i].name);
        levels[i].parameters = put_string(&next, levels[i].parameters);
    }
    return (struct index_fields){.nlevels = fields.nlevels, .levels = levels};
}

bool index_fields_match(struct index_fields a, struct index_fields b)
{
    bool match = a.nlevels == b.nlevels && label_equal(a.name, b.name);
    for (int32_t i = 0; match && i < a.nlevels; i++)
        match = type_plain(a.levels[i].type) == type_plain(b.levels[i].type) &&
                label_equal(a.levels[i].name, b.levels[i].name);
    return match;
}

bool index_fields_are_comparable(struct index_fields a, struct index_fields b)
{
    bool are = a.nlevels == b.nlevels;
    for (int32_t i = 0; are && i < a.nlevels; i++)
        are = type_is_float(type_plain(a.levels[i].type)) ==
              type_is_float(type_plain(b.levels[i].type));
    return are;
}
