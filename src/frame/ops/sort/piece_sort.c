#include "frame/ops/sort/piece_sort.h"

#include "column/kernels/sort/key_sample.h"
#include "column/vec.h"
#include "frame/ops/shuffle/exchange.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/plan/emission.h"
#include "graph/context.h"
#include "graph/value.h"

/* ---- the graph ---- */

dk_status piece_facts_add(struct regroup_job *job, const struct sampled_pieces *pieces,
                          int32_t partition, dk_task_id *out)
{
    const char *order = pieces->order;
    const dk_task_id *facts = pieces->facts;
    int32_t first = (int32_t)pieces->firsts[partition],
            count = (int32_t)pieces->firsts[partition + 1] - first;
    dk_task_id *samples =
        arena_alloc(&job->emission->lowering->arena, (size_t)count * sizeof(*samples));
    dk_task_id ordinals = {0};
    if (!samples)
        return DK_ENOMEM;
    DK_TRY(exchange_push_order(job, order));
    DK_TRY(regroup_push(job, dk_value_int(partition)));
    DK_TRY(regroup_push(job, dk_value_int(first)));
    DK_TRY(regroup_push(job, dk_value_int(pieces->nsamples)));
    DK_TRY(regroup_push_tasks(job, facts + first, count));
    DK_TRY(regroup_add(job, "place-samples", partition, "frame.place_samples", &ordinals));
    for (int32_t i = first; i < first + count; i++) {
        DK_TRY(exchange_push_order(job, order));
        DK_TRY(regroup_push(job, dk_value_int(i)));
        DK_TRY(regroup_push_tasks(job, (dk_task_id[]){ordinals, pieces->tables[i]}, 2));
        DK_TRY(regroup_add(job, "sample", i, "frame.sample_piece", &samples[i - first]));
    }
    DK_TRY(exchange_push_order(job, order));
    DK_TRY(regroup_push_tasks(job, facts + first, count));
    DK_TRY(regroup_push_tasks(job, samples, count));
    return regroup_add(job, "unite-facts", partition, "frame.unite_facts", out);
}

dk_status piece_sort_choose(struct regroup_job *job, const char *order, dk_task_id *out)
{
    int32_t npieces = 0, ninputs = (int32_t)job->regroup->nnumbers - PIECE_SORT_FIRSTS - 1;
    int64_t each = job->regroup->numbers[PIECE_SORT_EACH];
    int64_t nsamples = exchange_count_samples(job, job->regroup->nkeys, ninputs);
    dk_task_id *facts = NULL;
    DK_TRY(exchange_learn(job, order, &facts, &npieces));
    dk_task_id *whole =
        arena_alloc(&job->emission->lowering->arena, (size_t)ninputs * sizeof(*whole));
    if (!whole)
        return DK_ENOMEM;
    const struct sampled_pieces pieces = {
        order, nsamples, job->regroup->numbers + PIECE_SORT_FIRSTS, job->inputs[0].tasks, facts};
    for (int32_t i = 0; i < ninputs; i++)
        DK_TRY(piece_facts_add(job, &pieces, i, &whole[i]));
    DK_TRY(exchange_push_order(job, order));
    DK_TRY(regroup_push(job, dk_value_int(job->rows->npartitions / each)));
    DK_TRY(regroup_push(job, dk_value_bool(job->regroup->sort.keeps_groups)));
    DK_TRY(regroup_push_tasks(job, whole, ninputs));
    DK_TRY(regroup_add(job, "bounds", 0, "frame.bounds", out));
    if (each == 1)
        return DK_OK;
    DK_TRY(exchange_push_order(job, order));
    DK_TRY(regroup_push(job, dk_value_int(each)));
    DK_TRY(regroup_push(job, dk_value_task(*out)));
    DK_TRY(regroup_push_tasks(job, facts, npieces));
    return regroup_add(job, "refine-bounds", 0, "frame.refine_bounds", out);
}

/* ---- tables of keys and ordinals ---- */

static bool is_marks(dk_value value, int32_t nkeys)
{
    return value.kind == DK_KIND_TABLE && value.as.table->ncolumns == nkeys + 1 &&
           value.as.table->columns[nkeys]->view.type == DK_INT64;
}

/* Takes the columns, of which some may be NULL if `status` is an error. */
static dk_status make_marks(dk_status status, struct memory *memory, struct column **columns,
                            int32_t nkeys, int64_t nrows, dk_value *result)
{
    dk_table *marks = NULL;
    if (status == DK_OK)
        status = table_new(memory, nrows, nkeys + 1, NULL, columns, NULL, NULL, false, &marks);
    if (status == DK_OK)
        *result = dk_value_table(marks);
    for (int32_t i = 0; i <= nkeys; i++)
        column_unref(columns[i]);
    return status;
}

