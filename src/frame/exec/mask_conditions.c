#include "frame/exec/mask_conditions.h"

#include <string.h>

#include "column/kernels/join/key_filter.h"
#include "column/kernels/sort/sort_keys.h"

static struct mask_node operand_of(const struct mask_search *search, const void *call, int32_t i)
{
    return search->describe(search->self, search->input(search->self, call, i));
}

/* Categories equal their stored strings, but have an order of their own. */
static bool suits_categories(struct source_condition test)
{
    return !test.literal || (test.comparison == SOURCE_EQUAL && test.literal->type == DK_TEXT);
}

/* This and the functions below return whether they have added a condition. */
static bool add_test(struct mask_search *search, struct mask_node operand,
                     enum source_comparison comparison, const struct view *literal)
{
    const struct source_condition test = {operand.column, comparison, literal};
    if (!operand.is_column || (operand.is_categorical && !suits_categories(test)))
        return false;
    search->out[search->count++] = test;
    return true;
}

static enum source_comparison comparison_of(enum function_id id, bool is_mirrored)
{
    if (id == FUNCTION_EQ)
        return SOURCE_EQUAL;
    if (id == FUNCTION_LT || id == FUNCTION_GT)
        return (id == FUNCTION_LT) != is_mirrored ? SOURCE_STRICTLY_LESS : SOURCE_STRICTLY_GREATER;
    return (id == FUNCTION_LE) != is_mirrored ? SOURCE_LESS : SOURCE_GREATER;
}

static bool add_comparison(struct mask_search *search, const void *call, enum function_id id)
{
    bool is_mirrored = operand_of(search, call, 0).literal != NULL;
    const struct view *literal = operand_of(search, call, !is_mirrored).literal;
    return literal && literal->nrows == 1 && !view_count_missing(literal) &&
           add_test(search, operand_of(search, call, is_mirrored), comparison_of(id, is_mirrored),
                    literal);
}

static bool add_membership(struct mask_search *search, const void *call)
{
    const struct view *members = operand_of(search, call, 1).literal;
    return members && !view_count_missing(members) && view_ascends(members) &&
           add_test(search, operand_of(search, call, 0), SOURCE_EQUAL, members);
}

/* With na=True, nulls pass too. */
static bool add_prefix(struct mask_search *search, const void *call, int32_t ninputs)
{
    const struct view *prefix = operand_of(search, call, 1).literal;
    if (ninputs > 2) {
        const struct view *na = operand_of(search, call, 2).literal;
        if (!na || (na->type == DK_BOOL && *(const uint8_t *)na->data))
            return false;
    }
    return prefix && prefix->type == DK_TEXT && prefix->nrows == 1 &&
           add_test(search, operand_of(search, call, 0), SOURCE_PREFIX, prefix);
}

/* Statistics describe the values that are not null, so null keys must not pass. */
static bool add_runtime_filter(struct mask_search *search, const void *call)
{
    const struct view *filter = operand_of(search, call, 1).scalar;
    return filter && key_filter_drops_nulls(filter) &&
           add_test(search, operand_of(search, call, 0), SOURCE_AMONG, filter);
}

static bool add_partitions(struct mask_search *search, const void *mask)
{
    const struct view *excluded =
        search->excluded_partitions ? search->excluded_partitions(search->self, mask) : NULL;
    if (excluded)
        search->out[search->count++] =
            (struct source_condition){.comparison = SOURCE_PARTITIONS, .literal = excluded};
    return excluded != NULL;
}

/* One operand of "and" holds by itself, whereas "or" needs both. */
static bool add_operator(struct mask_search *search, const void *call, enum source_comparison how)
{
    int32_t first = search->count++;
    search->out[first] = (struct source_condition){.comparison = how};
    /* Chains nest to the left, and would use up the room with their operators. */
    bool has_right = mask_add_condition(search, search->input(search->self, call, 1));
    bool has_left = mask_add_condition(search, search->input(search->self, call, 0));
    if (has_left && has_right)
        return true;
    search->count = how == SOURCE_AND ? search->count - 1 : first;
    memmove(&search->out[first], &search->out[first + 1],
            (size_t)(search->count - first) * sizeof(*search->out));
    return search->count > first;
}

/* The search ends at "not", since a condition may also hold where the mask is false. */
bool mask_add_condition(struct mask_search *search, const void *mask)
{
    if (search->count == search->capacity || ++search->nvisits > MASK_VISITS_MAX)
        return false;
    if (add_partitions(search, mask))
        return true;
    const struct mask_node node = search->describe(search->self, mask);
    if (!node.function)
        return false;
    enum function_id id = node.function->id;
    if (node.function->only_adds_nulls)
        return mask_add_condition(search, search->input(search->self, mask, 0));
    if (id == FUNCTION_AND)
        return add_operator(search, mask, SOURCE_AND);
    if (id == FUNCTION_EQ || function_compares_order(node.function))
        return add_comparison(search, mask, id);
    if (search->only_comparisons)
        return false;
    if (id == FUNCTION_OR)
        return add_operator(search, mask, SOURCE_OR);
    if (id == FUNCTION_ISIN)
        return add_membership(search, mask);
    if (id == FUNCTION_RUNTIME_FILTER)
        return add_runtime_filter(search, mask);
    if (id == FUNCTION_ISNA || id == FUNCTION_NOTNA)
        return add_test(search, operand_of(search, mask, 0),
                        id == FUNCTION_ISNA ? SOURCE_NULL : SOURCE_NOT_NULL, NULL);
    return node.function == function_find("str.startswith") &&
           add_prefix(search, mask, node.ninputs);
}
