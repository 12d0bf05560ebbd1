#include "frame/expr/lineage.h"

#include <string.h>

#include <cdask/partitions.h>

#include "frame/expr/build.h"
#include "frame/expr/nulls.h"
#include "frame/expr/origins.h"
#include "frame/ops/join/join.h"

/* ---- None ---- */

static bool output_has_none(const struct col *column, const struct regroup *regroup)
{
    bool has_none = false;
    for (int32_t i = 0; i < regroup->ninputs; i++) {
        const struct col *input = origin_in_input(regroup, column->number, i);
        if (input && !input->has_none && input->nulls >= NULLS_LIKELY)
            return false; /* a column has one kind of missing string, and these are NaN */
        has_none |= input && input->has_none;
    }
    return has_none;
}

bool lineage_has_none(const struct col *column)
{
    if (column->type != DK_TEXT || column->mark)
        return column->type == DK_TEXT && column->mark == LINEAGE_NONE;
    if (column->kind == COL_SOURCE)
        return column->rows && column->rows->regroup &&
               output_has_none(column, column->rows->regroup);
    if (column->kind == COL_CALL)
        return function_is_choice(column->function) && column->inputs[0]->has_none &&
               (!column->function->fills || column->inputs[1]->kind == COL_LITERAL ||
                column->inputs[1]->has_none);
    return column->a && column->a->has_none;
}

/* ---- witnesses of removed nulls ---- */

/* Expressions share nodes, so an unlimited search could take exponential time. */
#define VISITS_MAX    1024
#define WITNESSES_MAX 8
/* A witness may read this many rows that the computation would not need otherwise. */
#define CHEAP_ROWS_MAX 1000000

/* Which rows of an earlier column are computed for a partition of the one that is asked about. */
enum reach { REACH_PAIRED, REACH_WHOLE, REACH_OTHER };

struct witness {
    const struct col *column; /* NULL: none */
    enum reach reach;
};

/* The steps between the column that is asked about and an earlier one. */
struct path {
    enum reach reach;
    struct witness before_any;  /* of the earliest step that may remove nulls */
    struct witness before_fill; /* of the earliest that is meant to, as fillna() or dropna() */
};

struct search {
    struct witness witnesses[WITNESSES_MAX];
    int32_t nwitnesses;
    int32_t nvisits;
    bool expects_nulls; /* a source is known to have some, or a step such as a join adds them */
    bool removes_expected;
    bool is_unwitnessed;
};

static bool may_be_floats(const struct col *column)
{
    return column && column->type == type_plain(column->type) && type_is_integer(column->type) &&
           column->nulls >= NULLS_UNSEEN && column->mark != LINEAGE_CAST;
}

static void add_witness(struct search *search, struct witness witness)
{
    if (!witness.column || !witness.column->rows || witness.reach == REACH_OTHER)
        return;
    for (int32_t i = 0; i < search->nwitnesses; i++)
        if (search->witnesses[i].column == witness.column)
            return;
    if (search->nwitnesses < WITNESSES_MAX)
        search->witnesses[search->nwitnesses++] = witness;
}

/* Whether all its rows may be computed only for a witness. No task function may get them. */
static bool is_cheap(const struct col *column)
{
    return column && column->rows && column->rows->nrows <= CHEAP_ROWS_MAX &&
           !column->node.depths[DK_STEP_MAP - 1];
}

static struct witness widened_if_cheap(struct witness witness)
{
    if (witness.reach == REACH_OTHER && is_cheap(witness.column))
        witness.reach = REACH_WHOLE;
    return witness;
}

/* How likely a step is to add nulls. */
enum origin {
    ORIGIN_RARE,     /* as a file: only a step that is meant to remove them is worth a witness */
    ORIGIN_POSSIBLE, /* as a lookup: any step is, and without a witness there are none */
    ORIGIN_EXPECTED  /* as a left join: without a witness they are taken for granted */
};

static void add_origin(struct search *search, struct path path, enum origin origin)
{
    struct witness witness =
        origin == ORIGIN_RARE ? path.before_fill : widened_if_cheap(path.before_any);
    add_witness(search, witness);
    search->expects_nulls |= origin == ORIGIN_EXPECTED;
    if (origin == ORIGIN_EXPECTED && witness.column) {
        search->removes_expected = true;
        search->is_unwitnessed |= witness.reach == REACH_OTHER;
    }
}

