/* Every allocation fails once of writing Parquet files and of reading them again. */
#include "foreign_table.h"

#include <math.h>
#include <unistd.h>

/* What is read: files that were written when there was memory. `sorted` has two groups, `flat` the
 * labels "at" and all types in groups of two rows, and `summarised` a file _metadata, which says
 * other things than its a.parquet. `paged` is of another writer, and `coded` has strings with a
 * small dictionary. */
#define LARGE_NROWS  100000
#define RISING_NROWS 40

static char sorted[64], flat[64], summarised[64], paged[64], coded[64], large[64], rising[64];

static void path_in(char path[96], const char *folder, const char *name)
{
    snprintf(path, 96, "%s/%s", folder, name);
}

/* The number of rows in all files that a table of written ones names. */
static void check_written(const dk_table *written, const void *wanted)
{
    (void)wanted;
    assert_int_equal(dk_table_int(written, 1, 0) + dk_table_int(written, 1, 1), FOREIGN_NROWS);
}

static void check_foreign(const dk_table *table, const void *index)
{
    assert_int_equal(dk_table_nrows(table), FOREIGN_NROWS);
    assert_string_equal(dk_table_index_name(table), index);
}

static dk_status read_back(dk_context *dk, const char *path, const dk_parquet_options *options)
{
    return compute_checked(dk_read_parquet(dk, (dk_names){&path, 1}, options), check_foreign, "at");
}

static void check_file(dk_context *dk, const char *path)
{
    dk_table *table = NULL;
    assert_int_equal(compute(dk_read_parquet(dk, (dk_names){&path, 1}, NULL), &table), DK_OK);
    check_foreign(table, "at");
    dk_table_unref(table);
}

static dk_status write_table(dk_context *dk, const char *path, const char *index,
                             const dk_to_parquet_options *options)
{
    dk_table *table = NULL;
    DK_TRY(foreign_table(dk, index, &table, NULL));
    dk_status status = dk_table_to_parquet(table, path, options, NULL);
    dk_table_unref(table);
    return status;
}

/* Columns of all types, in groups of two rows. */
static dk_status writing_a_table(dk_context *dk, struct trial *trial)
{
    char path[96];
    dk_to_parquet_options options = {.row_group_size = 2, .compression = "gzip"};
    path_in(path, trial->days.folder, "a.parquet");
    dk_status status = write_table(dk, path, "at", &options);
    if (status == DK_OK) {
        long long left = atomic_exchange(trial->left, -1);
        check_file(dk, path);
        atomic_store(trial->left, left);
    }
    unlink(path);
    return status;
}

static dk_status writing_a_frame(dk_context *dk, struct trial *trial)
{
    char folder[96], path[128];
    dk_frame frame;
    path_in(folder, trial->days.folder, "year=2024");
    DK_TRY(foreign_frame(dk, "at", 2, &frame));
    dk_status status = compute_checked(dk_to_parquet(frame, folder, NULL), check_written, NULL);
    for (int i = 0; i < 2; i++) {
        snprintf(path, sizeof path, "%s/part.%d.parquet", folder, i);
        unlink(path);
    }
    rmdir(folder);
    return status;
}

static dk_status reading_groups(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return read_back(dk, flat,
                     &(dk_parquet_options){.row_groups = 1, .categories = DK_NAMES("name")});
}

static dk_status reading_folders(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return read_back(dk, flat,
                     &(dk_parquet_options){.row_groups = 2,
                                           .aggregate_files = true,
                                           .folders = DK_NAMES("year", "2024")});
}

/* Two groups, sorted by the index. */
static dk_status finding_divisions(dk_context *dk, struct trial *trial)
{
    dk_table *divisions = NULL;
    const char *path = sorted;
    dk_parquet_options options = {.row_groups = 1, .calculate_divisions = true};
    dk_frame frame = dk_read_parquet(dk, (dk_names){&path, 1}, &options);
    (void)trial;
    DK_TRY(dk_frame_divisions(frame, &divisions, NULL));
    assert_int_equal(dk_table_nrows(divisions), 3);
    dk_table_unref(divisions);
    return compute_checked(frame, check_foreign, "count");
}

