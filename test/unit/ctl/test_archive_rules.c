/* What a prune keeps, whose retention counts, and what an archive is found to lack. */
#include "plugin/ctl/archive/health/audit.h"
#include "plugin/ctl/archive/store/retention.h"
#include "wsrep/base/alloc.h"

#include <setjmp.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define DAY_S INT64_C(86400)
#define NOW_S (20000 * DAY_S)
#define OWNER "11111111-1111-1111-1111-111111111111"

/* In the order in which they were taken, each as its age in days by its own clock. A letter may
 * follow: "i" stands on the one before, "d" has a damaged record, "x" damaged files, "u" is
 * unfinished. */
static struct ls_backups backups_of(const char *text)
{
    struct ls_backups list = {.items = ls_alloc(strlen(text) * sizeof(*list.items) + 1)};

    for (char *end; *text != '\0'; text = end + strspn(end, "idux ")) {
        struct ls_backup *b = &list.items[list.count];

        b->finished_s = NOW_S - (int64_t)(strtod(text, &end) * (double)DAY_S);
        b->name = ls_ctl_format("%zu", list.count);
        b->order = (int64_t)++list.count;
        b->unsound = *end == 'x';
        b->damage = *end == 'd' ? ls_ctl_format("damaged") : NULL;
        if (*end != 'd' && *end != 'u') {
            b->record = json_pack("{s:s, s:s*}", "cluster_uuid", OWNER, "base",
                                  *end == 'i' ? b[-1].name : NULL);
        }
    }
    return list;
}

static void test_prune(void **state)
{
    static const struct {
        const char *what, *backups;
        int keep, keep_days, clock_days;
        size_t gone, doubted;
    } rows[] = {
        {"nothing", "", -1, 3, 0, 0, 0},
        {"two by default", "3 2 1 0", -1, -1, 0, 2, 0},
        {"a number", "3 2 1 0", 1, -1, 0, 3, 0},
        {"the one before the period stays", "5.5 4.5 3.5 2.5 1.5 0.5", -1, 3, 0, 2, 0},
        {"the larger of number and period", "5.5 4.5 3.5 2.5 1.5 0.5", 5, 1, 0, 1, 0},
        {"all are within the period", "2 1 0", -1, 14, 0, 0, 0},
        {"a chain whose base is old", "6.5 5.5 4.5i 3.5i 2.5i 1.5i 0.5", -1, 2, 0, 1, 0},
        {"a chain below the newest", "3 2 1i 0i", 1, -1, 0, 1, 0},
        {"damaged and unfinished ones do not count", "3 2 1d 0u", 1, -1, 0, 1, 0},
        {"nor do they begin a period", "5 4 3d 2 1 0", -1, 2, 0, 1, 0},
        {"the oldest that stays is sound", "4 3 2d 1x 0x", 1, -1, 0, 1, 0},
        {"also below a chain", "4 3 2i 1x 0i", 1, -1, 0, 1, 0},
        {"and before a period", "5.5 4.5 3.5x 2.5 1.5 0.5", -1, 3, 0, 1, 0},
        {"no record can be read", "9d 8d", 1, 1, 0, 0, 0},
        {"weekly backups under a daily plan", "35 28 21 14 7 0", -1, 10, 0, 3, 0},
        {"rare backups", "80 50 20 0", -1, 30, 0, 1, 0},
        {"the pruner is a year ahead", "3 2 1 0", -1, 14, 365, 0, 3},
        {"also in a young archive", "0.02 0.01 0", -1, 1, 365, 0, 2},
        {"and has taken backups", "3 2 1 -365 -366", -1, 14, 366, 0, 2},
        {"for longer than the period", "1 0 -365 -366 -367 -368", -1, 2, 368, 2, 0},
        {"the pruner is behind", "5 4 3 2 1 0", -1, 2, -365, 0, 0},
        {"one backup is dated ahead", "5.5 4.5 3.5 -30 1.5 0.5", -1, 3, 0, 1, 1},
        {"which begins no period", "4.5 -30 2.5 1.5 0.5", -1, 3, 0, 0, 0},
        {"one is dated behind", "4 3 2 400 1 0", -1, 14, 0, 0, 3},
        {"two clocks take turns", "3 -30 2 -31 1 -32 0 -33", -1, 14, 33, 0, 6},
        {"an outage does not use the period up", "23 22 21 20 0", -1, 14, 0, 0, 3},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct ls_backups list = backups_of(rows[i].backups);
        struct ls_retention rule = {rows[i].keep,
                                    rows[i].keep_days >= 0 ? rows[i].keep_days * DAY_S : -1, DAY_S,
                                    NOW_S + rows[i].clock_days * DAY_S};
        struct ls_prune_plan plan = ls_prune_plan(&list, &rule);

        if (plan.first_kept != rows[i].gone || plan.doubted != rows[i].doubted) {
            fail_msg("%s: %zu go, and %zu are doubted", rows[i].what, plan.first_kept,
                     plan.doubted);
        }
        ls_backups_free(&list);
    }
}

