/* Lists, structs and maps of Arrow files, and decimals that no flat column holds. */
#ifndef IO_IPC_NESTED_H
#define IO_IPC_NESTED_H

#include "column/nested/type.h"
#include "io/ipc/batch.h"

bool ipc_is_nested(const struct ipc_field *field);
/* Errors: DK_ENOTSUP (a format), DK_EPARSE, DK_ENOMEM. */
dk_status ipc_nested_type(struct arena *arena, const struct ipc_field *field,
                          struct nested_type *type, dk_error *err) DK_NODISCARD;

/* A record batch, and what it takes to read the dictionaries before it. */
struct ipc_nested_batch {
    struct ipc_open_batch *batch;
    const struct ipc_contents *contents;
    int32_t ndictionaries;
    struct fs_input input;
    dk_error *err;
};

struct ipc_plan;
struct ipc_column;

/* Some rows of a field as the nested type of `column`, without an annotation.
 * Errors: those of ipc_batch_column() and of nested_cast(), DK_ETYPE. */
dk_status ipc_nested_column(const struct ipc_nested_batch *self, const struct ipc_field *field,
                            const struct ipc_column *column, int64_t first, int64_t nrows,
                            struct column **out) DK_NODISCARD;

/* Names the type of a column if its files have nested values. Files that do not fit the first ones
 * fail when they are read.   Errors: DK_ENOMEM. */
dk_status ipc_choose_nested_type(struct ipc_plan *plan, bool has_wide_times,
                                 struct ipc_column *column, dk_error *err) DK_NODISCARD;

#endif
