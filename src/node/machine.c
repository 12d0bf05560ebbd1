#include "node/machine.h"

#include <stdio.h>
#include <unistd.h>

#include "platform/machine.h"
#include "platform/scratch.h"

/* Of the entries of share.h. Peers with another format use sockets. */
#define SHARING_FORMAT "2"

void machine_name(char out[MACHINE_NAME_MAX])
{
    uint64_t sharing = scratch_sharing_id();
    char boot[MACHINE_BOOT_MAX];
    out[0] = '\0';
    machine_boot(boot);
    if (*boot && sharing)
        snprintf(out, MACHINE_NAME_MAX, "%s-%llu-%u-" SHARING_FORMAT, boot,
                 (unsigned long long)sharing, (unsigned)getuid());
}
