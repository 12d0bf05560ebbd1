/* The versions of tables that a frame was read from (cdask/snapshot.h). */
#ifndef FRAME_EXPR_VERSIONS_H
#define FRAME_EXPR_VERSIONS_H

#include <cdask/frame.h>

#include "base/text.h"

/* Appends the lines of dk_frame_versions() for a good frame.   Errors: DK_ENOMEM. */
dk_status versions_list(dk_frame frame, struct text *out) DK_NODISCARD;

#endif
