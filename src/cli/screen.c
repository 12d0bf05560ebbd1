#include "cli/screen.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include "base/write_file.h"

#define ENTER "\x1b[?1049h\x1b[?25l" /* the other screen, without a cursor */
#define LEAVE "\x1b[?25h\x1b[?1049l"

static struct termios before;
static bool has_keys; /* standard input is a terminal, too */

bool screen_is_there(void)
{
    const char *kind = getenv("TERM");
    return isatty(STDOUT_FILENO) && kind && *kind && strcmp(kind, "dumb") != 0;
}

static void ignore_signal(int number)
{
    (void)number; /* that it has come ends the wait for a key */
}

void screen_open(void)
{
    struct sigaction action = {.sa_handler = ignore_signal};
    sigaction(SIGWINCH, &action, NULL);
    has_keys = tcgetattr(STDIN_FILENO, &before) == 0;
    if (has_keys) {
        struct termios raw = before;
        raw.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
        tcsetattr(STDIN_FILENO, TCSAFLUSH, &raw);
    }
    write_all(STDOUT_FILENO, ENTER, strlen(ENTER), "the screen", NULL);
}

void screen_close(void)
{
    write_all(STDOUT_FILENO, LEAVE, strlen(LEAVE), "the screen", NULL);
    if (has_keys)
        tcsetattr(STDIN_FILENO, TCSAFLUSH, &before);
}

int screen_wait(double seconds)
{
    char key = 0;
    struct pollfd input = {.fd = has_keys ? STDIN_FILENO : -1, .events = POLLIN};
    if (poll(&input, 1, (int)(seconds * 1e3)) <= 0)
        return 0;
    if (read(STDIN_FILENO, &key, 1) <= 0)
        has_keys = false; /* nobody types any more */
    return key;
}

/* ---- drawing ---- */

void screen_begin(struct screen *screen, struct memory *memory)
{
    struct winsize size = {0};
    *screen = (struct screen){.width = 80, .height = 24};
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col && size.ws_row) {
        screen->width = size.ws_col;
        screen->height = size.ws_row;
    }
    text_init(&screen->text, memory);
    text_puts(&screen->text, "\x1b[H");
}

dk_status screen_show(struct screen *screen)
{
    text_puts(&screen->text, "\x1b[K\x1b[J");
    dk_status status = text_status(&screen->text);
    if (status == DK_OK)
        write_all(STDOUT_FILENO, screen->text.data, screen->text.length, "the screen", NULL);
    text_deinit(&screen->text);
    return status;
}

static const char *code_of(enum screen_style style)
{
    static const char *const codes[] = {"",         "\x1b[1m",  "\x1b[2m",
                                        "\x1b[32m", "\x1b[33m", "\x1b[31m"};
    return codes[style];
}

/* How many bytes of the text fit into so many columns; `*width` is what they take. */
static size_t cut(const char *text, int room, int *width)
{
    size_t length = strlen(text), at = 0;
    *width = 0;
    while (at < length) {
        size_t nbytes = text_utf8_nbytes(text + at, length - at);
        nbytes = nbytes ? nbytes : 1;
        int wide = (int)text_width(text + at, nbytes);
        if (*width + wide > room)
            break;
        *width += wide;
        at += nbytes;
    }
    return at;
}

void screen_put(struct screen *screen, enum screen_style style, int width, const char *text)
{
    int taken, left = screen->width - screen->at, wanted = width < 0 ? -width : width;
    wanted = wanted < left ? wanted : left;
    if (wanted <= 0 || screen->line >= screen->height)
        return;
    size_t nbytes = cut(text, wanted, &taken);
    text_puts(&screen->text, code_of(style));
    text_repeat(&screen->text, ' ', width < 0 ? (size_t)(wanted - taken) : 0);
    text_append(&screen->text, text, nbytes);
    text_repeat(&screen->text, ' ', width < 0 ? 0 : (size_t)(wanted - taken));
    text_puts(&screen->text, style ? "\x1b[0m" : "");
    screen->at += wanted;
}

void screen_put_lines(struct screen *screen, enum screen_style style, const char *text)
{
    while (*text) {
        int taken;
        size_t nbytes = cut(text, screen->width, &taken), end = nbytes;
        while (text[end] && text[end] != ' ' && end)
            end--;
        nbytes = end ? end : nbytes; /* a word that is longer than a line is cut */
        char *line = strndup(text, nbytes);
        if (line)
            screen_put(screen, style, screen->width, line);
        screen->text.failed |= !line;
        free(line);
        screen_next_line(screen);
        text += nbytes ? nbytes : strlen(text);
        text += *text == ' ';
    }
}

void screen_bar(struct screen *screen, enum screen_style style, int width, double share)
{
    struct text bar;
    int full = share >= 1 ? width : share > 0 ? (int)(share * width + 0.5) : 0;
    text_init(&bar, screen->text.memory);
    for (int i = 0; i < width; i++)
        text_puts(&bar, i < full ? "\u2588" : "\u2591");
    if (text_status(&bar) == DK_OK && bar.data)
        screen_put(screen, style, width, bar.data);
    screen->text.failed |= bar.failed;
    text_deinit(&bar);
}

void screen_next_line(struct screen *screen)
{
    if (screen->line + 1 < screen->height)
        text_puts(&screen->text, "\x1b[K\r\n");
    screen->line++;
    screen->at = 0;
}

int screen_lines_left(const struct screen *screen)
{
    return screen->height - screen->line;
}
