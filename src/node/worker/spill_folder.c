#include "node/worker/spill_folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/plain.h"
#include "base/write_file.h"
#include "platform/machine.h"

#define NAME  "cdask-worker-"
#define DAY_S 86400

/* ---- those of the dead ---- */

static int remove_one(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status, (void)kind, (void)place;
    (void)remove(path);
    return 0;
}

/* The deepest first, and no links followed. */
static void remove_all(const char *path)
{
    (void)nftw(path, remove_one, 8, FTW_DEPTH | FTW_PHYS);
}

static void remove_if_left(const char *parent, const char *name)
{
    char path[1280];
    int length = snprintf(path, sizeof(path), "%s/%s", parent, name);
    if (length < 0 || (size_t)length >= sizeof(path))
        return;
    int folder = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (folder < 0)
        return;
    if (flock(folder, LOCK_EX | LOCK_NB) == 0)
        remove_all(path);
    close(folder);
}

bool spill_folder_lock_is_seen(const char *name, enum file_system kind)
{
    char boot[MACHINE_BOOT_MAX];
    if (kind != FILE_SYSTEM_SHARED)
        return true;
    machine_boot(boot);
    size_t length = strlen(boot);
    name += strlen(NAME);
    return length && strncmp(name, boot, length) == 0 && name[length] == '-';
}

/* While the lock of a parent is held, every folder in it is locked or was left. */
void spill_folder_sweep(const char *parent)
{
    enum file_system kind = file_system_of(parent);
    DIR *entries = opendir(parent);
    if (!entries)
        return;
    if (flock(dirfd(entries), LOCK_EX) == 0)
        for (struct dirent *entry; (entry = readdir(entries));)
            if (strncmp(entry->d_name, NAME, strlen(NAME)) == 0 &&
                spill_folder_lock_is_seen(entry->d_name, kind))
                remove_if_left(parent, entry->d_name);
    closedir(entries);
}

uint32_t spill_folder_count_old(const char *parent, enum file_system kind, time_t since)
{
    uint32_t count = 0;
    struct stat status;
    DIR *entries = opendir(parent);
    if (!entries)
        return 0;
    for (struct dirent *entry; (entry = readdir(entries));)
        count += strncmp(entry->d_name, NAME, strlen(NAME)) == 0 &&
                 !spill_folder_lock_is_seen(entry->d_name, kind) &&
                 /* NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): dirfd() cannot fail */
                 fstatat(dirfd(entries), entry->d_name, &status, AT_SYMLINK_NOFOLLOW) == 0 &&
                 S_ISDIR(status.st_mode) && status.st_mtime < since;
    closedir(entries);
    return count;
}

uint32_t spill_folder_count_forgotten(const char *parent)
{
    return spill_folder_count_old(parent, file_system_of(parent), time(NULL) - DAY_S);
}

dk_status spill_folder_prepare(const char *parent, dk_error *err)
{
    char path[1024];
    bool fits = (size_t)snprintf(path, sizeof(path), "%s", parent) < sizeof(path);
    int error = fits ? make_folders(path) : ENAMETOOLONG;
    if (error || access(parent, W_OK | X_OK) != 0)
        return error_set(err, DK_EIO, "%s: cannot spill to this folder: %s", parent,
                         plain_strerror(error ? error : errno));
    spill_folder_sweep(parent);
    return DK_OK;
}

/* ---- one's own ---- */

static bool make(struct spill_folder *folder, const char *parent)
{
    char boot[MACHINE_BOOT_MAX];
    machine_boot(boot);
    int length = snprintf(folder->path, sizeof(folder->path), "%s/" NAME "%s-XXXXXX", parent, boot);
    if (length < 0 || (size_t)length >= sizeof(folder->path) || !mkdtemp(folder->path))
        return false;
    folder->fd = open(folder->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return folder->fd >= 0 && flock(folder->fd, LOCK_EX | LOCK_NB) == 0;
}

bool spill_folder_make(struct spill_folder *folder, const char *parent)
{
    if (*folder->path)
        return true;
    int fd = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0)
        return false;
    bool is_made = flock(fd, LOCK_EX) == 0 && make(folder, parent);
    close(fd);
    if (!is_made)
        *folder->path = '\0';
    return is_made;
}

bool spill_folder_adopt(struct spill_folder *folder, const char *parent, int fd)
{
    struct stat wanted, found;
    DIR *entries = fstat(fd, &wanted) == 0 ? opendir(parent) : NULL;
    for (struct dirent *entry; entries && !*folder->path && (entry = readdir(entries));)
        if (strncmp(entry->d_name, NAME, strlen(NAME)) == 0 &&
            /* NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): dirfd() cannot fail */
            fstatat(dirfd(entries), entry->d_name, &found, AT_SYMLINK_NOFOLLOW) == 0 &&
            found.st_dev == wanted.st_dev && found.st_ino == wanted.st_ino)
            snprintf(folder->path, sizeof(folder->path), "%s/%s", parent, entry->d_name);
    if (entries)
        closedir(entries);
    folder->fd = fd;
    if (!*folder->path)
        close(fd);
    return *folder->path;
}

void spill_folder_remove(struct spill_folder *folder)
{
    if (!*folder->path)
        return;
    remove_all(folder->path);
    close(folder->fd);
    *folder->path = '\0';
}
