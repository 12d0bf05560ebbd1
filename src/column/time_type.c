#include "column/logical/types.h"
#include "column/nested/type.h"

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
    [DK_BOOL] = "boolean",
    [DK_INT8] = "Int8",
    [DK_INT16] = "Int16",
    [DK_INT32] = "Int32",
    [DK_INT64] = "Int64",
    [DK_UINT8] = "UInt8",
    [DK_UINT16] = "UInt16",
    [DK_UINT32] = "UInt32",
    [DK_UINT64] = "UInt64",
    [DK_FLOAT32] = "Float32",
    [DK_FLOAT64] = "Float64",
    [DK_TEXT] = "string",
    [DK_CATEGORY] = "category[string]",
};

static const char *const arrow_timestamps[][UNIT_COUNT] = {
    NAMES_OF("timestamp", "][pyarrow"),
#define ZONE(name) NAMES_OF("timestamp", ", tz=" name "][pyarrow"),
#include "column/zones.inc.h"
#undef ZONE
};

static const char *const arrow_durations[UNIT_COUNT] = NAMES_OF("duration", "][pyarrow");

static const char *const arrow_others[DK_TYPE_COUNT] = {
    [DK_BOOL] = "bool[pyarrow]",
    [DK_INT8] = "int8[pyarrow]",
    [DK_INT16] = "int16[pyarrow]",
    [DK_INT32] = "int32[pyarrow]",
    [DK_INT64] = "int64[pyarrow]",
    [DK_UINT8] = "uint8[pyarrow]",
    [DK_UINT16] = "uint16[pyarrow]",
    [DK_UINT32] = "uint32[pyarrow]",
    [DK_UINT64] = "uint64[pyarrow]",
    [DK_FLOAT32] = "float[pyarrow]",
    [DK_FLOAT64] = "double[pyarrow]",
    [DK_TEXT] = "large_string[pyarrow]",
    [DK_TIMESTAMP] = "date32[day][pyarrow]",
};

#define NZONES ((int32_t)(sizeof(zones) / sizeof(zones[0])))

/* Offsets that zones.inc.h does not list are numbered by their minutes, the negative ones last.
 * dk_type_name() returns static strings, so their names are spelled out, too. */
#define FIRST_OFFSET 1024
#define NOFFSETS     (2 * 24 * 60)
/* clang-format off */
#define OFFSET(n) {n, NAMES_OF("datetime64", ", " n), NAMES_OF("timestamp", ", tz=" n "][pyarrow")},
#define FOUR(X, n) X(n "0") X(n "1") X(n "2") X(n "3")
#define TEN(X, n)  FOUR(X, n) X(n "4") X(n "5") X(n "6") X(n "7") X(n "8") X(n "9")
#define MINUTES(n) OFFSET(n "0") OFFSET(n "1") OFFSET(n "2") OFFSET(n "3") OFFSET(n "4") \
                   OFFSET(n "5") OFFSET(n "6") OFFSET(n "7") OFFSET(n "8") OFFSET(n "9")
#define HOUR(n)    MINUTES(n ":0") MINUTES(n ":1") MINUTES(n ":2") \
                   MINUTES(n ":3") MINUTES(n ":4") MINUTES(n ":5")
#define DAY(n)     TEN(HOUR, n "0") TEN(HOUR, n "1") FOUR(HOUR, n "2")
/* clang-format on */

static const struct {
    char zone[sizeof("UTC+00:00")];
    char timestamps[UNIT_COUNT][sizeof("datetime64[ns, UTC+00:00]")];
    char arrow_timestamps[UNIT_COUNT][sizeof("timestamp[ns, tz=UTC+00:00][pyarrow]")];
} offsets[NOFFSETS] = {DAY("UTC+") DAY("UTC-")};

static bool is_zone(int32_t zone)
{
    return zone < NZONES || (zone >= FIRST_OFFSET && zone < FIRST_OFFSET + NOFFSETS);
}

static const char *timestamp_name(dk_type type)
{
    int32_t zone = type_zone(type);
    if (zone < NZONES)
        return (type_is_arrow(type) ? arrow_timestamps : timestamps)[zone][type_unit(type)];
    return type_is_arrow(type) ? offsets[zone - FIRST_OFFSET].arrow_timestamps[type_unit(type)]
                               : offsets[zone - FIRST_OFFSET].timestamps[type_unit(type)];
}

bool type_is_valid(dk_type type)
{
    dk_type base = type_base(type);
    if (base == type)
        return base < DK_TYPE_COUNT;
    return type_is_temporal(type) && !type_is_arrow(type) && type_unit(type) < UNIT_COUNT &&
           (base == DK_TIMESTAMP ? is_zone(type_zone(type)) : !type_zone(type));
}

bool type_is_storage(dk_type type)
{
    return type == CONTAINER_TYPE || type_is_fixed16(type) || type_is_valid(type);
}

static const char *arrow_name(dk_type type)
{
    if (type_is_nullable(type) || type_is_date(type))
        return arrow_others[type_base(type)];
    if (!type_is_valid(type_plain(type)))
        return "unknown";
    return type_base(type) == DK_DURATION ? arrow_durations[type_unit(type)] : timestamp_name(type);
}

