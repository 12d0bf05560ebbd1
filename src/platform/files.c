#include "platform/files.h"

#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "platform/choice.h"
#include "platform/libc.h"

#ifdef __APPLE__
#include <copyfile.h>
#include <sys/mount.h>
#else
#include <linux/magic.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <sys/xattr.h>
#endif

static int checked(long result)
{
    return result < 0 ? errno : 0;
}

/* ---- looking ---- */

/* Wraps for absurd times. */
static int64_t nanoseconds_of(int64_t seconds, int64_t ns)
{
    return (int64_t)((uint64_t)seconds * 1000000000U + (uint64_t)ns);
}

/* A bind mount has the device of its parent. But a rename out of it fails with EXDEV before the
 * names are looked at, and one of "." always fails. */
static bool is_mounted_folder(const char *path, uint64_t device)
{
    char inside[PATH_MAX + 8], above[PATH_MAX + 8];
    struct stat parent;
    snprintf(inside, sizeof(inside), "%s/.", path);
    snprintf(above, sizeof(above), "%s/../.", path);
    if (stat(above, &parent) != 0)
        return false;
    return (uint64_t)parent.st_dev != device ||
           checked(renameat(AT_FDCWD, inside, AT_FDCWD, above)) == EXDEV;
}

#if PLATFORM_LINUX
static int status_by_statx(const char *path, struct file_status *out)
{
    struct statx found;
    if (statx(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW | AT_STATX_FORCE_SYNC,
              STATX_BASIC_STATS | STATX_BTIME, &found) < 0)
        return errno;
    *out = (struct file_status){
        .mode = found.stx_mode,
        .owner = found.stx_uid,
        .nbytes = (int64_t)found.stx_size,
        .mtime_ns = nanoseconds_of(found.stx_mtime.tv_sec, found.stx_mtime.tv_nsec),
        .inode = found.stx_ino,
        .device = makedev(found.stx_dev_major, found.stx_dev_minor),
        .is_mount_point = found.stx_attributes & STATX_ATTR_MOUNT_ROOT,
    };
    if (found.stx_mask & STATX_BTIME)
        out->birth_ns = nanoseconds_of(found.stx_btime.tv_sec, found.stx_btime.tv_nsec);
    if (S_ISDIR(out->mode) && !(found.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT))
        out->is_mount_point = is_mounted_folder(path, out->device);
    return 0;
}
#endif

int64_t file_mtime_ns(const struct stat *info)
{
    return nanoseconds_of(info->st_mtim.tv_sec, info->st_mtim.tv_nsec);
}

uint64_t file_generation(const struct stat *info)
{
    uint64_t changed_ns = (uint64_t)nanoseconds_of(info->st_ctim.tv_sec, info->st_ctim.tv_nsec);
    return changed_ns ^ ((uint64_t)info->st_ino * UINT64_C(0x9E3779B97F4A7C15));
}

int file_status(const char *path, struct file_status *out)
{
    struct stat found;
#if PLATFORM_LINUX
    int error = status_by_statx(path, out);
    if (!is_refusal(error))
        return error;
#endif
    if (lstat(path, &found) < 0)
        return errno;
    *out = (struct file_status){
        .mode = found.st_mode,
        .owner = found.st_uid,
        .nbytes = found.st_size,
        .mtime_ns = file_mtime_ns(&found),
        .inode = found.st_ino,
        .device = (uint64_t)found.st_dev,
        .is_mount_point = S_ISDIR(found.st_mode) && is_mounted_folder(path, (uint64_t)found.st_dev),
    };
    return 0;
}

/* A write lease is granted only to the sole opener. Whoever opens the file during the moment that
 * we hold it makes the system send a signal, so that is set to one which does nothing by default.
 */
bool file_may_be_open(const char *path)
{
#if PLATFORM_LINUX
    int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    bool is_alone =
        fd >= 0 && fcntl(fd, F_SETSIG, SIGURG) == 0 && fcntl(fd, F_SETLEASE, F_WRLCK) == 0;
    if (is_alone)
        (void)fcntl(fd, F_SETLEASE, F_UNLCK);
    if (fd >= 0)
        close(fd);
    return !is_alone;
#else
    (void)path;
    return true;
#endif
}

/* ---- what each system does in its own way ---- */

#ifdef __APPLE__
const char *file_descriptors(char out[FILE_DESCRIPTORS_MAX])
{
    return strcpy(out, "/dev/fd");
}

bool file_is_descriptor(const char *folder, const char *path, bool is_link)
{
    struct stat target;
    (void)is_link;
    return strcmp(folder, "/dev/fd") == 0 && stat(path, &target) == 0 && !S_ISDIR(target.st_mode);
}

enum file_system file_system_of(const char *path)
{
    struct statfs system;
    bool is_private = statfs(path, &system) == 0 && (system.f_flags & MNT_LOCAL);
    return is_private ? FILE_SYSTEM_PRIVATE : FILE_SYSTEM_SHARED;
}

void file_copy_acls(const char *from, const char *to, bool is_folder)
{
    (void)is_folder;
    (void)copyfile(from, to, NULL, COPYFILE_ACL);
}
#else
const char *file_descriptors(char out[FILE_DESCRIPTORS_MAX])
{
    snprintf(out, FILE_DESCRIPTORS_MAX, "/proc/%d/fd", (int)getpid());
    return out;
}

