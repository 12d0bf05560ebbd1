#include "frame/exec/scan_statistics.h"

static bool is_at_hand(const struct morsel *morsel, const struct step *step)
{
    return step->kind == STEP_LOAD && morsel->strips.of_loads[step->number] == morsel->strip;
}

/* Puts the bounds into `loads`, and the numbers of values into `seen`, as far as they are wanted.
 */
static bool read_statistics(struct morsel *morsel, unsigned wanted)
{
    const struct source_type *type = morsel->input->source->type;
    for (size_t i = 0; i < morsel->strips.nloads; i++) {
        if (morsel->strips.of_loads[i] != morsel->strip)
            continue;
        morsel->seen[i] = (struct view){0};
        if ((wanted & WANTS_BOUNDS && !type->bounds(morsel->scan, (int32_t)i, &morsel->loads[i])) ||
            (wanted & WANTS_COUNTS &&
             !type->count(morsel->scan, (int32_t)i, &morsel->seen[i].nrows)))
            return false;
    }
    return true;
}

/* The least and the greatest value are fed as two rows. */
static dk_status feed_bounds(struct morsel *morsel, struct kept *kept, dk_error *err)
{
    const struct program *program = morsel->program;
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (is_at_hand(morsel, step))
            morsel->views[step->out] = vec_view(&morsel->loads[step->number]);
    }
    morsel->nrows = 2;
    for (size_t i = 0; i < program->sinks.count; i++)
        DK_TRY(group_sink_feed(kept[i].groups, morsel, err));
    return DK_OK;
}

/* `nfed` rows have been counted already. That can be one too many, which this takes back. */
static void feed_counts(struct morsel *morsel, struct kept *kept, int64_t nrows, int64_t nfed)
{
    const struct program *program = morsel->program;
    for (size_t i = 0; i < program->steps.count; i++) {
        const struct step *step = &program_steps(program)[i];
        if (is_at_hand(morsel, step))
            morsel->views[step->out] =
                (struct view){.nrows = morsel->seen[step->number].nrows - nfed};
    }
    morsel->nrows = nrows - nfed;
    for (size_t i = 0; i < program->sinks.count; i++)
        group_sink_feed_counts(kept[i].groups, morsel);
}

dk_status scan_statistics_feed(struct morsel *morsel, struct kept *kept, int64_t *nrows,
                               dk_error *err)
{
    const struct source_type *type = morsel->input->source->type;
    unsigned wanted = morsel->strips.of_loads ? morsel->strips.wanted[morsel->strip] : WANTS_VALUES;
    *nrows = 0;
    if (!wanted || wanted & WANTS_VALUES || !type->bounds || !read_statistics(morsel, wanted))
        return DK_OK;
    *nrows = type->pass(morsel->scan);
    if (wanted & WANTS_BOUNDS)
        DK_TRY(feed_bounds(morsel, kept, err));
    feed_counts(morsel, kept, *nrows, wanted & WANTS_BOUNDS ? 2 : 0);
    return DK_OK;
}
