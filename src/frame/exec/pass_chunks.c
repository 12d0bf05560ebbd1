#include "frame/exec/pass_chunks.h"

#include <math.h>

#include "column/table.h"
#include "frame/exec/pass_parts.h"
#include "graph/task_parallel.h"
#include "graph/value.h"

/* A walk resumes for free, so its chunks are small, and the reader finds them in a cache. */
#define WALKED_PART       4
#define WALKED_NBYTES_MIN (INT64_C(256) << 10)
/* Each thread makes a batch of a range. But it decodes pages and dictionaries again, so it takes
 * the rows of about a page, unless these are more than a task may hold. */
#define RANGE_ROWS        (8.0 * MORSEL_ROWS)
#define TASK_BATCHES      4
#define RANGE_BATCHES_MAX 16
#define STRING_NBYTES     24

/* Where rows can be divided, each chunk is a range of them, which has column strips and many
 * threads. Elsewhere one walk goes through the partition. */
struct paused_pass {
    dk_value program_value;
    dk_value file;
    dk_value upstream; /* the paused pass that gives tables[0] in chunks; null: there is none */
    const struct program *program;
    struct pass_input input;
    struct walk *walk; /* NULL: it goes by ranges */
    int64_t nrows;
    int64_t next_row;
    double row_nbytes; /* of the result, for each input row: a guess, then the last range's */
    size_t ntables;
    dk_table *tables[];
};

static size_t paused_nbytes(size_t ntables)
{
    return sizeof(struct paused_pass) + ntables * sizeof(dk_table *);
}

static void free_paused(void *self)
{
    struct paused_pass *pass = self;
    struct memory *memory = pass->program->memory;
    walk_free(pass->walk);
    for (size_t i = 0; i < pass->ntables; i++)
        dk_table_unref(pass->tables[i]);
    dk_value_unref(pass->file);
    dk_value_unref(pass->upstream);
    dk_value_unref(pass->program_value);
    memory_free(memory, pass, paused_nbytes(pass->ntables));
}

static const dk_object_type paused_object = {.name = "frame.paused_pass", .free = free_paused};

/* A new reference to the paused pass in the result of a pass, or null. */
static dk_value paused_pass_of(dk_value result)
{
    size_t count = 0;
    const dk_value *items = dk_value_items(result, &count);
    return count == 2 && dk_value_as_object(items[1], &paused_object) ? dk_value_ref(items[1])
                                                                      : dk_value_null();
}

static dk_status hold_arguments(const dk_value *args, const struct pass_input *input, dk_value *out)
{
    const struct program *program = dk_value_as_object(args[0], &program_object);
    size_t ntables = (size_t)(input->scalars - input->tables) + (size_t)program->nscalars;
    struct paused_pass *pass = memory_calloc(program->memory, paused_nbytes(ntables));
    if (!pass)
        return DK_ENOMEM;
    pass->program_value = dk_value_ref(args[0]);
    pass->program = program;
    pass->ntables = ntables;
    for (size_t i = 0; i < ntables; i++)
        pass->tables[i] = dk_table_ref(input->tables[i]);
    pass->input = *input;
    pass->file = input->source ? dk_value_ref(args[PASS_INPUT_ARGUMENT]) : dk_value_null();
    pass->upstream = paused_pass_of(args[PASS_INPUT_ARGUMENT]);
    pass->input.tables = pass->tables;
    pass->input.joins = pass->tables + (input->joins - input->tables);
    pass->input.scalars = pass->tables + (input->scalars - input->tables);
    return value_object(program->memory, &paused_object, pass, out);
}

static double guess_row_nbytes(const struct program *program, const struct pass_input *input)
{
    const struct vector *registers = &program_sink(program, 0)->registers;
    double nbytes = sizeof(int64_t);
    bool is_fixed = true;
    for (size_t i = 0; i < registers->count; i++) {
        size_t width = type_nbytes(program_type(program, vector_int(registers, i)));
        nbytes += width ? (double)width : STRING_NBYTES;
        is_fixed &= width > 0;
    }
    if (is_fixed || !input->source || !input->source->type->row_nbytes)
        return nbytes;
    return fmax(nbytes, input->source->type->row_nbytes(input->source, input->partition));
}

/* A scan of columns is fastest in one go. */
static bool is_small_scan(const struct program *program, const struct pass_input *input)
{
    int64_t first_row = 0, nrows = 0;
    return input->source && input->source->type->row_nbytes && !program->njoins &&
           input->source->type->rows_of(input->source, input->partition, &first_row, &nrows) &&
           (double)nrows * guess_row_nbytes(program, input) <=
               TASK_BATCHES * (double)program->batch_nbytes;
}

/* The first range rests on a guess, and a filter may pass all rows of the next one. */
static int64_t count_range_rows(const struct paused_pass *pass, int32_t nthreads)
{
    double row_nbytes =
        fmax(pass->row_nbytes, guess_row_nbytes(pass->program, &pass->input) / TASK_BATCHES);
    double batch_rows = (double)pass->program->batch_nbytes / row_nbytes;
    double each = fmax(batch_rows, fmin(RANGE_ROWS, TASK_BATCHES * batch_rows));
    each = fmin(each, pass->next_row ? CHUNK_ROWS_MAX : RANGE_ROWS / 2);
    double nrows = ceil(fmin(nthreads * each, RANGE_BATCHES_MAX * batch_rows));
    return (int64_t)fmin(nrows, (double)(pass->nrows - pass->next_row));
}

