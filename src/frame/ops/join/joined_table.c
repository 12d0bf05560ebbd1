#include "frame/ops/join/joined_table.h"

#include <string.h>

#include "base/error.h"
#include "column/kernels/cast/category.h"
#include "frame/ops/join/join.h"
#include "frame/ops/make_table.h"

struct making {
    const struct plan *plan;
    dk_table *ours;
    dk_table *theirs;
    const struct joined *joined;
};

static dk_status take_ours(const struct making *self, struct column *column, struct column **out,
                           dk_error *err)
{
    const struct joined *joined = self->joined;
    if (joined->ours)
        return column_take(joined->memory, &column->view, joined->ours, joined->nrows, out, err);
    *out = column_ref(column);
    return DK_OK;
}

static dk_status take_theirs(const struct making *self, struct column *column, struct column **out,
                             dk_error *err)
{
    return column_take(self->joined->memory, &column->view, self->joined->theirs,
                       self->joined->nrows, out, err);
}

/* Categories of two types in one column would be read as strings. */
static dk_status check_categories(const struct column *ours, const struct column *theirs,
                                  dk_error *err)
{
    if (!ours->dictionary || !theirs->dictionary)
        return DK_OK;
    dk_type a = category_type(&ours->dictionary->view),
            b = category_type(&theirs->dictionary->view);
    if (a == b || a == DK_TEXT || b == DK_TEXT)
        return DK_OK;
    return error_set(err, DK_ETYPE,
                     "merge: the key of an outer join cannot have categories of both %s and %s: "
                     "convert both sides to one type with astype()",
                     dk_type_name(a), dk_type_name(b));
}

/* Of ours where there is such a row, else of theirs. */
static dk_status take_both(const struct making *self, struct column *ours, struct column *theirs,
                           struct column **out, dk_error *err)
{
    const struct joined *joined = self->joined;
    DK_TRY(check_categories(ours, theirs, err));
    if (!joined->ours)
        return take_ours(self, ours, out, err);
    size_t nbytes = (size_t)joined->nrows * sizeof(int64_t);
    int64_t *rows = memory_alloc(joined->memory, nbytes);
    struct column *sides[] = {ours, theirs}, *both = NULL;
    if (!rows)
        return error_nomem(err);
    for (int64_t i = 0; i < joined->nrows; i++)
        rows[i] = joined->ours[i] >= 0 ? joined->ours[i] : ours->view.nrows + joined->theirs[i];
    dk_status status = column_concat(joined->memory, sides, 2, &both, err);
    if (status == DK_OK)
        status = column_take(joined->memory, &both->view, rows, joined->nrows, out, err);
    column_unref(both);
    memory_free(joined->memory, rows, nbytes);
    return status;
}

/* The words are pandas'. */
static dk_status origin_words(struct memory *memory, struct column **out)
{
    struct vec words;
    vec_init(&words, memory, DK_TEXT);
    dk_status status = vec_append_text(&words, "left_only", 9);
    if (status == DK_OK)
        status = vec_append_text(&words, "right_only", 10);
    if (status == DK_OK)
        status = vec_append_text(&words, "both", 4);
    if (status == DK_OK)
        status = vec_freeze(&words, out);
    vec_deinit(&words);
    return status;
}

