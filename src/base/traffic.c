#include "base/traffic.h"

#include "base/plain.h"

dk_traffic traffic_count(struct memory *memory)
{
    struct traffic *traffic = memory_traffic(memory);
    return (dk_traffic){atomic_load(&traffic->nrequests), atomic_load(&traffic->nbytes_read),
                        atomic_load(&traffic->nbytes_written)};
}

static int describe_bytes(char *out, int64_t nbytes, const char *verb)
{
    bool is_large = nbytes >= 1000000000;
    *out = 0;
    return nbytes <= 0 ? 0
                       : plain_printf(out, TRAFFIC_TEXT_MAX / 2, " | %.1f %s %s",
                                      (double)nbytes / (is_large ? 1e9 : 1e6),
                                      is_large ? "GB" : "MB", verb);
}

const char *traffic_describe(struct memory *memory, dk_traffic before, char out[TRAFFIC_TEXT_MAX])
{
    dk_traffic now = traffic_count(memory);
    int length = describe_bytes(out, now.nbytes_read - before.nbytes_read, "read");
    describe_bytes(out + length, now.nbytes_written - before.nbytes_written, "written");
    return out;
}
