/* Every allocation fails once of writing files of all formats and of reading Arrow files. */
#include "foreign_table.h"

#include <unistd.h>

/* One format at a time: what it has to write does not fail again for the others. */
static dk_status write_table(dk_context *dk, struct trial *trial, const char *format,
                             const char *compression)
{
    char path[sizeof(trial->days.folder) + 16];
    dk_table *table = NULL;
    dk_file_options options = {.group_rows = 2, .compression = compression};
    snprintf(path, sizeof path, "%s/a.%s", trial->days.folder, format);
    DK_TRY(foreign_table(dk, "at", &table, NULL));
    dk_status status = dk_table_to_file(table, path, &options, NULL);
    dk_table_unref(table);
    unlink(path);
    return status;
}

static dk_status writing_csv(dk_context *dk, struct trial *trial)
{
    return write_table(dk, trial, "csv", "gzip");
}

static dk_status writing_json(dk_context *dk, struct trial *trial)
{
    return write_table(dk, trial, "json", "gzip");
}

static dk_status writing_parquet(dk_context *dk, struct trial *trial)
{
    return write_table(dk, trial, "parquet", "zstd");
}

static dk_status writing_arrow(dk_context *dk, struct trial *trial)
{
    return write_table(dk, trial, "arrow", "zstd");
}

static dk_status writing_arrows(dk_context *dk, struct trial *trial)
{
    return write_table(dk, trial, "arrows", "zstd");
}

/* Partitions are encoded by tasks, whose categories get one dictionary. */
static dk_status writing_one_file(dk_context *dk, struct trial *trial)
{
    char path[sizeof(trial->days.folder) + 16];
    const char *paths[] = {path};
    dk_compute_options sync = {.scheduler = "sync"};
    dk_frame frame;
    dk_table *table = NULL;
    int64_t nrows = 0;
    snprintf(path, sizeof path, "%s/a.arrow", trial->days.folder);
    DK_TRY(foreign_frame(dk, "at", 2, &frame));
    dk_status status = dk_to_file(frame, path, NULL, &sync, &nrows, NULL);
    if (status == DK_OK)
        status = dk_compute(dk_read_arrow(dk, (dk_names){paths, 1}, NULL), &sync, &table);
    if (status == DK_OK) {
        assert_int_equal(nrows, FOREIGN_NROWS);
        assert_int_equal(dk_table_nrows(table), FOREIGN_NROWS);
        assert_string_equal(dk_table_index_name(table), "at");
    }
    dk_table_unref(table);
    unlink(path);
    return status;
}

static dk_status writing_partitions(dk_context *dk, struct trial *trial)
{
    char path[2][sizeof(trial->days.folder) + 32];
    const char *paths[] = {path[0], path[1]};
    dk_compute_options sync = {.scheduler = "sync"};
    dk_frame frame;
    dk_table *written = NULL;
    for (int i = 0; i < 2; i++)
        snprintf(path[i], sizeof path[i], "%s/%d.json", trial->days.folder, i);
    DK_TRY(foreign_frame(dk, "at", 2, &frame));
    dk_status status = dk_compute(dk_to_files(frame, (dk_names){paths, 2}, NULL), &sync, &written);
    if (status == DK_OK)
        assert_int_equal(dk_table_int(written, 1, 0) + dk_table_int(written, 1, 1), FOREIGN_NROWS);
    dk_table_unref(written);
    unlink(path[0]);
    unlink(path[1]);
    return status;
}

static dk_status appending_to_open_line(dk_context *dk, struct trial *trial)
{
    char path[sizeof(trial->days.folder) + 16], start[4] = "";
    const dk_file_options append = {.mode = "a", .check_inputs = INT64_MIN};
    dk_frame frame;
    snprintf(path, sizeof path, "%s/open.json", trial->days.folder);
    DK_TRY(foreign_frame(dk, "at", 2, &frame));
    DK_TRY(built(dk_to_files(frame, DK_NAMES(path, "other.json"), &append)));
    FILE *file = fopen(path, "w");
    assert_true(file && fputs("{}", file) >= 0 && fclose(file) == 0);
    dk_status status =
        dk_to_file(frame, path, &append, &(dk_compute_options){.scheduler = "sync"}, NULL, NULL);
    file = fopen(path, "r");
    assert_true(file && fgets(start, sizeof start, file) && fclose(file) == 0);
    assert_string_equal(start, status == DK_OK ? "{}\n" : "{}");
    unlink(path);
    return status;
}

/* Whole numbers in one file and floats in the other, of one column. */
static dk_status uniting_types(dk_context *dk, struct trial *trial)
{
    char path[2][sizeof(trial->days.folder) + 32];
    const char *paths[] = {path[0], path[1]};
    dk_compute_options sync = {.scheduler = "sync"};
    dk_table *both = NULL;
    dk_status status = DK_OK;
    for (int i = 0; i < 2; i++) {
        struct foreign foreign;
        dk_table *table = NULL;
        snprintf(path[i], sizeof path[i], "%s/%d.arrow", trial->days.folder, i);
        foreign_init(&foreign);
        foreign.child_schemas[2].format = i ? "g" : "l";
        if (status == DK_OK)
            status = dk_table_from_arrow(dk, &foreign.schema, &foreign.array, NULL, &table, NULL);
        if (status == DK_OK)
            status = dk_table_to_file(table, path[i], NULL, NULL);
        dk_table_unref(table);
    }
    if (status == DK_OK)
        status = dk_compute(dk_read_arrow(dk, (dk_names){paths, 2}, NULL), &sync, &both);
    if (status == DK_OK)
        assert_true(dk_table_column_dtype(both, 2) == DK_FLOAT64 &&
                    dk_table_float(both, 2, 0) == 40);
    dk_table_unref(both);
    unlink(path[0]);
    unlink(path[1]);
    return status;
}

static dk_status refusing(dk_context *dk, struct trial *trial)
{
    const char *path = trial->days.glob, *other = "a.xyz";
    dk_frame frame = dk_read_arrow(dk, (dk_names){&path, 1}, NULL);
    DK_TRY(refused(built(frame), DK_EPARSE));
    return refused(built(dk_to_files(dk_int(dk, 1), (dk_names){&other, 1}, NULL)), DK_EINVAL);
}

/* The dictionary of a category of numbers has numbers. */
static dk_status writing_categories(dk_context *dk, struct trial *trial)
{
    char path[sizeof(trial->days.folder) + 16];
    dk_compute_options sync = {.scheduler = "sync"};
    dk_frame frame;
    int64_t nrows = 0;
    snprintf(path, sizeof path, "%s/a.arrow", trial->days.folder);
    DK_TRY(foreign_frame(dk, "at", 2, &frame));
    dk_status status =
        dk_to_file(dk_astype(dk_col(frame, "count"), DK_CATEGORY), path, NULL, &sync, &nrows, NULL);
    if (status == DK_OK)
        assert_int_equal(nrows, FOREIGN_NROWS);
    unlink(path);
    return status;
}

static const struct scenario scenarios[] = {
    {"writing_csv", writing_csv},
    {"writing_json", writing_json},
    {"writing_parquet", writing_parquet},
    {"writing_arrow", writing_arrow},
    {"writing_arrows", writing_arrows},
    {"writing_one_file", writing_one_file},
    {"writing_categories", writing_categories},
    {"writing_partitions", writing_partitions},
    {"appending_to_open_line", appending_to_open_line},
    {"uniting_types", uniting_types},
    {"refusing", refusing},
};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
