/* A row for each item of lists. */
#include "frame/ops/explode.h"

#include <cdask/nested.h>

#include "column/nested/lists.h"
#include "frame/expr/build.h"
#include "frame/expr/nested.h"
#include "frame/expr/unset.h"
#include "frame/ops/make_table.h"
#include "frame/ops/date32.h"
#include "frame/ops/operator.h"
#include "frame/ops/named_errors.h"

/* ---- the task ---- */

enum { ARG_TABLE, ARG_DROPS_EMPTY, ARG_NKEYS, ARG_TYPES };

struct explosion {
    const dk_table *table;
    const dk_value *types;
    const dk_value *outputs;
    int32_t nkeys;
    int64_t padding;        /* the rows for a list without items */
    struct vec offsets;     /* of the first lists */
    struct vec parents;     /* the row that each row of the result comes from */
    struct column **items;  /* one for each column of lists */
    struct column *numbers; /* `parents`, once they are found */
};

static dk_status flatten_lists(struct explosion *self, int32_t key, struct vec *offsets,
                               dk_error *err)
{
    return list_flatten(self->table->columns[key], self->padding,
                        (dk_type)self->types[key].as.integer, offsets, &self->items[key], err);
}

static dk_status flatten_all(struct explosion *self, dk_error *err)
{
    struct vec other;
    size_t nbytes = ((size_t)self->table->nrows + 1) * sizeof(int64_t);
    vec_init(&other, self->table->memory, DK_INT64);
    dk_status status = flatten_lists(self, 0, &self->offsets, err);
    for (int32_t key = 1; key < self->nkeys && status == DK_OK; key++) {
        status = flatten_lists(self, key, &other, err);
        if (status == DK_OK && memcmp(other.data, self->offsets.data, nbytes) != 0)
            status = error_set(err, DK_EINVAL,
                               "explode: columns must have matching element counts in each row");
    }
    vec_deinit(&other);
    return status;
}

/* Short lists are written as a whole block, which has no branch that depends on their length. */
#define BLOCK_ROWS 8

/* With `labels`, each row gets that of its parent instead of the parent's number. */
static dk_status find_parents(struct explosion *self, const int64_t *labels)
{
    const int64_t *offsets = self->offsets.data;
    int64_t nrows = self->table->nrows, count = offsets[nrows];
    DK_TRY(vec_reset(&self->parents, count + BLOCK_ROWS));
    int64_t *parents = self->parents.data;
    for (int64_t row = 0; row < nrows; row++) {
        int64_t at = offsets[row], end = offsets[row + 1], parent = labels ? labels[row] : row;
        do {
            for (int i = 0; i < BLOCK_ROWS; i++)
                parents[at + i] = parent;
        } while ((at += BLOCK_ROWS) < end);
    }
    self->parents.nrows = count;
    return vec_freeze(&self->parents, &self->numbers);
}

static dk_status repeat_column(const struct explosion *self, const struct column *column,
                               struct column **out, dk_error *err)
{
    const struct view *parents = &self->numbers->view;
    return column_take(column->memory, &column->view, parents->data, parents->nrows, out, err);
}

static dk_status make_output(const void *explosion, int32_t i, struct column **out, dk_error *err)
{
    const struct explosion *self = explosion;
    int64_t number = self->outputs[i].as.integer;
    if (number >= self->nkeys)
        return repeat_column(self, self->table->columns[number], out, err);
    *out = column_ref(self->items[number]);
    return DK_OK;
}

/* The values of an integer index, if nothing else is repeated; else NULL. */
static const int64_t *only_repeated_labels(const struct explosion *self, int32_t noutputs)
{
    const struct column *index = self->table->index;
    for (int32_t i = 0; i < noutputs; i++) {
        if (self->outputs[i].as.integer >= self->nkeys)
            return NULL;
    }
    return index && index->view.type == DK_INT64 && !index->view.validity ? index->view.data : NULL;
}

static dk_status explode_table(struct explosion *self, int32_t noutputs, dk_table **out,
                               dk_error *err)
{
    struct column *index = NULL;
    DK_TRY(flatten_all(self, err));
    const int64_t *labels = only_repeated_labels(self, noutputs);
    if (find_parents(self, labels) != DK_OK)
        return error_nomem(err);
    if (self->table->index && !labels)
        DK_TRY(repeat_column(self, self->table->index, &index, err));
    dk_status status = make_table(self->table, index ? index : self->numbers, noutputs, make_output,
                                  self, out, err);
    column_unref(index);
    return status;
}

