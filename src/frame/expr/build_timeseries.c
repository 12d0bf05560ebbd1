/* Frames of generated rows. */
#include "frame/expr/build.h"
#include "frame/expr/build_source.h"
#include "frame/expr/unset.h"
#include "io/timeseries.h"

dk_frame dk_timeseries(dk_context *dk, const dk_timeseries_options *options)
{
    NEED_CONTEXT(dk);
    struct source *source = NULL;
    dk_error err = {0};
    dk_status status = timeseries_open(dk->memory, options, &source, &err);
    building_begin(dk);
    return hand_out(status == DK_OK ? frame_of_source(dk, source) : frame_error(dk, &err));
}
