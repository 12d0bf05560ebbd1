/* The state as tables: a row for each group. group_merge.c reads them. */
#include <stdio.h>

#include "column/kernels/sort/arrange.h"
#include "column/kernels/aggregate/groups_private.h"
#include "column/kernels/hash/hash_table.h"
#include "column/kernels/hash/radix_partition.h"

#define NAME_MAX_BYTES 32

/* The columns of a table that is being put together. */
struct parts {
    struct memory *memory;
    int32_t count;
    int32_t capacity;
    struct column **columns;
    const char **names;
    char (*texts)[NAME_MAX_BYTES];
};

static void parts_free(struct parts *parts)
{
    size_t capacity = (size_t)parts->capacity;
    for (int32_t i = 0; i < parts->count; i++)
        column_unref(parts->columns[i]);
    memory_free(parts->memory, parts->columns, capacity * sizeof *parts->columns);
    memory_free(parts->memory, parts->names, capacity * sizeof *parts->names);
    memory_free(parts->memory, parts->texts, capacity * sizeof *parts->texts);
}

static dk_status parts_init(struct parts *parts, struct memory *memory, int32_t capacity)
{
    *parts = (struct parts){.memory = memory, .capacity = capacity};
    parts->columns = memory_alloc(memory, (size_t)capacity * sizeof *parts->columns);
    parts->names = memory_alloc(memory, (size_t)capacity * sizeof *parts->names);
    parts->texts = memory_alloc(memory, (size_t)capacity * sizeof *parts->texts);
    return parts->columns && parts->names && parts->texts ? DK_OK : DK_ENOMEM;
}

/* Takes `column`. */
static void add_column(struct parts *parts, struct column *column, int32_t state, const char *name)
{
    char *text = parts->texts[parts->count];
    if (state < 0)
        snprintf(text, NAME_MAX_BYTES, "%s", name);
    else
        snprintf(text, NAME_MAX_BYTES, "%d.%s", state, name);
    parts->names[parts->count] = text;
    parts->columns[parts->count++] = column;
}

static dk_status make_table(const struct parts *parts, int64_t nrows, dk_table **out)
{
    return table_new(parts->memory, nrows, parts->count, parts->names, parts->columns, NULL, NULL,
                     false, out);
}

int32_t groups_npartials(const struct groups *groups)
{
    int32_t count = 1;
    for (int32_t i = 0; i < groups->nstates; i++)
        count += groups->states[i].state->ops->pairs != NULL;
    return count;
}

int32_t groups_state_columns(const struct groups *groups)
{
    int32_t count = 0;
    for (int32_t i = 0; i < groups->nstates; i++)
        count += groups->states[i].state->ops->ncolumns;
    return count;
}

static int32_t count_rounds(const struct groups *groups, int64_t group)
{
    int32_t most = 1;
    for (int32_t i = 0; i < groups->nstates; i++) {
        const struct group_state *state = groups->states[i].state;
        int32_t rounds = state->ops->nrounds ? state->ops->nrounds(state, group) : 1;
        if (rounds > most)
            most = rounds;
    }
    return most;
}

/* Which rows the table of groups has. */
struct row_plan {
    struct memory *memory;
    const struct view *keys; /* a row for each group */
    int32_t nkeys;
    int64_t ngroups;
    int64_t nrows;
    uint32_t *parts; /* of each group; NULL: they are in the order of their numbers */
    int64_t *order;  /* the groups in the order of their parts; NULL: as above */
    int64_t *first;  /* row of each group */
    int64_t *groups; /* of each row */
    int32_t *rounds;
};

static void row_plan_deinit(struct row_plan *plan)
{
    size_t ngroups = (size_t)plan->ngroups, nrows = (size_t)plan->nrows;
    memory_free(plan->memory, plan->parts, ngroups * sizeof(*plan->parts));
    memory_free(plan->memory, plan->order, ngroups * sizeof(*plan->order));
    memory_free(plan->memory, plan->first, ngroups * sizeof(*plan->first));
    memory_free(plan->memory, plan->groups, nrows * sizeof(*plan->groups));
    memory_free(plan->memory, plan->rounds, nrows * sizeof(*plan->rounds));
}

