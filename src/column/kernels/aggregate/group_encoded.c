/* Picks among values that have a string form: a state of strings keeps that of each group. */
#include "column/as_strings.h"
#include "column/kernels/aggregate/group_state.h"

struct encoded_state {
    struct group_state head;
    struct group_state *strings;
    struct vec block; /* the encoded values at hand */
    struct vec shape; /* no rows, but the children of containers */
};

static void encoded_free(struct group_state *state)
{
    struct encoded_state *self = (struct encoded_state *)state;
    if (self->strings)
        self->strings->ops->free(self->strings);
    vec_deinit(&self->block);
    vec_deinit(&self->shape);
    memory_free(state->memory, self, sizeof(*self));
}

static dk_type encoded_type(const struct group_state *state, int32_t i)
{
    (void)i;
    return state->type;
}

static dk_status encoded_reserve(struct group_state *state, int64_t ngroups)
{
    struct group_state *strings = ((struct encoded_state *)state)->strings;
    return strings->ops->reserve(strings, ngroups);
}

static dk_status encoded_update(struct group_state *state, const struct group_rows *rows,
                                const struct view *values)
{
    struct encoded_state *self = (struct encoded_state *)state;
    struct view none = view_slice(values, 0, 0);
    DK_TRY(vec_append_view(&self->shape, &none));
    DK_TRY(values_to_strings(values, &self->block));
    struct view encoded = vec_view(&self->block);
    return self->strings->ops->update(self->strings, rows, &encoded);
}

static dk_status encoded_partial(const struct group_state *state, const struct partial_rows *rows,
                                 struct vec *columns)
{
    const struct encoded_state *self = (const struct encoded_state *)state;
    struct view none = vec_view(&self->shape);
    struct vec strings;
    vec_init(&strings, state->memory, DK_TEXT);
    dk_status status = self->strings->ops->partial(self->strings, rows, &strings);
    struct view encoded = vec_view(&strings);
    if (status == DK_OK)
        status = vec_append_view(columns, &none);
    if (status == DK_OK)
        status = values_from_strings(&encoded, columns);
    vec_deinit(&strings);
    return status;
}

static dk_status encoded_result(const struct group_state *state, enum agg agg,
                                const int64_t *groups, int64_t n, struct vec *out)
{
    (void)agg;
    return encoded_partial(state, &(struct partial_rows){n, groups, NULL}, out);
}

static const char *const encoded_suffixes[] = {"value"};

static const struct group_state_ops encoded_ops = {
    .ncolumns = 1,
    .suffixes = encoded_suffixes,
    .column_type = encoded_type,
    .free = encoded_free,
    .reserve = encoded_reserve,
    .update = encoded_update,
    .partial = encoded_partial,
    .result = encoded_result,
};

struct group_state *group_encoded_new(struct memory *memory, dk_type type, enum agg agg)
{
    struct encoded_state *self = memory_calloc(memory, sizeof(*self));
    if (!self)
        return NULL;
    self->head = (struct group_state){&encoded_ops, memory, type};
    vec_init(&self->block, memory, DK_TEXT);
    vec_init(&self->shape, memory, type);
    self->strings = group_text_new(memory, DK_TEXT, agg);
    if (self->strings)
        return &self->head;
    encoded_free(&self->head);
    return NULL;
}
