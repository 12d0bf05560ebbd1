#include "frame/optimize/optimize.h"

#include <stdio.h>
#include <string.h>

#include "frame/optimize/required.h"
#include "frame/optimize/rewrite.h"
#include "frame/optimize/rules.h"

/* In the order in which they run. */
static const struct {
    const char *name; /* NULL: cannot be disabled */
    void (*apply)(struct dag *dag);
} rules[] = {
    {"unused_sort", rule_unused_sort},
    {"unused_index", rule_unused_index},
    {"filter_pushdown", rule_filter_pushdown},
    {"join_order", rule_join_order},
    {"runtime_filters", rule_runtime_filters},
    {"top_k", rule_top_k},
    {"limit_pushdown", rule_limit_pushdown},
    {"aggregate_pushdown", rule_aggregate_pushdown},
    {"distinct_aggregate", rule_distinct_aggregate},
    {NULL, rule_join_strategy},
    {"hash_aggregate", rule_hash_aggregate},
    {"join_pipeline", rule_join_pipeline},
};
#define NRULES (sizeof(rules) / sizeof(rules[0]))

/* A rule whose result would be too deeply nested is left out. */
dk_status optimize(dk_context *dk, struct plan_root *roots, size_t nroots)
{
    unsigned disabled = atomic_load(&dk->expressions->disabled_rules);
    struct dag dag;
    dag_init(&dag, dk, roots, nroots);
    for (size_t i = 0; i < NRULES && dag.status == DK_OK; i++) {
        if (rules[i].name && disabled & 1U << i)
            continue;
        if (!dag.nodes.count)
            required_analyze(&dag);
        if (dag.status == DK_OK)
            rules[i].apply(&dag);
        if (!dag.is_edited)
            continue;
        rewrite_roots(&dag);
        if (dag.status == DK_ENOMEM)
            break;
        dag_deinit(&dag);
        dag_init(&dag, dk, roots, nroots);
    }
    dag_deinit(&dag);
    return dag.status == DK_ENOMEM ? DK_ENOMEM : DK_OK;
}

/* ---- the setting ---- */

static bool is_word(const char *name, const char *word, size_t length)
{
    return name && strlen(name) == length && strncmp(name, word, length) == 0;
}

/* One bit for each rule that `word` names. */
static unsigned rules_named(const char *word, size_t length)
{
    for (size_t i = 0; i < NRULES; i++) {
        if (is_word(rules[i].name, word, length))
            return 1U << i;
    }
    return is_word("all", word, length) ? ~0U : 0;
}

static dk_status refuse_rule(const char *word, size_t length, dk_error *err)
{
    char known[256] = "all";
    for (size_t i = 0, at = strlen(known); i < NRULES; i++) {
        if (rules[i].name)
            at += (size_t)snprintf(known + at, sizeof(known) - at, ", %s", rules[i].name);
    }
    return error_set(err, DK_EINVAL, "unknown optimizer rule '%.*s': expected one of %s",
                     (int)(length < 64 ? length : 64), word, known);
}

dk_status dk_disable_optimizer_rules(dk_context *dk, const char *names, dk_error *err)
{
    static const char separators[] = ", ";
    unsigned disabled = 0;
    DK_TRY(context_check(dk, err));
    for (const char *at = names ? names : ""; *(at += strspn(at, separators));) {
        size_t length = strcspn(at, separators);
        unsigned named = rules_named(at, length);
        if (!named)
            return refuse_rule(at, length, err);
        disabled |= named;
        at += length;
    }
    atomic_store(&dk->expressions->disabled_rules, disabled);
    return DK_OK;
}
