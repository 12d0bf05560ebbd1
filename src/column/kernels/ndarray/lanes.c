#include "column/kernels/ndarray/lanes.h"

#include <math.h>
#include <string.h>

#include "platform/cpu.h"

#define PREFETCH_DISTANCE 4096

enum { BOOLS, INTEGERS, FLOATS };

/* By a mask, because compilers do not vectorise a branch around an operation on floats. */
static CPU_INLINE float float32_or_zero(float value, bool is_kept)
{
    uint32_t bits;
    memcpy(&bits, &value, sizeof(bits));
    bits &= 0 - (uint32_t)is_kept;
    memcpy(&value, &bits, sizeof(bits));
    return value;
}

static CPU_INLINE double float64_or_zero(double value, bool is_kept)
{
    uint64_t bits;
    memcpy(&bits, &value, sizeof(bits));
    bits &= 0 - (uint64_t)is_kept;
    memcpy(&value, &bits, sizeof(bits));
    return value;
}

#define T          uint8_t
#define WIDE       uint8_t
#define KIND       BOOLS
#define NAME(name) name##_bool
#include "column/kernels/ndarray/lanes.inc.h"

#define T          int8_t
#define WIDE       int16_t
#define KIND       INTEGERS
#define NAME(name) name##_int8
#include "column/kernels/ndarray/lanes.inc.h"

#define T          int16_t
#define WIDE       int32_t
#define KIND       INTEGERS
#define NAME(name) name##_int16
#include "column/kernels/ndarray/lanes.inc.h"

#define T          int32_t
#define WIDE       uint64_t
#define KIND       INTEGERS
#define NAME(name) name##_int32
#include "column/kernels/ndarray/lanes.inc.h"

#define T          int64_t
#define WIDE       uint64_t
#define KIND       INTEGERS
#define NAME(name) name##_int64
#include "column/kernels/ndarray/lanes.inc.h"

#define T          uint8_t
#define WIDE       int16_t
#define KIND       INTEGERS
#define NAME(name) name##_uint8
#include "column/kernels/ndarray/lanes.inc.h"

#define T          uint16_t
#define WIDE       int32_t
#define KIND       INTEGERS
#define NAME(name) name##_uint16
#include "column/kernels/ndarray/lanes.inc.h"

#define T          uint32_t
#define WIDE       uint64_t
#define KIND       INTEGERS
#define NAME(name) name##_uint32
#include "column/kernels/ndarray/lanes.inc.h"

#define T          uint64_t
#define WIDE       uint64_t
#define KIND       INTEGERS
#define NAME(name) name##_uint64
#include "column/kernels/ndarray/lanes.inc.h"

#define T          float
#define WIDE       uint64_t
#define KIND       FLOATS
#define NAME(name) name##_float32
#include "column/kernels/ndarray/lanes.inc.h"

#define T          double
#define WIDE       uint64_t
#define KIND       FLOATS
#define NAME(name) name##_float64
#include "column/kernels/ndarray/lanes.inc.h"

const struct lane_kernels *lane_kernels_of(dk_type type)
{
    static const struct lane_kernels *const by_type[DK_TYPE_COUNT] = {
        [DK_BOOL] = &kernels_bool,       [DK_INT8] = &kernels_int8,
        [DK_INT16] = &kernels_int16,     [DK_INT32] = &kernels_int32,
        [DK_INT64] = &kernels_int64,     [DK_UINT8] = &kernels_uint8,
        [DK_UINT16] = &kernels_uint16,   [DK_UINT32] = &kernels_uint32,
        [DK_UINT64] = &kernels_uint64,   [DK_FLOAT32] = &kernels_float32,
        [DK_FLOAT64] = &kernels_float64,
    };
    return (unsigned)type < DK_TYPE_COUNT ? by_type[type] : NULL;
}
