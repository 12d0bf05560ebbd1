/* What users call files by, and the files. */
#include "io/csv/paths.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/plain.h"
#include "base/text.h"
#include "io/csv/glob.h"

/* ---- names ---- */

/* Behind the scheme of a URL; NULL: it is a path. */
static const char *behind_scheme(const char *name)
{
    const char *at = name;
    while (plain_is_alphanumeric(*at) || (at > name && strchr("+-.", *at) && *at))
        at++;
    return at > name + 1 && strncmp(at, "://", 3) == 0 ? at + 3 : NULL;
}

/* The home directory of the user whose name `*path` begins with, up to a slash; no name: one's own.
 * Moves `*path` on to the slash. NULL: there is no such user. */
static const char *find_home(struct arena *arena, const char **path)
{
    size_t length = strcspn(*path, "/");
    const char *user = arena_text(arena, *path, length);
    const char *home = length ? NULL : getenv("HOME");
    *path += length;
    if (home || !user)
        return home;
    const struct passwd *entry = length ? getpwnam(user) : getpwuid(getuid());
    return entry ? entry->pw_dir : NULL;
}

/* "a%20b" is "a b". */
static void decode_percents(char *path)
{
    char *to = path;
    for (const char *at = path; *at; at++) {
        char digits[3] = {0};
        if (*at == '%' && isxdigit((unsigned char)at[1]) && isxdigit((unsigned char)at[2])) {
            memcpy(digits, at + 1, 2);
            at += 2;
        }
        *to++ = digits[0] ? (char)strtol(digits, NULL, 16) : *at;
    }
    *to = 0;
}

/* The path of a file:// URL. Dask takes it as it stands, pandas for encoded: whichever exists. */
static dk_status path_of_url(struct arena *arena, const char *path, const char **out, dk_error *err)
{
    *out = path;
    if (!strchr(path, '%') || access(path, F_OK) == 0)
        return DK_OK;
    char *decoded = arena_strdup(arena, path);
    if (!decoded)
        return error_nomem(err);
    decode_percents(decoded);
    *out = decoded;
    return DK_OK;
}

dk_status csv_path_find(struct arena *arena, const char *name, const char **out, dk_error *err)
{
    struct text text;
    const char *path = behind_scheme(name);
    if (path && strncmp(name, "file://", 7) != 0)
        return error_set(err, DK_ENOTSUP,
                         "%s: only files of this machine are read: download it first", name);
    *out = name;
    if (path)
        DK_TRY(path_of_url(arena, path, out, err));
    if (**out != '~')
        return DK_OK;
    const char *rest = *out + 1;
    const char *home = find_home(arena, &rest);
    if (!home)
        return DK_OK;
    text_init(&text, arena->memory);
    text_printf(&text, "%s%s", home, rest);
    *out = text.failed ? NULL : arena_strdup(arena, text.data);
    text_deinit(&text);
    return *out ? DK_OK : error_nomem(err);
}

/* Without what says only that it begins in the folder of this process. */
static const char *skip_dots(const char *path)
{
    while (path[0] == '.' && (path[1] == '/' || !path[1]))
        path += 1 + strspn(path + 1, "/");
    return path;
}

const char *csv_path_from_root(struct arena *arena, const char *path, size_t *nhere)
{
    char here[PATH_MAX];
    *nhere = 0;
    if (*path == '/' || !getcwd(here, sizeof(here)))
        return arena_strdup(arena, path);
    struct text text;
    text_init(&text, arena->memory);
    text_puts(&text, strcmp(here, "/") == 0 ? "" : here);
    *nhere = text.length;
    path = skip_dots(path);
    text_printf(&text, *path ? "/%s" : "%s", path);
    const char *whole = text.failed ? NULL : arena_strdup(arena, text.data);
    text_deinit(&text);
    return whole;
}

/* ---- files ---- */

static bool are_files(const struct vector *paths)
{
    struct stat info;
    for (size_t i = 0; i < paths->count; i++)
        if (stat(((const char *const *)paths->data)[i], &info) < 0 || !S_ISREG(info.st_mode))
            return false;
    return true;
}

/* Errors: DK_ENOFILE (the pattern matches nothing, or not only files), and those of csv_glob(). */
static dk_status try_pattern(struct arena *arena, const char *pattern)
{
    struct vector paths;
    vector_init(&paths, arena->memory, sizeof(char *));
    dk_status status = csv_glob(arena, pattern, &paths, NULL);
    if (status == DK_OK && !are_files(&paths))
        status = DK_ENOFILE;
    vector_deinit(&paths);
    return status;
}

