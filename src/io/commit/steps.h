/* The changes that a commit makes to a folder, in a form that can be undone.
 *
 * First every old file is renamed to a hidden name beside it. Then the new files get their names,
 * while the staged ones stay for a retry. So the folder itself tells how far a killed process got:
 * as long as one hidden name is missing, nothing new is there. Bytes for an append in place get a
 * hidden name, too, so that they can be told from those of other programs. */
#ifndef IO_COMMIT_STEPS_H
#define IO_COMMIT_STEPS_H

#include "io/commit/lease.h"
#include "io/fs/fs.h"

enum step_kind {
    STEP_HIDE,
    STEP_ADD,
    STEP_EXTEND, /* appends in place */
    STEP_CREATE  /* on an object store, where STEP_ADD replaces a file */
};

struct commit_step {
    enum step_kind kind;
    const char *path;   /* relative to the folder; absolute, if a link leads out of it */
    const char *staged; /* not needed to undo it */
    int64_t nbytes;     /* that the file has afterwards */
    int64_t old_nbytes; /* of STEP_EXTEND */
    /* Of STEP_ADD, to tell its file from another program's. Unlike an inode number, these survive a
     * copy to another file system, and change when the file is rewritten in place. README.md
     * says what a commit by copies keeps in them. */
    union {
        int64_t mtime_ns;      /* 0: any */
        int64_t tail_checksum; /* of STEP_HIDE on an object store; 0: not known */
    };
    uint32_t checksum; /* of the first and last bytes */
};

struct commit_steps {
    const char *id;                /* in the hidden names */
    const struct lease *lease;     /* under which they are applied */
    const struct commit_step *all; /* sorted by path */
    size_t count;
    bool has_sizes_only; /* to recognize files by, as in journals of version 1 */
    bool clears;         /* folders that become empty go, too */
    bool (*is_member)(const char *name, bool is_folder); /* as of struct commit */
};

/* Sets what recognizes the staged file, which must be on the disk. Returns an errno value. */
int steps_fingerprint(struct commit_step *step);

/* These return 0 or an errno value, and leave the path that it is about in `failed`. ESTALE: the
 * lease is lost, and its next holder undoes the steps. */
int steps_apply(const struct commit_steps *steps, const char *folder, struct fs_path *failed);
/* After any part of steps_apply() or of itself. EEXIST: somebody has put a file where an old one
 * belongs, or has appended to a file behind the bytes of a step. */
int steps_undo(const struct commit_steps *steps, const char *folder, struct fs_path *failed);
/* Removes the old files, after which there is no way back. */
void steps_finish(const struct commit_steps *steps, const char *folder);

/* ---- how far steps_apply() has come ---- */

/* Where step `i` hides the file `path`. Returns `out->text`. */
const char *steps_hidden_name(const struct commit_steps *steps, size_t i, const char *path,
                              struct fs_path *out);
/* The reverse, for users; `path` itself if it is no hidden file. */
const char *steps_shown_name(const char *path, struct fs_path *out);
bool steps_have_hidden_all(const struct commit_steps *steps, const char *folder);
/* Whether step `i` may have put its file, or any of its bytes, there. */
bool steps_have_added(const struct commit_steps *steps, size_t i, const char *folder);

/* ---- single files ---- */

/* Gives a staged file the name `path` in one atomic operation, also on another file system. The
 * staged name stays where there are hard links. */
int steps_publish(const char *id, const char *staged, const char *path, bool replaces);
/* Makes the names of `path` and of the folders above it durable, up to `folder`. */
int steps_sync_names(const char *folder, const char *path);

#endif
