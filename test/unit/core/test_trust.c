/* Which nodes may connect (rule 52). */
#include "gcomm/core/trust.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

enum { ROOT = 1, CHILD, GRANDCHILD, STRANGER, LEAF };

static struct ls_config config;
static struct ls_key_lines file;

static struct ls_uuid id_of(uint8_t n)
{
    return (struct ls_uuid){.b = {[0] = 0x10, [15] = n}};
}

static struct ls_key_id key_of(uint8_t n)
{
    return (struct ls_key_id){.b = {[0] = n, [15] = 1}};
}

/* Three nodes, each invited by the one before. */
static int set_up(void **state)
{
    memset(&config, 0, sizeof(config));
    memset(&file, 0, sizeof(file));
    config.format = LS_RECORD_FORMAT;
    for (uint8_t n = ROOT; n <= (uint8_t)GRANDCHILD; n++) {
        struct ls_member m = {.id = id_of(n)};
        struct ls_key_id key = key_of(n);

        assert_true(ls_config_add(&config, &m));
        ls_trust_set_key(&config.trust, &m.id, &key);
    }
    return 0;
}

static void take_out(uint8_t n)
{
    struct ls_node_key node = {.id = id_of(n)};

    assert_false(ls_trust_can_remove(&config, &node));
    assert_true(ls_config_remove(&config, &node.id));
    config.missing[config.missing_count++] = (struct ls_missing){.id = node.id, .absence = 1};
    ls_trust_remove(&config, &node);
    assert_int_equal(config.missing_count, 0);
    assert_false(ls_trust_can_remove(&config, &node));
}

/* A new member UUID, with a certificate below these CAs. */
static enum ls_trust_verdict below(uint8_t first, uint8_t second, uint8_t third)
{
    const struct ls_key_id chain[] = {key_of(LEAF), key_of(first), key_of(second), key_of(third)};
    const struct ls_uuid id = id_of(STRANGER);

    return ls_trust_judge(&config, &file, &id, chain, 4);
}

static void a_removed_ca_admits_no_one_and_its_invitees_stay(void **state)
{
    assert_int_equal(below(STRANGER, CHILD, ROOT), LS_TRUST_ADMITTED);
    take_out(CHILD);
    assert_int_equal(below(CHILD, ROOT, ROOT), LS_TRUST_REVOKED);
    assert_int_equal(below(STRANGER, CHILD, ROOT), LS_TRUST_REVOKED);
    assert_int_equal(below(GRANDCHILD, CHILD, ROOT), LS_TRUST_ADMITTED);
    assert_int_equal(below(STRANGER, GRANDCHILD, CHILD), LS_TRUST_ADMITTED);
    assert_int_equal(below(STRANGER, ROOT, ROOT), LS_TRUST_ADMITTED);
    take_out(ROOT);
    assert_int_equal(below(STRANGER, ROOT, ROOT), LS_TRUST_REVOKED);
    assert_int_equal(below(GRANDCHILD, CHILD, ROOT), LS_TRUST_ADMITTED);
}

static void a_revoked_ca_is_no_certificate_either(void **state)
{
    const struct ls_key_id as_leaf = {.b = {CHILD}};
    const struct ls_uuid id = id_of(STRANGER);

    take_out(CHILD);
    assert_int_equal(ls_trust_judge(&config, &file, &id, &as_leaf, 1), LS_TRUST_REVOKED);
}

static void a_removal_follows_the_node_through_a_fault(void **state)
{
    struct ls_uuid former = id_of(CHILD), id = {.b = {1, 2, 3, [12] = 7}};

    take_out(CHILD);
    assert_int_equal(ls_trust_judge(&config, &file, &former, NULL, 0), LS_TRUST_REMOVED);
    assert_int_equal(ls_trust_judge(&config, &file, &id, NULL, 0), LS_TRUST_ADMITTED);
    ls_trust_inherit(&id, &former);
    assert_false(ls_uuid_equal(&id, &former));
    assert_int_equal(ls_trust_judge(&config, &file, &id, NULL, 0), LS_TRUST_REMOVED);
}

