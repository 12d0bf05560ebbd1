/* Writing tables to files. */
#include <cdask/frame.h>

#include "column/table.h"

dk_status dk_table_to_csv(const dk_table *table, const char *path, const dk_to_csv_options *options,
                          dk_error *err)
{
    static const dk_to_csv_options defaults;
    options = options ? options : &defaults;
    const dk_file_options file = {.format = "csv",
                                  .compression = "none",
                                  .no_index = options->no_index,
                                  .sep = options->sep,
                                  .no_header = options->no_header,
                                  .na_rep = options->na_rep};
    union {
        const dk_table *given;
        dk_table *counted; /* writing changes nothing but its reference count */
    } rows = {table};
    return dk_table_to_file(rows.counted, path, &file, err);
}
