#include "frame/plan/lower.h"

#include <string.h>

#include "frame/plan/stages.h"

void lowering_init(struct lowering *lowering, dk_context *dk)
{
    *lowering = (struct lowering){.dk = dk, .memory = dk->memory};
    building_begin(dk);
    arena_init(&lowering->arena, dk->memory);
    node_map_init(&lowering->registers, dk->memory);
    vector_init(&lowering->passes, dk->memory, sizeof(struct pass));
    vector_init(&lowering->spans, dk->memory, sizeof(struct task_span));
    vector_init(&lowering->stages, dk->memory, sizeof(struct stage));
    vector_init(&lowering->regroupings, dk->memory, sizeof(struct regrouping));
}

void lowering_deinit(struct lowering *lowering)
{
    for (size_t i = 0; i < lowering->passes.count; i++) {
        struct pass *pass = lowering_pass(lowering, (int32_t)i);
        program_unref(pass->program);
        vector_deinit(&pass->inputs);
        vector_deinit(&pass->scalars);
        vector_deinit(&pass->joins);
        vector_deinit(&pass->given);
        vector_deinit(&pass->tasks);
        vector_deinit(&pass->results);
    }
    vector_deinit(&lowering->passes);
    for (size_t i = 0; i < lowering->regroupings.count; i++)
        vector_deinit(&((struct regrouping *)lowering->regroupings.data)[i].columns);
    vector_deinit(&lowering->regroupings);
    vector_deinit(&lowering->stages);
    node_map_deinit(&lowering->registers);
    vector_deinit(&lowering->spans);
    arena_deinit(&lowering->arena);
    building_end(lowering->dk);
}

/* ---- passes and sinks ---- */

static int32_t larger(int32_t a, int32_t b)
{
    return a > b ? a : b;
}

dk_status lower_pass(struct lowering *lowering, const struct rowset *source, int32_t depth,
                     int32_t *out)
{
    for (size_t i = 0; i < lowering->passes.count; i++) {
        const struct pass *known = lowering_pass(lowering, (int32_t)i);
        if (known->source != source || known->depth != depth)
            continue;
        *out = (int32_t)i;
        return DK_OK;
    }
    struct pass *pass = vector_push(&lowering->passes);
    if (!pass)
        return DK_ENOMEM;
    pass->source = source;
    pass->npartitions = source->npartitions;
    pass->depth = depth;
    vector_init(&pass->inputs, lowering->memory, sizeof(struct place));
    vector_init(&pass->scalars, lowering->memory, sizeof(struct place));
    vector_init(&pass->joins, lowering->memory, sizeof(const struct rowset *));
    vector_init(&pass->given, lowering->memory, sizeof(struct place));
    vector_init(&pass->tasks, lowering->memory, sizeof(dk_task_id));
    vector_init(&pass->results, lowering->memory, sizeof(dk_task_id));
    pass->program = program_new(lowering->dk, source);
    *out = (int32_t)lowering->passes.count - 1;
    if (!pass->program)
        return DK_ENOMEM;
    struct regrouping *regrouping = NULL;
    return source->kind == ROWS_REGROUPED ? lower_regrouping(lowering, source, &regrouping) : DK_OK;
}

/* Takes the sink when it succeeds. */
static dk_status add_sink(struct lowering *lowering, struct place *place, const struct sink *sink)
{
    struct vector *sinks = &lowering_pass(lowering, place->pass)->program->sinks;
    place->sink = (int32_t)sinks->count;
    return vector_append(sinks, sink, 1);
}

/* Passes and sinks move when vectors grow, so they are looked up again after anything that may add
 * some. */
static struct sink *sink_at(const struct lowering *lowering, struct place place)
{
    return program_sink(lowering_pass(lowering, place.pass)->program, (size_t)place.sink);
}

/* A wide frame has thousands of aggregates and sinks, so their positions are in a hash map. Kinds
 * from 1 on keep them apart from the registers in it. */
enum position_kind { OF_VALUE = 1, OF_SPEC, OF_FIRST_SINK };

