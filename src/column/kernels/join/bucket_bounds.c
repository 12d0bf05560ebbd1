#include "column/kernels/join/bucket_bounds.h"

#include "column/kernels/join/bucket_assignment.h"
#include "column/kernels/sort/key_sample.h"

/* A key is frequent from this fraction of a task's work on, */
#define TASK_FRACTION 8
/* and if so many sampled rows have it. */
#define SEEN_MIN 4

struct choice {
    const struct join_samples *samples;
    struct key_sample sample;
    int64_t nleft_marks;
    int64_t ntasks;
    double frequent_work;   /* the least of a frequent key */
    struct vector rows;     /* of int64_t: the marks that are bounds, */
    struct vector ordinals; /* and their ordinals */
};

struct sampled_key {
    int64_t end; /* of its rows in the sample */
    int64_t row; /* one of the marks */
    double nrows[2];
    int64_t seen[2];
};

/* Moves to the next key; false at the end. `key` begins with all zero. */
static bool next_key(const struct choice *choice, struct sampled_key *key)
{
    static const struct ordering ascending = {.nkeys = 1};
    const struct key_sample *sample = &choice->sample;
    struct column *const *keys = sample->marks->columns;
    for (*key = (struct sampled_key){key->end, .row = -1}; key->end < sample->marks->nrows;
         key->end++) {
        int64_t row = sample->rows[key->end];
        if (sample->weights[row] == 0)
            continue;
        if (key->row < 0)
            key->row = row;
        else if (ordering_compare(&ascending, keys, key->row, keys, row) != 0)
            break;
        key->nrows[row >= choice->nleft_marks] += sample->weights[row];
        key->seen[row >= choice->nleft_marks]++;
    }
    return key->row >= 0;
}

static double estimate_work(const struct choice *choice, const struct sampled_key *key)
{
    if (key->seen[0] >= SEEN_MIN && key->seen[1] >= SEEN_MIN)
        return work_of_key(choice->samples->kind, key->nrows[0], key->nrows[1]);
    return key->nrows[0] + key->nrows[1];
}

static bool is_frequent(const struct choice *choice, const struct sampled_key *key)
{
    return choice->ntasks > 1 && key->seen[0] + key->seen[1] >= SEEN_MIN &&
           estimate_work(choice, key) >= choice->frequent_work;
}

static dk_status add_bound(struct choice *choice, int64_t row, int64_t ordinal)
{
    DK_TRY(vector_append(&choice->rows, &row, 1));
    return vector_append(&choice->ordinals, &ordinal, 1);
}

/* The other keys have `nrows` in all, and share `nbuckets`. */
static dk_status add_bounds(struct choice *choice, double nrows, int64_t nbuckets)
{
    double share = nrows / (double)nbuckets, passed = 0;
    int64_t due = 1;
    for (struct sampled_key key = {0}; next_key(choice, &key);) {
        if (is_frequent(choice, &key)) {
            DK_TRY(add_bound(choice, key.row, 0));
            DK_TRY(add_bound(choice, key.row, AFTER_KEY));
            continue;
        }
        bool begins_bucket = due < nbuckets && passed >= share * (double)due;
        passed += key.nrows[0] + key.nrows[1];
        if (begins_bucket)
            DK_TRY(add_bound(choice, key.row, 0));
        while (begins_bucket && due < nbuckets && passed >= share * (double)due)
            due++;
    }
    return DK_OK;
}

static dk_status make_bounds(const struct choice *choice, bool has_ordinals, dk_table **out)
{
    const dk_table *marks = choice->sample.marks;
    struct column *columns[2] = {NULL};
    int64_t count = (int64_t)choice->rows.count;
    const struct view ordinals = {.type = DK_INT64, .nrows = count, .data = choice->ordinals.data};
    dk_status status = column_take(marks->memory, &marks->columns[0]->view, choice->rows.data,
                                   count, &columns[0], NULL);
    if (status == DK_OK && has_ordinals)
        status = column_copy(marks->memory, &ordinals, &columns[1], NULL);
    if (status == DK_OK)
        status = table_new(marks->memory, count, 1 + has_ordinals, NULL, columns, NULL, NULL, false,
                           out);
    column_unref(columns[0]);
    column_unref(columns[1]);
    return status;
}

static dk_status choose_in_sample(struct choice *choice, dk_table **out)
{
    double work = 0, nrows = 0;
    bool has_frequent = false;
    for (struct sampled_key key = {0}; next_key(choice, &key);)
        work += estimate_work(choice, &key);
    choice->frequent_work = work / (double)(choice->ntasks * TASK_FRACTION);
    for (struct sampled_key key = {0}; next_key(choice, &key);) {
        if (is_frequent(choice, &key))
            has_frequent = true;
        else
            nrows += key.nrows[0] + key.nrows[1];
    }
    DK_TRY(add_bounds(choice, nrows, choice->ntasks * (has_frequent ? BUCKETS_PER_JOIN_TASK : 1)));
    return make_bounds(choice, has_frequent, out);
}

dk_status choose_bucket_bounds(struct memory *memory, const struct join_samples *samples,
                               int64_t ntasks, dk_table **out, dk_error *err)
{
    struct choice choice = {.samples = samples, .ntasks = ntasks};
    dk_table *marks = NULL;
    for (int64_t i = 0; i < samples->nleft; i++)
        choice.nleft_marks += samples->facts[i].marks->nrows;
    DK_TRY(key_facts_marks(memory, samples->facts, samples->count, &marks, err));
    vector_init(&choice.rows, memory, sizeof(int64_t));
    vector_init(&choice.ordinals, memory, sizeof(int64_t));
    dk_status status = key_sample_open(&(struct ordering){.nkeys = 1}, samples->facts,
                                       samples->count, marks, &choice.sample);
    if (status == DK_OK) {
        status = choose_in_sample(&choice, out);
        key_sample_close(&choice.sample);
    }
    vector_deinit(&choice.ordinals);
    vector_deinit(&choice.rows);
    dk_table_unref(marks);
    return status == DK_OK ? DK_OK : error_nomem(err);
}
