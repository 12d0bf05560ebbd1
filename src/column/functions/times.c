/* Timestamps and durations: rounded, and their fields. */
#include "column/functions/rules.h"

#include <string.h>

#include "base/error.h"
#include "column/kernels/temporal/datetime.h"
#include "column/kernels/elementwise/validity.h"
#include "column/kernels/strings/words.h"
#include "column/kernels/temporal/date_parts.h"
#include "column/kernels/temporal/zone.h"

static dk_status not_a_time(const struct function_use *use, dk_error *err)
{
    return error_set(err, DK_ETYPE, "%s needs datetime64[ns], not %s", use->function->name,
                     dk_type_name(use->inputs[0].type));
}

/* All that say the same length have one form, so that they are one call. */
static dk_status form_step(struct function_input *literal, int64_t step, dk_error *err)
{
    struct vec *form = literal->form;
    vec_deinit(form);
    vec_init(form, form->memory, DK_DURATION);
    if (vec_reset(form, 1) != DK_OK)
        return error_nomem(err);
    memcpy(form->data, &step, sizeof(step));
    literal->is_formed = true;
    return DK_OK;
}

/* "1d" as a duration. */
static dk_status read_step(struct function_input *literal, dk_error *err)
{
    char text[64];
    int64_t step = 0;
    struct word word = word_at(literal->value, 0);
    size_t nbytes = word.nbytes < sizeof(text) ? word.nbytes : sizeof(text) - 1;
    memcpy(text, word.bytes, nbytes);
    text[nbytes] = '\0';
    DK_TRY(freq_parse(text, &step, err));
    return form_step(literal, step, err);
}

static int64_t step_of(const struct view *view)
{
    return *(const int64_t *)view->data;
}

static dk_status round_rule(struct function_use *use, dk_error *err)
{
    struct function_input *step = &use->inputs[1];
    use->type = use->inputs[0].type;
    if (!type_is_temporal(use->type))
        return not_a_time(use, err);
    if (step->form && step->type == DK_TEXT)
        return read_step(step, err);
    if (has_value(step) && type_base(step->type) == DK_DURATION && step_of(step->value) > 0)
        return step->form && step->type != DK_DURATION ? form_step(step, step_of(step->value), err)
                                                       : DK_OK;
    return error_set(err, DK_EINVAL, "%s needs a fixed frequency, such as \"1d\" or \"90min\"",
                     use->function->name);
}

/* What clocks show at the times of `in`, which `room` keeps if there is a zone. */
static dk_status read_clocks(struct zone *zone, const struct view *in, struct vec *room,
                             struct view *out, dk_error *err)
{
    *out = *in;
    if (!type_zone(in->type))
        return DK_OK;
    DK_TRY(zone_read(zone, type_zone(in->type), err));
    if (vec_reset(room, in->nrows) != DK_OK)
        return error_nomem(err);
    zone_to_local(zone, in, room->data);
    out->type = room->type;
    out->data = room->data;
    return DK_OK;
}

/* As clocks show them, times are rounded, and are times of the zone again. */
static dk_status round_clocks(enum round_mode mode, const struct view *in, int64_t step,
                              struct vec *out, dk_error *err)
{
    struct zone zone;
    struct view local;
    struct vec room;
    vec_init(&room, out->memory, DK_TIMESTAMP);
    dk_status status = read_clocks(&zone, in, &room, &local, err);
    if (status == DK_OK)
        status = round_apply(mode, &local, step, out, err);
    if (status == DK_OK && type_zone(in->type)) {
        struct view rounded = vec_view(out);
        status = zone_to_utc(&zone, &rounded, out->data, err);
    }
    vec_deinit(&room);
    return status;
}

static dk_status round_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    (void)ninputs;
    return round_clocks((enum round_mode)function->op, inputs[0], step_of(inputs[1]), out, err);
}

static dk_status field_rule(struct function_use *use, dk_error *err)
{
    use->type = dt_field_type((enum dt_field)use->function->op);
    return type_base(use->inputs[0].type) == DK_TIMESTAMP ? DK_OK : not_a_time(use, err);
}

static dk_status field_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    struct zone zone;
    struct view local;
    struct vec room;
    (void)ninputs;
    vec_init(&room, out->memory, DK_TIMESTAMP);
    dk_status status = read_clocks(&zone, inputs[0], &room, &local, err);
    if (status == DK_OK)
        status = dt_field_apply((enum dt_field)function->op, &local, out, err);
    vec_deinit(&room);
    return status;
}

/* Unlike the other fields, those of ISO 8601's weeks are not found for wide times. */
static dk_status iso_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_INT32;
    return type_base(use->inputs[0].type) == DK_TIMESTAMP ? DK_OK : not_a_time(use, err);
}

