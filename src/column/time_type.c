#include "column/nullable.h"

#define NAMES_OF(kind, behind)                                                                     \
    {                                                                                              \
        kind "[ns" behind "]", kind "[us" behind "]", kind "[ms" behind "]", kind "[s" behind "]"  \
    }

/* What timestamps of a zone are called in each unit; the first have none. */
static const char *const timestamps[][UNIT_COUNT] = {
    NAMES_OF("datetime64", ""),
#define ZONE(name) NAMES_OF("datetime64", ", " name),
#include "column/zones.inc.h"
#undef ZONE
};

static const char *const durations[UNIT_COUNT] = NAMES_OF("timedelta64", "");

static const char *const zones[] = {
    "",
#define ZONE(name) name,
#include "column/zones.inc.h"
#undef ZONE
};

static const char *const others[DK_TYPE_COUNT] = {
#define TYPE_NAME(type, name, nbytes) [type] = name,
    DK_TYPE_LIST(TYPE_NAME)
#undef TYPE_NAME
};

static const char *const nullables[DK_TYPE_COUNT] = {
    [DK_BOOL] = "boolean",    [DK_INT8] = "Int8",       [DK_INT16] = "Int16",
    [DK_INT32] = "Int32",     [DK_INT64] = "Int64",     [DK_UINT8] = "UInt8",
    [DK_UINT16] = "UInt16",   [DK_UINT32] = "UInt32",   [DK_UINT64] = "UInt64",
    [DK_FLOAT32] = "Float32", [DK_FLOAT64] = "Float64", [DK_TEXT] = "string",
};

#define NZONES ((int32_t)(sizeof(zones) / sizeof(zones[0])))

bool type_is_valid(dk_type type)
{
    dk_type base = type_base(type);
    if (base == type)
        return base < DK_TYPE_COUNT;
    return type_is_temporal(type) && type_unit(type) < UNIT_COUNT &&
           type_zone(type) < (base == DK_TIMESTAMP ? NZONES : 1);
}

const char *dk_type_name(dk_type type)
{
    if (type_is_nullable(type))
        return nullables[type_base(type)];
    if (type_is_carried(type))
        return type == DATE_TYPE            ? "date"
               : type == TIME_OF_DAY_TYPE   ? "time"
               : type == OBJECT_TYPE        ? "object"
               : type_base(type) == DK_TEXT ? "decimal"
                                            : "period";
    if (!type_is_valid(type))
        return "unknown";
    if (type_base(type) == DK_TIMESTAMP)
        return timestamps[type_zone(type)][type_unit(type)];
    return type_base(type) == DK_DURATION ? durations[type_unit(type)] : others[type];
}

dk_type dk_type_base(dk_type type)
{
    return type_is_valid(type_plain(type)) ? type_base(type) : DK_TYPE_COUNT;
}

static bool is_called(const char *name, const char *wanted, size_t nbytes)
{
    return strlen(name) == nbytes && memcmp(name, wanted, nbytes) == 0;
}

dk_type type_named(const char *name, size_t nbytes)
{
    if (is_called("date", name, nbytes))
        return DATE_TYPE;
    for (int type = 0; type < DK_TYPE_COUNT; type++)
        if (is_called(others[type], name, nbytes))
            return (dk_type)type;
        else if (nullables[type] && is_called(nullables[type], name, nbytes))
            return type_with_na((dk_type)type);
    for (int unit = 0; unit < UNIT_COUNT; unit++) {
        if (is_called(durations[unit], name, nbytes))
            return time_type(DK_DURATION, (enum time_unit)unit, 0);
        for (int32_t zone = 0; zone < NZONES; zone++)
            if (is_called(timestamps[zone][unit], name, nbytes))
                return time_type(DK_TIMESTAMP, (enum time_unit)unit, zone);
    }
    return DK_TYPE_COUNT;
}

dk_type dk_type_named(const char *name)
{
    return type_named(name, strlen(name));
}

const char *zone_name(int32_t zone)
{
    return zones[zone];
}

int32_t zone_find(const char *name, size_t nbytes)
{
    for (int32_t zone = 1; zone < NZONES; zone++)
        if (is_called(zones[zone], name, nbytes))
            return zone;
    return 0;
}

bool times_are_alike(dk_type a, dk_type b)
{
    return type_is_temporal(a) && type_base(a) == type_base(b) && !type_zone(a) == !type_zone(b);
}

dk_type type_of_times(dk_type a, dk_type b)
{
    enum time_unit unit = type_unit(a) < type_unit(b) ? type_unit(a) : type_unit(b);
    return time_type(type_base(a), unit, type_zone(a));
}
