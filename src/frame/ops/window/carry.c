/* Functions whose values depend on rows before or behind: sums so far, filled and shifted values.
 * Each partition is computed on its own, with a few rows that are handed on from its neighbour. */
#include <inttypes.h>

#include <cdask/series.h>

#include "frame/expr/build.h"
#include "frame/ops/window/carry.h"
#include "frame/ops/window/by_group.h"
#include "frame/ops/cast.h"
#include "frame/ops/operator.h"
#include "column/nullable.h"
#include "frame/expr/unset.h"
#include "frame/ops/named_errors.h"
#include "frame/expr/origins.h"

/* ---- tasks ---- */

/* No other column can fail. */
static struct origin_names names_of_summed_durations(const struct regroup_job *job)
{
    const struct regroup *regroup = job->regroup;
    struct origin_names names = {0};
    for (int32_t i = 0; regroup->numbers[0] == CUM_SUM && i < job->ncolumns; i++) {
        const struct col *input = origin_in_input(regroup, job->columns[i], 0);
        if (input && type_base(input->type) == DK_DURATION)
            origin_names_add(&names, input);
    }
    return names;
}

dk_status add_window_task(struct regroup_job *job, const char *part, int32_t i,
                          const char *function, const dk_task_id *carry, dk_task_id *out)
{
    DK_TRY(regroup_push(job, dk_value_int(job->regroup->numbers[0])));
    DK_TRY(regroup_push(job, dk_value_int(job->regroup->numbers[1])));
    DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
    if (carry)
        DK_TRY(regroup_push(job, dk_value_task(*carry)));
    return regroup_add_named(job, part, i, function, names_of_summed_durations(job), out);
}

dk_status emit_with_carries(struct regroup_job *job, const char *compute, const char *hand_on)
{
    int32_t n = job->rows->npartitions;
    bool is_backward = job->regroup->numbers[1] < 0;
    dk_task_id carry = {0}, next = {0};
    for (int32_t k = 0; k < n; k++, carry = next) {
        int32_t i = is_backward ? n - 1 - k : k;
        const dk_task_id *given = k ? &carry : NULL;
        DK_TRY(add_window_task(job, "rows", i, compute, given, &job->out[i]));
        if (k + 1 < n)
            DK_TRY(add_window_task(job, "carry", i, hand_on, given, &next));
    }
    return DK_OK;
}

static dk_status emit_carried(struct regroup_job *job)
{
    return emit_with_carries(job, "frame.carried", "frame.carry");
}

static void explain_carried(const struct regroup *regroup, struct text *text)
{
    int64_t kind = regroup->numbers[0], amount = regroup->numbers[1];
    if (kind < CUM_COUNT_OF)
        text_printf(text, ": %s", cumulation_name((enum cumulation)kind));
    else if (kind == CARRY_SHIFT)
        text_printf(text, ": shift by %" PRId64, amount);
    else
        text_puts(text, amount < 0 ? ": bfill" : ": ffill");
}

static const struct row_operator carry_operator = {
    .name = "window",
    .follows_partitions = true,
    .emit = emit_carried,
    .explain = explain_carried,
};

/* ---- frames ---- */

/* The columns of a groupby as a frame or series, and its key; `x` itself if it is none. */
static dk_frame take_key(dk_frame x, const struct col **key)
{
    const struct dk_expression *expression = x.expression;
    *key = expression->shape == SHAPE_GROUPBY ? expression->key : NULL;
    if (expression->error || !*key)
        return x;
    return frame_new(x.dk, expression->one_column ? SHAPE_SERIES : SHAPE_FRAME, expression->rows,
                     expression->ncolumns, expression->names, expression->columns);
}

/* `what` says so in errors; with a `key` only rows of the same group are looked at. */
static dk_frame carry(dk_frame x, const struct col *key, const char *what, int64_t kind,
                      int64_t amount)
{
    const struct dk_expression *expression = x.expression;
    if (expression->error)
        return x;
    if (key)
        return carry_in_groups(x, key, kind, amount);
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(x.dk, DK_EINVAL, "%s works on series and frames", what);
    const int64_t numbers[] = {kind, amount};
    struct regroup regroup = {
        .operator= & carry_operator,
        .inputs = &expression,
        .ninputs = 1,
        .numbers = numbers,
        .nnumbers = 2,
    };
    struct rowset wanted = {
        .npartitions = expression->rows->npartitions,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .is_beside = true,
        .left = expression->rows,
        .regroup = &regroup,
    };
    return regroup_frame(x.dk, &wanted, expression);
}

