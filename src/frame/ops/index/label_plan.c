#include "frame/ops/index/label_plan.h"

#include <string.h>

#include "frame/ops/index/label_pieces.h"

/* ---- the facts of partitions with rows ---- */

struct planner {
    struct memory *memory;
    struct key_facts *facts;
    int32_t count;
    const char *name;
    dk_type type; /* of the stored labels */
    const dk_set_index_options *options;
    struct label_plan *plan;
    dk_error *err;
};

static bool has_label(const struct key_facts *facts, enum key_mark mark)
{
    return view_is_valid(&facts->marks->columns[0]->view, mark);
}

static bool has_any_label(const struct planner *planner)
{
    for (int32_t i = 0; i < planner->count; i++)
        if (planner->facts[i].nmissing < planner->facts[i].nrows)
            return true;
    return false;
}

/* The partition whose `mark` is the first or (`last`) the last of all. */
static int32_t end_of_all(const struct planner *planner, enum key_mark mark, bool last)
{
    int32_t found = -1;
    for (int32_t i = 0; i < planner->count; i++) {
        const struct key_facts *facts = planner->facts;
        if (!has_label(&facts[i], mark))
            continue;
        int order = found < 0 ? 1
                              : ordering_compare(&label_ordering, facts[i].marks->columns, mark,
                                                 facts[found].marks->columns, mark);
        if (found < 0 || (last ? order > 0 : order < 0))
            found = i;
    }
    return found;
}

/* ---- divisions ---- */

/* Appends the marks of a partition at `row`, or all bounds. */
static dk_status add_label(dk_table *marks, int64_t row, int64_t nrows, dk_table **parts,
                           int32_t *count, dk_error *err)
{
    if (table_window(marks, row, nrows, &parts[*count]) != DK_OK)
        return error_nomem(err);
    (*count)++;
    return DK_OK;
}

/* The first column of `parts` one after another, as a series. Lets go of the parts. */
static dk_status join_divisions(struct planner *planner, dk_table **parts, int32_t count)
{
    dk_table *whole = NULL;
    dk_status status = table_concat(planner->memory, parts, (size_t)count, &whole, planner->err);
    if (status == DK_OK &&
        table_new(planner->memory, whole->nrows, 1, &planner->name, whole->columns, NULL, NULL,
                  true, &planner->plan->divisions) != DK_OK)
        status = error_nomem(planner->err);
    dk_table_unref(whole);
    return status;
}

static void drop_parts(dk_table **parts, int32_t count)
{
    for (int32_t i = 0; i < count; i++)
        dk_table_unref(parts[i]);
}

/* The first label of each partition, and the last of all. */
static dk_status divide_in_place(struct planner *planner, dk_table **parts)
{
    int32_t count = 0;
    dk_status status = DK_OK;
    for (int32_t i = 0; i < planner->count && status == DK_OK; i++)
        status = add_label(planner->facts[i].marks, MARK_FIRST, 1, parts, &count, planner->err);
    if (status == DK_OK)
        status = add_label(planner->facts[planner->count - 1].marks, MARK_PRESENT, 1, parts, &count,
                           planner->err);
    if (status == DK_OK)
        status = join_divisions(planner, parts, count);
    drop_parts(parts, count);
    return status;
}

/* The bounds between the first and the last label of all. `nempty` partitions more have no rows:
 * they are between the last label and itself. `parts` has room for that many tables and three. */
static dk_status divide_by_bounds(struct planner *planner, dk_table *bounds, int32_t nempty,
                                  dk_table **parts)
{
    int32_t count = 0;
    int32_t first = end_of_all(planner, MARK_FIRST, false);
    int32_t last = end_of_all(planner, MARK_PRESENT, true);
    dk_status status =
        add_label(planner->facts[first].marks, MARK_FIRST, 1, parts, &count, planner->err);
    if (status == DK_OK)
        status = add_label(bounds, 0, bounds->nrows, parts, &count, planner->err);
    for (int32_t i = 0; i <= nempty && status == DK_OK; i++)
        status =
            add_label(planner->facts[last].marks, MARK_PRESENT, 1, parts, &count, planner->err);
    if (status == DK_OK)
        status = join_divisions(planner, parts, count);
    drop_parts(parts, count);
    planner->plan->npartitions = (int32_t)bounds->nrows + 1 + nempty;
    return status;
}

/* ---- divisions that somebody wants ---- */

