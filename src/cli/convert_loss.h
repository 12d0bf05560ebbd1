/* What a conversion would change without a word. */
#ifndef CLI_CONVERT_LOSS_H
#define CLI_CONVERT_LOSS_H

#include <cdask/files.h>
#include <cdask/frame.h>

#include "base/error.h"

/* Refuses a frame of files if a column has values that would be others in the file `out`; `in` is
 * the first path that was read.   Errors: DK_ENOTSUP, with what to do instead; DK_EINVAL (the
 * format of `out`). */
dk_status convert_check_loss(dk_frame frame, const char *in, const char *out,
                             const dk_file_options *options, dk_error *err) DK_NODISCARD;

/* Whether the frame has columns of logical types, none of which is a wide time. */
bool convert_may_be_plain(dk_frame frame);
/* The columns of `frame` that `like` has. */
dk_frame convert_select_like(dk_frame frame, dk_frame like);

#endif
