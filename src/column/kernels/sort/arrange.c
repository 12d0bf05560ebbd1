#include "column/kernels/sort/arrange.h"

#include <string.h>

int64_t arrange(const uint32_t *owners, int64_t nrows, int64_t nowners, const uint64_t *values,
                int64_t *starts, uint64_t *out)
{
    memset(starts, 0, ((size_t)nowners + 1) * sizeof(*starts));
    for (int64_t i = 0; i < nrows; i++)
        if (owners[i] != OWNER_NONE)
            starts[owners[i] + 1]++;
    for (int64_t owner = 0; owner < nowners; owner++)
        starts[owner + 1] += starts[owner];
    for (int64_t i = 0; i < nrows; i++)
        if (owners[i] != OWNER_NONE)
            out[starts[owners[i]]++] = values ? values[i] : (uint64_t)i;
    /* Each start has become the next one. */
    int64_t count = nowners ? starts[nowners - 1] : 0;
    memmove(starts + 1, starts, (size_t)nowners * sizeof(*starts));
    starts[0] = 0;
    return count;
}
