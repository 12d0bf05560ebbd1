/* Which implementation is compiled. Only the layer's .c files include this, so that no other object
 * depends on the choice. */
#ifndef PLATFORM_CHOICE_H
#define PLATFORM_CHOICE_H

#if defined(__linux__) && !defined(CDASK_PORTABLE)
#define PLATFORM_LINUX 1
#else
#define PLATFORM_LINUX 0
#endif

#if PLATFORM_LINUX
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>

/* The headers of glibc 2.28, which the manylinux wheel is built with, lack these. They are the same
 * on x86-64 and aarch64. Whether the kernel knows them shows at run time. */
#ifndef MADV_COLLAPSE /* Linux 6.1 */
#define MADV_COLLAPSE 25
#endif
#ifndef F_SEAL_FUTURE_WRITE /* Linux 5.1 */
#define F_SEAL_FUTURE_WRITE 0x10
#endif
#ifndef SYS_pidfd_send_signal /* Linux 5.1 */
#define SYS_pidfd_send_signal 424
#endif
#ifndef SYS_pidfd_open /* Linux 5.3 */
#define SYS_pidfd_open 434
#endif
#ifndef STATX_ATTR_MOUNT_ROOT /* Linux 5.8 */
#define STATX_ATTR_MOUNT_ROOT 0x2000
#endif
#ifndef MADV_POPULATE_WRITE /* Linux 5.14 */
#define MADV_POPULATE_WRITE 23
#endif
#endif

#include <errno.h>
#include <stdbool.h>

/* Whether the error may mean that the kernel, a sandbox or the file system lacks the call. If it
 * means something else, the portable call reports it again. */
static inline bool is_refusal(int error)
{
    return error == ENOSYS || error == EPERM || error == EACCES || error == EINVAL ||
           error == EOPNOTSUPP;
}

#endif
