/* The dictionary of a categorical column is part of a result, and mostly depends on where its
 * partitions end. */
#ifndef FRAME_OPTIMIZE_DICTIONARIES_H
#define FRAME_OPTIMIZE_DICTIONARIES_H

#include "frame/optimize/dag.h"

/* Whether the partitions of a categorical column, however they are cut, together have the
 * dictionary that one partition would have. */
bool dictionary_ignores_partitions(const struct col *col);

/* Whether `col` is categorical, and a filter or a relational operator only takes its values and
 * dictionary from an input. The dictionary then does not depend on which rows are left: also
 * partitions and shards without rows pass theirs on. */
bool passes_dictionary_on(const struct col *col);
/* Whether the values of `col` depend only on the values of its categorical inputs. */
bool ignores_dictionaries(const struct col *col);

/* Whether distinct rows are no more than the entries of a dictionary, which every task holds
 * anyway. */
bool has_one_categorical_key(const struct regroup *regroup);
/* Whether the rows are such distinct ones, or made of nothing else in one partition. */
bool is_made_of_categories(const struct rowset *rows);

#endif
