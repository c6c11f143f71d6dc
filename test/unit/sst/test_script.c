/* The addresses and options of MariaDB's SST scripts. */
#include "sst/transport/script.h"
#include "wsrep/os/local.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* wanted: the address for the donor's script; NULL if the request cannot be carried. */
static void assert_redirected(const char *method, const char *address, const char *wanted)
{
    char request[200];
    size_t size = (size_t)snprintf(request, sizeof(request), "%s%c%s", method, 0, address) + 1;
    struct ls_script_request parsed;

    assert_int_equal(ls_script_parse(request, size, &parsed), wanted != NULL);
    if (wanted != NULL) {
        char *out = ls_script_redirect(request, size, &parsed, "::1", 7, &size);
        assert_string_equal(out, method);
        assert_string_equal(out + strlen(method) + 1, wanted);
        assert_int_equal(size, strlen(method) + strlen(wanted) + 2);
        free(out);
    }
}

static void test_only_host_and_port_are_replaced(void **state)
{
    assert_redirected("mariabackup", "db1:4444/xtrabackup_sst//1", "[::1]:7/xtrabackup_sst//1");
    assert_redirected("rsync_wan", "[2001:db8::1]:4444/rsync_sst", "[::1]:7/rsync_sst");
    assert_redirected("rsync", "a/b@c:secret@192.0.2.1:1/m", "a/b@c:secret@[::1]:7/m");
    assert_redirected("rsync", "db1/rsync_sst", NULL);
    assert_redirected("rsync", "", NULL);
    assert_redirected("mysqldump", "db1:3306", NULL);
}

static uint32_t plain(const char *server, const char *sst, const char *backup)
{
    return ls_script_plain_methods(&(struct ls_script_options){server, sst, "", backup, true});
}

static void test_scripts_that_encrypt_are_recognised(void **state)
{
    const char *certificate = "--ssl-cert=/c.pem\n--ssl_key=/k.pem\n";

    assert_int_equal(plain("", "", ""), LS_SCRIPT_ALL);
    assert_int_equal(plain("--encrypt-binlog=1\n--ssl\n", "--encrypt=0\n--tca=\n", ""),
                     LS_SCRIPT_ALL);
    assert_int_equal(plain(certificate, "", ""), LS_SCRIPT_MARIABACKUP);
    assert_int_equal(plain(certificate, "--ssl-mode=disabled \r\n", ""), LS_SCRIPT_ALL);
    assert_int_equal(plain(certificate, "--ssl-mode=DISABLED\n--loose_ssl_mode=VERIFY_CA", ""), 0);
    assert_int_equal(plain("--ssl-mode=REQUIRED\n", "--ssl-mode=DISABLED\n--tkey=k\n--tcert=c", ""),
                     0);
    assert_int_equal(plain("", "--tkey=k\n--tcert=c\n--ssl-mode=DISABLED\n", "--encrypt=3\n"),
                     LS_SCRIPT_RSYNC);
    assert_int_equal(plain("", "--encrypt=2\n--tca=a\n--tcert=c\n", ""), LS_SCRIPT_RSYNC);
}

static void test_scripts_that_only_seem_to_encrypt_are_plain(void **state)
{
    struct ls_script_options o = {"--ssl-ca=a\n--ssl-cert=c\n--ssl-key=k\n", "", "", "", false};

    assert_int_equal(ls_script_tls(&o, LS_SCRIPT_RSYNC), LS_SCRIPT_LACKS_STUNNEL);
    assert_int_equal(ls_script_plain_methods(&o), LS_SCRIPT_ALL);
    o.sst = "--encrypt=3\n--transferfmt=nc\n";
    assert_int_equal(ls_script_tls(&o, LS_SCRIPT_MARIABACKUP), LS_SCRIPT_PLAIN);
    o.sst = "--ssl-mode=REQUIRED\n--tca=a\n"; /* hides the server's key */
    assert_int_equal(ls_script_tls(&o, LS_SCRIPT_MARIABACKUP), LS_SCRIPT_LACKS_KEY);
    assert_int_equal(plain("", "--ssl-mode=REQUIRED\n", ""), LS_SCRIPT_ALL);
    assert_int_equal(plain("--ssl-key=k\n", "", ""), LS_SCRIPT_ALL);
    assert_int_equal(plain("", "", "--encrypt=1\n"), LS_SCRIPT_ALL);
    assert_int_equal(plain("", "--encrypt=yes\n", ""), LS_SCRIPT_ALL);
}

