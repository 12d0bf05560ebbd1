/* A random part of the rows of each partition. */
#include <math.h>
#include <string.h>

#include <cdask/partitions.h>

#include "base/hash.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/ops/operator.h"
#include "frame/ops/tasks.h"
#include "frame/expr/unset.h"

/* ---- the task ---- */

/* The next number of a sequence that passes statistical tests (splitmix64). */
static uint64_t next_random(uint64_t *state)
{
    return hash_u64(*state += UINT64_C(0x9e3779b97f4a7c15));
}

/* Chooses places `begin` to `end` of a random order of the rows, and puts them in order again.
 * `rows` and `chosen` have room for all. Returns how many. */
static int64_t choose_rows(uint64_t seed, int64_t nrows, int64_t begin, int64_t end, int64_t *rows,
                           uint8_t *chosen)
{
    for (int64_t i = 0; i < nrows; i++)
        rows[i] = i;
    for (int64_t i = 0; i < end && i < nrows; i++) {
        int64_t j = i + (int64_t)(next_random(&seed) % (uint64_t)(nrows - i));
        int64_t row = rows[j];
        rows[j] = rows[i];
        rows[i] = row;
        chosen[row] = i >= begin;
    }
    int64_t count = 0;
    for (int64_t i = 0; i < nrows; i++) {
        rows[count] = i;
        count += chosen[i];
    }
    return count;
}

static int64_t place_at(double part, int64_t nrows)
{
    return (int64_t)nearbyint(part * (double)nrows);
}

dk_status sample_rows(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                      dk_error *err)
{
    (void)task;
    if (nargs != 4 || args[0].kind != DK_KIND_TABLE || args[1].kind != DK_KIND_INT ||
        args[2].kind != DK_KIND_FLOAT || args[3].kind != DK_KIND_FLOAT ||
        !(args[2].as.real >= 0 && args[2].as.real <= args[3].as.real && args[3].as.real <= 1))
        return task_wrong_arguments("frame.sample", err);
    dk_table *table = args[0].as.table, *out = NULL;
    size_t n = (size_t)table->nrows + 1;
    int64_t *rows = memory_alloc(table->memory, n * sizeof(*rows));
    uint8_t *chosen = memory_calloc(table->memory, n);
    dk_status status = rows && chosen ? DK_OK : error_nomem(err);
    if (status == DK_OK) {
        int64_t begin = place_at(args[2].as.real, table->nrows);
        int64_t end = place_at(args[3].as.real, table->nrows);
        int64_t count =
            choose_rows((uint64_t)args[1].as.integer, table->nrows, begin, end, rows, chosen);
        status = table_take(table, 0, rows, count, false, &out, err);
    }
    memory_free(table->memory, chosen, n);
    memory_free(table->memory, rows, n * sizeof(*rows));
    if (status == DK_OK)
        *result = dk_value_table(out);
    return status;
}

/* ---- the operator ---- */

enum { SEED, FROM, TO, NNUMBERS }; /* the last two are the bits of doubles */

static dk_status emit_sample(struct regroup_job *job)
{
    const int64_t *numbers = job->regroup->numbers;
    double from, to;
    memcpy(&from, &numbers[FROM], sizeof(from));
    memcpy(&to, &numbers[TO], sizeof(to));
    for (int32_t i = 0; i < job->rows->npartitions; i++) {
        uint64_t seed = (uint64_t)numbers[SEED] ^ (uint64_t)i << 32;
        DK_TRY(regroup_push(job, dk_value_task(job->inputs[0].tasks[i])));
        DK_TRY(regroup_push(job, dk_value_int((int64_t)next_random(&seed))));
        DK_TRY(regroup_push(job, dk_value_float(from)));
        DK_TRY(regroup_push(job, dk_value_float(to)));
        DK_TRY(regroup_add(job, "rows", i, "frame.sample", &job->out[i]));
    }
    return DK_OK;
}

static const struct row_operator sample_operator = {
    .name = "sample",
    .emit = emit_sample,
    .passes_columns = true,
    .stays_in_partition = true,
};

static dk_frame sample(dk_frame frame, double from, double to, uint64_t seed)
{
    const struct dk_expression *expression = frame.expression;
    int64_t numbers[NNUMBERS] = {(int64_t)seed};
    if (expression->error)
        return frame;
    if (expression->shape != SHAPE_FRAME && expression->shape != SHAPE_SERIES)
        return frame_fail(frame.dk, DK_EINVAL, "sample works on frames and series");
    if (!(from >= 0 && from <= to && to <= 1))
        return frame_fail(frame.dk, DK_EINVAL,
                          "sample: from %g to %g is not a range of fractions between 0 and 1", from,
                          to);
    memcpy(&numbers[FROM], &from, sizeof(from));
    memcpy(&numbers[TO], &to, sizeof(to));
    struct regroup regroup = {
        .operator= & sample_operator,
        .inputs = &expression,
        .ninputs = 1,
        .numbers = numbers,
        .nnumbers = NNUMBERS,
    };
    struct rowset wanted = {
        .npartitions = expression->rows->npartitions,
        .index_type = expression->rows->index_type,
        .index_fields = expression->rows->index_fields,
        .regroup = &regroup,
    };
    dk_error err = {0};
    if (dk_frame_divisions(frame, &wanted.table, &err) != DK_OK)
        return frame_error(frame.dk, &err);
    return regroup_frame(frame.dk, &wanted, expression);
}

dk_frame dk_sample(dk_frame frame, double from, double to, uint64_t seed)
{
    NEED_FRAMES(frame);
    building_begin(frame.dk);
    return hand_out_from(&frame, 1, sample(frame, from, to, seed));
}
