/* The names under which Parquet and Arrow files store index levels, which are their last columns.
 * As in pyarrow, a level whose name is taken is stored like an unnamed one, and pandas' metadata
 * keeps its name. Earlier releases stored it under the taken name, so readers rename it, too. */
#ifndef IO_INDEX_NAMES_H
#define IO_INDEX_NAMES_H

#include "base/arena.h"
#include "column/kernels/strings/words.h"

struct stored_names {
    const char **all;
    int32_t count;
    struct word hive_entry; /* the value of HIVE_ENTRY_KEY, if there is one: keys take names, too */
};

/* New strings live in `arena`.   Errors: DK_ENOMEM. */

/* Replaces those of the last `nlevels` names that are taken. */
dk_status index_names_choose(struct arena *arena, struct stored_names names,
                             int32_t nlevels) DK_NODISCARD;
/* The same for the levels that `*pandas` lists, which is replaced by metadata with the new names.
 * The names count only if `*pandas` has changed. Names that are new already change it, too. */
dk_status index_names_repair(struct arena *arena, struct stored_names names,
                             struct word *pandas) DK_NODISCARD;

bool index_name_is_generated(const char *name);

/* NULL for the names under which pandas and Dask store an index without one. */
const char *index_name_shown(const char *stored);

#endif
