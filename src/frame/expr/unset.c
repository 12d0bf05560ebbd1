#include "frame/expr/unset.h"

#include "frame/expr/expression.h"

#define ERROR_EXPRESSION(name, text)                                                               \
    static const dk_error name##_error = {.status = DK_EINVAL, .message = text};                   \
    static const struct dk_expression name = {.error = &name##_error}

ERROR_EXPRESSION(never_set, "the frame was never set: give the variable a value first, such as "
                            "what dk_read_csv() returns");
ERROR_EXPRESSION(no_context, NO_CONTEXT_TEXT);
ERROR_EXPRESSION(no_frames, "there is no frame: at least one is needed");

dk_frame frame_without_context(void)
{
    return (dk_frame){NULL, &no_context};
}

dk_frame frame_of_nothing(void)
{
    return (dk_frame){NULL, &no_frames};
}

/* The place of the first frame without a context; `count`: all have one. */
static size_t find_unset(const dk_frame *frames, size_t count)
{
    size_t i = 0;
    while (i < count && frames[i].dk && frames[i].expression)
        i++;
    return i;
}

/* One that was built without a context says so itself. */
static dk_frame explain_unset(dk_frame frame)
{
    return !frame.dk && frame.expression ? frame : (dk_frame){NULL, &never_set};
}

dk_status frames_check(const dk_frame *frames, size_t count, dk_error *err)
{
    size_t at = find_unset(frames, count);
    if (at == count)
        return DK_OK;
    error_set(err, DK_EINVAL, "%s", explain_unset(frames[at]).expression->error->message);
    if (err && count > 1)
        error_prefix(err, "frame %zu of %zu", at + 1, count);
    return DK_EINVAL;
}

dk_status frame_check(dk_frame frame, dk_error *err)
{
    DK_TRY(frames_check(&frame, 1, err));
    const dk_error *error = frame.expression->error;
    if (error && err)
        *err = *error;
    return error ? error->status : DK_OK;
}

/* With a good frame beside it the error can say which one it is. */
dk_frame frame_if_unset(const dk_frame *frames, size_t count)
{
    size_t at = find_unset(frames, count);
    if (at == count)
        return (dk_frame){0};
    size_t good = 0;
    while (good < count && find_unset(&frames[good], 1) == 0)
        good++;
    if (good == count)
        return explain_unset(frames[at]);
    dk_error err = {0};
    dk_context *dk = frames[good].dk;
    dk_status status = frames_check(frames, count, &err);
    building_begin(dk);
    return hand_out(status == DK_OK ? frames[good] : frame_error(dk, &err));
}
