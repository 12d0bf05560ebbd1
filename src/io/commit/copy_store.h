/* A locked folder whose files cannot be renamed: on an object store, or on a mount such as
 * Mountpoint for S3. These are the operations of copies.h on either. Paths are absolute.
 * Errors: those of storage_call(). */
#ifndef IO_COMMIT_COPY_STORE_H
#define IO_COMMIT_COPY_STORE_H

#include "io/commit/object_lock.h"
#include "io/remote/remote_file.h"

struct copy_store {
    const char *folder;
    struct memory *memory;
    dk_storage *storage;       /* NULL: a mount */
    struct object_lock *lock;  /* of an object store */
    const struct lease *lease; /* of a mount */
    const char *gate;          /* of a mount (gate.h) */
};

/* Fails if the lease is lost. */
dk_status copy_store_check(const struct copy_store *store, dk_error *err) DK_NODISCARD;
/* Removes the journal. */
dk_status copy_store_end(const struct copy_store *store, dk_error *err) DK_NODISCARD;
/* As transfers_for_each(). */
dk_status copy_store_for_each(const struct copy_store *store, size_t count,
                              dk_status (*run)(void *self, size_t i, dk_error *err), void *self,
                              dk_error *err) DK_NODISCARD;

/* A missing file has the size -1. `path` must outlive `*out`. */
dk_status copy_store_find(const struct copy_store *store, struct arena *arena, const char *path,
                          struct data_file *out, dk_error *err) DK_NODISCARD;
dk_status copy_store_read(const struct data_file *file, int64_t offset, void *to, int64_t nbytes,
                          dk_error *err) DK_NODISCARD;
/* On a mount, every copy is exclusive. `*may_arrive_late` is as in io/remote/answer.h. */
dk_status copy_store_copy(const struct copy_store *store, const char *from, const char *to,
                          int64_t nbytes, bool is_exclusive, bool *may_arrive_late,
                          dk_error *err) DK_NODISCARD;
/* Removes a file that was found, unless it has changed since or the lease is lost. */
dk_status copy_store_remove(const struct copy_store *store, struct arena *arena,
                            const struct data_file *file, dk_error *err) DK_NODISCARD;
/* Replaces an object by its first `nkept` bytes and those of the object `added` (may be NULL). */
dk_status copy_store_rewrite(const struct copy_store *store, struct arena *arena,
                             const struct data_file *old, int64_t nkept, const char *added,
                             dk_error *err) DK_NODISCARD;

#endif
