/* The rows, time and memory of each operator in one run of a plan. They come from the counters of
 * passes (exec/counters.h) and from the events of all other tasks. */
#ifndef FRAME_PLAN_MEASUREMENTS_H
#define FRAME_PLAN_MEASUREMENTS_H

#include "frame/exec/counters.h"
#include "frame/optimize/node_map.h"

struct measurement {
    int64_t nrows;     /* that it gave, in the pass that saw most */
    int64_t nskipped;  /* of a scan: rows that were not read */
    int64_t ns;        /* in all threads, without its inputs */
    int64_t nbytes;    /* of its largest intermediate result, in all partitions */
    int64_t nrequests; /* of a scan: to remote storage, in all passes */
    int64_t nbytes_fetched;
    struct stage *stages;
};

struct measurements {
    struct arena arena;
    struct node_map of_rows;
};

void measurements_init(struct measurements *measurements, struct memory *memory);
void measurements_deinit(struct measurements *measurements);

/* NULL: the operator did not run. */
const struct measurement *measurements_find(const struct measurements *measurements,
                                            const struct rowset *rows);

/* Adds a pass, whose `counters` are the sums of its partitions.   Errors: DK_ENOMEM. */
dk_status measurements_add_pass(struct measurements *measurements, const struct program *program,
                                const struct counter *counters) DK_NODISCARD;
/* Adds a task of an operator. `function` outlives the measurements.   Errors: DK_ENOMEM. */
dk_status measurements_add_task(struct measurements *measurements, const struct rowset *rows,
                                const char *function, struct counter task) DK_NODISCARD;

#endif
