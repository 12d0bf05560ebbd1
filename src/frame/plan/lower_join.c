/* A pipelined join as steps in the pass of its probe side (exec/join_probe.h). The lookup and the
 * filter of its matches are expressions, so they are compiled once a pass like all others. */
#include "column/nullable.h"
#include "frame/ops/join/join.h"
#include "frame/optimize/dag.h"
#include "frame/plan/lower.h"

static const struct col *intern(struct lowering *lowering, struct col wanted)
{
    return col_intern(lowering->dk->expressions, &wanted);
}

/* The id of each probe row's key in the hash table; NULL: out of memory, here and below. */
static const struct col *key_ids(struct lowering *lowering, const struct rowset *rows)
{
    struct join join = join_of(rows->regroup);
    const struct col *table = intern(
        lowering, (struct col){.kind = COL_SOURCE, .type = DK_INT32, .rows = rows, .number = -1});
    if (!table)
        return NULL;
    return intern(lowering, (struct col){.kind = COL_PROBE,
                                         .type = DK_INT32,
                                         .rows = rowset_input(rows, join.probe),
                                         .a = table,
                                         .inputs = join.keys[join.probe],
                                         .ninputs = join.nkeys});
}

static const struct col *compare_with_zero(struct lowering *lowering, const char *function,
                                           const struct col *ids)
{
    static const int32_t zero = 0;
    const struct view view = {.type = DK_INT32, .nrows = 1, .data = &zero};
    struct col literal = {.kind = COL_LITERAL, .type = DK_INT32, .text = "0"};
    if (!ids || column_copy(lowering->memory, &view, &literal.literal, NULL) != DK_OK)
        return NULL;
    const struct col *inputs[] = {ids, intern(lowering, literal)};
    if (!inputs[1])
        return NULL;
    return intern(lowering, (struct col){.kind = COL_CALL,
                                         .type = DK_BOOL,
                                         .rows = ids->rows,
                                         .function = function_find(function),
                                         .inputs = inputs,
                                         .ninputs = 2});
}

/* The probe rows that are part of the result, each once. */
static const struct rowset *kept_rows(struct lowering *lowering, const struct rowset *rows)
{
    struct join join = join_of(rows->regroup);
    const struct rowset *probe = rowset_input(rows, join.probe);
    if (join.how == HOW_LEFT || join.how == HOW_RIGHT)
        return probe;
    bool keeps_matches = join.how == HOW_INNER || join.how == HOW_LEFT_SEMI;
    struct rowset filter = {
        .kind = ROWS_FILTER,
        .npartitions = probe->npartitions,
        .index_type = probe->index_type,
        .index_fields = probe->index_fields,
        .left = probe,
        .column = compare_with_zero(lowering, keeps_matches ? "ge" : "lt", key_ids(lowering, rows)),
    };
    return filter.column ? rowset_intern(lowering->dk->expressions, &filter) : NULL;
}

/* Compiles `col`, which is over the probe side of `rows`, for those of its rows that are kept. */
static dk_status lower_kept(struct lowering *lowering, int32_t pass, const struct rowset *rows,
                            const struct col *col, int32_t *reg)
{
    const struct rowset *kept = col ? kept_rows(lowering, rows) : NULL;
    if (kept && kept != col->rows)
        col = intern(lowering,
                     (struct col){.kind = COL_TAKE, .type = col->type, .rows = kept, .a = col});
    return kept && col ? lower_column(lowering, pass, col, reg) : DK_ENOMEM;
}

/* The position of the join among those of the pass, where it is added if need be. */
static dk_status number_of_join(struct lowering *lowering, int32_t pass, const struct rowset *rows,
                                int32_t *number)
{
    struct pass *self = lowering_pass(lowering, pass);
    const struct rowset *const *known = self->joins.data;
    struct regrouping *build = NULL;
    for (*number = 0; *number < self->program->njoins; ++*number) {
        if (known[*number] == rows)
            return DK_OK;
    }
    DK_TRY(vector_append(&self->joins, &rows, 1));
    self->program->njoins++;
    return lower_regrouping(lowering, rows, &build);
}

