/* Python's pickles, read but never run. */
#ifndef WIRE_UNPICKLE_H
#define WIRE_UNPICKLE_H

#include "wire/pickle_tree.h"

/* Reads a pickle (protocols 2 to 5) of None, bool, int, float, str, bytes, bytearray, list, tuple,
 * dict, set and frozenset; tuples become arrays. Texts and bytes stay where they are in `bytes`,
 * all else is in the arena, some 200 times as large as the pickle at most. What a pickle shares is
 * shared.
 *
 * Errors: DK_ENOTSUP (it needs a class or function: `err` names it; a container inside itself),
 * DK_EOVERFLOW (an integer beyond 64 bits), DK_EPARSE (no pickle, or nested deeper than
 * WIRE_DEPTH_MAX), DK_ENOMEM. */
dk_status pickle_unpack(struct arena *arena, struct wire_bytes bytes, struct wire_value *out,
                        dk_error *err) DK_NODISCARD;
/* The same for a part of a pickle that has been read. */
dk_status pickle_unpack_node(struct pickle_tree *tree, struct pickle_node *node,
                             struct wire_value *out, dk_error *err) DK_NODISCARD;
/* The same for a node of the kind PICKLE_PLAIN.   Errors: DK_EOVERFLOW. */
dk_status pickle_unpack_leaf(const struct pickle_node *node, struct wire_value *out,
                             dk_error *err) DK_NODISCARD;
/* Reads the pickle of None, a bool, an int of 64 bits, a float, a str or bytes. For any other it
 * returns false, after a few opcodes. */
bool pickle_unpack_scalar(struct wire_bytes pickle, struct wire_value *out);

/* Finds the payload in the pickle of a dask Task as a scheduler in Python sends it: walks over the
 * opcodes up to the first bytes object. False when there is none, or this is no such pickle. */
bool pickle_find_bytes(struct wire_bytes pickle, struct wire_bytes *out);

/* Finds what an exception says: the last text of its pickle, or of a pickle inside that. Texts
 * with a space come first, as the names of its attributes and frames have none. False when there is
 * none. */
bool pickle_find_last_text(struct wire_bytes pickle, struct wire_bytes *out);

#endif
