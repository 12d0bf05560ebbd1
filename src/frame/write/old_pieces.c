#include "frame/write/old_pieces.h"

#include <stdlib.h>

#include "frame/write/inputs.h"
#include "io/parquet/dataset.h"

/* Shorter files often have equal lengths by chance. */
#define TELLING_NROWS 100

struct replacing {
    struct committing *committing;
    dk_names written;
    bool reads_piece;
    bool has_pieces; /* part.N.piece-K.parquet */
    bool has_padded; /* part.00001.parquet and so on, after part.0.parquet */
};

static dk_status refuse_write(const struct replacing *replacing, const char *name,
                              const char *problem, dk_error *err)
{
    return error_set(err, DK_EINVAL,
                     "%s: this folder has partitions in several files, as cdask wrote them up to "
                     "0.2.1769, and %s %s. Nothing was changed: set overwrite to true to replace "
                     "all that is in the folder, or write elsewhere",
                     replacing->committing->job.plan.target, name, problem);
}

static void survey_folder(struct replacing *replacing, const struct vector *old)
{
    const struct dataset_file *files = old->data;
    bool has_first = false, has_second = false, has_padded_first = false;
    for (size_t i = 0; i < old->count; i++) {
        struct fs_path first;
        const char *name = fs_name(files[i].name);
        bool is_piece = parquet_first_piece(&first, name) != NULL;
        replacing->has_pieces |= is_piece;
        replacing->reads_piece |=
            is_piece && inputs_have(replacing->committing->inputs, files[i].name);
        has_first |= strcmp(name, "part.0.parquet") == 0;
        has_second |= strcmp(name, "part.00001.parquet") == 0;
        has_padded_first |= strcmp(name, "part.00000.parquet") == 0;
    }
    replacing->has_padded = has_first && has_second && !has_padded_first;
}

/* ---- files that stay ---- */

static int compare_with_folder(const void *path, const void *written)
{
    return strncmp(path, *(const char *const *)written,
                   (size_t)(fs_name(path) - (const char *)path));
}

/* Padded names may be the user's, too. In Hive folders, the pieces of a shuffled join or a sort
 * could get the number of another partition than their rows have. */
static bool may_be_duplicate(const struct replacing *replacing, const char *path)
{
    const struct write_plan *plan = &replacing->committing->job.plan;
    const char *name = fs_name(path);
    int64_t number = parquet_part_number(name);
    struct fs_path first;
    if (number > 0 && replacing->has_padded && strncmp(name, "part.0", 6) == 0)
        return sorted_names_have(replacing->written,
                                 fs_format(&first, "%.*spart.0.parquet", (int)(name - path), path));
    return number >= 0 && number < plan->npartitions && replacing->has_pieces && plan->keys.count &&
           !string_at(replacing->committing->names, 0) && replacing->written.count &&
           bsearch(path, replacing->written.names, replacing->written.count, sizeof(path),
                   compare_with_folder);
}

/* ---- files that go ---- */

/* Rows that pandas has read from the first piece show no origin, but have its length. */
static dk_status has_length_of(const struct committing *committing, const char *name, bool *out,
                               dk_error *err)
{
    const struct written_file *written = committing->written.data;
    struct parquet_footer *footer = NULL;
    struct fs_path path;
    while (strcmp(written->path, name) != 0)
        written++;
    dk_status status =
        parquet_footer_of(committing->written.memory,
                          fs_join(&path, committing->staging.folder.text, name), &footer, NULL);
    *out = status == DK_OK && footer->nrows >= TELLING_NROWS && footer->nrows == written->nrows;
    parquet_footer_free(footer);
    return status == DK_ENOMEM ? error_nomem(err) : DK_OK;
}

/* The new rows may have been made of the first piece alone. `checked` is the last first piece that
 * has passed. */
static dk_status check_removal(const struct replacing *replacing, const char *piece,
                               const char *first, struct fs_path *checked, dk_error *err)
{
    dk_value inputs = replacing->committing->inputs;
    bool may_be_partial = inputs_have(inputs, INPUTS_UNKNOWN);
    if (inputs_have(inputs, piece))
        return DK_OK;
    if (replacing->reads_piece || inputs_have(inputs, first))
        return refuse_write(replacing, piece, "would be removed, but is not read", err);
    if (!may_be_partial && strcmp(checked->text, first) != 0)
        DK_TRY(has_length_of(replacing->committing, first, &may_be_partial, err));
    fs_format(checked, "%s", first);
    return may_be_partial
               ? refuse_write(replacing, piece,
                              "would be removed, but the new rows may come from its partition's "
                              "first file alone",
                              err)
               : DK_OK;
}

/* A file that is read and written back under a name that the user gives leaves its pieces. */
static bool is_removed(const struct replacing *replacing, const char *piece, const char *first)
{
    const struct committing *committing = replacing->committing;
    bool updates_first = string_at(committing->names, 0) && inputs_have(committing->inputs, first);
    return sorted_names_have(replacing->written, first) &&
           (!updates_first || inputs_have(committing->inputs, piece));
}

dk_status old_pieces_replace(struct committing *committing, dk_names written, struct vector *old,
                             dk_error *err)
{
    struct replacing replacing = {.committing = committing, .written = written};
    struct dataset_file *files = old->data;
    struct fs_path room, checked = {""};
    size_t nkept = 0;
    survey_folder(&replacing, old);
    if (!replacing.has_pieces && !replacing.has_padded)
        return DK_OK;
    for (size_t i = 0; i < old->count; i++) {
        const char *name = files[i].name, *first = parquet_first_piece(&room, name);
        if (sorted_names_have(written, name)) {
            if (replacing.reads_piece && !inputs_have(committing->inputs, name))
                return refuse_write(&replacing, name, "would be replaced, but is not read", err);
        } else if (first && is_removed(&replacing, name, first)) {
            DK_TRY(check_removal(&replacing, name, first, &checked, err));
            DK_TRY(committing_add(committing, COMMIT_REMOVE, name, NULL, err));
            continue;
        } else if (may_be_duplicate(&replacing, name)) {
            return refuse_write(&replacing, name, "would stay, and may duplicate rows", err);
        }
        files[nkept++] = files[i];
    }
    old->count = nkept;
    return DK_OK;
}
