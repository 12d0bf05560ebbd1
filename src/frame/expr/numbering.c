#include "frame/expr/numbering.h"

#include <string.h>

#include "frame/expr/origins.h"
#include "frame/expr/row_numbers.h"
#include "frame/ops/index/row_ids.h"
#include "frame/ops/join/join.h"
#include "frame/persisted.h"

void numberings_init(struct numberings *all, struct memory *memory)
{
    arena_init(&all->arena, memory);
    node_map_init(&all->known, memory);
    all->has_failed = false;
}

void numberings_deinit(struct numberings *all)
{
    node_map_deinit(&all->known);
    arena_deinit(&all->arena);
}

static struct numbering remember(struct numberings *all, const void *node, struct numbering found)
{
    struct numbering *kept = arena_alloc(&all->arena, sizeof(*kept));
    if (kept)
        *kept = found;
    all->has_failed |= !kept || node_map_put(&all->known, node, 0, kept) != DK_OK;
    return found;
}

/* ---- steps ---- */

static const struct numbering unnumbered = {.kind = NUMBERING_NONE};

static struct numbering begun_at(const struct rowset *rows)
{
    if (rows->npartitions == 1)
        return unnumbered;
    return (struct numbering){.kind = NUMBERING_BY_PARTITION, .origin = rows->node.token};
}

/* After a step through which a column of ids can be passed. */
static struct numbering after_move(struct numbering before)
{
    if (before.kind != NUMBERING_NONE && before.kind != NUMBERING_LOST)
        before.kind = NUMBERING_BY_INPUT;
    return before;
}

/* After such a step that also leaves each row in its partition. */
static struct numbering after_selection(struct numbering before)
{
    return before.kind == NUMBERING_BY_PARTITION ? before : after_move(before);
}

/* After a step that takes no further column. It is taken not to repeat rows. */
static struct numbering after_opaque_step(struct numbering before, struct token step)
{
    if (before.kind != NUMBERING_NONE && before.kind != NUMBERING_LOST) {
        before.kind = before.has_copies ? NUMBERING_LOST : NUMBERING_BY_POSITION;
        before.origin = step;
    }
    return before;
}

/* Of values that come from either of two inputs. */
static struct numbering united(struct numbering a, struct numbering b)
{
    if (a.kind == NUMBERING_NONE && b.kind == NUMBERING_NONE)
        return unnumbered;
    if (a.kind == NUMBERING_NONE || b.kind == NUMBERING_NONE || b.kind == NUMBERING_LOST ||
        !token_equal(a.origin, b.origin))
        a.kind = NUMBERING_LOST;
    a.is_of_one_partition = false;
    a.has_copies = true;
    a.levels |= b.levels;
    return a;
}

/* ---- levels ---- */

#define NLEVELS_MAX 64

static bool restarts_in_level(struct numbering numbering, int64_t level)
{
    if (numbering.levels)
        return level >= 0 && level < NLEVELS_MAX && (numbering.levels >> level & 1);
    return numbering.kind != NUMBERING_NONE && !numbering.is_of_one_partition;
}

static void add_level(struct numbering *numbering, int64_t level)
{
    numbering->kind = NUMBERING_LOST;
    numbering->levels |= level < NLEVELS_MAX ? (uint64_t)1 << level : 0;
}

static int32_t count_levels(const struct rowset *rows)
{
    return rows->index_fields.nlevels ? rows->index_fields.nlevels : 1;
}

static struct level level_of(const struct rowset *rows, int32_t i)
{
    return rows->index_fields.nlevels
               ? rows->index_fields.levels[i]
               : (struct level){.name = rows->index_fields.name, .type = rows->index_type};
}

static bool are_same_integers(struct level a, struct level b)
{
    return a.type == DK_INT64 && b.type == DK_INT64 &&
           (a.name && b.name ? strcmp(a.name, b.name) == 0 : a.name == b.name);
}

