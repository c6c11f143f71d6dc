/* A donor's tunnel, as its script sees it. */
#include "sst/transport/tunnel.h"

#include <arpa/inet.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

static void the_reason_is_known_when_the_script_is_cut_off(void **state)
{
    const struct ls_tunnel_options opt = {.donor = true, .peer = "joiner", .timeout_us = 300000};
    struct sockaddr_in to = {.sin_family = AF_INET};
    struct ls_tunnel_status status;
    struct ls_address listening;
    struct ls_tunnel *t;
    int script = socket(AF_INET, SOCK_STREAM, 0);
    char byte;

    assert_int_equal(ls_tunnel_create(&opt, &t, &listening, NULL), LS_OK);
    assert_int_equal(inet_pton(AF_INET, listening.host, &to.sin_addr), 1);
    to.sin_port = htons(listening.port);
    assert_int_equal(connect(script, (struct sockaddr *)&to, sizeof(to)), 0);
    assert_true(read(script, &byte, 1) <= 0);
    ls_tunnel_get_status(t, &status);
    assert_non_null(strstr(status.failure, "no connection to the replication port of joiner"));
    close(script);
    ls_tunnel_destroy(t);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_reason_is_known_when_the_script_is_cut_off),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
