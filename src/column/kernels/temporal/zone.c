#include "column/kernels/temporal/zone.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/plain.h"
#include "column/kernels/temporal/datetime.h"

#define FOLDER       "/usr/share/zoneinfo" /* unless TZDIR names another one, as for the C library */
#define NBYTES_MAX   16384                 /* of a file; the largest have 4,000 */
#define HEADER       44
#define LAST_SECONDS (INT64_MAX / NS_PER_SECOND)

/* ---- names ---- */

/* "+01", "+0100" or "+01:00", as seconds. */
static bool read_offset(const char *text, size_t nbytes, int *out)
{
    int hhmm = 0;
    bool has_colon = nbytes == 6 && text[3] == ':';
    if ((nbytes != 3 && nbytes != 5 && !has_colon) || (*text != '+' && *text != '-'))
        return false;
    for (size_t i = 1; i < nbytes; i += has_colon && i == 2 ? 2 : 1) {
        if (text[i] < '0' || text[i] > '9')
            return false;
        hhmm = hhmm * 10 + (text[i] - '0');
    }
    hhmm *= nbytes == 3 ? 100 : 1;
    *out = (*text == '-' ? -60 : 60) * (hhmm / 100 * 60 + hhmm % 100);
    return hhmm % 100 < 60;
}

int32_t zone_called(const char *name, size_t nbytes)
{
    static const char library[] = "dateutil/"; /* how pandas names the zones of that library */
    int ahead = 0;
    if (nbytes > strlen(library) && memcmp(name, library, strlen(library)) == 0)
        return zone_find(name + strlen(library), nbytes - strlen(library));
    size_t nutc = nbytes >= 3 && plain_same_n(name, 3, "utc") ? 3 : 0;
    if ((nbytes == 1 && *name == 'Z') || (nutc && nbytes == nutc) ||
        read_offset(name + nutc, nbytes - nutc, &ahead))
        return zone_of_offset(ahead);
    return zone_find(name, nbytes);
}

const char *zone_arrow_name(int32_t number)
{
    const char *name = zone_name(number);
    return strncmp(name, "UTC", 3) == 0 && name[3] ? name + 3 : name;
}

int32_t zone_of_offset(int ahead)
{
    char name[3 + ZONE_OFFSET_MAX] = "UTC";
    size_t nbytes = 3;
    if (ahead)
        nbytes += zone_print_offset(ahead * NS_PER_SECOND, name + 3);
    return zone_find(name, nbytes);
}

size_t zone_print_offset(int64_t offset_ns, char out[ZONE_OFFSET_MAX])
{
    int64_t seconds = offset_ns / NS_PER_SECOND;
    char sign = seconds < 0 ? '-' : '+';
    int all = (int)(seconds < 0 ? -seconds : seconds);
    int n = snprintf(out, ZONE_OFFSET_MAX, "%c%02d:%02d", sign, all / 3600, all / 60 % 60);
    if (all % 60)
        n += snprintf(out + n, ZONE_OFFSET_MAX - (size_t)n, ":%02d", all % 60);
    return (size_t)n;
}

/* ---- files ---- */

bool zone_add_step(struct zone *zone, int64_t start_s, int64_t offset_s)
{
    if (start_s > LAST_SECONDS)
        return true;
    if (start_s < -LAST_SECONDS)
        zone->count = 0;
    if (zone->count == ZONE_STEPS_MAX)
        return false;
    zone->starts[zone->count] = zone->count ? start_s * NS_PER_SECOND : INT64_MIN;
    zone->offsets[zone->count++] = offset_s * NS_PER_SECOND;
    return true;
}

static int64_t read_number(const uint8_t *bytes, int nbytes)
{
    uint64_t value = bytes[0] & 0x80 ? UINT64_MAX : 0;
    for (int i = 0; i < nbytes; i++)
        value = value << 8 | bytes[i];
    return (int64_t)value;
}

/* How many there are of what a block of a file has. */
struct counts {
    size_t nisut, nisstd, nleaps, ntimes, ntypes, nchars;
};

/* The bytes of the block behind a header whose times have `width` bytes. */
static size_t read_header(const uint8_t *at, size_t width, struct counts *out)
{
    size_t *const counts[] = {&out->nisut,  &out->nisstd, &out->nleaps,
                              &out->ntimes, &out->ntypes, &out->nchars};
    for (int i = 0; i < 6; i++)
        *counts[i] = (size_t)read_number(at + 20 + 4 * i, 4) & 0xffff;
    return out->ntimes * (width + 1) + out->ntypes * 6 + out->nchars + out->nleaps * (width + 4) +
           out->nisstd + out->nisut;
}

static bool add_steps(struct zone *zone, const uint8_t *at, const struct counts *counts)
{
    const uint8_t *types = at + counts->ntimes * 8, *offsets = types + counts->ntimes;
    if (!counts->ntypes || !zone_add_step(zone, INT64_MIN, read_number(offsets, 4)))
        return false;
    for (size_t i = 0; i < counts->ntimes; i++)
        if (types[i] >= counts->ntypes || !zone_add_step(zone, read_number(at + 8 * i, 8),
                                                         read_number(offsets + 6 * types[i], 4)))
            return false;
    return true;
}

/* Files have two blocks, of which the first is for programs that know times of 32 bits only, and a
 * line with the rule for all times behind the last step. */
