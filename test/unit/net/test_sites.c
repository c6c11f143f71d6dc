/* Which connections are compressed, and what invalid compressed bytes cause. test_net_sites runs
 * all cases of test_net.c between sites. */
#include "gcomm/wire/compress.h"
#include "gcomm/wire/hello.h"
#include "test/unit/net/fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#define PAYLOAD_BYTES ((size_t)4 << 20)

static void get_stats(struct node *n, void *arg)
{
    ls_net_get_stats(n->net, arg);
}

static struct ls_net_stats stats_of(struct node *n)
{
    struct ls_net_stats s;

    node_call(n, get_stats, &s);
    return s;
}

static bool has_both(const struct peer_seen *s)
{
    return s->entry_bytes == PAYLOAD_BYTES && s->chunk_bytes == PAYLOAD_BYTES;
}

struct bulk {
    const struct node *to;
    struct ls_piece piece;
};

static void bulk_done(void *arg, enum ls_rc rc)
{
}

static void send_bulk(struct node *n, void *arg)
{
    const struct bulk *b = arg;
    struct ls_sub_id sub = {.origin = n->id, .incarnation = 1, .id = 1};

    assert_int_equal(ls_net_send_bulk(n->net, &b->to->id, &sub, &b->piece, 1, 7, bulk_done, NULL),
                     LS_OK);
}

/* The bytes that arrive for digits on the main and the bulk connection, in percent. */
static uint64_t percent_on_wire(const char *from_site, const char *to_site, bool plain)
{
    struct node *a = node_start(
        &(struct node_options){.id = 1, .incarnation = 1, .site = from_site, .plain = plain});
    struct node *b = node_start(&(struct node_options){.id = 2, .incarnation = 1, .site = to_site});
    uint8_t *data = malloc(PAYLOAD_BYTES);
    unsigned seed = 1;

    for (size_t i = 0; i < PAYLOAD_BYTES; i++) {
        data[i] = (uint8_t)('0' + rand_r(&seed) % 10);
    }
    struct ls_entry e = {.index = 1,
                         .term = 1,
                         .type = LS_ENTRY_WRITESET,
                         .size = PAYLOAD_BYTES,
                         .payload = data,
                         .payload_hash = ls_hash64(data, PAYLOAD_BYTES)};
    node_know(a, b);
    assert_true(node_wait(a, b, seen_up));
    assert_int_equal(node_send(a, b, &(struct ls_msg){.type = LS_MSG_APPEND},
                               &(struct ls_net_payload){.entries = &e, .entry_count = 1}),
                     LS_OK);
    node_call(a, send_bulk, &(struct bulk){.to = b, .piece = {data, PAYLOAD_BYTES}});
    assert_true(node_wait(b, a, has_both));
    assert_int_equal(node_seen(b, a).downs, 0);
    uint64_t percent = stats_of(b).received_bytes * 100 / (2 * PAYLOAD_BYTES);
    assert_int_equal(stats_of(a).compression_input_bytes > 2 * PAYLOAD_BYTES, percent < 100);
    node_stop(a);
    node_stop(b);
    free(data);
    return percent;
}

static void test_only_between_sites(void **state)
{
    assert_in_range(percent_on_wire("a", "b", false), 40, 55);
    assert_in_range(percent_on_wire("", "b", false), 40, 55);
    assert_int_equal(percent_on_wire("a", "a", false), 100);
    assert_int_equal(percent_on_wire("a", "b", true), 100);
}

static void send_all(int fd, const void *data, size_t size)
{
    assert_int_equal(send(fd, data, size, MSG_NOSIGNAL), size);
}

/* A peer of another site, whose connection is up. It has the larger UUID. */
static int connect_as_peer(struct node *n, uint32_t version)
{
    static uint8_t frame[LS_FRAME_HEADER_SIZE + LS_FRAME_HELLO_MAX];
    struct ls_hello h = {.version_min = LS_WIRE_VERSION_MIN,
                         .version_max = version,
                         .cluster = "test",
                         .id = {{200}},
                         .incarnation = 1,
                         .instance = 1,
                         .name = "raw",
                         .site = "far",
                         .purpose = LS_HELLO_MAIN};
    int fd = raw_connect(n->port);

    log_reset();
    send_all(fd, frame, ls_hello_encode(&h, frame, sizeof(frame)));
    assert_true(log_wait("connection established", 1));
    return fd;
}

static void announce_compression(int fd)
{
    uint8_t frame[LS_SIGNAL_FRAME_SIZE];

    send_all(fd, frame, ls_signal_encode(LS_FRAME_COMPRESS, 0, frame, sizeof(frame)));
}

static void assert_refused(const void *bytes, size_t size, const char *why)
{
    struct node *n = node_start_id(1);
    int fd = connect_as_peer(n, LS_WIRE_VERSION_MAX);

    announce_compression(fd);
    send_all(fd, bytes, size);
    assert_true(log_wait("sent invalid data", 1));
    assert_true(log_wait(why, 2)); /* the warning, and the closing */
    close(fd);
    node_stop(n);
}

static void test_invalid_streams(void **state)
{
    uint8_t frame[LS_SIGNAL_FRAME_SIZE], block[LS_COMPRESS_BOUND];
    struct ls_piece again = {frame, ls_signal_encode(LS_FRAME_COMPRESS, 0, frame, sizeof(frame))};
    struct ls_compressor *z = ls_compressor_create();
    size_t taken, size;

    assert_refused("\x27\xb5\x2f\xfd\x00\x88", 6, "not in zstd's format");
    assert_refused("\x28\xb5\x2f\xfd\x00\x48", 6, "too much memory"); /* a window of 512 KiB */
    assert_refused("\x28\xb5\x2f\xfd\x00\x40\x01\x00\x00", 9, "it has an end");
    assert_refused("\x28\xb5\x2f\xfd\x00\x40\x06\x00\x00", 9, "stream is corrupt");
    assert_refused("\x28\xb5\x2f\xfd\x00\x40\x02\x00\x10x", 10, "does not speak");
    assert_int_equal(ls_compress(z, &again, 1, 0, &taken, block, &size, NULL), LS_OK);
    assert_refused(block, size, "unexpected message type");
    ls_compressor_destroy(z);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_between_sites),
        cmocka_unit_test(test_invalid_streams),
    };

    log_reset();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
