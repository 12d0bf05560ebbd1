/* Every allocation fails once in regular expressions, isin, dropna, replace, query and eval. */
#include "foreign_table.h"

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

static const struct scenario scenarios[] = {
    {"searched", searched},
    {"rewritten", rewritten},
    {"backtracked", backtracked},
};

int main(void)
{
    return run_scenarios(scenarios, sizeof(scenarios) / sizeof(scenarios[0]));
}