bool zone_parse(struct zone *zone, const uint8_t *bytes, size_t nbytes)
{
    struct counts counts;
    char rule[64] = "";
    if (nbytes < HEADER || memcmp(bytes, "TZif", 4) != 0 || bytes[4] < '2')
        return false;
    size_t second = HEADER + read_header(bytes, 4, &counts);
    if (second + HEADER > nbytes)
        return false;
    size_t end = second + HEADER + read_header(bytes + second, 8, &counts);
    if (end >= nbytes || bytes[end] != '\n' || !add_steps(zone, bytes + second + HEADER, &counts))
        return false;
    for (size_t i = 0; end + 1 + i < nbytes && bytes[end + 1 + i] != '\n'; i++) {
        if (i == sizeof(rule) - 1)
            return false;
        rule[i] = (char)bytes[end + 1 + i];
    }
    return !*rule || zone_add_rule(zone, rule);
}

static dk_status no_rules(const char *name, const char *path, const char *why, dk_error *err)
{
    return error_set(err, DK_ENOFILE,
                     "the time zone '%s' is not known on this machine: %s %s. Install the package "
                     "tzdata, there and wherever tasks run",
                     name, path, why);
}

/* "UTC" and "UTC+01:00" need no file. */
static bool read_fixed(struct zone *zone, const char *name)
{
    if (strncmp(name, "UTC", 3) != 0)
        return false;
    if (!name[3])
        return zone_add_step(zone, INT64_MIN, 0);
    int64_t hours = 10 * (name[4] - '0') + (name[5] - '0');
    int64_t minutes = 10 * (name[7] - '0') + (name[8] - '0');
    int64_t seconds = 3600 * hours + 60 * minutes;
    return zone_add_step(zone, INT64_MIN, name[3] == '-' ? -seconds : seconds);
}

dk_status zone_read(struct zone *zone, int32_t number, dk_error *err)
{
    const char *name = zone_name(number), *folder = getenv("TZDIR");
    char path[PATH_MAX];
    uint8_t bytes[NBYTES_MAX];
    zone->number = number;
    zone->count = 0;
    if (read_fixed(zone, name))
        return DK_OK;
    snprintf(path, sizeof(path), "%s/%s", folder && *folder ? folder : FOLDER, name);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return no_rules(name, path, "is missing", err);
    ssize_t nbytes = read(file, bytes, sizeof(bytes));
    close(file);
    if (nbytes < 0 || !zone_parse(zone, bytes, (size_t)nbytes))
        return no_rules(name, path, "is damaged", err);
    return DK_OK;
}

/* ---- times ---- */

static int32_t find_step(const struct zone *zone, int64_t ns)
{
    int32_t low = 0, high = zone->count;
    while (high - low > 1) {
        int32_t middle = (low + high) / 2;
        if (zone->starts[middle] <= ns)
            low = middle;
        else
            high = middle;
    }
    return low;
}

static bool is_in_step(const struct zone *zone, int32_t step, int64_t ns)
{
    return ns >= zone->starts[step] && (step + 1 == zone->count || ns < zone->starts[step + 1]);
}

int64_t zone_offset_at(const struct zone *zone, int64_t utc_ns)
{
    return zone->offsets[find_step(zone, utc_ns)];
}

static int64_t wrapping_add(int64_t a, int64_t b)
{
    return (int64_t)((uint64_t)a + (uint64_t)b);
}

void zone_to_local(const struct zone *zone, const struct view *in, int64_t *out)
{
    const int64_t *values = in->data;
    int32_t step = 0;
    for (int64_t i = 0; i < in->nrows; i++) {
        if (!is_in_step(zone, step, values[i]))
            step = find_step(zone, values[i]);
        out[i] = wrapping_add(values[i], zone->offsets[step]);
    }
}

/* How many times of UTC there are at which clocks show `local`, and the last one. */
static int find_utc(const struct zone *zone, int64_t local, int64_t *out)
{
    int32_t near = find_step(zone, local);
    int count = 0;
    for (int32_t i = near > 2 ? near - 2 : 0; i < zone->count && i <= near + 2; i++) {
        int64_t utc = wrapping_add(local, -zone->offsets[i]);
        if (!is_in_step(zone, i, utc))
            continue;
        *out = utc;
        count++;
    }
    return count;
}

int64_t zone_first_utc(const struct zone *zone, int64_t local)
{
    int32_t near = find_step(zone, local);
    int32_t first = near > 2 ? near - 2 : 0, end = near + 3 < zone->count ? near + 3 : zone->count;
    for (int32_t i = first; i < end; i++) {
        int64_t utc = wrapping_add(local, -zone->offsets[i]);
        if (is_in_step(zone, i, utc))
            return utc;
        if (i + 1 < end && utc >= zone->starts[i + 1] &&
            wrapping_add(local, -zone->offsets[i + 1]) < zone->starts[i + 1])
            return zone->starts[i + 1];
    }
    /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): no step is negative. */
    return wrapping_add(local, -zone->offsets[near]);
}

static dk_status refuse(const struct zone *zone, int64_t local, bool is_twice, dk_error *err)
{
    char text[40];
    timestamp_format(local, false, local % NS_PER_SECOND ? 9 : 0, text);
    if (is_twice)
        return error_set(err, DK_EINVAL,
                         "Cannot infer dst time from %s, try using the 'ambiguous' argument, or an "
                         "offset such as +01:00 in the string: it occurs twice in %s",
                         text, zone_name(zone->number));
    return error_set(err, DK_EINVAL,
                     "%s is a nonexistent time due to daylight savings time, try using the "
                     "'nonexistent' argument: it does not occur in %s",
                     text, zone_name(zone->number));
}

dk_status zone_to_utc(const struct zone *zone, const struct view *in, int64_t *out, dk_error *err)
{
    const int64_t *values = in->data;
    for (int64_t i = 0; i < in->nrows; i++) {
        int64_t local = values[i]; /* `out` may be where `in` is */
        out[i] = 0;
        if (view_is_null(in, i))
            continue;
        int count = find_utc(zone, local, &out[i]);
        if (count != 1)
            return refuse(zone, local, count > 1, err);
    }
    return DK_OK;
}
