#include "node/worker/executor.h"

#include <pthread.h>
#include <signal.h>

#include "base/error.h"
#include "graph/host_thread.h"
#include "platform/waiting.h"

/* Jobs wait no longer than twice that for one that was before them. */
#define PATIENCE_MS 5
/* Waking the loop costs more than a job that is shorter. */
#define SHORT_NS 20000
/* After a job shorter than BRIEF_NS the loop may be lent to the threads, for at most LOAN_NS. */
#define BRIEF_NS 200000
#define LOAN_NS  500000

struct executor {
    struct memory *memory;
    dk_context *host;
    uint32_t nthreads; /* that take jobs */
    pthread_mutex_t lock;
    pthread_cond_t wanted;
    pthread_cond_t place; /* there is one for a job that returns */
    pthread_cond_t called;
    pthread_cond_t returned; /* the loop is no longer lent, or no longer in use */
    struct list waiting;     /* under the lock, as all down to is_closing */
    struct list running;     /* by in_running */
    struct list finished;
    struct list leaving; /* jobs that have left, and the loop has not heard of it */
    struct list calls;   /* of struct loop_call */
    uint64_t nbegun;
    uint32_t nrunning_threads; /* also those whose jobs have left */
    uint32_t nreturning;       /* jobs that wait for a place */
    uint32_t nplaces;          /* for them */
    bool is_patient;           /* the timer runs, and collects finished jobs */
    bool was_brief;            /* the last job */
    bool is_lent;              /* the loop waits, and the threads report finished jobs themselves */
    bool has_borrower;         /* one of them does, and owns all that is the loop's */
    const struct host_releaser *releaser; /* of the loop, and so of its borrower */
    struct loop_call *errand; /* of the borrower, for the loop's own thread; NULL: none */
    bool is_closing;
    sigset_t signals; /* blocked in its threads, as in the one that made it */
    uv_async_t wake;
    uv_prepare_t handover;  /* wakes threads once for all jobs of a turn of the loop */
    uint32_t nsubmitted;    /* in this turn */
    uv_timer_t patience;    /* while jobs wait */
    uint64_t nbegun_before; /* when it last rang */
    uint32_t nclosing;      /* handles */
    uint32_t njobs;
    bool expects_more;
    void (*closed)(void *self);
    void *closed_self;
};

struct loop_call {
    struct list link;
    void (*function)(void *self);
    void *self;
    bool is_done;
};

static struct job *take_first(struct list *jobs)
{
    struct job *job = LIST_ENTRY(jobs->next, struct job, link);
    list_remove(&job->link);
    return job;
}

static void tell(struct executor *executor, struct list *jobs)
{
    while (!list_is_empty(jobs)) {
        struct job *job = take_first(jobs);
        executor->njobs--;
        job->done(job);
    }
}

/* All of `from` to the end of `to`. */
static void move_all(struct list *from, struct list *to)
{
    while (!list_is_empty(from)) {
        struct list *link = from->next;
        list_remove(link);
        list_append(to, link);
    }
}

/* The lock is held, except during the call. */
static void make_call(struct executor *executor, struct loop_call *call)
{
    pthread_mutex_unlock(&executor->lock);
    call->function(call->self);
    pthread_mutex_lock(&executor->lock);
    call->is_done = true;
    pthread_cond_broadcast(&executor->called);
}

/* How many threads the jobs need that were submitted since the last call. */
static uint32_t take_submitted(struct executor *executor)
{
    uint32_t count = executor->nsubmitted;
    executor->nsubmitted = 0;
    return count < executor->nthreads ? count : executor->nthreads;
}

static void wake_threads(struct executor *executor, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++)
        pthread_cond_signal(&executor->wanted);
}

/* ---- lending the loop ----
 *
 * A brief job costs less than the two wake-ups that take it to the loop and bring the next one. So
 * the loop's thread sleeps in a callback, and the thread that finishes a job calls `done` in its
 * place and takes the job that this submits. */

/* The lock is held, as in the next function. */
static void end_loan(struct executor *executor)
{
    executor->is_lent = false;
    pthread_cond_signal(&executor->returned);
}

