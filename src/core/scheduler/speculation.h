/* The scheduler's side of speculative assignment; core/speculation.h has the protocol. */
#ifndef CORE_SCHEDULER_SPECULATION_H
#define CORE_SCHEDULER_SPECULATION_H

#include "core/scheduler/state.h"
#include "core/speculation.h"

/* A waiting task that was sent ahead. */
struct sched_successor {
    struct sched_task *task;
    int64_t run_id;
    int64_t sent_us;
};

/* A processing task and its successors, each of which depends on the one before it. All of them
 * point to the chain. It exists while it has a successor. */
struct sched_chain {
    struct sched_worker *worker;
    struct sched_task *head; /* NULL within a step: the worker has started the first successor */
    uint32_t first;
    uint32_t end;
    struct sched_successor successors[SPECULATION_DEPTH];
};

/* Sends successors after a task that has just been assigned. */
void sched_speculate_after(struct sched *sched, struct sched_task *task);
/* Sends a task that has just begun to wait, if it can be a successor. */
void sched_speculate_on(struct sched *sched, struct sched_task *task);

/* The head of a chain has succeeded, and its worker has started the run `started_id` (0: none).
 * Call it before the head leaves its worker. */
void sched_chain_advance(struct sched *sched, struct sched_task *head, int64_t started_id);
/* Whether the task is a successor that its worker has started. */
bool sched_has_started(const struct sched_task *task);
/* Makes such a task the head of its chain, and begins its run.   Errors: DK_ENOMEM. */
dk_status sched_chain_promote(struct sched *sched, struct sched_task *task) DK_NODISCARD;

/* Revokes the successors after a task of a chain, and the task itself unless it is the head. */
void sched_chain_revoke(struct sched *sched, struct sched_task *task);
/* The worker of this head has died. It may have been running any of the successors, which are not
 * sent ahead again, so that the next death is blamed on the right task. */
void sched_chain_suspect(const struct sched_task *head);
/* Frees the task's chain without a message. */
void sched_chain_free(struct sched *sched, struct sched_task *task);

#endif
