#include "column/kernels/aggregate/groups.h"

#include <string.h>

#include "column/as_strings.h"
#include "column/kernels/aggregate/groups_private.h"

/* The states of more groups miss the second level cache. */
#define CACHED_GROUPS 4096

/* Durations are summed exactly as well: beyond 64 bits their sum is an error, it does not wrap. */
static bool keeps_moments(enum agg agg, dk_type type)
{
    return agg == AGG_MEAN || agg == AGG_STD || agg == AGG_VAR ||
           (agg == AGG_SUM && (type_is_float(type) || type_base(type) == DK_DURATION));
}

/* The states of each input form a chain, so that a wide frame finds them in linear time. */
struct state_chains {
    struct input_states {
        int32_t last; /* 1 + the position of its newest state; 0: it has none */
        bool needs_squares;
    } * inputs;       /* at 1 + the input */
    int32_t *earlier; /* by state: its input's `last` before it was made */
};

/* A new state, with `squares` if a variance needs them. NULL when out of memory. */
static struct group_state *make_state(struct memory *memory, enum agg kind, dk_type type,
                                      dk_type other, bool squares)
{
    bool words = type == DK_TEXT || type == DK_CATEGORY;
    switch (kind) {
    case AGG_SUM:
        return group_sum_new(memory, type);
    case AGG_DECIMAL_SUM:
        return group_decimal_new(memory, type);
    case AGG_CHECKED_SUM:
    case AGG_WATCHED_SUM:
        return group_checked_sum_new(memory, type);
    case AGG_COUNT:
        return group_count_new(memory, type);
    /* Rows are counted as if each had a value that is never missing. */
    case AGG_SIZE:
        return group_count_new(memory, DK_INT64);
    case AGG_NUNIQUE:
        return group_nunique_new(memory, type);
    case AGG_MEAN:
        return group_moments_new(memory, type, squares);
    case AGG_PROD:
        return group_product_new(memory, type);
    case AGG_MEDIAN:
        return group_values_new(memory, type);
    case AGG_COV:
        return group_pairs_new(memory, type, other);
    default:
        if (type == CONTAINER_TYPE && (kind == AGG_FIRST || kind == AGG_LAST))
            return group_container_new(memory, type, kind);
        if (type_has_string_form(type))
            return group_encoded_new(memory, type, kind);
        return words ? group_text_new(memory, type, kind) : group_pick_new(memory, type, kind);
    }
}

/* The function whose state serves others, too. */
static enum agg kind_of(enum agg agg, dk_type type)
{
    if (agg == AGG_QUANTILE)
        return AGG_MEDIAN;
    if (agg_takes_two(agg))
        return AGG_COV;
    return keeps_moments(agg, type) ? AGG_MEAN : agg;
}

/* The position of the state that a spec needs, which an earlier spec may have made. */
static dk_status share_state(struct groups *groups, const struct agg_spec *specs, int32_t spec,
                             const struct state_chains *chains, int32_t *out)
{
    int32_t input = specs[spec].agg == AGG_SIZE ? -1 : specs[spec].input;
    dk_type type = input < 0 ? DK_INT64 : groups->value_types[input];
    enum agg kind = kind_of(specs[spec].agg, type);
    int32_t other = kind == AGG_COV ? specs[spec].other : -1;
    struct input_states *of_input = &chains->inputs[1 + input];
    for (*out = of_input->last - 1; *out >= 0; *out = chains->earlier[*out] - 1)
        if (groups->states[*out].kind == kind && groups->states[*out].other == other)
            return DK_OK;
    struct group_state *state =
        make_state(groups->memory, kind, type, other < 0 ? type : groups->value_types[other],
                   of_input->needs_squares);
    if (!state)
        return DK_ENOMEM;
    *out = groups->nstates++;
    chains->earlier[*out] = of_input->last;
    of_input->last = 1 + *out;
    groups->states[*out] = (struct group_input){state, kind, input, other};
    return DK_OK;
}