/* ---- sums so far ---- */

static dk_status type_to_cumulate(int32_t how, dk_type in, dk_type *out, dk_error *err)
{
    bool is_date_or_time = type_is_date(in) || type_without_arrow(in) == TIME_OF_DAY_TYPE;
    if (is_date_or_time && (how == CUM_MAX || how == CUM_MIN)) {
        *out = in;
        return DK_OK;
    }
    if (type_is_foreign(in))
        return error_set(err, DK_ETYPE, "dtype '%s' does not support operation '%s'",
                         dk_type_name(in), cumulation_name((enum cumulation)how));
    DK_TRY(cumulation_type((enum cumulation)how, type_plain(in), out, err));
    *out = type_is_nullable(in) ? type_with_na(*out) : *out;
    *out = type_is_arrow(in) ? type_with_arrow(*out) : *out;
    return DK_OK;
}

static dk_frame build_cumulation(dk_frame x, enum cumulation how)
{
    NEED_FRAMES(x);
    const dk_frame given = x;
    const char *name = cumulation_name(how);
    const struct col *key;
    building_begin(x.dk);
    x = take_key(x, &key);
    x = cast_columns(x, name, type_to_cumulate, (int32_t)how);
    return hand_out_from(&given, 1, carry(x, key, name, (int64_t)how, 1));
}

dk_frame dk_cumsum(dk_frame x)
{
    return build_cumulation(x, CUM_SUM);
}

dk_frame dk_cumprod(dk_frame x)
{
    return build_cumulation(x, CUM_PROD);
}

dk_frame dk_cummax(dk_frame x)
{
    return build_cumulation(x, CUM_MAX);
}

dk_frame dk_cummin(dk_frame x)
{
    return build_cumulation(x, CUM_MIN);
}

/* ---- missing values ---- */

static dk_frame build_filling(dk_frame x, const char *what, int64_t limit, int sign)
{
    NEED_FRAMES(x);
    const dk_frame given = x;
    const struct col *key;
    building_begin(x.dk);
    x = take_key(x, &key);
    if (!x.expression->error && limit < 0)
        x = frame_fail(x.dk, DK_EINVAL, "%s: the limit is %" PRId64 ", and must be greater than 0",
                       what, limit);
    return hand_out_from(&given, 1,
                         carry(x, key, what, CARRY_FILL, sign * (limit ? limit : INT64_MAX)));
}

dk_frame dk_ffill(dk_frame x, int64_t limit)
{
    return build_filling(x, "ffill", limit, 1);
}

dk_frame dk_bfill(dk_frame x, int64_t limit)
{
    return build_filling(x, "bfill", limit, -1);
}

/* ---- values of other rows ---- */

static dk_frame shift_by(dk_frame x, const struct col *key, int64_t periods, const char *what)
{
    if (x.expression->error || periods == 0)
        return x;
    if (periods == INT64_MIN)
        return frame_fail(x.dk, DK_EINVAL, "%s: %" PRId64 " periods are too many", what, periods);
    return carry(x, key, what, CARRY_SHIFT, periods);
}

/* Integers have no missing value in pandas. */
static dk_status type_to_shift(int32_t how, dk_type in, dk_type *out, dk_error *err)
{
    (void)how, (void)err;
    *out = type_is_integer(in) ? DK_FLOAT64 : in;
    return DK_OK;
}

dk_frame dk_shift(dk_frame x, int64_t periods)
{
    NEED_FRAMES(x);
    const dk_frame given = x;
    const struct col *key;
    building_begin(x.dk);
    x = take_key(x, &key);
    if (periods)
        x = cast_columns(x, "shift", type_to_shift, 0);
    return hand_out_from(&given, 1, shift_by(x, key, periods, "shift"));
}

/* Integers are subtracted as such: large ones that are close together would be equal as floats. Of
 * one and two bytes they become float32, as in pandas. */