static bool are_arguments(const dk_value *args, size_t nargs)
{
    if (nargs <= ARG_TYPES || args[ARG_TABLE].kind != DK_KIND_TABLE)
        return false;
    const dk_table *table = args[ARG_TABLE].as.table;
    for (size_t i = ARG_DROPS_EMPTY; i < nargs; i++)
        if (args[i].kind != DK_KIND_INT || args[i].as.integer < 0 || args[i].as.integer > INT32_MAX)
            return false;
    size_t nkeys = (size_t)args[ARG_NKEYS].as.integer;
    bool are = nkeys && nkeys <= (size_t)table->ncolumns && nkeys <= nargs - ARG_TYPES;
    for (size_t i = 0; are && i < nargs - ARG_TYPES; i++) {
        int64_t number = args[ARG_TYPES + i].as.integer;
        are = i >= nkeys ? number < table->ncolumns
                         : type_is_storage((dk_type)number) && number != DK_CATEGORY &&
                               table->columns[i]->view.type == CONTAINER_TYPE;
    }
    return are;
}

dk_status explode_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    (void)task;
    if (!are_arguments(args, nargs))
        return task_wrong_arguments("frame.explode", err);
    dk_table *out = NULL;
    struct memory *memory = args[ARG_TABLE].as.table->memory;
    int32_t nkeys = (int32_t)args[ARG_NKEYS].as.integer;
    struct explosion self = {.table = args[ARG_TABLE].as.table,
                             .types = args + ARG_TYPES,
                             .outputs = args + ARG_TYPES + nkeys,
                             .nkeys = nkeys,
                             .padding = !args[ARG_DROPS_EMPTY].as.integer,
                             .items = memory_calloc(memory, (size_t)nkeys * sizeof(*self.items))};
    vec_init(&self.offsets, memory, DK_INT64);
    vec_init(&self.parents, memory, DK_INT64);
    dk_status status = self.items
                           ? explode_table(&self, (int32_t)nargs - ARG_TYPES - nkeys, &out, err)
                           : error_nomem(err);
    for (int32_t i = 0; self.items && i < nkeys; i++)
        column_unref(self.items[i]);
    memory_free(memory, self.items, (size_t)nkeys * sizeof(*self.items));
    column_unref(self.numbers);
    vec_deinit(&self.parents);
    vec_deinit(&self.offsets);
    if (status == DK_OK)
        *result = dk_value_table(out);
    return status;
}

/* ---- the operator ---- */

/* Its keys are the lists. Its numbers are `drops_empty`, the types of the items, and for each
 * column of the result the key that it is made of, or -1. */
static dk_status emit_explode(struct regroup_job *job)
{
    const struct regroup *regroup = job->regroup;
    const int64_t *keys = regroup->numbers + 1 + regroup->nkeys;
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
        DK_TRY(regroup_push(job, dk_value_int(regroup->numbers[0])));
        DK_TRY(regroup_push(job, dk_value_int(regroup->nkeys)));
        for (int32_t key = 0; key < regroup->nkeys; key++)
            DK_TRY(regroup_push(job, dk_value_int(regroup->numbers[1 + key])));
        for (int32_t k = 0, next = regroup->nkeys; k < job->ncolumns; k++) {
            int64_t key = keys[job->columns[k]];
            DK_TRY(regroup_push(job, dk_value_int(key < 0 ? next++ : key)));
        }
        DK_TRY(regroup_add_named(job, "rows", i, "frame.explode",
                                 names_of_keys(job, 0, 0, regroup->nkeys), &job->out[i]));
    }
    return DK_OK;
}

static const struct row_operator explode_operator = {
    .name = "explode",
    .follows_partitions = true,
    .emit = emit_explode,
    .passes_columns = true,
    .repeats_rows = true,
    .stays_in_partition = true,
    .lists_output_keys = true,
};

/* ---- building ---- */

/* Arrays with an entry for each column of the frame, or twice as many. */
struct plan {
    dk_frame frame;
    int32_t nkeys;
    const struct nested_type **lists; /* NULL: the column is repeated */
    int32_t *places;
    int64_t *numbers;
    dk_type *types; /* of the operator's result */
    const char **names;
    const struct col **columns;
};

static dk_status choose_lists(struct plan *plan, dk_names names, dk_error *err)
{
    const struct dk_expression *expression = plan->frame.expression;
    bool is_whole = expression->shape == SHAPE_SERIES && !names.count;
    DK_TRY(check_texts(names, "explode: column", err));
    if (!names.count && !is_whole)
        return error_set(err, DK_EINVAL, "explode of a frame needs the name of a column");
    for (size_t i = 0; i < names.count + is_whole; i++) {
        int32_t at = is_whole ? 0 : column_meant(plan->frame, names.names[i]);
        if (at < 0)
            return error_set(err, DK_ECOLUMN, "explode: no column '%s'", names.names[i]);
        const struct nested_type *type =
            nested_tree_of(plan->frame.dk, expression->columns[at]->type);
        if (!type || !nested_is_list(type) || plan->lists[at])
            continue;
        plan->lists[at] = type;
        plan->nkeys++;
    }
    return DK_OK;
}

