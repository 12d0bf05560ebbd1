/* The TLS relay of the HTTP server passes bytes both ways, and drops clients that stall. */
#include "support/failing.h"

#include <errno.h>
#include <netinet/in.h>
#include <signal.h>
#include <sys/socket.h>

#include <openssl/ssl.h>

#include "base/error.h"
#include "certificates.h"
#include "node/https.h"
#include "node/listening.h"

#define LARGE_NBYTES ((size_t)3 << 20)

static struct certificates files;

struct fixture {
    uv_loop_t loop;
    struct https *https;
    struct sockaddr_in address;
    int plaintext; /* of the last connection; -1: none */
    bool is_closed;
};

static void on_accepted(void *self, int fd)
{
    ((struct fixture *)self)->plaintext = fd;
}

static void on_closed(void *self)
{
    ((struct fixture *)self)->is_closed = true;
}

static dk_status open_relay(struct fixture *f, struct memory *memory, unsigned stall_s)
{
    const struct https_options options = {.files = &(struct tls_files){.cert_file = files.node},
                                          .max_connections = 1,
                                          .stall_s = stall_s,
                                          .unread_nbytes = 4096,
                                          .self = f,
                                          .accepted = on_accepted,
                                          .closed = on_closed};
    struct node_address address;
    socklen_t nbytes = sizeof(f->address);
    int fd;
    *f = (struct fixture){.plaintext = -1};
    DK_TRY(https_new(&f->loop, memory, &options, &f->https, NULL));
    assert_int_equal(uv_loop_init(&f->loop), 0);
    assert_int_equal(
        listening_open(&f->loop, &(struct listening){.host = "127.0.0.1"}, &fd, &address, NULL),
        DK_OK);
    assert_int_equal(getsockname(fd, (struct sockaddr *)&f->address, &nbytes), 0);
    assert_int_equal(https_listen(f->https, fd), 0);
    return DK_OK;
}

static void close_relay(struct fixture *f)
{
    https_close(f->https);
    uv_run(&f->loop, UV_RUN_DEFAULT);
    assert_true(f->is_closed);
    assert_int_equal(uv_loop_close(&f->loop), 0);
    if (f->plaintext >= 0)
        close(f->plaintext);
}

/* The relay has accepted or refused the connection when this returns. */
static SSL *connect_client(struct fixture *f)
{
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    SSL *ssl = SSL_new(context);
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    SSL_CTX_free(context);
    assert_int_equal(connect(fd, (struct sockaddr *)&f->address, sizeof(f->address)), 0);
    BIO_socket_nbio(fd, 1);
    BIO *socket = BIO_new_socket(fd, BIO_CLOSE);
    SSL_set_bio(ssl, socket, socket);
    SSL_set_connect_state(ssl);
    uv_run(&f->loop, UV_RUN_ONCE);
    return ssl;
}

static void shake_hands(struct fixture *f, SSL *client)
{
    for (int result; (result = SSL_do_handshake(client)) != 1;) {
        assert_int_equal(SSL_get_error(client, result), SSL_ERROR_WANT_READ);
        uv_run(&f->loop, UV_RUN_NOWAIT);
    }
}

static size_t at_least_0(ssize_t nbytes)
{
    return nbytes > 0 ? (size_t)nbytes : 0;
}

/* Proves that more bytes than all buffers hold arrive in both directions at once, and that the
 * client gets the last ones although the server has closed its side. */
static void test_relay(void **state)
{
    static char sent[LARGE_NBYTES], request[LARGE_NBYTES], response[LARGE_NBYTES + 1];
    size_t nasked = 0, nheard = 0, nanswered = 0, nread = 0;
    struct fixture f;
    struct memory *memory = memory_new(NULL, 0);
    (void)state;
    for (size_t i = 0; i < LARGE_NBYTES; i++)
        sent[i] = (char)(i * 31 >> 8);
    assert_int_equal(open_relay(&f, memory, 600), DK_OK);
    SSL *client = connect_client(&f);
    shake_hands(&f, client);
    while (!(SSL_get_shutdown(client) & SSL_RECEIVED_SHUTDOWN)) {
        if (nasked < LARGE_NBYTES)
            nasked += at_least_0(SSL_write(client, sent + nasked, 8192));
        if (f.plaintext >= 0) {
            nheard += at_least_0(read(f.plaintext, request + nheard, LARGE_NBYTES - nheard));
            nanswered += at_least_0(write(f.plaintext, request + nanswered, nheard - nanswered));
        }
        if (f.plaintext >= 0 && nanswered == LARGE_NBYTES) {
            close(f.plaintext);
            f.plaintext = -1;
        }
        uv_run(&f.loop, UV_RUN_NOWAIT);
        nread += at_least_0(SSL_read(client, response + nread, (int)(sizeof(response) - nread)));
    }
    assert_int_equal(nread, LARGE_NBYTES);
    assert_memory_equal(response, sent, LARGE_NBYTES);
    SSL_free(client);
    close_relay(&f);
    assert_int_equal(memory_use(memory).current, 0);
    memory_close(memory);
}

/* Sends until the relay has hung up; calls `meanwhile` whenever nothing more fits. */
static void send_until_dropped(struct fixture *f, void (*meanwhile)(struct fixture *f))
{
    static const char block[65536];
    int fd = f->plaintext;
    f->plaintext = -1;
    while (write(fd, block, sizeof(block)) > 0 || errno == EAGAIN)
        meanwhile(f);
    close(fd);
}

static void run_loop(struct fixture *f)
{
    uv_run(&f->loop, UV_RUN_NOWAIT);
}

static void connect_another(struct fixture *f)
{
    SSL_free(connect_client(f));
    if (f->plaintext >= 0)
        close(f->plaintext);
    f->plaintext = -1;
}

/* Proves that a client that reads nothing goes when its time is up, or when another needs room. */
static void test_stalled_client(void **state)
{
    (void)state;
    for (int is_crowded = 0; is_crowded < 2; is_crowded++) {
        struct fixture f;
        struct memory *memory = memory_new(NULL, 0);
        assert_int_equal(open_relay(&f, memory, is_crowded ? 600 : 0), DK_OK);
        SSL *client = connect_client(&f);
        shake_hands(&f, client);
        send_until_dropped(&f, is_crowded ? connect_another : run_loop);
        SSL_free(client);
        close_relay(&f);
        memory_close(memory);
    }
}

static dk_status accept_one(struct memory *memory)
{
    struct fixture f;
    DK_TRY(open_relay(&f, memory, 600));
    SSL_free(connect_client(&f));
    close_relay(&f);
    return DK_OK;
}

static void test_out_of_memory(void **state)
{
    (void)state;
    fail_each_allocation(accept_one);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_relay),
                                       cmocka_unit_test(test_stalled_client),
                                       cmocka_unit_test(test_out_of_memory)};
    signal(SIGPIPE, SIG_IGN);
    certificates_make(&files);
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    certificates_remove(&files);
    return failed;
}