/* Advises a pattern that finds files in the folder. */
static dk_status refuse_folder(struct arena *arena, const char *path, dk_error *err)
{
    static const char *const PATTERNS[] = {"*.csv",   "*.csv.*", "*.tsv",   "*.part",
                                           "*.json*", "*",       "*/*.csv", "*/*"};
    char pattern[PATH_MAX + 16];
    const char *slash = path[strlen(path) - 1] == '/' ? "" : "/";
    for (size_t i = 0; i < sizeof(PATTERNS) / sizeof(*PATTERNS); i++) {
        (void)snprintf(pattern, sizeof(pattern), "%s%s%s", path, slash, PATTERNS[i]);
        dk_status status = try_pattern(arena, pattern);
        if (status == DK_ENOMEM)
            return error_nomem(err);
        if (status == DK_OK)
            return error_set(err, DK_EIO, "%s: Is a directory: name the files in it, as in '%s'",
                             path, pattern);
    }
    return error_set(err, DK_EIO, "%s: Is a directory: name files, by their paths or a pattern",
                     path);
}

static dk_status add_file(struct arena *arena, struct vector *files, const char *path,
                          dk_error *err)
{
    struct stat info;
    if (stat(path, &info) < 0)
        return error_errno(err, errno, path);
    if (S_ISDIR(info.st_mode))
        return refuse_folder(arena, path, err);
    if (!S_ISREG(info.st_mode))
        return error_set(err, DK_EIO,
                         "%s: is not a regular file, and a pipe or device cannot be read several "
                         "times: save its data to a file first",
                         path);
    struct csv_file *file = vector_push(files);
    if (!file)
        return error_nomem(err);
    size_t nhere = 0;
    file->path = csv_path_from_root(arena, path, &nhere);
    if (!file->path)
        return error_nomem(err);
    file->nbytes = info.st_size;
    file->mtime_ns = (int64_t)info.st_mtim.tv_sec * 1000000000 + info.st_mtim.tv_nsec;
    return DK_OK;
}

bool csv_path_is_pattern(const char *path)
{
    struct stat info;
    /* NOLINTNEXTLINE(clang-analyzer-core.NonNullParamChecker): paths are texts. */
    return strpbrk(path, "*?[") && stat(path, &info) < 0;
}

static dk_status add_files(struct arena *arena, const char *name, struct vector *files,
                           dk_error *err)
{
    struct vector paths;
    const char *path = NULL;
    DK_TRY(csv_path_find(arena, name, &path, err));
    if (!csv_path_is_pattern(path))
        return add_file(arena, files, path, err);
    vector_init(&paths, arena->memory, sizeof(char *));
    dk_status status = csv_glob(arena, path, &paths, err);
    for (size_t i = 0; i < paths.count && status == DK_OK; i++)
        status = add_file(arena, files, ((const char *const *)paths.data)[i], err);
    vector_deinit(&paths);
    return status;
}

/* Files without a byte have no names of columns either: they are left out, unless there is no
 * other. */
static void leave_out_empty(struct vector *files)
{
    struct csv_file *all = files->data;
    size_t kept = 0;
    for (size_t i = 0; i < files->count; i++)
        if (all[i].nbytes > 0)
            all[kept++] = all[i];
    files->count = kept ? kept : files->count;
}

dk_status csv_paths_resolve(struct csv_source *source, const char *const *paths, size_t npaths,
                            dk_error *err)
{
    struct vector files;
    dk_status status = DK_OK;
    vector_init(&files, source->memory, sizeof *source->files);
    for (size_t i = 0; i < npaths; i++)
        DK_TRY_OUT(add_files(&source->arena, paths[i], &files, err));
    if (files.count == 0) {
        status = error_set(err, DK_ENOFILE, "an empty list of paths resolved to no files");
        goto out;
    }
    leave_out_empty(&files);
    source->files = arena_alloc(&source->arena, files.count * sizeof *source->files);
    if (!source->files) {
        status = error_nomem(err);
        goto out;
    }
    memcpy(source->files, files.data, files.count * sizeof *source->files);
    source->nfiles = (int32_t)files.count;
out:
    vector_deinit(&files);
    return status;
}