/* Returns the operator's input: the lists, then all columns. */
static dk_frame lay_out(struct plan *plan)
{
    const struct dk_expression *expression = plan->frame.expression;
    for (int32_t i = 0, key = 0; i < expression->ncolumns; i++) {
        const struct nested_type *list = plan->lists[i];
        plan->names[plan->nkeys + i] = "";
        plan->columns[plan->nkeys + i] = expression->columns[i];
        plan->places[i] = list ? NOT_OF_INPUT : i;
        plan->numbers[1 + plan->nkeys + i] = list ? key : -1;
        plan->types[i] =
            list ? nested_child_storage(list->children, list->flags) : expression->columns[i]->type;
        if (!list)
            continue;
        plan->names[key] = "";
        plan->columns[key] = expression->columns[i];
        plan->numbers[1 + key++] = plan->types[i];
    }
    return frame_new(plan->frame.dk, SHAPE_FRAME, expression->rows,
                     plan->nkeys + expression->ncolumns, plan->names, plan->columns);
}

static dk_status make_rows(struct plan *plan, const struct rowset **out, dk_error *err)
{
    const struct dk_expression *expression = plan->frame.expression;
    const struct dk_expression *input = lay_out(plan).expression;
    if (input->error) {
        *err = *input->error;
        return err->status;
    }
    struct regroup regroup = {
        .operator= & explode_operator,
        .inputs = &input,
        .ninputs = 1,
        .nkeys = plan->nkeys,
        .places = plan->places,
        .nplaces = expression->ncolumns,
        .numbers = plan->numbers,
        .nnumbers = 1 + (size_t)plan->nkeys + (size_t)expression->ncolumns,
    };
    struct rowset wanted = {
        .kind = ROWS_REGROUPED,
        .npartitions = expression->rows->npartitions,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .regroup = &regroup,
    };
    DK_TRY(dk_frame_divisions(plan->frame, &wanted.table, err));
    *out = rowset_intern(plan->frame.dk->expressions, &wanted);
    return *out ? DK_OK : error_nomem(err);
}

static dk_status make_frame(struct plan *plan, dk_frame *out, dk_error *err)
{
    dk_context *dk = plan->frame.dk;
    const struct dk_expression *like = plan->frame.expression;
    const struct rowset *rows = NULL;
    DK_TRY(make_rows(plan, &rows, err));
    *out = regroup_with_date32(frame_of_schema(dk, rows, like->shape == SHAPE_FRAME, like->ncolumns,
                                               like->names, plan->types));
    if (out->expression->error)
        return DK_OK;
    rows = out->expression->rows;
    for (int32_t i = 0; i < like->ncolumns; i++) {
        const struct nested_type *list = plan->lists[i];
        plan->columns[i] = out->expression->columns[i];
        if (list)
            DK_TRY(nested_child_column(dk, list->children, list->flags, plan->columns[i],
                                       &plan->columns[i], err));
    }
    *out = frame_new(dk, like->shape, rows, like->ncolumns, like->names, plan->columns);
    return DK_OK;
}

static dk_status explode_in(struct arena *arena, dk_frame *frame, dk_names names, bool drop_empty,
                            dk_error *err)
{
    size_t count = (size_t)frame->expression->ncolumns;
    struct plan plan = {
        .frame = *frame,
        .lists = arena_calloc(arena, count * sizeof(*plan.lists)),
        .places = arena_alloc(arena, count * sizeof(*plan.places)),
        .numbers = arena_alloc(arena, (1 + 2 * count) * sizeof(*plan.numbers)),
        .types = arena_alloc(arena, count * sizeof(*plan.types)),
        .names = arena_alloc(arena, 2 * count * sizeof(*plan.names)),
        .columns = arena_alloc(arena, 2 * count * sizeof(*plan.columns)),
    };
    if (!plan.lists || !plan.places || !plan.numbers || !plan.types || !plan.names || !plan.columns)
        return error_nomem(err);
    plan.numbers[0] = drop_empty;
    DK_TRY(choose_lists(&plan, names, err));
    return plan.nkeys ? make_frame(&plan, frame, err) : DK_OK;
}

static dk_frame explode(dk_frame frame, dk_names names, bool drop_empty)
{
    struct arena arena;
    dk_error err = {0};
    if (frame.expression->error)
        return frame;
    if (frame.expression->shape != SHAPE_FRAME && frame.expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "explode works on frames and series");
    arena_init(&arena, frame.dk->memory);
    dk_status status = explode_in(&arena, &frame, names, drop_empty, &err);
    arena_deinit(&arena);
    return status == DK_OK ? frame : frame_error(frame.dk, &err);
}

dk_frame dk_explode(dk_frame frame, dk_names columns, bool drop_empty)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, explode(frame, columns, drop_empty));
}
