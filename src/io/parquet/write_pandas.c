#include "io/parquet/write_pandas.h"

#include "base/json_string.h"
#include "column/kernels/temporal/zone.h"
#include "column/logical/types.h"

/* An index without a name has one in the file alone. */
static bool is_unnamed(const char *name)
{
    return strncmp(name, "__index_level_", 14) == 0;
}

/* Of a logical type, or of dates, which pandas has as objects. */
static void put_object_type(struct text *out, dk_type type, bool is_arrow)
{
    const char *kind = type_is_bytes(type) ? "bytes" : dk_type_name(type);
    text_printf(out, ", \"pandas_type\": \"%s\", \"numpy_type\": \"%s\", \"metadata\": ", kind,
                is_arrow && type_is_date(type) ? dk_type_name(type_with_arrow(type)) : "object");
    if (type_is_decimal(type))
        text_printf(out, "{\"precision\": %d, \"scale\": %d}}", decimal_precision(type),
                    decimal_scale(type));
    else
        text_puts(out, "null}");
}

static void put_column(struct text *out, const struct parquet_out_column *column, bool is_index)
{
    static const char *const types[DK_TYPE_COUNT] = {[DK_TIMESTAMP] = "datetime",
                                                     [DK_DURATION] = "timedelta",
                                                     [DK_TEXT] = "unicode",
                                                     [DK_CATEGORY] = "categorical"};
    dk_type type = column->logical ? type_narrowed(column->logical) : column->values->type;
    const char *kind = type_zone(type) ? "datetimetz" : types[type_base(type)];
    dk_type values = type_is_temporal(type) ? time_type(type_base(type), type_unit(type), 0) : type;
    if (column->is_nullable)
        values = type_is_temporal(type) ? type_with_arrow(type) : type_with_na(type);
    const struct column *words = column->values->dictionary;
    const char *name = column->level_name ? column->level_name : column->name;
    text_puts(out, "{\"name\": ");
    if (is_index && is_unnamed(name))
        text_puts(out, "null");
    else
        json_put_string(out, name, strlen(name), JSON_MINIMAL);
    text_puts(out, ", \"field_name\": ");
    json_put_string(out, column->name, strlen(column->name), JSON_MINIMAL);
    if (column->nested || type_is_carried(type)) {
        put_object_type(out, column->nested ? OBJECT_TYPE : type, column->is_nullable);
        return;
    }
    text_printf(out, ", \"pandas_type\": \"%s\", \"numpy_type\": \"%s\", \"metadata\": ",
                kind ? kind : dk_type_name(type),
                type == DK_CATEGORY ? "int32" : dk_type_name(values));
    if (type == DK_CATEGORY)
        text_printf(out, "{\"num_categories\": %lld, \"ordered\": %s}}",
                    words ? (long long)words->view.nrows : 0LL,
                    words && words->is_ordered ? "true" : "false");
    else if (type_zone(type))
        text_printf(out, "{\"timezone\": \"%s\"}}", zone_arrow_name(type_zone(type)));
    else
        text_puts(out, "null}");
}

void parquet_describe(struct text *out, int64_t nrows, int32_t nlevels,
                      const struct parquet_out_column *columns, int32_t ncolumns,
                      const char *column_indexes)
{
    text_puts(out, "{\"index_columns\": [");
    if (!nlevels)
        text_printf(out,
                    "{\"kind\": \"range\", \"name\": null, \"start\": 0, \"stop\": %lld, "
                    "\"step\": 1}",
                    (long long)nrows);
    for (int32_t i = ncolumns - nlevels; i < ncolumns; i++) {
        text_puts(out, i > ncolumns - nlevels ? ", " : "");
        json_put_string(out, columns[i].name, strlen(columns[i].name), JSON_MINIMAL);
    }
    text_printf(out, "], \"column_indexes\": %s, \"columns\": [",
                column_indexes ? column_indexes
                               : "[{\"name\": null, \"field_name\": null, \"pandas_type\": "
                                 "\"unicode\", \"numpy_type\": \"str\", \"metadata\": "
                                 "{\"encoding\": \"UTF-8\"}}]");
    for (int32_t i = 0; i < ncolumns; i++) {
        text_puts(out, i ? ", " : "");
        put_column(out, &columns[i], i >= ncolumns - nlevels);
    }
    text_printf(out,
                "], \"creator\": {\"library\": \"cdask\", \"version\": \"%s\"}, "
                "\"pandas_version\": \"3.1.1\"}",
                dk_version());
}