static dk_status order_by_part(struct row_plan *plan)
{
    int64_t starts[GROUP_PARTS + 1];
    plan->parts = memory_alloc(plan->memory, (size_t)plan->ngroups * sizeof(*plan->parts));
    plan->order = memory_alloc(plan->memory, (size_t)plan->ngroups * sizeof(*plan->order));
    if (!plan->parts || !plan->order)
        return DK_ENOMEM;
    hash_partitions(plan->keys, plan->nkeys, GROUP_PARTS, plan->parts);
    arrange(plan->parts, plan->ngroups, GROUP_PARTS, NULL, starts, (uint64_t *)plan->order);
    return DK_OK;
}

/* `starts` gets where the rows of each part begin; NULL: nobody asks for parts. */
static dk_status plan_rows(const struct groups *groups, int64_t *starts, struct row_plan *plan)
{
    if (starts)
        DK_TRY(order_by_part(plan));
    for (int64_t group = 0; group < plan->ngroups; group++)
        plan->nrows += count_rounds(groups, group);
    plan->first = memory_alloc(plan->memory, (size_t)plan->ngroups * sizeof(*plan->first));
    plan->groups = memory_alloc(plan->memory, (size_t)plan->nrows * sizeof(*plan->groups));
    plan->rounds = memory_alloc(plan->memory, (size_t)plan->nrows * sizeof(*plan->rounds));
    if (!plan->first || !plan->groups || !plan->rounds)
        return DK_ENOMEM;
    int64_t row = 0, part = 0;
    for (int64_t i = 0; i < plan->ngroups; i++) {
        int64_t group = plan->order ? plan->order[i] : i;
        for (; plan->parts && part <= plan->parts[group]; part++)
            starts[part] = row;
        plan->first[group] = row;
        int32_t rounds = plan->nrows > plan->ngroups ? count_rounds(groups, group) : 1;
        for (int32_t round = 0; round < rounds; round++) {
            plan->groups[row] = group;
            plan->rounds[row++] = round;
        }
    }
    for (; starts && part <= GROUP_PARTS; part++)
        starts[part] = row;
    return DK_OK;
}

static dk_status add_keys(const struct row_plan *plan, struct parts *parts)
{
    for (int32_t i = 0; i < plan->nkeys; i++) {
        struct column *column = NULL;
        DK_TRY(column_take(plan->memory, &plan->keys[i], plan->groups, plan->nrows, &column, NULL));
        add_column(parts, column, -1, "key");
    }
    return DK_OK;
}

/* Lets a state fill its columns and adds them. */
static dk_status add_state(const struct groups *groups, int32_t i, const struct partial_rows *rows,
                           struct parts *parts)
{
    const struct group_state *state = groups->states[i].state;
    const struct group_state_ops *ops = state->ops;
    struct vec columns[GROUP_STATE_COLUMNS_MAX];
    dk_status status = DK_OK;
    for (int32_t k = 0; k < ops->ncolumns; k++) {
        vec_init(&columns[k], groups->memory, ops->column_type(state, k));
        if (status == DK_OK)
            status = vec_reset(&columns[k], rows->nrows);
    }
    if (status == DK_OK && ops->ncolumns)
        status = ops->partial(state, rows, columns);
    for (int32_t k = 0; k < ops->ncolumns; k++) {
        struct column *column;
        if (status == DK_OK)
            status = vec_freeze(&columns[k], &column);
        if (status == DK_OK)
            add_column(parts, column, i, ops->suffixes[k]);
        vec_deinit(&columns[k]);
    }
    return status;
}

static dk_status fill_table(const struct groups *groups, const struct partial_rows *rows,
                            struct parts *parts)
{
    for (int32_t i = 0; i < groups->nstates; i++)
        DK_TRY(add_state(groups, i, rows, parts));
    return DK_OK;
}

static dk_status write_groups(const struct groups *groups, const struct row_plan *plan,
                              dk_table **out)
{
    struct parts parts;
    struct partial_rows rows = {plan->nrows, plan->groups,
                                plan->nrows > plan->ngroups ? plan->rounds : NULL};
    dk_status status =
        parts_init(&parts, groups->memory, plan->nkeys + groups_state_columns(groups));
    if (status == DK_OK)
        status = add_keys(plan, &parts);
    if (status == DK_OK)
        status = fill_table(groups, &rows, &parts);
    if (status == DK_OK)
        status = make_table(&parts, plan->nrows, out);
    parts_free(&parts);
    return status;
}

