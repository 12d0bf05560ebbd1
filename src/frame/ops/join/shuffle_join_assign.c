/* frame.assign_buckets(): the task of a shuffle join that divides its work. */
#include "base/cursor.h"
#include "frame/ops/join/shuffle_join.h"
#include "frame/ops/shuffle/exchange_arguments.h"
#include "frame/ops/shuffle/shuffle_input.h"
#include "graph/context.h"

#define CELL_NUMBERS (int64_t)(sizeof(struct join_cell) / sizeof(int64_t))
/* The counts of so many map outputs are fetched at a time. */
#define FETCHED_MAPS 64

struct side {
    int number;
    int64_t nbuckets;
    struct shuffle_input directory; /* without `totals`, there is none, but: */
    const dk_value *counts;
    int64_t nmaps;
    int64_t *totals;
    struct vector *cells;
    int64_t next_map; /* of a visit */
};

static dk_status refuse_arguments(dk_error *err)
{
    return task_wrong_arguments("frame.assign_buckets", err);
}

/* ---- the counts of the maps ---- */

struct bucket_count {
    uint64_t bucket;
    uint64_t nrows;
};

/* Gets the struct bucket_count of `next_map`. False: they are none of this side. */
typedef bool count_visitor(const struct side *side, struct cursor counts);

/* A value has the counts of any number of maps. */
static bool visit_values(struct side *side, const dk_value *values, int64_t count,
                         count_visitor *visit)
{
    for (int64_t i = 0; i < count; i++) {
        size_t nbytes = 0;
        const char *data = values[i].kind == DK_KIND_BYTES ? dk_value_data(values[i], &nbytes) : "";
        for (struct cursor cursor = {data, data + nbytes, false}; cursor_left(&cursor);
             side->next_map++) {
            uint64_t ncounts = cursor_u64(&cursor);
            const char *counts = cursor_skip(&cursor, ncounts * sizeof(struct bucket_count));
            if (cursor.overrun || !visit(side, (struct cursor){counts, cursor.at, false}))
                return false;
        }
    }
    return true;
}

static dk_status visit_fetched(struct side *side, int64_t first, count_visitor *visit,
                               dk_error *err)
{
    dk_value values[FETCHED_MAPS] = {dk_value_null()};
    int64_t shard = side->nbuckets + COUNTS_SHARD, nleft = side->nmaps - first;
    const struct shard_range range = {shard, shard + 1, first,
                                      nleft < FETCHED_MAPS ? nleft : FETCHED_MAPS};
    dk_status status = shuffle_read_bytes(&side->directory, &range, values, err);
    if (status == DK_OK && !visit_values(side, values, range.nmaps, visit))
        status = refuse_arguments(err);
    for (int64_t i = 0; i < range.nmaps; i++)
        dk_value_unref(values[i]);
    return status;
}

static dk_status visit_counts(struct side *side, count_visitor *visit, dk_error *err)
{
    side->next_map = 0;
    for (int64_t first = 0; !side->counts && first < side->nmaps; first += FETCHED_MAPS)
        DK_TRY(visit_fetched(side, first, visit, err));
    bool are_good = !side->counts || visit_values(side, side->counts, side->nmaps, visit);
    return are_good && side->next_map == side->nmaps ? DK_OK : refuse_arguments(err);
}

/* Past the end, its bucket follows all others. */
static struct bucket_count next_count(struct cursor *counts)
{
    struct bucket_count count = {UINT64_MAX, 0};
    if (cursor_left(counts))
        cursor_take(counts, &count, sizeof(count));
    return count;
}

/* Sums each bucket in the place after its own, and all rows in the first. */
static bool add_counts(const struct side *side, struct cursor counts)
{
    while (cursor_left(&counts)) {
        struct bucket_count count = next_count(&counts);
        if (count.bucket >= (uint64_t)side->nbuckets ||
            __builtin_add_overflow(side->totals[0], count.nrows, &side->totals[0]))
            return false;
        side->totals[count.bucket + 1] += (int64_t)count.nrows;
    }
    return true;
}

static bool locate_cuts(const struct side *side, struct cursor counts)
{
    struct join_cell *cells = side->cells->data;
    struct bucket_count count = next_count(&counts);
    for (size_t i = 0; i < side->cells->count; i++) {
        while (count.bucket < (uint64_t)cells[i].from)
            count = next_count(&counts);
        if (count.nrows > INT64_MAX)
            return false;
        bucket_cut_locate(&cells[i].cuts[side->number], side->next_map,
                          count.bucket == (uint64_t)cells[i].from ? (int64_t)count.nrows : 0);
    }
    return true;
}

/* ---- the task ---- */

static size_t nbytes_of_totals(const struct side *side)
{
    return ((size_t)side->nbuckets + 1) * sizeof(int64_t);
}

static dk_status find_totals(dk_task *task, const dk_value *sources, int64_t count,
                             struct side *side, const int64_t **out, dk_error *err)
{
    if (sources->kind == DK_KIND_LIST) {
        if (!shuffle_input_open(task, sources, (size_t)count, &side->directory) ||
            side->directory.nbuckets != side->nbuckets + NEXTRA_SHARDS)
            return refuse_arguments(err);
        side->nmaps = side->directory.nmaps;
        *out = side->directory.totals;
        return DK_OK;
    }
    side->counts = sources;
    side->nmaps = count;
    *out = side->totals = memory_calloc(task->context->memory, nbytes_of_totals(side));
    if (!side->totals)
        return error_nomem(err);
    DK_TRY(visit_counts(side, add_counts, err));
    side->totals[0] = 0;
    for (int64_t i = 0; i < side->nbuckets; i++)
        side->totals[i + 1] += side->totals[i];
    return DK_OK;
}

