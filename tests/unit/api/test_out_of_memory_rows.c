/* Every allocation fails once of what regroups rows. */
#include "foreign_table.h"

/* More and fewer partitions, some of them, and their labels. */
static dk_status partitions(dk_context *dk, struct trial *trial)
{
    dk_frame df = days_read(dk, &trial->days);
    dk_frame two = dk_partitions(dk_repartition(df, 5), (const int32_t[]){0, 4}, 2);
    dk_frame one = dk_coalesce(dk_repartition(dk_repartition(two, 1), 3));
    const dk_frame both[] = {dk_col(one, "high"), dk_index(one)};
    return compute_rows(dk_size(dk_to_frame(both, DK_NAMES("high", "label"))), 1);
}

static dk_status last_rows(dk_context *dk, struct trial *trial)
{
    dk_table *table = NULL;
    DK_TRY(dk_tail(dk_col(days_read(dk, &trial->days), "high"), 3, 1, NULL, &table));
    assert_int_equal(dk_table_nrows(table), 3);
    dk_table_unref(table);
    return DK_OK;
}

static dk_status labels(dk_context *dk, struct trial *trial)
{
    dk_frame df = {0};
    DK_TRY(foreign_frame(dk, "number", 2, &df));
    dk_frame files = days_read(dk, &trial->days);
    dk_frame last = dk_loc_range(files, dk_int(dk, 6), (dk_frame){0});
    DK_TRY(compute_rows(dk_loc(files, dk_int(dk, 3)), 3));
    DK_TRY(compute_rows(last, 6));
    return compute_rows(dk_loc(df, dk_int(dk, 20)), 1);
}

static dk_status listed_labels(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df = {0};
    dk_table *labels = NULL;
    DK_TRY(foreign_frame(dk, "number", 1, &df));
    DK_TRY(dk_compute(dk_index(df), NULL, &labels));
    dk_frame listed = dk_loc_list(df, labels);
    dk_table_unref(labels);
    return compute_rows(listed, 4);
}

static dk_status other_divisions(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df = {0};
    dk_table *labels = NULL;
    DK_TRY(foreign_frame(dk, NULL, 2, &df));
    DK_TRY(dk_frame_divisions(df, &labels, NULL));
    dk_frame moved = dk_repartition_by(df, &(dk_repartition_options){.divisions = labels});
    dk_frame told = dk_with_divisions(df, labels);
    dk_frame checked = dk_with_checked_divisions(df, labels);
    dk_table_unref(labels);
    DK_TRY(compute_rows(told, 4));
    DK_TRY(compute_rows(dk_repartition(checked, 1), 4));
    const dk_frame halves[] = {dk_partitions(checked, &(int32_t){0}, 1),
                               dk_partitions(checked, &(int32_t){1}, 1)};
    DK_TRY(compute_rows(dk_repartition(dk_concat(halves, 2, NULL), 1), 4));
    DK_TRY(compute_rows(dk_repartition(moved, 3), 4));
    dk_repartition_options size = {.partition_size = "100 B", .compute = NULL};
    return compute_rows(dk_repartition_by(df, &size), 4);
}

static dk_status sizes_and_samples(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df = {0};
    DK_TRY(foreign_frame(dk, "number", 2, &df));
    DK_TRY(compute_rows(dk_memory_usage(df, true), 2));
    DK_TRY(compute_rows(dk_memory_usage_per_partition(df, false), 2));
    return compute_rows(dk_sample(df, 0, 0.5, 1), 2);
}

/* frame.memory measures the first one, and is told the others as its numbers would be: it refuses
 * these, behind everything that is done for lazy arguments. */
static dk_status lazy_arguments(dk_context *dk, struct trial *trial)
{
    dk_table *meta = NULL;
    dk_frame high = dk_col(days_read(dk, &trial->days), "high");
    DK_TRY(dk_tail(high, 1, 1, NULL, &meta));
    const dk_value args[2] = {dk_lazy(high), dk_lazy(dk_max(high))};
    dk_frame mapped = dk_map_partitions(high, "frame.memory", args, 2, meta);
    dk_table_unref(meta);
    dk_table *none;
    dk_status status = compute(mapped, &none);
    assert_true(status == DK_ETYPE || status == DK_ENOMEM);
    return status == DK_ETYPE ? DK_OK : status;
}

static const struct scenario scenarios[] = {
    {"partitions", partitions},
    {"last rows", last_rows},
    {"labels", labels},
    {"listed labels", listed_labels},
    {"other divisions", other_divisions},
    {"sizes and samples", sizes_and_samples},
    {"lazy arguments", lazy_arguments},
};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
