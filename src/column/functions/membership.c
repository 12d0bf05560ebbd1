/* Looking values up in a list: isin. */
#include "column/functions/rules.h"

#include "base/error.h"
#include "column/kernels/hash/member_set.h"
#include "column/kernels/hash/members.h"

/* ---- a list of literals ---- */

struct prepared_list {
    struct view list;
    struct vec set; /* empty if the list is short */
};

static dk_status isin_rule(struct function_use *use, dk_error *err)
{
    struct function_input *list = &use->inputs[1];
    use->type = DK_BOOL;
    dk_type type = members_type(use->inputs[0].type, list->type);
    if (!list->value || !members_are_comparable(use->inputs[0].type, list->type) ||
        (!list->form && type != list->type))
        return error_set(err, DK_ETYPE, "isin: cannot compare %s with a list of %s",
                         dk_type_name(use->inputs[0].type), dk_type_name(list->type));
    if (!list->form)
        return DK_OK;
    list->is_formed = true;
    vec_deinit(list->form);
    vec_init(list->form, list->form->memory, type);
    return members_sort(list->value, list->form) == DK_OK ? DK_OK : error_nomem(err);
}

static void isin_release(void *state)
{
    struct prepared_list *prepared = state;
    struct memory *memory = prepared->set.memory;
    vec_deinit(&prepared->set);
    memory_free(memory, prepared, sizeof(*prepared));
}

static dk_status isin_prepare(struct memory *memory, const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, void **state,
                              dk_error *err)
{
    (void)function, (void)ninputs;
    const struct view *list = inputs[1];
    struct prepared_list *prepared = memory_alloc(memory, sizeof(*prepared));
    if (!prepared)
        return error_nomem(err);
    prepared->list = *list;
    vec_init(&prepared->set, memory, DK_TEXT);
    if (!members_are_few(list) &&
        member_set_build(member_set_key_type(list->type), list, &prepared->set) != DK_OK) {
        isin_release(prepared);
        return error_nomem(err);
    }
    *state = prepared;
    return DK_OK;
}

static dk_status isin_run(const void *state, const struct view *in, struct vec *out, dk_error *err)
{
    const struct prepared_list *prepared = state;
    if (!prepared->set.nrows)
        return members_scan(in, &prepared->list, out, err);
    return member_set_probe((struct word){prepared->set.data, prepared->set.pool_nbytes}, in, out,
                            err);
}

static const struct prepared_kernel isin_kernel = {isin_prepare, isin_run, isin_release};

/* ---- a set that a task has built ---- */

static dk_status set_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_BOOL;
    if (use->inputs[1].type == DK_TEXT)
        return DK_OK;
    return error_set(err, DK_ETYPE, "isin_set is internal: call dk_isin(), which builds its set");
}

static dk_status set_kernel(const struct column_function *function,
                            const struct view *const *inputs, int32_t ninputs, struct vec *out,
                            dk_error *err)
{
    (void)function, (void)ninputs;
    if (inputs[1]->nrows != 1)
        return error_set(err, DK_EINVAL, "isin_set takes one set for all rows: call dk_isin()");
    return member_set_probe(word_at(inputs[1], 0), inputs[0], out, err);
}

const struct column_function membership_functions[] = {
    {.name = "isin",
     .id = FUNCTION_ISIN,
     .fails = FAILS_NEVER,
     .is_simple_predicate = true,
     .parameters = "*values",
     .help = "Whether the value is one of `values`.",
     .least = 2,
     .most = 2,
     .takes_list = true,
     .rule = isin_rule,
     .kernel = function_run_unprepared,
     .prepared = &isin_kernel},
    {.name = "isin_set",
     .id = FUNCTION_ISIN_SET,
     .fails = FAILS_NEVER,
     .parameters = "set",
     .help = "Whether the value is in `set`, a scalar that dk_isin() makes of a series.",
     .least = 2,
     .most = 2,
     .rule = set_rule,
     .kernel = set_kernel},
    {0},
};