/* A function that adds or drops levels is taken to keep those that have the same name and type
 * after it. Returns whether it keeps any integers. */
static bool keeps_levels(struct numberings *all, const struct rowset *rows, struct numbering *out)
{
    struct numbering before = numbering_of_index(all, rows->left);
    bool keeps_any = false;
    *out = unnumbered;
    for (int32_t i = 0; i < count_levels(rows); i++)
        for (int32_t k = 0; k < count_levels(rows->left); k++) {
            if (!are_same_integers(level_of(rows, i), level_of(rows->left, k)))
                continue;
            keeps_any = true;
            if (restarts_in_level(before, k))
                add_level(out, i);
        }
    if (!rows->index_fields.nlevels)
        out->levels = 0;
    return keeps_any;
}

/* Adds the levels of `key` behind the `nlevels` that `found` describes, and returns their sum. */
static int64_t append_levels(struct numberings *all, const struct col *key, int64_t nlevels,
                             struct numbering *found)
{
    for (int32_t i = 0; i < key->ninputs; i++) {
        if (key->function->id == FUNCTION_ROW_KEY_CONCAT)
            nlevels = append_levels(all, key->inputs[i], nlevels, found);
        else if (restarts_in_level(numbering_of_column(all, key->inputs[i]), 0))
            add_level(found, nlevels++);
        else
            nlevels++;
    }
    return nlevels;
}

static struct numbering of_row_key(struct numberings *all, const struct col *key)
{
    struct numbering found = unnumbered;
    append_levels(all, key, 0, &found);
    return found;
}

static struct numbering of_row_key_part(struct numberings *all, const struct col *call)
{
    const struct col *part = call->inputs[1];
    bool restarts = part->kind == COL_LITERAL && part->type == DK_INT64 &&
                    restarts_in_level(numbering_of_column(all, call->inputs[0]),
                                      view_int(&part->literal->view, 0));
    return restarts ? (struct numbering){.kind = NUMBERING_LOST} : unnumbered;
}

/* ---- indexes ---- */

static struct numbering of_source(const struct rowset *rows)
{
    const struct source *source = rows->source;
    struct numbering persisted = persisted_numbering(source);
    if (persisted.kind == NUMBERING_BY_POSITION)
        persisted.origin = rows->node.token;
    if (persisted.kind != NUMBERING_NONE)
        return persisted;
    /* pandas reads the same duplicates, so it has no other rows to give. */
    if (source->type->labels_repeat && source->type->labels_repeat(source))
        return (struct numbering){.kind = NUMBERING_LOST};
    bool restarts =
        rows->numbered || (source->type->labels_restart && source->type->labels_restart(source));
    return restarts ? begun_at(rows) : unnumbered;
}

static bool has_unnamed_integers(const struct rowset *rows)
{
    return rows->index_type == DK_INT64 && !rows->index_fields.name;
}

/* A function is taken to keep an index that has the same name and type after it. */
static struct numbering of_function_results(struct numberings *all, const struct rowset *rows)
{
    struct numbering kept;
    if (rows->index_fields.nlevels || rows->left->index_fields.nlevels) {
        if (keeps_levels(all, rows, &kept) && !map_loads_items(rows))
            return kept;
        if (rows->index_fields.nlevels)
            return unnumbered;
    }
    if (map_loads_items(rows) || !has_unnamed_integers(rows->left)) {
        if (has_unnamed_integers(rows))
            return example_has_other_index(rows) ? unnumbered : begun_at(rows);
        if (!token_equal(index_fields_token(rows->index_fields),
                         index_fields_token(rows->left->index_fields)))
            return unnumbered;
    } else if (!has_unnamed_integers(rows)) {
        return unnumbered;
    }
    struct numbering before = numbering_of_index(all, rows->left);
    return before.kind == NUMBERING_BY_PARTITION ? before
                                                 : after_opaque_step(before, rows->node.token);
}

