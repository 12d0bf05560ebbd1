/* What local schedulers have run in a context, as the live page wants to know it.
 *
 * Thread: any. */
#ifndef NODE_LOCAL_RECORD_H
#define NODE_LOCAL_RECORD_H

#include <pthread.h>

#include "base/text.h"
#include "core/scheduler/errors.h"
#include "core/scheduler/history.h"
#include "core/scheduler/sums.h"
#include "graph/watcher.h"

struct local_record {
    struct memory *memory;
    int64_t limit;        /* what the process may have, in bytes */
    pthread_mutex_t lock; /* of all that follows */
    bool is_kept;         /* what follows, while there is a page */
    struct history history;
    struct errors errors;
    struct keys names;      /* of prefixes */
    struct vector prefixes; /* of struct local_prefix, by the number of the name */
    uint32_t ncomputations; /* that run */
    int32_t nworkers;       /* of the last one */
    uint32_t nrunning;      /* tasks */
    uint64_t nstarted;      /* computations, ever */
    uint64_t ndone;         /* tasks, ever, */
    uint64_t nfailed;       /* and those that have failed */
    double cpu_s;           /* of the process, as seen at `looked_s` */
    double looked_s;
    double cpu_percent;
};

void local_record_init(struct local_record *record, struct memory *memory);
void local_record_deinit(struct local_record *record);
/* Begins to remember single tasks, or forgets them. Tasks are counted all the time. */
void local_record_keep(struct local_record *record, bool is_kept);

void local_record_start(struct local_record *record, const dk_graph *graph, int32_t num_workers);
void local_record_begin(struct local_record *record, const dk_task_event *event);
void local_record_end(struct local_record *record, const dk_task_event *event,
                      const struct task_end *end);
void local_record_finish(struct local_record *record);

/* How many tasks run, were done and have failed, for Prometheus. */
void local_record_write_metrics(struct local_record *record, struct text *out);
/* As sched_sum_up(): CPU, memory and tasks, the rest stays. */
void local_record_sum_up(struct local_record *record, int64_t out[SUMS_NNUMBERS]);
/* As sched_write_overview() and sched_write_history(): the process is the only worker. */
void local_record_write_overview(struct local_record *record, struct text *out);
bool local_record_write_history(struct local_record *record, uint64_t *place, struct text *out);
/* As errors_write(), unless nothing has failed since `*place`, which begins as 0: then false. */
bool local_record_write_errors(struct local_record *record, uint64_t *place, struct text *out);

#endif