/* Appends a struct key_facts for each value, and adds their rows to `*nrows`. */
static dk_status read_facts(const dk_value *values, size_t count, int32_t nkeys,
                            struct vector *facts, int64_t *nrows, dk_error *err)
{
    for (size_t i = 0; i < count; i++) {
        struct key_facts one = {.marks = NULL};
        DK_TRY(exchange_facts(values[i], nkeys, &one, err));
        if (one.nrows >= ORDINAL(1, 0) - *nrows)
            return error_set(err, DK_ETYPE, "malformed partition statistics");
        if (vector_append(facts, &one, 1) != DK_OK)
            return error_nomem(err);
        *nrows += one.nrows;
    }
    return DK_OK;
}

/* ---- frame.place_samples() ---- */

enum { PLACE_ORDER, PLACE_PARTITION, PLACE_FIRST, PLACE_NSAMPLES, PLACE_FACTS };

static dk_status list_ordinals(struct memory *memory, const dk_value *args,
                               const struct key_facts *pieces, int64_t nrows, dk_value *result)
{
    int64_t nsamples = args[PLACE_NSAMPLES].as.integer, count = nrows < nsamples ? nrows : nsamples;
    struct column *column = NULL;
    struct vec ordinals;
    vec_init(&ordinals, memory, DK_INT64);
    dk_status status = vec_reset(&ordinals, count);
    for (int64_t i = 0, piece = 0, nbefore = 0; i < count && status == DK_OK; i++) {
        int64_t row = key_facts_sampled_row(args[PLACE_PARTITION].as.integer, nrows, count, i);
        while (row - nbefore >= pieces[piece].nrows)
            nbefore += pieces[piece++].nrows;
        ((int64_t *)ordinals.data)[i] =
            ORDINAL(args[PLACE_FIRST].as.integer + piece, row - nbefore);
    }
    if (status == DK_OK)
        status = vec_freeze(&ordinals, &column);
    vec_deinit(&ordinals);
    return make_marks(status, memory, &column, 0, count, result);
}

dk_status place_samples(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct ordering ordering;
    struct vector facts;
    int64_t nrows = 0;
    if (nargs <= PLACE_FACTS || !read_order(args[PLACE_ORDER], &ordering) ||
        !is_partition_number(args[PLACE_PARTITION]) ||
        !is_number(args[PLACE_FIRST], (INT64_MAX >> ORDINAL_BITS) - (int64_t)nargs) ||
        !is_number(args[PLACE_NSAMPLES], FACTS_SAMPLE + 1))
        return task_wrong_arguments("frame.place_samples", err);
    vector_init(&facts, memory, sizeof(struct key_facts));
    dk_status status =
        read_facts(args + PLACE_FACTS, nargs - PLACE_FACTS, ordering.nkeys, &facts, &nrows, err);
    if (status == DK_OK && list_ordinals(memory, args, facts.data, nrows, result) != DK_OK)
        status = error_nomem(err);
    vector_deinit(&facts);
    return status;
}

/* ---- frame.sample_piece() ---- */

enum { SAMPLE_ORDER, SAMPLE_PIECE, SAMPLE_ORDINALS, SAMPLE_TABLE, SAMPLE_NARGS };

dk_status sample_piece(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                       dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct ordering ordering;
    if (nargs != SAMPLE_NARGS || !read_order(args[SAMPLE_ORDER], &ordering) ||
        !is_partition_number(args[SAMPLE_PIECE]) || !is_marks(args[SAMPLE_ORDINALS], 0) ||
        args[SAMPLE_ORDINALS].as.table->nrows > FACTS_SAMPLE ||
        !has_keys(args[SAMPLE_TABLE], &ordering))
        return task_wrong_arguments("frame.sample_piece", err);
    const dk_table *table = args[SAMPLE_TABLE].as.table;
    const struct view *ordinals = &args[SAMPLE_ORDINALS].as.table->columns[0]->view;
    int64_t first = ORDINAL(args[SAMPLE_PIECE].as.integer, 0), count = 0;
    int64_t rows[FACTS_SAMPLE] = {0}, places[FACTS_SAMPLE] = {0};
    for (int64_t i = 0; i < ordinals->nrows; i++) {
        int64_t ordinal = ((const int64_t *)ordinals->data)[i];
        if (ordinal < first || ordinal - first >= table->nrows)
            continue;
        places[count] = i;
        rows[count++] = ordinal - first;
    }
    struct column *columns[ORDERING_MAX + 1] = {NULL};
    dk_status status = column_take(memory, ordinals, places, count, &columns[ordering.nkeys], err);
    for (int32_t i = 0; i < ordering.nkeys && status == DK_OK; i++)
        status = column_take(memory, &table->columns[i]->view, rows, count, &columns[i], err);
    status = make_marks(status, memory, columns, ordering.nkeys, count, result);
    return status == DK_ENOMEM ? error_nomem(err) : status;
}