static dk_status run_next_range(struct paused_pass *pass, const dk_task *task, int32_t nsiblings,
                                dk_value *out, dk_error *err)
{
    struct pass_input range = pass->input;
    dk_value list = dk_value_null();
    size_t count = 0;
    range.first_row = pass->next_row;
    range.nrows = count_range_rows(pass, task_parallel(task, nsiblings).nthreads);
    DK_TRY(pass_run_range(task, nsiblings, pass->program, &range, &list, err));
    *out = dk_value_ref(dk_value_items(list, &count)[0]);
    dk_value_unref(list);
    pass->next_row += range.nrows;
    pass->row_nbytes = (double)table_rows_nbytes(out->as.table) / (double)range.nrows;
    return DK_OK;
}

/* A call sees only the categories up to its chunk. */
static bool needs_whole_input(const struct program *program, const struct step *step)
{
    bool needs = step->kind == STEP_NUMBER || step->kind == STEP_POSITION ||
                 (step->kind == STEP_LOAD && step->input);
    if (step->kind != STEP_CALL)
        return needs;
    for (int32_t i = 0; i < step->ninputs; i++)
        needs |= program_type(program, step->inputs[i]) == DK_CATEGORY;
    return needs || program_type(program, step->out) == DK_CATEGORY;
}

bool pass_takes_chunks(const struct program *program)
{
    bool takes =
        program->batch_nbytes && !program->is_reading && !program->njoins && !program->limit;
    for (size_t i = 0; takes && i < program->steps.count; i++)
        takes = !needs_whole_input(program, &program_steps(program)[i]);
    return takes;
}

static dk_status make_chunk(const dk_task *task, dk_value paused, int32_t nsiblings, dk_value *out,
                            dk_error *err);

static bool has_upstream(const struct paused_pass *pass)
{
    return pass->upstream.kind == DK_KIND_OBJECT;
}

static dk_status run_upstream_chunk(struct paused_pass *pass, const dk_task *task,
                                    int32_t nsiblings, dk_value *out, dk_error *err)
{
    dk_value list = dk_value_null();
    size_t count = 0;
    if (!pass->tables[0]) {
        DK_TRY(make_chunk(task, pass->upstream, nsiblings, &list, err));
        pass->tables[0] = dk_table_ref(dk_value_items(list, &count)[0].as.table);
        dk_value_unref(pass->upstream);
        pass->upstream = paused_pass_of(list);
        dk_value_unref(list);
    }
    DK_TRY(pass_run_in_parallel(task, pass->program, &pass->input, &list, err));
    *out = dk_value_ref(dk_value_items(list, &count)[0]);
    dk_value_unref(list);
    pass->input.first_label += pass->tables[0]->nrows;
    dk_table_unref(pass->tables[0]);
    pass->tables[0] = NULL;
    return DK_OK;
}

static dk_status make_chunk(const dk_task *task, dk_value paused, int32_t nsiblings, dk_value *out,
                            dk_error *err)
{
    struct paused_pass *pass = dk_value_as_object(paused, &paused_object);
    dk_value items[2];
    bool is_over = false;
    if (has_upstream(pass)) {
        DK_TRY(run_upstream_chunk(pass, task, nsiblings, &items[0], err));
        is_over = !has_upstream(pass);
    } else if (pass->walk) {
        DK_TRY(walk_next_chunk(pass->walk, task, nsiblings, &items[0], err));
        is_over = walk_is_over(pass->walk);
    } else {
        DK_TRY(run_next_range(pass, task, nsiblings, &items[0], err));
        is_over = pass->next_row == pass->nrows;
    }
    items[1] = is_over ? dk_value_null() : dk_value_ref(paused);
    dk_status status = value_list(pass->program->memory, items, is_over ? 1 : 2, out);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status choose_walk_or_ranges(const dk_task *task, struct paused_pass *pass, dk_error *err)
{
    const struct program *program = pass->program;
    int64_t nbytes = program->batch_nbytes / WALKED_PART;
    pass->nrows = pass_count_divisible_rows(program, &pass->input);
    pass->row_nbytes = guess_row_nbytes(program, &pass->input);
    if (pass->nrows && (pass->input.source || task_parallel(task, program->ntasks).nthreads > 1))
        return DK_OK;
    return walk_new(program, &pass->input, nbytes < WALKED_NBYTES_MIN ? WALKED_NBYTES_MIN : nbytes,
                    &pass->walk, err);
}

dk_status pass_first_chunk(const dk_task *task, const dk_value *args,
                           const struct pass_input *input, dk_value *out, dk_error *err)
{
    const struct program *program = dk_value_as_object(args[0], &program_object);
    dk_value paused = dk_value_null();
    if (is_small_scan(program, input))
        return pass_run_in_parallel(task, program, input, out, err);
    if (hold_arguments(args, input, &paused) != DK_OK)
        return error_nomem(err);
    struct paused_pass *pass = dk_value_as_object(paused, &paused_object);
    dk_status status = has_upstream(pass) ? DK_OK : choose_walk_or_ranges(task, pass, err);
    if (status == DK_OK)
        status = make_chunk(task, paused, program->ntasks, out, err);
    dk_value_unref(paused);
    return status;
}

dk_status pass_next_chunk(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                          dk_error *err)
{
    if (nargs != 2 || !dk_value_as_object(args[0], &paused_object) || args[1].kind != DK_KIND_INT)
        return task_wrong_arguments(RESUME_PASS, err);
    return make_chunk(task, args[0], (int32_t)args[1].as.integer, result, err);
}