/* Tells of each row which side it is from: 0 for the left one, 1 for the right one, 2 for both. */
static dk_status make_origins(const struct making *self, bool is_left, struct column **out,
                              dk_error *err)
{
    const struct joined *joined = self->joined;
    struct vec codes;
    vec_init(&codes, joined->memory, DK_CATEGORY);
    dk_status status = vec_reset(&codes, joined->nrows);
    if (status == DK_OK)
        status = origin_words(joined->memory, &codes.dictionary);
    for (int64_t i = 0; status == DK_OK && i < joined->nrows; i++) {
        int32_t code = 2;
        if (joined->theirs[i] < 0)
            code = !is_left;
        else if (joined->ours && joined->ours[i] < 0)
            code = is_left;
        ((int32_t *)codes.data)[i] = code;
    }
    if (status == DK_OK)
        status = vec_freeze(&codes, out);
    vec_deinit(&codes);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* How many columns the first `count` letters take from a side, with its keys. */
static int32_t count_taken(const struct plan *plan, int32_t count, char side)
{
    int32_t taken = plan->nkeys;
    for (int32_t i = 0; i < count; i++)
        taken += plan->letters[i] == side || plan->letters[i] == FROM_BOTH;
    return taken;
}

static dk_status make_joined(const void *maker, int32_t i, struct column **out, dk_error *err)
{
    const struct making *self = maker;
    char letter = self->plan->letters[i];
    if (letter == TELLS_LEFT || letter == TELLS_RIGHT)
        return make_origins(self, letter == TELLS_LEFT, out, err);
    int32_t ours = count_taken(self->plan, i, FROM_OURS);
    int32_t theirs = count_taken(self->plan, i, FROM_THEIRS);
    if (letter == FROM_OURS)
        return take_ours(self, self->ours->columns[ours], out, err);
    if (letter == FROM_THEIRS)
        return take_theirs(self, self->theirs->columns[theirs], out, err);
    return take_both(self, self->ours->columns[ours], self->theirs->columns[theirs], out, err);
}

static dk_status make_labels(const struct making *self, char letter, int32_t ncolumns,
                             struct column **out, dk_error *err)
{
    dk_table *table = letter == FROM_THEIRS ? self->theirs : self->ours;
    *out = NULL;
    if (letter == FROM_BOTH)
        return take_both(self, self->ours->columns[0], self->theirs->columns[0], out, err);
    if (letter == FROM_NONE && ncolumns)
        return DK_OK;
    if (letter == FROM_NONE) { /* which tells how many rows there are */
        *out = column_range(self->joined->memory, 0, self->joined->nrows);
        return *out ? DK_OK : error_nomem(err);
    }
    struct column *labels = table_index_column(table);
    if (!labels)
        return error_nomem(err);
    dk_status status = letter == FROM_THEIRS ? take_theirs(self, labels, out, err)
                                             : take_ours(self, labels, out, err);
    column_unref(labels);
    return status;
}

dk_status joined_table(const struct plan *plan, dk_table *ours, dk_table *theirs,
                       const struct joined *joined, dk_value *result, dk_error *err)
{
    struct making self = {plan, ours, theirs, joined};
    struct column *index = NULL;
    dk_table *table = NULL;
    DK_TRY(make_labels(&self, plan->labels, plan->ncolumns, &index, err));
    dk_status status = make_table(ours, index, plan->ncolumns, make_joined, &self, &table, err);
    column_unref(index);
    if (status == DK_OK)
        *result = dk_value_table(table);
    return status;
}

bool plan_read(dk_value value, int32_t nkeys, const dk_table *ours, const dk_table *theirs,
               struct plan *out)
{
    size_t length = 0;
    const char *text = value.kind == DK_KIND_TEXT ? dk_value_data(value, &length) : NULL;
    if (length < 2 || length > INT32_MAX || !strchr("iksao", text[0]) || !strchr("otb-", text[1]) ||
        ours->ncolumns < nkeys || theirs->ncolumns < nkeys)
        return false;
    *out = (struct plan){text[0], text[1], text + 2, (int32_t)length - 2, nkeys};
    for (int32_t i = 0; i < out->ncolumns; i++) {
        if (!strchr("otblr", out->letters[i]))
            return false;
    }
    for (int32_t i = 0; i < nkeys; i++) {
        if (ours->columns[i]->view.type != theirs->columns[i]->view.type)
            return false;
    }
    return count_taken(out, out->ncolumns, FROM_OURS) == ours->ncolumns &&
           count_taken(out, out->ncolumns, FROM_THEIRS) == theirs->ncolumns;
}
