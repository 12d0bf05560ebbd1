/* Every allocation fails once of what sorts, labels and compares rows. */
#include "foreign_table.h"

/* Labels that are learnt now, of partitions in order and of those that have to be mixed. */
static dk_status labels(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("timestamp", "high"));
    dk_frame stays = dk_set_index_column(df, "timestamp", NULL);
    dk_table *divisions = NULL;
    DK_TRY(dk_frame_divisions(stays, &divisions, NULL));
    bool has_all = dk_table_nrows(divisions) == dk_frame_npartitions(stays) + 1;
    dk_table_unref(divisions);
    assert_true(has_all);
    return compute_rows(dk_size(dk_reset_index(stays, false)), 1);
}

static dk_status mixed(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("high"));
    dk_frame moved = dk_set_index(df, dk_neg(dk_col(df, "high")), NULL);
    return compute_rows(dk_size(dk_reset_index(moved, true)), 1);
}

static dk_status mixed_lazily(dk_context *dk, struct trial *trial)
{
    const dk_set_index_options lazy = {.is_lazy = true};
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("high"));
    dk_frame moved = dk_set_index(df, dk_neg(dk_col(df, "high")), &lazy);
    return compute_rows(dk_size(dk_reset_index(moved, true)), 1);
}

static dk_status shuffled(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("high"));
    df = dk_assign(df, "number", dk_astype(dk_isna(dk_col(df, "high")), DK_INT32));
    return compute_rows(dk_shuffle_by_number(df, "number", 2), 24);
}

static dk_status sorted(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("timestamp", "high"));
    dk_sort_options options = {.descending = (const bool[]){true}, .ignore_index = true};
    dk_frame by_price = dk_sort_values(df, DK_NAMES("high"), &options);
    return compute_rows(dk_size(dk_sort_index(by_price, NULL)), 1);
}

static dk_status distinct(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("high"));
    return compute_rows(dk_drop_duplicates(df, DK_NAMES("high"), DK_KEEP_NONE, true), 24);
}

static dk_status distinct_pairs(dk_context *dk, struct trial *trial)
{
    dk_frame df = dk_select(days_read(dk, &trial->days), DK_NAMES("timestamp", "high"));
    return compute_rows(dk_drop_duplicates(df, (dk_names){0}, DK_KEEP_LAST, true), 24);
}

static dk_status duplicated(dk_context *dk, struct trial *trial)
{
    dk_frame high = dk_col(days_read(dk, &trial->days), "high");
    return compute_rows(dk_duplicated(high, (dk_names){0}, DK_KEEP_LAST), 24);
}

static dk_status counted(dk_context *dk, struct trial *trial)
{
    dk_frame high = dk_col(days_read(dk, &trial->days), "high");
    return compute_rows(dk_value_counts(high, NULL), 24);
}

static dk_status most_frequent(dk_context *dk, struct trial *trial)
{
    return compute_rows(dk_mode(dk_col(days_read(dk, &trial->days), "high"), true), 24);
}

static dk_status greatest(dk_context *dk, struct trial *trial)
{
    dk_frame df = days_read(dk, &trial->days);
    return compute_rows(dk_nlargest(df, 3, DK_NAMES("high", "low"), DK_KEEP_FIRST), 3);
}

static dk_status least(dk_context *dk, struct trial *trial)
{
    dk_frame high = dk_col(days_read(dk, &trial->days), "high");
    return compute_rows(dk_nsmallest(high, 2, (dk_names){0}, DK_KEEP_LAST), 2);
}

static const struct scenario scenarios[] = {
    {"labels", labels},
    {"mixed", mixed},
    {"mixed lazily", mixed_lazily},
    {"shuffled", shuffled},
    {"sorted", sorted},
    {"distinct", distinct},
    {"distinct pairs", distinct_pairs},
    {"duplicated", duplicated},
    {"counted", counted},
    {"most frequent", most_frequent},
    {"greatest", greatest},
    {"least", least},
};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