bool file_is_descriptor(const char *folder, const char *path, bool is_link)
{
    struct statfs system;
    struct stat target;
    return is_link && statfs(folder, &system) == 0 && system.f_type == PROC_SUPER_MAGIC &&
           stat(path, &target) == 0 && !S_ISDIR(target.st_mode);
}

enum file_system file_system_of(const char *path)
{
    static const long private_kinds[] = {
        0xEF53,     /* ext2, 3 and 4 */
        0x58465342, /* xfs */
        0x9123683E, /* btrfs */
        0x794C7630, /* overlayfs */
        0xF2F52010, /* f2fs */
        0x2FC12FC1, /* zfs */
    };
    struct statfs system;
    if (statfs(path, &system) != 0)
        return FILE_SYSTEM_SHARED;
    for (size_t i = 0; i < sizeof(private_kinds) / sizeof(*private_kinds); i++)
        if ((long)system.f_type == private_kinds[i])
            return FILE_SYSTEM_PRIVATE;
    return system.f_type == TMPFS_MAGIC ? FILE_SYSTEM_MEMORY : FILE_SYSTEM_SHARED;
}

static void copy_acl(const char *from, const char *to, const char *name)
{
    char acl[4096];
    ssize_t nbytes = getxattr(from, name, acl, sizeof(acl));
    if (nbytes > 0)
        (void)setxattr(to, name, acl, (size_t)nbytes, 0);
    else if (errno == ENODATA && getxattr(to, name, NULL, 0) > 0) /* inherited, and unwanted */
        (void)removexattr(to, name);
}

void file_copy_acls(const char *from, const char *to, bool is_folder)
{
    copy_acl(from, to, "system.posix_acl_access");
    if (is_folder)
        copy_acl(from, to, "system.posix_acl_default");
}
#endif

/* ---- names ---- */

int file_open_unnamed(const char *folder)
{
#if PLATFORM_LINUX
    if (access("/proc/self/fd", X_OK) == 0) /* through which it gets its name */
        return open(folder, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0666);
#endif
    (void)folder;
    return -1;
}

int file_give_name(int fd, const char *path)
{
    char own[32];
    snprintf(own, sizeof(own), "/proc/self/fd/%d", fd);
    return checked(linkat(AT_FDCWD, own, AT_FDCWD, path, AT_SYMLINK_FOLLOW));
}

int file_rename_new(const char *from, const char *to)
{
    struct stat taken;
#if PLATFORM_LINUX
    int error = checked(renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE));
    if (!is_refusal(error)) /* NFS has no flags */
        return error;
#elif defined(__APPLE__)
    int error = checked(renamex_np(from, to, RENAME_EXCL));
    if (!is_refusal(error) && error != ENOTSUP)
        return error;
#endif
    return lstat(to, &taken) == 0 ? EEXIST : checked(rename(from, to));
}

/* Who exchanges folders tells their files apart by inode and time of birth, so statx() has to work.
 * It is called by number, because glibc imitates it without that time. */
bool file_may_exchange(void)
{
#if PLATFORM_LINUX
    struct statx found;
    return syscall(SYS_statx, AT_FDCWD, "/", 0, STATX_BTIME, &found) == 0;
#else
    return false;
#endif
}

int file_exchange(const char *a, const char *b)
{
#if PLATFORM_LINUX
    return checked(renameat2(AT_FDCWD, a, AT_FDCWD, b, RENAME_EXCHANGE));
#else
    (void)a, (void)b;
    return EOPNOTSUPP;
#endif
}

/* ---- bytes ---- */

void file_copy_in_kernel(int from, int to)
{
#if PLATFORM_LINUX
    while (copy_file_range(from, NULL, to, NULL, (size_t)1 << 30, 0) > 0)
        continue;
#else
    (void)from, (void)to;
#endif
}

void file_start_writeback(int fd, size_t start, size_t nbytes)
{
#if PLATFORM_LINUX
    (void)sync_file_range(fd, (off_t)start, (off_t)nbytes, SYNC_FILE_RANGE_WRITE);
#else
    (void)fd, (void)start, (void)nbytes;
#endif
}

int file_sync(int fd)
{
#ifdef __APPLE__ /* whose fsync() leaves the bytes in the drive's cache */
    if (fcntl(fd, F_FULLFSYNC) == 0)
        return 0;
#endif
    return checked(fsync(fd));
}

int file_system_sync(int fd)
{
#if PLATFORM_LINUX
    return checked(syncfs(fd));
#else
    (void)fd;
    return ENOSYS;
#endif
}

bool file_system_can_sync(void)
{
    return file_system_sync(-1) == EBADF;
}

const char *default_spill_folder(void)
{
    const char *folder = getenv("TMPDIR");
    if (folder && *folder)
        return folder;
    bool is_better = file_system_of("/tmp") == FILE_SYSTEM_MEMORY &&
                     file_system_of("/var/tmp") != FILE_SYSTEM_MEMORY &&
                     access("/var/tmp", W_OK | X_OK) == 0;
    return is_better ? "/var/tmp" : "/tmp";
}
