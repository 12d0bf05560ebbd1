#include "io/glob.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>

#include "io/commit/journal.h"
#include "io/lakehouse/guard.h"

/* A folder that ** is in, and those above it. */
struct ancestor {
    dev_t device;
    ino_t inode;
    const struct ancestor *parent;
};

struct walk {
    struct arena *arena;
    struct commit_view *view; /* NULL: of a writer */
    dk_names endings;
    bool needs_ending;
    struct vector *found;
    struct vector *others;
    dk_error *err;
    char path[PATH_MAX]; /* the functions below take the length of the folder, with its slash */
};

/* What is left of the pattern. */
struct step {
    char part[NAME_MAX + 1];
    const char *whole; /* from `part` on */
    const char *rest;  /* behind the slash; NULL: `part` is the last */
    const struct ancestor *ancestors;
};

/* ---- names ---- */

static bool ends_with(const char *name, const char *end)
{
    size_t length = strlen(name), nend = strlen(end);
    return length >= nend && strcmp(name + length - nend, end) == 0;
}

bool glob_has_ending(dk_names endings, const char *name)
{
    for (size_t i = 0; i < endings.count; i++) {
        if (ends_with(name, endings.names[i]))
            return true;
    }
    return false;
}

/* No pattern matches these. */
static bool is_reserved(const char *name)
{
    return strcmp(name, ".") == 0 || strcmp(name, "..") == 0 || staging_is_no_data(name);
}

bool glob_is_hidden_folder(dk_names endings, const char *name)
{
    if (!endings.count)
        return *name == '.';
    /* .year=2024.123.part is what an interrupted overwrite of an earlier release left. */
    return strchr("._", *name) &&
           (!strchr(name, '=') || (*name == '.' && ends_with(name, ".part")));
}

bool glob_is_data(dk_names endings, const char *part, const char *name)
{
    return *part == '_' || *name != '_' || !endings.count || strchr(name, '=') ||
           (*endings.names[0] && glob_has_ending(endings, name));
}

static bool is_data(const struct walk *walk, const char *part, const char *name)
{
    return walk->needs_ending ? *name != '_' && glob_has_ending(walk->endings, name)
                              : glob_is_data(walk->endings, part, name);
}

/* ---- the walk ---- */

static dk_status match(struct walk *walk, size_t length, const char *pattern,
                       const struct ancestor *ancestors);

/* Puts a name behind a folder, and leaves room for a slash. */
static dk_status append_name(struct walk *walk, size_t *length, const char *name)
{
    size_t nname = strlen(name);
    walk->path[*length] = 0;
    if (*length + nname + 2 > sizeof(walk->path))
        return error_errno(walk->err, ENAMETOOLONG, walk->path);
    memcpy(walk->path + *length, name, nname + 1);
    *length += nname;
    return DK_OK;
}

static dk_status add_path(struct walk *walk, struct vector *paths)
{
    const char *path = arena_strdup(walk->arena, walk->path);
    return path && vector_append(paths, &path, 1) == DK_OK ? DK_OK : error_nomem(walk->err);
}

/* Whether the path, which ends in `name`, is a folder. A broken link may have been one, unless its
 * name has the ending of a file. */
static dk_status check_folder(struct walk *walk, const char *name, unsigned char kind,
                              bool *is_folder)
{
    struct stat info;
    *is_folder = kind == DT_DIR;
    if (kind != DT_LNK && kind != DT_UNKNOWN)
        return DK_OK;
    if (stat(walk->path, &info) == 0) {
        *is_folder = S_ISDIR(info.st_mode);
        return DK_OK;
    }
    int errnum = errno;
    if (lstat(walk->path, &info) < 0)
        return errno == ENOENT ? DK_OK : error_errno(walk->err, errno, walk->path);
    bool is_file = strchr(name + 1, '.') && !strchr(name, '=');
    return is_file ? DK_OK : error_errno(walk->err, errnum, walk->path);
}

static dk_status enter_folder(struct walk *walk, size_t length, const char *pattern,
                              const struct ancestor *ancestors)
{
    walk->path[length] = '/';
    return match(walk, length + 1, pattern, ancestors);
}

/* An entry of a folder against ** . */
static dk_status match_deep(struct walk *walk, size_t length, const struct step *step,
                            const char *name, unsigned char kind)
{
    bool is_folder = false, is_hidden = glob_is_hidden_folder(walk->endings, name);
    if (is_hidden && walk->others && lake_is_log(name)) {
        DK_TRY(append_name(walk, &length, name));
        return add_path(walk, walk->others);
    }
    if (is_hidden && (*name == '.' || step->rest || !is_data(walk, "*", name)))
        return DK_OK;
    DK_TRY(append_name(walk, &length, name));
    DK_TRY(check_folder(walk, name, kind, &is_folder));
    if (is_folder)
        return is_hidden ? DK_OK : enter_folder(walk, length, step->whole, step->ancestors);
    if (step->rest || *name == '.')
        return DK_OK;
    if (is_data(walk, "*", name))
        return add_path(walk, walk->found);
    return walk->others && *name != '_' ? add_path(walk, walk->others) : DK_OK;
}

/* An entry of a folder against any other part with wildcards. */
static dk_status match_entry(struct walk *walk, size_t length, const struct step *step,
                             const char *name, unsigned char kind)
{
    bool is_folder = false;
    if (fnmatch(step->part, name, FNM_PERIOD) != 0)
        return DK_OK;
    DK_TRY(append_name(walk, &length, name));
    if (!step->rest || !*step->rest) {
        if (!is_data(walk, step->part, name))
            return DK_OK;
        if (!step->rest)
            return add_path(walk, walk->found);
    }
    DK_TRY(check_folder(walk, name, kind, &is_folder));
    return is_folder ? enter_folder(walk, length, step->rest, step->ancestors) : DK_OK;
}

