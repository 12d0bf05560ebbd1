/* Every allocation fails once in the tasks of a shuffle join that divide a skewed bucket. */
#include "out_of_memory.h"

#include "column/kernels/join/join.h"

/* The build side is two partitions of NFREQUENT zeros. */
enum { NMAPS = 2, NTASKS = 4, NFREQUENT = 20, NPROBE = 2, NJOINED = NMAPS * NFREQUENT + 1 };
static const int64_t probe_keys[NPROBE] = {0, 5}, build_keys[NMAPS * NFREQUENT];

struct join_graph {
    dk_context *dk;
    dk_graph *graph;
    bool is_sorted;
    dk_value tables[1 + NMAPS]; /* the probe side's is the first */
    dk_value buckets, directories[2], assignment;
    dk_task_id results[NTASKS + 2];
};

#define ADD_TASK(self, function, out, ...)                                                         \
    add_task(self, function, (dk_value[]){__VA_ARGS__},                                            \
             sizeof((dk_value[]){__VA_ARGS__}) / sizeof(dk_value), out)

static dk_status add_task(struct join_graph *self, const char *function, const dk_value *args,
                          size_t nargs, dk_value *out)
{
    dk_task_id task = {0};
    DK_TRY(dk_graph_add(self->graph, dk_key_at("task", (int64_t)dk_graph_ntasks(self->graph)),
                        function, args, nargs, &task, NULL));
    *out = dk_value_task(task);
    return DK_OK;
}

static dk_status add_tables(struct join_graph *self)
{
    for (int i = 0; i <= NMAPS; i++) {
        const int64_t *keys = i ? build_keys : probe_keys;
        const dk_array columns[] = {{"key", DK_INT64, keys, NULL}, {"again", DK_INT64, keys, NULL}};
        dk_table *table = NULL;
        DK_TRY(dk_table_from_arrays(self->dk, columns, 1 + self->is_sorted, i ? NFREQUENT : NPROBE,
                                    &table, NULL));
        DK_TRY(ADD_TASK(self, "frame.number", &self->tables[i], dk_value_int(0),
                        dk_value_table(table)));
    }
    return DK_OK;
}

static dk_status add_bounds(struct join_graph *self)
{
    dk_value facts[1 + NMAPS], order, one = dk_value_int(1);
    for (int i = 0; i <= NMAPS; i++) {
        DK_TRY(dk_value_text(self->dk, "l+", 2, &order));
        DK_TRY(ADD_TASK(self, "frame.facts", &facts[i], order, dk_value_int(i), self->tables[i]));
    }
    return ADD_TASK(self, "frame.join_bounds", &self->buckets, dk_value_int(JOIN_KEEP),
                    dk_value_int(NTASKS), one, one, one, facts[0], facts[1], facts[2]);
}

static dk_status add_assignment(struct join_graph *self)
{
    dk_value maps[1 + NMAPS], one = dk_value_int(1), no = dk_value_bool(false);
    for (int i = 0; i <= NMAPS; i++)
        DK_TRY(ADD_TASK(self, "frame.shard_join", &maps[i], self->buckets, one, dk_value_int(0),
                        dk_value_int(i ? i - 1 : 0), self->tables[i]));
    DK_TRY(ADD_TASK(self, "frame.barrier", &self->directories[0], maps[0]));
    DK_TRY(ADD_TASK(self, "frame.barrier", &self->directories[1], maps[1], maps[2]));
    return ADD_TASK(self, "frame.assign_buckets", &self->assignment, self->buckets,
                    dk_value_int(JOIN_KEEP), dk_value_int(NTASKS), one, one, no, no, one,
                    self->directories[0], self->directories[1]);
}

static dk_status add_joins(struct join_graph *self)
{
    dk_value plan, task, zero = dk_value_int(0), no = dk_value_bool(false);
    DK_TRY(add_tables(self));
    if (self->is_sorted)
        DK_TRY(add_bounds(self));
    DK_TRY(add_assignment(self));
    for (int i = 0; i < NTASKS; i++) {
        DK_TRY(dk_value_text(self->dk, "k-", 2, &plan));
        DK_TRY(ADD_TASK(self, "frame.join_share", &task, dk_value_int(i), self->assignment,
                        self->directories[0], self->directories[1], plan,
                        dk_value_int(!self->is_sorted), no, no, no));
        self->results[i].id = task.as.task;
    }
    DK_TRY(ADD_TASK(self, "frame.check_shares", &task, zero, self->assignment, self->directories[0],
                    zero, no, dk_value_int(2)));
    self->results[NTASKS].id = task.as.task;
    DK_TRY(ADD_TASK(self, "frame.sort_share", &task, zero, self->assignment, self->directories[0],
                    zero));
    self->results[NTASKS + 1].id = task.as.task;
    return DK_OK;
}

static dk_status fetch_and_join(dk_context *dk, bool is_sorted)
{
    struct join_graph self = {.dk = dk, .is_sorted = is_sorted, .buckets = dk_value_int(1)};
    dk_value results[NTASKS + 2];
    size_t count = is_sorted ? NTASKS + 2 : NTASKS;
    int64_t nrows = 0;
    DK_TRY(dk_graph_new(dk, &self.graph));
    dk_status status = add_joins(&self);
    if (status == DK_OK)
        status = dk_get_sync(dk, self.graph, self.results, count, NULL, results, NULL);
    dk_graph_free(self.graph);
    DK_TRY(status);
    for (int i = 0; i < NTASKS; i++) {
        assert_true(dk_table_nrows(results[i].as.table) <= NFREQUENT + 1);
        nrows += dk_table_nrows(results[i].as.table);
    }
    assert_int_equal(nrows, NJOINED);
    for (size_t i = 0; i < count; i++)
        dk_value_unref(results[i]);
    return DK_OK;
}

static dk_status fetched_by_hash(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return fetch_and_join(dk, false);
}

static dk_status fetched_by_range(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return fetch_and_join(dk, true);
}

static dk_status routed(dk_context *dk, struct trial *trial)
{
    const dk_merge_options options = {.how = "outer", .validate = "1:m", .npartitions = NTASKS};
    dk_frame sides[2];
    dk_table *table = NULL;
    (void)trial;
    for (int i = 0; i < 2; i++) {
        const dk_array keys = {"key", DK_INT64, i ? build_keys : probe_keys, NULL};
        DK_TRY(dk_table_from_arrays(dk, &keys, 1, i ? NMAPS * NFREQUENT : NPROBE, &table, NULL));
        sides[i] = dk_from_table(dk, table, i ? NMAPS : 1);
        dk_table_unref(table);
    }
    DK_TRY(dk_compute(dk_merge(sides[0], sides[1], &options),
                      &(dk_compute_options){.get = dk_get_sync}, &table));
    assert_int_equal(dk_table_nrows(table), NJOINED);
    dk_table_unref(table);
    return DK_OK;
}

static const struct scenario scenarios[] = {{"fetched_by_hash", fetched_by_hash},
                                            {"fetched_by_range", fetched_by_range},
                                            {"routed", routed}};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