/* The log has four parts or pieces of 100 entries from 100 on. The first backup is removed. */
static void test_prune_log(void **state)
{
    static const struct {
        const char *what, *backups;
        int seqno, log_after;
        struct ls_prune_link link;
        bool is_newest;
        size_t part, piece;
    } rows[] = {
        {"from the backup on", "1 0", 350, 350, {0}, true, 2, 2},
        {"also of an old timeline", "1 0", 350, 350, {0}, false, 2, 2},
        {"an open streaming transaction", "1 0", 350, 250, {0}, true, 1, 1},
        {"a damaged record keeps all", "2 1d 0", 350, 350, {0}, true, 0, 0},
        {"unless it is removed", "1d 0", 350, 350, {0}, true, 2, 2},
        {"the archiver lags", "1 0", 900, 900, {.relation = LS_RELATION_ENDS_BEFORE}, true, 3, 3},
        {"while streaming", "1 0", 900, 250, {.relation = LS_RELATION_ENDS_BEFORE}, true, 1, 1},
        {"an ended timeline", "1 0", 900, 900, {.relation = LS_RELATION_ENDS_BEFORE}, false, 4, 4},
        {"one after a gap", "1 0", 50, 50, {.relation = LS_RELATION_BEGINS_AFTER}, false, 4, 4},
        {"a fork", "1 0", 350, 350, {.relation = LS_RELATION_DIFFERS}, false, 4, 2},
        {"the last part stays", "1 0", 350, 350, {.relation = LS_RELATION_DIFFERS}, true, 3, 2},
        {"a damaged timeline", "1 0", 350, 350, {LS_RELATION_DIFFERS, true, false}, false, 2, 2},
        {"that another replaces", "1 0", 350, 350, {LS_RELATION_DIFFERS, true, true}, false, 4, 2},
    };
    struct ls_log_part parts[4] = {};
    struct ls_piece_id ids[4] = {};
    struct ls_log_files log = {.parts = parts, .count = 4};
    struct ls_pieces pieces = {ids, 4};

    for (int64_t i = 0; i < 4; i++) {
        parts[i].seqno = ids[i].base_seqno = 100 * (i + 1);
        parts[i].index = ids[i].base_index = (uint64_t)parts[i].seqno;
        ids[i].end_seqno = ids[i].base_seqno + 100;
        ids[i].end_index = ids[i].base_index + 100;
    }
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct ls_backups list = backups_of(rows[i].backups);
        struct ls_prune_link links[] = {rows[i].link, rows[i].link, rows[i].link};

        for (size_t k = 1; k < list.count; k++) {
            list.items[k].pos.seqno = rows[i].seqno;
            list.items[k].pos.index = (uint64_t)rows[i].seqno;
            list.items[k].log_after = rows[i].log_after;
        }
        size_t part = ls_prune_first_part(&list, 1, links, &log, rows[i].is_newest);
        size_t piece = ls_prune_first_piece(&list, 1, &pieces, rows[i].is_newest);
        if (part != rows[i].part || piece != rows[i].piece) {
            fail_msg("%s: %zu parts or %zu pieces go", rows[i].what, part, piece);
        }
        ls_backups_free(&list);
    }
}

/* Backups of 1, 3 and 5 January, of which the first is removed. */
static void test_prune_folders(void **state)
{
    static const struct {
        const char *what, *backups, *folder;
        bool removed;
    } rows[] = {
        {"of the removed backup", "4 2 0", "20260101T000000Z-a", true},
        {"of one that stays", "4 2 0", "20260103T000000Z-a", false},
        {"a damaged record may need it", "4 2d 0", "20260101T000000Z-a", false},
        {"begun before all that stay", "4 2", "20260102T120000Z-b", true},
        {"or a day before the newest", "4 2 0", "20260103T120000Z-b", true},
        {"it may still be running", "4 2 0", "20260104T120000Z-b", false},
        {"as may the very first", "", "20260101T000000Z-a", false},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct ls_backups list = backups_of(rows[i].backups);

        for (size_t k = 0; k < list.count; k++) {
            struct ls_backup *b = &list.items[k];

            free(b->name);
            b->name = ls_ctl_format("2026010%zuT000000Z", 2 * k + 1);
            json_object_set_new(b->record, "layers",
                                json_pack("[{s:s+}]", "folder", b->name, "-a"));
            assert_int_equal(ls_prune_removes_backup(&list, 1, k), k == 0);
        }
        if (ls_prune_removes_folder(&list, 1, rows[i].folder) != rows[i].removed) {
            fail_msg("%s", rows[i].what);
        }
        ls_backups_free(&list);
    }
}

static void settle(struct ls_policy *p)
{
    json_t *nodes = json_pack("[s, s, s]", "a", "b", "new");

    ls_policy_settle(p, nodes);
    json_decref(nodes);
}

