/* Gives categorical values the codes of a type's categories. */
#include "column/types/categories.h"

#include "base/error.h"
#include "column/functions/rules.h"
#include "column/functions/categories.h"

static dk_status recode_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_CATEGORY;
    if (use->inputs[0].type == DK_CATEGORY && use->inputs[1].type == DK_TEXT &&
        has_value(&use->inputs[1]))
        return DK_OK;
    return error_set(err, DK_ETYPE, "recode takes a categorical column and encoded categories");
}

static dk_status prepare_categories(struct memory *memory, const struct column_function *function,
                                    const struct view *const *inputs, int32_t ninputs, void **state,
                                    dk_error *err)
{
    (void)function, (void)ninputs;
    struct logical_type type = {.parameters = word_at(inputs[1], 0)};
    dk_status status = categories_decode(memory, &type);
    if (status == DK_EPARSE)
        return error_set(err, status, "recode: the categories are malformed");
    *state = type.categories;
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status recode(const void *state, const struct view *in, struct vec *out, dk_error *err)
{
    struct column *categories = (struct column *)(uintptr_t)state; /* only its count changes */
    return categories_recode(categories, in, out) == DK_OK ? DK_OK : error_nomem(err);
}

static void release_categories(void *state)
{
    column_unref(state);
}

static const struct prepared_kernel recoding = {prepare_categories, recode, release_categories};

const struct column_function category_functions[] = {
    {.name = "recode",
     .parameters = "categories",
     .help = "The same values with the codes of other categories.",
     .least = 2,
     .most = 2,
     .nulls = NULLS_UNCHANGED,
     .rule = recode_rule,
     .kernel = function_run_unprepared,
     .prepared = &recoding},
    {0},
};
