/* Running the library's tasks under an external scheduler, such as Dask's, whose workers are other
 * processes that have loaded the same build of the library.
 *
 * The client reads the tasks of a graph and submits them in the scheduler's own form. A worker
 * calls dk_run_function() for each. Arguments and results travel as packed values.
 * Thread: any, also several at once, for all functions here. */
#ifndef CDASK_EXTERNAL_H
#define CDASK_EXTERNAL_H

#include <cdask/graph.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Returns the first two numbers of the version and a hash of the library's sources, such as
 * "0.2+5f0c9a7e12ab". Tasks and packed values are compatible only between libraries with equal ids.
 */
DK_API const char *dk_build_id(void);

/* Returns a Python expression whose value is the function that runs tasks on a worker of Dask's.
 * Where cdask cannot be imported, it raises an ImportError that says what to install. It is source
 * text so that a scheduler without cdask can unpickle the tasks. */
DK_API const char *dk_python_entry(void);

/* ---- the client ---- */

/* An external scheduler, and information about its workers for the query planner. */
typedef struct dk_external_scheduler {
    dk_get get;                   /* runs a graph; a computation may need several */
    const int32_t *nthreads;      /* of each worker */
    const int64_t *memory_limits; /* of each worker, in bytes; 0: it has none */
    size_t nworkers;              /* length of both; 0: nothing is known */
    /* Not 0: all workers are Dask's, and its scheduler has the plugin of cdask's Python package.
     * Large shuffles then keep their shards in files of the workers. */
    uint64_t stores_shards;
    /* Optional: replaces `get` for results that stay on the cluster.
     * dk_compute() may use it, too, for the build side of a join. */
    dk_get persist;
    uint64_t reserved[6];
} dk_external_scheduler;

/* Passes the graph on to the dk_external_scheduler that `options->caller` points to. Dataframes
 * that are computed with this `get` are planned for a cluster. Under dk_persist() the results may
 * be any objects that stand for results on that cluster; each comes back in later graphs as the
 * only argument of a task that calls "cluster.result". Errors: DK_EINVAL (there is no such
 * scheduler), and those of its `get`. */
DK_API dk_status dk_get_external(dk_context *dk, const dk_graph *graph, const dk_task_id *keys,
                                 size_t nkeys, const dk_get_options *options, dk_value *results,
                                 dk_error *err) DK_NODISCARD;

/* Returns the key of `task`.   Ownership: the name is borrowed from the graph. */
DK_API dk_key dk_graph_key(const dk_graph *graph, dk_task_id task);
/* Returns the arguments of `task`, `*count` of them; those of DK_KIND_TASK stand for results.
 * Ownership: borrowed from the graph. */
DK_API const dk_value *dk_graph_arguments(const dk_graph *graph, dk_task_id task, size_t *count);
/* Returns the annotations that dk_graph_annotate() set for `task`, or NULL.
 * Ownership: borrowed from the graph. */
DK_API const dk_annotations *dk_graph_annotations(const dk_graph *graph, dk_task_id task);
/* Returns the optimizer's estimate of the total rows that the operator of `task` reads or produces
 * in all its tasks, whichever is more. INFINITY: no estimate, as for user-defined functions. A
 * scheduler with a high overhead per task may run a small operator as one task. Estimates can be
 * far off. */
DK_API double dk_graph_estimated_rows(const dk_graph *graph, dk_task_id task);

/* ---- the worker ---- */

/* Calls a registered function in the calling thread, as a task.
 * Ownership: borrows the arguments; `*result` is the caller's.
 * Blocks: until the function returns.
 * Errors: DK_EKEY (there is no such function), DK_EINVAL (an argument is of DK_KIND_TASK), and what
 * the function returns. */
DK_API dk_status dk_run_function(dk_context *dk, const char *function, const dk_value *args,
                                 size_t nargs, dk_value *result, dk_error *err) DK_NODISCARD;

/* Like dk_run_function(), for a task that a dk_client has sent to Dask's scheduler: `task` is its
 * bytes, and `inputs` are the results that follow them among the arguments of Dask's task.
 * Blocks: until the function returns.
 * Errors: also DK_EPARSE (the bytes are not a task), DK_EINVAL (it needs more inputs). */
