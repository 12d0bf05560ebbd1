/* Every allocation fails once with lists and structs, in expressions and in each format. */
#include "out_of_memory.h"

#include <stdio.h>

#define STRUCTS "struct<a: int64, b: list<string>>"

struct path {
    char text[512];
};

static char folder[] = "/tmp/cdask-lists-XXXXXX";

static struct path path_of(const char *name)
{
    struct path path;
    snprintf(path.text, sizeof(path.text), "%s/%s", folder, name);
    return path;
}

static dk_status read_lines(dk_context *dk, dk_frame *out)
{
    struct path path = path_of("nested.jsonl");
    *out = dk_read_json(dk, DK_NAMES(path.text), &(dk_json_options){.nested = 1});
    return built(*out);
}

static dk_frame field_of(dk_frame df, const char *name)
{
    return dk_call("struct.field", (dk_frame[]){dk_col(df, "s"), dk_text(df.dk, name)}, 2);
}

static void check_first(const dk_table *table, const void *wanted)
{
    size_t nbytes = 0;
    const char *text = dk_table_text(table, 0, 0, &nbytes);
    assert_int_equal(nbytes, strlen(wanted));
    assert_memory_equal(text, wanted, nbytes);
}

static dk_status exploded(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(read_lines(dk, &df));
    dk_type type = dk_type_nested(dk, STRUCTS);
    if (type == DK_TYPE_COUNT)
        return DK_ENOMEM;
    assert_int_equal(dk_frame_column_dtype(df, 1), type);
    assert_string_equal(dk_type_nested_name(dk, type), STRUCTS);
    df = dk_assign(df, "b", field_of(df, "b"));
    return compute_rows(dk_explode(df, DK_NAMES("b"), false), 4);
}

static dk_status collected(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(read_lines(dk, &df));
    dk_frame lists = dk_aggregate(dk_col(dk_groupby_column(df, "k"), "s"), "list");
    return compute_checked(dk_astype(lists, DK_TEXT), check_first,
                           "[{\"a\":5,\"b\":[\"x\",\"y\"]},{\"a\":null,\"b\":[]}]");
}

static dk_status split(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(read_lines(dk, &df));
    dk_frame x = dk_call("list.join", (dk_frame[]){field_of(df, "b"), dk_text(dk, " z ")}, 2);
    x = dk_call("list.slice", (dk_frame[]){dk_call("str.split", &x, 1), dk_int(dk, 1)}, 2);
    return compute_checked(dk_call("list.get", (dk_frame[]){x, dk_int(dk, 0)}, 2), check_first,
                           "z");
}

static dk_frame call_two(const char *name, dk_frame first, dk_frame second)
{
    return dk_call(name, (dk_frame[]){first, second}, 2);
}

/* max(sorted({word + suffix for word in words if word != "y"})), with a suffix from JSON. */
static dk_status comprehension(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(read_lines(dk, &df));
    dk_frame words = field_of(df, "b"), each = dk_call("nested.each", &words, 1);
    dk_frame is_there = dk_call("notna", &words, 1);
    dk_frame suffix = call_two("case", is_there, dk_text(dk, "{\"a\": \"\\u007a\"}"));
    suffix = call_two("nested.json_member", suffix, dk_text(dk, "a"));
    suffix = dk_call("nested.json_string", &suffix, 1);
    dk_frame x = call_two("nested.map", each, call_two("add", each, suffix));
    dk_frame kept = call_two("nested.map", each, call_two("ne", each, dk_text(dk, "y")));
    x = call_two("case", is_there, call_two("nested.filter", x, kept));
    x = dk_call("nested.distinct", &x, 1);
    x = dk_call("nested.ascending", &x, 1);
    return compute_checked(dk_call("nested.max", &x, 1), check_first, "xz");
}

static dk_status pickled(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(read_lines(dk, &df));
    dk_frame k = dk_col(df, "k"), opcodes = dk_call("nested.object_opcodes", &k, 1);
    dk_frame framed = dk_call("nested.object_frame", &opcodes, 1);
    return compute_checked(call_two("add", dk_call("nested.object_key", &k, 1), framed),
                           check_first, "nbff0000000000000bK\1");
}

static dk_status tagged_and_traced(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(read_lines(dk, &df));
    dk_frame k = dk_col(df, "k"), digits = dk_astype(k, DK_TEXT);
    dk_frame filled =
        call_two("fillna", call_two("where", k, call_two("gt", k, dk_int(dk, 1))), dk_int(dk, 0));
    DK_TRY(built(call_two("lineage.paired_witness", filled, dk_int(dk, 0))));
    dk_frame nulls = dk_call("nested.object_nulls", &digits, 1);
    nulls = dk_call("lineage.set_none", &nulls, 1);
    nulls = dk_call("lineage.with_none", &nulls, 1);
    return compute_checked(call_two("fillna", nulls, dk_text(dk, "none")), check_first, "none");
}

