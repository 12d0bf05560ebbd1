#include "column/kernels/temporal/date_parts.h"

#include <math.h>

#include "base/plain.h"
#include "column/kernels/elementwise/validity.h"

int32_t iso_field_of(enum iso_field field, int64_t days)
{
    if (field == ISO_DAY)
        return weekday_of(days) + 1;
    /* A week belongs to the year of its Thursday. */
    int64_t thursday = days - weekday_of(days) + 3;
    int32_t year = civil_from_days(thursday).year;
    return field == ISO_YEAR ? year : (int32_t)((thursday - days_from_civil(year, 1, 1)) / 7) + 1;
}

dk_status iso_field_apply(enum iso_field field, const struct view *in, struct vec *out,
                          dk_error *err)
{
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    const int64_t *times = in->data;
    int32_t *fields = out->data;
    for (int64_t i = 0; i < in->nrows; i++)
        fields[i] = iso_field_of(field, days_of(times[i]));
    validity_merge(out, in, NULL);
    return DK_OK;
}

/* Constants let the compiler multiply. */
static inline void remainders(const struct view *in, int64_t larger, int64_t unit, int32_t *out)
{
    const int64_t *durations = in->data;
    for (int64_t i = 0; i < in->nrows; i++) {
        int64_t rest = durations[i] % larger;
        out[i] = (int32_t)((rest < 0 ? rest + larger : rest) / unit);
    }
}

dk_status duration_field_apply(enum duration_field field, const struct view *in, struct vec *out,
                               dk_error *err)
{
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; field == DURATION_DAYS && i < in->nrows; i++)
        ((int64_t *)out->data)[i] = days_of(((const int64_t *)in->data)[i]);
    if (field == DURATION_SECONDS)
        remainders(in, NS_PER_DAY, NS_PER_SECOND, out->data);
    else if (field == DURATION_MICROSECONDS)
        remainders(in, NS_PER_SECOND, 1000, out->data);
    else if (field == DURATION_NANOSECONDS)
        remainders(in, 1000, 1, out->data);
    validity_merge(out, in, NULL);
    return DK_OK;
}

dk_status timestamp_refuse_outside(const char *value, size_t nbytes, dk_type type, dk_error *err)
{
    if (type_unit(type) == UNIT_NS)
        return error_set(err, DK_EINVAL, "Out of bounds nanosecond timestamp: %.*s", (int)nbytes,
                         value);
    return error_set(err, DK_EOVERFLOW,
                     "cannot convert '%.*s' to datetime64[ns]: it is outside of 1677-09-21 to "
                     "2262-04-11",
                     (int)nbytes, value);
}

/* The whole units are exact. The fraction is first rounded to the `scale`, a power of ten. */
static bool scale_float(double count, int64_t unit_ns, double scale, int64_t *out)
{
    if (!(fabs(count) < 0x1p63))
        return false;
    int64_t whole = (int64_t)count;
    double fraction = count - (double)whole;
    if (unit_ns > 1)
        fraction = rint(fraction * scale) / scale;
    return !__builtin_mul_overflow(whole, unit_ns, out) &&
           !__builtin_add_overflow(*out, (int64_t)(fraction * (double)unit_ns), out);
}

static dk_status refuse_count(double count, dk_type type, dk_error *err)
{
    char shown[32];
    plain_printf(shown, sizeof(shown), "%.17g", count);
    return timestamp_refuse_outside(shown, strlen(shown), type, err);
}

dk_status epoch_apply(const struct view *in, int64_t unit_ns, struct vec *out, dk_error *err)
{
    const int64_t *integers = in->data;
    const double *floats = in->data;
    bool are_floats = in->type == DK_FLOAT64;
    double scale = 1;
    for (int64_t rest = unit_ns; rest >= 10; rest /= 10)
        scale *= 10;
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    int64_t *times = out->data;
    for (int64_t i = 0; i < in->nrows; i++) {
        times[i] = 0;
        /* The least integer is NumPy's NaT. */
        if (are_floats ? isnan(floats[i]) || floats[i] == -0x1p63
                       : view_is_null(in, i) || integers[i] == INT64_MIN)
            vec_set_null(out, i);
        else if (are_floats ? !scale_float(floats[i], unit_ns, scale, &times[i])
                            : __builtin_mul_overflow(integers[i], unit_ns, &times[i]))
            return refuse_count(are_floats ? floats[i] : (double)integers[i], out->type, err);
    }
    return DK_OK;
}
