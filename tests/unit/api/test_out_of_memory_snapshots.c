/* Every allocation fails once of writing a table's data files, and of reading a snapshot: with
 * deleted rows, partition values, skipped files and a nested column. */
#include "foreign_table.h"

#include <ftw.h>
#include <stdio.h>
#include <unistd.h>

static char root[] = "/tmp/cdask-test-snapshots-XXXXXX";
static char path[64], folder[64], parquet[4096];
static size_t parquet_nbytes;

static dk_frame rows_of(dk_context *dk)
{
    static const char csv[] = "x,line\n1,a b\n2,c\n3,d e f\n";
    dk_frame df = dk_read_csv_bytes(dk, "a.csv", csv, sizeof(csv) - 1, NULL);
    dk_frame lines = dk_col(df, "line");
    return dk_assign(df, "words", dk_call("str.split", &lines, 1));
}

/* ---- Arrow's structures ---- */

enum { NODES_MAX = 16, CHILDREN_MAX = 8 };

struct forest {
    struct ArrowSchema schemas[NODES_MAX];
    struct ArrowArray arrays[NODES_MAX];
    struct ArrowSchema *child_schemas[NODES_MAX][CHILDREN_MAX];
    struct ArrowArray *child_arrays[NODES_MAX][CHILDREN_MAX];
    const void *buffers[NODES_MAX][3];
    int count;
};

/* Adds an array of two rows to node `parent` (-1: none), and returns its number. */
static int add_node(struct forest *nodes, int parent, const char *name, const char *format,
                    const void *first, const void *second)
{
    int i = nodes->count++;
    nodes->buffers[i][1] = first;
    nodes->buffers[i][2] = second;
    nodes->schemas[i] = (struct ArrowSchema){.format = format,
                                             .name = name,
                                             .children = nodes->child_schemas[i],
                                             .release = foreign_release_schema};
    nodes->arrays[i] = (struct ArrowArray){.length = 2,
                                           .n_buffers = 1 + (first != NULL) + (second != NULL),
                                           .buffers = nodes->buffers[i],
                                           .children = nodes->child_arrays[i],
                                           .release = foreign_release_array};
    if (parent >= 0) {
        nodes->child_schemas[parent][nodes->schemas[parent].n_children++] = &nodes->schemas[i];
        nodes->child_arrays[parent][nodes->arrays[parent].n_children++] = &nodes->arrays[i];
    }
    return i;
}

/* The file twice: in the partitions 7 and 8, without its first row and without its second. The
 * bounds say that only the first has x = 3. */
static dk_frame read_snapshot(dk_context *dk)
{
    static const int32_t list_ends[] = {0, 1, 2};
    static const int64_t positions[] = {0, 1}, keys[] = {7, 8}, least[] = {1, 1}, most[] = {3, 2};
    static const int64_t null_counts[] = {0, 0};
    const int32_t path_ends[] = {0, (int32_t)strlen(path), 2 * (int32_t)strlen(path)};
    const int64_t sizes[] = {(int64_t)parquet_nbytes, (int64_t)parquet_nbytes};
    char paths[2 * sizeof(path)];
    struct forest files = {0}, schema = {0};
    dk_table *table = NULL;
    (void)snprintf(paths, sizeof(paths), "%s%s", path, path);
    add_node(&files, -1, "", "+s", NULL, NULL);
    add_node(&files, 0, "path", "u", path_ends, paths);
    add_node(&files, 0, "size", "l", sizes, NULL);
    add_node(&files, add_node(&files, 0, "deleted", "+l", list_ends, NULL), "", "l", positions,
             NULL);
    add_node(&files, add_node(&files, 0, "partition", "+s", NULL, NULL), "k", "l", keys, NULL);
    add_node(&files, add_node(&files, 0, "min", "+s", NULL, NULL), "x", "l", least, NULL);
    add_node(&files, add_node(&files, 0, "max", "+s", NULL, NULL), "x", "l", most, NULL);
    add_node(&files, add_node(&files, 0, "null_count", "+s", NULL, NULL), "x", "l", null_counts,
             NULL);
    add_node(&schema, -1, "", "+s", NULL, NULL);
    add_node(&schema, 0, "x", "l", NULL, NULL);
    add_node(&schema, 0, "k", "l", NULL, NULL);
    add_node(&schema, add_node(&schema, 0, "words", "+l", NULL, NULL), "", "u", NULL, NULL);
    if (dk_table_from_arrow(dk, files.schemas, files.arrays, NULL, &table, NULL) != DK_OK)
        return (dk_frame){0};
    dk_frame frame = dk_read_snapshot(dk, &(dk_snapshot){.name = "t",
                                                         .location = root,
                                                         .schema = schema.schemas,
                                                         .files = table,
                                                         .version = "t 3"});
    dk_table_unref(table);
    return frame;
}

