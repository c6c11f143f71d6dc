/* Which versions the handshake agrees on, and how it refuses earlier ones (rule 27). */
#include "test/unit/net/fixture.h"

#include "gcomm/wire/frame.h"
#include "gcomm/wire/hello.h"

#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#define OLD LS_WIRE_VERSION_MIN
#define NEW LS_WIRE_VERSION_MAX

static void set_format(struct node *n, void *format)
{
    static struct ls_config config;

    config.format = *(const uint16_t *)format;
    ls_net_set_members(n->net, &config);
}

static struct node *start_at(uint8_t id, uint16_t format)
{
    struct node *n = node_start_id(id);

    node_call(n, set_format, &format);
    return n;
}

/* Connects as a node with the smaller UUID, which knows the versions up to this one. */
static int greet(const struct node *n, uint8_t version_max)
{
    const struct ls_hello h = {.version_min = 2,
                               .version_max = version_max,
                               .id = {.b = {[15] = 1}},
                               .cluster = "test",
                               .name = "peer",
                               .incarnation = 1,
                               .instance = 999,
                               .port = 1,
                               .purpose = LS_HELLO_MAIN};
    uint8_t buf[LS_FRAME_HEADER_SIZE + LS_FRAME_HELLO_MAX + 64];
    size_t size = ls_hello_encode(&h, buf, sizeof(buf));
    int fd = raw_connect(n->port);

    size += ls_signal_encode(LS_FRAME_START, 0, buf + size, sizeof(buf) - size);
    assert_int_equal(send(fd, buf, size, MSG_NOSIGNAL), size);
    return fd;
}

static const struct node peer = {.id = {.b = {[15] = 1}}};

static void ask_version(struct node *n, void *out)
{
    *(uint8_t *)out = ls_net_peer_version(n->net, &peer.id);
}

static uint8_t version_of_peer(struct node *n)
{
    uint8_t version = UINT8_MAX;

    node_call(n, ask_version, &version);
    return version;
}

static void check_accepted(uint16_t format, uint8_t version)
{
    struct node *n = start_at(1, format);
    int fd = greet(n, version);

    assert_true(node_wait(n, &peer, seen_up));
    assert_int_equal(version_of_peer(n), version);
    close(fd);
    node_stop(n);
}

static void test_accepted(void **state)
{
    check_accepted(OLD, OLD);
    check_accepted(OLD, NEW);
    check_accepted(NEW, NEW);
}

/* It must hear the epoch. The leader refuses to admit it. */
static void test_old_connects_after_raise(void **state)
{
    check_accepted(NEW, OLD);
}

/* A new release that has missed the raise must connect to learn of it. */
static void test_node_behind_raise_connects(void **state)
{
    struct node *raised = start_at(1, NEW), *behind = start_at(2, OLD);

    node_know(behind, raised);
    assert_true(node_wait(raised, behind, seen_up));
    node_stop(behind);
    node_stop(raised);
}

static void ask_old_release(struct node *n, void *out)
{
    *(bool *)out = ls_net_old_release(n->net) != NULL;
}

static void offer_only_new(struct node *n, void *unused)
{
    ls_net_set_lowest_version(n->net, NEW);
}

/* Returns the code with which the node refuses a peer of that version, and stops the node. */
static uint8_t refusal(struct node *n, uint8_t version)
{
    uint8_t bytes[LS_REFUSED_FRAME_MAX];
    bool is_noted = false;
    struct ls_frame f;
    int fd = greet(n, version);

    assert_true(raw_receive(fd, bytes, sizeof(bytes), 0) > LS_FRAME_HEADER_SIZE);
    assert_int_equal(ls_frame_open(bytes, &f, NULL), LS_OK);
    assert_int_equal(f.type, LS_FRAME_REFUSED);
    node_call(n, ask_old_release, &is_noted);
    assert_true(is_noted);
    close(fd);
    node_stop(n);
    return bytes[LS_FRAME_HEADER_SIZE];
}

static void test_earlier_releases_are_refused(void **state)
{
    struct node *outdated = start_at(1, OLD - 1);

    node_call(outdated, offer_only_new, NULL);
    assert_int_equal(refusal(outdated, OLD), LS_REFUSED_OTHER);
    assert_int_equal(refusal(node_start_id(1), OLD - 1), LS_REFUSED_OTHER);
    assert_int_equal(refusal(start_at(1, OLD), OLD - 1), LS_REFUSED_REMOVED);
}

/* Returns whether a node that offers only the newest version takes this refusal for that of an
 * earlier release. */
static bool is_from_old_release(const char *text)
{
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof(at);
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    struct node *n = start_at(1, OLD - 1);
    uint8_t frame[LS_REFUSED_FRAME_MAX];
    bool is_noted = false;

    assert_int_equal(bind(listener, (struct sockaddr *)&at, size), 0);
    assert_int_equal(listen(listener, 1), 0);
    assert_int_equal(getsockname(listener, (struct sockaddr *)&at, &size), 0);
    node_call(n, offer_only_new, NULL);
    node_know_port(n, ntohs(at.sin_port));
    const int fd = accept(listener, NULL, NULL);
    const size_t length = ls_refused_encode(LS_REFUSED_OTHER, text, frame, sizeof(frame));
    assert_int_equal(send(fd, frame, length, MSG_NOSIGNAL), length);
    while (raw_receive(fd, frame, sizeof(frame), 0) > 0) {
    }
    node_call(n, ask_old_release, &is_noted);
    close(fd);
    close(listener);
    node_stop(n);
    return is_noted;
}

/* These are the words of 0.7.0, of 0.8.0 and of a later release. The refusing node need not dial
 * this one, so its refusal may be the only sign of it. */
static void test_refusal_shows_old_release(void **state)
{
    assert_true(is_from_old_release("no common protocol version: one node supports 11 to 11, the "
                                    "other 2 to 9. Upgrade the older node"));
    assert_true(is_from_old_release("the protocol versions differ: one node supports 11 to 11, the "
                                    "other 9 to 10. Upgrade the older node"));
    assert_false(is_from_old_release("the protocol versions differ: one node supports 11 to 11, "
                                     "the other 98 to 99. Upgrade the older node"));
    assert_false(is_from_old_release("the protocol versions differ: one node supports "));
    assert_false(is_from_old_release("too many nodes"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_accepted),
        cmocka_unit_test(test_earlier_releases_are_refused),
        cmocka_unit_test(test_refusal_shows_old_release),
        cmocka_unit_test(test_old_connects_after_raise),
        cmocka_unit_test(test_node_behind_raise_connects),
    };
    log_reset();
    return cmocka_run_group_tests_name("format_handshake", tests, NULL, NULL);
}