static void a_shared_key_is_not_revoked(void **state)
{
    const struct ls_key_id shared = key_of(ROOT);
    const struct ls_uuid id = id_of(CHILD);

    ls_trust_set_key(&config.trust, &id, &shared);
    take_out(CHILD);
    assert_true(ls_trust_is_removed(&config, &id));
    assert_false(ls_trust_is_revoked(&config.trust, &shared));
    assert_false(ls_trust_can_remove(&config, &(struct ls_node_key){.key = shared}));
}

static void the_file_counts_where_the_log_says_nothing(void **state)
{
    const struct ls_key_id root = key_of(ROOT), child = key_of(CHILD);

    ls_key_list_add(&file.trusted, &child);
    ls_key_list_add(&file.revoked, &root);
    assert_int_equal(below(ROOT, ROOT, ROOT), LS_TRUST_ADMITTED);
    take_out(CHILD);
    assert_int_equal(below(CHILD, ROOT, ROOT), LS_TRUST_REVOKED);
    memset(&config, 0, sizeof(config));
    assert_int_equal(below(CHILD, ROOT, ROOT), LS_TRUST_ADMITTED);
    assert_int_equal(below(STRANGER, ROOT, ROOT), LS_TRUST_REVOKED);
}

static void a_full_list_keeps_its_keys_and_is_stored_whole(void **state)
{
    static uint8_t bytes[LS_CONFIG_MAX_BYTES];
    static struct ls_config decoded;
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));
    const struct ls_key_id child = key_of(CHILD);

    take_out(CHILD);
    for (unsigned n = 10; n < 20 + LS_MAX_REMOVED; n++) {
        ls_trust_remove(&config, &(struct ls_node_key){.id = id_of((uint8_t)n)});
    }
    assert_true(ls_trust_is_revoked(&config.trust, &child));
    for (unsigned n = 10; n < 20 + LS_MAX_REMOVED; n++) {
        ls_trust_remove(&config, &(struct ls_node_key){.key = key_of((uint8_t)n)});
    }
    assert_true(ls_trust_is_revoked(&config.trust, &child));
    assert_int_equal(config.trust.removed_count, LS_MAX_REMOVED);

    assert_true(ls_config_encode(&config, &w));
    assert_int_equal(ls_config_decode(bytes, (size_t)(w.pos - bytes), &decoded, NULL), LS_OK);
    assert_memory_equal(&decoded.trust, &config.trust, sizeof(config.trust));
    assert_int_equal(ls_config_decode(bytes, (size_t)(w.pos - bytes) - 1, &decoded, NULL),
                     LS_E_CORRUPT);
}

static void lines_read_as_people_save_them(void **state)
{
    const struct ls_key_id one = {.b = {0xab, [15] = 1}};

    assert_int_equal(
        ls_key_lines_parse("\xef\xbb\xbf Revoked-Key:  AB000000000000000000000000000001"
                           " \r\n-----BEGIN CERTIFICATE-----\r\n",
                           &file),
        0);
    assert_true(ls_key_list_has(&file.revoked, &one));
    assert_string_equal(ls_key_id_text(&one).text, "ab000000000000000000000000000001");
    assert_int_equal(ls_key_lines_parse("#\nrevoked-key: ab00\n", &file), 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(a_removed_ca_admits_no_one_and_its_invitees_stay, set_up),
        cmocka_unit_test_setup(a_revoked_ca_is_no_certificate_either, set_up),
        cmocka_unit_test_setup(a_removal_follows_the_node_through_a_fault, set_up),
        cmocka_unit_test_setup(a_shared_key_is_not_revoked, set_up),
        cmocka_unit_test_setup(the_file_counts_where_the_log_says_nothing, set_up),
        cmocka_unit_test_setup(a_full_list_keeps_its_keys_and_is_stored_whole, set_up),
        cmocka_unit_test_setup(lines_read_as_people_save_them, set_up),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