static struct path through_removal(struct path path, const struct col *input, bool is_meant)
{
    path.before_any = (struct witness){input, path.reach};
    if (is_meant)
        path.before_fill = path.before_any;
    return path;
}

static bool tests_nulls(const struct col *condition, const struct col *column, int32_t *nvisits)
{
    while (condition->kind == COL_TAKE)
        condition = condition->a;
    if (condition->kind != COL_CALL || ++*nvisits > VISITS_MAX)
        return false;
    if (function_is_null_test(condition->function))
        return condition->inputs[0]->origin == column->origin;
    for (int32_t i = 0; i < condition->ninputs; i++)
        if (tests_nulls(condition->inputs[i], column, nvisits))
            return true;
    return false;
}

static void search_column(struct search *search, const struct col *column, struct path path);

/* NULL: the column is no result of a task function, or that gets fewer columns. */
static const struct col *argument_at(const struct col *result)
{
    const struct call *call =
        result->kind == COL_SOURCE && result->rows ? result->rows->call : NULL;
    return call && result->number < call->lazy[0]->ncolumns ? call->lazy[0]->columns[result->number]
                                                            : NULL;
}

static void search_source(struct search *search, const struct col *column, struct path path)
{
    const struct source *source = column->rows ? column->rows->source : NULL;
    bool are_known = source && column->nulls >= NULLS_LIKELY &&
                     (source->type->file_statistics || source->type->has_sampled_nulls);
    /* Large files get no witness, which would keep filters from skipping row groups. */
    bool is_assumed = column->mark == LINEAGE_REMOVED_NULLS ||
                      (are_known && path.before_any.column && !is_cheap(path.before_any.column));
    if (is_assumed)
        search->expects_nulls = search->removes_expected = search->is_unwitnessed = true;
    else
        add_origin(search, path,
                   are_known || (source && column->mark) ? ORIGIN_EXPECTED : ORIGIN_RARE);
}

static void search_call(struct search *search, const struct col *call, struct path path)
{
    const struct column_function *function = call->function;
    bool may_fill =
        function->takes_list || (function_is_choice(function) && function->id != FUNCTION_CLIP);
    bool adds_nulls = function->nulls == NULLS_WITHOUT_OTHER && call->ninputs < function->most;
    bool inherits_nulls = false, converts_nulls = false;
    int32_t end = function->nulls == NULLS_OF_FIRST ? 1 : call->ninputs;
    for (int32_t i = function->nulls == NULLS_OF_LAST ? end - 1 : 0; i < end; i++) {
        const struct col *input = call->inputs[i];
        if (input->kind == COL_LITERAL) {
            adds_nulls |= input->nulls >= NULLS_LIKELY && !function->takes_list;
            continue;
        }
        inherits_nulls |= type_is_integer(type_plain(input->type)) && input->nulls >= call->nulls;
        converts_nulls |= !type_is_integer(type_plain(input->type)) && input->nulls >= NULLS_LIKELY;
        search_column(search, input,
                      may_fill ? through_removal(path, input, function->fills) : path);
    }
    if (adds_nulls)
        add_origin(search, path, ORIGIN_EXPECTED);
    else if (!inherits_nulls || function->takes_list)
        add_origin(search, path, converts_nulls ? ORIGIN_POSSIBLE : ORIGIN_RARE);
}

static enum reach reach_of_input(const struct rowset *rows, int32_t input, enum reach reach)
{
    const struct regroup *regroup = rows->regroup;
    const struct row_operator *step = regroup->operator;
    int32_t npartitions = regroup->inputs[input]->rows->npartitions;
    if ((step->listing != LISTS_NONE && npartitions > 1) || step->kind == OPERATOR_LIMIT)
        return REACH_OTHER;
    if (reach == REACH_PAIRED && npartitions == rows->npartitions &&
        (npartitions == 1 || !step->needs_all))
        return REACH_PAIRED;
    bool is_broadcast = step->kind == OPERATOR_JOIN && !join_of(regroup).has_ranges &&
                        input != join_of(regroup).probe;
    bool needs_all = step->needs_all || is_broadcast || rows->npartitions == 1 ||
                     (step->kind != OPERATOR_CONCAT && npartitions == 1);
    return needs_all || reach == REACH_WHOLE ? REACH_WHOLE : REACH_OTHER;
}

