/* Fencing for a mount without renames, where a writer removes and creates files by their names.
 *
 * It reaches them through a folder of its own, as FOLDER/LOCK/GATE/../../NAME, and the next holder
 * of the lease removes that folder. So the operation of a writer that has stalled after checking
 * its lease finds no file. Functions return 0 or an errno value. */
#ifndef IO_COMMIT_GATE_H
#define IO_COMMIT_GATE_H

#include "io/fs/fs.h"

/* Makes a gate in the lock of `folder`. It counts if the lease is still held afterwards. */
int gate_open(const char *folder, struct fs_path *gate);
int gate_close(const char *gate);
/* The absolute `path` by way of the gate. Neither has links. Returns `out->text`. */
const char *gate_path(const char *gate, const char *path, struct fs_path *out);

#endif
