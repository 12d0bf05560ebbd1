#include "column/kernels/join/hot_keys.h"

#include <string.h>

#include "column/kernels/sort/key_sample.h"
#include "column/vec.h"

/* A key is looked at from so much of a part on. */
#define PART_FRACTION 8
/* So many rows of the sample tell that a key repeats. */
#define SEEN_MIN 4

static const struct ordering ascending = {.nkeys = 1};

/* ---- the keys of the sample ---- */

struct sampled_key {
    int64_t at;  /* where its rows end in the sample */
    int64_t row; /* one of the marks */
    double nrows[2];
    int64_t seen[2];
};

/* The next key; false at the end. Begins with all zero. */
static bool next_key(const struct key_sample *sample, int64_t nleft_marks, struct sampled_key *key)
{
    int64_t nmarks = sample->marks->nrows, at = key->at;
    *key = (struct sampled_key){.row = -1};
    for (; at < nmarks; at++) {
        int64_t row = sample->rows[at];
        if (sample->weights[row] == 0)
            continue;
        if (key->row < 0)
            key->row = row;
        else if (ordering_compare(&ascending, sample->marks->columns, key->row,
                                  sample->marks->columns, row) != 0)
            break;
        key->nrows[row >= nleft_marks] += sample->weights[row];
        key->seen[row >= nleft_marks]++;
    }
    key->at = at;
    return key->row >= 0;
}

static int64_t count_left_marks(const struct hot_join *join, const struct key_facts *facts)
{
    int64_t nmarks = 0;
    for (int64_t i = 0; i < join->nleft; i++)
        nmarks += facts[i].marks->nrows;
    return nmarks;
}

/* What the rows of a key are for a part: those that go in, or come out if they are more. */
static double weigh_key(const struct hot_join *join, double nleft, double nright)
{
    bool multiplies = join->kind != JOIN_SEMI && join->kind != JOIN_ANTI;
    double product = multiplies ? nleft * nright : 0;
    return product > nleft + nright ? product : nleft + nright;
}

/* ---- finding hot ones ---- */

static double guess_weight(const struct hot_join *join, const struct sampled_key *key)
{
    if (key->seen[0] >= SEEN_MIN && key->seen[1] >= SEEN_MIN)
        return weigh_key(join, key->nrows[0], key->nrows[1]);
    return key->nrows[0] + key->nrows[1];
}

static int64_t find_hot(const struct hot_join *join, const struct key_sample *sample,
                        int64_t nleft_marks, int64_t *rows)
{
    struct sampled_key key = {0};
    double total = 0;
    int64_t count = 0;
    while (next_key(sample, nleft_marks, &key))
        total += guess_weight(join, &key);
    double least = total / (double)(join->nparts * PART_FRACTION);
    key = (struct sampled_key){0};
    while (join->nparts > 1 && next_key(sample, nleft_marks, &key))
        if (key.seen[0] + key.seen[1] >= SEEN_MIN && guess_weight(join, &key) >= least)
            rows[count++] = key.row;
    return count;
}

dk_status hot_keys_find(const struct hot_join *join, const struct key_facts *facts,
                        struct column **out, struct memory *memory, dk_error *err)
{
    struct key_sample sample;
    dk_table *marks = NULL;
    DK_TRY(key_facts_marks(memory, facts, join->count, &marks, err));
    size_t nbytes = (size_t)marks->nrows * sizeof(int64_t);
    int64_t *rows = memory_alloc(memory, nbytes);
    dk_status status = rows ? DK_OK : error_nomem(err);
    if (status == DK_OK && key_sample_open(&ascending, facts, join->count, marks, &sample) != DK_OK)
        status = error_nomem(err);
    if (status == DK_OK) {
        int64_t count = find_hot(join, &sample, count_left_marks(join, facts), rows);
        key_sample_close(&sample);
        status = column_take(memory, &marks->columns[0]->view, rows, count, out, err);
    }
    memory_free(memory, rows, nbytes);
    dk_table_unref(marks);
    return status;
}

#define IDS_BLOCK 1024

