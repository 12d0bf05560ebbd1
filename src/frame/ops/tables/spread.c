#include "frame/ops/tables/spread.h"

#include "base/arena.h"
#include "column/kernels/sort/ordering.h"
#include "frame/ops/make_table.h"
#include "frame/ops/operator.h"
#include "frame/ops/named_errors.h"

/* ---- frame.spread() ---- */

struct spreading {
    const dk_table *cells;
    const dk_value *wanted; /* the positions of the columns */
    struct column *values;  /* of the cells, followed by the fill value if there is one */
    int64_t absent;         /* the row of that; -1: none */
    int64_t nrows;          /* of the result */
    int64_t *rows;          /* for each cell: its row in the result */
    int64_t *next;          /* for each cell: another one of its column; -1: none */
    int64_t *heads;         /* for each position below `npositions`: one of its cells, or -1 */
    int64_t npositions;
    int64_t *taken; /* for each row of the result: the cell to take */
};

/* Numbers the runs of equal index values. `taken` gets their first cells. */
static void number_rows_of_cells(struct spreading *self, struct column *index)
{
    static const struct ordering by_index = {.nkeys = 1};
    for (int64_t i = 0; i < self->cells->nrows; i++) {
        if (!i || ordering_compare(&by_index, &index, i - 1, &index, i) != 0)
            self->taken[self->nrows++] = i;
        self->rows[i] = self->nrows - 1;
    }
}

static void chain_cells(struct spreading *self)
{
    const struct view *positions = &self->cells->columns[SPREAD_POSITION]->view;
    for (int64_t i = 0; i < self->npositions; i++)
        self->heads[i] = -1;
    for (int64_t i = 0; i < positions->nrows; i++) {
        int64_t position = view_is_null(positions, i) ? -1 : view_int(positions, i);
        if (position < 0 || position >= self->npositions)
            continue;
        self->next[i] = self->heads[position];
        self->heads[position] = i;
    }
}

static dk_status spread_column(const void *of, int32_t i, struct column **out, dk_error *err)
{
    const struct spreading *self = of;
    for (int64_t row = 0; row < self->nrows; row++)
        self->taken[row] = self->absent;
    for (int64_t cell = self->heads[self->wanted[i].as.integer]; cell >= 0;
         cell = self->next[cell]) {
        if (self->taken[self->rows[cell]] != self->absent)
            return error_set(err, DK_EINVAL,
                             "Index contains duplicate entries, cannot reshape: pivot_table() "
                             "aggregates them");
        self->taken[self->rows[cell]] = cell;
    }
    return column_take(self->cells->memory, &self->values->view, self->taken, self->nrows, out,
                       err);
}

static dk_status gather_values(struct spreading *self, dk_error *err)
{
    const dk_table *cells = self->cells;
    self->absent = cells->ncolumns > SPREAD_FILL && cells->nrows ? cells->nrows : -1;
    if (self->absent >= 0)
        return column_concat(cells->memory, &cells->columns[SPREAD_VALUE], 2, &self->values, err);
    self->values = column_ref(cells->columns[SPREAD_VALUE]);
    return DK_OK;
}

static dk_status spread_table(struct spreading *self, struct arena *arena, struct column *index,
                              int32_t ncolumns, dk_table **out, dk_error *err)
{
    struct column *distinct = NULL;
    size_t nbytes = (size_t)(self->cells->nrows + 1) * sizeof(int64_t);
    self->rows = arena_alloc(arena, nbytes);
    self->next = arena_alloc(arena, nbytes);
    self->taken = arena_alloc(arena, nbytes);
    self->heads = arena_alloc(arena, (size_t)(self->npositions + 1) * sizeof(int64_t));
    if (!index || !self->rows || !self->next || !self->taken || !self->heads)
        return error_nomem(err);
    DK_TRY(gather_values(self, err));
    number_rows_of_cells(self, index);
    chain_cells(self);
    DK_TRY(
        column_take(self->cells->memory, &index->view, self->taken, self->nrows, &distinct, err));
    dk_status status = make_table(self->cells, distinct, ncolumns, spread_column, self, out, err);
    column_unref(distinct);
    return status;
}