static uint64_t position_key(enum position_kind kind, struct place owner)
{
    return (uint64_t)kind << 62 | (uint64_t)owner.sink << 31 | (uint64_t)owner.pass;
}

/* -1: it has none yet. */
static int32_t known_position(const struct lowering *lowering, const struct col *col, uint64_t key)
{
    return (int32_t)(uintptr_t)node_map_get(&lowering->registers, col, key) - 1;
}

static dk_status note_position(struct lowering *lowering, const struct col *col, uint64_t key,
                               int32_t position)
{
    return node_map_put(&lowering->registers, col, key, (const void *)((uintptr_t)position + 1));
}

/* ---- collected rows ---- */

static dk_status collect_column(struct lowering *lowering, int32_t pass, const struct col *col,
                                const char *name, struct sink *sink)
{
    int32_t reg = NO_REGISTER;
    DK_TRY(lower_column(lowering, pass, col, &reg));
    struct program *program = lowering_pass(lowering, pass)->program;
    const char *copy = name ? arena_strdup(&program->arena, name) : NULL;
    if (name && !copy)
        return DK_ENOMEM;
    DK_TRY(vector_append(&sink->registers, &reg, 1));
    return vector_append(&sink->names, &copy, 1);
}

static dk_status collect_index(struct lowering *lowering, int32_t pass, const struct rowset *rows,
                               struct sink *sink)
{
    sink->index_fields = rows->index_fields;
    if (rows->numbered)
        return DK_OK;
    const struct col *index = index_column(lowering->dk->expressions, rows);
    return index ? lower_column(lowering, pass, index, &sink->index) : DK_ENOMEM;
}