static dk_status add_spec(struct groups *groups, const struct agg_spec *specs, int32_t i,
                          const struct state_chains *chains, dk_error *err)
{
    struct group_spec *spec = &groups->specs[i];
    int32_t input = specs[i].input;
    spec->agg = specs[i].agg;
    spec->part = specs[i].part;
    if (spec->agg != AGG_SIZE && (input < 0 || input >= groups->nvalues))
        return error_set(err, DK_EINVAL, "%s: there is no value column %d among %d",
                         agg_name(spec->agg), input, groups->nvalues);
    if (agg_takes_two(spec->agg) && (specs[i].other < 0 || specs[i].other >= groups->nvalues))
        return error_set(err, DK_EINVAL, "%s: there is no value column %d among %d",
                         agg_name(spec->agg), specs[i].other, groups->nvalues);
    if (agg_takes_two(spec->agg))
        DK_TRY(agg_type(spec->agg, groups->value_types[specs[i].other], &spec->type, err));
    dk_type in = spec->agg == AGG_SIZE ? DK_INT64 : groups->value_types[input];
    DK_TRY(agg_type(spec->agg, in, &spec->type, err));
    return groups_error(share_state(groups, specs, i, chains, &spec->state), err);
}

static dk_status add_specs(struct groups *groups, const struct agg_spec *specs, dk_error *err)
{
    size_t ninputs = 1 + (size_t)groups->nvalues;
    size_t nbytes =
        ninputs * sizeof(struct input_states) + (size_t)groups->nspecs * sizeof(int32_t);
    struct state_chains chains = {.inputs = memory_calloc(groups->memory, nbytes)};
    dk_status status = DK_OK;
    if (!chains.inputs)
        return error_nomem(err);
    chains.earlier = (int32_t *)(chains.inputs + ninputs);
    for (int32_t i = 0; i < groups->nspecs; i++)
        if ((specs[i].agg == AGG_STD || specs[i].agg == AGG_VAR) && specs[i].input >= 0 &&
            specs[i].input < groups->nvalues)
            chains.inputs[1 + specs[i].input].needs_squares = true;
    for (int32_t i = 0; i < groups->nspecs && status == DK_OK; i++)
        status = add_spec(groups, specs, i, &chains, err);
    memory_free(groups->memory, chains.inputs, nbytes);
    return status;
}

static dk_status allocate(struct groups *groups, const dk_type *value_types)
{
    struct memory *memory = groups->memory;
    size_t nspecs = (size_t)groups->nspecs, nvalues = (size_t)groups->nvalues;
    groups->value_types = memory_alloc(memory, nvalues * sizeof *groups->value_types);
    groups->specs = memory_alloc(memory, nspecs * sizeof *groups->specs);
    groups->states = memory_alloc(memory, nspecs * sizeof *groups->states);
    if (!groups->value_types || !groups->specs || !groups->states)
        return DK_ENOMEM;
    if (nvalues)
        memcpy(groups->value_types, value_types, nvalues * sizeof *value_types);
    return groups->has_key ? group_index_init(&groups->index, memory, groups->key_type) : DK_OK;
}

dk_status groups_reserve_states(struct groups *groups)
{
    for (int32_t i = 0; i < groups_used_states(groups); i++) {
        struct group_state *state = groups->states[i].state;
        DK_TRY(state->ops->reserve(state, groups_count(groups)));
    }
    return DK_OK;
}

dk_status groups_new(struct memory *memory, bool has_key, dk_type key_type,
                     const dk_type *value_types, int32_t nvalues, const struct agg_spec *specs,
                     int32_t nspecs, struct groups **out, dk_error *err)
{
    struct groups *groups = memory_alloc(memory, sizeof *groups);
    dk_status status;
    *out = NULL;
    if (!groups)
        return error_nomem(err);
    /* What follows is filled before it is read, and large: a merge makes groups for each share. */
    memset(groups, 0, offsetof(struct groups, key_rows));
    groups->memory = memory;
    vec_init(&groups->row_keys, memory, DK_TEXT);
    groups->has_key = has_key;
    groups->key_type = key_type;
    groups->nvalues = nvalues;
    groups->nspecs = nspecs;
    DK_TRY_OUT(groups_error(allocate(groups, value_types), err));
    DK_TRY_OUT(add_specs(groups, specs, err));
    /* The one group of a reduction is there from the start. */
    DK_TRY_OUT(groups_error(groups_reserve_states(groups), err));
    *out = groups;
    return DK_OK;
out:
    groups_free(groups);
    return status;
}