/* A shuffle removes nulls, too: it may move them all to other partitions. */
static void search_output(struct search *search, const struct col *column, struct path path)
{
    const struct regroup *regroup = column->rows->regroup;
    const struct row_operator *step = regroup->operator;
    bool keeps_nulls = step->repartitions || step->kind == OPERATOR_CONCAT ||
                       step->kind == OPERATOR_RESET_INDEX || step->listing != LISTS_NONE;
    bool adds_nulls = nulls_are_added(column);
    if (adds_nulls || !operator_passes_columns(step))
        add_origin(search, path, adds_nulls ? ORIGIN_EXPECTED : ORIGIN_RARE);
    for (int32_t i = 0; i < regroup->ninputs; i++) {
        const struct col *input = origin_in_input(regroup, column->number, i);
        struct path own = path;
        own.reach = reach_of_input(column->rows, i, path.reach);
        search_column(search, input, keeps_nulls ? own : through_removal(own, input, false));
    }
}

static void search_column(struct search *search, const struct col *column, struct path path)
{
    if (!may_be_floats(column) || ++search->nvisits > VISITS_MAX)
        return;
    if (column->mark == LINEAGE_EXPECTS_NULLS)
        add_origin(search, path, ORIGIN_POSSIBLE);
    if (column->mark == LINEAGE_PASSED) {
        add_origin(search, path, ORIGIN_RARE);
        search_column(search, argument_at(column),
                      through_removal(path, argument_at(column), true));
    } else if (column->kind == COL_SOURCE) {
        (column->rows && column->rows->regroup ? search_output : search_source)(search, column,
                                                                                path);
    } else if (column->kind == COL_LITERAL) {
        add_origin(search, path, ORIGIN_EXPECTED);
    } else if (column->kind == COL_CALL) {
        search_call(search, column, path);
    } else if (column->kind == COL_TAKE) {
        int32_t nvisits = 0;
        bool is_meant = tests_nulls(column->rows->column, column->a, &nvisits);
        search_column(search, column->a, through_removal(path, column->a, is_meant));
    } else if (column->kind == COL_AGGREGATE || column->kind == COL_ALIGNED) {
        if (column->kind == COL_ALIGNED)
            add_origin(search, path, ORIGIN_EXPECTED);
        path.reach = REACH_WHOLE;
        search_column(search, column->a, through_removal(path, column->a, false));
    } else {
        search_column(search, column->a, path);
    }
}

static struct search search_from(const struct col *column)
{
    struct search search = {.nwitnesses = 0};
    search_column(&search, column, (struct path){.reach = REACH_PAIRED});
    return search;
}

enum lineage_mark lineage_of_results(const struct col *persisted)
{
    if (lineage_has_none(persisted))
        return LINEAGE_NONE;
    struct search search = search_from(persisted);
    if (search.removes_expected)
        return LINEAGE_REMOVED_NULLS;
    return search.expects_nulls ? LINEAGE_EXPECTS_NULLS : LINEAGE_UNMARKED;
}

/* ---- calls ---- */

/* A mark makes another node, so a column gets one only if that changes an answer. */
static bool needs_mark(const struct col *column, enum lineage_mark mark)
{
    if (mark == LINEAGE_NONE)
        return column->type == DK_TEXT && !column->has_none;
    if (mark == LINEAGE_EXPECTS_NULLS)
        return !column->mark && column->type == DK_INT64 && column->rows &&
               (column->kind != COL_SOURCE || column->rows->kind != ROWS_SOURCE);
    if (mark == LINEAGE_PASSED)
        return may_be_floats(column) && may_be_floats(argument_at(column));
    struct search search = search_from(column);
    return column->has_none || search.nwitnesses || search.removes_expected;
}

const struct col *lineage_marked(dk_context *dk, const struct col *column, enum lineage_mark mark)
{
    if (!needs_mark(column, mark))
        return column;
    struct col wanted = *column;
    wanted.node = (struct node){0};
    wanted.mark = mark;
    if (column->literal)
        column_ref(column->literal);
    return col_intern(dk->expressions, &wanted);
}

