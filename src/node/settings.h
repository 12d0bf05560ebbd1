/* What Dask's settings say, so that whoever has set a Dask cluster up need not do it again: its
 * YAML files, then variables such as DASK_DISTRIBUTED__SCHEDULER__WORKER_TTL, which win.
 *
 * Source: dask.config (collect). */
#ifndef NODE_SETTINGS_H
#define NODE_SETTINGS_H

#include "base/arena.h"
#include "base/vector.h"

/* The variable with the settings of another process, among which are all defaults. */
#define SETTINGS_INHERITED "DASK_INTERNAL_INHERIT_CONFIG"

/* Not one of Dask's: see core/speculation.h. */
#define SETTING_SPECULATION "distributed.scheduler.speculative-assignment"
/* Nor this one: see access.h. */
#define SETTING_OWNER_ONLY  "distributed.comm.owner-only"
#define VARIABLE_OWNER_ONLY "DASK_DISTRIBUTED__COMM__OWNER_ONLY"

struct setting {
    const char *name;  /* "distributed.scheduler.worker-ttl", with hyphens or underscores */
    const char *value; /* a list has a setting for each of its elements, all of one name */
    const char *from;  /* the file or the variable */
    uint32_t source;   /* how many were read before that one */
};

struct settings {
    struct memory *memory;
    struct arena texts;
    struct vector all; /* of struct setting */
    uint32_t nsources;
};

/* Errors: DK_EINVAL (a file that is no YAML, or has more than a person writes; `err` names file and
 * line), DK_ENOMEM. settings_free() is called after those, too. */
dk_status settings_read(struct settings *out, dk_error *err) DK_NODISCARD;
void settings_free(struct settings *settings);

/* NULL: not set, or set to nothing. The first element of a list. */
const struct setting *settings_find(const struct settings *settings, const char *name);
/* Whether both mean the same: "worker-ttl" is "worker_ttl". `name` may go on with a dot and more
 * when `begins`. */
bool settings_same_name(const char *name, const char *other, bool begins);

/* As Python takes the values that Dask reads: "false", "0", "none" and the like are off. */
bool setting_is_off(const char *value);

#endif
