/* Operations on named files beyond those that POSIX has everywhere. Unless a comment says
 * otherwise, an int is 0 or an errno. */
#ifndef PLATFORM_FILES_H
#define PLATFORM_FILES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>

/* ---- looking ---- */

struct file_status {
    mode_t mode;
    uid_t owner;
    int64_t nbytes;
    int64_t mtime_ns;
    int64_t birth_ns; /* 0: not known */
    uint64_t inode;
    uint64_t device;
    bool is_mount_point; /* the portable implementation sees it only for folders */
};

/* Does not follow a link. Linux asks the server of a mount, and not its own cache. */
int file_status(const char *path, struct file_status *out);
int64_t file_mtime_ns(const struct stat *info);
/* Changes when the file is written or replaced, even if its size and mtime are restored. It may
 * also change when the contents do not. */
uint64_t file_generation(const struct stat *info);
/* False only if the system says that no process has the file open. */
bool file_may_be_open(const char *path);

#define FILE_DESCRIPTORS_MAX 32
/* The folder that has a name for each descriptor of this process, without links. */
const char *file_descriptors(char out[FILE_DESCRIPTORS_MAX]);
/* Whether `path`, an entry of `folder`, stands for a file that some process has open. */
bool file_is_descriptor(const char *folder, const char *path, bool is_link);

enum file_system {
    FILE_SYSTEM_SHARED,  /* other machines may have it, too; also what is not known */
    FILE_SYSTEM_PRIVATE, /* on a disk of this machine */
    FILE_SYSTEM_MEMORY
};

enum file_system file_system_of(const char *path);

/* $TMPDIR or /tmp; but /var/tmp if /tmp is in memory, where spilling would free none. */
const char *default_spill_folder(void);

/* ---- names ---- */

/* A descriptor for writing a new file in `folder`, which has no name until file_give_name(). -1:
 * the file has to be made with its name. */
int file_open_unnamed(const char *folder);
int file_give_name(int fd, const char *path);

/* EEXIST if `to` is taken. Where the system cannot check that atomically, it is checked before. */
int file_rename_new(const char *from, const char *to);
/* Swaps two names atomically. Where that is not possible it fails, and nothing has changed. */
int file_exchange(const char *a, const char *b);
/* False: it is not to be tried on this system. */
bool file_may_exchange(void);

/* Gives `to` the access control lists of `from`, as far as this user may. */
void file_copy_acls(const char *from, const char *to, bool is_folder);

/* ---- bytes ---- */

/* Lets the kernel copy from the position of `from` on, as far as it can. Both positions advance. */
void file_copy_in_kernel(int from, int to);
/* A hint: the disk may start on this range. `nbytes` 0: up to the end. */
void file_start_writeback(int fd, size_t start, size_t nbytes);
/* Returns when the file is on the disk. */
int file_sync(int fd);
/* The same for the whole file system of `fd`, if file_system_can_sync(). */
int file_system_sync(int fd);
bool file_system_can_sync(void);

#endif
