/* Results that were kept as a source of rows: a persisted frame is one. */
#ifndef FRAME_PERSISTED_H
#define FRAME_PERSISTED_H

#include "frame/expr/numbering.h"
#include "io/source.h"

/* `results` is a list: a table for each partition, or what stands for it on a cluster. `number`
 * tells kept rows apart. Takes the results and the divisions (NULL: not known), also on failure.
 * NULL: out of memory. */
struct source *persisted_source(struct memory *memory, dk_value results, uint64_t number,
                                dk_table *divisions) DK_NODISCARD;
/* Sets the estimate for results that are on a cluster, before the source is shared. */
void persisted_expect_rows(struct source *source, int64_t nrows, bool is_guess);
/* These take any source. */
bool source_is_persisted(const struct source *source);
bool persisted_rows_are_guessed(const struct source *source);
/* Records index_only_counts_rows() for results that are on a cluster, before the source is shared.
 */
void persisted_expect_row_numbers(struct source *source, bool counts_rows);
/* Takes any source. */
bool persisted_index_counts_rows(const struct source *source);
/* Records index_is_known_positional() and versions_list() of the frame that was persisted, before
 * the source is shared. Takes `versions`. */
void persisted_set_provenance(struct source *source, bool index_is_positional,
                              struct text versions);
/* These take any source. NULL: there are no versions. */
bool persisted_index_is_positional(const struct source *source);
const char *persisted_versions(const struct source *source);
/* Records numbering_of_results(), before the source is shared. */
void persisted_set_numbering(struct source *source, struct numbering numbering);
/* Takes any source. */
struct numbering persisted_numbering(const struct source *source);
/* Records all files that the rows were read from, each path with its zero, before the source is
 * shared. Takes `paths`. */
void persisted_set_files(struct source *source, struct text paths);
/* Takes any source. NULL: they are not known. */
const struct text *persisted_files(const struct source *source);
/* Records that no row is outside the divisions, before the source is shared. */
void persisted_trust_divisions(struct source *source);
/* Takes any source. */
bool persisted_may_exceed_divisions(const struct source *source);

/* How partitions may change when a cluster computes them again (plan/variation.h). */
enum variation {
    VARIES_NEVER,
    VARIES_SEPARATELY, /* no call of a user's function reaches two of them */
    VARIES_TOGETHER
};

/* Before the source is shared. Without it, the partitions vary together. */
void persisted_expect_variation(struct source *source, enum variation variation);
/* Takes any source. */
enum variation persisted_variation(const struct source *source);

#endif
