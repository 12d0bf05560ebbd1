/* Every allocation fails once while logical and nested types are written and appended, and while a
 * field is pushed through a sort. */
#include "out_of_memory.h"

#include <stdio.h>

#include "io/fs/fs.h"
#include "io/parquet/dataset.h"
#include "io/target.h"

static char folder[] = "/tmp/cdask-typed-XXXXXX";

struct path {
    char text[512];
};

static struct path path_of(const char *name)
{
    struct path path;
    snprintf(path.text, sizeof(path.text), "%s/%s", folder, name);
    return path;
}

static dk_status read_lines(dk_context *dk, int32_t precision, dk_frame *out)
{
    const dk_column_type types[] = {{"price", dk_type_decimal(precision, 2)},
                                    {"end", dk_type_named("datetime64[s][wide]")},
                                    {"bytes", dk_type_named("binary")}};
    struct path path = path_of("in.jsonl");
    dk_frame df = dk_read_json(dk, DK_NAMES(path.text),
                               &(dk_json_options){.nested = 1, .dtype = types, .ndtype = 3});
    *out = dk_assign(df, "day", dk_astype(dk_col(df, "day"), dk_type_named("date")));
    return built(*out);
}

static dk_status written_as(dk_context *dk, const char *name, const char *wanted)
{
    char found[256] = "";
    dk_frame df;
    struct path path = path_of(name);
    DK_TRY(read_lines(dk, 25, &df));
    DK_TRY(dk_to_file(df, path.text, &(dk_file_options){.no_index = true, .no_header = true},
                      &(dk_compute_options){.scheduler = "sync"}, NULL, NULL));
    FILE *file = fopen(path.text, "r");
    assert_true(file && fgets(found, sizeof(found), file));
    fclose(file);
    assert_string_equal(found, wanted);
    return DK_OK;
}

static dk_status as_csv(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return written_as(
        dk, "out.csv",
        "-1.50,9999-12-31 01:02:03,b'x',2024-02-29,\"{\"\"a\"\":5,\"\"b\"\":[0.5]}\"\n");
}

static dk_status as_json(dk_context *dk, struct trial *trial)
{
    (void)trial;
    return written_as(dk, "out.jsonl",
                      "{\"price\":\"-1.50\",\"end\":\"9999-12-31T01:02:03\",\"bytes\":\"x\","
                      "\"day\":\"2024-02-29T00:00:00\",\"s\":{\"a\":5,\"b\":[0.5]}}\n");
}

static dk_frame read_dataset(dk_context *dk, const char *name)
{
    struct path path = path_of(name);
    return dk_read_parquet(dk, DK_NAMES(path.text), &(dk_parquet_options){.logical_types = true});
}

static dk_status store_dataset(dk_context *dk)
{
    dk_frame df;
    dk_table *written = NULL;
    struct path path = path_of("stored");
    DK_TRY(read_lines(dk, 25, &df));
    DK_TRY(compute(dk_to_parquet(df, path.text, NULL), &written));
    dk_table_unref(written);
    dk_frame back = read_dataset(dk, "stored");
    return dk_frame_column_dtype(back, 3) == dk_type_named("date") ? DK_OK : DK_ETYPE;
}

static dk_status encode_like(dk_table *table, const struct parquet_footer *old)
{
    struct writer schema;
    struct encoded encoded;
    writer_init(&schema, table->memory);
    parquet_put_schema_footer(&schema, old);
    const struct encoding_hints hints = {.nullables = "000d0",
                                         .old_schema = {schema.bytes.data, schema.bytes.count}};
    dk_status status = schema.failed ? DK_ENOMEM
                                     : target_encode(&parquet_target, "a.parquet", table,
                                                     &(dk_file_options){0}, hints, &encoded, NULL);
    if (status == DK_OK)
        encoded_deinit(&encoded);
    writer_deinit(&schema);
    return status;
}

/* Nothing is committed, because each new file would add allocations to the next trial. */
static dk_status appended(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    dk_table *table = NULL;
    struct parquet_footer *old = NULL;
    struct path path = path_of("stored"), file = path_of("stored/part.0.parquet");
    DK_TRY(read_lines(dk, 9, &df));
    DK_TRY(built(dk_to_parquet(df, path.text, &(dk_to_parquet_options){.append = true})));
    DK_TRY(compute(df, &table));
    dk_status status = parquet_footer_of(table->memory, file.text, &old, NULL);
    if (status == DK_OK)
        status = encode_like(table, old);
    parquet_footer_free(old);
    dk_table_unref(table);
    return status;
}

static dk_status pushed(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df = dk_sort_values(read_dataset(dk, "stored"), DK_NAMES("day"), NULL);
    dk_frame field = dk_call("struct.field", (dk_frame[]){dk_col(df, "s"), dk_text(dk, "a")}, 2);
    return compute_rows(dk_filter(field, dk_gt(field, dk_int(dk, 4))), 1);
}

static const struct scenario scenarios[] = {
    {"as_csv", as_csv},
    {"as_json", as_json},
    {"appended", appended},
    {"pushed", pushed},
};

int main(void)
{
    FILE *file = mkdtemp(folder) ? fopen(path_of("in.jsonl").text, "w") : NULL;
    if (!file)
        return 1;
    fputs("{\"price\":-1.5,\"end\":\"9999-12-31 01:02:03\",\"bytes\":\"x\",\"day\":\"2024-02-29\","
          "\"s\":{\"a\":5,\"b\":[0.5]}}\n{\"day\":\"2024-01-01\"}\n",
          file);
    fclose(file);
    dk_context *dk = dk_open(NULL);
    int nfailed = store_dataset(dk) != DK_OK;
    dk_close(dk);
    nfailed += run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
    fs_remove_tree(folder);
    return nfailed;
}