static void borrow_loop(struct executor *executor)
{
    struct list jobs;
    list_init(&jobs);
    executor->has_borrower = true;
    while (executor->is_lent && !list_is_empty(&executor->finished)) {
        move_all(&executor->finished, &jobs);
        pthread_mutex_unlock(&executor->lock);
        host_releaser_set(executor->releaser);
        tell(executor, &jobs);
        host_releaser_set(NULL);
        pthread_mutex_lock(&executor->lock);
    }
    uint32_t nwanted = take_submitted(executor);
    bool takes_one = nwanted && !executor->nreturning;
    wake_threads(executor, nwanted - takes_one);
    executor->has_borrower = false;
    if (!list_is_empty(&executor->finished))
        uv_async_send(&executor->wake);
    if (!executor->is_lent || !executor->was_brief || executor->is_closing ||
        list_is_empty(&executor->waiting))
        end_loan(executor);
}

/* `done` may write to a socket whose peer has gone, and only the loop's thread is prepared for the
 * signal. */
static bool is_sigpipe_harmless(const struct executor *executor)
{
    struct sigaction action;
    return sigismember(&executor->signals, SIGPIPE) == 1 ||
           (sigaction(SIGPIPE, NULL, &action) == 0 && action.sa_handler == SIG_IGN);
}

static bool begin_loan(struct executor *executor)
{
    if (!executor->expects_more || !is_sigpipe_harmless(executor))
        return false;
    pthread_mutex_lock(&executor->lock);
    bool is_lent = executor->was_brief && !executor->is_closing &&
                   !list_is_empty(&executor->waiting) && list_is_empty(&executor->calls) &&
                   list_is_empty(&executor->leaving);
    executor->is_lent = is_lent;
    executor->releaser = host_releaser_get();
    executor->was_brief &= !is_lent; /* until a job shows that the threads are not held up */
    pthread_mutex_unlock(&executor->lock);
    return is_lent;
}

static void await_return(struct executor *executor)
{
    const struct timespec until = deadline_after(LOAN_NS);
    pthread_mutex_lock(&executor->lock);
    while (executor->is_lent || executor->has_borrower) {
        struct loop_call *errand = executor->errand;
        executor->errand = NULL;
        if (errand)
            make_call(executor, errand);
        else if (!executor->is_lent)
            pthread_cond_wait(&executor->returned, &executor->lock);
        else if (condition_wait_until(&executor->returned, &executor->lock, &until) != 0)
            executor->is_lent = false;
    }
    pthread_mutex_unlock(&executor->lock);
}

void executor_call_unlent(struct executor *executor, void (*function)(void *self), void *self)
{
    struct loop_call call = {.function = function, .self = self};
    if (!executor->has_borrower) {
        function(self);
        return;
    }
    pthread_mutex_lock(&executor->lock);
    executor->errand = &call;
    end_loan(executor);
    while (!call.is_done)
        pthread_cond_wait(&executor->called, &executor->lock);
    pthread_mutex_unlock(&executor->lock);
}

/* ---- the threads' side ---- */

/* Gives the place to a job that returns. */
static bool make_way(struct executor *executor)
{
    if (!executor->nreturning)
        return false;
    executor->nreturning--;
    executor->nplaces++;
    pthread_cond_signal(&executor->place);
    return true;
}

/* Returns whether its thread still takes jobs. */
static bool finish(struct executor *executor, struct job *job, uint64_t took_ns)
{
    bool stays = !job->has_left;
    job->is_running = false;
    list_remove(&job->in_running);
    if (job->is_telling)
        list_remove(&job->link);
    list_append(&executor->finished, &job->link);
    executor->was_brief = took_ns < BRIEF_NS;
    if (executor->is_lent && stays) {
        if (!executor->has_borrower)
            borrow_loop(executor);
        return true;
    }
    if (took_ns < SHORT_NS && stays && executor->is_patient && !list_is_empty(&executor->waiting))
        return true;
    pthread_mutex_unlock(&executor->lock); /* or the loop would wake up only to wait for it */
    uv_async_send(&executor->wake);
    pthread_mutex_lock(&executor->lock);
    return stays;
}

static void take_jobs(void *self)
{
    struct executor *executor = self;
    pthread_mutex_lock(&executor->lock);
    for (;;) {
        while (list_is_empty(&executor->waiting) && !executor->is_closing && !executor->nreturning)
            pthread_cond_wait(&executor->wanted, &executor->lock);
        if (executor->is_closing || make_way(executor))
            break;
        struct job *job = take_first(&executor->waiting);
        executor->nbegun++;
        job->is_running = true;
        job->thread = pthread_self();
        list_append(&executor->running, &job->in_running);
        pthread_mutex_unlock(&executor->lock);
        uint64_t begun_ns = uv_hrtime();
        job->run(job);
        uint64_t took_ns = uv_hrtime() - begun_ns;
        pthread_mutex_lock(&executor->lock);
        if (!finish(executor, job, took_ns))
            break;
    }
    pthread_mutex_unlock(&executor->lock);
}

