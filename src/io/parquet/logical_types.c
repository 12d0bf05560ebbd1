/* What the columns of the files mean: checks that the files agree, and chooses logical types. */
#include "io/logical_type.h"
#include "io/parquet/bounds.h"
#include "io/parquet/convert.h"
#include "io/parquet/logical_values.h"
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

/* Whether a field has decimals that float64 may round, by its precision and its statistics. */
static bool has_long_decimals(const struct parquet_footer *footer,
                              const struct parquet_field *field)
{
    const struct parquet_element *element = field->element;
    if (element->meaning != MEANS_DECIMAL ||
        (element->ndigits && element->ndigits <= PARQUET_FLOAT_DIGITS))
        return false;
    for (int32_t i = 0; i < footer->ngroups; i++) {
        const struct parquet_group *group = &footer->groups[i];
        const struct parquet_statistics *statistics = &group->chunks[field->chunk].statistics;
        if (statistics->null_count != group->nrows &&
            !(parquet_bound_has_digits(element, statistics->min, PARQUET_FLOAT_DIGITS) &&
              parquet_bound_has_digits(element, statistics->max, PARQUET_FLOAT_DIGITS)))
            return true;
    }
    return false;
}

void parquet_source_warn_of_rounding(const struct source *self, int32_t number,
                                     const dk_warnings *warnings)
{
    const struct parquet_source *source = (const struct parquet_source *)self;
    const struct parquet_column *column = &source->columns[number];
    for (int32_t i = 0; column->may_round && !column->nested && i < source->nfiles; i++) {
        const struct parquet_footer *footer = atomic_load(&source->files[i].footer);
        const struct parquet_field *field = footer ? parquet_field_of(footer, column) : NULL;
        if (!field || !has_long_decimals(footer, field))
            continue;
        warnings_tell(warnings,
                      "%s: column '%s' is read as float64, which rounds its decimals to %d digits: "
                      "set logical_types in dk_parquet_options to read them exactly",
                      source->files[i].path, column->name, PARQUET_FLOAT_DIGITS);
        return;
    }
}

dk_status parquet_check_logical_types(const struct parquet_source *source,
                                      const struct parquet_column *column,
                                      const dk_warnings *warnings, dk_error *err)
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

/* ---- choosing ---- */

/* NULL: the file has no values of the column. */
static const struct parquet_field *field_in(const struct parquet_source *source, int32_t file,
                                            const struct parquet_column *column)
{
    const struct parquet_field *field =
        parquet_field_of(atomic_load(&source->files[file].footer), column);
    return field && field->element->meaning != MEANS_NOTHING ? field : NULL;
}

bool parquet_has_far_time(const struct parquet_footer *footer, const struct parquet_field *field)
{
    dk_type wide = parquet_wide_type(field->element);
    for (int32_t i = 0; wide != DK_TYPE_COUNT && i < footer->ngroups; i++) {
        const struct parquet_statistics *statistics =
            &footer->groups[i].chunks[field->chunk].statistics;
        const struct parquet_bytes bounds[] = {statistics->min, statistics->max};
        for (size_t k = 0; k < 2; k++) {
            int64_t count = 0;
            if (parquet_read_bound(field->element, wide, bounds[k], &count) &&
                __builtin_mul_overflow(count, type_tick_ns(wide), &count))
                return true;
        }
    }
    return false;
}

/* The logical type that holds the values of all files; DK_TYPE_COUNT: there is none. */
static dk_type common_type(const struct parquet_source *source, const struct parquet_column *column,
                           dk_type (*type_of)(const struct parquet_element *))
{
    dk_type common = DK_TYPE_COUNT;
    for (int32_t i = 0; i < source->nfiles; i++) {
        const struct parquet_field *field = field_in(source, i, column);
        dk_type type = field && !field->is_nested ? type_of(field->element) : DK_TYPE_COUNT;
        if (!field || (common == BINARY_TYPE && type == DK_TEXT))
            continue;
        if (type_is_integer(type) && type_is_integer(common))
            common = decimal_precision(type) > decimal_precision(common) ? type : common;
        else
            common = common == DK_TYPE_COUNT ? type : logical_common_type(common, type);
        if (common == DK_TYPE_COUNT)
            return common;
    }
    return type_is_logical(common) ? common : DK_TYPE_COUNT;
}

static bool needs_wide(const struct parquet_source *source, const struct parquet_column *column)
{
    for (int32_t i = 0; i < source->nfiles; i++) {
        const struct parquet_field *field = field_in(source, i, column);
        if (field && !field->is_nested &&
            parquet_has_far_time(atomic_load(&source->files[i].footer), field))
            return true;
    }
    return false;
}

/* A wide time, a decimal or binary. */
static dk_type choose_other_type(const struct parquet_source *source,
                                 const dk_parquet_options *options,
                                 const struct parquet_column *column)
{
    if (type_is_temporal(column->type))
        return options->wide_times || (options->logical_types && needs_wide(source, column))
                   ? common_type(source, column, parquet_wide_type)
                   : DK_TYPE_COUNT;
    if (options->logical_types && (column->type == DK_FLOAT64 || column->type == DK_TEXT))
        return common_type(source, column, parquet_logical_type);
    return DK_TYPE_COUNT;
}

void parquet_choose_logical_type(const struct parquet_source *source,
                                 const dk_parquet_options *options, struct parquet_column *column)
{
    dk_type type = DK_TYPE_COUNT;
    if (column->place != PLACE_FILE)
        return;
    column->may_round = !options->logical_types && column->type == DK_FLOAT64 && column->loss.what;
    if (options->logical_types && !options->plain_times_and_uuids && column->type != DK_CATEGORY)
        type = common_type(source, column, parquet_time_or_uuid_type);
    if (type == DK_TYPE_COUNT)
        type = choose_other_type(source, options, column);
    if (type == DK_TYPE_COUNT)
        return;
    column->type = type;
    column->is_nullable = false;
    column->loss = (struct loss){0};
}

static dk_type date32_type_of(const struct parquet_element *element)
{
    return parquet_logical_is_copied(element, DATE32_TYPE) ? DATE32_TYPE : DK_TYPE_COUNT;
}

/* Where statistics show a far date in a narrow column, they must not hide the error. */
void parquet_choose_date32(const struct parquet_source *source, struct parquet_column *column)
{
    bool is_narrow = column->type == type_plain(DATE_TYPE);
    if (!column->is_date || column->place != PLACE_FILE ||
        (!is_narrow && column->type != type_widened(DATE_TYPE)) ||
        common_type(source, column, date32_type_of) != DATE32_TYPE ||
        (is_narrow && needs_wide(source, column)))
        return;
    column->type = DATE32_TYPE;
    column->is_narrow = is_narrow;
}
