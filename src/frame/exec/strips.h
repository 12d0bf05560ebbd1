/* Columns that have nothing to do with each other, walked one after the other.
 *
 * A source whose columns lie apart, as those of Parquet files do, keeps what it has read ahead of
 * each column of a scan. Of many columns that is more than caches hold, and in wide files more than
 * memory does. So a partition is walked several times where steps and sinks allow it, each time for
 * a strip of its columns. */
#ifndef FRAME_EXEC_STRIPS_H
#define FRAME_EXEC_STRIPS_H

#include "frame/exec/program.h"

/* Each strip looks at all columns once, so with a limit wide tables take time in proportion. */
#define STRIPS_MAX 64

/* What is wanted of the columns of a strip. */
enum strip_wants { WANTS_BOUNDS = 1, WANTS_COUNTS = 2, WANTS_VALUES = 4 };

struct strips {
    struct memory *memory;
    int32_t count;
    uint8_t wanted[STRIPS_MAX]; /* of enum strip_wants */
    int32_t *of_loads; /* the strip of each of the program's loads; NULL: all are read together */
    int32_t *of_registers; /* and of each register; -1: it needs no load, and is the same in all */
    size_t nloads;
    size_t nregisters;
};

/* `source` NULL: tables are walked. To be followed by strips_free(), also on failure.
 * Errors: DK_ENOMEM. */
dk_status strips_find(const struct program *program, const struct source *source,
                      struct strips *out) DK_NODISCARD;
void strips_free(struct strips *strips);
/* The strip that has the rows of groups with a key. */
int32_t strips_of_groups(const struct strips *strips, const struct sink *sink);

/* Whether `strip` is where something of strip `of` is kept: what needs no load is in the first. */
static inline bool strip_keeps(int32_t strip, int32_t of)
{
    return of == strip || (of < 0 && !strip);
}

#endif
