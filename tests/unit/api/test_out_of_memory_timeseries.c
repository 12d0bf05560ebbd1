/* Every allocation fails once while generated rows are described and computed. */
#include "out_of_memory.h"

static const int64_t divisions[] = {0, 10, 25};

static dk_timeseries_options options_of(const dk_random_column *columns, size_t ncolumns)
{
    return (dk_timeseries_options){.divisions = divisions,
                                   .ndivisions = 3,
                                   .step_ns = 2,
                                   .index_type = DK_TIMESTAMP,
                                   .columns = columns,
                                   .ncolumns = ncolumns};
}

static dk_status generated(dk_context *dk, struct trial *trial)
{
    const dk_random_column columns[] = {
        {.name = "s", .type = DK_TEXT, .choices = DK_NAMES("a", "b")},
        {.name = "n", .type = DK_INT64, .mean = 3},
        {.name = "x", .type = DK_FLOAT64}};
    dk_timeseries_options options = options_of(columns, 3);
    dk_frame rows = dk_timeseries(dk, &options);
    dk_table *bounds = NULL;
    (void)trial;
    DK_TRY(dk_frame_divisions(rows, &bounds, NULL));
    assert_int_equal(dk_table_nrows(bounds), 3);
    dk_table_unref(bounds);
    return compute_rows(rows, 5 + 8);
}

static dk_status invalid(dk_context *dk, struct trial *trial)
{
    const dk_random_column columns[] = {{.name = "s", .type = DK_TEXT},
                                        {.name = "n", .type = DK_INT64, .mean = -1},
                                        {.name = "b", .type = DK_BOOL},
                                        {.type = DK_FLOAT64}};
    (void)trial;
    for (size_t i = 0; i < 4; i++) {
        dk_timeseries_options options = options_of(&columns[i], 1);
        DK_TRY(refused(built(dk_timeseries(dk, &options)), DK_EINVAL));
    }
    return refused(built(dk_timeseries(dk, NULL)), DK_EINVAL);
}

static const struct scenario scenarios[] = {{"generated", generated}, {"invalid", invalid}};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
