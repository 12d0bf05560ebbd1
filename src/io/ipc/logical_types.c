/* Checks that the files agree in what their columns mean. */
#include <string.h>

#include "io/ipc/labels.h"
#include "io/ipc/plan.h"
#include "io/logical_type.h"

static enum logical_kind kind_of(const struct ipc_field *field)
{
    const char *format = field->has_words ? field->words.format : field->type.format;
    if (strncmp(format, "d:", 2) == 0)
        return LOGICAL_DECIMAL;
    if (strncmp(format, "tt", 2) == 0)
        return LOGICAL_TIME_OF_DAY;
    if (strncmp(format, "td", 2) == 0)
        return LOGICAL_DATE;
    bool is_bytes = !strcmp(format, "z") || !strcmp(format, "Z") || !strcmp(format, "vz");
    return is_bytes ? LOGICAL_BYTES : LOGICAL_PLAIN;
}

/* What is known of a column of the plan. */
struct checked {
    struct logical_type first;
    const char *period; /* in the file at hand */
    bool has_warned;
};

struct checking {
    const struct ipc_plan *plan;
    struct checked *columns;
};

static void note_period(void *self, const char *name, const char *period)
{
    const struct checking *checking = self;
    for (int32_t i = 0; period && i < checking->plan->ncolumns; i++) {
        if (strcmp(checking->plan->columns[i].name, name) == 0)
            checking->columns[i].period = period;
    }
}

static dk_status check_file(struct checking *checking, const struct ipc_file *file,
                            struct arena *arena, const dk_warnings *warnings, dk_error *err)
{
    const struct ipc_contents *contents = atomic_load(&file->contents);
    if (!contents->nrows)
        return DK_OK;
    if (ipc_types_read(arena, contents->schema.pandas, note_period, checking) != DK_OK)
        return error_nomem(err);
    for (int32_t i = 0; i < checking->plan->ncolumns; i++) {
        const struct ipc_column *column = &checking->plan->columns[i];
        if (column->at < 0)
            continue; /* the numbers of the rows */
        const struct ipc_field *field = ipc_find_field(&contents->schema, column->name, column->at);
        struct checked *checked = &checking->columns[i];
        const char *period = checked->period;
        checked->period = NULL;
        if (!field || field->type.layout == IPC_NOTHING)
            continue;
        struct logical_type type = {file->file.path, period ? LOGICAL_PERIOD : kind_of(field),
                                    ipc_type_of(field), period};
        checked->first = checked->first.path ? checked->first : type;
        DK_TRY(logical_types_compare(column->name, &checked->first, &type, warnings,
                                     &checked->has_warned, err));
    }
    return DK_OK;
}

dk_status ipc_check_logical_types(const struct ipc_plan *plan, const dk_warnings *warnings,
                                  dk_error *err)
{
    struct arena arena;
    arena_init(&arena, plan->arena.memory);
    struct checking checking = {
        plan, arena_calloc(&arena, ((size_t)plan->ncolumns + 1) * sizeof(struct checked))};
    dk_status status = checking.columns ? DK_OK : error_nomem(err);
    for (int32_t i = 0; i < plan->nfiles && status == DK_OK; i++)
        status = check_file(&checking, &plan->files[i], &arena, warnings, err);
    arena_deinit(&arena);
    return status;
}
