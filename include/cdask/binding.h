/* For bindings of other languages: objects whose buffers are not copied, and threads that run
 * inside the interpreter. Thread: any, for all functions here. */
#ifndef CDASK_BINDING_H
#define CDASK_BINDING_H

#include <cdask/frame.h>
#include <cdask/value.h>

#ifdef __cplusplus
extern "C" {
#endif

/* From this size on, a part of a task's argument is sent once for all tasks of a graph that have it
 * at the same address. Smaller parts are copied into each task. */
#define DK_PART_SHARED_NBYTES 262144

/* Like dk_parts_add(), but copies the bytes, which suits small parts.   Errors: DK_ENOMEM. */
DK_API dk_status dk_parts_copy(dk_parts *parts, const void *data, size_t nbytes) DK_NODISCARD;

/* Returns the value that keeps parts[index] alive. Call it only in `unpack_parts` of a
 * dk_object_type, with its `parts` and `nparts`. While the object holds a reference to that value,
 * it may use the part in place and write to it; no other process sees that. Such a part is aligned
 * to 16 bytes. Null: the part is valid only during the call, and must be copied.
 * Ownership: borrowed from the parts. */
DK_API dk_value dk_part_owner(const dk_part *parts, size_t nparts, size_t index);

/* For a series with DK_NULLS_LIKELY, returns a series that has a null if and only if pandas would
 * hold the first as floats. That is `series` itself if none of its nulls can have been filled or
 * dropped, and else the column in which they arise, such as that of a left join.
 * Errors (carried): DK_EINVAL (it is no series), DK_ENOTSUP (no one column tells). */
DK_API dk_frame dk_null_origin(dk_frame series);

/* dk_read_json() reads a column of numbers as strings if a string follows the sample. For its
 * result, this returns the same lines with the sample's types in such columns, so that reading such
 * a string fails with DK_EPARSE. It opens no file, and returns `frame` itself if there is no such
 * column. Errors (carried): DK_EINVAL (its rows are not those of dk_read_json()), DK_ENOMEM. */
DK_API dk_frame dk_with_sampled_numbers(dk_frame frame);

/* Whether dk_read_json() has inferred timestamps from values that are neither all in ISO 8601 nor
 * all numbers, without checking all lines. Other dates or strings often follow such values.
 * 0 for any other frame. */
DK_API int dk_has_unchecked_dates(dk_frame frame);

/* A reader, and the type of its options. */
typedef enum dk_file_format {
    DK_FORMAT_CSV,     /* dk_csv_options */
    DK_FORMAT_JSON,    /* dk_json_options */
    DK_FORMAT_PARQUET, /* dk_parquet_options */
    DK_FORMAT_ARROW,   /* dk_arrow_options */
    DK_FORMAT_TEXT     /* none: any other text, of which only the compression is checked */
} dk_file_format;

/* Calls `found` with each file that a reader with DK_BAD_FILES_WARN would read, and warns of the
 * others. A binding that opens files several times checks them once with this. The paths of Parquet
 * files are for dk_parquet_options.files. `options` may be NULL.
 * Blocks: until all files are read.   Errors: DK_EPARSE (all are bad), those of dk_list_files(). */
DK_API dk_status dk_list_intact_files(dk_context *dk, dk_names paths, dk_file_format format,
                                      const void *options,
                                      void (*found)(void *self, const char *path), void *self,
                                      dk_error *err) DK_NODISCARD;

/* Writes a 128-bit hash of the bytes to `out`, as 32 hexadecimal digits and a NUL. It is fast, and
 * not cryptographic. */
DK_API void dk_digest(const void *data, size_t nbytes, char out[33]);

/* Does the work of a worker's thread. If a task function is registered as "python.thread", each
 * thread that will call the interpreter first calls that function with one argument, which it
 * passes on to this one. So the interpreter keeps its state of the thread from task to task. Other
 * values are ignored. Blocks: until the thread has no more work. */
DK_API void dk_thread_run(dk_value work);

/* Returns why the task is to stop: DK_ETIMEDOUT (its time limit), DK_ECANCELED (an interrupt), or
 * DK_OK if it is not. `err` gets the reason.
 *
 * If a task function is registered as "python.interrupt", a new thread calls it without arguments
 * when a task is to stop. It should interrupt the interpreter's functions in such tasks, and must
 * return once dk_task_is_cancelled() is true of its own task: the stopped one has ended then. */
DK_API dk_status dk_task_stop_status(const dk_task *task, dk_error *err);
/* Records where the function of a task that is to stop is, for the message of its error. Only the
 * first call counts. If the function then returns DK_ETASK, its own message is kept.
 * Ownership: copies the first 599 bytes of `place`. */
DK_API void dk_task_stopped_at(const dk_task *task, const char *place);

/* Pauses or resumes the clock of the task's time limit under a local scheduler, as while a process
 * starts that is to make the call. Returns whether there is such a limit. */
DK_API bool dk_task_run_clock(const dk_task *task, bool runs);

/* Ends the context's idle threads, and keeps none from now on. An interpreter that cannot close its
 * context calls this before it shuts down, since idle threads wait inside "python.thread".
 * Computations may be running, and may follow. Blocks: until the idle threads have ended. */
DK_API void dk_end_idle_threads(dk_context *dk);

struct dk_client;

/* For a binding with a second connection to the scheduler, whose graphs may use this client's
 * tasks. Blocks: until the scheduler has all tasks that were submitted, for at most 5 seconds. */
DK_API void dk_client_await_graphs(struct dk_client *client);

struct dk_future;

/* For a binding whose garbage collector calls dk_future_free() late. A new future has one hold, and
 * this removes one from each future that has any. A future without holds does not keep its result,
 * is not watched, and has no meaningful state, but it stays valid until it is freed. All futures
 * are of one client. */
DK_API void dk_futures_release(struct dk_future *const *futures, size_t nfutures);
/* Adds a hold to each future. Returns false, and adds none, if one of them has no hold left. */
DK_API bool dk_futures_retain(struct dk_future *const *futures, size_t nfutures);

#ifdef __cplusplus
}
#endif
#endif
