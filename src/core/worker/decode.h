/* What the scheduler says, as events. Tolerant of fields it does not know, and of missing ones that
 * have a meaning without.
 *
 * Source: distributed.worker (stream_handlers), 2026. */
#ifndef CORE_WORKER_DECODE_H
#define CORE_WORKER_DECODE_H

#include "core/decode.h"
#include "core/worker/event.h"

/* Makes an event of a message of the stream. The caller adds the time, and ends with
 * wkr_decoded_deinit() unless this fails.
 * Errors: DK_ENOTSUP (an operation that is no event), DK_EPARSE (a field is missing or of the wrong
 * kind; names it), DK_ENOMEM. */
dk_status wkr_decode(struct decoder *decoder, const struct wire_value *message,
                     struct wkr_event *event) DK_NODISCARD;
void wkr_decoded_deinit(struct wkr_event *event);

/* {key: [address ...]} (nil: nothing); sizes are not known. */
dk_status wkr_decode_who_has(struct decoder *decoder, const struct wire_value *who_has,
                             struct wkr_replicas_list *out) DK_NODISCARD;

#endif
