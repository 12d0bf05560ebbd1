#include "io/commit/gate.h"

#include <errno.h>

#include "io/commit/journal.h"
#include "io/commit/staging.h"

/* In a bucket, a folder exists for as long as it has a file. */
#define FILE_NAME "open"

int gate_open(const char *folder, struct fs_path *gate)
{
    struct fs_path file;
    char id[STAGING_ID_SIZE];
    staging_new_id(id);
    int error = fs_make_folder(fs_format(gate, "%s/" JOURNAL_LOCK_NAME "/%s", folder, id), false);
    if (error)
        return error;
    fs_copy_access(folder, gate->text);
    return fs_put(fs_join(&file, gate->text, FILE_NAME), "", 0);
}

int gate_close(const char *gate)
{
    struct fs_path file;
    int error = fs_remove(fs_join(&file, gate, FILE_NAME));
    (void)fs_remove(gate); /* a mount may refuse this for a folder that has gone with its file */
    return error == ENOENT ? 0 : error;
}

const char *gate_path(const char *gate, const char *path, struct fs_path *out)
{
    struct fs_path above, way;
    fs_format(&above, "%s", gate);
    for (way = above; above.text[1] && !fs_below(above.text, path); way = *out) {
        fs_parent(&above, above.text);
        fs_join(out, way.text, "..");
    }
    return fs_join(out, way.text, above.text[1] ? fs_below(above.text, path) : path + 1);
}
