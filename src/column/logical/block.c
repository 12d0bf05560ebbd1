#include "column/logical/block.h"

#include "column/logical/decimal.h"
#include "platform/cpu.h"

#define NAME(function) function##_plain
#define TARGET
#include "column/logical/block.inc.h"

#if CPU_X86
#define NAME(function) function##_avx2
#define TARGET         CPU_AVX2
#include "column/logical/block.inc.h"
#endif

const struct block_kernels *block_kernels(void)
{
#if CPU_X86
    if (cpu_has_avx2())
        return &kernels_avx2;
#endif
    return &kernels_plain;
}
