#include "frame/exec/join_probe.h"

#include "column/kernels/elementwise/elementwise.h"
#include "frame/exec/join_build.h"

_Static_assert(FUNCTION_INPUTS_MAX <= JOIN_KEYS_MAX, "each input of a step can be a key");

/* The keys are only there if the hash table compares them. NULL: there is no such column. */
static struct column *build_column(const struct build_side *side, int32_t number)
{
    int32_t first = join_table_compares_keys(&side->table) ? join_table_nkeys(&side->table) : 0;
    return number < side->rows->ncolumns - first ? side->rows->columns[first + number] : NULL;
}

static bool step_fits(const struct morsel *morsel, const struct step *step)
{
    dk_type types[FUNCTION_INPUTS_MAX];
    if (step->kind == STEP_GATHER) {
        const struct column *column = build_column(&morsel->joins[step->input], step->number);
        return column && column->view.type == program_type(morsel->program, step->out);
    }
    if (step->kind != STEP_PROBE)
        return true;
    for (int32_t i = 0; i < step->ninputs; i++)
        types[i] = program_type(morsel->program, step->inputs[i]);
    return join_table_accepts(&morsel->joins[step->input].table, types, step->ninputs);
}

dk_status join_probe_open(struct morsel *morsel, dk_error *err)
{
    const struct program *program = morsel->program;
    size_t count = (size_t)program->njoins;
    bool fits = true;
    if (!count)
        return DK_OK;
    morsel->joins = memory_calloc(program->memory, count * sizeof(*morsel->joins));
    morsel->gathered = memory_alloc(program->memory, MORSEL_ROWS * sizeof(*morsel->gathered));
    if (!morsel->joins || !morsel->gathered)
        return error_nomem(err);
    for (size_t i = 0; fits && i < count; i++)
        fits = build_side_read(morsel->input->joins + i * BUILD_SIDE_TABLES, &morsel->joins[i]);
    for (size_t i = 0; fits && i < program->steps.count; i++)
        fits = step_fits(morsel, &program_steps(program)[i]);
    return fits ? DK_OK : task_wrong_arguments("frame.pass", err);
}

void join_probe_close(struct morsel *morsel)
{
    const struct program *program = morsel->program;
    memory_free(program->memory, morsel->gathered, MORSEL_ROWS * sizeof(*morsel->gathered));
    memory_free(program->memory, morsel->joins, (size_t)program->njoins * sizeof(*morsel->joins));
}

dk_status join_probe_keys(const struct morsel *morsel, const struct step *step, struct vec *out)
{
    struct view keys[FUNCTION_INPUTS_MAX];
    for (int32_t i = 0; i < step->ninputs; i++)
        keys[i] = *morsel_view(morsel, step->inputs[i]);
    DK_TRY(vec_reset(out, morsel_view(morsel, step->inputs[0])->nrows));
    join_table_find(&morsel->joins[step->input].table, keys, out->data);
    return DK_OK;
}

struct join_cursor join_probe_cursor(const struct morsel *morsel, const struct step *step)
{
    const struct view *ids = morsel_view(morsel, step->inputs[0]);
    return (struct join_cursor){.ids = ids->data, .nrows = ids->nrows};
}

int64_t join_probe_count(const struct morsel *morsel, const struct step *step)
{
    const struct view *ids = morsel_view(morsel, step->inputs[0]);
    return join_table_count(&morsel->joins[step->input].table, ids->data, ids->nrows);
}

dk_status join_probe_expand(struct morsel *morsel, const struct step *step,
                            struct join_cursor *cursor)
{
    struct selection *selection = &morsel->selections[step->domain];
    struct vec *build_rows = &morsel->vecs[step->out];
    bool is_first = !cursor->row && !cursor->nth;
    DK_TRY(vec_reset(build_rows, MORSEL_ROWS));
    selection->nbefore += selection->nrows;
    selection->nrows = build_rows->nrows = join_table_expand(
        &morsel->joins[step->input].table, cursor, MORSEL_ROWS, selection->rows, build_rows->data);
    /* Each row has a pair at least. */
    selection->is_all =
        is_first && cursor->row == cursor->nrows && selection->nrows == cursor->nrows;
    morsel->views[step->out] = vec_view(build_rows);
    return DK_OK;
}

/* Each task that groups by codes keeps a number for each of these rows. */
#define DICTIONARY_ROWS_MAX (1 << 20)
/* More rows than these are in no cache, so they are prefetched. */
#define CACHED_ROWS_MAX (1 << 18)

static bool all_have_matches(const struct view *rows)
{
    int32_t signs = 0;
    for (int64_t i = 0; i < rows->nrows; i++)
        signs |= ((const int32_t *)rows->data)[i];
    return signs >= 0;
}

struct column *join_probe_dictionary(const struct morsel *morsel, const struct step *step)
{
    const struct view *rows = morsel_view(morsel, step->inputs[0]);
    struct column *column = build_column(&morsel->joins[step->input], step->number);
    return column->view.nrows <= DICTIONARY_ROWS_MAX && all_have_matches(rows) ? column : NULL;
}

dk_status join_probe_gather(const struct morsel *morsel, const struct step *step, struct vec *out)
{
    const struct view *rows = morsel_view(morsel, step->inputs[0]);
    const struct column *column = build_column(&morsel->joins[step->input], step->number);
    const int32_t *narrow = rows->data;
    if (column->view.nrows <= CACHED_ROWS_MAX && all_have_matches(rows))
        return take_rows(&column->view, narrow, rows->nrows, out);
    for (int64_t i = 0; i < rows->nrows; i++)
        morsel->gathered[i] = narrow[i];
    return vec_take(out, &column->view, morsel->gathered, rows->nrows);
}
