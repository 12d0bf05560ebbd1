/* Other types. */
#include "column/functions/rules.h"

#include <math.h>
#include <string.h>

#include "base/error.h"
#include "base/utf8.h"
#include "column/kernels/cast/cast.h"
#include "column/kernels/cast/category.h"
#include "column/kernels/cast/category_keys.h"
#include "column/kernels/cast/number_text.h"
#include "column/kernels/sort/row_key.h"
#include "column/kernels/cast/unite.h"
#include "column/kernels/strings/words.h"
#include "column/level_categories.h"
#include "column/nullable.h"

static dk_type type_wanted(const struct function_input *input)
{
    if (!has_value(input) || input->type != DK_TEXT)
        return DK_TYPE_COUNT;
    struct word name = word_at(input->value, 0);
    return type_named(name.bytes, name.nbytes);
}

static dk_status cast_rule(struct function_use *use, dk_error *err)
{
    dk_type from = use->inputs[0].type;
    use->type = type_wanted(&use->inputs[1]);
    use->is_first = false; /* of the same type: who builds the call knows */
    if (use->type != DK_TYPE_COUNT && cast_is_possible(from, type_plain(use->type)))
        return DK_OK;
    return error_set(err, DK_ETYPE, "cannot convert %s to %s", dk_type_name(from),
                     dk_type_name(use->type));
}

static dk_status cast_kernel(const struct column_function *function,
                             const struct view *const *inputs, int32_t ninputs, struct vec *out,
                             dk_error *err)
{
    (void)function, (void)ninputs;
    return cast_apply(inputs[0], out, err);
}

static dk_status exact_float_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_FLOAT64;
    if (type_is_integer(use->inputs[0].type))
        return DK_OK;
    return error_set(err, DK_ETYPE, "exact_float needs integers, not %s",
                     dk_type_name(use->inputs[0].type));
}

static dk_status exact_float_kernel(const struct column_function *function,
                                    const struct view *const *inputs, int32_t ninputs,
                                    struct vec *out, dk_error *err)
{
    const struct view *in = inputs[0];
    for (int64_t i = 0; type_nbytes(in->type) == 8 && i < in->nrows; i++) {
        if (unite_rounds(in->type, in->data, i) && view_is_valid(in, i))
            return error_set(err, DK_EOVERFLOW,
                             "an integer would be rounded, because uint64 and signed integers in "
                             "one column become float64: convert both to int64, uint64 or str "
                             "with astype() first");
    }
    return cast_kernel(function, inputs, ninputs, out, err);
}

static dk_status check_strings(const struct function_use *use, dk_error *err)
{
    if (use->inputs[0].type == DK_TEXT)
        return DK_OK;
    return error_set(err, DK_ETYPE, "%s needs strings, not %s: use astype()", use->function->name,
                     dk_type_name(use->inputs[0].type));
}

static dk_status parse_rule(struct function_use *use, dk_error *err)
{
    use->type = (dk_type)use->function->op;
    return check_strings(use, err);
}

/* Writes row `row` of int64 or float64. False: the string is no plain number of that type. */
static bool parse_plain(struct word string, struct vec *out, int64_t row)
{
    if (out->type == DK_FLOAT64)
        return number_parse_decimal(string.bytes, string.nbytes, (double *)out->data + row);
    return number_parse_int64(string.bytes, string.nbytes, (int64_t *)out->data + row);
}

static void set_missing_number(struct vec *out, int64_t row)
{
    memset((int64_t *)out->data + row, 0, sizeof(int64_t));
    vec_set_null(out, row);
}

static dk_status parse_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    (void)function, (void)ninputs;
    const struct view *in = inputs[0];
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < in->nrows; row++)
        if (view_is_null(in, row) || !parse_plain(word_at(in, row), out, row))
            set_missing_number(out, row);
    return DK_OK;
}

static dk_status parse_ujson_kernel(const struct column_function *function,
                                    const struct view *const *inputs, int32_t ninputs,
                                    struct vec *out, dk_error *err)
{
    (void)function, (void)ninputs;
    const struct view *in = inputs[0];
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < in->nrows; row++) {
        struct word string = view_is_null(in, row) ? (struct word){0} : word_at(in, row);
        if (!number_parse_ujson(string.bytes, string.nbytes, (double *)out->data + row))
            set_missing_number(out, row);
    }
    return DK_OK;
}

