/* Comparisons. A missing value equals nothing and is neither less nor greater. */
#include "column/functions/rules.h"

#include <string.h>

#include "base/error.h"
#include "column/kernels/temporal/date_text.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/temporal/zone.h"

/* What cannot be read as a timestamp equals none of them, as a missing one does. */
static bool is_nothing(enum binary_op op, const char *text, size_t nbytes)
{
    return op == OP_EQ || op == OP_NE || !nbytes || timestamp_is_missing_word(text, nbytes);
}

/* Clocks of the column's zone show what the text says, unless it tells how far from UTC it is. */
static dk_status settle_zone(struct vec *form, const char *text, size_t nbytes, dk_error *err)
{
    struct zone zone;
    int ahead;
    if (!type_zone(form->type) || date_find_offset(text, nbytes, &ahead))
        return DK_OK;
    struct view view = vec_view(form);
    DK_TRY(zone_read(&zone, type_zone(form->type), err));
    return zone_to_utc(&zone, &view, form->data, err);
}

/* A text that is compared with timestamps is one. */
static dk_status read_timestamp(enum binary_op op, dk_type column, struct function_input *literal,
                                dk_error *err)
{
    const struct view *view = literal->value;
    const char *text = (const char *)view->data + view->offsets[0];
    size_t nbytes = (size_t)(view->offsets[1] - view->offsets[0]);
    struct vec *form = literal->form;
    vec_deinit(form);
    vec_init(form, form->memory, time_type(DK_TIMESTAMP, UNIT_NS, type_zone(column)));
    if (vec_reset(form, 1) != DK_OK)
        return error_nomem(err);
    literal->is_formed = true;
    bool is_date = date_read_alone(text, nbytes, form->data) == DATE_READ,
         has_zone = type_zone(column);
    int ahead;
    if (is_date && (has_zone || !date_find_offset(text, nbytes, &ahead)))
        return settle_zone(form, text, nbytes, err);
    if (is_date && op != OP_EQ && op != OP_NE)
        return error_set(
            err, DK_ETYPE,
            "cannot compare timezone-naive timestamps with '%.*s', which has a UTC offset: remove "
            "the offset, or give the timestamps a time zone with dt.tz_localize()",
            (int)nbytes, text);
    if (!is_nothing(op, text, nbytes))
        return error_set(err, DK_EPARSE, "cannot read '%.*s' as a timestamp (YYYY-MM-DD HH:MM:SS)",
                         (int)nbytes, text);
    memset(form->data, 0, sizeof(int64_t));
    vec_set_null(form, 0);
    return DK_OK;
}

static bool is_text_literal(const struct function_input *input)
{
    return input->form && input->type == DK_TEXT;
}

static dk_status compare_rule(struct function_use *use, dk_error *err)
{
    struct function_input *a = &use->inputs[0], *b = &use->inputs[1];
    enum binary_op op = (enum binary_op)use->function->op;
    use->type = DK_BOOL;
    if (type_base(a->type) == DK_TIMESTAMP && is_text_literal(b))
        return read_timestamp(op, a->type, b, err);
    if (type_base(b->type) == DK_TIMESTAMP && is_text_literal(a))
        return read_timestamp(op, b->type, a, err);
    return binary_rule(use, err);
}

#define COMPARISON(called, written, which, swapped, says)                                          \
    {                                                                                              \
        .name = called, .symbol = written, .id = FUNCTION_##which, .op = OP_##which,               \
        .mirrored = swapped, .fails = FAILS_NEVER, .is_simple_predicate = true, .help = says,      \
        .parameters = "other", .least = 2, .most = 2, .wants_same_columns = true,                  \
        .rule = compare_rule, .kernel = binary_kernel                                              \
    }

const struct column_function comparison_functions[] = {
    COMPARISON("eq", "==", EQ, "eq", "Whether both are equal."),
    COMPARISON("ne", "!=", NE, "ne", "Whether they differ; also where one is missing."),
    COMPARISON("lt", "<", LT, "gt", "Whether the first is less."),
    COMPARISON("le", "<=", LE, "ge", "Whether the first is less or equal."),
    COMPARISON("gt", ">", GT, "lt", "Whether the first is greater."),
    COMPARISON("ge", ">=", GE, "le", "Whether the first is greater or equal."),
    {0},
};
