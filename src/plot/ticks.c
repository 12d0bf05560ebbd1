#include "plot/ticks.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "base/plain.h"
#include "column/kernels/temporal/datetime.h"
#include "plot/label.h"
#include "plot/steps.h"

#define ROW_LABEL_WIDTH 14 /* characters, which have up to 4 bytes */

/* The next tick, with its place; NULL: there are enough. */
static struct tick *add_tick(struct ticks *ticks, double place)
{
    if (ticks->count == TICKS_MOST)
        return NULL;
    struct tick *tick = &ticks->list[ticks->count++];
    tick->place = place;
    tick->label[0] = tick->context[0] = 0;
    return tick;
}

/* Copies a number with commas between thousands. */
static void group_digits(const char *number, char out[TICK_LABEL_MAX])
{
    size_t nbefore = strcspn(number, "."), length = 0;
    for (size_t i = 0; number[i] && length + 2 < TICK_LABEL_MAX; i++) {
        bool is_edge = i > 0 && i < nbefore && (nbefore - i) % 3 == 0 && number[i - 1] != '-';
        if (is_edge)
            out[length++] = ',';
        out[length++] = number[i];
    }
    out[length] = 0;
}

/* Writes `value` with the digits that tell multiples of `step` apart. */
static void write_number(double value, double step, char out[TICK_LABEL_MAX])
{
    char number[TICK_LABEL_MAX - 16];
    int ndecimals = (int)-floor(log10(step) + 1e-9);
    plain_printf(number, sizeof(number), "%.*f", ndecimals > 0 ? ndecimals : 0,
                 value == 0 ? 0 : value);
    group_digits(number, out);
}

/* The power of ten that is written once and not at every tick: 0 unless numbers are very large or
 * small. */
static int common_exponent(const struct axis *axis)
{
    double most = fmax(fabs(axis->lo), fabs(axis->hi));
    return most >= 2e7 || most < 1e-3 ? 3 * (int)floor(log10(most) / 3) : 0;
}

static void write_factor(int exponent, char out[TICKS_FACTOR_MAX])
{
    static const char *const digits[] = {"⁰", "¹", "²", "³", "⁴", "⁵", "⁶", "⁷", "⁸", "⁹"};
    char number[8];
    out[0] = 0;
    if (!exponent)
        return;
    snprintf(number, sizeof(number), "%d", exponent % 1000);
    size_t length = (size_t)snprintf(out, TICKS_FACTOR_MAX, "×10");
    for (const char *at = number; *at; at++)
        length += (size_t)snprintf(out + length, TICKS_FACTOR_MAX - length, "%s",
                                   *at == '-' ? "⁻" : digits[*at - '0']);
}

static void find_numbers(const struct axis *axis, int most, struct ticks *out)
{
    double step = round_step(axis->hi - axis->lo, most);
    if (axis->kind != AXIS_NUMBERS && step < 1)
        step = 1;
    int exponent = common_exponent(axis);
    double unit = pow(10, exponent);
    write_factor(exponent, out->factor);
    double first = ceil(axis->lo / step - 1e-9);
    for (int i = 0; (first + i - 1e-9) * step <= axis->hi; i++) {
        struct tick *tick = add_tick(out, (first + i) * step);
        if (!tick)
            return;
        write_number(tick->place / unit, step / unit, tick->label);
    }
}

/* ---- durations ---- */

/* Units of time and their round multiples. */
static const struct {
    const char *name;
    double ns;
    int multiples[6];
} units[] = {
    {"s", 1e9, {1, 2, 5, 10, 15, 30}},
    {"min", 60e9, {1, 2, 5, 10, 15, 30}},
    {"h", 3600e9, {1, 2, 3, 6, 12, 12}},
};

/* Sets the step and the unit that its ticks are counted in. */
static double duration_step(double span, int most, const char **unit, double *unit_ns)
{
    double least = span / most;
    for (size_t i = 0; least > 0.5e9 && i < sizeof(units) / sizeof(units[0]); i++) {
        for (size_t k = 0; k < 6; k++) {
            *unit = units[i].name;
            *unit_ns = units[i].ns;
            if (units[i].multiples[k] * units[i].ns >= least)
                return units[i].multiples[k] * units[i].ns;
        }
    }
    *unit = least > 0.5e9 ? "d" : least > 0.5e6 ? "ms" : least > 500 ? "µs" : "ns";
    *unit_ns = least > 0.5e9 ? (double)NS_PER_DAY : least > 0.5e6 ? 1e6 : least > 500 ? 1e3 : 1;
    return round_step(span / *unit_ns, most) * *unit_ns;
}

static void find_durations(const struct axis *axis, int most, struct ticks *out)
{
    const char *unit = NULL;
    double unit_ns = 1;
    double step = duration_step(axis->hi - axis->lo, most, &unit, &unit_ns);
    double first = ceil(axis->lo / step - 1e-9);
    for (int i = 0; (first + i - 1e-9) * step <= axis->hi; i++) {
        struct tick *tick = add_tick(out, (first + i) * step);
        if (!tick)
            return;
        write_number(tick->place / unit_ns, step / unit_ns, tick->label);
        size_t length = strlen(tick->label);
        snprintf(tick->label + length, TICK_LABEL_MAX - length, " %s", unit);
    }
}

/* ---- labels of rows ---- */

static void find_rows(const struct axis *axis, int most, struct ticks *out)
{
    int64_t nrows = dk_table_nrows(axis->table);
    int64_t step = (nrows + most - 1) / most;
    for (int64_t row = 0; row < nrows; row += step) {
        struct tick *tick = add_tick(out, (double)row);
        size_t nbytes = 0;
        const char *text = dk_table_text(axis->table, axis->column, row, &nbytes);
        char label[LABEL_MAX];
        if (!tick)
            return;
        label_fit(text ? text : "", nbytes, ROW_LABEL_WIDTH, label);
        memcpy(tick->label, label, strlen(label) + 1);
    }
}

void ticks_find(const struct axis *axis, int most, struct ticks *out)
{
    out->count = 0;
    out->factor[0] = 0;
    switch (axis->kind) {
    case AXIS_NUMBERS:
    case AXIS_WHOLE:
        find_numbers(axis, most, out);
        break;
    case AXIS_DATES:
        ticks_of_dates(axis, most, out);
        break;
    case AXIS_DURATIONS:
        find_durations(axis, most, out);
        break;
    case AXIS_ROWS:
        find_rows(axis, most, out);
        break;
    }
}
