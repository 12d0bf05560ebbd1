/* An HTTP server on the loop, and where dashboards are. The client is a socket of the same thread,
 * which turns the loop until it is answered. */
#include "support/failing.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "node/dashboard.h"

struct world {
    uv_loop_t loop;
    struct memory *memory;
    struct http_server *server;
    bool is_too_large;
    int ntold; /* how often those who follow were told something */
};

static void write_page(void *self, struct text *out)
{
    const struct world *world = self;
    text_puts(out, "page");
    out->failed |= world->is_too_large;
}

static void tell(void *self, struct http_place *place, struct text *out)
{
    struct world *world = self;
    text_printf(out, "<%d>", (int)place->at);
    place->at++;
    place->seen++;
    world->ntold++;
}

static const char document[] = "<html>\n<head>\n<title></title>";
static const struct http_file files[] = {
    {"/files/a.js", "text/javascript", "a file", 6},
    {"/files/a.html", "text/html", document, sizeof(document) - 1}};

static const struct http_page pages[] = {
    {.path = "/", .to = "page"},
    {.path = "/shown", .file = "/files/a.js"},
    {.path = "/shown/all/", .file = "/files/a.html"},
    {.path = "/follow", .type = "text/event-stream", .follow = tell},

    {.path = "/page", .type = "text/plain", .write = write_page}};

static void on_closed(void *self)
{
    ((struct world *)self)->server = NULL;
}

static struct http_options options_of(struct world *world)
{
    return (struct http_options){.host = "127.0.0.1",
                                 .pages = pages,
                                 .npages = sizeof(pages) / sizeof(*pages),
                                 .files = files,
                                 .nfiles = sizeof(files) / sizeof(*files),
                                 .self = world,
                                 .closed = on_closed};
}

static dk_status open_world(struct world *world, struct memory *memory)
{
    *world = (struct world){.memory = memory};
    struct http_options options = options_of(world);
    assert_int_equal(uv_loop_init(&world->loop), 0);
    return http_server_new(&world->loop, memory, &options, &world->server, NULL);
}

static void close_world(struct world *world)
{
    if (world->server)
        http_server_close(world->server);
    uv_run(&world->loop, UV_RUN_DEFAULT);
    assert_null(world->server);
    assert_int_equal(uv_loop_close(&world->loop), 0);
}

static int connect_to(const struct http_server *server)
{
    struct sockaddr_in to;
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(uv_ip4_addr("127.0.0.1", atoi(http_server_address(server)->port), &to), 0);
    assert_int_equal(connect(fd, (struct sockaddr *)&to, sizeof(to)), 0);
    return fd;
}

/* All that comes until the server hangs up. */
static const char *ask(struct world *world, const char *question)
{
    static char answer[65536];
    size_t length = 0;
    int fd = connect_to(world->server);
    assert_int_equal(send(fd, question, strlen(question), MSG_NOSIGNAL), strlen(question));
    for (;;) {
        uv_run(&world->loop, UV_RUN_NOWAIT);
        ssize_t n = recv(fd, answer + length, sizeof(answer) - 1 - length, MSG_DONTWAIT);
        if (n == 0 || (n < 0 && errno != EAGAIN))
            break;
        length += n > 0 ? (size_t)n : 0;
    }
    answer[length] = '\0';
    close(fd);
    return answer;
}

