/* The lineage of a client's futures: the tasks that it resubmits to a restarted scheduler.
 *
 * The lineage sees the messages of the client's stream in both directions. Like the scheduler, it
 * keeps a task while the client wants its result or while a kept task depends on it.
 *
 * Thread: one at a time. */
#ifndef CORE_LINEAGE_H
#define CORE_LINEAGE_H

#include "core/buffer_table.h"
#include "wire/build.h"

struct lineage {
    struct memory *memory;
    struct keys keys;
    struct vector tasks;   /* of struct lineage_task, by the number of the key */
    struct vector revived; /* of uint32_t: dormant tasks that the last message has named */
    struct vector scratch; /* of char */
    struct buffer_table buffers;
    int64_t next_order;
    uint32_t nfailed;
};

void lineage_init(struct lineage *lineage, struct memory *memory);
/* Leaves an empty lineage. */
void lineage_deinit(struct lineage *lineage);

/* Records a message that the client sends.
 * Errors: DK_ENOMEM, DK_EPARSE (a malformed graph). The lineage is then incomplete, and only
 * lineage_deinit() may follow. */
dk_status lineage_note_sent(struct lineage *lineage, const struct wire_value *message) DK_NODISCARD;
/* Records a message that the client receives.   Errors: as lineage_note_sent(). */
dk_status lineage_note_received(struct lineage *lineage,
                                const struct wire_value *message) DK_NODISCARD;

/* The graph for a restarted scheduler: the wanted keys and all that they depend on. Failed tasks
 * are left out, so that they do not run again; they are *dormant* from then on.
 *
 * Ownership: the message borrows from the lineage until its next change. */
struct wire_value lineage_resubmission(struct lineage *lineage, struct wire_builder *builder);

/* Whether the last sent message has named dormant tasks. lineage_revival() must then precede it. */
static inline bool lineage_has_revived(const struct lineage *lineage)
{
    return lineage->revived.count > 0;
}
/* The graph of those tasks.   Ownership: as lineage_resubmission(). */
struct wire_value lineage_revival(struct lineage *lineage, struct wire_builder *builder);

bool lineage_is_dormant(const struct lineage *lineage, struct wire_bytes key);

#endif