static dk_status to_numeric_rule(struct function_use *use, dk_error *err)
{
    use->type = type_wanted(&use->inputs[1]);
    if ((use->type != DK_INT64 && use->type != DK_FLOAT64) ||
        (use->ninputs == 3 && !(has_value(&use->inputs[2]) && use->inputs[2].type == DK_BOOL)))
        return error_set(err, DK_EINVAL, "to_numeric takes \"int64\" or \"float64\", and a bool");
    return check_strings(use, err);
}

/* A string that parse_plain() has refused. */
static dk_status parse_unusual(struct word string, bool coerces, struct vec *out, int64_t row,
                               dk_error *err)
{
    double number = 0;
    bool is_number =
        number_parse_infinity(string.bytes, string.nbytes, &number) ||
        (out->type == DK_INT64 && number_parse_decimal(string.bytes, string.nbytes, &number));
    if (!is_number && (coerces || !string.nbytes)) {
        set_missing_number(out, row);
    } else if (is_number && out->type == DK_FLOAT64) {
        ((double *)out->data)[row] = number;
    } else if (is_number && number == floor(number) && fabs(number) < 0x1p53) {
        ((int64_t *)out->data)[row] = (int64_t)number;
    } else {
        int shown = (int)text_cut_nbytes(string.bytes, string.nbytes, 80);
        return error_set(err, is_number ? DK_ETYPE : DK_EPARSE,
                         is_number
                             ? "cannot safely cast \"%.*s\" to int64: ask for float64"
                             : "Unable to parse string \"%.*s\": errors='coerce' makes it missing",
                         shown, string.bytes);
    }
    return DK_OK;
}

static dk_status to_numeric_kernel(const struct column_function *function,
                                   const struct view *const *inputs, int32_t ninputs,
                                   struct vec *out, dk_error *err)
{
    (void)function;
    const struct view *in = inputs[0];
    bool coerces = ninputs == 3 && view_int(inputs[2], 0);
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t row = 0; row < in->nrows; row++) {
        if (view_is_null(in, row))
            set_missing_number(out, row);
        else if (!parse_plain(word_at(in, row), out, row))
            DK_TRY(parse_unusual(word_at(in, row), coerces, out, row, err));
    }
    return DK_OK;
}

static dk_status words_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_TEXT;
    if (use->inputs[0].type == DK_CATEGORY)
        return DK_OK;
    return error_set(err, DK_ETYPE, "%s needs category, not %s", use->function->name,
                     dk_type_name(use->inputs[0].type));
}

static dk_status words_kernel(const struct column_function *function,
                              const struct view *const *inputs, int32_t ninputs, struct vec *out,
                              dk_error *err)
{
    (void)function, (void)ninputs;
    return cast_from_words(inputs[0], out, err);
}

static dk_status category_key_kernel(const struct column_function *function,
                                     const struct view *const *inputs, int32_t ninputs,
                                     struct vec *out, dk_error *err)
{
    (void)function, (void)ninputs;
    return category_join_keys(inputs[0], out) == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status category_index_kernel(const struct column_function *function,
                                       const struct view *const *inputs, int32_t ninputs,
                                       struct vec *out, dk_error *err)
{
    const struct column *categories = inputs[0]->dictionary;
    dk_type type = categories ? category_type(&categories->view) : DK_TEXT;
    if (type == DK_TEXT)
        return words_kernel(function, inputs, ninputs, out, err);
    return error_set(err, DK_ETYPE,
                     "the index of this join has strings, but one side's has categories of %s: "
                     "convert both indexes to one type with astype(), or join on columns",
                     dk_type_name(type));
}

static dk_status joined_index_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_TEXT;
    if (use->inputs[0].type == DK_TEXT && use->inputs[1].type == DK_TEXT)
        return DK_OK;
    return error_set(err, DK_ETYPE, "joined_index needs two columns of strings");
}

/* False for a null. A column of one row stands for any number. */
static bool key_at(const struct view *keys, int64_t row, struct word *out)
{
    row = keys->nrows == 1 ? 0 : row;
    bool is_null = view_is_null(keys, row);
    *out = is_null ? (struct word){0} : word_at(keys, row);
    return !is_null;
}

