#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/plain.h"
#include "io/fs/fs.h"

bool fs_is_url(const char *path)
{
    const char *at = path;
    while (plain_is_alphanumeric(*at) || (at > path && *at && strchr("+-._", *at)))
        at++;
    return at > path + 1 && strncmp(at, "://", 3) == 0 && strncmp(path, "file://", 7) != 0;
}

const char *fs_format(struct fs_path *out, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    (void)vsnprintf(out->text, sizeof(out->text), format, args);
    va_end(args);
    return out->text;
}

const char *fs_join(struct fs_path *out, const char *folder, const char *name)
{
    size_t length = strlen(folder);
    if (*name == '/' || fs_is_url(name))
        return fs_format(out, "%s", name);
    bool needs_slash = *name && length && folder[length - 1] != '/';
    return fs_format(out, "%s%s%s", folder, needs_slash ? "/" : "", name);
}

const char *fs_absolute(struct fs_path *out, const char *path)
{
    char here[PATH_MAX];
    return fs_join(out, *path != '/' && getcwd(here, sizeof(here)) ? here : "", path);
}

const char *fs_parent(struct fs_path *out, const char *path)
{
    const char *slash = strrchr(path, '/');
    size_t length = !slash ? 0 : slash == path ? 1 : (size_t)(slash - path);
    if (fs_is_url(path) && slash == strstr(path, "://") + 2)
        length++;
    length = length < PATH_MAX ? length : PATH_MAX;
    memmove(out->text, path, length);
    out->text[length] = 0;
    return out->text;
}

const char *fs_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

const char *fs_below(const char *folder, const char *path)
{
    size_t length = strlen(folder) - (*folder && !*fs_name(folder)); /* a root has its slash */
    bool is_below = strncmp(folder, path, length) == 0 && path[length] == '/' && path[length + 1];
    return is_below ? path + length + 1 : NULL;
}
