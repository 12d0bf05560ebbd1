#include "frame/plan/commit_gate.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "base/hash.h"
#include "graph/order.h"

enum role {
    ROLE_EARLY,   /* it needs no commit */
    ROLE_AWAITED, /* the same, and its result goes to the caller or to a late task */
    ROLE_LATE,    /* it is a commit, or needs one */
};

struct gate {
    dk_graph *graph;
    dk_error *err;
    struct vector order;   /* uint32_t */
    struct vector commits; /* uint32_t */
    struct vector awaited; /* dk_value */
    uint8_t *roles;        /* enum role, by task */
};

static void mark_arguments(struct gate *gate, uint32_t id, enum role role)
{
    const struct task *task = graph_task(gate->graph, id);
    const dk_value *args = graph_args(gate->graph, task);
    for (uint32_t i = 0; i < task->nargs; i++) {
        if (args[i].kind == DK_KIND_TASK && gate->roles[args[i].as.task] != ROLE_LATE)
            gate->roles[args[i].as.task] = (uint8_t)role;
    }
}

static bool is_late(const struct gate *gate, const struct task *task)
{
    const dk_value *args = graph_args(gate->graph, task);
    for (uint32_t i = 0; i < task->nargs; i++) {
        if (args[i].kind == DK_KIND_TASK && gate->roles[args[i].as.task] == ROLE_LATE)
            return true;
    }
    return task->function->has_effects;
}

static dk_status find_roles(struct gate *gate, const struct vector *keys)
{
    const uint32_t *order = gate->order.data;
    for (size_t i = 0; i < keys->count; i++)
        gate->roles[((const dk_task_id *)keys->data)[i].id] = ROLE_AWAITED;
    for (size_t i = 0; i < gate->order.count; i++) {
        const struct task *task = graph_task(gate->graph, order[i]);
        if (!is_late(gate, task))
            continue;
        gate->roles[order[i]] = ROLE_LATE;
        mark_arguments(gate, order[i], ROLE_AWAITED);
        if (task->function->has_effects)
            DK_TRY(vector_append(&gate->commits, &order[i], 1));
    }
    if (gate->commits.count == 1) /* so that the graph of a single write stays as it is */
        mark_arguments(gate, *(const uint32_t *)gate->commits.data, ROLE_EARLY);
    return DK_OK;
}

/* Computations on a cluster share tasks by their keys, so the key has a hash of the arguments'. */
static dk_status add_after(struct gate *gate, const dk_value *args, size_t nargs, int64_t index,
                           dk_value *out)
{
    uint64_t hash = 0;
    for (size_t i = 0; i < nargs; i++) {
        if (args[i].kind != DK_KIND_TASK)
            continue;
        const struct task *task = graph_task(gate->graph, args[i].as.task);
        const char *text = graph_name(gate->graph, task);
        const uint64_t parts[] = {hash, hash_bytes(text, strlen(text)), (uint64_t)task->index};
        hash = hash_bytes(parts, sizeof(parts));
    }
    char name[32];
    dk_task_id added = {0};
    snprintf(name, sizeof(name), "after-%016" PRIx64, hash);
    DK_TRY(dk_graph_add(gate->graph, dk_key_at(name, index), AFTER_TASK, args, nargs, &added,
                        gate->err));
    *out = dk_value_task(added);
    return DK_OK;
}

/* Each result is dropped where it is, so that no worker has to fetch them all. */
static dk_status add_awaited(struct gate *gate)
{
    const uint32_t *order = gate->order.data;
    for (size_t i = 0; i < gate->order.count; i++) {
        if (gate->roles[order[i]] != ROLE_AWAITED)
            continue;
        dk_value args[] = {dk_value_null(), dk_value_task((dk_task_id){order[i]})}, done;
        DK_TRY(add_after(gate, args, 2, 0, &done));
        DK_TRY(vector_append(&gate->awaited, &done, 1));
    }
    return DK_OK;
}

/* A commit takes no further argument, so one of its own arrives only after `all`. */
static dk_status delay_commit(struct gate *gate, size_t number, dk_value all)
{
    const struct task commit = *graph_task(gate->graph, ((uint32_t *)gate->commits.data)[number]);
    for (uint32_t i = 0; i < commit.nargs; i++) {
        dk_value args[] = {graph_args(gate->graph, &commit)[i], all}, delayed;
        if (args[0].kind != DK_KIND_TASK)
            continue;
        DK_TRY(add_after(gate, args, 2, (int64_t)number, &delayed));
        ((dk_value *)gate->graph->args.data)[commit.first_arg + i] = delayed;
        break;
    }
    return DK_OK;
}

static dk_status add_gate(struct gate *gate, const struct vector *keys)
{
    dk_value all;
    DK_TRY(graph_order(gate->graph, keys->data, keys->count, &gate->order, gate->err));
    DK_TRY(find_roles(gate, keys));
    if (gate->commits.count)
        DK_TRY(add_awaited(gate));
    if (!gate->awaited.count)
        return DK_OK;
    DK_TRY(add_after(gate, gate->awaited.data, gate->awaited.count, 0, &all));
    for (size_t i = 0; i < gate->commits.count; i++)
        DK_TRY(delay_commit(gate, i, all));
    return DK_OK;
}

dk_status commit_gate_add(dk_graph *graph, const struct vector *keys, dk_error *err)
{
    struct memory *memory = graph->context->memory;
    size_t ntasks = graph->tasks.count;
    struct gate gate = {.graph = graph, .err = err, .roles = memory_calloc(memory, ntasks)};
    if (!gate.roles)
        return error_nomem(err);
    vector_init(&gate.order, memory, sizeof(uint32_t));
    vector_init(&gate.commits, memory, sizeof(uint32_t));
    vector_init(&gate.awaited, memory, sizeof(dk_value));
    dk_status status = add_gate(&gate, keys);
    vector_deinit(&gate.awaited);
    vector_deinit(&gate.commits);
    vector_deinit(&gate.order);
    memory_free(memory, gate.roles, ntasks);
    return status == DK_ENOMEM ? error_nomem(err) : status;
}
