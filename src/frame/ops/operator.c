#include "frame/ops/operator.h"

#include <inttypes.h>
#include <stdio.h>

#include "column/table.h"
#include "column/table_codec.h"
#include "frame/expr/nullable.h"
#include "frame/ops/date32.h"

/* ---- as part of a rowset ---- */

size_t regroup_nbytes(const struct regroup *regroup)
{
    if (!regroup)
        return 0;
    return sizeof(*regroup) + (size_t)regroup->ninputs * sizeof(struct dk_expression *) +
           regroup->nnumbers * sizeof(*regroup->numbers) +
           (size_t)regroup->nplaces * sizeof(*regroup->places) + node_text_nbytes(regroup->text);
}

/* What needs the least alignment comes last. */
const struct regroup *regroup_put(char **at, const struct regroup *wanted)
{
    if (!wanted)
        return NULL;
    struct regroup *regroup = node_put(at, wanted, sizeof(*wanted));
    regroup->inputs =
        node_put(at, wanted->inputs, (size_t)wanted->ninputs * sizeof(struct dk_expression *));
    regroup->numbers = node_put(at, wanted->numbers, wanted->nnumbers * sizeof(*wanted->numbers));
    if (wanted->places)
        regroup->places =
            node_put(at, wanted->places, (size_t)wanted->nplaces * sizeof(*wanted->places));
    regroup->text = node_put_text(at, wanted->text);
    return regroup;
}

void regroup_release(const struct regroup *regroup)
{
    if (regroup)
        dk_table_unref(regroup->table);
}

struct token regroup_token(const struct regroup *regroup)
{
    if (!regroup)
        return token_none();
    struct token token = token_of_text(regroup->operator->name);
    token = token_mix(token, token_of(&regroup->nkeys, sizeof(regroup->nkeys)));
    for (int32_t i = 0; i < regroup->ninputs; i++)
        token = token_mix(token, regroup->inputs[i]->node.token);
    token =
        token_mix(token, token_of(regroup->numbers, regroup->nnumbers * sizeof(*regroup->numbers)));
    token = token_mix(
        token, token_of(regroup->places, (size_t)regroup->nplaces * sizeof(*regroup->places)));
    token = token_mix(token, token_of_text(regroup->text));
    if (regroup->operator->token)
        token = token_mix(token, regroup->operator->token(regroup));
    token = token_mix(token, token_of(&regroup->drops_index, sizeof(regroup->drops_index)));
    return token_mix(token, regroup->table ? table_token(regroup->table) : token_none());
}

struct token ordering_token(const struct ordering *ordering)
{
    return token_mix(TOKEN_OF_FIELDS(ordering->missing_first),
                     token_of(ordering->descends, (size_t)ordering->nkeys));
}

int32_t regroup_place(const struct regroup *regroup, int32_t column, int32_t input)
{
    return regroup->places ? regroup->places[column * regroup->ninputs + input] : column;
}

/* ---- building ---- */

/* `names` and `columns` have room for the keys and the columns. */
static dk_frame with_keys(dk_frame frame, const struct col *const *keys, int32_t nkeys,
                          const char **names, const struct col **columns)
{
    const struct dk_expression *expression = frame.expression;
    dk_error err = {0};
    for (int32_t i = 0; i < nkeys; i++) {
        if (foreign_check_key(keys[i]->type, "sorting, grouping and joining", NULL, &err) != DK_OK)
            return frame_error(frame.dk, &err);
        names[i] = "";
        columns[i] = keys[i];
    }
    for (int32_t i = 0; i < expression->ncolumns; i++) {
        names[nkeys + i] = expression->names[i];
        columns[nkeys + i] = expression->columns[i];
    }
    return frame_new(frame.dk, SHAPE_FRAME, expression->rows, nkeys + expression->ncolumns, names,
                     columns);
}

dk_frame regroup_input(dk_frame frame, const struct col *const *keys, int32_t nkeys)
{
    struct memory *memory = frame.dk->memory;
    size_t nbytes = (size_t)(nkeys + frame.expression->ncolumns) * sizeof(void *);
    const char **names = memory_calloc(memory, nbytes);
    const struct col **columns = memory_calloc(memory, nbytes);
    dk_frame input =
        names && columns ? with_keys(frame, keys, nkeys, names, columns) : frame_nomem(frame.dk);
    memory_free(memory, columns, nbytes);
    memory_free(memory, names, nbytes);
    return input;
}

dk_frame regroup_frame(dk_context *dk, const struct rowset *wanted,
                       const struct dk_expression *like)
{
    struct rowset regrouped = *wanted;
    regrouped.kind = ROWS_REGROUPED;
    const struct rowset *rows = rowset_intern(dk->expressions, &regrouped);
    return rows ? regroup_with_date32(frame_of_results(dk, rows, like)) : frame_nomem(dk);
}

dk_frame regroup_same_rows(dk_context *dk, const struct rowset *rows, const struct regroup *regroup,
                           const struct dk_expression *like)
{
    const struct rowset wanted = {
        .npartitions = rows->npartitions,
        .index_type = rows->index_type,
        .index_fields = rows->index_fields,
        .is_beside = true,
        .left = rows,
        .regroup = regroup,
    };
    return regroup_frame(dk, &wanted, like);
}

dk_frame regroup_beside(const struct rowset *rows, struct regroup wanted, const dk_frame sides[2],
                        int32_t nkeys, int of, const struct dk_expression *like)
{
    dk_context *dk = sides[0].dk;
    size_t nplaces = 2 * (size_t)like->ncolumns;
    int32_t *places = memory_alloc(dk->memory, nplaces * sizeof(*places));
    for (int side = 0; side < 2; side++) {
        if (!sides[side].expression->error)
            continue;
        memory_free(dk->memory, places, nplaces * sizeof(*places));
        return sides[side];
    }
    if (!places)
        return frame_nomem(dk);
    for (size_t i = 0; i < nplaces; i++)
        places[i] = (int)(i % 2) == of ? (int32_t)(i / 2) : NOT_OF_INPUT;
    const struct dk_expression *inputs[] = {sides[0].expression, sides[1].expression};
    wanted.inputs = inputs;
    wanted.ninputs = 2;
    wanted.nkeys = nkeys;
    wanted.places = places;
    wanted.nplaces = (int32_t)nplaces;
    dk_frame made = regroup_same_rows(dk, rows, &wanted, like);
    memory_free(dk->memory, places, nplaces * sizeof(*places));
    return made;
}

dk_status divisions_pick(const dk_table *divisions, const int64_t *numbers, int64_t count,
                         dk_table **out)
{
    struct column *picked = NULL;
    *out = NULL;
    if (!divisions)
        return DK_OK;
    DK_TRY(column_take(divisions->memory, &divisions->columns[0]->view, numbers, count, &picked,
                       NULL));
    const char *name = divisions->names[0];
    dk_status status =
        table_new(divisions->memory, count, 1, &name, &picked, NULL, NULL, true, out);
    column_unref(picked);
    return status;
}

dk_status name_divisions(const dk_table *divisions, struct divisions_name *out)
{
    struct writer bytes;
    writer_init(&bytes, divisions->memory);
    dk_status status = table_put_whole(&bytes, divisions);
    struct token token = token_of(bytes.bytes.data, bytes.bytes.count);
    snprintf(out->text, sizeof(out->text), "%016" PRIx64 "%016" PRIx64, token.hi, token.lo);
    writer_deinit(&bytes);
    return status;
}
