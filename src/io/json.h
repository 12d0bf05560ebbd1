/* Reading JSON lines: an object in each line, whose members are columns.
 *
 * Names and types come from a sample, in the order in which the names appear. Files, blocks,
 * compressions and byte order marks are those of the CSV reader. Source of the types:
 * pandas.read_json with lines=True. */
#ifndef IO_JSON_H
#define IO_JSON_H

#include <cdask/json.h>

#include "io/source.h"

extern const struct source_type json_files;

/* Copies what it needs of `options` (NULL: defaults). `warnings` must outlive the source; NULL:
 * nobody is told. Errors: DK_ENOFILE, DK_EIO, DK_EPARSE, DK_ECOLUMN (dtype), DK_EINVAL, DK_ENOMEM.
 */
dk_status json_source_open(struct memory *memory, const dk_warnings *warnings,
                           const char *const *paths, size_t npaths, const dk_json_options *options,
                           struct source **out, dk_error *err) DK_NODISCARD;

/* The source for dk_with_sampled_numbers(). `*out` NULL: it would not differ.   Errors: DK_ENOMEM.
 */
dk_status json_source_with_sampled_numbers(struct source *self, struct source **out) DK_NODISCARD;

/* For dk_has_unchecked_dates(). */
bool json_source_has_unchecked_dates(const struct source *self);

#endif
