#include "io/parquet/java_zones.h"

#include <string.h>

#include "column/kernels/temporal/zone.h"

static const struct {
    const char *id;
    const char *name;
} SHORT_IDS[] = {{"ACT", "Australia/Darwin"},
                 {"AET", "Australia/Sydney"},
                 {"AGT", "America/Argentina/Buenos_Aires"},
                 {"ART", "Africa/Cairo"},
                 {"AST", "America/Anchorage"},
                 {"BET", "America/Sao_Paulo"},
                 {"BST", "Asia/Dhaka"},
                 {"CAT", "Africa/Harare"},
                 {"CNT", "America/St_Johns"},
                 {"CST", "America/Chicago"},
                 {"CTT", "Asia/Shanghai"},
                 {"EAT", "Africa/Addis_Ababa"},
                 {"ECT", "Europe/Paris"},
                 {"EST", "-05:00"},
                 {"HST", "-10:00"},
                 {"IET", "America/Indiana/Indianapolis"},
                 {"IST", "Asia/Kolkata"},
                 {"JST", "Asia/Tokyo"},
                 {"MIT", "Pacific/Apia"},
                 {"MST", "-07:00"},
                 {"NET", "Asia/Yerevan"},
                 {"NST", "Pacific/Auckland"},
                 {"PLT", "Asia/Karachi"},
                 {"PNT", "America/Phoenix"},
                 {"PRT", "America/Puerto_Rico"},
                 {"PST", "America/Los_Angeles"},
                 {"SST", "Pacific/Guadalcanal"},
                 {"VST", "Asia/Ho_Chi_Minh"}};

static size_t measure_utc_prefix(const char *name, size_t nbytes)
{
    if (nbytes >= 3 && (memcmp(name, "UTC", 3) == 0 || memcmp(name, "GMT", 3) == 0))
        return 3;
    return nbytes >= 2 && memcmp(name, "UT", 2) == 0 ? 2 : 0;
}

/* The hour after the sign may have one digit. */
static int32_t find_offset_zone(const char *offset, size_t nbytes)
{
    if (nbytes != 2 && (nbytes != 5 || offset[2] != ':'))
        return zone_called(offset, nbytes);
    char padded[ZONE_OFFSET_MAX] = {offset[0], '0'};
    memcpy(padded + 2, offset + 1, nbytes - 1);
    return zone_called(padded, nbytes + 1);
}

int32_t parquet_find_java_zone(const char *name, size_t nbytes)
{
    for (size_t i = 0; nbytes == 3 && i < sizeof(SHORT_IDS) / sizeof(*SHORT_IDS); i++)
        if (memcmp(name, SHORT_IDS[i].id, nbytes) == 0)
            return zone_called(SHORT_IDS[i].name, strlen(SHORT_IDS[i].name));
    size_t at = measure_utc_prefix(name, nbytes);
    if (at == nbytes)
        return at ? zone_of_offset(0) : 0;
    return name[at] == '+' || name[at] == '-' ? find_offset_zone(name + at, nbytes - at)
                                              : zone_called(name, nbytes);
}
