/* Literals and columns as labels of an index. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "column/kernels/temporal/zone.h"
#include "column/kernels/temporal/date_span.h"
#include "column/kernels/temporal/date_text.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/table.h"
#include "frame/expr/build.h"
#include "frame/ops/shuffle/facts.h"
#include "frame/ops/index/loc.h"
#include "frame/expr/logical.h"

/* An end of what is looked for. */
struct end {
    const struct rowset *rows;
    const struct col *literal;
    bool is_first;
    bool is_label;
};

struct word literal_word(const struct col *literal)
{
    if (literal->type == DK_TEXT)
        return word_at(&literal->literal->view, 0);
    return literal->text ? (struct word){literal->text, strlen(literal->text)}
                         : (struct word){"", 0};
}

static dk_status no_such_label(const struct end *end, dk_error *err)
{
    const char *name = end->rows->index_fields.name ? end->rows->index_fields.name : "";
    const char *type = dk_type_name(end->rows->index_type);
    struct word word = literal_word(end->literal);
    if (end->is_label)
        return error_set(err, DK_EKEY,
                         "loc: no row has the index value '%.*s': the values of index '%s' are %s",
                         (int)word.nbytes, word.bytes, name, type);
    return error_set(err, DK_ETYPE,
                     "loc: rows cannot be sliced at '%.*s': the values of index '%s' are %s",
                     (int)word.nbytes, word.bytes, name, type);
}

/* Clocks without a zone show no time of UTC. The first words are pandas'. */
static dk_status no_such_zone(const struct end *end, dk_error *err)
{
    struct word word = literal_word(end->literal);
    return error_set(err, end->is_label ? DK_EKEY : DK_EINVAL,
                     "loc: The index must be timezone aware when indexing with a date string with "
                     "a UTC offset: leave it out of '%.*s', or give the index a zone",
                     (int)word.nbytes, word.bytes);
}

static dk_status read_date(const struct end *end, struct label *out, int64_t *unit_ns,
                           dk_error *err)
{
    struct date_span span;
    struct word word = literal_word(end->literal);
    if (!date_span_read(word.bytes, word.nbytes, &span))
        return no_such_label(end, err);
    out->integer = end->is_first ? span.first_ns : span.last_ns;
    *unit_ns = span.unit_ns;
    int32_t number = type_zone(end->rows->index_type);
    if (span.has_offset && !number)
        return no_such_zone(end, err);
    if (span.has_offset || !number)
        return DK_OK;
    struct zone zone;
    struct view view = {.type = DK_TIMESTAMP, .nrows = 1, .data = &out->integer};
    DK_TRY(zone_read(&zone, number, err));
    return zone_to_utc(&zone, &view, &out->integer, err);
}

/* Between whole numbers a fraction stands for the next one inside; there is no row with it. */
static dk_status read_fraction(const struct end *end, double number, struct label *out,
                               dk_error *err)
{
    double whole = end->is_first ? ceil(number) : floor(number);
    if (isnan(number) || (end->is_label && whole != number))
        return no_such_label(end, err);
    out->integer = whole >= 0x1p63 ? INT64_MAX : whole < -0x1p63 ? INT64_MIN : (int64_t)whole;
    return DK_OK;
}

static dk_status read_number(const struct end *end, struct label *out, dk_error *err)
{
    const struct view *view = &end->literal->literal->view;
    if (view->type == DK_INT64) {
        out->integer = *(const int64_t *)view->data;
        out->number = (double)out->integer;
        return DK_OK;
    }
    if (view->type != DK_FLOAT64)
        return no_such_label(end, err);
    out->number = *(const double *)view->data;
    if (out->kind == LABEL_INT)
        return read_fraction(end, out->number, out, err);
    return isnan(out->number) ? no_such_label(end, err) : DK_OK;
}

static dk_status read_end(const struct end *end, struct label *out, int64_t *unit_ns, dk_error *err)
{
    dk_type type = type_plain(end->rows->index_type), given = end->literal->type;
    *out = (struct label){.kind = label_kind_of(type)};
    if (out->kind == LABEL_NONE)
        return error_set(err, DK_ENOTSUP, "loc: index '%s' is categorical: convert it to strings",
                         end->rows->index_fields.name ? end->rows->index_fields.name : "");
    if (type_base(type) == DK_TIMESTAMP && given == DK_TEXT)
        return read_date(end, out, unit_ns, err);
    if (type_is_number(type))
        return read_number(end, out, err);
    if (type != given && !times_are_alike(type, given))
        return no_such_label(end, err);
    if (type == DK_TEXT) {
        struct word word = literal_word(end->literal);
        out->text = word.bytes;
        out->nbytes = word.nbytes;
    } else {
        const void *value = end->literal->literal->view.data;
        out->integer = type == DK_BOOL ? *(const uint8_t *)value : *(const int64_t *)value;
    }
    return DK_OK;
}

/* Of an index of a logical type. */
static dk_status read_logical_end(dk_context *dk, const struct end *end, struct label *out,
                                  dk_error *err)
{
    const struct col *bound = NULL;
    bool is_exact = false;
    dk_type type = end->rows->index_type;
    if (type_base(type) == DK_TEXT)
        return error_set(err, DK_ENOTSUP, "loc: the index is %s: filter by a comparison instead",
                         logical_type_name(type).text);
    if (end->literal->kind == COL_LITERAL && end->literal->type != DK_TEXT)
        DK_TRY(logical_bound(dk, end->literal, type, end->is_first, &bound, &is_exact, err));
    if (!bound || (end->is_label && !is_exact))
        return no_such_label(end, err);
    *out = (struct label){.kind = LABEL_INT, .integer = view_int(&bound->literal->view, 0)};
    return DK_OK;
}