bool operator_keeps_index_of(const struct regroup *regroup, int32_t input)
{
    if (regroup->operator->kind == OPERATOR_JOIN)
        return regroup->join.labels == (input ? LABELS_RIGHT : LABELS_LEFT);
    return !input || regroup->operator->kind == OPERATOR_CONCAT;
}

static struct numbering of_input_indexes(struct numberings *all, const struct regroup *regroup)
{
    struct numbering found = unnumbered;
    bool is_first = true;
    for (int32_t i = 0; i < regroup->ninputs; i++) {
        if (!operator_keeps_index_of(regroup, i))
            continue;
        struct numbering own = numbering_of_index(all, regroup->inputs[i]->rows);
        found = is_first ? own : united(found, own);
        is_first = false;
    }
    return found;
}

static bool reads_one_partition(const struct rowset *rows)
{
    const struct regroup *regroup = rows->regroup;
    if (regroup->operator->kind == OPERATOR_LIMIT)
        return regroup->limit.npartitions == 1;
    return regroup->operator->listing == LISTS_EACH && rows->npartitions == 1;
}

/* A join has the partitions of its probe side, whatever plan the optimizer chooses. */
static bool stays_in_partition(const struct rowset *rows)
{
    const struct regroup *regroup = rows->regroup;
    if (regroup->operator->kind != OPERATOR_JOIN)
        return regroup->operator->stays_in_partition;
    struct join join = join_of(regroup);
    return !join.is_shuffled && operator_keeps_index_of(regroup, join.probe) &&
           regroup->inputs[join.probe]->rows->npartitions == rows->npartitions;
}

static struct numbering of_operator(struct numberings *all, const struct rowset *rows)
{
    const struct regroup *regroup = rows->regroup;
    const struct row_operator *step = regroup->operator;
    if (shows_row_numbers(rows))
        return shown_numbering(rows);
    if (step->sets_index && regroup->nkeys) {
        struct numbering of_key = numbering_of_column(all, regroup->inputs[0]->columns[0]);
        return rows->is_beside ? after_selection(of_key) : after_move(of_key);
    }
    if (rows->is_beside)
        return after_selection(numbering_of_index(all, rows->left));
    bool is_unrelated = !operator_passes_columns(step) && step->needs_all;
    if (is_unrelated || (step->numbers_rows && step->numbers_rows(regroup)) ||
        (step->kind == OPERATOR_CONCAT && regroup->concat.has_index_column))
        return unnumbered;
    struct numbering before = of_input_indexes(all, regroup);
    if (!operator_passes_columns(step))
        return after_opaque_step(before, rows->node.token);
    if (before.kind == NUMBERING_BY_PARTITION && step->listing == LISTS_EACH && rows->table)
        return unnumbered; /* divisions that the user has given say that no value restarts */
    before.is_of_one_partition |=
        before.kind == NUMBERING_BY_PARTITION && reads_one_partition(rows);
    before.has_copies |= step->repeats_rows || step->kind == OPERATOR_JOIN;
    return stays_in_partition(rows) ? after_selection(before) : after_move(before);
}

static struct numbering find_of_index(struct numberings *all, const struct rowset *rows)
{
    switch (rows->kind) {
    case ROWS_SOURCE:
        return of_source(rows);
    case ROWS_FILTER:
        return after_selection(numbering_of_index(all, rows->left));
    case ROWS_MAP:
        return rows->is_beside ? after_selection(numbering_of_index(all, rows->left))
                               : of_function_results(all, rows);
    case ROWS_REGROUPED:
        return of_operator(all, rows);
    default:
        return unnumbered;
    }
}

struct numbering numbering_of_index(struct numberings *all, const struct rowset *rows)
{
    if ((rows->index_type != DK_INT64 && !rows->index_fields.nlevels) || all->has_failed)
        return unnumbered;
    const struct numbering *known = node_map_get(&all->known, rows, 0);
    return known ? *known : remember(all, rows, find_of_index(all, rows));
}

