/* What adding the tasks of passes and of row operators to a graph has in common. */
#ifndef FRAME_PLAN_EMISSION_H
#define FRAME_PLAN_EMISSION_H

#include "frame/plan/lower.h"

struct emission {
    struct lowering *lowering;
    dk_graph *graph;
    dk_error *err;
};

/* Adds an argument for the next task to `args`, of dk_value.   Ownership: *takes* the value. */
dk_status emission_push(struct vector *args, dk_value value) DK_NODISCARD;
/* Lets go of arguments that no task took. */
void emission_drop(struct vector *args);
/* Adds function(args...) and empties `args`. */
dk_status emission_add(struct emission *emission, dk_key key, const char *function,
                       struct vector *args, dk_task_id *out) DK_NODISCARD;

/* The tasks that follow belong to the operator that gives `rows`; NULL: to none. */
dk_status emission_begin_span(struct emission *emission, const struct rowset *rows) DK_NODISCARD;

/* The names of tasks. (task_names.c) */
const char *label_of_source(const struct rowset *source);
static inline const char *label_of_aggregation(const struct rowset *grouped)
{
    return grouped->column ? "hash-aggregate" : "aggregate";
}
/* In the lowering's arena; NULL: out of memory. */
const char *label_of_pass(struct lowering *lowering, const struct pass *pass) DK_NODISCARD;
/* The same for further tasks of a pass. */
const char *emission_label(struct emission *emission, const struct pass *pass, const char *part,
                           size_t sink, int level) DK_NODISCARD;

/* Adds the tasks that make the result of a grouped sink of its `partials`, which are dk_task_id and
 * get overwritten. (lower_groups.c) */
dk_status emission_groups(struct emission *emission, struct pass *pass, dk_value program,
                          size_t sink, struct vector *partials, struct vector *args,
                          dk_task_id *out) DK_NODISCARD;

/* Adds the tasks of the row operator that gives `rows`, unless another pass had them
 * added: one a partition, which gives its table. (lower_regroup.c) */
dk_status emission_regroup(struct emission *emission, const struct rowset *rows,
                           const dk_task_id **out) DK_NODISCARD;

#endif
