/* The forms of addresses that Galera takes, in the cluster address, the node address and options.
 */
#include "gcomm/options/cluster_url.h"
#include "wsrep/os/listen.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct ls_provider_options *load(const char *node_address, const char *options)
{
    struct ls_provider_options *po;
    struct ls_error err = {};

    if (ls_provider_options_create("/d/", node_address, &po, &err) != LS_OK ||
        ls_provider_options_load(po, options, &err) != LS_OK) {
        fail_msg("%s with %s: %s", node_address, options, err.text);
    }
    return po;
}

static void assert_peers(const char *node_address, const char *options, const char *address,
                         const char *expected)
{
    struct ls_provider_options *po = load(node_address, options);
    struct ls_cluster_url url;
    char text[1024] = "";
    size_t len = 0;

    assert_int_equal(ls_cluster_url_load(address, po, &url, NULL), LS_OK);
    for (size_t i = 0; i < url.count; i++) {
        len += (size_t)snprintf(text + len, sizeof(text) - len, "%s%s", i > 0 ? " " : "",
                                url.peers[i]);
    }
    assert_string_equal(text, expected);
    ls_provider_options_destroy(po);
}

static void test_cluster_address(void **state)
{
    static const char *const forms[][2] = {
        {"gcomm://10.99.0.11:4567,0.0.0.0:4567", "10.99.0.11:4567"},
        {"gcomm://0.0.0.0,a", "a:4567"},
        {"gcomm://:4567,a,[::]:4567,*", "a:4567"},
        {"gcomm://0.0.0.0", ""},
        {"gcomm://:4567", ""},
        {"gcomm://127.0.0.2:41901 127.0.0.3:41901", "127.0.0.2:41901 127.0.0.3:41901"},
        {"gcomm://a,\n\tb , c", "a:4567 b:4567 c:4567"},
        {"gcomm://user@a:1", "a:1"},
        {"gcomm://a,<node2>:4567,${THIRD},b:0,4567", "a:4567"},
        {"gcomm://db-0.db.ns.svc.cluster.local.,db_1",
         "db-0.db.ns.svc.cluster.local.:4567 db_1:4567"},
        {"gcomm://[FD00:0:0:0:0:0:0:1]:,fd00::1,10.0.0.1", "[fd00::1]:4567 10.0.0.1:4567"},
        {"gcomm://[::ffff:10.0.0.1]:5,10.0.0.1:5", "10.0.0.1:5"},
        {"gcomm://[fe80::1%eth0]:5,fe80::2%2", "[fe80::1%eth0]:5 [fe80::2%2]:4567"},
        {"gcomm://a,b,/?pc.wait_prim=no", "a:4567 b:4567"},
    };

    for (size_t i = 0; i < COUNT(forms); i++) {
        assert_peers("", "", forms[i][0], forms[i][1]);
    }
}

/* Skipping every entry would bootstrap a new cluster. */
static void test_no_usable_entry(void **state)
{
    static const char *const addresses[] = {"gcomm://${HOSTS}",    "gcomm://a;b",  "gcomm://[::]",
                                            "gcomm://0.0.0.0,<a>", "gcomm://4567", "gcomm://a,b:x"};
    struct ls_cluster_url url;

    for (size_t i = 0; i < COUNT(addresses); i++) {
        assert_int_equal(ls_cluster_url_parse(addresses[i], &url, NULL), LS_E_INVAL);
    }
}

static void test_default_port(void **state)
{
    assert_peers("", "base_port=41901", "gcomm://127.0.0.2,127.0.0.3",
                 "127.0.0.2:41901 127.0.0.3:41901");
    assert_peers("", "base_port=5000", "gcomm://a,a:4567,[::1]", "a:5000 a:4567 [::1]:5000");
    assert_peers("127.0.0.1:5000", "", "gcomm://a", "a:5000");
    assert_peers("", "", "gcomm://a?base_port=5000", "a:5000");
    assert_peers("", "gmcast.listen_addr=tcp://0.0.0.0:4570", "gcomm://a", "a:4567");
    assert_peers("", "base_port=5000;gmcast.listen_addr=tcp://0.0.0.0:4570", "gcomm://a", "a:5000");
}

