/* A result on the terminal, in one call. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <cdask/frame.h>

#include "api/remarks.h"
#include "base/error.h"
#include "base/text.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/cast/number_text.h"
#include "column/logical/annotation.h"
#include "column/table.h"
#include "column/vec.h"
#include "frame/expr/expression.h"
#include "frame/expr/unset.h"

/* The one value of a scalar's table, as it is converted to text. */
static dk_status write_scalar(const dk_table *table, struct text *text, dk_error *err)
{
    const struct view *scalar = &table->columns[0]->view;
    if (!view_is_valid(scalar, 0)) {
        bool is_time = type_is_temporal(scalar->type);
        text_puts(text, is_time ? "NaT" : "nan");
        return DK_OK;
    }
    struct vec words;
    vec_init(&words, table->memory, DK_TEXT);
    dk_status status = cast_apply(scalar, &words, err);
    if (status == DK_OK)
        text_append(text, words.data, words.pool_nbytes);
    vec_deinit(&words);
    return status;
}

static dk_status write_table(const dk_table *table, struct text *text, dk_error *err)
{
    char *printed = NULL;
    DK_TRY(dk_table_format(table, NULL, &printed, err));
    text_puts(text, printed);
    dk_text_free(printed);
    return DK_OK;
}

/* What a delayed call returned. Of what has parts only the kind is told. */
static dk_status write_value(dk_value value, struct text *text, dk_error *err)
{
    char number[NUMBER_TEXT_MAX];
    size_t nbytes = 0;
    switch (value.kind) {
    case DK_KIND_TABLE:
        return write_table(value.as.table, text, err);
    case DK_KIND_BOOL:
        text_puts(text, value.as.boolean ? "True" : "False");
        break;
    case DK_KIND_INT:
        text_printf(text, "%lld", (long long)value.as.integer);
        break;
    case DK_KIND_FLOAT:
        text_append(text, number, number_format_float64(value.as.real, number));
        break;
    case DK_KIND_TEXT: {
        const char *words = dk_value_data(value, &nbytes);
        text_append(text, words, nbytes);
        break;
    }
    default:
        text_puts(text, dk_kind_name(value.kind));
    }
    return DK_OK;
}

/* The result as text. A scalar is taken as a table, which knows whether it is a time. */
static dk_status compute_text(dk_frame frame, struct text *text, dk_error *err)
{
    dk_compute_options options = {.error = err};
    if (frame.expression->shape == SHAPE_SCALAR) {
        dk_table *table = NULL, *printable = NULL;
        DK_TRY(dk_compute(frame, &options, &table));
        dk_status status = table_printable(table, &printable) == DK_OK
                               ? write_scalar(printable, text, err)
                               : error_nomem(err);
        dk_table_unref(printable);
        dk_table_unref(table);
        return status;
    }
    dk_value value = dk_value_null();
    DK_TRY(dk_compute_values(&frame, 1, &options, &value));
    dk_status status = write_value(value, text, err);
    dk_value_unref(value);
    return status;
}

/* Prints the text and a line end. */
static dk_status put_line(const struct text *text, dk_error *err)
{
    if (text_status(text) != DK_OK)
        return error_nomem(err);
    if (fwrite(text->data, 1, text->length, stdout) == text->length && putchar('\n') != EOF &&
        fflush(stdout) == 0)
        return DK_OK;
    return error_set(err, DK_EIO, "stdout: %s", strerror(errno));
}

static dk_status print(dk_frame frame, dk_error *err)
{
    struct text text;
    text_init(&text, frame.dk->memory);
    dk_status status = compute_text(frame, &text, err);
    if (status == DK_OK)
        status = put_line(&text, err);
    text_deinit(&text);
    return status;
}

dk_status dk_print(dk_frame frame)
{
    dk_error err = {0};
    dk_status status = frame_check(frame, &err);
    if (status == DK_OK)
        status = print(frame, &err);
    remarks_print(frame.dk, status, &err);
    return status;
}
