#include "column/types/legacy.h"

#include "column/column.h"

#define WIDE_FAMILY      0x6000U
#define WIDE_IS_DURATION 0x1000U
#define WIDE_UNIT_SHIFT  10 /* the zone is below the unit; UNIT_NS stands for days */

int decimal_precision(dk_type type)
{
    static const int digits[] = {[1] = 3, [2] = 5, [4] = 10, [8] = 19};
    if (type_is_decimal(type))
        return (int)(type_details(type) & 63);
    return digits[type_nbytes(type)] + (type_base(type) == DK_UINT64);
}

static dk_type narrow_type_of(unsigned details)
{
    enum time_unit unit = (enum time_unit)(details >> WIDE_UNIT_SHIFT & 3);
    if (details == WIDE_FAMILY)
        return DATE_TYPE;
    if (unit == UNIT_NS)
        return DK_TYPE_COUNT;
    return time_type(details & WIDE_IS_DURATION ? DK_DURATION : DK_TIMESTAMP, unit,
                     (int32_t)(details & ((1U << WIDE_UNIT_SHIFT) - 1)));
}

bool type_is_wide(dk_type type)
{
    unsigned details = type_details(type);
    if (type_is_date32(type))
        return true;
    return ((unsigned)type_without_arrow(type) & 0xffffU) == (DK_INT64 | CARRIED) &&
           (details & 0xe000U) == WIDE_FAMILY && type_is_valid(type_plain(narrow_type_of(details)));
}

dk_type type_widened(dk_type type)
{
    dk_type plain = type_plain(type);
    unsigned details = WIDE_FAMILY;
    if (!type_is_temporal(plain) || (!type_is_date(type) && type_unit(plain) == UNIT_NS))
        return type;
    if (type_zone(plain) >> WIDE_UNIT_SHIFT) /* an offset that is no multiple of 15 minutes */
        return type;
    details |= (unsigned)type_unit(plain) << WIDE_UNIT_SHIFT | (unsigned)type_zone(plain);
    details |= type_base(plain) == DK_DURATION ? WIDE_IS_DURATION : 0;
    return (dk_type)(DK_INT64 | CARRIED | details << 16);
}

dk_type type_narrowed(dk_type type)
{
    return type_is_wide(type) ? narrow_type_of(type_details(type)) : type;
}

dk_type type_numbered(dk_type family, size_t number)
{
    dk_type type = (dk_type)((unsigned)family + ((unsigned)number << 16));
    return number <= INT16_MAX && type_number(type) == number ? type : DK_TYPE_COUNT;
}

#define ENDING_IN_EACH_MONTH(unit)                                                                 \
    unit "-DEC", unit "-JAN", unit "-FEB", unit "-MAR", unit "-APR", unit "-MAY", unit "-JUN",     \
        unit "-JUL", unit "-AUG", unit "-SEP", unit "-OCT", unit "-NOV"

/* clang-format off */
static const char *const frequencies[] = {
    NULL, "M", "D", "h", "min", "s", "ms", "us", "ns", "B",
    ENDING_IN_EACH_MONTH("Y"), ENDING_IN_EACH_MONTH("Q"),
    "W-SUN", "W-MON", "W-TUE", "W-WED", "W-THU", "W-FRI", "W-SAT"};
/* clang-format on */

#define NFREQUENCIES (sizeof(frequencies) / sizeof(*frequencies))

const char *period_listed_name(dk_type type)
{
    return type_is_period(type) && type_details(type) < NFREQUENCIES
               ? frequencies[type_details(type)]
               : NULL;
}

dk_type period_listed_type(const char *name, size_t nbytes)
{
    for (unsigned i = 1; i < NFREQUENCIES; i++)
        if (strlen(frequencies[i]) == nbytes && memcmp(frequencies[i], name, nbytes) == 0)
            return (dk_type)(DK_INT64 | CARRIED | i << 16);
    return DK_TYPE_COUNT;
}