static void *work(void *self)
{
    struct executor *executor = self;
    pthread_sigmask(SIG_SETMASK, &executor->signals, NULL);
    host_thread_run(executor->host, take_jobs, executor);
    host_thread_end(executor->host);
    pthread_mutex_lock(&executor->lock);
    executor->nrunning_threads--;
    uv_async_send(&executor->wake); /* under the lock: the loop may free all once it has it */
    pthread_mutex_unlock(&executor->lock);
    return NULL;
}

/* ---- the loop's side ---- */

static void free_executor(struct executor *executor)
{
    pthread_mutex_destroy(&executor->lock);
    pthread_cond_destroy(&executor->wanted);
    pthread_cond_destroy(&executor->place);
    pthread_cond_destroy(&executor->called);
    pthread_cond_destroy(&executor->returned);
    memory_free(executor->memory, executor, sizeof(*executor));
}

static void on_closed(uv_handle_t *handle)
{
    struct executor *executor = handle->data;
    if (--executor->nclosing)
        return;
    void (*closed)(void *self) = executor->closed;
    void *self = executor->closed_self;
    free_executor(executor);
    if (closed)
        closed(self);
}

static struct job *next_leaving(struct executor *executor)
{
    struct job *job = NULL;
    pthread_mutex_lock(&executor->lock);
    if (!list_is_empty(&executor->leaving)) {
        job = take_first(&executor->leaving);
        job->is_telling = false;
    }
    pthread_mutex_unlock(&executor->lock);
    return job;
}

/* Gives waiting jobs back if nothing has begun for a while. */
static void on_patience(uv_timer_t *patience)
{
    struct executor *executor = patience->data;
    struct list jobs;
    list_init(&jobs);
    pthread_mutex_lock(&executor->lock);
    bool has_finished = !list_is_empty(&executor->finished);
    if (executor->nbegun == executor->nbegun_before)
        move_all(&executor->waiting, &jobs);
    executor->nbegun_before = executor->nbegun;
    bool is_empty = list_is_empty(&executor->waiting);
    executor->is_patient = !is_empty;
    pthread_mutex_unlock(&executor->lock);
    if (has_finished)
        uv_async_send(&executor->wake);
    if (is_empty)
        uv_timer_stop(patience);
    tell(executor, &jobs);
}

static void close_handles(struct executor *executor)
{
    executor->nclosing = 3;
    uv_close((uv_handle_t *)&executor->handover, on_closed);
    uv_close((uv_handle_t *)&executor->patience, on_closed);
    uv_close((uv_handle_t *)&executor->wake, on_closed);
}

static void make_calls(struct executor *executor)
{
    pthread_mutex_lock(&executor->lock);
    while (!list_is_empty(&executor->calls)) {
        struct loop_call *call = LIST_ENTRY(executor->calls.next, struct loop_call, link);
        list_remove(&call->link);
        make_call(executor, call);
    }
    pthread_mutex_unlock(&executor->lock);
}

static void on_wake(uv_async_t *wake)
{
    struct executor *executor = wake->data;
    struct list jobs;
    list_init(&jobs);
    make_calls(executor);
    for (struct job *job; (job = next_leaving(executor));)
        job->left(job);
    pthread_mutex_lock(&executor->lock);
    move_all(&executor->finished, &jobs);
    if (executor->is_closing)
        move_all(&executor->waiting, &jobs);
    bool is_over = executor->is_closing && !executor->nrunning_threads;
    pthread_mutex_unlock(&executor->lock);
    tell(executor, &jobs);
    if (!is_over || uv_is_closing((uv_handle_t *)wake))
        return;
    close_handles(executor);
}

/* Nobody joins it, it may end at any time: its last deed is to tell the loop. The lock is held. */
static bool start_thread(struct executor *executor)
{
    pthread_t thread;
    bool has_started = pthread_create(&thread, NULL, work, executor) == 0;
    if (has_started)
        pthread_detach(thread);
    executor->nrunning_threads += has_started;
    return has_started;
}

/* As many as can be made. */
static void start(struct executor *executor, uint32_t nthreads)
{
    pthread_mutex_lock(&executor->lock);
    while (executor->nthreads < nthreads && start_thread(executor))
        executor->nthreads++;
    pthread_mutex_unlock(&executor->lock);
}

