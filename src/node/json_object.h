/* Small JSON objects, as the bodies of HTTP requests have them. libyaml reads them, since the API
 * accepts more than base/json_line.h: byte order marks, UTF-16, single or no quotes, and trailing
 * commas. */
#ifndef NODE_JSON_OBJECT_H
#define NODE_JSON_OBJECT_H

#include "base/arena.h"
#include "wire/value.h"

/* Reads an object whose values are scalars, arrays of scalars, or empty objects. Strings, integers
 * and null keep their kind; any other scalar is a string.
 *
 * Ownership: `*out` lives in the arena.   Errors: DK_EPARSE, DK_ENOMEM. */
dk_status json_object_read(struct arena *arena, struct wire_bytes json, struct wire_value *out,
                           dk_error *err) DK_NODISCARD;

#endif
