#include "io/files.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/time.h"
#include "io/commit/journal.h"
#include "io/commit/object_view.h"
#include "io/csv/paths.h"
#include "io/glob.h"
#include "io/remote/hive_listing.h"
#include "io/remote/listing.h"
#include "io/remote/storage.h"
#include "platform/files.h"
#include "platform/libc.h"

/* A folder that other programs keep changing is taken as it is in the end. */
#define LISTINGS_MAX 5
/* One that commits keep changing is an error after this time. */
#define PATIENCE_NS ((int64_t)10 * 1000000000)

/* ---- order ---- */

/* Numbers in names are compared as numbers, so that part.10 comes behind part.2. */
static int compare_names(const char *a, const char *b)
{
    while (*a && *b) {
        if (isdigit((unsigned char)*a) && isdigit((unsigned char)*b)) {
            a += strspn(a, "0");
            b += strspn(b, "0");
            size_t na = strspn(a, "0123456789"), nb = strspn(b, "0123456789");
            int order = na != nb ? (na > nb ? 1 : -1) : memcmp(a, b, na);
            if (order)
                return order;
            a += na;
            b += nb;
        } else if (*a != *b) {
            break;
        } else {
            a++;
            b++;
        }
    }
    return (unsigned char)*a - (unsigned char)*b;
}

int data_names_compare(const char *a, const char *b)
{
    int order = compare_names(a, b);
    return order ? order : strcmp(a, b);
}

static int compare_naturally(const void *a, const void *b)
{
    return data_names_compare(((const struct data_file *)a)->path,
                              ((const struct data_file *)b)->path);
}

static int compare_bytes(const void *a, const void *b)
{
    return strcmp(((const struct data_file *)a)->path, ((const struct data_file *)b)->path);
}

/* Sorts the files from `first` on. A pattern with several ** can reach a file in several ways. */
static void sort_files(struct vector *found, size_t first, bool is_dataset)
{
    struct data_file *files = found->data;
    size_t count = first + 1;
    if (found->count == first)
        return;
    qsort(files + first, found->count - first, sizeof(*files),
          is_dataset ? compare_naturally : compare_bytes);
    for (size_t i = count; i < found->count; i++) {
        if (strcmp(files[i].path, files[count - 1].path) != 0)
            files[count++] = files[i];
    }
    found->count = count;
}

/* Finds the places of the folders from `next` on among the sorted files from `first` on. */
static void place_pruned(const struct vector *pruned, size_t next, const struct vector *found,
                         size_t first)
{
    const struct data_file *files = found->data;
    for (struct pruned_folder *folders = pruned->data; next < pruned->count; next++) {
        while (first < found->count && data_names_compare(files[first].path, folders[next].url) < 0)
            first++;
        folders[next].nbefore = first;
    }
}

/* ---- finding ---- */

struct listing {
    struct arena *arena;
    dk_names endings;
    const struct folder_filter *filter;
    struct vector *files;
    struct vector *others;
    struct fs_path *last_folder; /* of the paths so far, which mostly share it */
    struct commit_view *view;    /* of the local path at hand */
    dk_error *err;
};

static dk_status add_file(const struct listing *listing, const char *path, const struct stat *info)
{
    if (!S_ISREG(info->st_mode))
        return error_set(listing->err, DK_EIO,
                         "%s: is not a regular file, and a pipe or device cannot be read several "
                         "times: save its data to a file first",
                         path);
    size_t nhere = 0;
    struct data_file file = {.path = csv_path_from_root(listing->arena, path, &nhere),
                             .nbytes = info->st_size,
                             .mtime_ns = file_mtime_ns(info),
                             .generation = file_generation(info)};
    if (!file.path)
        return error_nomem(listing->err);
    file.named = file.path + nhere;
    return vector_append(listing->files, &file, 1) == DK_OK ? DK_OK : error_nomem(listing->err);
}

static bool are_files(const struct vector *paths)
{
    struct stat info;
    for (size_t i = 0; i < paths->count; i++)
        if (stat(((const char *const *)paths->data)[i], &info) < 0 || !S_ISREG(info.st_mode))
            return false;
    return paths->count > 0;
}

/* Errors: DK_ENOFILE (the pattern matches nothing, or not only files), and those of glob_pattern().
 */
static dk_status try_pattern(const struct listing *listing, const char *pattern)
{
    struct arena *arena = listing->arena;
    struct vector paths;
    vector_init(&paths, arena->memory, sizeof(char *));
    dk_status status = glob_pattern(arena, listing->view, pattern, (dk_names){0}, &paths, NULL);
    if (status == DK_OK && !are_files(&paths))
        status = DK_ENOFILE;
    vector_deinit(&paths);
    return status;
}