dk_status read_labels(const struct rowset *rows, dk_frame first, dk_frame last, bool is_label,
                      struct wanted_labels *out, dk_error *err)
{
    const dk_frame given[2] = {first, last};
    struct label *const ends[2] = {&out->first, &out->last};
    *out = (struct wanted_labels){.is_label = is_label, .unit_ns = NOT_A_SPAN};
    for (int i = 0; i < 2; i++) {
        const struct dk_expression *expression = given[i].expression;
        if (!expression)
            continue;
        if (expression->error)
            return err ? (*err = *expression->error).status : expression->error->status;
        if (expression->shape != SHAPE_LITERAL)
            return error_set(err, DK_EINVAL,
                             "loc: index values must be literals, as dk_text() makes them: compute "
                             "others first");
        struct end end = {rows, expression->columns[0], i == 0, is_label};
        if (type_is_logical(rows->index_type))
            DK_TRY(read_logical_end(given[i].dk, &end, ends[i], err));
        else if (type_is_logical(end.literal->type))
            return no_such_label(&end, err);
        else
            DK_TRY(read_end(&end, ends[i], &out->unit_ns, err));
    }
    /* A date in text is compared with each time, and a missing one is not behind it. */
    if (!last.expression && type_base(rows->index_type) == DK_TIMESTAMP &&
        out->unit_ns != NOT_A_SPAN)
        out->last = (struct label){.kind = LABEL_INT, .integer = INT64_MAX};
    return DK_OK;
}

/* ---- many labels ---- */

int64_t place_of_label(struct column *sorted, struct column *labels, int64_t i, bool behind)
{
    int64_t begin = 0, end = sorted->view.nrows;
    while (begin < end) {
        int64_t middle = begin + (end - begin) / 2;
        int order = ordering_compare(&label_ordering, &sorted, middle, &labels, i);
        if (order > 0 || (order == 0 && !behind))
            end = middle;
        else
            begin = middle + 1;
    }
    return begin;
}

/* Whether numbers are the same ones in the type of the index: 1.5 is no whole number. */
static bool are_same_numbers(const struct view *given, const struct view *made,
                             struct memory *memory)
{
    struct vec back;
    dk_error err = {0};
    vec_init(&back, memory, given->type);
    size_t nbytes = (size_t)given->nrows * type_nbytes(given->type);
    bool are = cast_apply(made, &back, &err) == DK_OK && !memcmp(back.data, given->data, nbytes);
    vec_deinit(&back);
    return are;
}

static bool is_date_in_text(dk_type index_type, dk_type given)
{
    return type_base(index_type) == DK_TIMESTAMP && given == DK_TEXT;
}

/* The time that a text means on the clocks of a zone, or of none.   False: there is no such one. */
static bool read_time(const struct zone *zone, struct word word, int64_t *out)
{
    int ahead;
    dk_error err = {0};
    bool has_offset = date_find_offset(word.bytes, word.nbytes, &ahead);
    if (date_read_alone(word.bytes, word.nbytes, out) != DATE_READ || (has_offset && !zone))
        return false;
    struct view view = {.type = DK_TIMESTAMP, .nrows = 1, .data = out};
    return has_offset || !zone || zone_to_utc(zone, &view, out, &err) == DK_OK;
}

/* Errors: DK_ETYPE (a text is no time of such an index). */
static dk_status read_times(const struct view *given, struct vec *out, dk_error *err)
{
    struct zone zone;
    int32_t number = type_zone(out->type);
    if (number)
        DK_TRY(zone_read(&zone, number, err));
    if (vec_reset(out, given->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < given->nrows; i++) {
        int64_t *time = (int64_t *)out->data + i;
        if (!view_is_valid(given, i) || !read_time(number ? &zone : NULL, word_at(given, i), time))
            return DK_ETYPE;
    }
    return DK_OK;
}

/* The labels in the type of the index.   Errors: DK_EKEY (no index of this type has them). */
static dk_status convert_labels(const struct view *given, struct vec *out, dk_error *err)
{
    if (given->type == out->type || times_are_alike(given->type, out->type))
        return vec_append_view(out, given) == DK_OK ? DK_OK : error_nomem(err);
    bool are_numbers = type_is_number(out->type) && type_is_number(given->type);
    if (!given->nrows)
        return DK_OK;
    dk_status status = DK_ETYPE;
    if (are_numbers)
        status = cast_apply(given, out, err);
    else if (is_date_in_text(out->type, given->type))
        status = read_times(given, out, err);
    if (status == DK_ENOMEM)
        return status;
    struct view made = vec_view(out);
    if (status == DK_OK && (!are_numbers || are_same_numbers(given, &made, out->memory)))
        return DK_OK;
    return error_set(err, DK_EKEY,
                     "no row has these index values: they are %s, and the index is %s",
                     dk_type_name(given->type), dk_type_name(out->type));
}

dk_status labels_of_index(dk_frame frame, const struct view *given, dk_table **out, dk_error *err)
{
    struct vec vec;
    struct column *column = NULL;
    const char *name = "label";
    vec_init(&vec, frame.dk->memory, type_plain(frame.expression->rows->index_type));
    dk_status status = convert_labels(given, &vec, err);
    if (status == DK_OK && (vec_freeze(&vec, &column) != DK_OK ||
                            table_new(frame.dk->memory, column->view.nrows, 1, &name, &column, NULL,
                                      NULL, true, out) != DK_OK))
        status = error_nomem(err);
    column_unref(column);
    vec_deinit(&vec);
    return status;
}