static dk_status through_arrow(dk_context *dk, struct trial *trial)
{
    (void)trial;
    struct ArrowSchema schema;
    struct ArrowArray array;
    dk_table *table = NULL, *back = NULL;
    char *printed = NULL;
    dk_frame df;
    DK_TRY(read_lines(dk, &df));
    DK_TRY(compute(df, &table));
    dk_status status = dk_table_to_arrow(table, &schema, &array, NULL);
    if (status == DK_OK)
        status = dk_table_from_arrow(dk, &schema, &array, NULL, &back, NULL);
    if (status == DK_OK)
        status = dk_table_format(back, NULL, &printed, NULL);
    if (status == DK_OK) {
        assert_string_equal(dk_table_nested_type(back, 1), STRUCTS);
        assert_non_null(strstr(printed, "{\"a\":5,\"b\":[\"x\",\"y\"]}"));
    }
    dk_text_free(printed);
    dk_table_unref(back);
    dk_table_unref(table);
    return status;
}

static dk_status write_lines(dk_context *dk, const char *path)
{
    dk_table *table = NULL;
    dk_frame df;
    DK_TRY(read_lines(dk, &df));
    DK_TRY(compute(df, &table));
    dk_status status = dk_table_to_file(table, path, NULL, NULL);
    dk_table_unref(table);
    return status;
}

static dk_status check_read(dk_frame df)
{
    return compute_checked(dk_astype(dk_col(df, "s"), DK_TEXT), check_first,
                           "{\"a\":5,\"b\":[\"x\",\"y\"]}");
}

static dk_status through_parquet(dk_context *dk, struct trial *trial)
{
    (void)trial;
    struct path path = path_of("nested.parquet");
    DK_TRY(write_lines(dk, path.text));
    return check_read(dk_read_parquet(dk, DK_NAMES(path.text), NULL));
}

/* The first file has other types than the second, and no values of them. */
static dk_status empty_in_one_file(dk_context *dk, struct trial *trial)
{
    (void)trial;
    struct path empty = path_of("empty.parquet"), filled = path_of("filled.parquet");
    dk_frame df = dk_read_parquet(dk, DK_NAMES(empty.text, filled.text), NULL);
    return compute_rows(df, 2);
}

static void write_first_line(const char *name, const char *lines)
{
    struct path from = path_of("lines.jsonl"), to = path_of(name);
    dk_context *dk = dk_open(NULL);
    dk_table *first = NULL;
    write_file(from.text, lines);
    dk_frame df = dk_read_json(dk, DK_NAMES(from.text), &(dk_json_options){.nested = 1});
    assert_int_equal(dk_head(df, 1, NULL, &first), DK_OK);
    assert_int_equal(dk_table_to_file(first, to.text, NULL, NULL), DK_OK);
    dk_table_unref(first);
    dk_close(dk);
    unlink(from.text);
}

static dk_status through_ipc(dk_context *dk, struct trial *trial)
{
    (void)trial;
    struct path path = path_of("nested.arrow");
    DK_TRY(write_lines(dk, path.text));
    return check_read(dk_read_arrow(dk, DK_NAMES(path.text), NULL));
}

static const struct scenario scenarios[] = {
    {"exploded", exploded},
    {"collected", collected},
    {"split", split},
    {"comprehension", comprehension},
    {"pickled", pickled},
    {"tagged_and_traced", tagged_and_traced},
    {"through_arrow", through_arrow},
    {"through_parquet", through_parquet},
    {"empty_in_one_file", empty_in_one_file},
    {"through_ipc", through_ipc},
};

int main(void)
{
    FILE *file = mkdtemp(folder) ? fopen(path_of("nested.jsonl").text, "w") : NULL;
    if (!file)
        return 1;
    fputs("{\"k\":1,\"s\":{\"a\":5,\"b\":[\"x\",\"y\"]}}\n{\"k\":2}\n{\"k\":1,\"s\":{\"b\":[]}}\n",
          file);
    fclose(file);
    write_first_line("empty.parquet", "{\"a\":[]}\n{\"a\":[1.5],\"b\":[1]}\n");
    write_first_line("filled.parquet", "{\"a\":[\"x\"],\"b\":\"y\"}\n");
    int nfailed = run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
    unlink(path_of("nested.jsonl").text);
    unlink(path_of("nested.parquet").text);
    unlink(path_of("nested.arrow").text);
    unlink(path_of("empty.parquet").text);
    unlink(path_of("filled.parquet").text);
    rmdir(folder);
    return nfailed;
}
