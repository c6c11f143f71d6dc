/* The way back after a partition. A socket filter that drops every packet stands in for the
 * network, so the kernel retransmits and backs off as it does in a real partition. */
#include "fixture.h"

#include "gcomm/net/internal.h"
#include "test/unit/namespace.h"

#include <arpa/inet.h>
#include <linux/filter.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#define FD_LIMIT 256

static void drop_packets(int fd, bool on)
{
    struct sock_filter nothing = BPF_STMT(BPF_RET | BPF_K, 0);
    struct sock_fprog program = {.len = 1, .filter = &nothing};

    assert_int_equal(setsockopt(fd, SOL_SOCKET, on ? SO_ATTACH_FILTER : SO_DETACH_FILTER, &program,
                                sizeof(program)),
                     0);
}

/* 0 for a descriptor that is no IPv4 socket, or has no such end. */
static uint16_t port_of(int fd, bool remote)
{
    struct sockaddr_in a = {};
    socklen_t len = sizeof(a);
    int rc = remote ? getsockopt(fd, SOL_SOCKET, SO_PEERNAME, &a, &len) /* also while connecting */
                    : getsockname(fd, (struct sockaddr *)&a, &len);

    return rc == 0 && a.sin_family == AF_INET ? ntohs(a.sin_port) : 0;
}

static void cut_listener(const struct node *n, bool on)
{
    for (int fd = 0; fd < FD_LIMIT; fd++) {
        if (port_of(fd, false) == n->port && port_of(fd, true) == 0) {
            drop_packets(fd, on);
        }
    }
}

/* Both ends of the one connection that there is. */
static void cut_connection(int ends[2])
{
    int count = 0;

    for (int fd = 3; fd < FD_LIMIT; fd++) {
        if (port_of(fd, true) != 0) {
            assert_true(count < 2);
            ends[count++] = fd;
            drop_packets(fd, true);
        }
    }
    assert_int_equal(count, 2);
}

static bool up_twice(const struct peer_seen *s)
{
    return s->up && s->ups == 2;
}

static bool has_message(const struct peer_seen *s)
{
    return s->messages > 0;
}

/* Nothing but `dialler` can dial. */
static void connect_one_way(struct node *dialler, struct node *other)
{
    log_reset();
    cut_listener(dialler, true);
    node_know(dialler, other);
    assert_true(node_wait(dialler, other, seen_up));
    assert_true(node_wait(other, dialler, seen_up));
}

/* Only the side that cannot dial has something to send. */
static void replace_dead_connection(uint8_t dialler_id, uint8_t other_id)
{
    struct node *dialler = node_start_id(dialler_id);
    struct node *other = node_start_id(other_id);
    int ends[2] = {-1, -1};

    connect_one_way(dialler, other);
    cut_connection(ends);
    node_send_numbers(other, dialler, 1, 1);
    assert_true(node_wait(dialler, other, up_twice));
    assert_true(node_wait(other, dialler, up_twice));
    assert_int_equal(node_seen(dialler, other).unreachables, 0);
    assert_int_equal(node_seen(other, dialler).unreachables, 0);
    assert_int_equal(node_seen(dialler, other).messages, 0);
    node_send_numbers(other, dialler, 2, 2);
    assert_true(node_wait(dialler, other, has_message));
    node_stop(dialler);
    node_stop(other);
}

static void test_smaller_uuid_replaces(void **state)
{
    replace_dead_connection(1, 2);
}

static void test_larger_uuid_replaces(void **state)
{
    replace_dead_connection(2, 1);
}

/* While no new connection can be made the old one stays, and loses nothing if it recovers. */
static void test_stall_alone_closes_nothing(void **state)
{
    struct node *a = node_start_id(1);
    struct node *b = node_start_id(2);
    int ends[2] = {-1, -1};

    connect_one_way(a, b);
    cut_connection(ends);
    cut_listener(b, true);
    node_send_numbers(a, b, 1, 1);
    assert_true(log_wait("has acknowledged no packet", 1));
    drop_packets(ends[0], false);
    drop_packets(ends[1], false);
    assert_true(node_wait(b, a, has_message));
    assert_int_equal(node_seen(a, b).downs, 0);
    assert_int_equal(node_seen(b, a).downs, 0);
    node_stop(a);
    node_stop(b);
}

