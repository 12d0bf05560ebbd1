#include "column/kernels/elementwise/binary.h"

static const char *const symbols[] = {
#define BINARY_OP_SYMBOL(op, symbol) [op] = symbol,
    BINARY_OP_LIST(BINARY_OP_SYMBOL)
#undef BINARY_OP_SYMBOL
};

const char *binary_op_symbol(enum binary_op op)
{
    return symbols[op];
}

enum kind { KIND_BOOL, KIND_INTEGER, KIND_FLOAT };

static enum kind kind_of(dk_type type)
{
    if (type == DK_BOOL)
        return KIND_BOOL;
    return type_is_float(type) ? KIND_FLOAT : KIND_INTEGER;
}

/* The signed type, or float, that holds all values of an unsigned one and of signed ones that are
 * no wider. */
static dk_type type_with_sign(dk_type type)
{
    switch (type_nbytes(type)) {
    case 1:
        return DK_INT16;
    case 2:
        return DK_INT32;
    case 4:
        return DK_INT64;
    default:
        return DK_FLOAT64;
    }
}

static dk_type promote_integers(dk_type a, dk_type b)
{
    size_t a_nbytes = type_nbytes(a), b_nbytes = type_nbytes(b);
    if (type_is_unsigned(a) == type_is_unsigned(b))
        return a_nbytes > b_nbytes ? a : b;
    if (type_is_unsigned(a))
        return b_nbytes > a_nbytes ? b : type_with_sign(a);
    return a_nbytes > b_nbytes ? a : type_with_sign(b);
}

/* Why times of both do not meet, in pandas' words. */
static const char *hint_of_zones(dk_type a, dk_type b)
{
    bool are_unlike = type_base(a) == DK_TIMESTAMP && type_base(b) == DK_TIMESTAMP &&
                      !type_zone(a) != !type_zone(b);
    return are_unlike ? ": tz-naive and tz-aware datetime-like objects cannot be combined. Add a "
                        "time zone with dt.tz_localize(), or remove it with dt.tz_localize(None)"
                      : "";
}

/* Both are columns: the narrowest type that holds all values of both. */
static dk_type promote_columns(dk_type a, dk_type b)
{
    if (a == b || b == DK_BOOL)
        return a;
    if (a == DK_BOOL)
        return b;
    if (!type_is_float(a) && !type_is_float(b))
        return promote_integers(a, b);
    bool is_narrow =
        a != DK_FLOAT64 && b != DK_FLOAT64 && (type_nbytes(a) <= 2 || type_nbytes(b) <= 2);
    return is_narrow ? DK_FLOAT32 : DK_FLOAT64;
}

dk_type binary_promote(struct operand_type a, struct operand_type b)
{
    if (a.literal == b.literal)
        return promote_columns(a.type, b.type);
    struct operand_type column = a.literal ? b : a, literal = a.literal ? a : b;
    if (kind_of(literal.type) <= kind_of(column.type))
        return column.type;
    return kind_of(literal.type) == KIND_FLOAT ? DK_FLOAT64 : literal.type;
}

static dk_status refuse(enum binary_op op, dk_type a, dk_type b, const char *hint, dk_error *err)
{
    return error_set(err, DK_ETYPE, "cannot apply %s to %s and %s%s", binary_op_symbol(op),
                     dk_type_name(a), dk_type_name(b), hint);
}

static dk_status arithmetic_type(enum binary_op op, struct operand_type a, struct operand_type b,
                                 dk_type *out, dk_error *err)
{
    *out = binary_promote(a, b);
    if (op == OP_DIV && !type_is_float(*out))
        *out = DK_FLOAT64;
    if (a.type != DK_BOOL || b.type != DK_BOOL || op == OP_ADD || op == OP_MUL)
        return DK_OK;
    if (op == OP_MOD) {
        *out = DK_INT8;
        return DK_OK;
    }
    const char *hint = op == OP_SUB ? "; use ^" : "; convert one to a number with astype";
    return refuse(op, a.type, b.type, hint, err);
}

static dk_status logic_type(enum binary_op op, struct operand_type a, struct operand_type b,
                            dk_type *out, dk_error *err)
{
    *out = DK_BOOL;
    if (!type_is_countable(a.type) || !type_is_countable(b.type) || type_is_float(a.type) ||
        type_is_float(b.type))
        return refuse(op, a.type, b.type, "", err);
    if (a.type == DK_BOOL || b.type == DK_BOOL)
        return DK_OK;
    *out = binary_promote(a, b);
    return type_is_float(*out) ? refuse(op, a.type, b.type, "; convert one with astype", err)
                               : DK_OK;
}