/* A column x with three whole numbers in a.parquet. */
static const char summary[] =
    "PAR1\x15\2\x19\x2c\x48\1r\x15\2\0\x15\4\x25\0\x18\1x\0\x16\6\x19\x1c\x19\x1c\x18\x9"
    "a.parquet\x16\0\x1c\x15\4\x19\x15\0\x19\x18\1x\x15\0\x16\6\x16\x20\x16\x20\x26\x8\0\0\x16\x20"
    "\x16\6\0\0\x41\0\0\0PAR1";

/* The columns are those of the file, whatever the folder's _metadata says. */
static dk_status reading_a_summary(dk_context *dk, struct trial *trial)
{
    const char *folder = summarised;
    (void)trial;
    return compute_checked(dk_read_parquet(dk, (dk_names){&folder, 1}, NULL), check_foreign,
                           "count");
}

/* A column x with the numbers 1 to 4, in two pages that say at their beginning what they have. */
static const char pages[] = "PAR1\25\0\25 \25 ,\25\4\25\0\25\6\25\6\34\66\0(\10"
                            "\2\0\0\0\0\0\0\0\30\10\1\0\0\0\0\0\0\0\0\0\0\1\0\0"
                            "\0\0\0\0\0\2\0\0\0\0\0\0\0\25\0\25 \25 ,\25\4\25\0"
                            "\25\6\25\6\34\66\0(\10\4\0\0\0\0\0\0\0\30\10\3\0\0\0\0"
                            "\0\0\0\0\0\0\3\0\0\0\0\0\0\0\4\0\0\0\0\0\0\0\25\4"
                            "\31,H\1r\25\2\0\25\4%\0\30\1x\0\26\10\31\34\31\34&\10"
                            "\34\25\4\31\25\0\31\30\1x\25\0\26\10\26\344\1\26\344\1&\10\0\0"
                            "\26\344\1\26\10\0\71\34\34\0\0\0>\0\0\0PAR1";

static void check_last_page(const dk_table *table, const void *wanted)
{
    (void)wanted;
    assert_int_equal(dk_table_nrows(table), 2);
    assert_int_equal(dk_table_int(table, 0, 0), 3);
}

/* The first page is passed over, as far as there is memory to know that. */
static dk_status skipping_pages(dk_context *dk, struct trial *trial)
{
    const char *folder = paged;
    dk_frame frame = dk_read_parquet(dk, (dk_names){&folder, 1}, NULL);
    (void)trial;
    dk_frame above = dk_gt(dk_col(frame, "x"), dk_int(dk, 2));
    return compute_checked(dk_filter(frame, above), check_last_page, NULL);
}

static dk_status skipping_categories(dk_context *dk, struct trial *trial)
{
    const char *path = flat;
    const dk_parquet_options options = {.columns = DK_NAMES("count", "name"),
                                        .categories = DK_NAMES("name")};
    dk_frame frame = dk_read_parquet(dk, (dk_names){&path, 1}, &options);
    (void)trial;
    return compute_rows(dk_filter(frame, dk_isna(dk_col(frame, "count"))), 0);
}

static dk_status counting_strings(dk_context *dk, struct trial *trial)
{
    const char *path = flat;
    dk_frame frame = dk_read_parquet(dk, (dk_names){&path, 1}, NULL);
    dk_frame kept = dk_filter(frame, dk_notna(dk_col(frame, "count")));
    (void)trial;
    return compute_rows(dk_count(dk_col(kept, "name")), 1);
}

/* The strings stay codes in a function, behind a filter and as the key of groups. */
static dk_status using_codes(dk_context *dk, struct trial *trial)
{
    const char *path = coded;
    dk_frame frame = dk_read_parquet(dk, (dk_names){&path, 1}, NULL);
    (void)trial;
    DK_TRY(compute_rows(dk_filter(frame, dk_eq(dk_col(frame, "s"), dk_text(dk, "yes"))), 20));
    return compute_rows(dk_size(dk_groupby_column(frame, "s")), 2);
}

