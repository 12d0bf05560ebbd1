/* Columns of logical types as Parquet stores them. */
#include "column/logical/values.h"
#include "io/parquet/write.h"

enum { CONVERTED_DECIMAL = 5, CONVERTED_DATE, CONVERTED_TIME_MICROS = 8 };
enum { LOGICAL_DECIMAL = 5, LOGICAL_DATE, LOGICAL_TIME, LOGICAL_UUID = 14, TIME_UNIT_MICROS = 2 };

/* ---- values ---- */

static bool is_wide_decimal(dk_type type)
{
    return type_is_decimal(type) && type_plain(type) == DK_TEXT;
}

/* As few bytes of two's complement as the value needs, the highest first. */
static dk_status append_big_endian(struct vec *out, int128 value)
{
    char bytes[sizeof(value)];
    size_t first = 0;
    for (size_t i = 0; i < sizeof(bytes); i++)
        bytes[i] = (char)((uint128)value >> 8 * (sizeof(bytes) - 1 - i));
    while (first + 1 < sizeof(bytes) &&
           bytes[first] == ((uint8_t)bytes[first + 1] < 0x80 ? 0 : '\xff'))
        first++;
    return vec_append_text(out, bytes + first, sizeof(bytes) - first);
}

/* Wide decimals as bytes, and days as int32. */
static dk_status convert_rows(const struct view *in, struct vec *out)
{
    for (int64_t row = 0; row < in->nrows; row++) {
        int128 value = decimal_at(in, row);
        int32_t days = (int32_t)value;
        if (view_is_null(in, row))
            DK_TRY(vec_append_null(out));
        else if (out->type == DK_TEXT)
            DK_TRY(append_big_endian(out, value));
        else
            DK_TRY(
                vec_append_view(out, &(struct view){.type = DK_INT32, .nrows = 1, .data = &days}));
    }
    return DK_OK;
}

static dk_status convert_column(struct memory *memory, struct parquet_out_column *column,
                                dk_type stored, dk_error *err)
{
    struct vec vec;
    vec_init(&vec, memory, stored);
    dk_status status = convert_rows(column->values, &vec);
    if (status == DK_OK)
        status = vec_freeze(&vec, &column->converted);
    vec_deinit(&vec);
    return status == DK_OK ? DK_OK : error_nomem(err);
}

/* Parquet has no seconds for timestamps. */
static dk_type type_in_file(dk_type type)
{
    dk_type narrow = type_narrowed(type);
    if (type_base(narrow) == DK_TIMESTAMP && type_unit(narrow) == UNIT_S)
        return type_widened(time_type(DK_TIMESTAMP, UNIT_MS, type_zone(narrow)));
    return type;
}

/* Tasks can give any bytes that type. */
static dk_status check_uuids(const struct parquet_out_column *column, dk_error *err)
{
    for (int64_t row = 0; row < column->values->nrows; row++) {
        if (view_is_valid(column->values, row) &&
            word_at(column->values, row).nbytes != PARQUET_UUID_NBYTES)
            return error_set(err, DK_EINVAL, "column '%s': a UUID has 16 bytes, not %zu",
                             column->name, word_at(column->values, row).nbytes);
    }
    return DK_OK;
}

dk_status parquet_store_logical(struct parquet_columns *columns, int32_t i, dk_error *err)
{
    struct parquet_out_column *column = &columns->all[i];
    dk_type type = column->logical, wanted = type_in_file(type);
    if (type == UUID_TYPE)
        DK_TRY(check_uuids(column, err));
    if (is_wide_decimal(type) || type_is_date(type_narrowed(type)))
        DK_TRY(
            convert_column(columns->memory, column, type_is_wide(type) ? DK_INT32 : DK_TEXT, err));
    else if (wanted != type)
        DK_TRY(logical_cast_column(columns->memory, column->values, type, wanted,
                                   &column->converted, err));
    column->logical = type_is_logical(wanted) ? wanted : 0;
    column->is_unordered = is_wide_decimal(type);
    if (column->converted)
        columns->views[i] = column->converted->view;
    return DK_OK;
}

/* ---- the schema ---- */

static void put_decimal(struct thrift_out *out, dk_type type)
{
    thrift_put_int(out, 6, THRIFT_I32, CONVERTED_DECIMAL);
    thrift_put_int(out, 7, THRIFT_I32, decimal_scale(type));
    thrift_put_int(out, 8, THRIFT_I32, decimal_precision(type));
    thrift_begin(out, 10);
    thrift_begin(out, LOGICAL_DECIMAL);
    thrift_put_int(out, 1, THRIFT_I32, decimal_scale(type));
    thrift_put_int(out, 2, THRIFT_I32, decimal_precision(type));
    thrift_end(out);
    thrift_end(out);
}

static void put_time_of_day(struct thrift_out *out)
{
    thrift_put_int(out, 6, THRIFT_I32, CONVERTED_TIME_MICROS);
    thrift_begin(out, 10);
    thrift_begin(out, LOGICAL_TIME);
    thrift_put_bool(out, 1, false); /* not of UTC */
    thrift_begin(out, 2);
    thrift_begin(out, TIME_UNIT_MICROS);
    for (int i = 0; i < 4; i++)
        thrift_end(out);
}

void parquet_put_logical_type(struct thrift_out *out, dk_type type)
{
    if (type_is_decimal(type)) {
        put_decimal(out, type);
    } else if (type == TIME_OF_DAY_TYPE) {
        put_time_of_day(out);
    } else if (type == UUID_TYPE) {
        thrift_begin(out, 10);
        thrift_begin(out, LOGICAL_UUID);
        thrift_end(out);
        thrift_end(out);
    } else if (type_is_date(type_narrowed(type))) {
        thrift_put_int(out, 6, THRIFT_I32, CONVERTED_DATE);
        thrift_begin(out, 10);
        thrift_begin(out, LOGICAL_DATE);
        thrift_end(out);
        thrift_end(out);
    }
}
