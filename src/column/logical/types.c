#include "column/logical/types.h"

#include <stdio.h>

#include <cdask/types.h>

#include "column/column.h"
#include "column/kernels/temporal/datetime.h"

#define WIDE_SUFFIX  "[wide]"
#define ARROW_SUFFIX "[pyarrow]"

/* ---- decimals ---- */

bool type_is_integral(dk_type type)
{
    return !type_is_carried(type) &&
           (type_is_integer(type_plain(type)) || type_plain(type) == DK_BOOL);
}

dk_type dk_type_decimal(int32_t precision, int32_t scale)
{
    return decimal_is_possible(precision, scale) ? decimal_type(precision, scale, false)
                                                 : DK_TYPE_COUNT;
}

int32_t dk_type_precision(dk_type type)
{
    return type_is_decimal(type) ? decimal_precision(type) : 0;
}

int32_t dk_type_scale(dk_type type)
{
    return decimal_scale(type);
}

/* ---- wide times ---- */

dk_type dk_type_narrow(dk_type type)
{
    return type_narrowed(type);
}

int64_t type_tick_ns(dk_type type)
{
    if (!type_is_wide(type))
        return 1;
    return type_is_date(type_narrowed(type)) ? NS_PER_DAY : type_unit_ns(type_narrowed(type));
}

bool logical_times_are_alike(dk_type a, dk_type b)
{
    return times_are_alike(type_plain(type_narrowed(a)), type_plain(type_narrowed(b)));
}

/* ---- names ---- */

struct type_name logical_type_name(dk_type type)
{
    struct type_name name;
    if (type_is_decimal(type))
        (void)snprintf(name.text, sizeof(name.text), "decimal(%d, %d)%s", decimal_precision(type),
                       decimal_scale(type), type_is_arrow_decimal(type) ? ARROW_SUFFIX : "");
    else if (type_is_date32(type))
        (void)snprintf(name.text, sizeof(name.text), "%s%s", dk_type_name(type),
                       type_is_arrow(type) ? ARROW_SUFFIX : "");
    else
        (void)snprintf(name.text, sizeof(name.text), "%s%s%s", dk_type_name(type_narrowed(type)),
                       type_is_wide(type) ? WIDE_SUFFIX : "",
                       type_is_logical(type) && type_is_arrow(type) ? ARROW_SUFFIX : "");
    return name;
}

/* Removes `suffix` from the end of a name that has it. */
static bool cut_suffix(const char *name, size_t *nbytes, const char *suffix)
{
    size_t length = strlen(suffix);
    if (*nbytes < length || memcmp(name + *nbytes - length, suffix, length) != 0)
        return false;
    *nbytes -= length;
    return true;
}

/* One or two digits after any blanks; -1: there are none. */
static int read_digits(const char **at, const char *end)
{
    int number = -1;
    while (*at < end && **at == ' ')
        ++*at;
    for (; *at < end && **at >= '0' && **at <= '9' && number < 10; ++*at)
        number = (number < 0 ? 0 : number) * 10 + (**at - '0');
    return number;
}

static dk_type decimal_named(const char *name, size_t nbytes, bool is_arrow)
{
    static const char prefix[] = "decimal(";
    if (!cut_suffix(name, &nbytes, ")") || nbytes < strlen(prefix) ||
        memcmp(name, prefix, strlen(prefix)) != 0)
        return DK_TYPE_COUNT;
    const char *at = name + strlen(prefix), *end = name + nbytes;
    int precision = read_digits(&at, end);
    if (at == end || *at++ != ',')
        return DK_TYPE_COUNT;
    int scale = read_digits(&at, end);
    return at == end && decimal_is_possible(precision, scale)
               ? decimal_type(precision, scale, is_arrow)
               : DK_TYPE_COUNT;
}

dk_type logical_type_named(const char *name, size_t nbytes)
{
    static const dk_type simple[] = {BINARY_TYPE, UUID_TYPE, TIME_OF_DAY_TYPE, DATE32_TYPE};
    bool is_arrow = cut_suffix(name, &nbytes, ARROW_SUFFIX);
    for (size_t i = 0; i < sizeof(simple) / sizeof(*simple); i++) {
        const char *known = dk_type_name(simple[i]);
        if (strlen(known) == nbytes && memcmp(known, name, nbytes) == 0)
            return is_arrow ? type_with_arrow(simple[i]) : simple[i];
    }
    if (!cut_suffix(name, &nbytes, WIDE_SUFFIX))
        return decimal_named(name, nbytes, is_arrow);
    if (cut_suffix(name, &nbytes, WIDE_SUFFIX) || cut_suffix(name, &nbytes, ARROW_SUFFIX))
        return DK_TYPE_COUNT;
    dk_type wide = type_widened(type_named(name, nbytes));
    if (!type_is_wide(wide))
        return DK_TYPE_COUNT;
    return is_arrow ? type_with_arrow(wide) : wide;
}