static bool same_name(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

/* Of the same pass. */
static bool same_collection(const struct sink *a, const struct sink *b)
{
    if (a->grouped || a->domain != b->domain || a->index != b->index ||
        a->is_series != b->is_series || a->registers.count != b->registers.count)
        return false;
    const char *const *left = a->names.data;
    const char *const *right = b->names.data;
    for (size_t i = 0; i < a->registers.count; i++) {
        if (vector_int(&a->registers, i) != vector_int(&b->registers, i) ||
            !same_name(left[i], right[i]))
            return false;
    }
    return true;
}

/* `*start` gets the first sink that may equal this one, which is about to be added otherwise. */
static dk_status find_first_candidate(struct lowering *lowering, int32_t pass,
                                      const struct sink *sink, int32_t *start)
{
    const struct program *program = lowering_pass(lowering, pass)->program;
    const struct col *const *columns = program->registers.data;
    *start = 0;
    if (!sink->registers.count)
        return DK_OK;
    const struct col *first = columns[vector_int(&sink->registers, 0)];
    uint64_t key = position_key(OF_FIRST_SINK, (struct place){.pass = pass});
    if ((*start = known_position(lowering, first, key)) >= 0)
        return DK_OK;
    *start = (int32_t)program->sinks.count;
    return note_position(lowering, first, key, *start);
}

/* Searches from `place->sink` on. */
static bool find_collection(const struct lowering *lowering, const struct sink *sink,
                            struct place *place)
{
    const struct program *program = lowering_pass(lowering, place->pass)->program;
    for (size_t i = (size_t)place->sink; i < program->sinks.count; i++) {
        if (!same_collection(program_sink(program, i), sink))
            continue;
        place->sink = (int32_t)i;
        return true;
    }
    return false;
}

static dk_status collect_into(struct lowering *lowering, const struct rowset *rows,
                              const struct col *const *columns, const char *const *names,
                              int32_t ncolumns, int32_t pass, struct sink *sink)
{
    DK_TRY(lower_domain(lowering, pass, rows, &sink->domain));
    for (int32_t i = 0; i < ncolumns; i++)
        DK_TRY(collect_column(lowering, pass, columns[i], names ? names[i] : NULL, sink));
    return DK_OK;
}

enum collected { COLLECT_FRAME, COLLECT_SERIES, COLLECT_VALUES };

static dk_status collect(struct lowering *lowering, const struct rowset *rows,
                         const struct col *const *columns, const char *const *names,
                         int32_t ncolumns, enum collected what, struct place *place)
{
    struct sink sink;
    sink_init(&sink, lowering->memory);
    sink.is_series = what == COLLECT_SERIES;
    dk_status status = collect_into(lowering, rows, columns, names, ncolumns, place->pass, &sink);
    if (status == DK_OK && what != COLLECT_VALUES)
        status = collect_index(lowering, place->pass, rows, &sink);
    if (status == DK_OK)
        status = find_first_candidate(lowering, place->pass, &sink, &place->sink);
    bool is_new = status == DK_OK && !find_collection(lowering, &sink, place);
    if (is_new)
        status = add_sink(lowering, place, &sink);
    if (!is_new || status != DK_OK)
        sink_deinit(&sink);
    return status;
}

dk_status lower_collect(struct lowering *lowering, const struct rowset *rows,
                        const struct col *const *columns, const char *const *names,
                        int32_t ncolumns, int32_t depth, struct place *place)
{
    DK_TRY(lower_pass(lowering, rowset_source(rows), depth, &place->pass));
    return collect(lowering, rows, columns, names, ncolumns, COLLECT_FRAME, place);
}

dk_status lower_collect_values(struct lowering *lowering, const struct rowset *rows,
                               const struct col *const *columns, int32_t ncolumns, int32_t depth,
                               struct place *place)
{
    DK_TRY(lower_pass(lowering, rowset_source(rows), depth, &place->pass));
    return collect(lowering, rows, columns, NULL, ncolumns, COLLECT_VALUES, place);
}

static dk_status collect_frame(struct lowering *lowering, const struct dk_expression *frame,
                               enum collected what, struct place *out)
{
    int32_t depth = frame->rows->depth;
    for (int32_t i = 0; i < frame->ncolumns; i++)
        depth = larger(depth, frame->columns[i]->depth);
    DK_TRY(lower_pass(lowering, rowset_source(frame->rows), depth, &out->pass));
    return collect(lowering, frame->rows, frame->columns, frame->names, frame->ncolumns, what, out);
}

dk_status lower_frame(struct lowering *lowering, const struct dk_expression *frame,
                      struct place *out)
{
    return collect_frame(lowering, frame,
                         frame->shape == SHAPE_FRAME ? COLLECT_FRAME : COLLECT_SERIES, out);
}

dk_status lower_frame_values(struct lowering *lowering, const struct dk_expression *frame,
                             struct place *out)
{
    return collect_frame(lowering, frame, COLLECT_VALUES, out);
}

/* ---- what passes need themselves ---- */

static int32_t deepest(const struct lowering *lowering)
{
    int32_t depth = 0;
    for (size_t i = 0; i < lowering->passes.count; i++)
        depth = larger(depth, lowering_pass(lowering, (int32_t)i)->depth);
    return depth;
}

/* What a pass or an operator needs is less deep than itself. So from the deepest on, all that is
 * wanted of one is known when its turn comes. */
dk_status lower_finish(struct lowering *lowering)
{
    for (int32_t depth = deepest(lowering); depth >= 0; depth--) {
        for (size_t i = 0; i < lowering->passes.count; i++) {
            if (lowering_pass(lowering, (int32_t)i)->depth == depth)
                DK_TRY(lower_input(lowering, (int32_t)i));
        }
        for (size_t i = 0; i < lowering->regroupings.count; i++) {
            const struct regrouping *regroupings = lowering->regroupings.data;
            if (regroupings[i].rows->depth == depth)
                DK_TRY(lower_regroup_inputs(lowering, (int32_t)i));
        }
    }
    return lower_push_filters(lowering);
}

/* ---- groups ---- */

static bool find_group_sink(const struct lowering *lowering, const struct rowset *grouped,
                            struct place *place)
{
    const struct program *program = lowering_pass(lowering, place->pass)->program;
    for (size_t i = 0; i < program->sinks.count; i++) {
        if (program_sink(program, i)->grouped != grouped)
            continue;
        place->sink = (int32_t)i;
        return true;
    }
    return false;
}

static dk_status add_group_sink(struct lowering *lowering, const struct rowset *grouped,
                                struct place *place)
{
    struct sink sink; /* which owns nothing yet */
    sink_init(&sink, lowering->memory);
    sink.grouped = grouped;
    DK_TRY(lower_domain(lowering, place->pass, grouped->left, &sink.domain));
    if (grouped->column)
        DK_TRY(lower_column(lowering, place->pass, grouped->column, &sink.key));
    return add_sink(lowering, place, &sink);
}

/* The position of register `reg` among the values of the sink. */
static dk_status value_position(struct lowering *lowering, struct place place, int32_t reg,
                                int32_t *position)
{
    const struct col *const *columns = lowering_pass(lowering, place.pass)->program->registers.data;
    struct sink *sink = sink_at(lowering, place);
    uint64_t key = position_key(OF_VALUE, place);
    *position = known_position(lowering, columns[reg], key);
    if (*position >= 0 && vector_int(&sink->registers, (size_t)*position) == reg)
        return DK_OK;
    *position = (int32_t)sink->registers.count;
    DK_TRY(note_position(lowering, columns[reg], key, *position));
    return vector_append(&sink->registers, &reg, 1);
}

static dk_status add_spec(struct lowering *lowering, struct place place, const struct col *col,
                          int32_t *number)
{
    struct agg_spec spec = {.agg = (enum agg)col->number, .input = 0};
    if (col->literal)
        spec.part = *(const double *)col->literal->view.data;
    int32_t reg = NO_REGISTER, other = NO_REGISTER;
    if (col->a)
        DK_TRY(lower_column(lowering, place.pass, col->a, &reg));
    if (col->ninputs)
        DK_TRY(lower_column(lowering, place.pass, col->inputs[0], &other));
    struct sink *sink = sink_at(lowering, place);
    if (col->a)
        DK_TRY(value_position(lowering, place, reg, &spec.input));
    if (col->ninputs)
        DK_TRY(value_position(lowering, place, other, &spec.other));
    *number = (int32_t)sink->specs.count;
    DK_TRY(note_position(lowering, col, position_key(OF_SPEC, place), *number));
    DK_TRY(vector_append(&sink->specs, &spec, 1));
    return vector_append(&sink->columns, &col, 1);
}

static dk_status need_group_sink(struct lowering *lowering, const struct rowset *grouped,
                                 int32_t depth, struct place *place)
{
    int32_t number = 0;
    DK_TRY(lower_pass(lowering, rowset_source(grouped->left), depth, &place->pass));
    if (find_group_sink(lowering, grouped, place))
        return DK_OK;
    DK_TRY(add_group_sink(lowering, grouped, place));
    return grouped->ranked ? add_spec(lowering, *place, grouped->ranked, &number) : DK_OK;
}

dk_status lower_groups(struct lowering *lowering, const struct rowset *grouped, struct place *place)
{
    return need_group_sink(lowering, grouped, grouped->depth - 1, place);
}

int32_t lower_key_columns(const struct rowset *rows)
{
    const struct col *key = rows->column;
    bool has_columns = rows->aggregation.is_unordered && key->kind == COL_CALL &&
                       key->function->joins_keys && key->ninputs > 1;
    return has_columns ? key->ninputs : 0;
}

dk_status lower_aggregate(struct lowering *lowering, const struct col *col, struct place *place,
                          int32_t *number)
{
    const struct rowset *grouped = col->rows;
    int32_t depth = grouped->depth - 1;
    if (col->a)
        depth = larger(depth, col->a->depth);
    if (col->ninputs)
        depth = larger(depth, col->inputs[0]->depth);
    DK_TRY(need_group_sink(lowering, grouped, depth, place));
    *number = known_position(lowering, col, position_key(OF_SPEC, *place));
    return *number >= 0 ? DK_OK : add_spec(lowering, *place, col, number);
}