/* ---- frame.unite_facts() ---- */

/* The ends of a partition, among the marks of its pieces. Also gives the other facts of `whole`. */
static void unite_ends(const struct ordering *ordering, const struct key_facts *pieces,
                       size_t npieces, struct column *const *marks, int64_t ends[MARK_COUNT],
                       struct key_facts *whole)
{
    whole->is_sorted = true;
    for (int64_t i = 0, at = 0; i < (int64_t)npieces; at += pieces[i++].marks->nrows) {
        if (!pieces[i].nrows)
            continue;
        whole->nmissing +=
            pieces[i].nmissing < pieces[i].nrows ? pieces[i].nmissing : pieces[i].nrows;
        whole->is_sorted &=
            pieces[i].is_sorted && (!at || ordering_compare(ordering, marks, ends[MARK_LAST], marks,
                                                            at + MARK_FIRST) <= 0);
        if (ordering_compare(ordering, marks, at + MARK_FIRST, marks, ends[MARK_FIRST]) < 0)
            ends[MARK_FIRST] = at + MARK_FIRST;
        if (ordering_compare(ordering, marks, at + MARK_LAST, marks, ends[MARK_LAST]) >= 0)
            ends[MARK_LAST] = at + MARK_LAST;
        if (view_is_valid(&marks[0]->view, at + MARK_PRESENT) &&
            (view_is_null(&marks[0]->view, ends[MARK_PRESENT]) ||
             ordering_compare(ordering, marks, at + MARK_PRESENT, marks, ends[MARK_PRESENT]) >= 0))
            ends[MARK_PRESENT] = at + MARK_PRESENT;
    }
}

/* The marks of `facts`, and after them those of `count` tables, which stand for no rows. */
static dk_status concat_marks(struct memory *memory, struct vector *facts, const dk_value *tables,
                              size_t count, dk_table **out, dk_error *err)
{
    for (size_t i = 0; i < count; i++)
        if (vector_append(facts, &(struct key_facts){.marks = tables[i].as.table}, 1) != DK_OK)
            return error_nomem(err);
    return key_facts_marks(memory, facts->data, (int64_t)facts->count, out, err);
}

dk_status unite_facts(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                      dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct ordering ordering;
    struct vector facts;
    size_t npieces = nargs / 2;
    int64_t nrows = 0, nsamples = 0;
    int64_t rows[MARK_COUNT + FACTS_SAMPLE] = {0};
    struct key_facts whole = {.marks = NULL};
    dk_table *all = NULL;
    if (!npieces || nargs % 2 == 0 || !read_order(args[0], &ordering) ||
        ordering.nkeys >= ORDERING_MAX)
        return task_wrong_arguments("frame.unite_facts", err);
    for (size_t i = 1 + npieces; i < nargs; i++) {
        if (!is_marks(args[i], ordering.nkeys) || args[i].as.table->nrows > FACTS_SAMPLE - nsamples)
            return task_wrong_arguments("frame.unite_facts", err);
        nsamples += args[i].as.table->nrows;
    }
    vector_init(&facts, memory, sizeof(struct key_facts));
    dk_status status = read_facts(args + 1, npieces, ordering.nkeys, &facts, &nrows, err);
    if (status == DK_OK)
        status = concat_marks(memory, &facts, args + 1 + npieces, npieces, &all, err);
    if (status == DK_OK) {
        unite_ends(&ordering, facts.data, npieces, all->columns, rows, &whole);
        for (int64_t i = 0; i < nsamples; i++)
            rows[MARK_COUNT + i] = all->nrows - nsamples + i;
        status =
            table_take(all, 0, rows, nsamples ? MARK_COUNT + nsamples : 0, true, &whole.marks, err);
    }
    dk_table_unref(all);
    vector_deinit(&facts);
    DK_TRY(status);
    const dk_value items[] = {dk_value_table(whole.marks), dk_value_int(nsamples ? nrows : 0),
                              dk_value_int(whole.nmissing), dk_value_bool(whole.is_sorted)};
    return value_list(memory, items, 4, result) == DK_OK ? DK_OK : error_nomem(err);
}

