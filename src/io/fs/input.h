/* A file that is open for reading, on this machine or remote. All readers get their bytes here. */
#ifndef IO_FS_INPUT_H
#define IO_FS_INPUT_H

#include <stddef.h>

#include "base/error.h"

struct remote_file;

struct fs_input {
    int fd;                     /* -1: it is remote, or closed */
    struct remote_file *remote; /* NULL: it is local, or closed */
    int64_t nbytes;
};

#define FS_INPUT_CLOSED ((struct fs_input){.fd = -1})

/* `*ngot` < `nbytes` only at the end. `path` is for messages.
 * Thread: any.   Errors: DK_EIO; if it is remote also DK_ENOFILE, DK_ECANCELED, DK_ENOMEM. */
dk_status fs_input_read(struct fs_input input, int64_t offset, void *to, size_t nbytes,
                        size_t *ngot, const char *path, dk_error *err) DK_NODISCARD;
/* Says that reads follow one another, and will hardly go beyond `end`. */
void fs_input_stream(struct fs_input input, int64_t end);
/* One that is closed stays so. */
void fs_input_close(struct fs_input *input);

#endif
