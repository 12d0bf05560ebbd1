#include "frame/exec/dictionary_codes.h"

#include "column/functions/translated.h"
#include "column/kernels/elementwise/elementwise.h"

static bool is_constant(const struct program *program, int32_t reg)
{
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if ((step->kind == STEP_LITERAL || step->kind == STEP_SCALAR) && step->out == reg)
            return true;
    }
    return false;
}

/* A categorical result would get the entries of the dictionary as its categories. */
static bool step_takes_codes(const struct morsel *morsel, const struct step *step, int32_t input)
{
    if (step->kind != STEP_CALL)
        return step->kind == STEP_TAKE;
    if (function_is_call_where(step->function))
        return input >= WHERE_COLUMNS;
    if (morsel->joined[step->out])
        return true;
    for (int32_t i = 1; i < step->ninputs; i++)
        if (!is_constant(morsel->program, step->inputs[i]))
            return false;
    return program_type(morsel->program, step->out) != DK_CATEGORY;
}

static bool sink_needs_strings(const struct sink *sink, int32_t reg)
{
    for (size_t i = 0; i < sink->registers.count; i++)
        if (vector_int(&sink->registers, i) == reg)
            return true;
    return !sink->grouped && (sink->index == reg || sink->key == reg);
}

bool codes_suit(const struct morsel *morsel, int32_t reg)
{
    const struct program *program = morsel->program;
    if (program_type(program, reg) != DK_TEXT)
        return false;
    for (size_t i = 0; i < program->sinks.count; i++)
        if (sink_needs_strings(program_sink(program, i), reg))
            return false;
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        for (int32_t k = 0; k < step->ninputs; k++)
            if (step->inputs[k] == reg && !step_takes_codes(morsel, step, k))
                return false;
    }
    return true;
}

dk_status codes_take(const struct view *codes, const int32_t *rows, int64_t nrows, struct vec *out)
{
    struct vec taken;
    vec_init(&taken, out->memory, DK_CATEGORY);
    dk_status status = take_rows(codes, rows, nrows, &taken);
    if (status == DK_OK)
        status = take_rows(&codes->dictionary->view, taken.data, nrows, out);
    vec_deinit(&taken);
    return status;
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
    dk_status status = call_on_dictionary(morsel, step, codes, out, &ignored);
    if (status == DK_OK || status == DK_ENOMEM)
        return status;
    /* The entry that failed may be in none of these rows. */
    struct vec strings;
    vec_init(&strings, out->memory, DK_TEXT);
    status = take_rows(&codes->dictionary->view, codes->data, codes->nrows, &strings);
    struct view view = vec_view(&strings);
    if (status == DK_OK)
        status = morsel_call(morsel, step, &view, out, err);
    vec_deinit(&strings);
    return status;
}