static void test_policy_of_a_released_archive(void **state)
{
    struct ls_backups list = backups_of("80 50 1");
    struct ls_policy p = ls_policy_derive(&list, NOW_S);

    assert_string_equal(p.owner, OWNER);
    assert_int_equal(ls_policy_retention(&p), -1);
    ls_policy_propose(&p, "new", 0);
    ls_policy_set_up(&p, -1, &list, NOW_S);
    assert_int_equal(ls_policy_retention(&p), 87 * DAY_S);
    ls_policy_propose(&p, "a", 14 * DAY_S);
    settle(&p);
    assert_int_equal(ls_policy_retention(&p), 87 * DAY_S);
    ls_policy_propose(&p, "b", 60 * DAY_S);
    settle(&p);
    assert_int_equal(ls_policy_retention(&p), 60 * DAY_S);

    /* A choice outlasts the option files, until one is edited to more. */
    ls_policy_set_up(&p, 7 * DAY_S, &list, NOW_S);
    ls_policy_propose(&p, "b", 60 * DAY_S);
    ls_policy_propose(&p, "late", 90 * DAY_S);
    ls_policy_propose(&p, "a", DAY_S);
    assert_int_equal(ls_policy_retention(&p), 7 * DAY_S);
    ls_policy_propose(&p, "a", 30 * DAY_S);
    assert_int_equal(ls_policy_retention(&p), 30 * DAY_S);
    ls_policy_free(&p);
    ls_backups_free(&list);
}

static void test_default_removes_nothing(void **state)
{
    struct ls_backups none = {}, list = backups_of("100 1");
    struct ls_policy fresh = ls_policy_derive(&none, NOW_S),
                     by_hand = ls_policy_derive(&none, NOW_S);

    ls_policy_set_up(&fresh, -1, &none, NOW_S);
    assert_int_equal(ls_policy_retention(&fresh), 14 * DAY_S);
    ls_policy_set_up(&by_hand, -1, &list, NOW_S);
    assert_int_equal(ls_policy_retention(&by_hand), 100 * DAY_S);
    ls_policy_free(&fresh);
    ls_policy_free(&by_hand);
    ls_backups_free(&list);
}

/* For each backup, which is at seqno 10, 20 and so on: "TIMELINE:SEQNO" for each reach, "!" if a
 * part is missing after the last, "x" if it lacks objects; then a comma. */
static json_t *describe(const char *text)
{
    json_t *all = json_object();

    for (size_t i = 0; *text != '\0'; i++, text += strcspn(text, ",") + 1) {
        json_t *reaches = json_array();
        char *end, name[8];

        for (long timeline; (timeline = strtol(text, &end, 10)) != 0; text = end) {
            long seqno = strtol(end + 1, &end, 10);

            json_array_append_new(reaches,
                                  json_pack("{s:i, s:i, s:b}", "timeline", (int)timeline, "seqno",
                                            (int)seqno, "segment_missing", *end == '!'));
        }
        snprintf(name, sizeof(name), "%zu", i);
        json_object_set_new(all, name,
                            json_pack("{s:i, s:o, s:b}", "seqno", 10 * ((int)i + 1), "reaches",
                                      reaches, "objects_missing", *text == 'x'));
    }
    return all;
}

static void test_audit(void **state)
{
    static const struct {
        const char *backups, *described;
        int64_t accepted;
        const char *flaw;
    } rows[] = {
        {"3 2 1", "1:35,1:35,1:35,", 0, ""},
        {"3 2 1", "1:35,1:35,1:35!,", 0, "missing or damaged part"},
        {"3 2 1", "1:35,1:35,1:35x,", 0, "2, is damaged"},
        {"3 2 1d", "1:35,1:35,", 0, "2, is damaged"},
        {"3 2 1", "1:25,1:25,,", 0, "no archived log"},
        {"3 2 0", "1:25,1:25,,", 0, ""},
        {"3 2 1", "1:35,1:35x,1:35,", 0, ""},
        {"3 2 1", "1:35x,1:35,1:35,", 0, "between the backups 0 and 1"},
        {"3 2 1", "1:25!,1:25!,1:35,", 0, "between the backups 1 and 2"},
        {"3 2 1", "1:25,1:25,2:35,", 0, "between the backups 1 and 2"},
        {"3 2 1", "1:25,1:25,2:35,", 3, ""},
        {"30 20 15", "1:25,1:25,2:35,", 0, ""},
        {"3 2 1", "1:25 2:35,1:25,2:35,", 0, ""}, /* the second is of a discarded fork */
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct ls_backups list = backups_of(rows[i].backups);
        struct ls_policy policy = {
            .owner = OWNER, .keep_s = 14 * DAY_S, .accepted = rows[i].accepted};
        json_t *described = describe(rows[i].described);
        struct ls_audit audit = ls_audit_judge(&list, described, &policy, NOW_S);

        if (rows[i].flaw[0] == '\0' ? audit.flaw[0] != '\0'
                                    : strstr(audit.flaw, rows[i].flaw) == NULL) {
            fail_msg("row %zu: '%s'", i, audit.flaw);
        }
        json_decref(described);
        ls_backups_free(&list);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_prune),
        cmocka_unit_test(test_prune_log),
        cmocka_unit_test(test_prune_folders),
        cmocka_unit_test(test_policy_of_a_released_archive),
        cmocka_unit_test(test_default_removes_nothing),
        cmocka_unit_test(test_audit),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
