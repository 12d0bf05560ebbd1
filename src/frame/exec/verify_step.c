#include "frame/exec/verify_step.h"

#include "column/verify.h"
#include "frame/exec/dictionary_codes.h"
#include "frame/exec/dictionary_filter.h"

/* If `view` shows `vec`, the sizes of its buffers are known. */
static dk_status verify_shown(const struct view *view, const struct vec *vec,
                              struct expected_rows expected, dk_error *err)
{
    bool shows_vec = view->type == vec->type && view->nrows == vec->nrows &&
                     view->data == vec->data && view->children == vec->children &&
                     view->offsets == vec->offsets;
    return shows_vec ? verify_vec(vec, expected, err) : verify_view(view, expected, err);
}

static dk_status verify_load(const struct morsel *morsel, int32_t load,
                             struct expected_rows expected, dk_error *err)
{
    const struct view *seen = &morsel->seen[load];
    const struct source *source = morsel->input->source;
    if (morsel->keepers[load] && !seen->nrows) /* the sink has the rows, and verifies its table */
        return DK_OK;
    bool has_codes = morsel->codes[load].memory && seen->type == DK_CATEGORY;
    expected.type = has_codes ? DK_CATEGORY : expected.type;
    dk_status status =
        verify_shown(seen, has_codes ? &morsel->codes[load] : &morsel->loads[load], expected, err);
    if (status != DK_OK) {
        const char *name = NULL;
        (void)source->type->column(source, vector_int(&morsel->program->loads, (size_t)load),
                                   &name);
        error_prefix(err, "%s: column '%s'", source->type->name, name ? name : "");
    }
    return status;
}

dk_status verify_step(const struct morsel *morsel, const struct step *step, int64_t nrows,
                      dk_error *err)
{
    if (step->kind == STEP_SELECT) /* which has no register */
        return DK_OK;
    int32_t reg = step->out;
    struct expected_rows expected = {verify_level_of_build(), program_type(morsel->program, reg),
                                     nrows};
    if (step->kind == STEP_LOAD && morsel->scan)
        return verify_load(morsel, step->number, expected, err);
    if (!step->ninputs) /* literals, row numbers, and the results of other tasks */
        return DK_OK;
    const struct view *codes = dictionary_filter_codes(morsel, reg);
    bool has_codes = codes_are_in(morsel, reg);
    expected.nrows = morsel->ones[reg] ? 1 : codes ? codes->dictionary->view.nrows : nrows;
    expected.type = has_codes ? DK_CATEGORY : expected.type;
    dk_status status =
        verify_shown(morsel_view(morsel, reg), has_codes ? &morsel->coded[reg] : &morsel->vecs[reg],
                     expected, err);
    if (status != DK_OK)
        error_prefix(err, "the result of %s", step_name(step));
    return status;
}
