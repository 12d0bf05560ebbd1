#include "frame/exec/top_lookahead.h"

#include <string.h>

#include "column/kernels/sort/top_k.h"
#include "frame/exec/skip.h"

/* Where contenders are everywhere, fewer and fewer have their key read twice. */
#define FAILURES_PER_WAIT 4
#define WAIT_MAX          16

/* Skipped rows would have to give their categories. Strips read the same rows several times. */
void top_lookahead_init(struct top_lookahead *ahead, const struct morsel *morsel,
                        const struct top_bound *bound)
{
    const struct program *program = morsel->program;
    *ahead = (struct top_lookahead){0};
    if (!bound->filter || !bound->filter->domain || morsel->strips.of_loads ||
        skip_reads_categories(program, morsel->input->source))
        return;
    *ahead = (struct top_lookahead){.morsel = morsel, .bound = bound};
    vec_init(&ahead->keys, program->memory, morsel->loads[bound->column].type);
    vec_init(&ahead->mask, program->memory, DK_BOOL);
}

void top_lookahead_deinit(struct top_lookahead *ahead)
{
    if (!ahead->morsel)
        return;
    if (ahead->scan)
        ahead->morsel->input->source->type->close(ahead->scan);
    vec_deinit(&ahead->keys);
    vec_deinit(&ahead->mask);
    *ahead = (struct top_lookahead){0};
}

static dk_status open_key_scan(struct top_lookahead *ahead)
{
    const struct program *program = ahead->morsel->program;
    const struct pass_input *input = ahead->morsel->input;
    const struct source_type *type = input->source->type;
    const int32_t *column = (const int32_t *)program->loads.data + ahead->bound->column;
    DK_TRY(type->open(program->memory, input->source, input->partition, column, 1, &ahead->scan,
                      NULL));
    if (input->nrows)
        type->narrow(ahead->scan, input->first_row, input->nrows);
    return DK_OK;
}

/* Goes to the next batch, which ends at `end` or before. Nothing is read yet. */
static dk_status next_batch(struct top_lookahead *ahead, int64_t end, int64_t *nrows)
{
    const struct source_type *type = ahead->morsel->input->source->type;
    DK_TRY(type->next(ahead->scan, end - ahead->next_row, nrows, NULL));
    ahead->next_row += *nrows;
    return *nrows ? DK_OK : DK_EIO; /* there are no more rows */
}

static dk_status find_contenders(struct top_lookahead *ahead, int64_t row)
{
    const struct source_type *type = ahead->morsel->input->source->type;
    const struct top_bound *bound = ahead->bound;
    int64_t nrows = 0;
    if (!ahead->scan)
        DK_TRY(open_key_scan(ahead));
    while (ahead->next_row < row)
        DK_TRY(next_batch(ahead, row, &nrows));
    DK_TRY(next_batch(ahead, row + MORSEL_ROWS, &nrows));
    DK_TRY(type->load(ahead->scan, 0, 1, NULL, nrows, &ahead->keys, NULL));
    DK_TRY(vec_reset(&ahead->mask, nrows));
    const struct view keys = vec_view(&ahead->keys);
    uint8_t *mask = ahead->mask.data;
    top_k_mark_within(&keys, bound->descends, bound->missing_first, top_k_bound(bound->ranks),
                      mask);
    const uint8_t *first = memchr(mask, 1, (size_t)nrows);
    int64_t end = nrows;
    while (first && !mask[end - 1])
        end--;
    ahead->begin = row + (first ? first - mask : nrows);
    ahead->end = row + end;
    ahead->nfailures = 2 * (ahead->end - ahead->begin) > nrows ? ahead->nfailures + 1 : 0;
    int64_t wait = ahead->nfailures / FAILURES_PER_WAIT;
    ahead->wait = wait < WAIT_MAX ? wait : WAIT_MAX;
    return DK_OK;
}

/* False: nothing is known of the rows from `row` on. */
static bool look_ahead(struct top_lookahead *ahead, int64_t row)
{
    uint64_t value = 0;
    if (!top_k_value_of(top_k_bound(ahead->bound->ranks), ahead->keys.type, ahead->bound->descends,
                        &value))
        return false;
    if (ahead->wait) {
        ahead->wait--;
        return false;
    }
    if (find_contenders(ahead, row) == DK_OK)
        return true;
    top_lookahead_deinit(ahead);
    return false;
}

bool top_lookahead_excludes(struct top_lookahead *ahead, int64_t row, int64_t *nrows)
{
    if (!ahead->morsel || (row >= ahead->next_row && !look_ahead(ahead, row)))
        return false;
    int64_t end = row < ahead->begin ? ahead->begin : ahead->end;
    end = row < end ? end : ahead->next_row;
    *nrows = end - row < *nrows ? end - row : *nrows;
    return row < ahead->begin || row >= ahead->end;
}
