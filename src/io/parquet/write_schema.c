/* The columns as Arrow describes them, which tells its readers of durations and categories. */
#include "io/arrow/schema_message.h"
#include "io/parquet/base64.h"
#include "io/parquet/write_pandas.h"

void parquet_describe_types(struct text *out, const struct text *pandas,
                            const struct parquet_out_column *columns, int32_t ncolumns)
{
    struct writer message;
    struct memory *memory = out->memory;
    size_t nbytes = (size_t)ncolumns * sizeof(struct arrow_field);
    struct arrow_field *fields = memory_calloc(memory, nbytes);
    writer_init(&message, memory);
    for (int32_t i = 0; fields && i < ncolumns; i++) {
        const struct column *words = columns[i].values->dictionary;
        fields[i] = (struct arrow_field){
            .name = columns[i].name,
            .type = columns[i].logical ? columns[i].logical : columns[i].values->type,
            .values = DK_TEXT,
            .nested = columns[i].old ? columns[i].arrow_type : columns[i].nested,
            .is_json = columns[i].old && columns[i].old->is_json,
            .is_ordered = words && words->is_ordered};
    }
    if (fields && !pandas->failed)
        arrow_put_schema(&message, fields, ncolumns, pandas->data);
    if (fields && !message.failed)
        text_put_base64(out, message.bytes.data, message.bytes.count);
    else
        out->failed = true;
    writer_deinit(&message);
    memory_free(memory, fields, nbytes);
}