dk_status executor_new(uv_loop_t *loop, struct memory *memory, dk_context *host, uint32_t nthreads,
                       struct executor **out, dk_error *err)
{
    struct executor *executor = memory_calloc(memory, sizeof(*executor));
    if (!executor)
        return error_nomem(err);
    executor->memory = memory;
    executor->host = host;
    pthread_sigmask(SIG_SETMASK, NULL, &executor->signals);
    pthread_mutex_init(&executor->lock, NULL);
    pthread_cond_init(&executor->wanted, NULL);
    pthread_cond_init(&executor->place, NULL);
    pthread_cond_init(&executor->called, NULL);
    condition_init(&executor->returned);
    list_init(&executor->calls);
    list_init(&executor->waiting);
    list_init(&executor->running);
    list_init(&executor->finished);
    list_init(&executor->leaving);
    if (uv_async_init(loop, &executor->wake, on_wake) != 0) {
        free_executor(executor);
        return error_nomem(err);
    }
    uv_timer_init(loop, &executor->patience);
    uv_prepare_init(loop, &executor->handover);
    executor->wake.data = executor->patience.data = executor->handover.data = executor;
    start(executor, nthreads);
    if (!executor->nthreads) {
        close_handles(executor);
        return error_set(err, DK_EIO, "cannot start a thread");
    }
    *out = executor;
    return DK_OK;
}

static void on_handover(uv_prepare_t *handover)
{
    struct executor *executor = handover->data;
    uint32_t nwanted = take_submitted(executor);
    bool is_lent = begin_loan(executor);
    wake_threads(executor, nwanted);
    if (is_lent) {
        await_return(executor);
        uv_update_time(handover->loop);
    }
    uv_prepare_stop(handover);
}

void executor_expect_more(struct executor *executor, bool expects_more)
{
    executor->expects_more = expects_more;
}

void executor_submit(struct executor *executor, struct job *job)
{
    bool is_beyond = ++executor->njobs > executor->nthreads;
    pthread_mutex_lock(&executor->lock);
    list_append(&executor->waiting, &job->link);
    uint64_t nbegun = executor->nbegun;
    executor->is_patient |= is_beyond;
    pthread_mutex_unlock(&executor->lock);
    executor->nsubmitted++;
    uv_prepare_start(&executor->handover, on_handover);
    if (!is_beyond || uv_is_active((uv_handle_t *)&executor->patience))
        return;
    executor->nbegun_before = nbegun;
    uv_timer_start(&executor->patience, on_patience, PATIENCE_MS, PATIENCE_MS);
}

void executor_leave(struct executor *executor, struct job *job)
{
    pthread_mutex_lock(&executor->lock);
    if (job->is_running && !job->has_left && start_thread(executor)) {
        job->has_left = true;
        if (!job->is_telling)
            list_append(&executor->leaving, &job->link);
        job->is_telling = true;
        end_loan(executor);
        uv_async_send(&executor->wake);
    }
    pthread_mutex_unlock(&executor->lock);
}

void executor_return(struct executor *executor, struct job *job)
{
    pthread_mutex_lock(&executor->lock);
    if (job->has_left) {
        executor->nreturning++;
        pthread_cond_signal(&executor->wanted);
        while (!executor->nplaces && !executor->is_closing)
            pthread_cond_wait(&executor->place, &executor->lock);
        if (executor->nplaces) {
            executor->nplaces--;
            job->has_left = false;
        }
    }
    pthread_mutex_unlock(&executor->lock);
}

void executor_call_in_loop(struct executor *executor, void (*function)(void *self), void *self)
{
    struct loop_call call = {.function = function, .self = self};
    pthread_mutex_lock(&executor->lock);
    list_append(&executor->calls, &call.link);
    end_loan(executor);
    uv_async_send(&executor->wake);
    while (!call.is_done)
        pthread_cond_wait(&executor->called, &executor->lock);
    pthread_mutex_unlock(&executor->lock);
}

void executor_close(struct executor *executor, void (*closed)(void *self), void *self)
{
    executor->closed = closed;
    executor->closed_self = self;
    pthread_mutex_lock(&executor->lock);
    executor->is_closing = true;
    pthread_cond_broadcast(&executor->wanted);
    pthread_cond_broadcast(&executor->place);
    uv_async_send(&executor->wake);
    pthread_mutex_unlock(&executor->lock);
}

void executor_visit(struct executor *executor, void (*visit)(void *self, struct job *job),
                    void *self)
{
    pthread_mutex_lock(&executor->lock);
    LIST_EACH (at, &executor->running)
        visit(self, LIST_ENTRY(at, struct job, in_running));
    pthread_mutex_unlock(&executor->lock);
}

uint32_t executor_njobs(const struct executor *executor)
{
    return executor->njobs;
}