/* Advises a pattern that finds files in the folder. */
static dk_status refuse_folder(const struct listing *listing, const char *path, dk_error *err)
{
    static const char *const PATTERNS[] = {"*.csv",   "*.csv.*", "*.tsv",   "*.part",
                                           "*.json*", "*",       "*/*.csv", "*/*"};
    char pattern[PATH_MAX + 16];
    const char *slash = path[strlen(path) - 1] == '/' ? "" : "/";
    for (size_t i = 0; i < sizeof(PATTERNS) / sizeof(*PATTERNS); i++) {
        (void)snprintf(pattern, sizeof(pattern), "%s%s%s", path, slash, PATTERNS[i]);
        dk_status status = try_pattern(listing, pattern);
        if (status == DK_ENOMEM)
            return error_nomem(err);
        if (status == DK_OK)
            return error_set(err, DK_EIO, "%s: Is a directory: name the files in it, as in '%s'",
                             path, pattern);
    }
    return error_set(err, DK_EIO, "%s: Is a directory: name files, by their paths or a pattern",
                     path);
}

static dk_status no_files(struct memory *memory, const char *path, dk_names endings, dk_error *err)
{
    struct text list;
    text_init(&list, memory);
    for (size_t i = 0; i < endings.count; i++)
        text_printf(&list, "%s%s", i ? ", " : " that end in ", endings.names[i]);
    bool is_any = !*endings.names[0];
    dk_status status = list.failed ? error_nomem(err)
                                   : error_set(err, DK_ENOFILE, "%s: the folder has no files%s",
                                               path, is_any ? "" : list.data);
    text_deinit(&list);
    return status;
}

static dk_status add_path(const struct listing *listing, const char *path);

/* Adds the matches of a pattern, or the files below a folder. */
static dk_status add_matches(const struct listing *listing, const char *path, bool is_folder)
{
    struct vector matches;
    size_t before = listing->files->count;
    vector_init(&matches, listing->arena->memory, sizeof(char *));
    dk_status status =
        is_folder ? glob_viewed_folder(listing->arena, listing->view, path, listing->endings,
                                       &matches, listing->others, listing->err)
                  : glob_pattern(listing->arena, listing->view, path, listing->endings, &matches,
                                 listing->err);
    for (size_t i = 0; i < matches.count && status == DK_OK; i++)
        status = add_path(listing, ((const char *const *)matches.data)[i]);
    if (status == DK_OK && listing->files->count == before)
        status = is_folder ? no_files(listing->arena->memory, path, listing->endings, listing->err)
                           : error_set(listing->err, DK_ENOFILE, "%s resolved to no files", path);
    vector_deinit(&matches);
    return status;
}

static dk_status add_path(const struct listing *listing, const char *path)
{
    struct stat info;
    const char *stored = path;
    DK_TRY(commit_view_find(listing->view, path, &stored, listing->err));
    if (!stored)
        return DK_OK;
    if (stat(stored, &info) < 0)
        return error_errno(listing->err, errno, path);
    if (!S_ISDIR(info.st_mode))
        return add_file(listing, path, &info);
    return listing->endings.count ? add_matches(listing, path, true)
                                  : refuse_folder(listing, path, listing->err);
}

/* The files have been sorted by their names. Those that a commit has hidden are read where they
 * are. */
static dk_status locate_files(const struct listing *listing, size_t first)
{
    struct data_file *files = listing->files->data;
    for (size_t i = first; i < listing->files->count; i++) {
        const char *stored = NULL;
        DK_TRY(commit_view_find(listing->view, files[i].path, &stored, listing->err));
        if (stored != files[i].path && !(files[i].path = arena_strdup(listing->arena, stored)))
            return error_nomem(listing->err);
    }
    return DK_OK;
}

/* The walk enters the folders that it lists. These are `folder` and those above it, from a Hive
 * folder up to its dataset. */
static dk_status add_viewed(const struct listing *listing, const char *path, bool is_pattern,
                            struct fs_path folder)
{
    size_t before = listing->files->count;
    DK_TRY(commit_view_enter(listing->view, folder.text, listing->err));
    while (strchr(fs_name(folder.text), '='))
        DK_TRY(commit_view_enter(listing->view, fs_parent(&folder, folder.text), listing->err));
    DK_TRY(is_pattern ? add_matches(listing, path, false) : add_path(listing, path));
    if (listing->files->count == before)
        return error_errno(listing->err, ENOENT, path);
    sort_files(listing->files, before, listing->endings.count > 0);
    return locate_files(listing, before);
}

