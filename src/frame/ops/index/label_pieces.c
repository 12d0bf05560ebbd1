#include "frame/ops/index/label_pieces.h"

#include <string.h>

#include "column/table.h"
#include "frame/ops/shuffle/exchange.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/shuffle/facts.h"
#include "frame/ops/tasks.h"

/* An estimate looks at about so many sampled rows, and at some of each partition. */
#define ESTIMATE_SAMPLES     8192
#define ESTIMATE_SAMPLES_MIN 8
/* The bounds of pieces are picked from so many times as many even ones. */
#define CANDIDATES_PER_PIECE 8

/* The partition that has the key in `row`. */
static int64_t partition_of(const dk_table *divisions, struct column *const *keys, int64_t row)
{
    int64_t least = 0, most = divisions->nrows - 2;
    while (least < most) {
        int64_t middle = most - (most - least) / 2;
        if (ordering_compare(&label_ordering, keys, row, divisions->columns, middle) >= 0)
            least = middle;
        else
            most = middle - 1;
    }
    return least;
}

void estimate_partition_rows(const struct key_facts *facts, int32_t count,
                             const dk_table *divisions, int64_t *out)
{
    memset(out, 0, ((size_t)divisions->nrows - 1) * sizeof(*out));
    for (int32_t i = 0; i < count; i++) {
        int64_t nsamples = facts[i].marks->nrows - MARK_COUNT;
        int64_t nused = ESTIMATE_SAMPLES_MIN + ESTIMATE_SAMPLES / count;
        nused = nused < nsamples ? nused : nsamples;
        for (int64_t k = 0; k < nused; k++)
            out[partition_of(divisions, facts[i].marks->columns,
                             MARK_COUNT + k * nsamples / nused)] +=
                facts[i].nrows / nused + (k < facts[i].nrows % nused);
    }
}

dk_status piece_bounds_add(struct regroup_job *job, dk_table *divisions,
                           const int64_t *first_pieces, dk_task_id *out)
{
    dk_task_id *facts = NULL;
    int32_t count = 0;
    DK_TRY(exchange_learn(job, order_text_of(&label_ordering).text, &facts, &count));
    DK_TRY(regroup_push(job, dk_value_table(dk_table_ref(divisions))));
    for (int64_t i = 0; i < divisions->nrows; i++)
        DK_TRY(regroup_push(job, dk_value_int(first_pieces[i])));
    DK_TRY(regroup_push_tasks(job, facts, count));
    return regroup_add(job, "bounds", 0, "frame.piece_bounds", out);
}

/* ---- frame.piece_bounds() ---- */

struct pieces {
    const dk_table *divisions;
    const dk_value *firsts;
    int64_t count;
};

static bool read_pieces(const dk_value *args, size_t nargs, struct pieces *out)
{
    if (!nargs || !has_keys(args[0], &label_ordering))
        return false;
    *out = (struct pieces){.divisions = args[0].as.table, .firsts = args + 1};
    int64_t ndivisions = out->divisions->nrows;
    if (ndivisions < 2 || (int64_t)nargs <= ndivisions + 1)
        return false;
    for (int64_t i = 0; i < ndivisions; i++) {
        if (!is_number(out->firsts[i], i ? INT32_MAX / CANDIDATES_PER_PIECE : 1) ||
            (i && out->firsts[i].as.integer <= out->count))
            return false;
        out->count = out->firsts[i].as.integer;
    }
    return true;
}

/* Writes the first row of each piece, as a row of the divisions or of the candidates behind them. A
 * partition without candidates has all its rows in its last piece. */
static void pick_bounds(const struct pieces *pieces, const dk_table *candidates, int64_t *rows)
{
    int64_t ndivisions = pieces->divisions->nrows, end = 0;
    for (int64_t i = 0; i + 1 < ndivisions; i++) {
        int64_t first = pieces->firsts[i].as.integer, start = end;
        int64_t count = pieces->firsts[i + 1].as.integer - first;
        while (end < candidates->nrows &&
               partition_of(pieces->divisions, candidates->columns, end) == i)
            end++;
        for (int64_t k = 0; k < count; k++)
            rows[first + k] = k && end > start ? ndivisions + start + k * (end - start) / count : i;
    }
}

/* The divisions, each before all rows with its value, and then the candidates. */
static dk_status list_bounds(const dk_table *divisions, dk_table *candidates, dk_table **out,
                             dk_error *err)
{
    struct memory *memory = candidates->memory;
    struct column *columns[] = {divisions->columns[0], NULL};
    dk_table *tables[] = {NULL, candidates};
    struct vec ordinals;
    vec_init(&ordinals, memory, DK_INT64);
    dk_status status = vec_reset(&ordinals, divisions->nrows);
    if (status == DK_OK) {
        memset(ordinals.data, 0, (size_t)divisions->nrows * sizeof(int64_t));
        status = vec_freeze(&ordinals, &columns[1]);
    }
    if (status == DK_OK)
        status = table_new(memory, divisions->nrows, 2, (const char *const *)candidates->names,
                           columns, NULL, NULL, false, &tables[0]);
    status = status == DK_OK ? table_concat(memory, tables, 2, out, err) : error_nomem(err);
    dk_table_unref(tables[0]);
    column_unref(columns[1]);
    vec_deinit(&ordinals);
    return status;
}

static dk_status choose_among(const struct pieces *pieces, dk_table *candidates, dk_value *result,
                              dk_error *err)
{
    dk_table *all = NULL, *bounds = NULL;
    DK_TRY(list_bounds(pieces->divisions, candidates, &all, err));
    size_t nbytes = (size_t)pieces->count * sizeof(int64_t);
    int64_t *rows = memory_alloc(all->memory, nbytes);
    if (rows)
        pick_bounds(pieces, candidates, rows);
    dk_status status = rows ? table_take(all, 0, rows + 1, pieces->count - 1, true, &bounds, err)
                            : error_nomem(err);
    memory_free(all->memory, rows, nbytes);
    dk_table_unref(all);
    if (status == DK_OK)
        *result = dk_value_table(bounds);
    return status;
}

dk_status choose_piece_bounds(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                              dk_error *err)
{
    struct pieces pieces;
    dk_table *candidates = NULL;
    if (!read_pieces(args, nargs, &pieces))
        return task_wrong_arguments("frame.piece_bounds", err);
    size_t first = 1 + (size_t)pieces.divisions->nrows;
    DK_TRY(exchange_bounds(task, &label_ordering, args + first, nargs - first,
                           CANDIDATES_PER_PIECE * pieces.count, false, &candidates, err));
    dk_status status = choose_among(&pieces, candidates, result, err);
    dk_table_unref(candidates);
    return status;
}