/* Writes the number of each row's hot key, or -1. */
static dk_status number_keys(struct column *hot, struct column *keys, int64_t *numbers)
{
    struct join_table table;
    int32_t ids[IDS_BLOCK];
    DK_TRY(join_table_build(keys->memory, &hot, 1, &(struct join_build_options){0}, &table, NULL));
    for (int64_t start = 0, nrows = keys->view.nrows; start < nrows; start += IDS_BLOCK) {
        struct view block =
            view_slice(&keys->view, start, nrows - start < IDS_BLOCK ? nrows - start : IDS_BLOCK);
        join_table_find(&table, &block, ids);
        for (int64_t i = 0; i < block.nrows; i++)
            numbers[start + i] = join_table_first_row(&table, ids[i]);
    }
    join_table_deinit(&table);
    return DK_OK;
}

dk_status hot_keys_count(struct column *hot, struct column *keys, int64_t *counts)
{
    int64_t nrows = keys->view.nrows;
    int64_t *numbers = memory_alloc_bulk(keys->memory, (size_t)nrows * sizeof(*numbers));
    dk_status status = numbers ? number_keys(hot, keys, numbers) : DK_ENOMEM;
    memset(counts, 0, (size_t)hot->view.nrows * sizeof(*counts));
    for (int64_t i = 0; status == DK_OK && i < nrows; i++)
        if (numbers[i] >= 0)
            counts[numbers[i]]++;
    memory_free(keys->memory, numbers, (size_t)nrows * sizeof(*numbers));
    return status;
}

/* ---- cutting them ---- */

/* Parts end where the weights of the keys so far reach the next multiple of `share`, as far as keys
 * allow it. */
struct cutting {
    const struct hot_join *join;
    double share;
    double passed;
    int64_t due; /* which multiple is next */
    int64_t *bounds;
    int64_t nbounds; /* so it is the number of the part, too */
    struct hot_cell *cells;
    int64_t ncells;
};

/* Whether a part begins with this key. */
static bool begin_part(struct cutting *cutting, int64_t row)
{
    if (cutting->nbounds + 1 >= cutting->join->nparts ||
        cutting->passed < cutting->share * (double)cutting->due)
        return false;
    cutting->bounds[cutting->nbounds++] = row;
    return true;
}

static void skip_multiples(struct cutting *cutting)
{
    while (cutting->due < cutting->join->nparts &&
           cutting->passed >= cutting->share * (double)cutting->due)
        cutting->due++;
}

static void cut_plain(struct cutting *cutting, const struct sampled_key *key)
{
    bool begins = begin_part(cutting, key->row);
    cutting->passed += key->nrows[0] + key->nrows[1];
    if (begins)
        skip_multiples(cutting);
}

/* Adds a cell; all but the first of a key begin a part. */
static void add_cell(struct cutting *cutting, int64_t row, const struct hot_cell *cell)
{
    struct hot_cell *made = cutting->cells + cutting->ncells;
    if (cutting->ncells++ && made[-1].key == cell->key)
        cutting->bounds[cutting->nbounds++] = row;
    *made = *cell;
    made->part = cutting->nbounds;
}

/* Few rows of ours: each is beside all of theirs in some cells. */
static void cut_theirs(struct cutting *cutting, int64_t row, struct hot_cell cell, int64_t ncells)
{
    int ours = cutting->join->ours, theirs = 1 - ours;
    int64_t nours = cell.to[ours], ntheirs = cell.to[theirs], nrows = nours ? nours : 1;
    int64_t each = ncells / nrows < ntheirs ? ncells / nrows : ntheirs;
    for (int64_t i = 0; i < nrows * each; i++) {
        int64_t k = i % each;
        cell.from[ours] = i / each;
        cell.to[ours] = nours ? i / each + 1 : 0;
        cell.from[theirs] = (int64_t)((double)ntheirs * (double)k / (double)each);
        cell.to[theirs] =
            k + 1 < each ? (int64_t)((double)ntheirs * (double)(k + 1) / (double)each) : ntheirs;
        add_cell(cutting, row, &cell);
    }
}