static dk_status joined_index_kernel(const struct column_function *function,
                                     const struct view *const *inputs, int32_t ninputs,
                                     struct vec *out, dk_error *err)
{
    (void)function, (void)ninputs;
    int64_t nrows = inputs[inputs[0]->nrows == 1]->nrows;
    dk_status status = vec_reset(out, 0);
    for (int64_t i = 0; i < nrows && status == DK_OK; i++) {
        struct word a, b;
        bool has_a = key_at(inputs[0], i, &a), has_b = key_at(inputs[1], i, &b);
        struct word key = has_a ? a : b;
        if (has_a && has_b && (a.nbytes != b.nbytes || memcmp(a.bytes, b.bytes, a.nbytes) != 0))
            return error_set(err, DK_ETYPE,
                             "merge: a level of an outer join cannot have categories of two types: "
                             "call reset_index(), and convert both sides with astype()");
        status =
            has_a || has_b ? vec_append_text(out, key.bytes, key.nbytes) : vec_append_null(out);
    }
    return status == DK_OK ? DK_OK : error_nomem(err);
}

static dk_status row_key_rule(struct function_use *use, dk_error *err)
{
    (void)err;
    use->type = DK_TEXT;
    return DK_OK;
}

static dk_status row_key_kernel(const struct column_function *function,
                                const struct view *const *inputs, int32_t ninputs, struct vec *out,
                                dk_error *err)
{
    return row_key_pack(inputs, ninputs, function->op, out, err);
}

static dk_status row_key_concat_rule(struct function_use *use, dk_error *err)
{
    for (int32_t k = 0; k < use->ninputs; k++)
        if (use->inputs[k].type != DK_TEXT)
            return error_set(err, DK_ETYPE, "row_key_concat takes only row keys");
    use->type = DK_TEXT;
    return DK_OK;
}

/* A key of one row stands for as many as the others have. */
static dk_status row_key_concat(const struct view *const *keys, int32_t nkeys, struct vec *out)
{
    int64_t nrows = 1;
    for (int32_t k = 0; k < nkeys && nrows == 1; k++)
        nrows = keys[k]->nrows;
    size_t nbytes = 1; /* so that there is a pool */
    for (int32_t k = 0; k < nkeys; k++)
        for (int64_t i = 0; i < nrows; i++)
            nbytes += word_at(keys[k], keys[k]->nrows == 1 ? 0 : i).nbytes;
    DK_TRY(vec_reset(out, nrows));
    DK_TRY(vec_reserve_text(out, nbytes));
    for (int64_t i = 0; i < nrows; i++) {
        bool is_null = false;
        for (int32_t k = 0; k < nkeys; k++)
            is_null |= view_is_null(keys[k], keys[k]->nrows == 1 ? 0 : i);
        DK_TRY(is_null ? vec_append_null(out) : vec_append_text(out, "", 0));
        for (int32_t k = 0; k < nkeys && !is_null; k++) {
            struct word part = word_at(keys[k], keys[k]->nrows == 1 ? 0 : i);
            if (part.nbytes)
                memcpy((char *)out->data + out->pool_nbytes, part.bytes, part.nbytes);
            out->pool_nbytes += part.nbytes;
        }
        out->offsets[i + 1] = (int64_t)out->pool_nbytes;
    }
    return DK_OK;
}

static dk_status row_key_concat_kernel(const struct column_function *function,
                                       const struct view *const *inputs, int32_t ninputs,
                                       struct vec *out, dk_error *err)
{
    (void)function;
    return row_key_concat(inputs, ninputs, out) == DK_OK ? DK_OK : error_nomem(err);
}

/* Counts the types in "int64;str", and stores `count` of them from `first` on; 0: it is something
 * else. */
static int32_t read_types(const struct function_input *input, int64_t first, int64_t count,
                          dk_type *types)
{
    struct word names = has_value(input) && input->type == DK_TEXT ? word_at(input->value, 0)
                                                                   : (struct word){"", 0};
    int32_t ntypes = 0;
    for (size_t at = 0, end; at < names.nbytes; at = end + 1) {
        for (end = at; end < names.nbytes && names.bytes[end] != ';';)
            end++;
        dk_type type = type_named(names.bytes + at, end - at);
        if (!type_is_valid(type) && !type_is_fixed16(type_plain(type)))
            return 0;
        if (ntypes >= first && ntypes - first < count)
            types[ntypes - first] = type_plain(type);
        ntypes++;
    }
    return ntypes;
}

