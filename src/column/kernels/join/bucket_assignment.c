#include "column/kernels/join/bucket_assignment.h"

#include <math.h>

#include "column/kernels/join/bucket_bounds.h"
#include "column/table.h"

/* A bucket is skewed if it has the work of so many tasks. That is more than 2, so that there is a
 * task for each of them and for each run of buckets around them. */
#define SKEWED_SHARES 2.01

/* ---- the work in a bucket ---- */

static bool has_matches(enum join_kind kind)
{
    return kind != JOIN_SEMI && kind != JOIN_ANTI;
}

double work_of_key(enum join_kind kind, double nleft, double nright)
{
    return fmax(nleft + nright, has_matches(kind) ? nleft * nright : 0);
}

static bool has_one_key(const struct bucket_sizes *sizes, int64_t bucket)
{
    return sizes->ordinals && bucket + 1 < sizes->nbuckets && sizes->ordinals[bucket] == AFTER_KEY;
}

static int64_t count_rows(const struct bucket_sizes *sizes, int side, int64_t from, int64_t to)
{
    return sizes->totals[side][to] - sizes->totals[side][from];
}

static int64_t least_of(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* Two rows show that a key repeats, and one that it is there. */
static int64_t count_needed(const struct bucket_sizes *sizes, int side, int64_t bucket)
{
    int64_t nrows = count_rows(sizes, side, bucket, bucket + 1);
    if (!has_one_key(sizes, bucket))
        return nrows;
    if (sizes->is_unique[side])
        return least_of(nrows, 2);
    return side == SIDE_BUILD && !has_matches(sizes->kind) ? least_of(nrows, 1) : nrows;
}

static bool may_give_rows(const struct bucket_sizes *sizes, int64_t bucket)
{
    if (!count_needed(sizes, SIDE_PROBE, bucket))
        return sizes->kind == JOIN_OUTER;
    if (!count_needed(sizes, SIDE_BUILD, bucket))
        return sizes->kind != JOIN_INNER && sizes->kind != JOIN_SEMI;
    return sizes->kind != JOIN_ANTI || !has_one_key(sizes, bucket);
}

static double work_of_side(const struct bucket_sizes *sizes, int side, int64_t bucket)
{
    return sizes->widths[side] * (double)count_needed(sizes, side, bucket);
}

static double work_of_bucket(const struct bucket_sizes *sizes, int64_t bucket)
{
    double probe = work_of_side(sizes, SIDE_PROBE, bucket),
           build = work_of_side(sizes, SIDE_BUILD, bucket);
    if (!may_give_rows(sizes, bucket) && !sizes->is_unique[SIDE_PROBE] &&
        !sizes->is_unique[SIDE_BUILD])
        return 0;
    return has_one_key(sizes, bucket) ? work_of_key(sizes->kind, probe, build) : probe + build;
}

/* ---- cells ---- */

static int64_t count_parts(const struct bucket_sizes *sizes, int side, int64_t bucket, int64_t most)
{
    int64_t nrows = count_needed(sizes, side, bucket);
    return sizes->is_unique[side] || !nrows ? 1 : least_of(nrows, most);
}

/* Into how many parts `ntasks` cut each side. To keep the order, only a bucket of one key is cut,
 * and its build side only once each probe row has a task. */
static void choose_parts(const struct bucket_sizes *sizes, int64_t bucket, int64_t ntasks,
                         int64_t nparts[2])
{
    nparts[SIDE_PROBE] = nparts[SIDE_BUILD] = 1;
    if (has_one_key(sizes, bucket)) {
        nparts[SIDE_PROBE] = count_parts(sizes, SIDE_PROBE, bucket, ntasks);
        nparts[SIDE_BUILD] = count_parts(sizes, SIDE_BUILD, bucket, ntasks / nparts[SIDE_PROBE]);
    } else if (!sizes->ordinals) {
        bool is_build_larger =
            work_of_side(sizes, SIDE_BUILD, bucket) > work_of_side(sizes, SIDE_PROBE, bucket);
        int side = is_build_larger && has_matches(sizes->kind) ? SIDE_BUILD : SIDE_PROBE;
        nparts[side] = count_parts(sizes, side, bucket, ntasks);
    }
}

static struct bucket_cut cut_side(const struct bucket_sizes *sizes, int side, int64_t bucket,
                                  int64_t part, int64_t nparts)
{
    int64_t nrows = count_needed(sizes, side, bucket);
    return (struct bucket_cut){
        .is_cut = nparts > 1 || nrows < count_rows(sizes, side, bucket, bucket + 1),
        .first.row = first_row_of_part(nrows, (int32_t)part, (int32_t)nparts),
        .last.row = first_row_of_part(nrows, (int32_t)part + 1, (int32_t)nparts) - 1,
    };
}

static bool is_whole(const struct join_cell *cell)
{
    return !cell->cuts[SIDE_PROBE].is_cut && !cell->cuts[SIDE_BUILD].is_cut;
}

/* Neighbouring buckets become one cell, which takes one request. */
static dk_status add_cell(const struct bucket_sizes *sizes, const struct join_cell *cell,
                          struct vector *cells)
{
    struct join_cell *last =
        cells->count ? (struct join_cell *)cells->data + cells->count - 1 : NULL;
    if (!last || last->task != cell->task || !is_whole(last) || !is_whole(cell) ||
        count_rows(sizes, SIDE_PROBE, last->to, cell->from) ||
        count_rows(sizes, SIDE_BUILD, last->to, cell->from))
        return vector_append(cells, cell, 1);
    last->to = cell->to;
    return DK_OK;
}

static dk_status add_bucket(const struct bucket_sizes *sizes, int64_t bucket, int64_t task,
                            int64_t ntasks, struct vector *cells)
{
    int64_t nparts[2];
    choose_parts(sizes, bucket, ntasks, nparts);
    for (int64_t i = 0; i < nparts[SIDE_PROBE] * nparts[SIDE_BUILD]; i++) {
        struct join_cell cell = {.task = task + i, .from = bucket, .to = bucket + 1};
        const int64_t parts[] = {i / nparts[SIDE_BUILD], i % nparts[SIDE_BUILD]};
        for (int side = SIDE_PROBE; side <= SIDE_BUILD; side++)
            cell.cuts[side] = cut_side(sizes, side, bucket, parts[side], nparts[side]);
        DK_TRY(add_cell(sizes, &cell, cells));
    }
    return DK_OK;
}

/* ---- tasks ---- */

/* One skewed bucket, or all buckets up to the next one. */
struct run {
    int64_t from;
    int64_t to;
    double work;
    bool is_skewed;
};

/* Moves to the next run that has work; false at the end. `run` begins with all zero. */
static bool next_run(const struct bucket_sizes *sizes, double share, struct run *run)
{
    for (*run = (struct run){.from = run->to, .to = run->to}; run->to < sizes->nbuckets;
         run->to++) {
        double work = work_of_bucket(sizes, run->to);
        if (work > SKEWED_SHARES * share) {
            if (run->work == 0)
                *run = (struct run){run->to, run->to + 1, work, true};
            break;
        }
        run->work += work;
    }
    return run->work > 0;
}

/* A bucket goes to the task in whose share its middle lies. */
static dk_status add_run(const struct bucket_sizes *sizes, const struct run *run, int64_t task,
                         int64_t ntasks, struct vector *cells)
{
    double before = 0;
    if (run->is_skewed)
        return add_bucket(sizes, run->from, task, ntasks, cells);
    for (int64_t bucket = run->from; bucket < run->to; bucket++) {
        double work = work_of_bucket(sizes, bucket);
        int64_t number = (int64_t)((before + work / 2) / run->work * (double)ntasks);
        if (work > 0)
            DK_TRY(add_bucket(sizes, bucket, task + least_of(number, ntasks - 1), 1, cells));
        before += work;
    }
    return DK_OK;
}

/* Each run gets one task. The others are shared out by the work that exceeds one. */
dk_status assign_buckets(const struct bucket_sizes *sizes, int64_t ntasks, struct vector *cells)
{
    double share = 0, excess = 0, passed = 0;
    int64_t nspare = ntasks, task = 0, nruns = 0;
    for (int64_t bucket = 0; bucket < sizes->nbuckets; bucket++)
        share += work_of_bucket(sizes, bucket) / (double)ntasks;
    for (struct run run = {0}; next_run(sizes, share, &run); nspare--)
        excess += fmax(0, run.work - share);
    for (struct run run = {0}; next_run(sizes, share, &run);) {
        passed += fmax(0, run.work - share);
        int64_t end = ++nruns + (passed > 0 ? llround(passed / excess * (double)nspare) : 0);
        DK_TRY(add_run(sizes, &run, task, end - task, cells));
        task = end;
    }
    return DK_OK;
}

/* ---- cuts ---- */

static void locate_row(struct shard_row *at, int64_t map, int64_t nrows)
{
    if (at->map == map && at->row >= nrows)
        *at = (struct shard_row){map + 1, at->row - nrows};
}

void bucket_cut_locate(struct bucket_cut *cut, int64_t map, int64_t nrows)
{
    locate_row(&cut->first, map, nrows);
    locate_row(&cut->last, map, nrows);
}

/* A shard goes to the cut that has its first row. False: this one gets none. */
static bool round_cut(struct bucket_cut *cut)
{
    cut->first = (struct shard_row){cut->first.map + (cut->first.row > 0), 0};
    cut->last.row = INT64_MAX;
    return !cut->is_cut || cut->first.map <= cut->last.map;
}

void round_cuts_to_shards(struct vector *cells)
{
    struct join_cell *all = cells->data;
    size_t count = 0;
    for (size_t i = 0; i < cells->count; i++)
        if (round_cut(&all[i].cuts[SIDE_PROBE]) && round_cut(&all[i].cuts[SIDE_BUILD]))
            all[count++] = all[i];
    cells->count = count;
}

void bucket_cut_narrow(const struct bucket_cut *cut, int64_t map, int64_t *start, int64_t *stop)
{
    if (!cut->is_cut)
        return;
    if (map < cut->first.map || map > cut->last.map)
        *stop = *start;
    if (map == cut->last.map && cut->last.row < *stop - *start)
        *stop = *start + cut->last.row + 1;
    if (map == cut->first.map)
        *start += least_of(cut->first.row, *stop - *start);
}
