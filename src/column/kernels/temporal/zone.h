/* The clocks of time zones: from UTC to what they show, and back.
 * The rules are those of the machine (/usr/share/zoneinfo), which its system keeps up to date. */
#ifndef KERNELS_ZONE_H
#define KERNELS_ZONE_H

#include "column/vec.h"

/* More than a zone has from its first change of clocks to 2262, the end of what timestamps hold. */
#define ZONE_STEPS_MAX 1024

/* From starts[i] on, in nanoseconds of UTC, clocks are offsets[i] ahead. The first step has no
 * beginning. */
struct zone {
    int32_t number; /* of zone_name() */
    int32_t count;
    int64_t starts[ZONE_STEPS_MAX];
    int64_t offsets[ZONE_STEPS_MAX];
};

/* The number of the zone that Arrow or people call so: "Europe/Berlin", "+01:00", "Z". 0: none. */
int32_t zone_called(const char *name, size_t nbytes);

/* What Arrow calls the zone: "Europe/Berlin", "+01:00". */
const char *zone_arrow_name(int32_t number);

/* The zone whose clocks are always so many seconds ahead of UTC. 0: none. */
int32_t zone_of_offset(int ahead);

/* Errors: DK_ENOFILE (the machine has no rules of the zone; `err` says what to install). */
dk_status zone_read(struct zone *zone, int32_t number, dk_error *err) DK_NODISCARD;

/* How far the zone's clocks are ahead at a time of UTC. */
int64_t zone_offset_at(const struct zone *zone, int64_t utc_ns);

#define ZONE_OFFSET_MAX 16
/* "+01:00"; returns its length. */
size_t zone_print_offset(int64_t offset_ns, char out[ZONE_OFFSET_MAX]);

/* What the clocks show at the times of `in`; what stands under missing ones means nothing. */
void zone_to_local(const struct zone *zone, const struct view *in, int64_t *out);

/* The times of UTC at which clocks show those of `in`.
 * Errors: DK_EINVAL (they never show one of them, or twice). */
dk_status zone_to_utc(const struct zone *zone, const struct view *in, int64_t *out,
                      dk_error *err) DK_NODISCARD;

/* The first time of UTC at which clocks show `local`. What they jump over is when they do. */
int64_t zone_first_utc(const struct zone *zone, int64_t local);

/* Reads the steps from the bytes of a zoneinfo file. False: they are damaged. */
bool zone_parse(struct zone *zone, const uint8_t *bytes, size_t nbytes);
/* Adds the steps that a rule such as "CET-1CEST,M3.5.0,M10.5.0/3" makes behind the last one. False:
 * it is no rule. */
bool zone_add_rule(struct zone *zone, const char *rule);
/* Adds a step; one that is before all timestamps only says how they begin. */
bool zone_add_step(struct zone *zone, int64_t start_s, int64_t offset_s);

#endif
