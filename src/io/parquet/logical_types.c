/* Checks that the files agree in what their columns mean. */
#include "io/logical_type.h"
#include "io/parquet/convert.h"
#include "io/parquet/plan.h"

static enum logical_kind kind_of(const struct parquet_element *element)
{
    bool is_bytes = element->physical == PARQUET_BYTES && element->meaning == MEANS_ITSELF;
    if (element->period)
        return LOGICAL_PERIOD;
    if (element->meaning == MEANS_TIME && !element->is_duration)
        return LOGICAL_TIME_OF_DAY;
    if (element->meaning == MEANS_DECIMAL)
        return LOGICAL_DECIMAL;
    if (element->meaning == MEANS_DATE)
        return LOGICAL_DATE;
    return is_bytes ? LOGICAL_BYTES : LOGICAL_PLAIN;
}

static dk_status check_column(const struct parquet_source *source,
                              const struct parquet_column *column, const dk_warnings *warnings,
                              dk_error *err)
{
    struct logical_type first = {0};
    bool has_warned = false, has_warned_of_zone = false;
    for (int32_t i = 0; i < source->nfiles; i++) {
        const struct parquet_field *field =
            parquet_field_of(atomic_load(&source->files[i].footer), column);
        if (!field || field->is_nested || field->element->meaning == MEANS_NOTHING)
            continue;
        const struct parquet_element *element = field->element;
        struct logical_type type = {source->files[i].path, kind_of(element), parquet_type(element),
                                    element->period};
        if (element->has_unknown_zone && !has_warned_of_zone)
            warnings_tell(warnings,
                          "%s: column '%s' has a time zone that is not supported, and is read in "
                          "UTC: the instants are right, and dt.tz_convert() gives another zone",
                          type.path, column->name);
        has_warned_of_zone |= element->has_unknown_zone;
        first = first.path ? first : type;
        DK_TRY(logical_types_compare(column->name, &first, &type, warnings, &has_warned, err));
    }
    return DK_OK;
}

dk_status parquet_check_logical_types(const struct parquet_source *source,
                                      const dk_warnings *warnings, dk_error *err)
{
    for (int32_t i = 0; i < source->ncolumns; i++) {
        if (source->columns[i].place == PLACE_FILE)
            DK_TRY(check_column(source, &source->columns[i], warnings, err));
    }
    return DK_OK;
}
