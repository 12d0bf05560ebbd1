/* A job: the graph that some frames need, on its way from expressions to tasks. */
#ifndef FRAME_PLAN_JOB_H
#define FRAME_PLAN_JOB_H

#include "frame/optimize/optimize.h"
#include "frame/plan/lower.h"

/* What the caller takes of the frames. All zero: all rows, as one table each. */
struct wanted_rows {
    /* The first rows: at most `nrows` of each of the first `npartitions`. */
    int32_t nrows;
    int32_t npartitions;
    bool by_partition;         /* job_partitions() is going to be called */
    bool allows_pieces;        /* in place of these partitions */
    bool drops_index;          /* the tables of the frames, which are no series, have none */
    const dk_get_options *run; /* with which the graph is going to run; may be NULL */
    bool commits_last;         /* as in dk_compute_options */
    /* As in struct plan_target: */
    enum stage_mode stage_mode;
    bool is_streamed;
    bool has_spare_pieces;
};

struct job {
    dk_context *dk;
    const dk_frame *frames;
    size_t nframes;
    struct wanted_rows wanted;
    struct lowering lowering;
    struct vector calls;  /* struct lowered_call */
    struct place *places; /* one a frame, of those that are not delayed */
    struct vector roots;  /* struct plan_root: these frames, then the arguments of calls */
    dk_graph *graph;      /* once emitted */
};

/* Optimizes, lowers and emits, for the scheduler `get`, or for the default (NULL): then `graph` is
 * there, which the caller may take by setting it to NULL. To be followed by job_deinit() also when
 * it fails. Errors: those the expressions carry, DK_EINVAL (a groupby, a literal), DK_ENOMEM. */
dk_status job_init(struct job *job, const dk_frame *frames, size_t nframes,
                   struct wanted_rows wanted, dk_get get, dk_error *err) DK_NODISCARD;
/* The same without emitting. */
dk_status job_lower(struct job *job, const dk_frame *frames, size_t nframes,
                    struct wanted_rows wanted, dk_get get, dk_error *err) DK_NODISCARD;
/* What job_init() does after that. */
dk_status job_emit(struct job *job, dk_error *err) DK_NODISCARD;
void job_deinit(struct job *job);

/* The task that gives all of frame `i`. */
dk_task_id job_result(const struct job *job, size_t i);
/* How many rows a frame that is not delayed probably has at most on a cluster; 0: not known. */
int64_t job_bound_rows(const struct job *job, size_t i);
/* The first piece of each partition of such a frame (ops/repartition/pieces.h), and then their
 * number.   NULL: the plan makes no pieces. */
const int64_t *job_first_pieces(const struct job *job, size_t i);
/* How many partitions the plan gives a frame that is not delayed. */
int32_t job_npartitions(const struct job *job, size_t i);
/* Adds a task for each partition of frame `i`, which is not delayed: its rows there.
 * Errors: DK_ENOMEM. */
dk_status job_partitions(struct job *job, size_t i, dk_task_id *out, dk_error *err) DK_NODISCARD;

/* The `get` that the options choose.   Errors: DK_EINVAL (a name that there is not; no client). */
dk_status job_get(dk_context *dk, const dk_compute_options *options, dk_get *get) DK_NODISCARD;
/* Calls `get` for the graph of a job, which may write files. Its error names the file of a task. */
dk_status job_run_graph(dk_context *dk, dk_graph *graph, dk_get get, const dk_task_id *keys,
                        size_t nkeys, const dk_get_options *options, dk_value *values,
                        dk_error *err) DK_NODISCARD;

#endif