static dk_status row_key_part_rule(struct function_use *use, dk_error *err)
{
    const struct function_input *inputs = use->inputs;
    int64_t number = -1;
    if (has_value(&inputs[1]) && inputs[1].type == DK_INT64)
        number = *(const int64_t *)inputs[1].value->data;
    if (inputs[0].type != DK_TEXT || number < 0 ||
        number >= read_types(&inputs[2], number, 1, &use->type))
        return error_set(
            err, DK_EINVAL,
            "row_key_part takes a row key, the number of a part, and the types of all");
    if (use->ninputs > 3 &&
        (use->type != DK_CATEGORY || !has_value(&inputs[3]) || inputs[3].type != DK_TEXT))
        return error_set(err, DK_EINVAL,
                         "row_key_part takes categories as a string, for a categorical part only");
    return DK_OK;
}

static dk_status row_key_part_kernel(const struct column_function *function,
                                     const struct view *const *inputs, int32_t ninputs,
                                     struct vec *out, dk_error *err)
{
    size_t room = word_at(inputs[2], 0).nbytes; /* no name is empty */
    dk_type *types = memory_alloc(out->memory, room * sizeof(*types));
    if (!types)
        return error_nomem(err);
    struct column *part = NULL;
    struct function_input names = {.type = DK_TEXT, .value = inputs[2]};
    int32_t ntypes = read_types(&names, 0, (int64_t)room, types);
    int64_t number = *(const int64_t *)inputs[1]->data;
    (void)function;
    dk_status status =
        row_key_unpack_one(out->memory, inputs[0], types, ntypes, (int32_t)number, &part, err);
    memory_free(out->memory, types, room * sizeof(*types));
    DK_TRY(status);
    if (ninputs > 3)
        status = level_categories_apply(out->memory, word_at(inputs[3], 0), &part, err);
    else if (part->dictionary)
        part->dictionary->is_unsorted = true; /* other rows have other words */
    if (status == DK_OK &&
        (vec_reset(out, 0) != DK_OK || vec_append_view(out, &part->view) != DK_OK))
        status = error_nomem(err);
    column_unref(part);
    return status;
}

static dk_status row_position_rule(struct function_use *use, dk_error *err)
{
    (void)err;
    use->type = DK_INT64;
    return DK_OK;
}

