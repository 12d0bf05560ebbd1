/* What belongs together, one after another. */
#ifndef KERNELS_ARRANGE_H
#define KERNELS_ARRANGE_H

#include <stdint.h>

/* Belongs to nobody. */
#define OWNER_NONE UINT32_MAX

/* Writes the `values` of owner 0, those of owner 1 and so on, each in their order, into `out`, and
 * where each begins into `starts`, which has room for one more than there are owners. `values`
 * NULL: the numbers of the rows. Returns how many there are: those without an owner are left out.
 */
int64_t arrange(const uint32_t *owners, int64_t nrows, int64_t nowners, const uint64_t *values,
                int64_t *starts, uint64_t *out);

#endif