/* One more than the greatest of the wanted positions; -1: the arguments are wrong. */
static int64_t count_positions(const dk_value *args, size_t nargs)
{
    int64_t count = 0;
    if (!nargs || args[0].kind != DK_KIND_TABLE || args[0].as.table->ncolumns <= SPREAD_VALUE ||
        args[0].as.table->columns[SPREAD_POSITION]->view.type != DK_INT64)
        return -1;
    for (size_t i = 1; i < nargs; i++) {
        if (args[i].kind != DK_KIND_INT || args[i].as.integer < 0 || args[i].as.integer > INT32_MAX)
            return -1;
        count = args[i].as.integer >= count ? args[i].as.integer + 1 : count;
    }
    return count;
}

dk_status spread_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                      dk_error *err)
{
    struct arena arena;
    dk_table *made = NULL;
    int64_t npositions = count_positions(args, nargs);
    (void)task;
    if (npositions < 0)
        return task_wrong_arguments("frame.spread", err);
    struct spreading self = {
        .cells = args[0].as.table, .wanted = args + 1, .npositions = npositions};
    struct column *index = table_index_column(self.cells);
    arena_init(&arena, self.cells->memory);
    dk_status status = spread_table(&self, &arena, index, (int32_t)nargs - 1, &made, err);
    arena_deinit(&arena);
    column_unref(self.values);
    column_unref(index);
    if (status == DK_OK)
        *result = dk_value_table(made);
    return status;
}

/* ---- the operator ---- */

static dk_status emit_spread(struct regroup_job *job)
{
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[0])));
    for (int32_t i = 0; i < job->ncolumns; i++)
        DK_TRY(regroup_push(job, dk_value_int(job->columns[i])));
    return regroup_add_named(job, "spread", 0, "frame.spread",
                             origin_names_of_index(job->rows->index_fields), &job->out[0]);
}

static const struct row_operator spread_operator = {
    .name = "pivot",
    .adds_nulls = true,
    .emit = emit_spread,
    .needs_all = true,
};

/* All columns of `cells` are keys of the operator, so every column of the result sees them. */
static dk_frame spread_into(dk_frame cells, dk_names names, int32_t *places, dk_type *types)
{
    const struct dk_expression *input = cells.expression;
    for (size_t i = 0; i < names.count; i++) {
        places[i] = NOT_OF_INPUT;
        types[i] = input->columns[SPREAD_VALUE]->type;
    }
    const struct regroup regroup = {
        .operator= & spread_operator,
        .inputs = &cells.expression,
        .ninputs = 1,
        .nkeys = input->ncolumns,
        .places = places,
        .nplaces = (int32_t)names.count,
    };
    const struct rowset wanted = {
        .kind = ROWS_REGROUPED,
        .npartitions = 1,
        .index_type = input->rows->index_type,
        .index_fields = input->rows->index_fields,
        .regroup = &regroup,
    };
    const struct rowset *rows = rowset_intern(cells.dk->expressions, &wanted);
    return rows ? frame_of_schema(cells.dk, rows, true, (int32_t)names.count, names.names, types)
                : frame_nomem(cells.dk);
}

dk_frame spread_cells(dk_frame cells, dk_names names)
{
    struct memory *memory = cells.dk->memory;
    if (cells.expression->error)
        return cells;
    int32_t *places = memory_alloc(memory, names.count * sizeof(*places));
    dk_type *types = memory_alloc(memory, names.count * sizeof(*types));
    dk_frame made =
        places && types ? spread_into(cells, names, places, types) : frame_nomem(cells.dk);
    memory_free(memory, types, names.count * sizeof(*types));
    memory_free(memory, places, names.count * sizeof(*places));
    return made;
}
