/* Tables as pictures: in a file, or in the terminal. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/error.h"
#include "base/plain.h"
#include "base/write_file.h"
#include "column/table.h"
#include "plot/picture.h"
#include "plot/terminal.h"

#define SIDE_MIN 100 /* pixels */
#define SIDE_MAX 20000
#define LINE_MIN 20 /* characters, and a quarter of it lines */
#define LINE_MAX 1000

static bool is_between(int32_t value, int32_t least, int32_t most)
{
    return value == 0 || (value >= least && value <= most);
}

static dk_status draw_file(const struct chart *chart, const char *path, struct text *text,
                           dk_error *err)
{
    const dk_plot_options *options = chart->options;
    int32_t width = options->width ? options->width : 1000;
    int32_t height = options->height ? options->height : 500;
    struct picture_request request = {chart, width, height};
    DK_TRY(plain_ends_with(path, strlen(path), ".png")
               ? canvas_png(width, height, picture_draw, &request, text, err)
               : canvas_svg(width, height, picture_draw, &request, text, err));
    return write_file(path, text->data, text->length, err);
}

static int32_t terminal_width(void)
{
    struct winsize size;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col >= LINE_MIN)
        return size.ws_col < LINE_MAX ? size.ws_col : LINE_MAX;
    return 80;
}

static dk_status draw_on_terminal(const struct chart *chart, struct text *text, dk_error *err)
{
    const dk_plot_options *options = chart->options;
    bool colors = isatty(STDOUT_FILENO) && !getenv("NO_COLOR");
    if (terminal_draw(chart, options->width ? options->width : terminal_width(),
                      options->height ? options->height : 20, colors, text) != DK_OK)
        return error_nomem(err);
    if (fwrite(text->data, 1, text->length, stdout) == text->length && fflush(stdout) == 0)
        return DK_OK;
    return error_set(err, DK_EIO, "stdout: %s", plain_strerror(errno));
}

static dk_status check(const char *path, const dk_plot_options *options, dk_error *err)
{
    if (path && !plain_ends_with(path, strlen(path), ".svg") &&
        !plain_ends_with(path, strlen(path), ".png"))
        return error_set(err, DK_EINVAL, "%s: a picture's name must end in .svg or .png", path);
    int32_t least = path ? SIDE_MIN : LINE_MIN, most = path ? SIDE_MAX : LINE_MAX;
    if (!is_between(options->width, least, most) ||
        !is_between(options->height, path ? least : least / 4, most))
        return error_set(err, DK_EINVAL,
                         path ? "a picture has %d to %d pixels a side, not %d x %d"
                              : "a picture in the terminal has %d to %d characters a line, and at "
                                "least 5 lines, not %d x %d",
                         least, most, options->width, options->height);
    return DK_OK;
}

dk_status dk_table_plot(const dk_table *table, const char *path, const dk_plot_options *options,
                        dk_error *err)
{
    static const dk_plot_options defaults = {0};
    struct chart chart;
    struct text text;
    options = options ? options : &defaults;
    DK_TRY(check(path, options, err));
    DK_TRY(chart_init(&chart, table, options, err));
    text_init(&text, table->memory);
    dk_status status =
        path ? draw_file(&chart, path, &text, err) : draw_on_terminal(&chart, &text, err);
    text_deinit(&text);
    chart_deinit(&chart);
    return status;
}
