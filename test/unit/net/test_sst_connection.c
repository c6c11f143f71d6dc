/* A donor's connection is handed over only if the joiner expects it. */
#include "test/unit/net/certs.h"
#include "test/unit/net/fixture.h"

#include "wsrep/os/clock.h"
#include "wsrep/os/tcp.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>

#include <cmocka.h>
#include <openssl/ssl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { INCARNATION = 5, GRANTED = 40, NOT_YET = 41, OTHER = 42 };

static struct node *donor, *joiner;
static atomic_int connections, failures;
static char last_why[256];
static bool last_refused;
static atomic_bool writes_late, resets;
static atomic_bool encrypted; /* the last connection, and so the next attempt */

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
int __real_SSL_write_ex(SSL *ssl, const void *data, size_t size, size_t *written);
int __wrap_SSL_write_ex(SSL *ssl, const void *data, size_t size, size_t *written);

/* A TLS 1.3 client ends its handshake before the server has checked its certificate. */
int __wrap_SSL_write_ex(SSL *ssl, const void *data, size_t size, size_t *written)
{
    static thread_local const SSL *dialled; /* the main connection keeps its speed */

    if (writes_late && !SSL_is_server(ssl) && SSL_in_before(ssl)) {
        dialled = ssl;
    }
    if (writes_late && ssl == dialled && SSL_do_handshake(ssl) == 1) {
        ls_thread_sleep(100000);
        size = 1; /* the first write to a closed socket still succeeds */
    }
    return __real_SSL_write_ex(ssl, data, size, written);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static enum ls_rc expects(void *ctx, const struct ls_net_sst_id *id, struct ls_error *err)
{
    if (id->index == GRANTED && ls_uuid_equal(&id->peer, &donor->id)) {
        return LS_OK;
    }
    return ls_error_set(err, id->index == NOT_YET ? LS_E_BUSY : LS_E_INVAL, "not expected");
}

static void connected(void *ctx, const struct ls_net_sst_id *id, struct ls_tcp_detached *tcp)
{
    ls_tcp_detached_close(tcp);
    encrypted = id->encrypted;
    connections++;
}

static void not_connected(void *ctx, const struct ls_net_sst_id *id, const char *why, bool refused)
{
    snprintf(last_why, sizeof(last_why), "%s", why);
    last_refused = refused;
    failures++;
}

static const struct ls_net_sst sst = {
    .expects = expects, .connected = connected, .not_connected = not_connected};

static void dial(struct node *n, void *id)
{
    if (!ls_net_sst_dial(n->net, id, NULL)) {
        not_connected(NULL, id, "not dialled", false);
    }
}

static bool connects(const struct node *to, uint64_t incarnation, uint64_t index)
{
    int64_t deadline_us = ls_clock_us() + 30000000;

    connections = failures = 0;
    node_call(donor, dial, &(struct ls_net_sst_id){to->id, incarnation, index, encrypted});
    while (connections < 2 && failures == 0) {
        assert_true(ls_clock_us() < deadline_us);
        ls_thread_sleep(1000);
    }
    return connections > 0;
}

static void test_only_the_ordered_request_is_accepted(void **state)
{
    struct node *arbitrator = node_start(&(struct node_options){.id = 3, .incarnation = 1});

    donor = node_start(&(struct node_options){.id = 1, .sst = sst});
    joiner = node_start(&(struct node_options){.id = 2, .incarnation = INCARNATION, .sst = sst});
    node_know(donor, joiner);
    node_know(donor, arbitrator);
    assert_true(node_wait(donor, joiner, seen_up) && node_wait(donor, arbitrator, seen_up));

    assert_true(connects(joiner, INCARNATION, GRANTED));
    assert_false(connects(joiner, INCARNATION, NOT_YET));
    assert_false(last_refused);
    assert_false(connects(joiner, INCARNATION, OTHER));
    assert_true(last_refused);
    assert_false(connects(joiner, INCARNATION - 1, GRANTED));
    assert_non_null(strstr(last_why, "has restarted"));
    assert_false(connects(arbitrator, 1, GRANTED));
    assert_non_null(strstr(last_why, "receives no SST"));
    assert_int_equal(node_seen(donor, joiner).downs, 0);
    node_stop(arbitrator);
    node_stop(joiner);
    node_stop(donor);
}

/* Closing a socket whose first bytes are unread resets the connection. */
static bool allow_or_reset(void *ctx, const char *address)
{
    ls_thread_sleep(resets ? 100000 : 0);
    return !resets;
}

static void test_a_bad_certificate_is_a_refusal_and_a_reset_is_not(void **state)
{
    const char *dir = cert_dir(), *names[] = {"ca", "foreign", "donor", "joiner"};
    struct ls_error err = {};

    cert_make_authority(dir, "ca", NULL);
    cert_make_authority(dir, "foreign", NULL);
    cert_make(dir, "donor", "ca", -1, 30);
    cert_make(dir, "joiner", "ca", -1, 30);
    struct ls_tls *tls[] = {cert_load(dir, "donor", "ca"), cert_load(dir, "joiner", "ca")};
    donor = node_start(&(struct node_options){.id = 1, .tls = tls[0], .sst = sst});
    joiner = node_start(&(struct node_options){
        .id = 2, .incarnation = INCARNATION, .tls = tls[1], .allow = allow_or_reset, .sst = sst});
    node_know(donor, joiner);
    assert_true(node_wait(donor, joiner, seen_up));

    resets = true;
    assert_false(connects(joiner, INCARNATION, GRANTED));
    assert_false(last_refused);
    resets = false;
    assert_true(connects(joiner, INCARNATION, GRANTED));
    assert_true(encrypted);

    cert_make(dir, "donor", "foreign", -1, 30);
    assert_int_equal(ls_tls_reload(tls[0], &err), LS_OK);
    for (int i = 0; i < 4; i++) {
        writes_late = i > 0;
        assert_false(connects(joiner, INCARNATION, GRANTED));
        assert_true(last_refused);
    }
    writes_late = false;
    node_stop(joiner);
    node_stop(donor);
    ls_tls_destroy(tls[0]);
    ls_tls_destroy(tls[1]);
    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
        cert_remove(dir, names[i]);
    }
}

static void test_an_encrypted_sst_does_not_follow_a_clear_main_connection(void **state)
{
    const char *dir = cert_dir();

    cert_make_authority(dir, "ca", NULL);
    cert_make(dir, "donor", "ca", -1, 30);
    struct ls_tls *tls = cert_load(dir, "donor", "ca");
    donor =
        node_start(&(struct node_options){.id = 1, .tls = tls, .tls_dynamic = true, .sst = sst});
    joiner = node_start(&(struct node_options){.id = 2, .incarnation = INCARNATION, .sst = sst});
    node_know(donor, joiner);
    assert_true(node_wait(donor, joiner, seen_up));

    encrypted = false;
    assert_true(connects(joiner, INCARNATION, GRANTED));
    assert_false(encrypted);
    encrypted = true;
    assert_false(connects(joiner, INCARNATION, GRANTED));
    node_stop(joiner);
    node_stop(donor);
    ls_tls_destroy(tls);
    cert_remove(dir, "ca");
    cert_remove(dir, "donor");
    assert_int_equal(rmdir(dir), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_the_ordered_request_is_accepted),
        cmocka_unit_test(test_a_bad_certificate_is_a_refusal_and_a_reset_is_not),
        cmocka_unit_test(test_an_encrypted_sst_does_not_follow_a_clear_main_connection),
    };

    log_reset();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