static dk_status row_position_kernel(const struct column_function *function,
                                     const struct view *const *inputs, int32_t ninputs,
                                     struct vec *out, dk_error *err)
{
    (void)function, (void)ninputs;
    if (vec_reset(out, inputs[0]->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < inputs[0]->nrows; i++)
        ((int64_t *)out->data)[i] = i;
    return DK_OK;
}

#define ROW_KEY(called, keeps_missing, says)                                                       \
    {                                                                                              \
        .name = called, .op = keeps_missing, .help = says, .parameters = "key ...", .least = 1,    \
        .most = ROW_KEY_MAX, .joins_keys = true, .fails = FAILS_NEVER, .rule = row_key_rule,       \
        .kernel = row_key_kernel, .ignores_dictionaries = true                                     \
    }

static dk_status key_number_rule(struct function_use *use, dk_error *err)
{
    use->type = DK_INT64;
    if (use->inputs[0].type == DK_CATEGORY)
        return DK_OK;
    return error_set(err, DK_ETYPE, "key_number takes a category, not %s: use astype()",
                     dk_type_name(use->inputs[0].type));
}

static bool read_key_number(const struct view *category, int64_t row, int64_t *out)
{
    struct word word = word_at(category, row);
    bool is_negative = false, is_float = false;
    uint64_t magnitude = 0;
    double number = 0;
    if (category_number(category, row, out, &number, &is_float))
        return !is_float;
    if (!text_is_ascii(word.bytes, word.nbytes) ||
        !number_parse_uint64(word.bytes, word.nbytes, &is_negative, &magnitude) ||
        magnitude > INT64_MAX)
        return false;
    *out = is_negative ? -(int64_t)magnitude : (int64_t)magnitude;
    return true;
}

/* A Hive key has long runs of one value, which is parsed once for each. */
static dk_status key_number_kernel(const struct column_function *function,
                                   const struct view *const *inputs, int32_t ninputs,
                                   struct vec *out, dk_error *err)
{
    (void)function, (void)ninputs;
    const struct view *in = inputs[0];
    const int32_t *codes = in->data;
    int64_t number = 0;
    bool is_number = false;
    if (vec_reset(out, in->nrows) != DK_OK)
        return error_nomem(err);
    for (int64_t i = 0; i < in->nrows; i++) {
        if (view_is_null(in, i))
            is_number = false;
        else if (!is_number || codes[i] != codes[i - 1])
            is_number = read_key_number(in, i, &number);
        ((int64_t *)out->data)[i] = is_number ? number : 0;
        if (!is_number)
            vec_set_null(out, i);
    }
    return DK_OK;
}

const struct column_function conversion_functions[] = {
    {.name = "astype",
     .id = FUNCTION_ASTYPE,
     .fails = FAILS_IF_NARROWED,
     .nulls = NULLS_OF_CAST,
     .parameters = "dtype",
     .help = "The values as another type, such as \"int64\".",
     .least = 2,
     .most = 2,
     .rule = cast_rule,
     .kernel = cast_kernel},
    {.name = "exact_float",
     .help = "The integers as float64; an integer that would be rounded is an error.",
     .least = 1,
     .most = 1,
     .rule = exact_float_rule,
     .kernel = exact_float_kernel},
    {.name = "parse_int64",
     .fails = FAILS_NEVER,
     .op = DK_INT64,
     .help = "The integer that the digits spell; missing for any other string.",
     .least = 1,
     .most = 1,
     .rule = parse_rule,
     .kernel = parse_kernel},
    {.name = "parse_float64",
     .fails = FAILS_NEVER,
     .op = DK_FLOAT64,
     .help = "The float nearest to a decimal number; missing for any other string.",
     .least = 1,
     .most = 1,
     .rule = parse_rule,
     .kernel = parse_kernel},
    {.name = "parse_ujson_float",
     .fails = FAILS_NEVER,
     .op = DK_FLOAT64,
     .help = "A number of JSON as pandas rounds it by default; missing for any other string.",
     .least = 1,
     .most = 1,
     .rule = parse_rule,
     .kernel = parse_ujson_kernel},
    {.name = "to_numeric",
     .id = FUNCTION_TO_NUMERIC,
     .fails = FAILS_UNLESS_COERCED,
     .parameters = "dtype coerce",
     .help = "The strings as numbers. Others are an error, or with `coerce` missing.",
     .least = 2,
     .most = 3,
     .rule = to_numeric_rule,
     .kernel = to_numeric_kernel},
    {.name = "words",
     .id = FUNCTION_WORDS,
     .ignores_dictionaries = true,
     .fails = FAILS_NEVER,
     .help = "The strings that identify and order the categories.",
     .least = 1,
     .most = 1,
     .rule = words_rule,
     .kernel = words_kernel},
    {.name = "category_key",
     .id = FUNCTION_WORDS,
     .ignores_dictionaries = true,
     .fails = FAILS_NEVER,
     .help = "Strings that identify and order the values of categories, whatever their types.",
     .least = 1,
     .most = 1,
     .rule = words_rule,
     .kernel = category_key_kernel},
    {.name = "category_index",
     .id = FUNCTION_WORDS,
     .ignores_dictionaries = true,
     .help = "The categories as the string index of a join; numbers and times are an error.",
     .least = 1,
     .most = 1,
     .rule = words_rule,
     .kernel = category_index_kernel},
    {.name = "joined_index",
     .parameters = "other",
     .help = "The row key of either side of an outer join; two that differ are an error.",
     .least = 2,
     .most = 2,
     .rule = joined_index_rule,
     .kernel = joined_index_kernel},
    ROW_KEY("row_key", false, "One string that sorts like all inputs; missing if one of them is."),
    ROW_KEY("row_key_with_missing", true,
            "One string that sorts like all inputs, missing ones last."),
    {.name = "row_key_concat",
     .id = FUNCTION_ROW_KEY_CONCAT,
     .fails = FAILS_NEVER,
     .help = "The row key of the columns of several row keys.",
     .parameters = "other ...",
     .least = 2,
     .most = ROW_KEY_MAX,
     .rule = row_key_concat_rule,
     .kernel = row_key_concat_kernel},
    {.name = "row_position",
     .help = "Integers that ascend in the order of the rows, with gaps that depend on the plan.",
     .least = 1,
     .most = 1,
     .gives_positions = true,
     .rule = row_position_rule,
     .kernel = row_position_kernel},
    {.name = "row_key_part",
     .id = FUNCTION_ROW_KEY_PART,
     .fails = FAILS_ON_OTHER_ROWS,
     .help = "One of the columns that row_key encoded.",
     .parameters = "number types categories",
     .least = 3,
     .most = 4,
     .rule = row_key_part_rule,
     .kernel = row_key_part_kernel},
    {.name = "key_number",
     .fails = FAILS_NEVER,
     .parameters = "",
     .help = "The integer that a category such as \"01\" spells; missing if it is none.",
     .least = 1,
     .most = 1,
     .rule = key_number_rule,
     .kernel = key_number_kernel},
    {0},
};
