/* Frames with the scheduler that is going to compute them. */
#ifndef FRAME_PLAN_COMPUTATION_H
#define FRAME_PLAN_COMPUTATION_H

#include "frame/plan/job.h"

struct computation {
    const dk_frame *frames;
    size_t nframes;
    struct wanted_rows wanted;
    dk_get get;
};

/* Plans and runs it, and gives one value a frame. */
dk_status computation_gather(struct computation self, dk_value *values, dk_error *err) DK_NODISCARD;

#endif