static void assert_node(const char *node_address, const char *options, const char *listen,
                        const char *advertise)
{
    struct ls_provider_options *po = load(node_address, options);
    struct ls_provider_settings s;

    assert_int_equal(ls_provider_options_load_url(po, "", NULL), LS_OK);
    ls_provider_options_get(po, &s);
    assert_string_equal(s.listen_addr, listen);
    assert_string_equal(s.advertise, advertise);
    assert_int_equal(s.listen_default, strstr(options, "listen_addr") == NULL);
    ls_provider_options_destroy(po);
}

static void test_node_address(void **state)
{
    static const char *const forms[][4] = {
        {" 10.0.0.1: ", "", "tcp://0.0.0.0:4567", "10.0.0.1:4567"},
        {"tcp://db1:5000/", "", "tcp://0.0.0.0:5000", "db1:5000"},
        {":5000", "", "tcp://0.0.0.0:5000", ""},
        {"::1", "", "tcp://[::]:4567", "[::1]:4567"},
        {"[FD00::0:1]:5000", "", "tcp://[::]:5000", "[fd00::1]:5000"},
        {"::ffff:10.0.0.1", "", "tcp://0.0.0.0:4567", "10.0.0.1:4567"},
        {"fe80::1%eth0", "", "tcp://[::]:4567", "[fe80::1%eth0]:4567"},
        {"", "base_host=[fd00::1]", "tcp://[::]:4567", "[fd00::1]:4567"},
        {"a", "gmcast.listen_addr=TCP://0.0.0.0:", "tcp://0.0.0.0:4567", "a:4567"},
        {"a", "gmcast.listen_addr=tcp://[::]:5000/?x", "tcp://[::]:5000", "a:5000"},
        {"a", "gmcast.listen_addr=[0:0:0:0:0:0:0:0]", "tcp://[::]:4567", "a:4567"},
        {"a", "ist.recv_addr=tcp://[::1]:/;ist.recv_bind=0.0.0.0", "tcp://0.0.0.0:4567", "a:4567"},
    };

    for (size_t i = 0; i < COUNT(forms); i++) {
        assert_node(forms[i][0], forms[i][1], forms[i][2], forms[i][3]);
    }
}

static void test_published_port(void **state)
{
    static const char options[] = "gmcast.listen_addr=tcp://0.0.0.0:4567";
    char address[32];
    uint16_t port;
    int proxy;

    assert_node("192.0.2.1:34567", options, "tcp://0.0.0.0:4567", "192.0.2.1:34567");
    assert_node("192.0.2.1:34567", "base_port=4567", "tcp://0.0.0.0:4567", "192.0.2.1:34567");
    /* At an address of this machine the port counts only while something listens there. */
    assert_int_equal(ls_listen_open("127.0.0.1", 0, 1, &proxy, &port, NULL), LS_OK);
    snprintf(address, sizeof(address), "127.0.0.1:%u", (unsigned)port);
    assert_node(address, options, "tcp://0.0.0.0:4567", address);
    ls_listen_close(proxy);
    assert_node(address, options, "tcp://0.0.0.0:4567", "127.0.0.1:4567");
}

/* A leftover SQL port is unused when the provider loads, and in use at a later connect. */
static void test_published_port_is_probed_once(void **state)
{
    struct ls_provider_settings s;
    char address[32];
    uint16_t port;
    int server;

    assert_int_equal(ls_listen_open("127.0.0.1", 0, 1, &server, &port, NULL), LS_OK);
    ls_listen_close(server);
    snprintf(address, sizeof(address), "127.0.0.1:%u", (unsigned)port);
    struct ls_provider_options *po = load(address, "gmcast.listen_addr=tcp://0.0.0.0:4567");
    assert_int_equal(ls_listen_open("127.0.0.1", port, 1, &server, &port, NULL), LS_OK);
    assert_int_equal(ls_provider_options_load_url(po, "", NULL), LS_OK);
    ls_provider_options_get(po, &s);
    assert_string_equal(s.advertise, "127.0.0.1:4567");
    ls_listen_close(server);
    ls_provider_options_destroy(po);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_cluster_address),
        cmocka_unit_test(test_no_usable_entry),
        cmocka_unit_test(test_default_port),
        cmocka_unit_test(test_node_address),
        cmocka_unit_test(test_published_port),
        cmocka_unit_test(test_published_port_is_probed_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