/* Proves that a page is served, what is none is 404, and several questions are answered in turn. */
static void test_pages(void **state)
{
    (void)state;
    struct world world;
    struct memory *memory = memory_new(NULL, 0);
    assert_int_equal(open_world(&world, memory), DK_OK);
    const char *answer = ask(&world, "GET /page HTTP/1.1\r\nHost: x\r\n\r\n"
                                     "GET /none HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
    const char *first = strstr(answer, "HTTP/1.1 200 OK");
    const char *second = strstr(answer, "HTTP/1.1 404 Not Found");
    assert_true(first && second && first < second);
    assert_non_null(strstr(first, "\r\n\r\npage"));
    assert_non_null(strstr(second, "  /page\n"));
    answer = ask(&world, "DELETE /page HTTP/1.1\r\nHost: x\r\n\r\n");
    assert_non_null(strstr(answer, "HTTP/1.1 405"));
    world.is_too_large = true; /* memory runs out while it is written */
    assert_string_equal(ask(&world, "GET /page HTTP/1.1\r\nHost: x\r\n\r\n"), "");
    close_world(&world);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* Proves that files are served, under their own names and others, and that pages lead elsewhere. */
static void test_files(void **state)
{
    (void)state;
    struct world world;
    struct memory *memory = memory_new(NULL, 0);
    assert_int_equal(open_world(&world, memory), DK_OK);
    const char *answer = ask(&world, "GET /files/a.js HTTP/1.0\r\n\r\n");
    assert_non_null(strstr(answer, "Content-Type: text/javascript\r\n"));
    assert_non_null(strstr(answer, "\r\n\r\na file"));
    assert_non_null(strstr(ask(&world, "GET /shown HTTP/1.0\r\n\r\n"), "\r\n\r\na file"));
    answer = ask(&world, "GET /shown/all/a%2Fb%00/c.html?x=/ HTTP/1.0\r\n\r\n");
    /* A name ends where its text does. Newer versions of libmicrohttpd refuse it themselves. */
    assert_true(strstr(answer, "404 Not Found") || strstr(answer, "400 Bad Request"));
    answer = ask(&world, "GET /shown/all/a%2Fb/c.html?x=/ HTTP/1.0\r\n\r\n");
    assert_non_null(strstr(answer, "<head>\n<base href=\"../../../\">\n<title>"));
    assert_non_null(strstr(ask(&world, "GET /shown/all/.html HTTP/1.0\r\n\r\n"), "404 Not"));
    answer = ask(&world, "GET / HTTP/1.0\r\n\r\n");
    assert_non_null(strstr(answer, "302 Found"));
    assert_non_null(strstr(answer, "Location: page\r\n"));
    close_world(&world);
    memory_close(memory);
}

/* Turns the loop until `part` has come; what came is in `answer`. */
static void expect(struct world *world, int fd, char answer[4096], const char *part)
{
    size_t length = strlen(answer);
    while (!strstr(answer, part)) {
        uv_run(&world->loop, UV_RUN_NOWAIT);
        ssize_t n = recv(fd, answer + length, 4095 - length, MSG_DONTWAIT);
        assert_true(n > 0 || (n < 0 && errno == EAGAIN));
        length += n > 0 ? (size_t)n : 0;
        answer[length] = '\0';
    }
}

/* Proves that who follows a page is told something once each time there is news, from where he says
 * he is, and that he is forgotten when he has gone, or the server goes. */
static void test_follow(void **state)
{
    (void)state;
    struct world world;
    char answer[4096] = "";
    const char *question = "GET /follow?after=7 HTTP/1.1\r\nHost: x\r\n\r\n";
    struct memory *memory = memory_new(NULL, 0);
    assert_int_equal(open_world(&world, memory), DK_OK);
    assert_int_equal(http_server_wake(world.server), 0);
    int fd = connect_to(world.server);
    assert_int_equal(send(fd, question, strlen(question), MSG_NOSIGNAL), strlen(question));
    expect(&world, fd, answer, "<7>");
    for (int i = 0; i < 10; i++)
        uv_run(&world.loop, UV_RUN_NOWAIT);
    assert_int_equal(world.ntold, 1);
    assert_int_equal(http_server_wake(world.server), 1);
    expect(&world, fd, answer, "<8>");
    assert_int_equal(world.ntold, 2);
    close(fd);
    while (http_server_wake(world.server)) { /* writing shows that nobody reads */
        world.ntold = 0;
        uv_run(&world.loop, UV_RUN_NOWAIT);
    }
    fd = connect_to(world.server);
    assert_int_equal(send(fd, question, strlen(question), MSG_NOSIGNAL), strlen(question));
    answer[0] = '\0';
    expect(&world, fd, answer, "<7>");
    close_world(&world);
    close(fd);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* Proves that connections that are open and silent do not keep it from closing. */
static void test_close_with_connections(void **state)
{
    (void)state;
    struct world world;
    struct memory *memory = memory_new(NULL, 0);
    assert_int_equal(open_world(&world, memory), DK_OK);
    int fd = connect_to(world.server);
    assert_int_equal(send(fd, "GET /pa", 7, MSG_NOSIGNAL), 7);
    uv_run(&world.loop, UV_RUN_ONCE);
    http_server_close(world.server);
    http_server_close(world.server);
    close_world(&world);
    close(fd);
    memory_close(memory);
}

/* Proves that a dashboard whose port is taken is at another, and says so. */
static void test_port_in_use(void **state)
{
    (void)state;
    struct world world, other;
    char warning[DASHBOARD_LINE_MAX], link[DASHBOARD_LINE_MAX], taken[64];
    struct memory *memory = memory_new(NULL, 0);
    assert_int_equal(open_world(&world, memory), DK_OK);
    other = (struct world){.memory = memory};
    assert_int_equal(uv_loop_init(&other.loop), 0);
    struct http_options options = options_of(&other);
    struct dashboard_place place = {.port =
                                        (uint16_t)atoi(http_server_address(world.server)->port)};
    assert_int_equal(
        dashboard_open(&other.loop, memory, &place, &options, &other.server, warning, NULL), DK_OK);
    snprintf(taken, sizeof(taken), "Port %d is already in use", place.port);
    assert_non_null(strstr(warning, taken));
    dashboard_link(other.server, "/one", link);
    assert_non_null(strstr(link, "/one/status"));
    assert_non_null(strstr(link, http_server_address(other.server)->port));
    assert_null(strstr(link, http_server_address(world.server)->port));
    close_world(&other);
    close_world(&world);
    memory_close(memory);
}

static void check_place(const char *text, const char *host, int port)
{
    struct dashboard_place place;
    dk_error err = {0};
    dk_status status = dashboard_place_parse(text, &place, &err);
    if (!host) {
        assert_int_equal(status, DK_EINVAL);
        assert_non_null(strstr(err.message, text));
        return;
    }
    assert_int_equal(status, DK_OK);
    assert_string_equal(place.host, host);
    assert_int_equal(place.port, port);
}

/* Proves that places are read as Dask reads them. */
static void test_places(void **state)
{
    (void)state;
    check_place("8787", "", 8787);
    check_place(":8787", "", 8787);
    check_place(":0", "", 0);
    check_place("here:8787", "here", 8787);
    check_place("here", "here", 0);
    check_place("[::1]:8787", "::1", 8787);
    check_place("tcp://here:8787", NULL, 0);
    check_place(":8787,:8788", NULL, 0);
    check_place(":99999", NULL, 0);
    check_place("here:there", NULL, 0);
}

static dk_status serve_once(struct memory *memory)
{
    struct world world;
    dk_status status = open_world(&world, memory);
    if (status == DK_OK)
        (void)ask(&world, "GET /page HTTP/1.0\r\n\r\n");
    close_world(&world);
    return status;
}

static void test_out_of_memory(void **state)
{
    (void)state;
    fail_each_allocation(serve_once);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_pages),         cmocka_unit_test(test_files),
        cmocka_unit_test(test_follow),        cmocka_unit_test(test_close_with_connections),
        cmocka_unit_test(test_port_in_use),   cmocka_unit_test(test_places),
        cmocka_unit_test(test_out_of_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