static dk_status iso_kernel(const struct column_function *function,
                            const struct view *const *inputs, int32_t ninputs, struct vec *out,
                            dk_error *err)
{
    struct zone zone;
    struct view local;
    struct vec room;
    (void)ninputs;
    vec_init(&room, out->memory, DK_TIMESTAMP);
    dk_status status = read_clocks(&zone, inputs[0], &room, &local, err);
    if (status == DK_OK)
        status = iso_field_apply((enum iso_field)function->op, &local, out, err);
    vec_deinit(&room);
    return status;
}

static dk_status duration_rule(struct function_use *use, dk_error *err)
{
    use->type = use->function->op == DURATION_DAYS ? DK_INT64 : DK_INT32;
    if (type_base(use->inputs[0].type) == DK_DURATION)
        return DK_OK;
    return error_set(err, DK_ETYPE, "%s needs timedelta64[ns], not %s", use->function->name,
                     dk_type_name(use->inputs[0].type));
}

static dk_status duration_kernel(const struct column_function *function,
                                 const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                 dk_error *err)
{
    (void)ninputs;
    return duration_field_apply((enum duration_field)function->op, inputs[0], out, err);
}

/* Midnight before. */
static dk_status normalize_rule(struct function_use *use, dk_error *err)
{
    use->type = use->inputs[0].type;
    return type_base(use->inputs[0].type) == DK_TIMESTAMP ? DK_OK : not_a_time(use, err);
}

static dk_status normalize_kernel(const struct column_function *function,
                                  const struct view *const *inputs, int32_t ninputs,
                                  struct vec *out, dk_error *err)
{
    (void)function, (void)ninputs;
    return round_clocks(ROUND_FLOOR, inputs[0], NS_PER_DAY, out, err);
}

/* ---- zones ---- */

/* The zone that an input names; 0: it is left out. */
static dk_status read_zone(const struct function_use *use, int32_t *out, dk_error *err)
{
    const struct function_input *name = &use->inputs[1];
    *out = 0;
    if (is_left_out(name))
        return DK_OK;
    if (!has_value(name) || name->type != DK_TEXT)
        return error_set(err, DK_ETYPE, "%s needs the name of a time zone, such as 'Europe/Berlin'",
                         use->function->name);
    struct word word = word_at(name->value, 0);
    *out = zone_called(word.bytes, word.nbytes);
    if (*out)
        return DK_OK;
    return error_set(err, DK_EINVAL,
                     "%s: there is no time zone '%.*s'. Names are those of the IANA database, such "
                     "as 'Europe/Berlin', or 'UTC+01:00'",
                     use->function->name, (int)(word.nbytes < 80 ? word.nbytes : 80), word.bytes);
}

/* A literal is given another type at once. */
static dk_status retype_literal(struct function_use *use, dk_error *err)
{
    struct function_input *input = &use->inputs[0];
    if (!input->form || use->type == input->type)
        return DK_OK;
    vec_deinit(input->form);
    vec_init(input->form, input->form->memory, use->type);
    input->is_formed = use->is_first = true;
    return use->function->kernel(use->function, (const struct view *[]){input->value}, 1,
                                 input->form, err);
}

static dk_status localize_rule(struct function_use *use, dk_error *err)
{
    dk_type type = use->inputs[0].type;
    int32_t zone = 0;
    if (type_base(type) != DK_TIMESTAMP)
        return not_a_time(use, err);
    DK_TRY(read_zone(use, &zone, err));
    if (zone && type_zone(type))
        return error_set(err, DK_ETYPE, "Already tz-aware, use tz_convert to convert.");
    use->type = time_type(DK_TIMESTAMP, type_unit(type), zone);
    use->is_first = use->type == type;
    return retype_literal(use, err);
}

static dk_status localize_kernel(const struct column_function *function,
                                 const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                 dk_error *err)
{
    const struct view *in = inputs[0];
    struct zone zone;
    (void)function, (void)ninputs;
    DK_TRY(zone_read(&zone, type_zone(in->type) ? type_zone(in->type) : type_zone(out->type), err));
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    if (type_zone(in->type))
        zone_to_local(&zone, in, out->data);
    else
        DK_TRY(zone_to_utc(&zone, in, out->data, err));
    validity_merge(out, in, NULL);
    return DK_OK;
}

static dk_status convert_rule(struct function_use *use, dk_error *err)
{
    dk_type type = use->inputs[0].type;
    int32_t zone = 0;
    if (type_base(type) != DK_TIMESTAMP)
        return not_a_time(use, err);
    DK_TRY(read_zone(use, &zone, err));
    if (!type_zone(type))
        return error_set(err, DK_ETYPE,
                         "Cannot convert tz-naive timestamps, use tz_localize to localize");
    use->type = time_type(DK_TIMESTAMP, type_unit(type), zone);
    use->is_first = use->type == type;
    return retype_literal(use, err);
}

