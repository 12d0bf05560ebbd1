/* An HTTP server that fails to start closes its socket exactly once. */
#include "support/failing.h"

#include <errno.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "node/http.h"

static int nclosed_twice;

/* Takes the place of the C library's. */
int close(int fd)
{
    int result = (int)syscall(SYS_close, fd);
    nclosed_twice += result != 0 && errno == EBADF;
    return result;
}

static int lowest_free_descriptor(void)
{
    int fd = dup(STDERR_FILENO);
    close(fd);
    return fd;
}

/* Proves it for a file that is no certificate. */
static void test_bad_certificate(void **state)
{
    (void)state;
    uv_loop_t loop;
    struct http_server *server = NULL;
    struct http_options options = {.host = "127.0.0.1",
                                   .tls = &(struct tls_files){.cert_file = "/proc/version"}};
    dk_error err;
    struct memory *memory = memory_new(NULL, 0);
    assert_int_equal(uv_loop_init(&loop), 0);
    int first_free = lowest_free_descriptor();
    assert_int_equal(http_server_new(&loop, memory, &options, &server, &err), DK_EINVAL);
    assert_string_equal(err.message,
                        "/proc/version: cannot serve HTTPS with this certificate and key");
    assert_int_equal(nclosed_twice, 0);
    assert_int_equal(lowest_free_descriptor(), first_free);
    assert_int_equal(uv_loop_close(&loop), 0);
    memory_close(memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_bad_certificate)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