static dk_status check_ascending(const struct planner *planner, const dk_table *divisions)
{
    if (divisions->nrows < 2)
        return error_set(planner->err, DK_EINVAL,
                         "set_index '%s': %lld divisions are too few: expected one more than the "
                         "number of partitions",
                         planner->name, (long long)divisions->nrows);
    for (int64_t i = 0; i < divisions->nrows; i++) {
        if (!view_is_valid(&divisions->columns[0]->view, i))
            return error_set(planner->err, DK_EINVAL, "set_index '%s': division %lld is missing",
                             planner->name, (long long)i);
        int order =
            i ? ordering_compare(&label_ordering, divisions->columns, i - 1, divisions->columns, i)
              : -1;
        /* The last partition may have one label only. */
        if (order > 0 || (order == 0 && i + 1 < divisions->nrows))
            return error_set(
                planner->err, DK_EINVAL,
                "set_index '%s': the divisions are not in ascending order at position %lld",
                planner->name, (long long)i);
    }
    return DK_OK;
}

static dk_status check_divisions(const struct planner *planner, const dk_table *divisions)
{
    dk_type type = planner->type;
    dk_type given = divisions->ncolumns ? divisions->columns[0]->view.type : DK_TYPE_COUNT;
    if (given != type && !times_are_alike(given, type))
        return error_set(planner->err, DK_ETYPE,
                         "set_index '%s': the index is %s, and the divisions are %s", planner->name,
                         dk_type_name(type), dk_type_name(given));
    DK_TRY(check_ascending(planner, divisions));
    for (int32_t i = 0; i < planner->count; i++) {
        struct column *const *marks = planner->facts[i].marks->columns;
        if (!has_label(&planner->facts[i], MARK_FIRST))
            continue;
        if (ordering_compare(&label_ordering, marks, MARK_FIRST, divisions->columns, 0) < 0 ||
            ordering_compare(&label_ordering, marks, MARK_PRESENT, divisions->columns,
                             divisions->nrows - 1) > 0)
            return error_set(
                planner->err, DK_EINVAL,
                "set_index '%s': rows would be lost, as partition %d has index values outside the "
                "divisions: begin them with the minimum, and end them with the maximum",
                planner->name, i);
    }
    return DK_OK;
}

static dk_status plan_given(struct planner *planner, dk_table *divisions)
{
    DK_TRY(check_divisions(planner, divisions));
    /* Times may come in another unit than the labels have. */
    struct column *column = column_slice(divisions->columns[0], 0, divisions->nrows);
    if (column)
        column->view.type = planner->type;
    dk_status status = column ? table_new(planner->memory, divisions->nrows, 1, &planner->name,
                                          &column, NULL, NULL, true, &planner->plan->divisions)
                              : DK_ENOMEM;
    column_unref(column);
    if (status != DK_OK)
        return error_nomem(planner->err);
    planner->plan->mode = LABEL_EXCHANGE;
    planner->plan->npartitions = (int32_t)divisions->nrows - 1;
    return DK_OK;
}

/* ---- planning ---- */

static dk_status check_sorted(const struct planner *planner)
{
    const struct key_facts *facts = planner->facts;
    for (int32_t i = 0; i < planner->count; i++) {
        if (!facts[i].is_sorted)
            return error_set(planner->err, DK_EINVAL,
                             "set_index '%s': the rows are not sorted, as partition %d shows: "
                             "leave out sorted=True",
                             planner->name, i);
        if (i && !key_facts_ascend(&label_ordering, &facts[i - 1], 2, false))
            return error_set(planner->err, DK_EINVAL,
                             "set_index '%s': the rows are not sorted, as partition %d begins "
                             "before the end of the previous partition: leave out sorted=True",
                             planner->name, i);
    }
    return DK_OK;
}

static dk_status plan_in_place(struct planner *planner)
{
    size_t nbytes = ((size_t)planner->count + 1) * sizeof(dk_table *);
    dk_table **parts = memory_alloc(planner->memory, nbytes);
    if (!parts)
        return error_nomem(planner->err);
    planner->plan->npartitions = planner->count;
    dk_status status = divide_in_place(planner, parts);
    memory_free(planner->memory, parts, nbytes);
    return status;
}