static dk_status type_to_subtract(int32_t how, dk_type in, dk_type *out, dk_error *err)
{
    bool is_nullable = type_is_nullable(in), is_arrow = type_is_arrow(in);
    (void)how;
    if (!type_is_foreign(in))
        in = type_plain(in);
    if (in == DK_BOOL || in == DK_TEXT || in == DK_CATEGORY || type_is_foreign(in))
        return error_set(err, DK_ETYPE, "dtype '%s' does not support operation 'diff'",
                         dk_type_name(in));
    *out = is_nullable ? type_with_na(in) : in;
    *out = is_arrow ? type_with_arrow(*out) : *out;
    if (is_nullable)
        return DK_OK;
    if (in == DK_INT8 || in == DK_INT16)
        *out = DK_FLOAT32;
    else if (in == DK_UINT64)
        *out = DK_FLOAT64;
    else if (type_is_integer(in))
        *out = DK_INT64;
    return DK_OK;
}

/* `difference` is x - before of two int64 series, as floats. Where it may have wrapped around, the
 * result has the difference of floats. */
static dk_frame unwrap_difference(dk_frame difference, dk_frame x, dk_frame before)
{
    dk_frame floats[] = {as_type(x, DK_FLOAT64), as_type(before, DK_FLOAT64)};
    dk_frame estimate = call_function("sub", floats, 2);
    dk_frame sides[] = {call_function("abs", &estimate, 1), float_literal(x.dk, 0x1p62)};
    dk_frame choice[] = {difference, call_function("le", sides, 2), estimate};
    return call_function("where", choice, 3);
}

static dk_frame column_at(dk_frame x, int32_t i)
{
    return frame_series(x.dk, x.expression->rows, NULL, x.expression->columns[i]);
}

/* pandas subtracts floats within groups, and where integers have nulls. Arrow fails on an
 * overflow. */
static dk_frame unwrap_differences(dk_frame made, dk_frame x, dk_frame before, bool is_grouped)
{
    const struct dk_expression *all = made.expression;
    dk_error err = {0};
    struct columns out;
    if (all->error)
        return made;
    dk_status status = columns_init(&out, x.dk->memory, all->ncolumns);
    if (status != DK_OK)
        error_nomem(&err);
    for (int32_t i = 0; status == DK_OK && i < all->ncolumns; i++) {
        const struct col *input = x.expression->columns[i];
        dk_frame column = column_at(made, i);
        if (input->type == DK_INT64 && (is_grouped || input->nulls >= NULLS_UNSEEN))
            column = unwrap_difference(column, column_at(x, i), column_at(before, i));
        else if (type_is_arrow(input->type) && type_is_nullable(input->type) &&
                 type_is_integer(type_plain(input->type)))
            column = call_function("checked_sub",
                                   (dk_frame[]){column_at(x, i), column_at(before, i)}, 2);
        status = frame_check(column, &err);
        if (status == DK_OK)
            out.columns[out.count++] = column.expression->columns[0];
    }
    made = status == DK_OK
               ? frame_new(x.dk, all->shape, all->rows, out.count, all->names, out.columns)
               : frame_error(x.dk, &err);
    columns_deinit(&out);
    return made;
}

dk_frame dk_diff(dk_frame x, int64_t periods)
{
    NEED_FRAMES(x);
    const dk_frame given = x;
    const struct col *key;
    building_begin(x.dk);
    x = take_key(x, &key);
    x = cast_columns(x, "diff", type_to_subtract, 0);
    dk_frame before = shift_by(x, key, periods, "diff");
    dk_frame made = call_function("sub", (dk_frame[]){x, before}, 2);
    made = cast_columns(made, "diff", type_to_shift, 0);
    return hand_out_from(&given, 1, unwrap_differences(made, x, before, key != NULL));
}

static dk_status type_to_divide(int32_t how, dk_type in, dk_type *out, dk_error *err)
{
    if (type_is_foreign(in) || (!type_is_number(type_plain(in)) && type_base(in) != DK_DURATION))
        return error_set(err, DK_ETYPE, "dtype '%s' does not support operation 'pct_change'",
                         dk_type_name(in));
    return type_to_shift(how, in, out, err);
}

dk_frame dk_pct_change(dk_frame x, int64_t periods)
{
    NEED_FRAMES(x);
    const dk_frame given = x;
    const struct col *key;
    building_begin(x.dk);
    x = take_key(x, &key);
    x = cast_columns(x, "pct_change", type_to_divide, 0);
    dk_frame before = shift_by(x, key, periods, "pct_change");
    dk_frame ratio = call_function("div", (dk_frame[]){x, before}, 2);
    return hand_out_from(&given, 1,
                         call_function("sub", (dk_frame[]){ratio, float_literal(x.dk, 1)}, 2));
}