static bool is_words(dk_type type)
{
    return type == DK_TEXT || type == DK_CATEGORY;
}

static dk_status compare_type(enum binary_op op, dk_type a, dk_type b, dk_type *out, dk_error *err)
{
    *out = DK_BOOL;
    bool only_equality = op == OP_EQ || op == OP_NE;
    if ((a == DK_TEXT && type_is_temporal(b)) || (type_is_temporal(a) && b == DK_TEXT))
        return refuse(op, a, b, "; convert the strings with to_datetime or astype", err);
    /* What can never be equal is unequal everywhere, as in pandas; only an order is refused. */
    if (only_equality)
        return DK_OK;
    if (is_words(a) && is_words(b) && (a == DK_CATEGORY || b == DK_CATEGORY))
        return refuse(op, a, b, "; unordered categories can only be compared by == and !=", err);
    if ((type_is_countable(a) && type_is_countable(b)) ||
        (a == b && (is_words(a) || type_is_fixed16(a))) || times_are_alike(a, b))
        return DK_OK;
    return refuse(op, a, b, hint_of_zones(a, b), err);
}

/* The same of the bases. */
static dk_type temporal_base(enum binary_op op, dk_type a, dk_type b)
{
    bool scales = type_is_number(b) && type_base(a) == DK_DURATION;
    if (op == OP_ADD && a != b && type_is_temporal(a) && type_is_temporal(b))
        return DK_TIMESTAMP;
    if (op == OP_SUB && type_base(a) == DK_TIMESTAMP && type_is_temporal(b))
        return type_base(b) == DK_TIMESTAMP ? DK_DURATION : DK_TIMESTAMP;
    if (op == OP_MUL && (scales || (type_is_number(a) && type_base(b) == DK_DURATION)))
        return DK_DURATION;
    if (scales && (op == OP_DIV || op == OP_FLOORDIV || op == OP_MOD))
        return DK_DURATION;
    if (type_base(a) != DK_DURATION || type_base(b) != DK_DURATION)
        return DK_TYPE_COUNT;
    if (op == OP_DIV)
        return DK_FLOAT64;
    if (op == OP_FLOORDIV)
        return DK_INT64;
    return op == OP_MUL || op == OP_POW ? DK_TYPE_COUNT : DK_DURATION;
}

/* Of the types that are left, at least one is a timestamp or a duration; DK_TYPE_COUNT: no such
 * operation. Two times meet in the finer unit, and a timestamp keeps its zone. */
static dk_type temporal_type(enum binary_op op, dk_type a, dk_type b)
{
    dk_type base = temporal_base(op, type_base(a), type_base(b));
    bool is_distance = type_base(a) == DK_TIMESTAMP && type_base(b) == DK_TIMESTAMP;
    if (base == DK_TYPE_COUNT || (is_distance && !times_are_alike(a, b)))
        return DK_TYPE_COUNT;
    if (!type_is_temporal(base))
        return base;
    enum time_unit unit = type_is_temporal(a) ? type_unit(a) : type_unit(b);
    if (type_is_temporal(a) && type_is_temporal(b) && type_unit(b) < unit)
        unit = type_unit(b);
    int32_t zone = type_zone(a) ? type_zone(a) : type_zone(b);
    return time_type(base, unit, base == DK_TIMESTAMP ? zone : 0);
}

dk_status binary_type(enum binary_op op, struct operand_type a, struct operand_type b, dk_type *out,
                      dk_error *err)
{
    if (binary_is_compare(op))
        return compare_type(op, a.type, b.type, out, err);
    if (binary_is_logic(op))
        return logic_type(op, a, b, out, err);
    if (type_is_countable(a.type) && type_is_countable(b.type))
        return arithmetic_type(op, a, b, out, err);
    *out = DK_TYPE_COUNT;
    if (op == OP_ADD && a.type == DK_TEXT && b.type == DK_TEXT)
        *out = DK_TEXT;
    if (type_is_temporal(a.type) || type_is_temporal(b.type))
        *out = temporal_type(op, a.type, b.type);
    return *out == DK_TYPE_COUNT ? refuse(op, a.type, b.type, hint_of_zones(a.type, b.type), err)
                                 : DK_OK;
}