DK_API dk_status dk_run_packed_task(dk_context *dk, dk_part task, const dk_value *inputs,
                                    size_t ninputs, dk_value *result, dk_error *err) DK_NODISCARD;

/* Lets the process keep up to `nbytes` of the memory that tasks and values free, for reuse: for
 * most tasks, getting new pages from the system costs more than filling them. With 0 or less, the
 * default, little is kept between tasks, and the rest goes back to the system. A worker should pass
 * 0 when it becomes idle. */
DK_API void dk_keep_freed_memory(dk_context *dk, int64_t nbytes);

/* ---- values as bytes ---- */

/* A serialized value, as a list of byte ranges (parts). The buffers of large tables become parts
 * without being copied. */
typedef struct dk_packed dk_packed;

/* Serializes `value`, so that another process can restore it with dk_value_unpack().
 * Ownership: borrows `value`; the caller frees `*out` with dk_packed_free().
 * Errors: DK_ENOTSUP (an object cannot leave its process), DK_EINVAL (the value is nested too
 * deeply, or is of DK_KIND_TASK), DK_EOVERFLOW (a string beyond 4 GiB), what packing an object
 * returns, DK_ENOMEM. */
DK_API dk_status dk_value_pack(dk_context *dk, dk_value value, dk_packed **out,
                               dk_error *err) DK_NODISCARD;
/* Returns the parts, `*count` of them and at least one.   Ownership: borrowed from `packed`. */
DK_API const dk_part *dk_packed_parts(const dk_packed *packed, size_t *count);
/* Frees a serialized value. NULL is ignored. */
DK_API void dk_packed_free(dk_packed *packed);

/* Deserializes a value from its parts. Invalid bytes are safe to pass.
 * Ownership: copies the parts; `*out` is the caller's.
 * Errors: DK_EPARSE (they are damaged), DK_ENOTSUP (an object's type is not registered here), what
 * unpacking an object returns, DK_ENOMEM. */
DK_API dk_status dk_value_unpack(dk_context *dk, const dk_part *parts, size_t nparts, dk_value *out,
                                 dk_error *err) DK_NODISCARD;

/* ---- data larger than the worker ---- */

/* Limits the resident memory of the process, the host's included, to about `nbytes`. Large
 * allocations beyond that are mapped from unnamed files in `folder`, which becomes the context's
 * spill folder. If the disk is full they fail with DK_ENOMEM. 0, the default: no limit.
 * Errors: DK_EINVAL (a negative limit, or no folder), DK_ENOMEM. */
DK_API dk_status dk_set_resident_limit(dk_context *dk, int64_t nbytes, const char *folder,
                                       dk_error *err) DK_NODISCARD;
/* Measures the process, and releases resident pages of those files; their data stays valid. A
 * worker with a limit calls it before each task, and every few milliseconds while one runs. Returns
 * the bytes that are left below the limit, or INT64_MAX without one. */
DK_API int64_t dk_trim_resident_memory(dk_context *dk);

/* Creates a value of `nbytes` bytes, which the caller fills through `*data` before it shares the
 * value. It is on disk if it does not fit, so it can receive data of any size. Ownership: `*out` is
 * the caller's, and owns `*data`. Errors: DK_ENOMEM. */
DK_API dk_status dk_value_buffer(dk_context *dk, size_t nbytes, void **data, dk_value *out,
                                 dk_error *err) DK_NODISCARD;

/* A value on disk. */
typedef struct dk_spilled dk_spilled;

/* Writes `value` to the spill folder, unless it is there already.
 * Ownership: borrows `value`; the caller frees `*out` with dk_spilled_free().
 * Errors: DK_EINVAL (there is no resident limit), and those of dk_value_pack(). */
DK_API dk_status dk_value_spill(dk_context *dk, dk_value value, dk_spilled **out,
                                dk_error *err) DK_NODISCARD;
/* Restores the value, as often as needed. The buffers of large tables stay on disk.
 * Ownership: `*out` is the caller's, and may outlive `spilled`.
 * Errors: those of dk_value_unpack(). */
DK_API dk_status dk_value_unspill(dk_context *dk, dk_spilled *spilled, dk_value *out,
                                  dk_error *err) DK_NODISCARD;
/* Frees a spilled value. NULL is ignored. */
DK_API void dk_spilled_free(dk_spilled *spilled);

#ifdef __cplusplus
}
#endif
#endif
