/* Every allocation fails once in regular expressions, isin, dropna, replace, lookup, functions of
 * numbers, query and eval. */
#include "foreign_table.h"

#include <math.h>

/* Checks how many rows `mask` keeps of the frame that it was made of. */
static dk_status keeps(dk_frame df, dk_frame mask, int64_t nrows)
{
    return compute_rows(dk_filter(dk_col(df, "count"), mask), nrows);
}

static dk_frame call_with(const char *function, dk_frame column, const char *pat)
{
    return dk_call(function, (dk_frame[]){column, dk_text(column.dk, pat)}, 2);
}

/* The names are "a", "b", missing and "cde"; the codes "b", "a", "a", "b". */
static dk_status searched(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 1, &df));
    dk_frame name = dk_col(df, "name");
    DK_TRY(keeps(df, call_with("str.contains", name, "[\\Wd]e|^b"), 2));
    DK_TRY(keeps(df, call_with("str.fullmatch", dk_col(df, "code"), "a+"), 2));
    DK_TRY(keeps(df, dk_eq(call_with("str.count", name, "\\w"), dk_int(dk, 3)), 1));
    DK_TRY(refused(built(call_with("str.match", name, "(a")), DK_EINVAL));
    return refused(built(call_with("str.match", name, "a++")), DK_ENOTSUP);
}

static dk_status rewritten(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 1, &df));
    dk_frame name = dk_col(df, "name");
    const dk_frame inputs[] = {name, dk_text(dk, "(c)(.)"), dk_text(dk, "\\2-\\1"), dk_int(dk, -1),
                               dk_bool(dk, true)};
    DK_TRY(keeps(df, dk_eq(dk_call("str.replace", inputs, 5), dk_text(dk, "d-ce")), 1));
    DK_TRY(keeps(df, dk_eq(call_with("str.extract", name, "c(.+)"), dk_text(dk, "de")), 1));
    return refused(built(call_with("str.extract", name, "c")), DK_EINVAL);
}

/* Backtracking gives up on these strings, and the DFA decides. */
static dk_status backtracked(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 1, &df));
    const dk_frame inputs[] = {dk_col(df, "name"), dk_text(dk, "d"),
                               dk_text(dk, "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")};
    return keeps(df, call_with("str.contains", dk_call("str.replace", inputs, 3), "(a|aa)+$"), 1);
}

/* The numbers are 40, 10, missing and 20; the counts 1, 2, 3 and 4,000,000,000. */
static dk_status looked_up(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 2, &df));
    dk_frame name = dk_col(df, "name"), number = dk_col(df, "number");
    DK_TRY(keeps(df, dk_isin(name, dk_col(df, "code")), 2));
    DK_TRY(keeps(df, dk_isin(number, dk_mul(dk_col(df, "count"), dk_float(dk, 10))), 2));
    DK_TRY(keeps(df, call_with("isin", dk_col(df, "code"), "b"), 2));
    DK_TRY(refused(built(dk_isin(df, name)), DK_EINVAL));
    return refused(built(dk_isin(name, number)), DK_ETYPE);
}

static dk_status dropped(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 2, &df));
    df = dk_select(df, DK_NAMES("name", "number", "count"));
    DK_TRY(compute_rows(dk_dropna(df, NULL), 3));
    DK_TRY(compute_rows(dk_dropna(df, &(dk_dropna_options){.how = "all"}), 4));
    DK_TRY(compute_rows(dk_dropna(df, &(dk_dropna_options){.thresh = 2}), 3));
    DK_TRY(refused(built(dk_dropna(df, &(dk_dropna_options){.how = "some"})), DK_EINVAL));
    return refused(built(dk_dropna(df, &(dk_dropna_options){.subset = DK_NAMES("no")})),
                   DK_ECOLUMN);
}

static dk_status replaced(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 2, &df));
    dk_frame missing = dk_float(dk, NAN), a = dk_text(dk, "a"), ten = dk_int(dk, 10);
    const dk_frame strings[] = {dk_col(df, "name"), missing, a};
    const dk_frame numbers[] = {dk_col(df, "number"), ten, missing, missing, ten,
                                dk_int(dk, 40),       ten};
    DK_TRY(keeps(df, dk_eq(dk_call("replace", strings, 3), a), 2));
    DK_TRY(keeps(df, dk_eq(dk_call("replace", numbers, 7), ten), 2));
    DK_TRY(refused(built(dk_call("replace", numbers, 4)), DK_EINVAL));
    return refused(
        built(dk_call("replace", (dk_frame[]){dk_astype(numbers[0], DK_UINT8), ten, dk_int(dk, -1)},
                      3)),
        DK_ETYPE);
}