/* A listing that a commit has overtaken may have half of it, and is made again. */
static dk_status add_settled(const struct listing *given, const char *path, bool is_pattern,
                             const struct fs_path *folder)
{
    struct commit_view view;
    struct listing listing = *given;
    size_t nothers = listing.others ? listing.others->count : 0;
    int64_t begun_ns = time_now_ns();
    bool has_met_commit = false;
    listing.view = &view;
    for (size_t before = listing.files->count, attempt = 1;; attempt++) {
        commit_view_init(&view, listing.arena->memory);
        dk_status status = add_viewed(&listing, path, is_pattern, *folder);
        bool is_current = commit_view_is_current(&view);
        has_met_commit |= view.has_met_commit;
        commit_view_deinit(&view);
        if (status == DK_ENOMEM || status == DK_ECANCELED || is_current ||
            (attempt >= LISTINGS_MAX && !has_met_commit))
            return status;
        if (attempt >= LISTINGS_MAX && time_now_ns() - begun_ns > PATIENCE_NS)
            return journal_pending_error(folder->text, listing.err);
        if (has_met_commit)
            heartbeat_back_off((int)(attempt / 4));
        listing.files->count = before;
        if (listing.others)
            listing.others->count = nothers;
    }
}

/* A file whose name has the characters of a pattern is that file. */
static dk_status add_name(const struct listing *listing, const char *name)
{
    struct stat info;
    struct fs_path literal, folder;
    const char *path = name;
    DK_TRY(csv_path_find(listing->arena, name, &path, listing->err));
    bool is_pattern = strpbrk(path, "*?[") && lstat(path, &info) < 0;
    bool is_folder = !is_pattern && stat(path, &info) == 0 && S_ISDIR(info.st_mode);
    size_t nliteral = is_pattern ? strcspn(path, "*?[") : strlen(path);
    fs_absolute(&folder, fs_format(&literal, "%.*s", (int)nliteral, path));
    if (!is_folder || !*fs_name(folder.text))
        fs_parent(&folder, folder.text);
    if (strcmp(folder.text, listing->last_folder->text) != 0)
        DK_TRY(staging_check_swap(fs_format(listing->last_folder, "%s", folder.text),
                                  listing->arena->memory, listing->err));
    return add_settled(listing, path, is_pattern, &folder);
}

/* ---- remote files ---- */

static dk_status list_remote(const struct listing *listing, const char *url, bool is_pattern,
                             dk_names endings)
{
    if (is_pattern)
        return remote_glob_pattern(listing->arena, url, endings, listing->files, listing->others,
                                   listing->err);
    if (listing->filter)
        return remote_glob_pruned(listing->arena, url, endings, listing->filter, listing->files,
                                  listing->others, listing->err);
    return remote_glob_folder(listing->arena, url, endings, listing->files, listing->others,
                              listing->err);
}

/* A listing that has met a commit is made again when that has ended. */
static dk_status add_listed(const struct listing *listing, const char *url, bool is_pattern,
                            dk_names endings)
{
    struct fs_path prefix;
    size_t before = listing->files->count, nothers = listing->others ? listing->others->count : 0;
    size_t npruned = listing->filter ? listing->filter->pruned->count : 0;
    int64_t begun_ns = time_now_ns();
    fs_format(&prefix, "%.*s%s", (int)(is_pattern ? strcspn(url, "*?[\\") : strlen(url)), url,
              is_pattern || !*fs_name(url) ? "" : "/");
    for (size_t attempt = 1;; attempt++) {
        bool has_ended = false;
        DK_TRY(list_remote(listing, url, is_pattern, endings));
        DK_TRY(object_view_settle(listing->arena, prefix.text, listing->files, before, &has_ended,
                                  listing->err));
        if (!has_ended)
            return DK_OK;
        if (attempt >= LISTINGS_MAX && time_now_ns() - begun_ns > PATIENCE_NS)
            return journal_pending_error(url, listing->err);
        listing->files->count = before;
        if (listing->others)
            listing->others->count = nothers;
        if (listing->filter)
            listing->filter->pruned->count = npruned;
    }
}

/* If a key is refused both as a file and as a folder, the error names it as the user has. */
static dk_status add_possible_folder(const struct listing *listing, const char *url,
                                     dk_names endings)
{
    dk_error own = {0};
    dk_status status = add_listed(listing, url, false, endings);
    if (status == DK_EIO && listing->err && storage_is_denied(listing->err) && *fs_name(url) &&
        remote_stat(listing->arena, url, &(struct data_file){0}, &own) == DK_EIO)
        *listing->err = own;
    return status;
}

