/* Timestamps from strings and numbers, and as strings. */
#include "column/functions/text.h"

#include "base/error.h"
#include "column/kernels/temporal/date_parts.h"
#include "column/kernels/temporal/date_strftime.h"
#include "column/kernels/temporal/date_strptime.h"

/* ---- as strings: `op` is the directive that stands for the format, or 0 ---- */

static dk_status compile_output(const struct column_function *function,
                                const struct literals *given, struct strftime_format *out,
                                dk_error *err)
{
    const char directive[] = {'%', (char)function->op, '\0'};
    return strftime_compile(literal_string(given, 1, directive), out, err);
}

static dk_status strftime_rule(struct function_use *use, dk_error *err)
{
    struct strftime_format format;
    use->type = DK_TEXT;
    if (type_base(use->inputs[0].type) != DK_TIMESTAMP)
        return error_set(err, DK_ETYPE, "%s needs datetime64[ns], not %s", use->function->name,
                         dk_type_name(use->inputs[0].type));
    DK_TRY(literals_check(use, "s", err));
    struct literals given = literals_of_rule(use);
    return compile_output(use->function, &given, &format, err);
}

static dk_status strftime_kernel(const struct column_function *function,
                                 const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                 dk_error *err)
{
    struct strftime_format format;
    struct literals given = literals_of_kernel(inputs, ninputs);
    DK_TRY(compile_output(function, &given, &format, err));
    return strftime_apply(&format, inputs[0], out, err);
}

/* ---- from strings: `op` says whether it follows Python and not pandas ---- */

enum { FORMAT = 1, DTYPE, ERRORS, UTC, PADDED };

static dk_status compile_input(const struct column_function *function, const struct literals *given,
                               struct strptime_format *out, dk_error *err)
{
    struct word padded = literal_string(given, PADDED, "");
    struct strptime_options options = {
        .like_python = function->op,
        .pads_hour = memchr(padded.bytes, 'H', padded.nbytes) != NULL,
        .pads_hour_of_half = memchr(padded.bytes, 'I', padded.nbytes) != NULL,
    };
    return strptime_compile(literal_string(given, FORMAT, ""), options, out, err);
}

static dk_status read_errors(const struct column_function *function, const struct literals *given,
                             enum strptime_errors *out, dk_error *err)
{
    static const char *const names[] = {"raise", "coerce_invalid", "coerce"};
    struct word name = literal_string(given, ERRORS, function->op ? "coerce" : "raise");
    for (int i = ERRORS_RAISE; i <= ERRORS_COERCE; i++) {
        *out = (enum strptime_errors)i;
        if (word_is(name, names[i]))
            return DK_OK;
    }
    return error_set(err, DK_EINVAL, "errors must be \"raise\", \"coerce\" or \"coerce_invalid\"");
}

/* Of timestamps in a unit of at most `coarsest` nanoseconds. */
static dk_status read_type(struct function_use *use, struct word name, int64_t coarsest,
                           dk_error *err)
{
    use->type = type_named(name.bytes, name.nbytes);
    if (type_is_valid(use->type) && type_base(use->type) == DK_TIMESTAMP &&
        type_unit_ns(use->type) <= coarsest)
        return DK_OK;
    return error_set(err, DK_ENOTSUP,
                     "%s: dtype must name timestamps in a unit that is fine enough, such as "
                     "\"datetime64[ns]\"",
                     use->function->name);
}

static dk_status strptime_rule(struct function_use *use, dk_error *err)
{
    struct strptime_format format;
    enum strptime_errors errors;
    DK_TRY(text_call_check(use, "sSSBS", DK_TIMESTAMP, err));
    struct literals given = literals_of_rule(use);
    const char *usual =
        literal_number(&given, UTC, false) ? "datetime64[us, UTC]" : "datetime64[us]";
    DK_TRY(read_type(use, literal_string(&given, DTYPE, usual), 1000, err));
    DK_TRY(read_errors(use->function, &given, &errors, err));
    return compile_input(use->function, &given, &format, err);
}

static dk_status strptime_kernel(const struct column_function *function,
                                 const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                 dk_error *err)
{
    struct strptime_format format;
    enum strptime_errors errors;
    struct literals given = literals_of_kernel(inputs, ninputs);
    DK_TRY(read_errors(function, &given, &errors, err));
    DK_TRY(compile_input(function, &given, &format, err));
    return strptime_apply(&format, errors, literal_number(&given, UTC, false), inputs[0], out, err);
}

/* ---- from numbers ---- */

/* 0: the literal names no unit. */
static int64_t unit_ns_of(const struct view *literal)
{
    static const char *const names[] = {"ns", "us", "ms", "s", "D"};
    static const int64_t units[] = {1, 1000, 1000000, NS_PER_SECOND, NS_PER_DAY};
    for (size_t i = 0; i < sizeof(units) / sizeof(*units); i++)
        if (word_is(word_at(literal, 0), names[i]))
            return units[i];
    return 0;
}

static dk_status epoch_rule(struct function_use *use, dk_error *err)
{
    dk_type type = use->inputs[0].type;
    if (type != DK_INT64 && type != DK_FLOAT64)
        return error_set(err, DK_ETYPE,
                         "from_epoch needs int64 or float64, not %s; convert it with astype",
                         dk_type_name(type));
    DK_TRY(literals_check(use, "sS", err));
    struct literals given = literals_of_rule(use);
    int64_t unit_ns = unit_ns_of(use->inputs[1].value);
    if (!unit_ns)
        return error_set(err, DK_ENOTSUP, "from_epoch: unit must be D, s, ms, us or ns");
    return read_type(use, literal_string(&given, 2, "datetime64[ns]"),
                     type == DK_FLOAT64 ? 1 : unit_ns, err);
}

static dk_status epoch_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    (void)function, (void)ninputs;
    return epoch_apply(inputs[0], unit_ns_of(inputs[1]), out, err);
}

const struct column_function time_text_functions[] = {
    TABLE_ROW("dt.strftime", strftime, 0, 2, 2, "date_format", "The timestamp in a format.",
              .fails = FAILS_NEVER),
    TABLE_ROW("dt.day_name", strftime, 'A', 1, 1, NULL, "The English name of the weekday.",
              .fails = FAILS_NEVER),
    TABLE_ROW("dt.month_name", strftime, 'B', 1, 1, NULL, "The English name of the month.",
              .fails = FAILS_NEVER),
    TABLE_ROW("to_datetime", strptime, false, 2, 6, "format dtype errors utc padded",
              "The timestamp in a string, as pandas reads it. `padded` lists those of the "
              "directives H and I that may have a blank for their first digit."),
    TABLE_ROW("str.strptime", strptime, true, 2, 2, "format",
              "The same as Python's datetime.strptime() reads it; missing if it does not match.",
              .fails = FAILS_NEVER),
    TABLE_ROW("from_epoch", epoch, 0, 2, 3, "unit dtype",
              "The timestamp so many units after 1970."),
    {0},
};