dk_status numbering_of_results(struct memory *memory, const struct rowset *rows,
                               int32_t npartitions, struct numbering *out)
{
    struct numberings all;
    numberings_init(&all, memory);
    *out = numbering_of_index(&all, rows);
    if (out->kind != NUMBERING_BY_PARTITION || npartitions != rows->npartitions)
        *out = after_opaque_step(*out, token_none());
    dk_status status = all.has_failed ? DK_ENOMEM : DK_OK;
    numberings_deinit(&all);
    return status;
}

/* ---- columns ---- */

static struct numbering of_output(struct numberings *all, const struct col *column)
{
    const struct regroup *regroup = column->rows->regroup;
    struct numbering found = unnumbered;
    bool is_first = true;
    for (int32_t i = 0; operator_passes_columns(regroup->operator) && i < regroup->ninputs; i++) {
        const struct col *input = origin_in_input(regroup, column->number, i);
        if (!input)
            continue;
        struct numbering own = numbering_of_column(all, input);
        found = is_first ? own : united(found, own);
        is_first = false;
    }
    return after_move(found);
}

/* Whether each value of the result is that of its first input, or missing. */
static bool keeps_values(const struct col *call)
{
    const struct col *last = call->inputs[call->ninputs - 1];
    if (call->function->id == FUNCTION_WHERE || call->function->id == FUNCTION_MASK)
        return call->ninputs == 2 || (last->kind == COL_LITERAL && last->nulls >= NULLS_LIKELY);
    return call->function->id == FUNCTION_ASTYPE && type_plain(call->type) != DK_TEXT;
}

/* Such as `index // 5`, which still says where a row is in its partition. */
static bool shifts_or_bins(const struct col *call)
{
    enum function_id id = call->function->id;
    bool is_arithmetic =
        id == FUNCTION_ADD || id == FUNCTION_SUB || id == FUNCTION_FLOORDIV || id == FUNCTION_MOD;
    return is_arithmetic && call->inputs[1]->kind == COL_LITERAL;
}

static struct numbering of_call(struct numberings *all, const struct col *call)
{
    if (call->function->id == FUNCTION_ROW_KEY_PART)
        return of_row_key_part(all, call);
    if (call->function->id == FUNCTION_ROW_KEY_CONCAT || call->function->joins_keys)
        return of_row_key(all, call);
    if (shifts_or_bins(call) && restarts_in_level(numbering_of_column(all, call->inputs[0]), 0))
        return (struct numbering){.kind = NUMBERING_LOST};
    return keeps_values(call) ? after_move(numbering_of_column(all, call->inputs[0])) : unnumbered;
}

static bool picks_one_value(enum agg agg)
{
    return agg == AGG_FIRST || agg == AGG_LAST || agg == AGG_MIN || agg == AGG_MAX;
}

static struct numbering find_of_column(struct numberings *all, const struct col *column)
{
    switch (column->kind) {
    case COL_INDEX:
        return numbering_of_index(all, column->rows);
    case COL_TAKE:
    case COL_CARRIED:
        return after_move(numbering_of_column(all, column->a));
    case COL_CALL:
        return of_call(all, column);
    case COL_AGGREGATE:
        return picks_one_value((enum agg)column->number)
                   ? after_move(numbering_of_column(all, column->a))
                   : unnumbered;
    case COL_SOURCE:
        return column->rows->regroup ? of_output(all, column) : unnumbered;
    default:
        return unnumbered;
    }
}

struct numbering numbering_of_column(struct numberings *all, const struct col *column)
{
    dk_type type = type_plain(column->type);
    bool may_hold_numbers = type_is_integer(type) || type == DK_FLOAT64 || type == DK_TEXT;
    if (!column->rows || !may_hold_numbers || all->has_failed)
        return unnumbered;
    const struct numbering *known = node_map_get(&all->known, column, 0);
    return known ? *known : remember(all, column, find_of_column(all, column));
}
