/* The warnings of a source that has come from another process. */
#ifndef IO_SOURCE_WARNINGS_H
#define IO_SOURCE_WARNINGS_H

#include <cdask/context.h>

#include "io/source.h"

/* Called right after source_get(). Only line formats warn while they are scanned.
 * Errors: DK_ENOMEM. */
dk_status source_set_warnings(struct source *source, dk_warnings warnings) DK_NODISCARD;

#endif