#define REACH_LIMIT_US 300000

struct reach {
    const struct node *to;
    bool reached;
};

static void ask_reach(struct node *n, void *arg)
{
    struct reach *r = arg;

    r->reached = ls_net_reaches(n->net, &r->to->id, REACH_LIMIT_US);
}

/* A paused process asks nothing. What it sends on waking has not been owed since it last asked. */
static void test_own_pause_is_no_silence_of_the_peer(void **state)
{
    struct node *a = node_start_id(1);
    struct node *b = node_start_id(2);
    struct reach r = {.to = b};
    int ends[2] = {-1, -1};

    connect_one_way(a, b);
    usleep(REACH_LIMIT_US); /* for the last acknowledgement */
    cut_connection(ends);
    node_call(a, ask_reach, &r);
    assert_true(r.reached);
    usleep(2 * REACH_LIMIT_US);
    node_send_numbers(a, b, 1, 1);
    node_call(a, ask_reach, &r);
    assert_true(r.reached);
    usleep(2 * REACH_LIMIT_US);
    node_call(a, ask_reach, &r);
    assert_false(r.reached);
    node_stop(a);
    node_stop(b);
}

static void set_members(struct node *n, void *config)
{
    ls_net_set_members(n->net, config);
}

struct attempts {
    uint16_t port;
    int count;
};

static void count_attempts(struct node *n, void *arg)
{
    struct attempts *attempts = arg;

    attempts->count = 0;
    for (int fd = 0; fd < FD_LIMIT; fd++) {
        attempts->count += port_of(fd, true) == attempts->port;
    }
}

static void find_own_address(struct node *n, void *arg)
{
    bool *found = arg;
    char own[LS_ADDR_SIZE];

    snprintf(own, sizeof(own), "127.0.0.1:%u", n->port);
    for (const struct endpoint *e = n->net->endpoints; e != NULL; e = e->next) {
        *found = *found || strcmp(e->addr, own) == 0;
    }
}

/* A second socket sends a fresh SYN while the first waits for the kernel to repeat its own. */
static void test_silent_member_gets_fresh_syns(void **state)
{
    struct node *a = node_start_id(1);
    struct node *b = node_start_id(2);
    struct ls_config *config = calloc(1, sizeof(*config));
    struct attempts attempts = {.port = b->port};
    bool dials_itself = false;

    assert_non_null(config);
    cut_listener(b, true);
    config->count = 1;
    config->members[0].id = b->id;
    snprintf(config->members[0].addr, LS_ADDR_SIZE, "127.0.0.1:%u", b->port);
    node_call(a, set_members, config);
    for (int i = 0; i < 500 && attempts.count < 2; i++) {
        usleep(20000);
        node_call(a, count_attempts, &attempts);
    }
    assert_int_equal(attempts.count, 2);
    cut_listener(b, false);
    assert_true(node_wait(a, b, seen_up));
    node_call(b, find_own_address, &dials_itself);
    assert_false(dials_itself);
    node_call(a, count_attempts, &attempts);
    assert_true(attempts.count <= 1);
    free(config);
    node_stop(a);
    node_stop(b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_smaller_uuid_replaces),
        cmocka_unit_test(test_larger_uuid_replaces),
        cmocka_unit_test(test_stall_alone_closes_nothing),
        cmocka_unit_test(test_own_pause_is_no_silence_of_the_peer),
        cmocka_unit_test(test_silent_member_gets_fresh_syns),
    };
    log_reset();
    /* Some kernels let a user filter TCP sockets only in a network that the user owns. */
    return cmocka_run_group_tests(tests, namespace_enter_network, NULL);
}