/* ---- scenarios ---- */

static void check_first_column(const dk_table *table, const void *wanted)
{
    int64_t sum = 0;
    for (int64_t i = 0; i < dk_table_nrows(table); i++)
        sum += dk_table_int(table, 0, i);
    assert_int_equal(sum, *(const int *)wanted);
}

static dk_status reading(dk_context *dk, struct trial *trial)
{
    dk_frame df = read_snapshot(dk);
    (void)trial;
    if (!df.expression)
        return DK_ENOMEM;
    DK_TRY(compute_checked(df, check_first_column, &(int){2 + 3 + 1 + 3}));
    dk_frame skipping = dk_filter(df, dk_gt(dk_col(df, "x"), dk_int(dk, 2)));
    DK_TRY(compute_checked(dk_sum(dk_col(skipping, "k")), check_first_column, &(int){7}));
    return refused(built(dk_read_snapshot(dk, &(dk_snapshot){.name = "t"})), DK_EINVAL);
}

static dk_status provenance(dk_context *dk, struct trial *trial)
{
    dk_frame df = read_snapshot(dk), kept = {0};
    char *versions = NULL;
    (void)trial;
    if (!df.expression)
        return DK_ENOMEM;
    dk_frame x = dk_col(df, "x");
    DK_TRY(dk_persist(&x, 1, &(dk_compute_options){.scheduler = "sync"}, &kept));
    assert_true(dk_frame_index_is_positional(kept));
    DK_TRY(dk_frame_versions(kept, &versions, NULL));
    assert_string_equal(versions, "t 3\n");
    dk_text_free(versions);
    dk_value description = dk_value_null(), result = dk_value_null();
    DK_TRY(dk_frame_description(x, &description, NULL));
    dk_frame adopted = dk_adopt(dk, description, NULL, &result, 1);
    dk_value_unref(description);
    return built(adopted);
}

static void check_written(const dk_table *table, const void *wanted)
{
    size_t nbytes = 0;
    (void)wanted;
    assert_int_equal(dk_table_nrows(table), 2 * 3);
    assert_memory_equal(dk_table_text(table, 0, 0, &nbytes), "k=False/part-", 13);
    assert_int_equal(dk_table_int(table, dk_table_find_column(table, "rows"), 0), 2);
    assert_true(dk_table_is_missing(table, dk_table_find_column(table, "max"), 2));
}

/* The int8 becomes the schema's int64. */
static dk_status writing(dk_context *dk, struct trial *trial)
{
    const dk_data_file_options options = {
        .partition_by = DK_NAMES("k"), .schema = parquet, .schema_nbytes = parquet_nbytes};
    dk_frame df = rows_of(dk), x = dk_col(df, "x");
    (void)trial;
    df = dk_assign(dk_assign(df, "x", dk_astype(x, DK_INT8)), "k", dk_gt(x, dk_int(dk, 2)));
    DK_TRY(compute_checked(dk_write_data_files(df, folder, &options), check_written, NULL));
    return refused(built(dk_write_data_files(df, NULL, NULL)), DK_EINVAL);
}

static void make_file(void)
{
    dk_context *dk = dk_open(NULL);
    assert_non_null(mkdtemp(root));
    (void)snprintf(path, sizeof(path), "%s/a.parquet", root);
    (void)snprintf(folder, sizeof(folder), "%s/written", root);
    assert_int_equal(
        dk_to_file(rows_of(dk), path, &(dk_file_options){.no_index = true}, NULL, NULL, NULL),
        DK_OK);
    dk_close(dk);
    FILE *file = fopen(path, "rb");
    assert_non_null(file);
    parquet_nbytes = fread(parquet, 1, sizeof(parquet), file);
    (void)fclose(file);
    assert_in_range(parquet_nbytes, 1, sizeof(parquet) - 1);
}

static int remove_entry(const char *name, const struct stat *info, int kind, struct FTW *place)
{
    (void)info, (void)kind, (void)place;
    return remove(name);
}

int main(void)
{
    static const struct scenario scenarios[] = {
        {"reading", reading}, {"provenance", provenance}, {"writing", writing}};
    make_file();
    int failed = run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
    (void)nftw(root, remove_entry, 4, FTW_DEPTH | FTW_PHYS);
    return failed;
}
