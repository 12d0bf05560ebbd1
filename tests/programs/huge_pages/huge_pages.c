/* For LD_PRELOAD: anonymous mappings get transparent huge pages, as on systems whose mode is
 * "always". The program can still turn them off. */
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

__attribute__((visibility("default"))) void *mmap(void *addr, size_t len, int prot, int flags,
                                                  int fd, off_t offset)
{
    void *start = (void *)syscall(SYS_mmap, addr, len, prot, flags, fd, offset);
    if (start != MAP_FAILED && (flags & MAP_ANONYMOUS))
        (void)madvise(start, len, MADV_HUGEPAGE);
    return start;
}
