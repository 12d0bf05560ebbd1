#include "frame/exec/sender.h"

#include "base/error.h"

#define MAGIC 0x31766b64u /* "dkv1", with which no plan begins */

void sender_put(struct writer *out)
{
    writer_u32(out, MAGIC);
    writer_text(out, dk_version());
}

const char *sender_get(struct cursor *in)
{
    struct cursor after = *in;
    const char *version = cursor_u32(&after) == MAGIC ? cursor_text(&after) : NULL;
    if (!version)
        return "0.2.2879 or earlier";
    *in = after;
    return version;
}

dk_status sender_explain(const char *sender, dk_status status, dk_error *err)
{
    if (status == DK_OK || status == DK_ENOMEM || strcmp(sender, dk_version()) == 0)
        return status;
    return error_set(
        err, status,
        "the client has cdask %.60s, and this worker has cdask %s, which cannot read its "
        "query plan: install the same version on both",
        sender, dk_version());
}