/* Each cell has all of theirs and some of ours, so that its part becomes as full as others. */
static void cut_ours(struct cutting *cutting, int64_t row, struct hot_cell cell, int64_t ncells,
                     double weight)
{
    int ours = cutting->join->ours;
    int64_t nours = cell.to[ours];
    for (int64_t i = 0; i < ncells; i++) {
        double end = cutting->share * (double)(cutting->due + i) - cutting->passed;
        cell.to[ours] = i + 1 < ncells ? (int64_t)((double)nours * (end / weight)) : nours;
        if (cell.from[ours] == cell.to[ours] && (nours || i + 1 < ncells))
            continue; /* theirs would be there once more, and meet nothing */
        add_cell(cutting, row, &cell);
        cell.from[ours] = cell.to[ours];
    }
}

static void cut_hot(struct cutting *cutting, int64_t row, int64_t key, const int64_t nrows[2],
                    double weight)
{
    const struct hot_join *join = cutting->join;
    struct hot_cell cell = {.key = key, .to = {nrows[0], nrows[1]}};
    if (begin_part(cutting, row))
        skip_multiples(cutting);
    int64_t ncells = 1, most = join->nparts - cutting->nbounds;
    while (ncells < most && cutting->due + ncells <= join->nparts &&
           cutting->share * (double)(cutting->due + ncells - 1) < cutting->passed + weight)
        ncells++;
    if (nrows[join->ours] >= ncells || nrows[1 - join->ours] <= 1)
        cut_ours(cutting, row, cell, ncells, weight);
    else
        cut_theirs(cutting, row, cell, ncells);
    cutting->passed += weight;
    skip_multiples(cutting);
}

/* How many rows of each side are needed; false: nothing comes of the key. */
static bool are_needed(enum join_kind kind, int64_t ours, int64_t *theirs)
{
    switch (kind) {
    case JOIN_OUTER:
        return true;
    case JOIN_KEEP:
        return ours > 0;
    case JOIN_ANTI:
        return ours > 0 && !*theirs;
    case JOIN_SEMI:
        *theirs = *theirs > 0;
        break;
    case JOIN_INNER:
        break;
    }
    return ours > 0 && *theirs > 0;
}

/* The rows with a hot key that are needed, and their weight; 0: there are none. */
static double count_hot(const struct hot_join *join, const int64_t *counts, int64_t nhot,
                        int64_t key, int64_t nrows[2])
{
    nrows[0] = nrows[1] = 0;
    for (int64_t i = 0; i < join->count; i++)
        nrows[i >= join->nleft] += counts[i * nhot + key];
    bool are = are_needed(join->kind, nrows[join->ours], &nrows[1 - join->ours]);
    return are ? weigh_key(join, (double)nrows[0], (double)nrows[1]) : 0;
}

/* Hot keys are among those of the sample, in the same order. */
static bool is_hot(const struct key_sample *sample, struct column *hot, int64_t next,
                   const struct sampled_key *key)
{
    return next < hot->view.nrows &&
           ordering_compare(&ascending, &hot, next, sample->marks->columns, key->row) == 0;
}

/* The weight of all keys. */
static double weigh_all(const struct hot_join *join, const struct key_sample *sample,
                        int64_t nleft_marks, struct column *hot, const int64_t *counts)
{
    struct sampled_key key = {0};
    int64_t next = 0, nrows[2];
    double total = 0;
    while (next_key(sample, nleft_marks, &key))
        total += is_hot(sample, hot, next, &key)
                     ? count_hot(join, counts, hot->view.nrows, next++, nrows)
                     : key.nrows[0] + key.nrows[1];
    return total;
}

static void cut_keys(struct cutting *cutting, const struct key_sample *sample, int64_t nleft_marks,
                     struct column *hot, const int64_t *counts)
{
    const struct hot_join *join = cutting->join;
    struct sampled_key key = {0};
    int64_t next = 0, nrows[2];
    cutting->share = weigh_all(join, sample, nleft_marks, hot, counts) / (double)join->nparts;
    cutting->due = 1;
    while (next_key(sample, nleft_marks, &key)) {
        if (!is_hot(sample, hot, next, &key)) {
            cut_plain(cutting, &key);
            continue;
        }
        double weight = count_hot(join, counts, hot->view.nrows, next, nrows);
        if (weight > 0)
            cut_hot(cutting, key.row, next, nrows, weight);
        next++;
    }
}

