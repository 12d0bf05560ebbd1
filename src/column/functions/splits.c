/* Single parts of split strings, for which no lists are built. `op` is the side at which the
 * splitting begins. */
#include "column/functions/text.h"

#include "base/error.h"
#include "column/kernels/strings/text.h"

static dk_status check_split(struct function_use *use, const char *kinds, dk_type result,
                             dk_error *err)
{
    DK_TRY(text_call_check(use, kinds, result, err));
    struct literals given = literals_of_rule(use);
    if (literal_string(&given, 1, " ").nbytes)
        return DK_OK;
    return error_set(err, DK_ENOTSUP, "%s: the separator must be a non-empty string",
                     use->function->name);
}

/* The separator is input 1, and the number of splits input `n`. */
static struct text_cut cut_of(const struct column_function *function, const struct literals *given,
                              int n, struct word *separator)
{
    int64_t limit = literal_number(given, n, 0);
    *separator = literal_string(given, 1, "");
    return (struct text_cut){.separator = given->views[1] ? separator : NULL,
                             .limit = limit > 0 ? limit : INT64_MAX,
                             .from_end = function->op == SIDE_RIGHT};
}

static dk_status part_rule(struct function_use *use, dk_error *err)
{
    return check_split(use, "SiI", DK_TEXT, err);
}

static dk_status part_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    struct word separator;
    struct literals given = literals_of_kernel(inputs, ninputs);
    struct text_cut cut = cut_of(function, &given, 3, &separator);
    cut.part = literal_number(&given, 2, 0);
    return text_part_apply(inputs[0], &cut, out, err);
}

static dk_status count_rule(struct function_use *use, dk_error *err)
{
    return check_split(use, "SI", DK_INT64, err);
}

static dk_status count_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    struct word separator;
    struct literals given = literals_of_kernel(inputs, ninputs);
    struct text_cut cut = cut_of(function, &given, 2, &separator);
    return text_count_parts_apply(inputs[0], &cut, out, err);
}

static dk_status partition_rule(struct function_use *use, dk_error *err)
{
    DK_TRY(check_split(use, "si", DK_TEXT, err));
    if ((uint64_t)view_int(use->inputs[2].value, 0) < 3)
        return DK_OK;
    return error_set(err, DK_EINVAL, "%s: part must be 0, 1 or 2", use->function->name);
}

static dk_status partition_kernel(const struct column_function *function,
                                  const struct view *const *inputs, int32_t ninputs,
                                  struct vec *out, dk_error *err)
{
    struct word separator = word_at(inputs[1], 0);
    struct text_cut cut = {&separator, view_int(inputs[2], 0), 1, function->op == SIDE_RIGHT};
    (void)ninputs;
    return text_partition_apply(inputs[0], &cut, out, err);
}

const struct column_function split_functions[] = {
    TEXT_FUNCTION("part", part, SIDE_LEFT, 3, 4, "pat part n",
                  "The part number `part` of the string, split at `pat` or at whitespace."),
    TEXT_FUNCTION("rpart", part, SIDE_RIGHT, 3, 4, "pat part n", "The same, split from the end."),
    TEXT_FUNCTION("count_parts", count, SIDE_LEFT, 1, 3, "pat n", "The number of such parts."),
    TEXT_FUNCTION("partition", partition, SIDE_LEFT, 3, 3, "sep part",
                  "The part before the first `sep` (0), that separator (1), or the rest (2)."),
    TEXT_FUNCTION("rpartition", partition, SIDE_RIGHT, 3, 3, "sep part",
                  "The same for the last `sep`."),
    {0},
};
