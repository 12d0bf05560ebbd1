/* CSV as a format to write. */
#include "io/csv.h"
#include "io/target.h"

static dk_status format_rows(const dk_table *table, const dk_file_options *given, bool with_header,
                             const char *precisions, struct text *out, dk_error *err)
{
    dk_to_csv_options options = {
        .sep = given->sep, .no_header = given->no_header, .na_rep = given->na_rep};
    return csv_format_with(table, &options, with_header, precisions, out, err);
}

static dk_status encode_rows(dk_table *rows, const dk_file_options *options, struct encoded *out,
                             dk_error *err)
{
    struct text text;
    text_init(&text, rows->memory);
    dk_status status = format_rows(rows, options, false, out->hints.precisions, &text, err);
    if (status == DK_OK && text.length)
        writer_put(&out->bytes, text.data, text.length);
    text_deinit(&text);
    return status;
}

static dk_status write_header(struct target *target, dk_error *err)
{
    struct text text;
    text_init(&text, target->memory);
    dk_status status = format_rows(target->schema, target->options, true, NULL, &text, err);
    if (status == DK_OK && text.length)
        status = target_write_text(target, text.data, text.length, err);
    text_deinit(&text);
    return status;
}

const struct target_type csv_target = {
    .name = "csv",
    .endings = {".csv", ".txt"},
    .is_text = true,
    .has_precisions = true,
    .index_position = INDEX_FIRST,
    .encode = encode_rows,
    .begin = write_header,
};

/* ---- the same with tabs ---- */

static dk_file_options with_tabs(const dk_file_options *options)
{
    dk_file_options tabs = *options;
    tabs.sep = tabs.sep ? tabs.sep : '\t';
    return tabs;
}

static dk_status encode_tabs(dk_table *rows, const dk_file_options *options, struct encoded *out,
                             dk_error *err)
{
    dk_file_options tabs = with_tabs(options);
    return encode_rows(rows, &tabs, out, err);
}

static dk_status write_header_tabs(struct target *target, dk_error *err)
{
    const dk_file_options *options = target->options, tabs = with_tabs(options);
    target->options = &tabs;
    dk_status status = write_header(target, err);
    target->options = options;
    return status;
}

const struct target_type tsv_target = {
    .name = "tsv",
    .endings = {".tsv"},
    .is_text = true,
    .has_precisions = true,
    .index_position = INDEX_FIRST,
    .encode = encode_tabs,
    .begin = write_header_tabs,
};
