#include "frame/plan/limits.h"

#include "frame/ops/join/join.h"
#include "frame/ops/repartition/partitions.h"

void limit_pass(struct pass *pass, int64_t nrows, int32_t npartitions)
{
    pass->program->limit = nrows ? (int32_t)nrows : 1;
    if (npartitions < pass->npartitions)
        pass->npartitions = npartitions;
}

/* The pass that feeds the operator of `rows`. NULL: it has other sinks, too, and goes on to its
 * end. */
static struct pass *feeding_pass(const struct lowering *lowering, const struct rowset *rows)
{
    const struct regrouping *regroupings = lowering->regroupings.data;
    for (size_t i = 0; i < lowering->regroupings.count; i++) {
        if (regroupings[i].rows != rows)
            continue;
        struct pass *pass = lowering_pass(lowering, regroupings[i].inputs[0].pass);
        return pass->program->sinks.count == 1 ? pass : NULL;
    }
    return NULL;
}

static void push_limit_operator(const struct lowering *lowering, const struct rowset *rows)
{
    const struct limit_parameters *limit = &rows->regroup->limit;
    const struct rowset *input = rows->regroup->inputs[0]->rows;
    struct pass *pass = limit->stops_early ? feeding_pass(lowering, rows) : NULL;
    if (!pass)
        return;
    limit_pass(pass, limit->nrows, limit->npartitions);
    pass = chooses_partitions(input) ? feeding_pass(lowering, input) : NULL;
    if (pass)
        limit_pass(pass, limit->nrows, INT32_MAX);
}

/* ---- joins ---- */

static int32_t count_places_in(const struct lowering *lowering, const struct place *places,
                               size_t nplaces, const struct pass *pass)
{
    int32_t count = 0;
    for (size_t i = 0; places && i < nplaces; i++)
        count += places[i].pass != NO_PASS && lowering_pass(lowering, places[i].pass) == pass;
    return count;
}

/* Whether `reader` is the only pass over its operator, and that the only user of `feeder`. */
static bool are_chained(const struct lowering *lowering, const struct pass *feeder,
                        const struct pass *reader)
{
    const struct regrouping *regroupings = lowering->regroupings.data;
    int32_t nusers = 0;
    for (size_t i = 0; i < lowering->regroupings.count; i++) {
        const struct regroup *regroup = regroupings[i].rows->regroup;
        for (int32_t k = 0; k < regroup->ninputs; k++)
            if (k != join_pipelined_input(regroup))
                nusers += count_places_in(lowering, &regroupings[i].inputs[k], 1, feeder);
    }
    for (size_t i = 0; i < lowering->passes.count; i++) {
        const struct pass *pass = lowering_pass(lowering, (int32_t)i);
        nusers += pass != reader && pass->source == reader->source;
        nusers += count_places_in(lowering, pass->inputs.data, pass->inputs.count, feeder);
        nusers += count_places_in(lowering, pass->given.data, pass->given.count, feeder);
    }
    return nusers == 1;
}

/* A join's rows are numbered after its pass. If one partition ends early, the numbers in later ones
 * are wrong, but these are then not among the first rows. */
static void push_limit_to_join(const struct lowering *lowering, const struct pass *limited)
{
    for (const struct pass *reader = limited; reader->source->regroup;) {
        const struct rowset *rows = reader->source;
        bool keeps_first_rows =
            rows->regroup->operator->kind == OPERATOR_RESET_INDEX || chooses_first_partitions(rows);
        struct pass *feeder = keeps_first_rows ? feeding_pass(lowering, rows) : NULL;
        if (!feeder || reader->program->sinks.count != 1 ||
            program_sink(reader->program, 0)->domain || !are_chained(lowering, feeder, reader))
            return;
        if (feeder->program->njoins)
            limit_pass(feeder, limited->program->limit, INT32_MAX);
        reader = feeder;
    }
}

void push_limits(struct lowering *lowering)
{
    const struct regrouping *regroupings = lowering->regroupings.data;
    struct vector *passes = &lowering->passes;
    for (size_t i = 0; i < lowering->regroupings.count; i++)
        if (regroupings[i].rows->regroup->operator->kind == OPERATOR_LIMIT)
            push_limit_operator(lowering, regroupings[i].rows);
    for (size_t i = 0; i < passes->count; i++) {
        const struct pass *pass = lowering_pass(lowering, (int32_t)i);
        if (pass->program && pass->program->limit && pass->source)
            push_limit_to_join(lowering, pass);
    }
}
