/* A result as a picture, in one call. */
#include <cdask/plot.h>

#include "api/remarks.h"

dk_status dk_plot(dk_frame frame, const char *path, const dk_plot_options *options)
{
    dk_error err = {0};
    dk_compute_options compute = {.error = &err};
    dk_table *table = NULL;
    dk_status status = dk_compute(frame, &compute, &table);
    if (status == DK_OK) {
        status = dk_table_plot(table, path, options, &err);
        dk_table_unref(table);
    }
    remarks_print(frame.dk, status, &err);
    return status;
}
