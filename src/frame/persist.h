/* Persisting for the library's own use. */
#ifndef FRAME_PERSIST_H
#define FRAME_PERSIST_H

#include <cdask/frame.h>

/* dk_persist() of a good frame that is no series, and whose integer index nobody will read. */
dk_status persist_without_index(dk_frame frame, const dk_compute_options *options,
                                dk_frame *out) DK_NODISCARD;

#endif
