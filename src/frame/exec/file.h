/* One of the files that a pass reads: the tasks of its partitions carry it and none of the others.
 */
#ifndef FRAME_EXEC_FILE_H
#define FRAME_EXEC_FILE_H

#include "frame/exec/shared.h"
#include "graph/context.h"
#include "io/source.h"

struct frame_file {
    struct shared shared;
    struct memory *memory;
    struct source *source; /* of that file alone */
};

extern const dk_object_type file_object;

/* File `number` of `source` as an object.   Errors: DK_ENOMEM. */
dk_status file_value(struct memory *memory, struct source *source, int32_t number,
                     dk_value *out) DK_NODISCARD;
/* The source of a value that is such an object; NULL: it is none. */
static inline const struct source *file_of(dk_value value)
{
    const struct frame_file *file = dk_value_as_object(value, &file_object);
    return file ? file->source : NULL;
}

#endif
