/* The columns as Arrow describes them, which tells its readers of durations and categories. */
#include "io/arrow/schema_message.h"
#include "io/parquet/write_pandas.h"

static void put_base64(struct text *out, const uint8_t *bytes, size_t nbytes)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    for (size_t i = 0; i < nbytes; i += 3) {
        size_t left = nbytes - i;
        uint32_t word = (uint32_t)bytes[i] << 16 | (left > 1 ? (uint32_t)bytes[i + 1] << 8 : 0) |
                        (left > 2 ? bytes[i + 2] : 0);
        char four[4] = {digits[word >> 18], digits[word >> 12 & 63],
                        left > 1 ? digits[word >> 6 & 63] : '=',
                        left > 2 ? digits[word & 63] : '='};
        text_append(out, four, sizeof(four));
    }
}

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
        put_base64(out, message.bytes.data, message.bytes.count);
    else
        out->failed = true;
    writer_deinit(&message);
    memory_free(memory, fields, nbytes);
}
