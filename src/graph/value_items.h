/* Lists and maps whose items are made one by one, as decoders make them. */
#ifndef GRAPH_VALUE_ITEMS_H
#define GRAPH_VALUE_ITEMS_H

#include "base/error.h"
#include "graph/value.h"

/* `make` is called for each index in order, until it fails. A map has keys and values in turn. */
struct item_source {
    dk_status (*make)(void *self, size_t index, dk_value *out);
    void *self;
    size_t count;
};

/* Makes a list or a map. It is inline so that `make` can be called directly.
 * Errors: those of `make` and of value_map(), DK_ENOMEM. */
static inline dk_status value_collect(struct memory *memory, dk_kind kind,
                                      struct item_source source, dk_value *out, dk_error *err)
{
    dk_value *items = memory_alloc(memory, source.count * sizeof(*items));
    if (!items)
        return error_nomem(err);
    dk_status status = DK_OK;
    size_t nmade = 0;
    while (nmade < source.count && status == DK_OK) {
        status = source.make(source.self, nmade, &items[nmade]);
        if (status == DK_OK)
            nmade++;
    }
    if (status == DK_OK)
        status = kind == DK_KIND_MAP ? value_map(memory, items, nmade, out)
                                     : value_list(memory, items, nmade, out);
    else
        values_unref(items, nmade);
    memory_free(memory, items, source.count * sizeof(*items));
    return status == DK_ENOMEM && nmade == source.count ? error_nomem(err) : status;
}

#endif