static dk_status wrap_bounds(const dk_table *marks, const struct cutting *cutting, dk_table **out,
                             dk_error *err)
{
    struct column *keys = NULL;
    DK_TRY(column_take(marks->memory, &marks->columns[0]->view, cutting->bounds, cutting->nbounds,
                       &keys, err));
    dk_status status =
        table_new(marks->memory, cutting->nbounds, 1, NULL, &keys, NULL, NULL, false, out);
    column_unref(keys);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status cut_marks(struct cutting *cutting, const struct key_facts *facts, dk_table *marks,
                           struct column *hot, const int64_t *counts)
{
    struct key_sample sample;
    if (!cutting->bounds || !cutting->cells)
        return DK_ENOMEM;
    DK_TRY(key_sample_open(&ascending, facts, cutting->join->count, marks, &sample));
    cut_keys(cutting, &sample, count_left_marks(cutting->join, facts), hot, counts);
    key_sample_close(&sample);
    return DK_OK;
}

dk_status hot_keys_cut(const struct hot_join *join, const struct key_facts *facts,
                       struct column *hot, const int64_t *counts, dk_table **bounds,
                       struct column **cells, dk_error *err)
{
    struct memory *memory = hot->memory;
    struct vec made;
    dk_table *marks = NULL;
    size_t nbounds_nbytes = (size_t)join->nparts * sizeof(int64_t);
    /* Each cell is the first one of its key, or begins a part. */
    int64_t ncells_max = hot->view.nrows + join->nparts;
    DK_TRY(key_facts_marks(memory, facts, join->count, &marks, err));
    vec_init(&made, memory, DK_INT64);
    dk_status status = vec_reset(&made, ncells_max * HOT_CELL_NUMBERS);
    struct cutting cutting = {.join = join,
                              .bounds = memory_alloc(memory, nbounds_nbytes),
                              .cells = status == DK_OK ? made.data : NULL};
    status = cut_marks(&cutting, facts, marks, hot, counts);
    made.nrows = cutting.ncells * HOT_CELL_NUMBERS;
    if (status == DK_OK)
        status = vec_freeze(&made, cells);
    if (status != DK_OK)
        error_nomem(err);
    else if ((status = wrap_bounds(marks, &cutting, bounds, err)) != DK_OK)
        column_unref(*cells);
    memory_free(memory, cutting.bounds, nbounds_nbytes);
    vec_deinit(&made);
    dk_table_unref(marks);
    return status;
}

/* ---- spreading them ---- */

/* The rows of a partition that have a hot key, key after key. */
struct hot_rows {
    int64_t *numbers; /* of each row's hot key, or -1 */
    int64_t *starts;  /* of the rows of each key, and behind the last one */
    int64_t *rows;
};

static void list_rows(const struct hot_rows *hot, int64_t nkeys, int64_t nrows)
{
    memset(hot->starts, 0, (size_t)(nkeys + 2) * sizeof(*hot->starts));
    for (int64_t i = 0; i < nrows; i++)
        hot->starts[hot->numbers[i] + 2] += hot->numbers[i] >= 0;
    for (int64_t key = 2; key <= nkeys + 1; key++)
        hot->starts[key] += hot->starts[key - 1];
    for (int64_t i = 0; i < nrows; i++) /* each start becomes that of the next key */
        if (hot->numbers[i] >= 0)
            hot->rows[hot->starts[hot->numbers[i] + 1]++] = i;
}

/* The rows of the partition that are in a cell: a piece of the list of its key. */
static int64_t rows_in_cell(const struct hot_spread *spread, const struct hot_rows *hot,
                            const struct hot_cell *cell, const int64_t **rows)
{
    int64_t start = hot->starts[cell->key], nrows = hot->starts[cell->key + 1] - start;
    int64_t first = spread->firsts[cell->key], from = cell->from[spread->side];
    int64_t to = cell->to[spread->side];
    from = from > first ? from - first : 0;
    to = to > first ? to - first : 0;
    to = to < nrows ? to : nrows;
    *rows = hot->rows + start + from;
    return from < to ? to - from : 0;
}

/* Cells come by part, and name what there is. */
static bool are_cells(const struct hot_spread *spread, int64_t nparts)
{
    int64_t part = 0, nkeys = spread->hot->view.nrows;
    for (int64_t i = 0; i < spread->ncells; i++) {
        const struct hot_cell *cell = &spread->cells[i];
        if (cell->part < part || cell->part >= nparts || cell->key < 0 || cell->key >= nkeys)
            return false;
        part = cell->part;
    }
    for (int64_t key = 0; key < nkeys; key++)
        if (spread->firsts[key] < 0)
            return false;
    return true;
}

/* The rows of all cells and those without a hot key, part after part; `out` NULL: only counts them.
 */
static int64_t spread_rows(const struct hot_spread *spread, const struct hot_rows *hot,
                           int64_t nparts, const int64_t *starts, const int64_t *rows,
                           int64_t *out_starts, int64_t *out)
{
    int64_t count = 0, cell = 0;
    for (int64_t part = 0; part < nparts; part++) {
        if (out)
            out_starts[part] = count;
        for (int64_t i = starts[part]; i < starts[part + 1]; i++) {
            int64_t row = rows ? rows[i] : i;
            if (hot->numbers[row] >= 0)
                continue;
            if (out)
                out[count] = row;
            count++;
        }
        for (; cell < spread->ncells && spread->cells[cell].part == part; cell++) {
            const int64_t *piece = NULL;
            int64_t nrows = rows_in_cell(spread, hot, &spread->cells[cell], &piece);
            if (out && nrows)
                memcpy(out + count, piece, (size_t)nrows * sizeof(*out));
            count += nrows;
        }
    }
    return count;
}

static dk_status write_spread(const struct hot_spread *spread, const struct hot_rows *hot,
                              struct memory *memory, int64_t nparts, int64_t *starts,
                              struct column **rows)
{
    struct vec made, made_starts;
    struct column *spread_out = NULL;
    const int64_t *before = *rows ? (*rows)->view.data : NULL;
    int64_t count = spread_rows(spread, hot, nparts, starts, before, NULL, NULL);
    vec_init(&made, memory, DK_INT64);
    vec_init(&made_starts, memory, DK_INT64);
    dk_status status = vec_reset(&made, count);
    if (status == DK_OK)
        status = vec_reset(&made_starts, nparts + 1);
    if (status == DK_OK) {
        int64_t *at = made_starts.data;
        at[nparts] = spread_rows(spread, hot, nparts, starts, before, at, made.data);
        memcpy(starts, at, (size_t)(nparts + 1) * sizeof(*starts));
        status = vec_freeze(&made, &spread_out);
    }
    if (status == DK_OK) {
        column_unref(*rows);
        *rows = spread_out;
    }
    vec_deinit(&made_starts);
    vec_deinit(&made);
    return status;
}

dk_status hot_keys_spread(const struct hot_spread *spread, struct column *keys, int64_t nparts,
                          int64_t *starts, struct column **rows)
{
    struct memory *memory = keys->memory;
    int64_t nrows = keys->view.nrows, nkeys = spread->hot->view.nrows;
    if (!are_cells(spread, nparts))
        return DK_EPARSE;
    size_t nbytes = (size_t)nrows * sizeof(int64_t), starts_nbytes = (size_t)(nkeys + 2) * 8;
    struct hot_rows hot = {memory_alloc_bulk(memory, nbytes), memory_alloc(memory, starts_nbytes),
                           memory_alloc_bulk(memory, nbytes)};
    dk_status status = hot.numbers && hot.starts && hot.rows
                           ? number_keys(spread->hot, keys, hot.numbers)
                           : DK_ENOMEM;
    if (status == DK_OK) {
        list_rows(&hot, nkeys, nrows);
        status = write_spread(spread, &hot, memory, nparts, starts, rows);
    }
    memory_free(memory, hot.rows, nbytes);
    memory_free(memory, hot.starts, starts_nbytes);
    memory_free(memory, hot.numbers, nbytes);
    return status;
}