static const char *carried_name(dk_type type)
{
    if (type_is_decimal(type))
        return "decimal";
    if (type == DATE32_TYPE)
        return "date32";
    if (type_is_wide(type))
        return type_is_date(type_narrowed(type))               ? "wide date"
               : type_base(type_narrowed(type)) == DK_DURATION ? "wide duration"
                                                               : "wide timestamp";
    if (type_is_nested(type))
        return "nested";
    if (type_is_bytes(type))
        return type == BINARY_TYPE ? "binary" : "uuid";
    if (type == DATE_TYPE || type == TIME_OF_DAY_TYPE)
        return type == DATE_TYPE ? "date" : "time";
    return type_base(type) == DK_TEXT ? "object" : "period";
}

static const char *storage_name(dk_type type)
{
    if (type_is_fixed16(type))
        return type == INT128_TYPE ? "decimal" : "uuid";
    return type == CONTAINER_TYPE ? "nested" : "unknown";
}

const char *dk_type_name(dk_type type)
{
    type = type_without_categories(type);
    if (type_is_foreign(type))
        return carried_name(type_without_arrow(type));
    if (type_is_arrow(type))
        return arrow_name(type);
    if (type_is_nullable(type))
        return nullables[type_base(type)];
    if (type_is_carried(type))
        return carried_name(type);
    if (!type_is_valid(type))
        return storage_name(type);
    if (type_base(type) == DK_TIMESTAMP)
        return timestamp_name(type);
    return type_base(type) == DK_DURATION ? durations[type_unit(type)] : others[type];
}

dk_type dk_type_base(dk_type type)
{
    return type_is_storage(type_plain(type)) ? type_base(type) : DK_TYPE_COUNT;
}

static bool is_called(const char *name, const char *wanted, size_t nbytes)
{
    return strlen(name) == nbytes && memcmp(name, wanted, nbytes) == 0;
}

/* The zone stands before the first bracket that closes, after a blank or "=". */
static int32_t zone_in_name(const char *name, size_t nbytes)
{
    const char *end = nbytes ? memchr(name, ']', nbytes) : NULL;
    for (const char *at = end; at && at > name; at--)
        if (at[-1] == ' ' || at[-1] == '=')
            return zone_find(at, (size_t)(end - at));
    return 0;
}

static dk_type time_named(const char *name, size_t nbytes)
{
    int32_t zone = zone_in_name(name, nbytes);
    for (enum time_unit unit = UNIT_NS; unit < UNIT_COUNT; unit++) {
        dk_type instant = time_type(DK_TIMESTAMP, unit, zone),
                span = time_type(DK_DURATION, unit, 0);
        const dk_type types[] = {instant, span, type_with_arrow(instant), type_with_arrow(span)};
        for (size_t i = 0; i < sizeof(types) / sizeof(*types); i++)
            if (is_called(dk_type_name(types[i]), name, nbytes))
                return types[i];
    }
    return DK_TYPE_COUNT;
}

static dk_type arrow_type_named(const char *name, size_t nbytes)
{
    for (int type = 0; type < DK_TYPE_COUNT; type++)
        if (arrow_others[type] && is_called(arrow_others[type], name, nbytes))
            return type_with_arrow(type == DK_TIMESTAMP ? DATE_TYPE : type_with_na((dk_type)type));
    return DK_TYPE_COUNT;
}

dk_type type_named(const char *name, size_t nbytes)
{
    if (is_called("date", name, nbytes))
        return DATE_TYPE;
    for (int type = 0; type < DK_TYPE_COUNT; type++)
        if (is_called(others[type], name, nbytes))
            return (dk_type)type;
        else if (nullables[type] && is_called(nullables[type], name, nbytes))
            return type == DK_CATEGORY ? STRING_CATEGORY_TYPE : type_with_na((dk_type)type);
    dk_type logical = logical_type_named(name, nbytes);
    if (logical != DK_TYPE_COUNT)
        return logical;
    dk_type time = time_named(name, nbytes);
    return time == DK_TYPE_COUNT ? arrow_type_named(name, nbytes) : time;
}

dk_type dk_type_named(const char *name)
{
    return type_named(name, strlen(name));
}

const char *zone_name(int32_t zone)
{
    return zone < NZONES ? zones[zone] : offsets[zone - FIRST_OFFSET].zone;
}

int32_t zone_find(const char *name, size_t nbytes)
{
    for (int32_t zone = 1; zone < NZONES; zone++)
        if (is_called(zones[zone], name, nbytes))
            return zone;
    if (nbytes != strlen(offsets->zone))
        return 0;
    int hours = (name[3] == '-' ? 24 : 0) + 10 * (name[4] - '0') + (name[5] - '0');
    int at = 60 * hours + 10 * (name[7] - '0') + (name[8] - '0');
    bool is_offset = at > 0 && at < NOFFSETS && is_called(offsets[at].zone, name, nbytes);
    return is_offset ? FIRST_OFFSET + at : 0;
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
