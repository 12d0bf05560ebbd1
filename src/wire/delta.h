/* Delta encoding of whole messages, for workers on different hosts. Most of what they send is
 * 8-byte integers whose high bytes repeat: keys, row positions, timestamps and string offsets.
 *
 *     number of frames | length of each | for each frame: its groups, then its remaining bytes
 *
 * A group is eight words: a byte with a width, then each word's difference from the last word of
 * the previous group, zigzag-encoded in that many bytes. All numbers are little-endian, and seven
 * bytes of padding at the end let both sides move whole words. */
#ifndef WIRE_DELTA_H
#define WIRE_DELTA_H

#include "wire/framing.h"

/* Whether the frames are large, and a sample of them shrinks by an eighth. */
bool delta_pays(const struct wire_bytes *frames, size_t nframes);
size_t delta_nbytes(const struct wire_bytes *frames, size_t nframes);
/* `to` has room for delta_nbytes(). False: the frames have changed since, and do not fit. */
bool delta_encode(const struct wire_bytes *frames, size_t nframes, char *to, size_t nbytes);
/* `*out` is the caller's.   Errors: DK_EPARSE (also beyond the limits), DK_ENOMEM. */
dk_status delta_decode(struct memory *memory, struct wire_bytes bytes, struct frame_limits limits,
                       struct frames *out) DK_NODISCARD;

#endif
