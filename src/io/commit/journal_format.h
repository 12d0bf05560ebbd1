/* A journal as bytes. README.md lists the versions. */
#ifndef IO_COMMIT_JOURNAL_FORMAT_H
#define IO_COMMIT_JOURNAL_FORMAT_H

#include "base/arena.h"
#include "base/writer.h"
#include "io/commit/holder.h"
#include "io/commit/steps.h"

struct journal {
    struct commit_steps steps;
    struct commit_step *all; /* of `steps`, if it was decoded */
    uint64_t inode;          /* of the folder: a copy of it has another */
    bool is_committed;
    /* Version 3, in which steps name their staged files, relative to the folder: */
    bool has_copies;
    int64_t receipt; /* as of struct commit */
    /* On an object store, where the journal is the lease, too: */
    struct holder holder;
    uint64_t context; /* of the holder; 0: it has given up */
    uint64_t attempt; /* random */
    uint64_t nrenewals;
};

/* The size of a journal of version 3 without steps. */
#define JOURNAL_EMPTY_NBYTES 103

void journal_encode(const struct journal *journal, struct writer *out);
/* Encodes the members from `receipt` on again, in the bytes of a journal of version 3. */
void journal_encode_holder(const struct journal *journal, struct writer *bytes);
/* Reads a journal from any bytes, which it points into.   Errors: DK_EPARSE, DK_ENOMEM. */
dk_status journal_decode(struct arena *arena, const char *bytes, size_t nbytes,
                         struct journal *out) DK_NODISCARD;

#endif