static bool has_cuts(const struct side *side)
{
    for (size_t i = 0; i < side->cells->count; i++)
        if (((const struct join_cell *)side->cells->data)[i].cuts[side->number].is_cut)
            return true;
    return false;
}

static dk_status find_cells(dk_task *task, const dk_value *args, size_t nargs,
                            struct bucket_sizes *sizes, struct side sides[2], dk_error *err)
{
    const int64_t ends[] = {ASSIGN_SOURCES, ASSIGN_SOURCES + args[ASSIGN_NPROBE].as.integer,
                            (int64_t)nargs};
    for (int i = 0; i < 2; i++)
        DK_TRY(find_totals(task, args + ends[i], ends[i + 1] - ends[i], &sides[i],
                           &sizes->totals[i], err));
    if (assign_buckets(sizes, args[ASSIGN_NTASKS].as.integer, sides->cells) != DK_OK)
        return error_nomem(err);
    for (int i = 0; i < 2; i++)
        if (has_cuts(&sides[i]))
            DK_TRY(visit_counts(&sides[i], locate_cuts, err));
    /* The inputs of a hash join need not have their rows in the same order when they run again. */
    if (!sizes->ordinals)
        round_cuts_to_shards(sides->cells);
    return DK_OK;
}

static bool read_sizes(const dk_value *args, size_t nargs, struct bucket_sizes *out)
{
    struct bounds bounds;
    if (nargs < ASSIGN_SOURCES || !is_number(args[ASSIGN_KIND], JOIN_OUTER + 1) ||
        !is_positive(args[ASSIGN_NTASKS]) || !is_positive(args[ASSIGN_NPROBE]) ||
        (size_t)args[ASSIGN_NPROBE].as.integer >= nargs - ASSIGN_SOURCES)
        return false;
    *out = (struct bucket_sizes){.kind = (enum join_kind)args[ASSIGN_KIND].as.integer};
    for (int side = 0; side < 2; side++) {
        dk_value width = args[ASSIGN_WIDTHS + side], is_unique = args[ASSIGN_IS_UNIQUE + side];
        if (!is_number(width, INT32_MAX) || is_unique.kind != DK_KIND_BOOL)
            return false;
        out->widths[side] = width.as.integer ? (double)width.as.integer : 1;
        out->is_unique[side] = is_unique.as.boolean;
    }
    if (is_positive(args[ASSIGN_BUCKETS])) {
        out->nbuckets = args[ASSIGN_BUCKETS].as.integer;
    } else if (join_bounds_read(args[ASSIGN_BUCKETS], &bounds)) {
        out->nbuckets = bounds.count + 1;
        out->ordinals = bounds.ordinals;
    }
    return out->nbuckets;
}

static dk_status wrap_cells(const struct vector *cells, dk_value *out)
{
    struct column *column = NULL;
    dk_table *table = NULL;
    int64_t count = (int64_t)cells->count * CELL_NUMBERS;
    const struct view numbers = {.type = DK_INT64, .nrows = count, .data = cells->data};
    DK_TRY(column_copy(cells->memory, &numbers, &column, NULL));
    dk_status status = table_new(cells->memory, count, 1, NULL, &column, NULL, NULL, false, &table);
    column_unref(column);
    if (status == DK_OK)
        *out = dk_value_table(table);
    return status;
}

dk_status assign_join_buckets(dk_task *task, const dk_value *args, size_t nargs, dk_value *result,
                              dk_error *err)
{
    struct bucket_sizes sizes;
    struct vector cells;
    if (!read_sizes(args, nargs, &sizes))
        return refuse_arguments(err);
    *result = dk_value_null();
    if (args[ASSIGN_BUCKETS].kind == DK_KIND_TABLE && !sizes.ordinals)
        return DK_OK;
    struct side sides[] = {{SIDE_PROBE, sizes.nbuckets, .cells = &cells},
                           {SIDE_BUILD, sizes.nbuckets, .cells = &cells}};
    vector_init(&cells, task->context->memory, sizeof(struct join_cell));
    dk_status status = find_cells(task, args, nargs, &sizes, sides, err);
    if (status == DK_OK && wrap_cells(&cells, result) != DK_OK)
        status = error_nomem(err);
    for (int i = 0; i < 2; i++)
        memory_free(cells.memory, sides[i].totals, nbytes_of_totals(&sides[i]));
    vector_deinit(&cells);
    return status;
}

/* ---- its result ---- */

static bool is_good_cut(const struct bucket_cut *cut)
{
    return !cut->is_cut || (cut->first.map >= 0 && cut->first.map <= cut->last.map &&
                            cut->first.row >= 0 && cut->last.row >= 0);
}

bool assignment_read(dk_value value, int64_t nbuckets, struct assignment *out)
{
    const dk_table *table = value.kind == DK_KIND_TABLE ? value.as.table : NULL;
    if (!table || table->ncolumns != 1 || table->columns[0]->view.type != DK_INT64 ||
        table->nrows % CELL_NUMBERS)
        return false;
    *out = (struct assignment){table->columns[0]->view.data, table->nrows / CELL_NUMBERS};
    for (int64_t i = 0; i < out->count; i++) {
        const struct join_cell *cell = &out->cells[i];
        if (cell->task < (i ? cell[-1].task : 0) || cell->from < 0 || cell->from >= cell->to ||
            cell->to > nbuckets || !is_good_cut(&cell->cuts[SIDE_PROBE]) ||
            !is_good_cut(&cell->cuts[SIDE_BUILD]))
            return false;
    }
    return true;
}