static dk_status refusing(dk_context *dk, struct trial *trial)
{
    const char *path = trial->days.glob;
    dk_to_parquet_options options = {.compression = "lzo"};
    dk_frame frame = dk_read_parquet(dk, (dk_names){&path, 1}, NULL);
    DK_TRY(refused(built(frame), DK_EPARSE));
    return refused(built(dk_to_parquet(dk_int(dk, 1), trial->days.folder, &options)), DK_EINVAL);
}

static dk_frame read_folder(dk_context *dk, const char *folder)
{
    return dk_read_parquet(dk, (dk_names){&folder, 1}, NULL);
}

static void check_integer(const dk_table *table, const void *wanted)
{
    assert_int_equal(dk_table_int(table, 0, 0), *(const int64_t *)wanted);
}

/* One partition for two threads. */
static dk_status splitting_a_scan(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return compute_checked(dk_sum(dk_col(read_folder(dk, large), "n")), check_integer,
                           &(int64_t){LARGE_NROWS / 2});
}

/* The first has encoded keys. Those of the second keep improving, so its scan ranks its tail. */
static dk_status taking_tops(dk_context *dk, struct trial *trial)
{
    dk_frame strings = dk_sort_values(read_folder(dk, coded), DK_NAMES("s"), NULL);
    (void)trial;
    DK_TRY(compute_rows(dk_limit(strings, 2, INT32_MAX), 2));
    dk_frame rows = read_folder(dk, rising);
    dk_frame some = dk_filter(rows, dk_ne(dk_col(rows, "n"), dk_int(dk, 5)));
    DK_TRY(compute_checked(dk_nlargest(some, 1, DK_NAMES("n"), DK_KEEP_FIRST), check_integer,
                           &(int64_t){RISING_NROWS - 1}));
    return compute_checked(dk_nlargest(read_folder(dk, rising), 1, DK_NAMES("n"), DK_KEEP_FIRST),
                           check_integer, &(int64_t){RISING_NROWS - 1});
}

static dk_status using_statistics(dk_context *dk, struct trial *trial)
{
    dk_frame n = dk_col(read_folder(dk, large), "n");
    (void)trial;
    return compute_checked(dk_add(dk_max(n), dk_count(n)), check_integer,
                           &(int64_t){1 + LARGE_NROWS});
}

/* Enough distinct floats that the hash table of their dictionary grows. */
static dk_status writing_floats(dk_context *dk, struct trial *trial)
{
    enum { NROWS = 600 };
    double values[NROWS];
    char path[96];
    dk_table *table = NULL;
    for (int i = 0; i < NROWS; i++)
        values[i] = i % 100 ? (i % 100) * 0.25 : (double)NAN;
    path_in(path, trial->days.folder, "floats.parquet");
    DK_TRY(dk_table_from_arrays(dk, &(dk_array){"x", DK_FLOAT64, values, NULL}, 1, NROWS, &table,
                                NULL));
    dk_status status = dk_table_to_parquet(table, path, NULL, NULL);
    dk_table_unref(table);
    unlink(path);
    return status;
}

static const struct scenario scenarios[] = {
    {"writing_floats", writing_floats},
    {"writing_a_table", writing_a_table},
    {"writing_a_frame", writing_a_frame},
    {"taking_tops", taking_tops},
    {"reading_groups", reading_groups},
    {"reading_folders", reading_folders},
    {"finding_divisions", finding_divisions},
    {"reading_a_summary", reading_a_summary},
    {"skipping_pages", skipping_pages},
    {"skipping_categories", skipping_categories},
    {"counting_strings", counting_strings},
    {"using_codes", using_codes},
    {"splitting_a_scan", splitting_a_scan},
    {"using_statistics", using_statistics},
    {"refusing", refusing},
};