/* What is no file is a pattern or a folder, or else an empty file. */
static dk_status add_url(const struct listing *listing, const char *url, struct data_file file)
{
    struct arena *arena = listing->arena;
    dk_error *err = listing->err;
    size_t before = listing->files->count;
    bool is_pattern = strpbrk(url, "*?[") != NULL;
    if (is_pattern && !file.path && listing->endings.count && !strpbrk(url, "*?")) {
        /* A folder with brackets in its name is that folder, as a local one is. */
        DK_TRY(add_listed(listing, url, false, listing->endings));
        if (listing->files->count > before)
            return DK_OK;
    }
    dk_names endings = listing->endings.count || is_pattern ? listing->endings : DK_NAMES("");
    if (!file.path && !is_pattern)
        DK_TRY(add_possible_folder(listing, url, endings));
    else if (!file.path)
        DK_TRY(add_listed(listing, url, true, endings));
    if (listing->files->count > before && !is_pattern && !listing->endings.count)
        return error_set(err, DK_EIO, "%s: Is a directory: name the files in it, as in '%s%s*'",
                         url, url, *fs_name(url) ? "/" : "");
    if (listing->files->count > before)
        return DK_OK;
    dk_status status = file.path ? DK_OK : remote_stat(arena, url, &file, err);
    if (status == DK_ENOFILE && is_pattern)
        return error_set(err, DK_ENOFILE, "%s resolved to no files", url);
    if (status == DK_ENOFILE && listing->others && listing->others->count)
        return no_files(arena->memory, url, listing->endings, err);
    DK_TRY(status);
    return vector_append(listing->files, &file, 1) == DK_OK ? DK_OK : error_nomem(err);
}

/* All URLs are looked up at once. `*out` stays NULL if there is none. */
static dk_status stat_urls(struct arena *arena, dk_names names, struct data_file **out,
                           dk_error *err)
{
    size_t i = 0;
    while (i < names.count && !fs_is_url(names.names[i]))
        i++;
    if (i == names.count)
        return DK_OK;
    *out = arena_alloc(arena, names.count * sizeof(**out));
    return *out ? remote_stat_all(arena, names, *out, err) : error_nomem(err);
}

dk_status data_files_find_all(struct arena *arena, const char *const *paths, size_t npaths,
                              dk_names endings, const struct folder_filter *filter,
                              struct vector *found, struct vector *others, dk_error *err)
{
    struct fs_path last_folder = {""};
    const struct listing listing = {arena, endings, filter, found, others, &last_folder, NULL, err};
    if (!npaths)
        return error_set(err, DK_ENOFILE, "an empty list of paths resolved to no files");
    struct data_file *remote = NULL;
    DK_TRY(stat_urls(arena, (dk_names){paths, npaths}, &remote, err));
    for (size_t i = 0; i < npaths; i++) {
        size_t before = found->count, npruned = filter ? filter->pruned->count : 0;
        bool is_remote = remote && fs_is_url(paths[i]);
        DK_TRY(is_remote ? add_url(&listing, paths[i], remote[i]) : add_name(&listing, paths[i]));
        if (is_remote)
            sort_files(found, before, endings.count > 0);
        if (filter)
            place_pruned(filter->pruned, npruned, found, before);
    }
    return DK_OK;
}

dk_status data_files_find(struct arena *arena, const char *const *paths, size_t npaths,
                          dk_names endings, struct vector *found, dk_error *err)
{
    return data_files_find_all(arena, paths, npaths, endings, NULL, found, NULL, err);
}

/* ---- opening ---- */

dk_status data_file_stat(struct arena *arena, const char *path, struct data_file *out,
                         dk_error *err)
{
    struct stat info;
    if (fs_is_url(path))
        return remote_stat(arena, path, out, err);
    if (stat(path, &info) < 0)
        return error_errno(err, errno, path);
    *out = (struct data_file){
        path, path, info.st_size, file_mtime_ns(&info), NULL, file_generation(&info)};
    return DK_OK;
}

dk_status data_file_stat_as_opened(struct arena *arena, const char *path, struct data_file *out,
                                   dk_error *err)
{
    return (fs_is_url(path) ? remote_stat_as_opened : data_file_stat)(arena, path, out, err);
}

dk_status data_file_open(const struct data_file *file, struct fs_input *input, dk_error *err)
{
    struct stat info;
    *input = (struct fs_input){.fd = -1, .nbytes = file->nbytes};
    if (file->remote)
        return remote_file_open(file, &input->remote, err);
    input->fd = open(file->path, O_RDONLY | O_CLOEXEC);
    if (input->fd < 0 || fstat(input->fd, &info) < 0)
        return error_errno(err, errno, file->path);
    input->nbytes = info.st_size;
    if (file->mtime_ns == DATA_FILE_UNSEEN ||
        (info.st_size == file->nbytes && file_mtime_ns(&info) == file->mtime_ns))
        return DK_OK;
    return storage_changed(file->path, err);
}
