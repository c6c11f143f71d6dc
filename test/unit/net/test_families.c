/* IPv4 and IPv6 together: where a node listens, and how the allow list spells an address. Names are
 * resolved by the test (--wrap=getaddrinfo). */
#include "fixture.h"

#include "test/unit/namespace.h"

#include <netdb.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

int __real_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **out);
int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **out);

int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **out)
{
    if (host != NULL && strstr(host, ".example") != NULL) {
        host = strcmp(host, "six.example") == 0 ? "::1" : "127.0.0.1";
    }
    return __real_getaddrinfo(host, port, hints, out);
}

static struct node *start(const char *advertise, bool listen_default)
{
    struct node_options opt = {.id = 1,
                               .incarnation = 1,
                               .listen = "tcp://0.0.0.0",
                               .listen_default = listen_default,
                               .advertise = advertise};

    log_reset();
    return node_start(&opt);
}

static void know_at(struct node *n, const char *host, uint16_t port)
{
    char addr[64];

    snprintf(addr, sizeof(addr), "%s:%u", host, (unsigned)port);
    node_know_text(n, addr);
}

static void assert_reached_and_stop(struct node *a, const char *host)
{
    struct node *b = node_start_id(2);

    know_at(b, host, a->port);
    assert_true(node_wait(b, a, seen_up));
    node_stop(b);
    node_stop(a);
}

static void test_own_name_is_ipv6(void **state)
{
    assert_reached_and_stop(start("six.example", true), "six.example");
}

static void test_peer_is_ipv6(void **state)
{
    static const char *const hosts[] = {"six.example", "[::1]"};

    for (size_t i = 0; i < 2; i++) {
        struct node *a = start(NULL, true);
        know_at(a, hosts[i], free_port());
        assert_reached_and_stop(a, "[::1]");
    }
}

static void test_ipv4_cluster_opens_no_ipv6_port(void **state)
{
    struct node *a = start("four.example", true);

    know_at(a, "four.example", free_port());
    assert_true(log_wait("no connection to tcp://127.0.0.1", 1));
    assert_reached_and_stop(a, "four.example");
    assert_int_equal(log_count("also listening"), 0);
}

static void test_given_listen_addr_is_kept(void **state)
{
    struct node *a = start("six.example", false);

    assert_true(log_wait("set gmcast.listen_addr=tcp://[::]", 1));
    assert_int_equal(log_count("also listening"), 0);
    node_stop(a);
}

static bool allow_mapped(void *ctx, const char *address)
{
    return strcmp(address, "::ffff:127.0.0.1") == 0;
}

static void test_allow_list_with_mapped_address(void **state)
{
    struct node_options opt = {
        .id = 1, .incarnation = 1, .listen = "tcp://[::]", .allow = allow_mapped};

    assert_reached_and_stop(node_start(&opt), "127.0.0.1");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_own_name_is_ipv6),
        cmocka_unit_test(test_peer_is_ipv6),
        cmocka_unit_test(test_ipv4_cluster_opens_no_ipv6_port),
        cmocka_unit_test(test_given_listen_addr_is_kept),
        cmocka_unit_test(test_allow_list_with_mapped_address),
    };
    /* These nodes listen at all addresses, so they get a network that has only loopback. */
    return cmocka_run_group_tests(tests, namespace_enter_network, NULL);
}
