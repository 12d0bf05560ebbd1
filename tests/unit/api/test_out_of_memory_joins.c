/* Every allocation fails once of what joins frames. */
#include "foreign_table.h"

/* Each row with what is known of its day, which is few rows; and the outer join by the exchange. */
static dk_status keep_order(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("timestamp", "high"));
    dk_merge_options options = {.how = "left", .on = DK_NAMES("timestamp"), .validate = "m:m"};
    dk_frame joined =
        dk_merge(df, dk_filter(df, dk_gt(dk_col(df, "high"), dk_float(dk, 0))), &options);
    return compute_rows(dk_size(joined), 1);
}

static dk_status outer(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("high"));
    dk_merge_options options = {
        .how = "outer", .left_index = true, .right_index = true, .indicator = "side"};
    return compute_rows(dk_size(dk_merge(df, df, &options)), 1);
}

/* All rows have one key, so they are spread over the partitions. */
static dk_status one_key(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("high"));
    dk_frame keyed = dk_assign(df, "k", dk_gt(dk_col(df, "high"), dk_float(dk, -1)));
    dk_merge_options options = {.how = "leftsemi", .on = DK_NAMES("k"), .exchange = true};
    return compute_rows(dk_size(dk_merge(keyed, keyed, &options)), 1);
}

/* Neither side fits into memory, so rows go through the exchange and back. */
static dk_status large_sides(dk_context *dk, struct trial *trial)
{
    DK_TRY(dk_set_memory_budget(dk, "1KiB", "/tmp", NULL));
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("timestamp", "high"));
    dk_merge_options options = {.how = "right", .on = DK_NAMES("timestamp")};
    return compute_rows(dk_size(dk_merge(df, df, &options)), 1);
}

/* Both are sorted by their labels, so each partition meets one or two of the other side. */
static dk_status by_divisions(dk_context *dk, struct trial *trial)
{
    dk_table *table = NULL;
    dk_status status = compute(dk_select(days_read(dk, &trial->days), DK_NAMES("high")), &table);
    if (status != DK_OK)
        return status;
    dk_merge_options options = {.how = "left", .left_index = true, .right_index = true};
    dk_frame joined = dk_merge(dk_from_table(dk, table, 2), dk_from_table(dk, table, 3), &options);
    status = compute_rows(dk_size(joined), 1);
    dk_table_unref(table);
    return status;
}

/* The last hour that is not behind each row. */
static dk_status nearest(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("timestamp", "high"));
    dk_frame days = dk_max(dk_groupby(df, dk_dt_floor(dk_col(df, "timestamp"), "1h")));
    dk_merge_asof_options options = {
        .left_on = "timestamp", .right_index = true, .tolerance = "2h"};
    df = dk_sort_values(df, DK_NAMES("timestamp"), NULL);
    return compute_rows(dk_size(dk_merge_asof(df, days, &options)), 1);
}

/* One has a column that the other has not got, and labels of another type; both follow what was
 * joined before. */
static dk_status under_one_another(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("timestamp", "high"));
    dk_frame low =
        dk_max(dk_groupby(dk_col(df, "high"), dk_mul(dk_col(df, "high"), dk_float(dk, 2))));
    dk_frame twice = dk_concat((dk_frame[]){df, df}, 2, NULL);
    return compute_rows(dk_size(dk_concat((dk_frame[]){twice, low}, 2, NULL)), 1);
}

static dk_status side_by_side(dk_context *dk, struct trial *trial)
{
    dk_concat_options options = {.side_by_side = true};
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("high"));
    dk_frame some = dk_filter(df, dk_gt(dk_col(df, "high"), dk_float(dk, 0)));
    dk_frame more = dk_rename(dk_col(dk_reset_index(some, true), "high"), "more");
    dk_frame all = dk_concat((dk_frame[]){dk_reset_index(df, true), more}, 2, &options);
    return compute_rows(dk_size(all), 1);
}

/* uint64 beside int64: as keys of an inner and of an outer join, and in one column. */
static dk_status mixed_signs(dk_context *dk, struct trial *trial)
{
    dk_merge_options both = {.how = "outer"};
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("high"));
    dk_frame left = dk_astype(df, DK_INT64), right = dk_astype(df, DK_UINT64);
    dk_frame joined = dk_merge(dk_merge(left, right, NULL), right, &both);
    dk_frame all = dk_concat((dk_frame[]){left, right, joined}, 3, NULL);
    return compute_rows(dk_sum(dk_col(all, "high")), 1);
}

static const struct scenario scenarios[] = {
    {"keep_order", keep_order},
    {"outer", outer},
    {"one_key", one_key},
    {"large_sides", large_sides},
    {"by_divisions", by_divisions},
    {"nearest", nearest},
    {"under_one_another", under_one_another},
    {"side_by_side", side_by_side},
    {"mixed_signs", mixed_signs},
};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
