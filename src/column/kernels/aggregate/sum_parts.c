#include "column/kernels/aggregate/sum_parts.h"

int32_t sum_parts_rounds(const struct exact_sum *sum)
{
    double parts[EXACT_SUM_MAX_PARTS];
    if (exact_sum_is_narrow(sum))
        return 1;
    return (exact_sum_parts(sum, parts) + SUM_PARTS - 1) / SUM_PARTS;
}

void sum_parts_write(const struct exact_sum *sum, int32_t round, struct vec *columns, int64_t row)
{
    double parts[EXACT_SUM_MAX_PARTS];
    int32_t nparts = exact_sum_parts(sum, parts);
    for (int32_t i = 0; i < SUM_PARTS; i++) {
        int32_t part = round * SUM_PARTS + i;
        ((double *)columns[i].data)[row] = part < nparts ? parts[part] : 0;
    }
}

dk_status sum_parts_merge(struct exact_sum *sum, const struct view *columns, int64_t row,
                          struct memory *memory)
{
    for (int32_t i = 0; i < SUM_PARTS; i++) {
        double part = ((const double *)columns[i].data)[row];
        if (part != 0)
            DK_TRY(exact_sum_add(sum, part, memory));
    }
    return DK_OK;
}
