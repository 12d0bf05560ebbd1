#include "column/kernels/aggregate/pair_list.h"

#include "base/memory_room.h"
#include "column/kernels/aggregate/group_rows.h"
#include "column/kernels/elementwise/elementwise.h"
#include "column/kernels/hash/hash_table.h"
#include "column/kernels/hash/radix_partition.h"

/* About so many pairs go through one hash table. */
#define PART_ROWS 16384
/* A list may grow to so many bytes, or so many times those of its distinct pairs. */
#define NBYTES_FREE       (32 << 20)
#define NBYTES_FREE_SHORT (1 << 20)
#define GROWTH            3
#define GROWTH_SHORT      2

enum { GROUPS, VALUES, NCOLUMNS };

void pair_list_init(struct pair_list *list, struct memory *memory, dk_type type)
{
    vec_init(&list->groups, memory, DK_UINT32);
    vec_init(&list->values, memory, type);
    list->nbytes_distinct = 0;
}

void pair_list_deinit(struct pair_list *list)
{
    vec_deinit(&list->groups);
    vec_deinit(&list->values);
}

/* ---- distinct pairs ---- */

static dk_status partition_pairs(const struct pair_list *list, int32_t nparts, int64_t *starts,
                                 struct column **out)
{
    struct memory *memory = list->groups.memory;
    const struct view pairs[NCOLUMNS] = {vec_view(&list->groups), vec_view(&list->values)};
    size_t nbytes = (size_t)pairs->nrows * sizeof(uint32_t);
    uint32_t *parts = memory_alloc_bulk(memory, nbytes);
    if (!parts)
        return DK_ENOMEM;
    hash_partitions(pairs, NCOLUMNS, (uint32_t)nparts, parts);
    dk_status status = radix_partition_views(memory, pairs, NCOLUMNS, parts, nparts, starts, out);
    memory_free(memory, parts, nbytes);
    return status;
}

/* Appends the first row of each pair among those from `start` to before `end`. */
static dk_status find_firsts(struct column *const *columns, int64_t start, int64_t end,
                             struct vec *numbers, struct vec *firsts)
{
    const struct view part[NCOLUMNS] = {view_slice(&columns[GROUPS]->view, start, end - start),
                                        view_slice(&columns[VALUES]->view, start, end - start)};
    DK_TRY(vec_reset(numbers, end - start));
    DK_TRY(vec_reserve(firsts, firsts->nrows + end - start));
    struct hashed_groups found = {numbers->data, (int64_t *)firsts->data + firsts->nrows, 0};
    DK_TRY(hash_table_group(firsts->memory, part, NCOLUMNS, false, &found));
    for (int64_t i = 0; i < found.count; i++)
        found.firsts[i] += start;
    firsts->nrows += found.count;
    return DK_OK;
}

dk_status pair_list_distinct(const struct pair_list *list, struct column **groups,
                             struct column **values)
{
    struct memory *memory = list->groups.memory;
    int64_t starts[RADIX_PARTS_MAX + 1], nparts = list->groups.nrows / PART_ROWS + 1;
    struct column *columns[NCOLUMNS] = {NULL};
    struct vec numbers, firsts;
    vec_init(&numbers, memory, DK_UINT32);
    vec_init(&firsts, memory, DK_INT64);
    nparts = nparts < RADIX_PARTS_MAX ? nparts : RADIX_PARTS_MAX;
    dk_status status = partition_pairs(list, (int32_t)nparts, starts, columns);
    for (int64_t i = 0; status == DK_OK && i < nparts; i++)
        status = find_firsts(columns, starts[i], starts[i + 1], &numbers, &firsts);
    if (status == DK_OK)
        status =
            column_take(memory, &columns[GROUPS]->view, firsts.data, firsts.nrows, groups, NULL);
    if (status == DK_OK && values)
        status =
            column_take(memory, &columns[VALUES]->view, firsts.data, firsts.nrows, values, NULL);
    column_unref(columns[GROUPS]);
    column_unref(columns[VALUES]);
    vec_deinit(&numbers);
    vec_deinit(&firsts);
    return status;
}

/* ---- appending ---- */

static int64_t count_bytes(const struct pair_list *list)
{
    const struct view groups = vec_view(&list->groups), values = vec_view(&list->values);
    return groups.nrows ? view_nbytes(&groups) + view_nbytes(&values) : 0;
}

static dk_status append_all(struct pair_list *list, const uint32_t *groups,
                            const struct view *values)
{
    const struct view numbers = {.type = DK_UINT32, .nrows = values->nrows, .data = groups};
    DK_TRY(vec_append_view(&list->groups, &numbers));
    return vec_append_view(&list->values, values);
}

static dk_status drop_duplicates(struct pair_list *list)
{
    struct column *groups = NULL, *values = NULL;
    dk_status status = pair_list_distinct(list, &groups, &values);
    if (status == DK_OK)
        status = vec_reset(&list->groups, 0);
    if (status == DK_OK)
        status = vec_reset(&list->values, 0);
    if (status == DK_OK)
        status = append_all(list, groups->view.data, &values->view);
    list->nbytes_distinct = count_bytes(list);
    column_unref(groups);
    column_unref(values);
    return status;
}

static bool has_outgrown(const struct pair_list *list)
{
    int64_t nbytes = count_bytes(list);
    if (memory_wants_room(list->groups.memory))
        return nbytes > NBYTES_FREE_SHORT && nbytes > GROWTH_SHORT * list->nbytes_distinct;
    return nbytes > NBYTES_FREE && nbytes > GROWTH * list->nbytes_distinct;
}

/* At most GROUP_BLOCK rows. */
static dk_status append_block(struct pair_list *list, const uint32_t *groups,
                              const struct view *values)
{
    int32_t rows[GROUP_BLOCK], count = 0;
    uint32_t kept[GROUP_BLOCK], lacks_some = 0;
    for (int64_t i = 0; i < values->nrows; i++)
        lacks_some |= groups[i] == GROUP_NONE;
    if (!lacks_some)
        return append_all(list, groups, values);
    for (int32_t i = 0; i < values->nrows; i++) {
        rows[count] = i;
        kept[count] = groups[i];
        count += groups[i] != GROUP_NONE;
    }
    struct vec taken;
    vec_init(&taken, list->values.memory, values->type);
    dk_status status = take_rows(values, rows, count, &taken);
    const struct view view = vec_view(&taken);
    if (status == DK_OK)
        status = append_all(list, kept, &view);
    vec_deinit(&taken);
    return status;
}

dk_status pair_list_append(struct pair_list *list, const uint32_t *groups,
                           const struct view *values)
{
    for (int64_t start = 0; start < values->nrows; start += GROUP_BLOCK) {
        int64_t left = values->nrows - start;
        struct view block = view_slice(values, start, left < GROUP_BLOCK ? left : GROUP_BLOCK);
        DK_TRY(append_block(list, groups + start, &block));
    }
    return has_outgrown(list) ? drop_duplicates(list) : DK_OK;
}
