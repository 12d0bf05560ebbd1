/* What a pass measures of itself for dk_explain_analyze(). The counters travel as one more item of
 * its result, so they arrive from any process. */
#ifndef FRAME_EXEC_COUNTERS_H
#define FRAME_EXEC_COUNTERS_H

#include "frame/exec/program.h"

struct counter {
    int64_t ns;
    int64_t nrows;
    int64_t nbytes; /* of a sink's result */
};

/* The positions of counters. One for each step follows, then one for each sink. */
enum {
    COUNTER_INPUT,
    COUNTER_SKIPPED, /* input rows that were not read, because of statistics */
    COUNTER_FETCHED, /* requests to remote storage, in place of rows, and their bytes */
    COUNTER_STEPS
};

static inline size_t counter_of_step(const struct program *program, const struct step *step)
{
    return COUNTER_STEPS + (size_t)(step - program_steps(program));
}

static inline size_t counter_of_sink(const struct program *program, size_t sink)
{
    return COUNTER_STEPS + program->steps.count + sink;
}

struct counters {
    struct counter *items; /* NULL: the pass is not analyzed, and the functions here do nothing */
    int64_t last_ns;
};

/* Errors: DK_ENOMEM. */
dk_status counters_init(struct counters *counters, const struct program *program) DK_NODISCARD;
void counters_deinit(struct counters *counters, const struct program *program);

/* Adds rows, bytes and the time since the last call to a counter. */
void counters_add(struct counters *counters, size_t position, int64_t nrows, int64_t nbytes);

/* The counters as a table.   Errors: DK_ENOMEM. */
dk_status counters_to_value(const struct counters *counters, const struct program *program,
                            dk_value *out) DK_NODISCARD;
/* Those of such a table, which has them; NULL: it is none of this program. */
const struct counter *counters_of_value(dk_value value, const struct program *program);

#endif