static dk_status mapped(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 1, &df));
    dk_frame name = dk_col(df, "name"), code = dk_col(df, "code"), number = dk_col(df, "number");
    dk_frame a = dk_text(dk, "a"), ten = dk_int(dk, 10), half = dk_float(dk, 0.5);
    /* No integer equals 0.5, and the last of equal keys counts. */
    const dk_frame pairs[] = {number, half, a, ten, dk_text(dk, "b"), ten, a, dk_float(dk, NAN), a};
    DK_TRY(keeps(df, dk_eq(dk_call("lookup", pairs, 9), a), 2));
    DK_TRY(keeps(df, dk_isna(dk_call("lookup", pairs, 3)), 4));
    DK_TRY(keeps(df, dk_eq(dk_call("lookup", (dk_frame[]){code, a, ten}, 3), ten), 2));
    DK_TRY(keeps(df, dk_notna(dk_call("lookup", (dk_frame[]){name, code, number}, 3)), 1));
    DK_TRY(refused(built(dk_call("lookup", pairs, 4)), DK_EINVAL));
    DK_TRY(
        refused(built(dk_call("lookup", (dk_frame[]){name, name, dk_abs(number)}, 3)), DK_EINVAL));
    DK_TRY(refused(built(dk_call("lookup", (dk_frame[]){name, name, code}, 3)), DK_ETYPE));
    return refused(built(dk_call("lookup", (dk_frame[]){name, ten, a}, 3)), DK_ETYPE);
}

static dk_status calculated(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 1, &df));
    dk_frame name = dk_col(df, "name"), number = dk_col(df, "number"), limit = dk_int(dk, 20);
    dk_frame square = dk_call("square", &number, 1), root = dk_call("sqrt", &square, 1);
    DK_TRY(keeps(df, dk_eq(dk_call("fmax", (dk_frame[]){root, limit}, 2), limit), 3));
    DK_TRY(keeps(df, dk_eq(dk_call("minimum", (dk_frame[]){limit, number}, 2), limit), 2));
    dk_frame sign = dk_call("sign", &number, 1);
    DK_TRY(keeps(df, dk_call("isfinite", &sign, 1), 3));
    return refused(built(dk_call("log", &name, 1)), DK_ETYPE);
}

static dk_status parsed(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 1, &df));
    dk_frame number = dk_col(df, "number"), digits = dk_astype(number, DK_TEXT);
    const dk_frame inputs[] = {dk_col(df, "name"), dk_text(dk, "int64"), dk_bool(dk, true)};
    DK_TRY(keeps(df, dk_eq(dk_call("parse_int64", &digits, 1), number), 3));
    DK_TRY(keeps(df, dk_eq(dk_call("parse_float64", &digits, 1), number), 3));
    DK_TRY(keeps(df, dk_eq(dk_call("parse_ujson_float", &digits, 1), number), 3));
    DK_TRY(keeps(df, dk_isna(dk_call("to_numeric", inputs, 3)), 4));
    DK_TRY(refused(built(call_with("to_numeric", digits, "int8")), DK_EINVAL));
    return refused(built(dk_call("parse_int64", &number, 1)), DK_ETYPE);
}

static dk_status queried(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 2, &df));
    df = dk_select(df, DK_NAMES("name", "number", "price"));
    const dk_frame limit = dk_mean(dk_col(df, "number")),
                   names[] = {dk_text(dk, "a"), dk_text(dk, "b")};
    const dk_variable variables[] = {{"limit", &limit, 1, false}, {"names", names, 2, true}};
    DK_TRY(compute_rows(dk_query(df, "0 < `number` < @limit and name in @names", variables, 2), 1));
    DK_TRY(compute_rows(
        dk_query(df, "name.str.contains('D', case=False) | (number in [40, -1])", NULL, 0), 2));
    DK_TRY(
        compute_rows(dk_query(dk_eval(df, "z = -price * 2\ny = z > 0", NULL, 0), "y", NULL, 0), 1));
    DK_TRY(refused(built(dk_query(df, "number > @nope", variables, 2)), DK_EKEY));
    DK_TRY(refused(built(dk_query(df, "number > 1", NULL, 1)), DK_EINVAL));
    DK_TRY(refused(built(dk_eval(df, "nope + 1", NULL, 0)), DK_ECOLUMN));
    return refused(built(dk_eval(df, "number +", NULL, 0)), DK_EPARSE);
}

static dk_status widened(dk_context *dk, struct trial *trial)
{
    (void)trial;
    dk_frame df;
    DK_TRY(foreign_frame(dk, NULL, 2, &df));
    dk_frame count = dk_astype(dk_col(df, "count"), DK_UINT32), limit = dk_int(dk, UINT32_MAX);
    count = dk_call("where", (dk_frame[]){count, dk_gt(count, dk_int(dk, 1))}, 2);
    return keeps(df, dk_gt(dk_call("widened.mul", (dk_frame[]){count, dk_int(dk, 2)}, 2), limit),
                 1);
}

static const struct scenario scenarios[] = {
    {"searched", searched},     {"rewritten", rewritten}, {"backtracked", backtracked},
    {"looked up", looked_up},   {"dropped", dropped},     {"replaced", replaced},
    {"queried", queried},       {"widened", widened},     {"mapped", mapped},
    {"calculated", calculated}, {"parsed", parsed},
};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