static bool is_deep(const struct step *step)
{
    return strcmp(step->part, "**") == 0;
}

static dk_status match_entries(struct walk *walk, size_t length, const struct step *step,
                               DIR *folder)
{
    for (;;) {
        errno = 0;
        const struct dirent *entry = readdir(folder);
        walk->path[length] = 0;
        if (!entry)
            return errno ? error_errno(walk->err, errno, walk->path) : DK_OK;
        struct fs_path path;
        const char *name = is_reserved(entry->d_name) ? NULL : entry->d_name;
        if (walk->view && staging_is_own_name(entry->d_name))
            name = commit_view_old_name(walk->view,
                                        fs_format(&path, "%s%s", walk->path, entry->d_name));
        unsigned char kind = name == entry->d_name ? entry->d_type : DT_REG;
        if (name)
            DK_TRY((is_deep(step) ? match_deep : match_entry)(walk, length, step, name, kind));
    }
}

/* The files of a folder that a link leads back to are found anyway. */
static dk_status match_below(struct walk *walk, size_t length, struct step step, DIR *folder)
{
    struct stat info;
    /* NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): dirfd() does not fail. */
    if (fstat(dirfd(folder), &info) < 0)
        return error_errno(walk->err, errno, walk->path);
    for (const struct ancestor *above = step.ancestors; above; above = above->parent) {
        if (above->device == info.st_dev && above->inode == info.st_ino)
            return DK_OK;
    }
    const struct ancestor here = {info.st_dev, info.st_ino, step.ancestors};
    if (step.rest)
        DK_TRY(match(walk, length, step.rest, step.ancestors));
    step.ancestors = &here;
    return match_entries(walk, length, &step, folder);
}

static dk_status match_wildcards(struct walk *walk, size_t length, const struct step *step)
{
    walk->path[length] = 0;
    const char *path = length ? walk->path : ".";
    DK_TRY(walk->view ? commit_view_enter(walk->view, path, walk->err)
                      : journal_recover(path, walk->err));
    DIR *folder = opendir(path);
    if (!folder)
        return errno == ENOMEM ? error_nomem(walk->err) : error_errno(walk->err, errno, path);
    dk_status status = is_deep(step) ? match_below(walk, length, *step, folder)
                                     : match_entries(walk, length, step, folder);
    closedir(folder);
    return status;
}

static dk_status match_literal(struct walk *walk, size_t length, const struct step *step)
{
    struct stat info;
    const char *stored = walk->path;
    walk->path[length] = 0;
    if (walk->view && !step->rest && length)
        DK_TRY(commit_view_enter(walk->view, walk->path, walk->err));
    DK_TRY(append_name(walk, &length, step->part));
    if (walk->view && !step->rest)
        DK_TRY(commit_view_find(walk->view, walk->path, &stored, walk->err));
    if (!stored)
        return DK_OK;
    if (length && lstat(stored, &info) < 0)
        return errno == ENOENT ? DK_OK : error_errno(walk->err, errno, walk->path);
    if (!step->rest)
        return length ? add_path(walk, walk->found) : DK_OK;
    if (length && stat(walk->path, &info) < 0)
        return error_errno(walk->err, errno, walk->path);
    bool is_folder = !length || S_ISDIR(info.st_mode); /* a pattern may begin with the root */
    return is_folder ? enter_folder(walk, length, step->rest, step->ancestors) : DK_OK;
}

static dk_status match(struct walk *walk, size_t length, const char *pattern,
                       const struct ancestor *ancestors)
{
    struct step step = {.whole = pattern, .ancestors = ancestors};
    size_t npart = strcspn(pattern, "/");
    if (npart > NAME_MAX)
        return DK_OK;
    memcpy(step.part, pattern, npart);
    step.rest = pattern[npart] ? pattern + npart + strspn(pattern + npart, "/") : NULL;
    if (is_deep(&step) && step.rest && !*step.rest)
        step.rest = NULL;
    return (strpbrk(step.part, "*?[\\") ? match_wildcards : match_literal)(walk, length, &step);
}

dk_status glob_pattern(struct arena *arena, struct commit_view *view, const char *pattern,
                       dk_names endings, struct vector *found, dk_error *err)
{
    struct walk walk = {
        .arena = arena, .view = view, .endings = endings, .found = found, .err = err};
    return match(&walk, 0, pattern, NULL);
}

dk_status glob_viewed_folder(struct arena *arena, struct commit_view *view, const char *folder,
                             dk_names endings, struct vector *found, struct vector *others,
                             dk_error *err)
{
    struct walk walk = {.arena = arena,
                        .view = view,
                        .endings = endings,
                        .needs_ending = true,
                        .found = found,
                        .others = others,
                        .err = err};
    size_t length = 0;
    DK_TRY(append_name(&walk, &length, folder));
    while (length && walk.path[length - 1] == '/')
        length--;
    return enter_folder(&walk, length, "**", NULL);
}

dk_status glob_folder(struct arena *arena, const char *folder, dk_names endings,
                      struct vector *found, struct vector *others, dk_error *err)
{
    return glob_viewed_folder(arena, NULL, folder, endings, found, others, err);
}