/* The scripts of MariaDB 10.11.18 ignore ssl-server-*, and then send in clear text. */
static void test_files_for_one_role_prove_nothing(void **state)
{
    struct ls_script_options o = {"", "--ssl-server-cert=c\n--ssl-server-key=k\n", "", "", true};

    assert_int_equal(ls_script_tls(&o, LS_SCRIPT_RSYNC), LS_SCRIPT_OLD_IS_PLAIN);
    o.server = "--ssl-mode=REQUIRED\n";
    assert_int_equal(ls_script_tls(&o, LS_SCRIPT_MARIABACKUP), LS_SCRIPT_OLD_IS_PLAIN);
    assert_int_equal(ls_script_plain_methods(&o), LS_SCRIPT_ALL);
    assert_int_equal(plain("--ssl-key=k\n", "--ssl-mode=REQUIRED\n--ssl-server-cert=c\n", ""),
                     LS_SCRIPT_ALL);
    o.server = "--ssl-mode=REQUIRED\n--ssl-cert=c\n--ssl-key=k\n";
    assert_int_equal(ls_script_plain_methods(&o), 0);
}

static void test_the_value_counts_that_the_script_takes(void **state)
{
    struct ls_script_options o = {"", "--tkey=k\n--tcert=c\n", "--encrypt=0\n", "--encrypt=3\n",
                                  true};

    assert_int_equal(ls_script_tls(&o, LS_SCRIPT_MARIABACKUP), LS_SCRIPT_PLAIN);
    o.xtrabackup = "";
    assert_int_equal(ls_script_tls(&o, LS_SCRIPT_MARIABACKUP), LS_SCRIPT_ENCRYPTS);
    o.mariabackup = "--encrypt=3\n--encrypt\n";
    assert_int_equal(ls_script_tls(&o, LS_SCRIPT_MARIABACKUP), LS_SCRIPT_PLAIN);
}

static void test_a_source_port_counts_only_if_it_can_be_reserved(void **state)
{
    assert_int_equal(ls_script_source_port("--sockopt=bind=127.0.0.1,reuseport,sourceport=4444\n"),
                     4444);
    assert_int_equal(ls_script_source_port("--sockopt=x\n--sockopt=,sourceport=7,reuseport \r\n"),
                     7);
    assert_int_equal(ls_script_source_port("--sockopt=sourceport=4444\n"), 0);
    assert_int_equal(ls_script_source_port("--sockopt=sourceport=70000,reuseport\n"), 0);
    assert_int_equal(ls_script_source_port("--transferfmt=nc\n--sockopt=sourceport=7,reuseport"),
                     0);
    assert_int_equal(ls_script_source_port(""), 0);
}

static void test_the_joiner_connects_only_to_this_machine(void **state)
{
    struct ls_local_addresses a;

    ls_local_addresses_of("192.0.2.77", 4444, &a); /* a NAT's address */
    assert_int_equal(a.count, 2);
    assert_string_equal(a.addresses[0], "127.0.0.1:4444");
    assert_string_equal(a.addresses[1], "[::1]:4444");
    ls_local_addresses_of("127.0.0.2", 4444, &a);
    assert_int_equal(a.count, 1);
    assert_string_equal(a.addresses[0], "127.0.0.2:4444");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_host_and_port_are_replaced),
        cmocka_unit_test(test_scripts_that_encrypt_are_recognised),
        cmocka_unit_test(test_scripts_that_only_seem_to_encrypt_are_plain),
        cmocka_unit_test(test_files_for_one_role_prove_nothing),
        cmocka_unit_test(test_the_value_counts_that_the_script_takes),
        cmocka_unit_test(test_a_source_port_counts_only_if_it_can_be_reserved),
        cmocka_unit_test(test_the_joiner_connects_only_to_this_machine),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
