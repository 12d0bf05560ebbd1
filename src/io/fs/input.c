#include "io/fs/input.h"

#include <errno.h>
#include <unistd.h>

#include "io/remote/remote_file.h"

dk_status fs_input_read(struct fs_input input, int64_t offset, void *to, size_t nbytes,
                        size_t *ngot, const char *path, dk_error *err)
{
    if (input.remote)
        return remote_file_read(input.remote, offset, to, nbytes, ngot, err);
    for (*ngot = 0; *ngot < nbytes;) {
        ssize_t n = pread(input.fd, (char *)to + *ngot, nbytes - *ngot, offset + (int64_t)*ngot);
        if (n < 0 && errno != EINTR)
            return error_errno(err, errno, path);
        if (n == 0)
            break;
        *ngot += n > 0 ? (size_t)n : 0;
    }
    return DK_OK;
}

void fs_input_stream(struct fs_input input, int64_t end)
{
    if (input.remote)
        remote_file_stream(input.remote, end);
}

void fs_input_close(struct fs_input *input)
{
    if (input->remote)
        remote_file_close(input->remote);
    else if (input->fd >= 0)
        close(input->fd);
    *input = FS_INPUT_CLOSED;
}
