/* The verdict on the nodes' copies of a table, and the records that carry it. */
#include "plugin/provider/ddl/rules/copies.h"

#include "plugin/records/note.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* A letter for each node. It has the origin's copy (=), another order (o) or other rows (r); has an
 * error (e); is silent and Synced (s) or a donor (d); is an arbitrator (a); is missing (m). */
static struct ls_copies_verdict judge(const char *nodes, bool is_replicated)
{
    static const char answering[] = "=ore";
    static const struct ls_survey_reading readings[] = {
        {0, "2/7:8"}, {0, "2/7:9"}, {0, "2/71:8"}, {1146, ""}};
    static struct ls_config config;
    struct ls_answers answers = {.count = 0};

    memset(&config, 0, sizeof(config));
    for (; *nodes != '\0'; nodes++) {
        if (*nodes == 'm') {
            config.missing_count++;
            continue;
        }
        struct ls_member *m = &config.members[config.count++];
        *m = (struct ls_member){.role = LS_MEMBER_VOTER,
                                .weight = 1,
                                .no_data = *nodes == 'a',
                                .state = *nodes == 'd' ? LS_NODE_DONOR : LS_NODE_SYNCED};
        memset(&m->id, (int)config.count, sizeof(m->id));
        if (strchr(answering, *nodes) != NULL) {
            ls_answers_add(&answers, &m->id, &readings[strchr(answering, *nodes) - answering]);
        }
    }
    return ls_copies_judge(&readings[0], &answers, &config, is_replicated);
}

static void assert_verdict(const char *nodes, bool is_replicated, const char *wanted)
{
    static const char *const names[] = {"equal", "order", "rows", "unknown"};
    const struct ls_copies_verdict v = judge(nodes, is_replicated);
    char found[64];

    snprintf(found, sizeof(found), "%s%s%s%s", names[v.copies], v.awaits_answer ? " awaits" : "",
             v.needs_answers ? " needs" : "",
             v.copies == LS_COPIES_EQUAL && v.needs_backup ? " backup" : "");
    if (strcmp(found, wanted) != 0) {
        fail_msg("%s gives '%s', not '%s'", nodes, found, wanted);
    }
}

static void test_verdicts(void **state)
{
    static const struct {
        const char *nodes, *replicated, *local;
    } cases[] = {
        {"===", "equal", "equal backup"},
        {"==a", "equal", "equal backup"},
        {"=", "equal backup", "equal backup"},
        {"==o", "order", "order"},
        {"=ro", "rows", "rows"},
        {"=rm", "rows", "unknown"},
        {"==e", "unknown", "unknown"},
        {"==m", "equal", "unknown"},
        {"==s", "equal awaits", "unknown awaits"},
        {"==d", "equal", "unknown awaits"},
        {"=dd", "equal needs backup", "unknown awaits"},
        {"=s", "equal awaits needs backup", "unknown awaits"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_verdict(cases[i].nodes, true, cases[i].replicated);
        assert_verdict(cases[i].nodes, false, cases[i].local);
    }
}

static void test_premise(void **state)
{
    static const char names[] = "\1\1d\0t\0";
    const struct ls_survey premise = {
        .kind = LS_SURVEY_PREMISE, .id = 3, .seqno = 4, .reading = {0, "2:5"}, .query = "SELECT 1"};
    struct ls_survey found;
    uint8_t note[256];
    size_t size = 0;
    void *bytes = ls_survey_encode(&premise, &size);

    (void)state;
    memcpy(note, names, sizeof(names));
    memcpy(note + sizeof(names), bytes, size);
    free(bytes);
    size += sizeof(names);
    assert_true(ls_note_premise(note, size, &found));
    assert_string_equal(found.query, premise.query);
    assert_string_equal(found.reading.value, premise.reading.value);
    assert_true(ls_note_names(note, size, "d", "t").table);
    assert_false(ls_note_names(note, size, "d", "t").others);
    while (size-- > 0) {
        assert_false(ls_note_premise(note, size, &found));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_verdicts),
        cmocka_unit_test(test_premise),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