/* The times stay, and other clocks show them. */
static dk_status convert_kernel(const struct column_function *function,
                                const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                dk_error *err)
{
    const struct view *in = inputs[0];
    (void)function, (void)ninputs;
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    if (in->nrows)
        memcpy(out->data, in->data, (size_t)in->nrows * sizeof(int64_t));
    validity_merge(out, in, NULL);
    return DK_OK;
}

static double field_bound(int32_t field, double first, double last)
{
    (void)first, (void)last;
    switch (field) {
    case DT_YEAR:
        return 9999;
    case DT_QUARTER:
        return 4;
    case DT_MONTH:
        return 12;
    case DT_DAY:
        return 31;
    case DT_DAYOFWEEK:
        return 6;
    case DT_HOUR:
        return 23;
    case DT_MINUTE:
    case DT_SECOND:
        return 59;
    case DT_MICROSECOND:
        return 999999;
    default:
        return 999;
    }
}

static double duration_bound(int32_t part, double first, double last)
{
    (void)last;
    return part == DURATION_DAYS ? first : part == DURATION_SECONDS ? 86399 : 999999;
}

#define ROUND(called, mode, says)                                                                  \
    {                                                                                              \
        .name = "dt." called, .op = mode, .help = says, .parameters = "freq", .least = 2,          \
        .most = 2, .rule = round_rule, .kernel = round_kernel                                      \
    }
#define FIELD(field, called, type)                                                                 \
    {.name = "dt." called,                                                                         \
     .op = field,                                                                                  \
     .help = "The field " called ".",                                                              \
     .is_attribute = true,                                                                         \
     .least = 1,                                                                                   \
     .most = 1,                                                                                    \
     .bound = field_bound,                                                                         \
     .id = FUNCTION_DT_FIELD,                                                                      \
     .fails = FAILS_NEVER,                                                                         \
     .rule = field_rule,                                                                           \
     .kernel = field_kernel},
#define PART(called, family, field, limit, says)                                                   \
    {                                                                                              \
        .name = "dt." called, .op = field, .help = says, .is_attribute = true, .least = 1,         \
        .most = 1, .fails = FAILS_NEVER, .bound = limit, .rule = family##_rule,                    \
        .kernel = family##_kernel                                                                  \
    }

const struct column_function time_functions[] = {
    ROUND("round", ROUND_HALF_EVEN, "The nearest multiple of `freq`; ties go to the even one."),
    ROUND("floor", ROUND_FLOOR, "Rounds down to a multiple of `freq`."),
    ROUND("ceil", ROUND_CEIL, "Rounds up to a multiple of `freq`."),
    {.name = "dt.normalize",
     .help = "The beginning of the day.",
     .least = 1,
     .most = 1,
     .rule = normalize_rule,
     .kernel = normalize_kernel},
    {.name = "dt.tz_localize",
     .help = "The same wall-clock times in the zone `tz`; without `tz`, timezone-naive.",
     .parameters = "tz",
     .least = 2,
     .most = 2,
     .rule = localize_rule,
     .kernel = localize_kernel},
    {.name = "dt.tz_convert",
     .help = "The same instants in the zone `tz`; without `tz`, naive in UTC.",
     .parameters = "tz",
     .least = 2,
     .most = 2,
     .rule = convert_rule,
     .kernel = convert_kernel},
    PART("iso_year", iso, ISO_YEAR, NULL, "The year to which ISO 8601 counts the week."),
    PART("iso_week", iso, ISO_WEEK, NULL, "The week of ISO 8601, from 1."),
    PART("iso_day", iso, ISO_DAY, NULL, "The day of the week, from 1 for Monday."),
    PART("days", duration, DURATION_DAYS, duration_bound, "The days of a duration, rounded down."),
    PART("seconds", duration, DURATION_SECONDS, duration_bound, "The seconds beyond those days."),
    PART("microseconds", duration, DURATION_MICROSECONDS, duration_bound,
         "The microseconds beyond those seconds."),
    PART("nanoseconds", duration, DURATION_NANOSECONDS, duration_bound,
         "The nanoseconds beyond those microseconds."),
    DT_FIELD_LIST(FIELD)
    /* Other names of the same. */
    FIELD(DT_DAYOFWEEK, "weekday", ) FIELD(DT_DAYOFWEEK, "day_of_week", )
        FIELD(DT_DAYOFYEAR, "day_of_year", ) FIELD(DT_DAYS_IN_MONTH, "daysinmonth", ){0},
};
