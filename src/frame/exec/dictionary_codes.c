#include "frame/exec/dictionary_codes.h"

#include <string.h>

#include "column/functions/translated.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/elementwise/validity.h"

/* A categorical result would get the entries of the dictionary as its categories. */
static bool step_takes_codes(const struct morsel *morsel, const struct step *step, int32_t input,
                             const bool *ones)
{
    if (step->kind != STEP_CALL)
        return step->kind == STEP_TAKE;
    if (function_is_call_where(step->function))
        return input >= WHERE_COLUMNS;
    if (morsel->joined[step->out])
        return true;
    for (int32_t i = 1; i < step->ninputs; i++)
        if (!ones[step->inputs[i]])
            return false;
    return program_type(morsel->program, step->out) != DK_CATEGORY;
}

static void sink_needs_strings(const struct sink *sink, bool *suit)
{
    for (size_t i = 0; i < sink->registers.count; i++)
        suit[vector_int(&sink->registers, i)] = false;
    if (!sink->grouped && sink->index != NO_REGISTER)
        suit[sink->index] = false;
    if (!sink->grouped && sink->key != NO_REGISTER)
        suit[sink->key] = false;
}

void codes_find_suited(const struct morsel *morsel, const bool *ones, bool *suit)
{
    const struct program *program = morsel->program;
    for (size_t i = 0; i < program->registers.count; i++)
        suit[i] = program_type(program, (int32_t)i) == DK_TEXT;
    for (size_t i = 0; i < program->sinks.count; i++)
        sink_needs_strings(program_sink(program, i), suit);
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        for (int32_t k = 0; k < step->ninputs; k++)
            if (suit[step->inputs[k]])
                suit[step->inputs[k]] = step_takes_codes(morsel, step, k, ones);
    }
}

dk_status codes_take(const struct view *codes, const int32_t *rows, int64_t nrows, struct vec *out)
{
    const struct view numbers = {.type = DK_INT32, .nrows = codes->nrows, .data = codes->data};
    struct vec taken;
    vec_init(&taken, out->memory, DK_INT32);
    dk_status status = take_rows(&numbers, rows, nrows, &taken);
    if (status == DK_OK)
        status = take_rows(&codes->dictionary->view, taken.data, nrows, out);
    vec_deinit(&taken);
    return status;
}

dk_status codes_of_rows(struct column *strings, const int32_t *rows, int64_t nrows, struct vec *out)
{
    DK_TRY(vec_reset(out, nrows));
    if (nrows)
        memcpy(out->data, rows, (size_t)nrows * sizeof(*rows));
    if (strings->view.validity)
        take_nulls(&strings->view, rows, nrows, out);
    column_unref(out->dictionary);
    out->dictionary = column_ref(strings);
    return DK_OK;
}

static dk_status call_on_dictionary(const struct morsel *morsel, const struct step *step,
                                    const struct view *codes, struct vec *out, dk_error *err)
{
    struct vec results;
    vec_init(&results, out->memory, out->type);
    dk_status status = morsel_call(morsel, step, &codes->dictionary->view, &results, err);
    struct view view = vec_view(&results);
    if (status == DK_OK)
        status = take_rows(&view, codes->data, codes->nrows, out);
    vec_deinit(&results);
    return status;
}

dk_status codes_call(const struct morsel *morsel, const struct step *step, struct vec *out,
                     dk_error *err)
{
    const struct view *codes = morsel_view(morsel, step->inputs[0]);
    dk_error ignored = {0};
    bool has_few_entries = codes->dictionary->view.nrows <= codes->nrows;
    dk_status status =
        has_few_entries ? call_on_dictionary(morsel, step, codes, out, &ignored) : DK_ENOTSUP;
    if (status == DK_OK || status == DK_ENOMEM)
        return status;
    /* An entry that failed may be in none of these rows. */
    struct vec strings;
    vec_init(&strings, out->memory, DK_TEXT);
    status = take_rows(&codes->dictionary->view, codes->data, codes->nrows, &strings);
    struct view view = vec_view(&strings);
    if (status == DK_OK)
        status = morsel_call(morsel, step, &view, out, err);
    vec_deinit(&strings);
    return status;
}
