#include "column/types/type.h"

#include "column/logical/types.h"

static dk_type_id carried_id(dk_type type)
{
    if (type_is_objects(type))
        return type_number(type) ? DK_ID_EXTENSION : DK_ID_OBJECT;
    return type_is_date(type)          ? DK_ID_DATE
           : type_is_wide(type)        ? DK_ID_WIDE_TIME
           : type_is_time_of_day(type) ? DK_ID_TIME_OF_DAY
           : type_is_bytes(type)       ? DK_ID_BYTES
           : type_is_decimal(type)     ? DK_ID_DECIMAL
           : type_is_period(type)      ? DK_ID_PERIOD
           : type_is_nested(type)      ? DK_ID_NESTED
                                       : DK_ID_UNKNOWN;
}

static dk_type_id physical_id(dk_type type)
{
    static const dk_type_id ids[DK_TYPE_COUNT] = {[DK_BOOL] = DK_ID_BOOL,
                                                  [DK_TEXT] = DK_ID_STRING,
                                                  [DK_CATEGORY] = DK_ID_CATEGORY,
                                                  [DK_TIMESTAMP] = DK_ID_TIMESTAMP,
                                                  [DK_DURATION] = DK_ID_DURATION};
    if (!type_is_valid(type))
        return DK_ID_UNKNOWN;
    /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): the type is valid. */
    return type_is_number(type) ? DK_ID_NUMBER : ids[type_base(type)];
}

struct logical_type logical_type_of(dk_type handle)
{
    const char *frequency = period_listed_name(handle);
    bool is_arrow = type_is_arrow(handle) || type_is_arrow_decimal(handle);
    return (struct logical_type){
        .handle = handle,
        .id = type_is_carried(handle) ? carried_id(handle) : physical_id(type_plain(handle)),
        .physical = type_plain(handle),
        .backend = is_arrow                   ? DK_BACKEND_ARROW
                   : type_is_nullable(handle) ? DK_BACKEND_NULLABLE
                                              : DK_BACKEND_NUMPY,
        .parameters = {frequency, frequency ? strlen(frequency) : 0},
    };
}
