#include "node/page_report.h"

#include <string.h>

#include "node/page_files.h"

#define FOLDER "/page/"

/* Nothing is loaded, and nothing but what the file brings is run. */
#define POLICY                                                                                     \
    "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; script-src "       \
    "'unsafe-inline' data:; style-src 'unsafe-inline'; img-src data:\">\n"

static const struct http_file *find_file(const char *name)
{
    for (size_t i = 0; i < page_nfiles; i++)
        if (strcmp(page_files[i].path + strlen(FOLDER), name) == 0)
            return &page_files[i];
    return NULL;
}

/* Modules name each other by files; in the report they have names of their own. */
static void put_module(struct text *out, const struct http_file *file)
{
    static const char from[] = "from \"./", to[] = "from \"page/";
    struct text module;
    const char *data = file->data, *end = data + file->nbytes;
    text_init(&module, out->memory);
    while (data < end) {
        const char *next = memmem(data, (size_t)(end - data), from, strlen(from));
        text_append(&module, data, (size_t)((next ? next : end) - data));
        if (next)
            text_puts(&module, to);
        data = next ? next + strlen(from) : end;
    }
    text_printf(out, "\"page/%s\":\"data:text/javascript;base64,", file->path + strlen(FOLDER));
    text_put_base64(out, module.data, module.length);
    text_putc(out, '"');
    out->failed |= module.failed;
    text_deinit(&module);
}

static void put_policy(struct text *out, const struct text *recorded)
{
    (void)recorded;
    text_puts(out, "<meta charset=\"utf-8\">\n" POLICY);
}

static void put_style(struct text *out, const struct text *recorded)
{
    const struct http_file *style = find_file("style.css");
    (void)recorded;
    text_puts(out, "<style>\n");
    text_append(out, style->data, style->nbytes);
    text_puts(out, "</style>");
}

static void put_icon(struct text *out, const struct text *recorded)
{
    const struct http_file *icon = find_file("icon.svg");
    (void)recorded;
    text_puts(out, "\"data:image/svg+xml;base64,");
    text_put_base64(out, icon->data, icon->nbytes);
    text_putc(out, '"');
}

/* No text ends the element that it is in: "<" stands in strings only, and has another form there.
 */
static void put_recorded(struct text *out, const struct text *recorded)
{
    text_puts(out, "<script type=\"application/json\" id=\"recorded\">");
    for (const char *at = recorded->data, *end = at + recorded->length; at < end;) {
        const char *next = memchr(at, '<', (size_t)(end - at));
        text_append(out, at, (size_t)((next ? next : end) - at));
        if (next)
            text_puts(out, "\\u003c");
        at = next ? next + 1 : end;
    }
    text_puts(out, "</script>\n");
    out->failed |= recorded->failed;
}

static void put_scripts(struct text *out, const struct text *recorded)
{
    const char *separator = "";
    text_puts(out, "<script type=\"importmap\">{\"imports\":{");
    for (size_t i = 0; i < page_nfiles; i++) {
        if (!strstr(page_files[i].type, "javascript"))
            continue;
        text_puts(out, separator);
        put_module(out, &page_files[i]);
        separator = ",";
    }
    text_puts(out, "}}</script>\n");
    put_recorded(out, recorded);
    text_puts(out, "<script type=\"module\">import \"page/main.js\";</script>");
}

/* What the document loads, and what stands there instead. */
static const struct {
    const char *text;
    void (*put)(struct text *out, const struct text *recorded);
} replaced[] = {
    {"<meta charset=\"utf-8\">\n", put_policy},
    {"<link rel=\"stylesheet\" href=\"page/style.css\">", put_style},
    {"<script type=\"module\" src=\"page/main.js\"></script>", put_scripts},
    {"\"page/icon.svg\"", put_icon},
};

void page_write_report(const struct text *recorded, struct text *out)
{
    const struct http_file *document = find_file("index.html");
    const char *at = document->data, *end = at + document->nbytes;
    while (at < end) {
        size_t i = 0, count = sizeof(replaced) / sizeof(*replaced);
        while (i < count && ((size_t)(end - at) < strlen(replaced[i].text) ||
                             memcmp(at, replaced[i].text, strlen(replaced[i].text)) != 0))
            i++;
        if (i < count) {
            replaced[i].put(out, recorded);
            at += strlen(replaced[i].text);
        } else {
            text_putc(out, *at++);
        }
    }
}
