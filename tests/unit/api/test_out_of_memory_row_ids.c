/* Row ids tell apart the rows of three files that have the same row numbers, with every allocation
 * failing. Each file has eight rows, and the prices rise from row to row. */
#include "out_of_memory.h"

static dk_frame ids_of(dk_frame x)
{
    return dk_call("row_ids.of", &x, 1);
}

static dk_frame call_with(const char *name, dk_frame x, dk_frame y)
{
    return dk_call(name, (const dk_frame[]){x, y}, 2);
}

static dk_frame rows_among(dk_frame df, dk_frame numbers)
{
    return dk_filter(df, dk_isin(ids_of(dk_index(df)), ids_of(numbers)));
}

static dk_status of_moved_rows(dk_context *dk, struct trial *trial)
{
    dk_frame df = days_read(dk, &trial->days);
    dk_frame top = dk_nlargest(df, 3, DK_NAMES("high"), DK_KEEP_FIRST);
    top = dk_drop_duplicates(top, DK_NAMES("low"), DK_KEEP_FIRST, false);
    top = dk_filter(top, dk_gt(dk_col(top, "high"), dk_float(dk, 3.15)));
    return compute_rows(rows_among(df, dk_index(top)), 2);
}

static dk_status of_groups(dk_context *dk, struct trial *trial)
{
    dk_frame df = days_read(dk, &trial->days);
    dk_frame groups = dk_groupby(df, dk_gt(dk_col(df, "open"), dk_int(dk, 1)));
    return compute_rows(rows_among(df, dk_idxmax(dk_col(groups, "high"))), 2);
}

static void check_greatest(const dk_table *table, const void *wanted)
{
    assert_int_equal(dk_table_int(table, 0, 0), *(const int64_t *)wanted);
}

static dk_status shown_again(dk_context *dk, struct trial *trial)
{
    static const int64_t last_number = 7;
    dk_frame high = dk_col(days_read(dk, &trial->days), "high");
    dk_frame by_ids =
        dk_set_index(high, ids_of(dk_index(high)), &(dk_set_index_options){.no_sort = true});
    dk_frame shown = call_with("row_ids.shown", by_ids, dk_index(high));
    return compute_checked(dk_max(dk_index(call_with("row_ids.zip", high, shown))), check_greatest,
                           &last_number);
}

static dk_status of_persisted_rows(dk_context *dk, struct trial *trial)
{
    dk_frame kept, high = dk_repartition(dk_col(days_read(dk, &trial->days), "high"), 2);
    dk_value description = dk_value_null();
    DK_TRY(dk_persist(&high, 1, &(dk_compute_options){.scheduler = "sync"}, &kept));
    DK_TRY(dk_frame_description(kept, &description, NULL));
    dk_value_unref(description);
    return compute_rows(rows_among(kept, dk_index(dk_filter(kept, dk_gt(kept, dk_float(dk, 3.1))))),
                        3);
}

static const struct scenario scenarios[] = {
    {"of moved rows", of_moved_rows},
    {"of groups", of_groups},
    {"shown again", shown_again},
    {"of persisted rows", of_persisted_rows},
};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
