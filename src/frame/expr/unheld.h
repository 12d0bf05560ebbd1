/* Lets a builder call public functions. */
#ifndef FRAME_EXPR_UNHELD_H
#define FRAME_EXPR_UNHELD_H

#include <cdask/frame.h>

/* Gives up the reference that a public function has handed out. Only between building_begin() and
 * its end, while no node is freed. */
static inline dk_frame unheld(dk_frame frame)
{
    dk_forget(frame);
    return frame;
}

#endif
