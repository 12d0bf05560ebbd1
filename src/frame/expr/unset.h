/* Frames without a context: variables that were never set, and what was built without a context.
 * Public functions refuse them first, so that all behind these lines can rely on a context. */
#ifndef FRAME_EXPR_UNSET_H
#define FRAME_EXPR_UNSET_H

#include <cdask/frame.h>

/* Errors: DK_EINVAL (one of the frames has no context; the text says which). */
dk_status frames_check(const dk_frame *frames, size_t count, dk_error *err) DK_NODISCARD;
/* The same, and the error that the frame carries. */
dk_status frame_check(dk_frame frame, dk_error *err) DK_NODISCARD;

/* What a function returns that got these frames, if one of them has no context: a frame with that
 * error. Of good frames `expression` is NULL. */
dk_frame frame_if_unset(const dk_frame *frames, size_t count);
/* A frame that says that a context is missing, or that there is no frame. */
dk_frame frame_without_context(void);
dk_frame frame_of_nothing(void);

/* The first line of public functions that return a frame. */
#define NEED_FRAMES(...)                                                                           \
    do {                                                                                           \
        const dk_frame needed_frames[] = {__VA_ARGS__};                                            \
        NEED_LIST(needed_frames, sizeof(needed_frames) / sizeof(*needed_frames));                  \
    } while (0)
#define NEED_LIST(frames, count)                                                                   \
    do {                                                                                           \
        dk_frame unset_frame = frame_if_unset(frames, count);                                      \
        if (unset_frame.expression)                                                                \
            return unset_frame;                                                                    \
    } while (0)
#define NEED_CONTEXT(dk)                                                                           \
    do {                                                                                           \
        if (!(dk))                                                                                 \
            return frame_without_context();                                                        \
    } while (0)

#endif