/* Replaces the pairs by columns in the order of their parts. */
static dk_status partition_pairs(const struct row_plan *plan, struct value_pairs *pairs,
                                 int64_t *starts)
{
    const struct view views[] = {pairs->groups, pairs->values};
    const uint32_t *groups = pairs->groups.data;
    struct column *columns[] = {NULL, NULL};
    size_t nbytes = (size_t)views->nrows * sizeof(uint32_t);
    uint32_t *parts = memory_alloc_bulk(plan->memory, nbytes);
    if (!parts)
        return DK_ENOMEM;
    for (int64_t i = 0; i < views->nrows; i++)
        parts[i] = plan->parts[groups[i]];
    dk_status status =
        radix_partition_views(plan->memory, views, 2, parts, GROUP_PARTS, starts, columns);
    memory_free(plan->memory, parts, nbytes);
    column_unref(pairs->made_groups);
    column_unref(pairs->made_values);
    *pairs = (struct value_pairs){.made_groups = columns[0], .made_values = columns[1]};
    DK_TRY(status);
    pairs->groups = columns[0]->view;
    pairs->values = columns[1]->view;
    return DK_OK;
}

/* Which row of the groups' table each pair belongs to. */
static dk_status add_pair_rows(const struct row_plan *plan, const struct view *groups,
                               struct parts *parts)
{
    struct column *column = NULL;
    struct vec rows;
    vec_init(&rows, plan->memory, DK_INT64);
    dk_status status = vec_reset(&rows, groups->nrows);
    for (int64_t i = 0, n = rows.nrows; status == DK_OK && i < n; i++)
        ((int64_t *)rows.data)[i] = plan->first[((const uint32_t *)groups->data)[i]];
    if (status == DK_OK)
        status = vec_freeze(&rows, &column);
    if (status == DK_OK)
        add_column(parts, column, -1, "row");
    vec_deinit(&rows);
    return status;
}

/* The table of a state's pairs: the groups' rows and the values. */
static dk_status write_pairs(const struct groups *groups, int32_t i, const struct row_plan *plan,
                             int64_t *starts, dk_table **out)
{
    const struct group_state *state = groups->states[i].state;
    struct parts parts;
    struct value_pairs pairs = {0};
    dk_status status;
    DK_TRY_OUT(parts_init(&parts, groups->memory, 1 + groups->has_key));
    DK_TRY_OUT(state->ops->pairs(state, &pairs));
    if (plan->parts)
        DK_TRY_OUT(partition_pairs(plan, &pairs, starts));
    if (!pairs.made_values)
        DK_TRY_OUT(column_copy(groups->memory, &pairs.values, &pairs.made_values, NULL));
    if (groups->has_key)
        DK_TRY_OUT(add_pair_rows(plan, &pairs.groups, &parts));
    add_column(&parts, column_ref(pairs.made_values), i, "distinct");
    status = make_table(&parts, pairs.values.nrows, out);
out:
    parts_free(&parts);
    column_unref(pairs.made_groups);
    column_unref(pairs.made_values);
    return status;
}

static dk_status write_tables(const struct groups *groups, const struct row_plan *plan,
                              int64_t *starts, dk_table **out)
{
    DK_TRY(write_groups(groups, plan, out++));
    for (int32_t i = 0; i < groups->nstates; i++) {
        if (!groups->states[i].state->ops->pairs)
            continue;
        starts = starts ? starts + GROUP_PARTS + 1 : NULL;
        DK_TRY(write_pairs(groups, i, plan, starts, out++));
    }
    return DK_OK;
}

dk_status groups_partial_by_part(const struct groups *groups, const struct view *keys,
                                 int32_t nkeys, int64_t *starts, dk_table **out, dk_error *err)
{
    int32_t npartials = groups_npartials(groups);
    struct row_plan plan = {
        .memory = groups->memory, .keys = keys, .nkeys = nkeys, .ngroups = groups_count(groups)};
    for (int32_t i = 0; i < npartials; i++)
        out[i] = NULL;
    dk_status status = plan_rows(groups, starts, &plan);
    if (status == DK_OK)
        status = write_tables(groups, &plan, starts, out);
    row_plan_deinit(&plan);
    if (status == DK_OK)
        return DK_OK;
    for (int32_t i = 0; i < npartials; i++) {
        dk_table_unref(out[i]);
        out[i] = NULL;
    }
    return groups_error(status, err);
}

dk_status groups_partial(const struct groups *groups, dk_table **out, dk_error *err)
{
    struct column *keys = NULL;
    if (groups->has_key)
        DK_TRY(groups_error(groups_keys(groups, &keys), err));
    dk_status status =
        groups_partial_by_part(groups, keys ? &keys->view : NULL, keys != NULL, NULL, out, err);
    column_unref(keys);
    return status;
}
