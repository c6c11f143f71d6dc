/* What an outsider sees of a status variable. */
#include "plugin/problems/public.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

static void check(const char *name, const char *value, const char *wanted)
{
    char *shown = ls_public_value(name, value);

    assert_string_equal(shown, wanted != NULL ? wanted : value);
    free(shown);
}

static void figures_and_nodes_stay(void **state)
{
    check("lockstep_of_a_later_release", "-12.5", NULL);
    check("lockstep_fulltext_repair", "", NULL);
    check("lockstep_long_ddl", "null", NULL);
    check("Lockstep_writer_name", "db1", NULL);
    check("lockstep_member_row_01", "{\"name\":\"db2\"}", NULL);
    check("wsrep_local_state_comment", "Synced", NULL);
    check("lockstep_event_row_00", "{\"kind\":\"writer\",\"text\":\"db2 is the writer\"}", NULL);
}

static void unknown_texts_are_hidden(void **state)
{
    check("lockstep_of_a_later_release", "shop.item", "(hidden)");
    check("lockstep_members_of_a_later_release", "shop.item", "(hidden)");
    check("lockstep_fenced_by", "ann@localhost", "(hidden)");
    check("lockstep_long_ddl", "{\"table\":\"shop.it", "(hidden)");
    check("lockstep_job_later", "{\"new\":[\"shop\"],\"node\":{\"t\":\"item\"},\"rows\":3}",
          "{\"new\":[\"(hidden)\"],\"node\":{\"t\":\"(hidden)\"},\"rows\":3}");
    check("lockstep_event_row_00", "{\"kind\":\"ddl\",\"text\":\"shop.item differs\"}",
          "{\"kind\":\"ddl\",\"text\":\"(hidden)\"}");
    check("wsrep_dbug_option", "fenced by ann@localhost", "fenced by (hidden)");
}

static void counts_stay(void **state)
{
    check("lockstep_conflict_table", "{\"shop.a\":2,\"shop.b\":3,\"other\":1}", "{\"other\":6}");
    check("lockstep_conflict_table", "{}", NULL);
    check("lockstep_ddl_differences", "[{\"node\":\"db1\",\"object\":\"a\"},{\"object\":\"b\"}]",
          "[{\"node\":\"db1\",\"object\":\"(hidden)\"},{\"object\":\"(hidden) #2\"}]");
}

static void a_wait_keeps_its_cause(void **state)
{
    check("lockstep_apply_wait", "seqno 7 has waited for a lock of connection 9 for 5 s: shop.item",
          "seqno 7 has waited for a lock of connection 9 for 5 s: (hidden)");
    check("lockstep_apply_wait", "seqno 7 has failed with error 3 (./shop/x) for 5 s: shop.item",
          "seqno 7 has failed with error 3 (hidden)");
    check("lockstep_apply_wait", "shop.item", "(hidden)");
}

static void an_excerpt_is_hidden_as_its_variables_are(void **state)
{
    check("lockstep_peer_row_00",
          "{\"uuid\":\"a-b\",\"lockstep_apply_wait\":\"seqno 7: "
          "shop.item\",\"lockstep_new\":\"shop\","
          "\"lockstep_long_ddl\":\"{\\\"table\\\":\\\"item\\\"}\",\"odd\":[\"shop\"]}",
          "{\"uuid\":\"a-b\",\"lockstep_apply_wait\":\"seqno 7: "
          "(hidden)\",\"lockstep_new\":\"(hidden)\","
          "\"lockstep_long_ddl\":\"{\\\"table\\\":\\\"(hidden)\\\"}\",\"odd\":\"\"}");
    check("lockstep_peer_row_00", "{\"lockstep_new\":\"sho", "(hidden)");
    check("lockstep_peer_row_00", "[\"shop\"]", "(hidden)");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(figures_and_nodes_stay),
        cmocka_unit_test(unknown_texts_are_hidden),
        cmocka_unit_test(counts_stay),
        cmocka_unit_test(an_excerpt_is_hidden_as_its_variables_are),
        cmocka_unit_test(a_wait_keeps_its_cause),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