/* ---- frame.refine_bounds() ---- */

enum { REFINE_ORDER, REFINE_EACH, REFINE_BOUNDS, REFINE_FACTS };

/* Appends the marks that cut the sorted sample [start, end) into `each` pieces of equal weight,
 * and the bound at `end`, if there is one. That also ends the pieces for which no mark is left. */
static dk_status cut_part(const struct key_sample *sample, int64_t start, int64_t end, int64_t each,
                          struct vector *rows)
{
    double total = 0, passed = 0;
    for (int64_t i = start; i < end; i++)
        total += sample->weights[sample->rows[i]];
    for (int64_t piece = 1, i = start; piece <= each; piece++) {
        while (i < end && (piece == each || passed < total * (double)piece / (double)each))
            passed += sample->weights[sample->rows[i++]];
        if (i < sample->marks->nrows)
            DK_TRY(vector_append(rows, &sample->rows[i], 1));
    }
    return DK_OK;
}

/* The last `nbounds` marks of the sample are the bounds of the parts. */
static dk_status cut_parts(const struct key_sample *sample, int64_t nbounds, int64_t each,
                           dk_value *result, dk_error *err)
{
    int64_t nmarks = sample->marks->nrows;
    dk_table *bounds = NULL;
    dk_status status = DK_OK;
    struct vector rows;
    vector_init(&rows, sample->marks->memory, sizeof(int64_t));
    for (int64_t start = 0, end = 0; end <= nmarks && status == DK_OK; end++) {
        if (end < nmarks && sample->rows[end] < nmarks - nbounds)
            continue;
        status = cut_part(sample, start, end, each, &rows);
        start = end;
    }
    if (status == DK_OK)
        status = table_take(sample->marks, 0, rows.data, (int64_t)rows.count, true, &bounds, err);
    if (status == DK_OK)
        *result = dk_value_table(bounds);
    vector_deinit(&rows);
    return status;
}

/* Rows that equal a bound without an ordinal are behind it, as they are with a negative one. */
static dk_status add_ordinals(dk_value bounds, int32_t nkeys, dk_value *out)
{
    const dk_table *table = bounds.as.table;
    struct column *columns[ORDERING_MAX + 1] = {NULL};
    for (int32_t i = 0; i < nkeys; i++)
        columns[i] = column_ref(table->columns[i]);
    columns[nkeys] = is_marks(bounds, nkeys)
                         ? column_ref(table->columns[nkeys])
                         : column_range(table->memory, -table->nrows, table->nrows);
    return make_marks(columns[nkeys] ? DK_OK : DK_ENOMEM, table->memory, columns, nkeys,
                      table->nrows, out);
}

dk_status refine_bounds(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                        dk_error *err)
{
    struct memory *memory = task->context->memory;
    struct ordering ordering;
    struct vector facts;
    struct key_sample sample;
    int64_t nrows = 0;
    dk_table *all = NULL;
    dk_value bounds = dk_value_null();
    if (nargs <= REFINE_FACTS || !read_order(args[REFINE_ORDER], &ordering) ||
        ordering.nkeys >= ORDERING_MAX || !is_partition_number(args[REFINE_EACH]) ||
        !has_keys(args[REFINE_BOUNDS], &ordering))
        return task_wrong_arguments("frame.refine_bounds", err);
    vector_init(&facts, memory, sizeof(struct key_facts));
    dk_status status =
        read_facts(args + REFINE_FACTS, nargs - REFINE_FACTS, ordering.nkeys, &facts, &nrows, err);
    if (status == DK_OK)
        status = add_ordinals(args[REFINE_BOUNDS], ordering.nkeys, &bounds);
    if (status == DK_OK)
        status = concat_marks(memory, &facts, &bounds, 1, &all, err);
    dk_value_unref(bounds);
    if (status == DK_OK)
        status = key_sample_open(&ordering, facts.data, (int64_t)facts.count - 1, all, &sample);
    if (status == DK_OK) {
        status = cut_parts(&sample, args[REFINE_BOUNDS].as.table->nrows,
                           args[REFINE_EACH].as.integer, result, err);
        key_sample_close(&sample);
    }
    dk_table_unref(all);
    vector_deinit(&facts);
    return status == DK_ENOMEM ? error_nomem(err) : status;
}
