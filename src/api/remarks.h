/* What dk_print() and dk_plot() write to stderr. */
#ifndef API_REMARKS_H
#define API_REMARKS_H

#include <cdask/context.h>

/* Writes the warnings of `dk`, which may be NULL, that nobody has been told, and then the error if
 * `status` is one. */
void remarks_print(dk_context *dk, dk_status status, const dk_error *err);

#endif
