/* Arrays and objects as lists and structs. */
#ifndef IO_JSON_NESTED_H
#define IO_JSON_NESTED_H

#include "base/json_line.h"
#include "column/nested/type.h"
#include "column/vec.h"

/* Widens `type`, which begins as zeros, so that it holds the value. Values of different kinds
 * become strings.   Errors: DK_EPARSE (invalid JSON), DK_ENOTSUP (too deep), DK_ENOMEM. */
dk_status json_see_nested(struct arena *arena, struct nested_type *type,
                          const struct json_value *value) DK_NODISCARD;

/* Whether `type` holds the value with all its fields. `scratch` fails if memory runs out. */
bool json_fits_nested(const struct nested_type *type, const struct json_value *value,
                      struct text *scratch);

/* No text: there is none. */
struct json_faults {
    struct json_value misfit;  /* the first value that is not of its type, */
    struct json_value unknown; /* and the name of a field that was left out */
};

/* As json_convert().   Errors: DK_EPARSE (`faults` has a misfit), DK_ENOMEM. */
dk_status json_convert_nested(const struct nested_type *type, const struct json_value *values,
                              size_t stride, const int32_t *rows, int64_t nrows, struct vec *out,
                              struct json_faults *faults) DK_NODISCARD;

#endif