static dk_status plan_exchange(struct planner *planner, int32_t npartitions)
{
    dk_table *bounds = NULL;
    planner->plan->mode = LABEL_EXCHANGE;
    DK_TRY(key_facts_bounds(planner->memory, &label_ordering, planner->facts, planner->count,
                            npartitions, true, &bounds, planner->err));
    /* There may be fewer labels than partitions, of which somebody wants so many all the same. */
    bool is_wanted = planner->options->npartitions || planner->options->is_sorted;
    int32_t nempty = is_wanted ? npartitions - 1 - (int32_t)bounds->nrows : 0;
    size_t nbytes = ((size_t)nempty + 3) * sizeof(dk_table *);
    dk_table **parts = memory_alloc(planner->memory, nbytes);
    dk_status status =
        parts ? divide_by_bounds(planner, bounds, nempty, parts) : error_nomem(planner->err);
    memory_free(planner->memory, parts, nbytes);
    dk_table_unref(bounds);
    return status;
}

/* Partitions without a label at their beginning have none at all, and go to the last one. */
static bool can_stay(const struct planner *planner, int32_t npartitions)
{
    for (int32_t i = 0; i < planner->count; i++)
        if (!has_label(&planner->facts[i], MARK_FIRST))
            return false;
    return npartitions == planner->count &&
           key_facts_ascend(&label_ordering, planner->facts, planner->count, true);
}

static dk_status plan(struct planner *planner, int32_t nsources, bool has_pieces)
{
    const dk_set_index_options *options = planner->options;
    if (options->is_sorted)
        DK_TRY(check_sorted(planner));
    bool may_have_others = options->keys_may_change || options->is_lazy;
    if (options->divisions && (planner->count || may_have_others))
        return plan_given(planner, options->divisions);
    if (may_have_others && !has_any_label(planner)) {
        int32_t wanted = options->npartitions ? options->npartitions : nsources;
        planner->plan->mode = LABEL_EXCHANGE;
        planner->plan->npartitions = options->is_lazy ? wanted : planner->count ? nsources : 1;
        return DK_OK;
    }
    if (!planner->count) { /* the first partition has as many rows as all */
        planner->plan->mode = LABEL_IN_PLACE;
        planner->plan->npartitions = 1;
        planner->plan->kept[0] = 0;
        return DK_OK;
    }
    if (!has_any_label(planner)) {
        planner->plan->npartitions = nsources;
        return DK_OK;
    }
    int32_t npartitions = options->npartitions ? options->npartitions : planner->count;
    if (!can_stay(planner, npartitions))
        return plan_exchange(planner, npartitions);
    planner->plan->mode = has_pieces || may_have_others ? LABEL_EXCHANGE : LABEL_IN_PLACE;
    return plan_in_place(planner);
}

static dk_status estimate_rows(const struct planner *planner)
{
    struct label_plan *plan = planner->plan;
    plan->nrows = memory_alloc(planner->memory, (size_t)plan->npartitions * sizeof(*plan->nrows));
    if (!plan->nrows)
        return error_nomem(planner->err);
    estimate_partition_rows(planner->facts, planner->count, plan->divisions, plan->nrows);
    return DK_OK;
}

dk_status label_plan(const struct frame_facts *facts, dk_frame labels,
                     const dk_set_index_options *options, struct label_plan *out, dk_error *err)
{
    const struct dk_expression *series = labels.expression;
    struct planner planner = {.memory = facts->memory,
                              .name = series->names[0] ? series->names[0] : "",
                              .type = type_plain(series->columns[0]->type),
                              .options = options,
                              .plan = out,
                              .err = err};
    if (!facts->count)
        return plan(&planner, series->rows->npartitions, false);
    size_t nbytes = (size_t)facts->count * sizeof(*planner.facts);
    planner.facts = memory_alloc(facts->memory, nbytes);
    if (!planner.facts)
        return error_nomem(err);
    out->mode = LABEL_ONLY;
    for (int32_t i = 0; i < facts->count; i++) {
        if (!facts->list[i].nrows)
            continue;
        out->kept[planner.count] = i;
        planner.facts[planner.count++] = facts->list[i];
    }
    dk_status status = key_facts_unite(facts->memory, planner.facts, planner.count, err);
    if (status == DK_OK) {
        if (planner.count)
            planner.type = planner.facts[0].marks->columns[0]->view.type;
        status = plan(&planner, series->rows->npartitions, facts->are_of_pieces);
        if (status == DK_OK && out->divisions && planner.count)
            status = estimate_rows(&planner);
        key_facts_drop(planner.facts, planner.count);
    }
    memory_free(facts->memory, planner.facts, nbytes);
    return status;
}

void label_plan_deinit(struct label_plan *plan, struct memory *memory)
{
    memory_free(memory, plan->nrows, (size_t)plan->npartitions * sizeof(*plan->nrows));
    dk_table_unref(plan->divisions);
}
