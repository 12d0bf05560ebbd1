/* What the columns of the files mean: checks that the files agree, and chooses wide types. */
#include <string.h>

#include "column/logical/types.h"
#include "io/ipc/batch.h"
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
    struct ipc_plan *plan;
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
    dk_error conflict = {0};
    if (!contents->nrows)
        return DK_OK;
    if (ipc_types_read(arena, contents->schema.pandas, note_period, checking) != DK_OK)
        return error_nomem(err);
    for (int32_t i = 0; i < checking->plan->ncolumns; i++) {
        struct ipc_column *column = &checking->plan->columns[i];
        if (column->at < 0)
            continue; /* the numbers of the rows */
        const struct ipc_field *field = ipc_find_field(&contents->schema, column->name, column->at);
        struct checked *checked = &checking->columns[i];
        const char *period = checked->period;
        checked->period = NULL;
        if (!field || field->type.layout == IPC_NOTHING || column->conflict)
            continue;
        struct logical_type type = {file->file.path, period ? LOGICAL_PERIOD : kind_of(field),
                                    ipc_type_of(field), period};
        checked->first = checked->first.path ? checked->first : type;
        if (logical_types_compare(column->name, &checked->first, &type, warnings,
                                  &checked->has_warned, &conflict) != DK_OK)
            DK_TRY(ipc_keep_conflict(checking->plan, column, &conflict, err));
    }
    return DK_OK;
}

dk_status ipc_check_logical_types(struct ipc_plan *plan, const dk_warnings *warnings, dk_error *err)
{
    struct arena arena;
    arena_init(&arena, plan->arena.memory);
    struct checking checking = {
        plan, arena_calloc(&arena, ((size_t)plan->ncolumns + 1) * sizeof(struct checked))};
    dk_status status = checking.columns ? DK_OK : error_nomem(err);
    for (int32_t i = 0; i < plan->nfiles && status == DK_OK; i++)
        status = check_file(&checking, &plan->files[i], &arena, warnings, err);
    arena_deinit(&arena);
    if (status == DK_OK && plan->labels >= 0 && plan->columns[plan->labels].conflict)
        return error_set(err, DK_EPARSE, "%s", plan->columns[plan->labels].conflict);
    return status;
}

/* ---- wide times ---- */

#define SAMPLED_FILES   16
#define SAMPLED_ROWS    65536
#define SAMPLED_BATCHES 256 /* of a local file; a remote one costs a request for each */

static dk_type wide_type_of(const struct ipc_column *column)
{
    bool is_date = column->is_date && column->type == type_plain(DATE_TYPE);
    return type_is_temporal(column->type) ? type_widened(is_date ? DATE_TYPE : column->type)
                                          : DK_TYPE_COUNT;
}

/* What is wrong with a file is reported when it is read. */
static dk_status sample_columns(const struct ipc_plan *plan, const struct ipc_contents *contents,
                                struct ipc_open_batch *batch, int64_t nrows,
                                struct ipc_column *columns)
{
    for (int32_t i = 0; i < plan->ncolumns; i++) {
        struct column *values = NULL;
        const struct ipc_field *field =
            type_is_wide(wide_type_of(&columns[i]))
                ? ipc_find_field(&contents->schema, columns[i].name, columns[i].at)
                : NULL;
        if (field && type_is_temporal(ipc_type_of(field)) &&
            ipc_batch_column(batch, field, NULL, 0, nrows, &values, NULL) == DK_ENOMEM)
            return DK_ENOMEM;
        if (values && values->annotation)
            columns[i].type = wide_type_of(&columns[i]);
        column_unref(values);
    }
    return DK_OK;
}

static dk_status sample_file(const struct ipc_plan *plan, const struct ipc_file *file,
                             struct ipc_column *columns)
{
    const struct ipc_contents *contents = atomic_load(&file->contents);
    struct parquet_codecs codecs = {.memory = plan->arena.memory};
    struct fs_input input = FS_INPUT_CLOSED;
    if (!contents->nrows)
        return DK_OK;
    dk_status status = data_file_open(&file->file, &input, NULL);
    int64_t nleft = contents->nrows < SAMPLED_ROWS ? contents->nrows : SAMPLED_ROWS;
    for (int32_t i = 0; status == DK_OK && nleft > 0 && i < (input.remote ? 1 : SAMPLED_BATCHES);
         i++) {
        struct ipc_open_batch batch = {0};
        int64_t nrows = ipc_batch_at(contents, i)->nrows;
        status = ipc_batch_open(&batch, &codecs, input, &ipc_batch_at(contents, i)->block,
                                file->file.path, NULL);
        if (status == DK_OK)
            status = sample_columns(plan, contents, &batch, nrows < nleft ? nrows : nleft, columns);
        ipc_batch_close(&batch);
        nleft -= nrows;
    }
    parquet_codecs_deinit(&codecs);
    fs_input_close(&input);
    return status == DK_ENOMEM ? status : DK_OK;
}

dk_status ipc_choose_wide_types(const struct ipc_plan *plan, bool widens_all,
                                struct ipc_column *columns)
{
    bool is_open = false;
    for (int32_t i = 0; i < plan->ncolumns; i++) {
        dk_type wide = wide_type_of(&columns[i]);
        columns[i].type = widens_all && type_is_wide(wide) ? wide : columns[i].type;
        is_open |= !widens_all && type_is_wide(wide);
    }
    for (int32_t i = 0; is_open && i < plan->nfiles && i < SAMPLED_FILES; i++)
        DK_TRY(sample_file(plan, &plan->files[i], columns));
    return DK_OK;
}

/* ---- dates ---- */

void ipc_choose_date32(const struct ipc_plan *plan, struct ipc_column *column)
{
    bool is_narrow = column->type == type_plain(DATE_TYPE);
    if (!column->is_date || (!is_narrow && column->type != type_widened(DATE_TYPE)))
        return;
    for (int32_t i = 0; i < plan->nfiles; i++) {
        const struct ipc_contents *contents = atomic_load(&plan->files[i].contents);
        const struct ipc_field *field = ipc_find_field(&contents->schema, column->name, column->at);
        if (field && contents->nrows && field->type.layout != IPC_NOTHING && !ipc_is_date32(field))
            return;
    }
    column->type = DATE32_TYPE;
    column->is_narrow = is_narrow;
}
