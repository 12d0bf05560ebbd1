/* The functions of cairo that we call. The library is loaded when a PNG is drawn: linked, it and
 * the twenty that it needs would be loaded by every program of ours, which takes some 10 ms. So no
 * build needs it, either. Its functions have been the same since version 1.2. */
#ifndef PLOT_CAIRO_H
#define PLOT_CAIRO_H

#include <cdask/status.h>

typedef struct _cairo cairo_t;
typedef struct _cairo_surface cairo_surface_t;

typedef struct cairo_text_extents {
    double x_bearing, y_bearing, width, height, x_advance, y_advance;
} cairo_text_extents_t;

/* Gets a part of a file; returns 0, or an error of cairo's. */
typedef int (*cairo_write_func_t)(void *closure, const unsigned char *data, unsigned int length);

#define CAIRO_FORMAT_RGB24     1
#define CAIRO_LINE_CAP_ROUND   1
#define CAIRO_LINE_JOIN_ROUND  1
#define CAIRO_STATUS_NO_MEMORY 1

/* result, name behind "cairo_", parameters */
#define CAIRO_LIST(X)                                                                              \
    X(cairo_surface_t *, image_surface_create, (int format, int width, int height))                \
    X(void, surface_destroy, (cairo_surface_t *))                                                  \
    X(int, surface_write_to_png_stream, (cairo_surface_t *, cairo_write_func_t, void *closure))    \
    X(const char *, status_to_string, (int status))                                                \
    X(cairo_t *, create, (cairo_surface_t *))                                                      \
    X(void, destroy, (cairo_t *))                                                                  \
    X(int, status, (cairo_t *))                                                                    \
    X(void, set_source_rgb, (cairo_t *, double red, double green, double blue))                    \
    X(void, set_line_width, (cairo_t *, double width))                                             \
    X(void, set_line_cap, (cairo_t *, int cap))                                                    \
    X(void, set_line_join, (cairo_t *, int join))                                                  \
    X(void, move_to, (cairo_t *, double x, double y))                                              \
    X(void, line_to, (cairo_t *, double x, double y))                                              \
    X(void, arc, (cairo_t *, double x, double y, double radius, double from, double to))           \
    X(void, stroke, (cairo_t *))                                                                   \
    X(void, fill, (cairo_t *))                                                                     \
    X(void, paint, (cairo_t *))                                                                    \
    X(void, select_font_face, (cairo_t *, const char *family, int slant, int weight))              \
    X(void, set_font_size, (cairo_t *, double size))                                               \
    X(void, text_extents, (cairo_t *, const char *text, cairo_text_extents_t *out))                \
    X(void, show_text, (cairo_t *, const char *text))

struct cairo {
#define CAIRO_MEMBER(result, name, parameters) result(*name) parameters;
    CAIRO_LIST(CAIRO_MEMBER)
#undef CAIRO_MEMBER
};

/* Loads the library, which stays loaded.   Errors: DK_ENOTSUP (it is not installed). */
dk_status cairo_load(struct cairo *cairo, dk_error *err) DK_NODISCARD;

#endif
