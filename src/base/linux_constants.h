/* Constants of Linux that the headers of glibc 2.28 lack, which the manylinux wheel is built with.
 * They are the same on x86-64 and aarch64. Whether the kernel knows them shows at run time. */
#ifndef BASE_LINUX_CONSTANTS_H
#define BASE_LINUX_CONSTANTS_H

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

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

#endif
