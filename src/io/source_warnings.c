#include "io/source_warnings.h"

#include "io/json/plan.h"

dk_status source_set_warnings(struct source *source, dk_warnings warnings)
{
    if (source->type != &csv_files && source->type != &json_files)
        return DK_OK;
    struct csv_source *files = source->type == &csv_files ? (struct csv_source *)source
                                                          : ((struct json_source *)source)->files;
    dk_warnings *kept = arena_alloc(&files->arena, sizeof(*kept));
    if (!kept)
        return DK_ENOMEM;
    *kept = warnings;
    files->warnings = kept;
    return DK_OK;
}