static void make_folder(char folder[64], const char *name, const char *index)
{
    char path[96];
    dk_context *dk = dk_open(NULL);
    snprintf(folder, 64, "/tmp/cdask-test-%s-XXXXXX", name);
    assert_non_null(mkdtemp(folder));
    path_in(path, folder, "a.parquet");
    assert_int_equal(write_table(dk, path, index, &(dk_to_parquet_options){.row_group_size = 2}),
                     DK_OK);
    dk_close(dk);
}

static void make_coded(void)
{
    char path[96], csv[256] = "s\n";
    dk_context *dk = dk_open(NULL);
    size_t nbytes = strlen(csv);
    for (int i = 0; i < 20; i++)
        nbytes += (size_t)snprintf(csv + nbytes, sizeof(csv) - nbytes, "yes\nno\n");
    make_folder(coded, "coded", "count");
    path_in(path, coded, "a.parquet");
    dk_frame frame = dk_read_csv_bytes(dk, "coded", csv, nbytes, NULL);
    assert_int_equal(dk_to_file(frame, path, NULL, NULL, NULL, NULL), DK_OK);
    dk_close(dk);
}

static void make_rising(void)
{
    int64_t values[RISING_NROWS];
    char path[96];
    dk_context *dk = dk_open(NULL);
    dk_table *table = NULL;
    for (int64_t i = 0; i < RISING_NROWS; i++)
        values[i] = i;
    make_folder(rising, "rising", "count");
    path_in(path, rising, "a.parquet");
    assert_int_equal(dk_table_from_arrays(dk, &(dk_array){"n", DK_INT64, values, NULL}, 1,
                                          RISING_NROWS, &table, NULL),
                     DK_OK);
    assert_int_equal(
        dk_table_to_parquet(table, path, &(dk_to_parquet_options){.row_group_size = 4}, NULL),
        DK_OK);
    dk_table_unref(table);
    dk_close(dk);
}

static void make_large(void)
{
    static int64_t values[LARGE_NROWS];
    char path[96];
    dk_context *dk = dk_open(NULL);
    dk_table *table = NULL;
    for (int64_t i = 0; i < LARGE_NROWS; i++)
        values[i] = i % 2;
    make_folder(large, "large", "count");
    path_in(path, large, "a.parquet");
    assert_int_equal(dk_table_from_arrays(dk, &(dk_array){"n", DK_INT64, values, NULL}, 1,
                                          LARGE_NROWS, &table, NULL),
                     DK_OK);
    assert_int_equal(dk_to_file(dk_from_table(dk, table, 1), path, NULL, NULL, NULL, NULL), DK_OK);
    dk_table_unref(table);
    dk_close(dk);
}

static void write_bytes(const char *folder, const char *name, const char *bytes, size_t nbytes)
{
    char path[96];
    path_in(path, folder, name);
    FILE *file = fopen(path, "wb");
    assert_non_null(file);
    assert_int_equal(fwrite(bytes, 1, nbytes, file), nbytes);
    assert_int_equal(fclose(file), 0);
}

static void remove_folder(const char *folder)
{
    char path[96];
    path_in(path, folder, "a.parquet");
    unlink(path);
    path_in(path, folder, "_metadata");
    unlink(path);
    rmdir(folder);
}

int main(void)
{
    make_folder(sorted, "sorted", "count");
    make_folder(flat, "flat", "at");
    make_folder(summarised, "summarised", "count");
    make_folder(paged, "paged", "count");
    make_coded();
    make_large();
    make_rising();
    write_bytes(summarised, "_metadata", summary, sizeof(summary) - 1);
    write_bytes(paged, "a.parquet", pages, sizeof(pages) - 1);
    int failed = run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
    remove_folder(sorted);
    remove_folder(flat);
    remove_folder(summarised);
    remove_folder(paged);
    remove_folder(coded);
    remove_folder(large);
    remove_folder(rising);
    return failed;
}