dk_status lower_probe(struct lowering *lowering, int32_t pass, const struct col *ids, int32_t *reg)
{
    struct step step = {.kind = STEP_PROBE, .col = ids};
    DK_TRY(number_of_join(lowering, pass, ids->a->rows, &step.input));
    DK_TRY(lower_domain(lowering, pass, ids->rows, &step.domain));
    for (; step.ninputs < ids->ninputs; step.ninputs++)
        DK_TRY(lower_column(lowering, pass, ids->inputs[step.ninputs], &step.inputs[step.ninputs]));
    return lower_step(lowering, pass, step, reg);
}

dk_status lower_join_domain(struct lowering *lowering, int32_t pass, const struct rowset *rows,
                            int32_t *domain)
{
    const struct rowset *kept = kept_rows(lowering, rows);
    const struct col *ids = key_ids(lowering, rows);
    struct domain added = {.rows = rows, .is_expanded = true};
    if (!kept || !ids)
        return DK_ENOMEM;
    if (join_of(rows->regroup).only_tests_keys)
        return lower_domain(lowering, pass, kept, domain);
    struct step step = {.kind = STEP_EXPAND, .col = ids->a, .ninputs = 1};
    int32_t build_rows = NO_REGISTER;
    DK_TRY(lower_domain(lowering, pass, kept, &added.parent));
    DK_TRY(lower_kept(lowering, pass, rows, ids, &step.inputs[0]));
    DK_TRY(number_of_join(lowering, pass, rows, &step.input));
    struct vector *domains = &lowering_pass(lowering, pass)->program->domains;
    step.domain = *domain = (int32_t)domains->count;
    DK_TRY(vector_append(domains, &added, 1));
    return lower_step(lowering, pass, step, &build_rows);
}

/* The key of the probe side that has the values of `col`, a column of the build side; or NULL.
 * Equal floats can differ, in the sign of zero. */
static const struct col *equal_probe_key(const struct join *join, const struct col *col)
{
    for (int32_t i = 0; join->how == HOW_INNER && !join->inequalities && i < join->nkeys; i++) {
        if (join->keys[1 - join->probe][i] == col && !type_is_float(type_plain(col->type)))
            return join->keys[join->probe][i];
    }
    return NULL;
}

static dk_status lower_gather(struct lowering *lowering, int32_t pass, struct step step,
                              int32_t *reg)
{
    const struct col *ids = key_ids(lowering, step.col->rows);
    if (!ids)
        return DK_ENOMEM;
    step.kind = STEP_GATHER;
    DK_TRY(lower_column(lowering, pass, ids->a, &step.inputs[0])); /* known since STEP_EXPAND */
    DK_TRY(number_of_join(lowering, pass, step.col->rows, &step.input));
    DK_TRY(lower_regrouped_column(lowering, step.col, &step.number));
    return lower_step(lowering, pass, step, reg);
}

dk_status lower_join_column(struct lowering *lowering, int32_t pass, const struct col *col,
                            int32_t *reg)
{
    const struct rowset *rows = col->rows;
    struct join join = join_of(rows->regroup);
    struct step step = {.kind = STEP_TAKE, .col = col, .ninputs = 1};
    const struct col *input = NULL;
    DK_TRY(lower_domain(lowering, pass, rows, &step.domain));
    if (col->kind == COL_INDEX && rows->numbered)
        return lower_step(lowering, pass,
                          (struct step){.kind = STEP_NUMBER, .col = col, .domain = step.domain},
                          reg);
    if (col->kind == COL_INDEX) {
        input = index_column(lowering->dk->expressions, rowset_input(rows, join.probe));
    } else {
        input = operator_input_of(col, join.probe);
        input = input ? input : equal_probe_key(&join, operator_input_of(col, 1 - join.probe));
        if (!input)
            return lower_gather(lowering, pass, step, reg);
    }
    DK_TRY(lower_kept(lowering, pass, rows, input, join.only_tests_keys ? reg : &step.inputs[0]));
    return join.only_tests_keys ? DK_OK : lower_step(lowering, pass, step, reg);
}
