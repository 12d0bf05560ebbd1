/* Lets a Parquet write stage each piece of a partition by itself. One more task
 * for each partition then assembles its file (write/assemble.c). */
#include <string.h>

#include "column/nullable.h"
#include "frame/ops/join/join.h"
#include "frame/ops/shuffle/restore_order.h"
#include "frame/ops/repartition/piece_dictionaries.h"
#include "frame/ops/repartition/pieces.h"
#include "frame/optimize/partitioning.h"
#include "frame/optimize/rewrite.h"
#include "frame/write/tasks.h"
#include "graph/value.h"

/* The arguments of the call begin with the plan. */
enum { NARGS = STAGE_NARGS - STAGE_PLAN };

static bool stages_files(const struct call *call)
{
    return call && call->function->call == stage_partition && call->nargs == NARGS;
}

bool writes_pieces(const struct rowset *rows)
{
    return stages_files(rows->call) && write_plan_can_assemble(rows->call->args[0]);
}

static struct write_plan read_write_plan(struct dag *dag, const struct rowset *write)
{
    struct write_plan plan;
    dk_status status = write_plan_get(write->call->args[0], &dag->arena, &plan, NULL);
    if (status == DK_ENOMEM)
        dag->status = status;
    return status == DK_OK ? plan : (struct write_plan){0};
}

/* Readers take the order of categories from the first row group. The pieces of a join have those of
 * its inputs, and may be too large to wait for each other. */
static bool needs_united_dictionaries(const struct dk_expression *built)
{
    bool has_categories = false;
    for (int32_t i = 0; i < built->ncolumns; i++)
        has_categories |= type_plain(built->columns[i]->type) == DK_CATEGORY;
    for (const struct rowset *rows = built->rows; rows; rows = source_of_partitions(rows))
        if (join_may_spread(rows) || return_may_spread(rows))
            return false;
    return has_categories;
}

/* The rows of `write` with another call over `input`. Its token is that of the old call, so `call`
 * must follow from the input. */
static const struct rowset *call_over(struct dag *dag, const struct rowset *write, struct call call,
                                      const struct dk_expression *input)
{
    struct rowset mapped = *write;
    if (!input)
        return NULL;
    call.lazy = &input;
    mapped.call = &call;
    mapped.left = input->rows;
    mapped.npartitions = input->rows->npartitions;
    return dag_rows(dag, &mapped);
}

static const struct rowset *stage_pieces(struct dag *dag, const struct rowset *write,
                                         const struct dk_expression *pieces, const int64_t *firsts)
{
    size_t nbytes = (size_t)firsts[write->npartitions] / 8 + 1;
    uint8_t *bits = dag_alloc(dag, nbytes);
    dk_value args[NARGS], *first_pieces = &args[STAGE_FIRST_PIECES - STAGE_PLAN];
    struct call call = *write->call;
    if (!bits)
        return NULL;
    for (int32_t i = 0; i < write->npartitions; i++)
        bits[firsts[i] / 8] |= (uint8_t)(1U << firsts[i] % 8);
    memcpy(args, call.args, sizeof(args));
    if (value_bytes(dag->dk->memory, bits, nbytes, first_pieces) != DK_OK) {
        dag->status = DK_ENOMEM;
        return NULL;
    }
    call.args = args;
    const struct rowset *staged = call_over(dag, write, call, pieces);
    dk_value_unref(*first_pieces);
    return staged;
}

static const struct rowset *assemble_pieces(struct dag *dag, const struct rowset *write,
                                            const struct rowset *staged, const int64_t *firsts)
{
    const char *encoder = read_write_plan(dag, write).conformer;
    dk_frame lists = pieces_as_partitions(frame_of_table(dag->dk, staged, write->table), firsts,
                                          write->npartitions, NULL);
    struct call call = *write->call;
    call.function =
        registry_find(&dag->dk->registry, write_task_name(dag->dk, TASK_ASSEMBLE, encoder));
    return call_over(dag, write, call, dag_checked(dag, lists));
}

const struct rowset *replace_write(struct dag *dag, struct dag_node *node)
{
    const struct rowset *write = node->rows;
    const struct dk_expression *built = write->call->lazy[0], *pieces = rewrite_input(dag, node, 0);
    const int64_t *firsts = pieces ? list_first_pieces(dag, built->rows) : NULL;
    if (!firsts)
        return NULL;
    if (needs_united_dictionaries(built))
        pieces = dag_checked(
            dag, pieces_with_united_dictionaries((dk_frame){.dk = dag->dk, .expression = pieces},
                                                 firsts, write->npartitions));
    const struct rowset *staged = stage_pieces(dag, write, pieces, firsts);
    return staged ? assemble_pieces(dag, write, staged, firsts) : NULL;
}