void groups_free(struct groups *groups)
{
    if (!groups)
        return;
    struct memory *memory = groups->memory;
    size_t nspecs = (size_t)groups->nspecs, nvalues = (size_t)groups->nvalues;
    for (int32_t i = 0; i < groups->nstates; i++)
        groups->states[i].state->ops->free(groups->states[i].state);
    if (groups->index.memory)
        group_index_deinit(&groups->index);
    row_index_free(groups->rows);
    vec_deinit(&groups->row_keys);
    column_unref(groups->sorted);
    memory_free(memory, groups->states, nspecs * sizeof *groups->states);
    memory_free(memory, groups->specs, nspecs * sizeof *groups->specs);
    memory_free(memory, groups->value_types, nvalues * sizeof *groups->value_types);
    memory_free(memory, groups, sizeof *groups);
}

void groups_drop_other_specs(struct groups *groups)
{
    groups->has_first_only = groups->nspecs > 0;
}

dk_status groups_error(dk_status status, dk_error *err)
{
    switch (status) {
    case DK_OK:
        return DK_OK;
    case DK_ENOMEM:
        return error_nomem(err);
    case DK_EOVERFLOW:
        return error_set(err, status, "more than %u groups: aggregate by a coarser key",
                         GROUP_NONE - 1);
    default:
        return error_set(err, status, "groupby: %s", dk_status_text(status));
    }
}

int64_t groups_count(const struct groups *groups)
{
    if (groups->sorted)
        return groups->sorted->view.nrows;
    if (groups->row_keys.nrows)
        return groups->row_keys.nrows;
    return groups->has_key ? groups->index.count : 1;
}

int64_t groups_key_values(const struct groups *groups, int32_t i)
{
    return row_index_values(groups->rows, i);
}

dk_status groups_keys(const struct groups *groups, struct column **out)
{
    if (groups->row_keys.nrows) {
        struct view keys = vec_view(&groups->row_keys);
        return column_copy(groups->memory, &keys, out, NULL);
    }
    if (!groups->sorted)
        return group_index_column(&groups->index, out);
    *out = column_ref(groups->sorted);
    return DK_OK;
}

dk_status groups_begin(struct groups *groups, const struct view *key)
{
    return key ? group_index_begin(&groups->index, key) : DK_OK;
}

static struct group_rows whole_block(struct group_scratch *scratch, int64_t nrows)
{
    scratch->starts[0] = 0;
    scratch->ends[0] = (int32_t)nrows;
    scratch->groups[0] = 0;
    return (struct group_rows){.nrows = nrows,
                               .nruns = 1,
                               .starts = scratch->starts,
                               .ends = scratch->ends,
                               .groups = scratch->groups};
}

dk_status groups_map(struct groups *groups, const struct view *key, int64_t nrows,
                     struct group_rows *out)
{
    if (!key) {
        *out = whole_block(&groups->key_rows, nrows);
        return DK_OK;
    }
    DK_TRY(group_index_map(&groups->index, key, &groups->key_rows, out));
    return groups_reserve_states(groups);
}

dk_status groups_feed(struct groups *groups, struct group_state *state,
                      const struct group_rows *rows, const struct view *values)
{
    struct group_rows present = *rows;
    if (values)
        group_rows_without_nulls(rows, values, &groups->value_rows, &present);
    present.are_many = groups_count(groups) > CACHED_GROUPS;
    return state->ops->update(state, &present, values ? values : &(struct view){.type = DK_INT64});
}
