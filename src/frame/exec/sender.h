/* Serialized plans change between releases, so they begin with the version that wrote them. A
 * process that cannot read one then names both versions. */
#ifndef FRAME_EXEC_SENDER_H
#define FRAME_EXEC_SENDER_H

#include "base/cursor.h"
#include "base/writer.h"

void sender_put(struct writer *out);
/* Reads past the version, and returns it for a message. Earlier releases wrote none. */
const char *sender_get(struct cursor *in);
/* Returns `status`, that of reading the plan. If that failed and `sender` is another version, `err`
 * says so. */
dk_status sender_explain(const char *sender, dk_status status, dk_error *err) DK_NODISCARD;

#endif