static dk_frame marked_frame(dk_frame x, enum lineage_mark mark)
{
    struct dk_expression wanted = *x.expression;
    struct columns out;
    bool has_all = columns_init(&out, x.dk->memory, wanted.ncolumns) == DK_OK, is_same = true;
    for (int32_t i = 0; has_all && i < wanted.ncolumns; i++) {
        out.columns[i] = lineage_marked(x.dk, wanted.columns[i], mark);
        has_all = out.columns[i];
        is_same &= out.columns[i] == wanted.columns[i];
    }
    dk_frame made = has_all ? x : frame_nomem(x.dk);
    if (has_all && !is_same)
        made =
            frame_new(x.dk, wanted.shape, wanted.rows, wanted.ncolumns, wanted.names, out.columns);
    columns_deinit(&out);
    return made;
}

static dk_frame without_columns(dk_frame x)
{
    const struct dk_expression *all = x.expression;
    return frame_new(x.dk, SHAPE_FRAME, all->rows, 0, all->names, all->columns);
}

static dk_frame columns_with_none(dk_frame x)
{
    const struct dk_expression *all = x.expression;
    struct columns out;
    dk_frame made = frame_nomem(x.dk);
    if (columns_init(&out, x.dk->memory, all->ncolumns) == DK_OK) {
        for (int32_t i = 0; i < all->ncolumns; i++) {
            out.names[out.count] = all->names[i];
            out.columns[out.count] = all->columns[i];
            out.count += all->columns[i]->has_none;
        }
        made = frame_new(x.dk, out.count ? all->shape : SHAPE_FRAME, all->rows, out.count,
                         out.names, out.columns);
    }
    columns_deinit(&out);
    return made;
}

/* Such an operand has one value, and not one for each of its rows. */
static bool is_scalar_operand(const struct col *column)
{
    while (column->kind == COL_CALL && column->ninputs == 1)
        column = column->inputs[0];
    return column->kind == COL_SCALAR;
}

static dk_frame nulls_of_witness(dk_frame series, enum reach reach, int64_t number)
{
    struct search search = search_from(series.expression->columns[0]);
    for (int32_t i = 0; i < search.nwitnesses; i++) {
        const struct col *column = search.witnesses[i].column;
        if (search.witnesses[i].reach != reach || column->rows->is_reduced ||
            is_scalar_operand(column) || number--)
            continue;
        dk_frame witness = frame_series(series.dk, column->rows, NULL, column);
        return call_function("isna", &witness, 1);
    }
    return without_columns(series);
}

static bool is_integer_literal(dk_frame x)
{
    return x.expression->shape == SHAPE_LITERAL && x.expression->columns[0]->kind == COL_LITERAL &&
           x.expression->columns[0]->type == DK_INT64;
}

dk_frame lineage_call(const char *name, const dk_frame *inputs, size_t ninputs)
{
    for (size_t i = 0; i < ninputs; i++)
        if (inputs[i].expression->error)
            return inputs[i];
    dk_frame x = inputs[0];
    enum shape shape = x.expression->shape;
    bool has_rows = shape == SHAPE_FRAME || shape == SHAPE_SERIES;
    if ((has_rows || shape == SHAPE_LITERAL) && strcmp(name, "set_none") == 0)
        return marked_frame(x, LINEAGE_NONE);
    if (has_rows && strcmp(name, "set_passed") == 0)
        return marked_frame(x, LINEAGE_PASSED);
    if (has_rows && strcmp(name, "set_nulls") == 0)
        return marked_frame(x, LINEAGE_EXPECTS_NULLS);
    if (has_rows && strcmp(name, "set_cast") == 0)
        return marked_frame(x, LINEAGE_CAST);
    if ((has_rows || shape == SHAPE_SCALAR) && strcmp(name, "with_none") == 0)
        return columns_with_none(x);
    if (shape == SHAPE_SERIES && strcmp(name, "unwitnessed") == 0)
        return search_from(x.expression->columns[0]).is_unwitnessed ? x : without_columns(x);
    bool is_paired = strcmp(name, "paired_witness") == 0;
    if (shape == SHAPE_SERIES && ninputs == 2 && is_integer_literal(inputs[1]) &&
        (is_paired || strcmp(name, "whole_witness") == 0))
        return nulls_of_witness(x, is_paired ? REACH_PAIRED : REACH_WHOLE,
                                view_int(&inputs[1].expression->columns[0]->literal->view, 0));
    return frame_fail(x.dk, DK_EINVAL,
                      "there is no function '" LINEAGE_PREFIX "%s' of these inputs", name);
}
