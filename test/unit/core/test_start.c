/* The start's decision: a table of data directories, and what must hold for every combination of
 * the evidence. */
#include "gcomm/core/start_peers.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <string.h>

static const struct ls_uuid ours = {{0xc1}}, theirs = {{0xc2}}, epoch = {{0xe1}}, later = {{0xe2}};
static const struct ls_gtid nowhere = {.seqno = LS_SEQNO_UNDEFINED};

#define BASE 10
#define POSITION 50
#define LAST 60

/* Differences from a voter of three whose log ends at its database's position, after a crash. */
enum trait {
    BOOTSTRAP = 1 << 0,
    UNSAFE = 1 << 1,
    CLEAN = 1 << 2,
    UNAPPLIED = 1 << 3, /* the log has commits up to LAST */
    NO_GRASTATE = 1 << 4,
    NO_POSITION = 1 << 5,
    IN_SST = 1 << 6,
    NO_IDENTITY = 1 << 7,
    LOG_DAMAGED = 1 << 8,
    LOG_SHORT = 1 << 9,
    RENAMED = 1 << 10,
    MOVED = 1 << 11,
    COPIED = 1 << 12,
    RELISTED = 1 << 13,
    ALONE = 1 << 14,
    LEFT = 1 << 15,
    PAUSED = 1 << 16,
    GALERA = 1 << 17, /* the stored view is its first */
    GALERA_WROTE = 1 << 18,
    PERMITTED = 1 << 19,
    COMBINED = 1 << 20, /* the traits above are also tested in every combination */
    AHEAD = 1 << 21,
    BEHIND = 1 << 22,
    REBOOTED = 1 << 23,
    OTHER_DATA = 1 << 24,
    NO_LOG = 1 << 25,
    IN_DDL = 1 << 26,
    UNFLUSHED = 1 << 27, /* the storage engine lacks a commit from before the pause */
    BY_HAND = 1 << 28,
    CLONED = 1 << 29,   /* on another machine */
    REFILLED = 1 << 30, /* the database was ahead, and the log has grown without proving it */
};

static bool has(unsigned traits, unsigned any)
{
    return (traits & any) != 0;
}

static struct ls_gtid database_of(unsigned t)
{
    return (struct ls_gtid){has(t, OTHER_DATA) ? theirs : ours, has(t, AHEAD)       ? LAST + 5
                                                                : has(t, BEHIND)    ? BASE - 5
                                                                : has(t, UNFLUSHED) ? POSITION - 1
                                                                                    : POSITION};
}

static struct ls_start_files files_of(unsigned t)
{
    int64_t last = has(t, UNAPPLIED) ? LAST : POSITION;
    struct ls_start_files f = {
        .identity = LS_FOUND_WHOLE,
        .log = has(t, LOG_DAMAGED) ? LS_FOUND_DAMAGED : LS_FOUND_WHOLE,
        .rebooted = has(t, REBOOTED),
        .beside_database = true,
        .member_group = ours,
        .member_epoch = epoch,
        .durable_index = has(t, LOG_SHORT) ? 200 : 100,
        .paused_seqno = has(t, PAUSED) ? POSITION : 0,
        .home = {1, 1, 1, 1, 1, 0},
        .group = ours,
        .base_seqno = BASE,
        .last = {.index = 100, .seqno = last},
        .last_commit = last,
        .paused_commit = POSITION,
        .voted = LS_SEQNO_UNDEFINED,
        .listed = !has(t, LEFT),
        .alone = has(t, ALONE) && !has(t, LEFT),
        .left = has(t, LEFT),
    };

    if (has(t, REFILLED)) {
        f.ahead_seqno = POSITION;
        f.ahead.term = 1;
    }
    if (has(t, NO_IDENTITY | NO_LOG)) {
        f.identity = LS_FOUND_MISSING;
        f.member_group = f.member_epoch = ls_uuid_zero;
        f.home = (struct ls_start_home){};
        f.durable_index = 0;
        f.paused_seqno = 0;
        f.listed = f.alone = f.left = false;
    }
    if (has(t, NO_LOG)) {
        f.group = ls_uuid_zero;
        f.last = (struct ls_log_pos){};
        f.last_commit = LS_SEQNO_UNDEFINED;
    }
    return f;
}

/* Answers the plan's questions as a host does. */
static struct ls_start_plan decide(unsigned t, struct ls_start_evidence *ev)
{
    bool foreign = has(t, GALERA | GALERA_WROTE);
    struct ls_start_plan plan;

    *ev = (struct ls_start_evidence){
        .bootstrap = has(t, BOOTSTRAP),
        .sync_majority = true,
        .permit = has(t, PERMITTED) ? (struct ls_gtid){ours, files_of(t).last_commit} : nowhere,
        .home = {1 + has(t, RENAMED), 1 + has(t, MOVED), 1 + has(t, COPIED), 1 + has(t, RELISTED),
                 1 + has(t, CLONED), 0},
        .position = has(t, NO_GRASTATE | NO_POSITION) ? nowhere : database_of(t),
        .data = {.saved = has(t, NO_GRASTATE)          ? LS_SAVED_MISSING
                          : foreign || has(t, BY_HAND) ? LS_SAVED_OTHER
                                                       : LS_SAVED_OURS,
                 .unsafe = has(t, UNSAFE),
                 .clean = has(t, CLEAN),
                 .interrupted_ddl = has(t, IN_DDL),
                 .interrupted_sst = has(t, IN_SST),
                 .stored = nowhere},
    };
    ls_start_decide(ev, &plan);
    for (int asked = 0; plan.action < LS_START_CONTINUE; asked++) {
        assert_true(asked < 5);
        if (plan.action == LS_START_READ_FILES) {
            ev->position = plan.position;
            ev->files = files_of(t);
        } else if (plan.action == LS_START_ASK_POSITION) {
            ev->data.stored_asked = true;
            ev->data.stored = database_of(t);
        } else {
            ev->data.view_asked = true;
            ev->data.view =
                (struct ls_lineage){.position = database_of(t),
                                    .view = 1,
                                    .view_seqno = database_of(t).seqno - has(t, GALERA_WROTE),
                                    .count = 1};
            ev->files.foreign_view = foreign;
        }
        ls_start_decide(ev, &plan);
    }
    return plan;
}

static void test_table(void **state)
{
    static const struct {
        unsigned traits;
        uint8_t action, reason;
        bool remembers;
    } rows[] = {
        {0, LS_START_CONTINUE, LS_WHY_NOTHING, true},
        {UNAPPLIED | REBOOTED, LS_START_CONTINUE, LS_WHY_NOTHING, true},
        {IN_DDL, LS_START_CONTINUE, LS_WHY_NOTHING, true},
        {BY_HAND, LS_START_CONTINUE, LS_WHY_NOTHING, true},
        /* members that have moved, and copies */
        {MOVED, LS_START_CONTINUE, LS_WHY_NOTHING, false},
        {RELISTED, LS_START_CONTINUE, LS_WHY_NOTHING, false},
        {RENAMED | MOVED | COPIED, LS_START_CONTINUE, LS_WHY_NOTHING, false},
        {CLEAN | RENAMED | MOVED, LS_START_CONTINUE, LS_WHY_NOTHING, false},
        {CLEAN | RENAMED | COPIED, LS_START_NEW_MEMBER, LS_WHY_COPY, false},
        {CLEAN | LEFT | RENAMED, LS_START_NEW_MEMBER, LS_WHY_COPY, false},
        {CLEAN | LEFT | MOVED | COPIED, LS_START_NEW_MEMBER, LS_WHY_COPY, false},
        {CLEAN | LEFT | MOVED, LS_START_CONTINUE, LS_WHY_NOTHING, false},
        {ALONE | MOVED | RELISTED, LS_START_CONTINUE, LS_WHY_NOTHING, false},
        {ALONE | MOVED | RENAMED, LS_START_NEW_MEMBER, LS_WHY_COPY, false},
        /* a database that the log does not continue */
        {NO_POSITION, LS_START_SST, LS_WHY_NO_POSITION, true},
        {BEHIND, LS_START_SST, LS_WHY_DATA_BEHIND, true},
        {AHEAD | REBOOTED, LS_START_SST, LS_WHY_DATA_AHEAD, true},
        {REFILLED | UNAPPLIED, LS_START_SST, LS_WHY_DATA_AHEAD, true},
        {REFILLED | BOOTSTRAP, LS_START_REFUSE, LS_WHY_LOSES_COMMITS, false},
        {REFILLED | BOOTSTRAP | PERMITTED, LS_START_NEW_LOG, LS_WHY_PERMITTED, false},
        {AHEAD, LS_START_NEW_LOG, LS_WHY_DATA_AHEAD, false},
        {OTHER_DATA, LS_START_NEW_LOG, LS_WHY_OTHER_CLUSTER, false},
        {GALERA | UNAPPLIED, LS_START_SST, LS_WHY_OTHER_PROVIDER, true},
        {GALERA | UNAPPLIED | BOOTSTRAP, LS_START_REFUSE, LS_WHY_LOSES_COMMITS, false},
        {GALERA_WROTE | UNAPPLIED, LS_START_REFUSE, LS_WHY_LOSES_COMMITS, false},
        {GALERA_WROTE | UNAPPLIED | PERMITTED, LS_START_NEW_LOG, LS_WHY_PERMITTED, false},
        {GALERA_WROTE | LEFT, LS_START_NEW_LOG, LS_WHY_OTHER_PROVIDER, false},
        {GALERA | AHEAD | REBOOTED, LS_START_NEW_LOG, LS_WHY_OTHER_PROVIDER, false},
        /* files that are missing or unfit */
        {NO_LOG, LS_START_NEW_LOG, LS_WHY_NOTHING, false},
        {NO_GRASTATE, LS_START_NEW_LOG, LS_WHY_NO_SAVED_STATE, false},
        {NO_IDENTITY, LS_START_NEW_LOG, LS_WHY_IDENTITY_LOST, false},
        {LOG_DAMAGED, LS_START_NEW_LOG, LS_WHY_LOG_CORRUPT, false},
        {LOG_SHORT, LS_START_NEW_LOG, LS_WHY_LOG_SHORT, false},
        /* bootstraps */
        {BOOTSTRAP | MOVED | RELISTED, LS_START_CONTINUE, LS_WHY_NOTHING, true},
        {BOOTSTRAP | MOVED | RENAMED, LS_START_NEW_MEMBER, LS_WHY_COPY, false},
        {BOOTSTRAP | MOVED | COPIED, LS_START_NEW_MEMBER, LS_WHY_COPY, false},
        {BOOTSTRAP | UNSAFE, LS_START_REFUSE, LS_WHY_UNSAFE, false},
        {BOOTSTRAP | UNSAFE | NO_POSITION, LS_START_REFUSE, LS_WHY_NO_POSITION, false},
        {BOOTSTRAP | IN_SST | NO_POSITION, LS_START_REFUSE, LS_WHY_INTERRUPTED_SST, false},
        {BOOTSTRAP | UNAPPLIED | LOG_DAMAGED, LS_START_NEW_MEMBER, LS_WHY_LOG_CORRUPT, true},
        {BOOTSTRAP | UNAPPLIED | NO_POSITION, LS_START_REFUSE, LS_WHY_LOSES_COMMITS, false},
        {BOOTSTRAP | BEHIND | PERMITTED, LS_START_SST, LS_WHY_PERMITTED, true},
        {BOOTSTRAP | NO_GRASTATE, LS_START_NEW_LOG, LS_WHY_NOTHING, false},
        {BOOTSTRAP | NO_GRASTATE | UNAPPLIED | PAUSED, LS_START_CONTINUE, LS_WHY_NOTHING, true},
        {BOOTSTRAP | NO_GRASTATE | UNAPPLIED | PAUSED | MOVED, LS_START_NEW_LOG, LS_WHY_SNAPSHOT,
         false},
        {BOOTSTRAP | NO_GRASTATE | UNAPPLIED | PAUSED | MOVED | UNFLUSHED, LS_START_REFUSE,
         LS_WHY_LOSES_COMMITS, false},
        {BOOTSTRAP | NO_GRASTATE | UNAPPLIED | MOVED, LS_START_REFUSE, LS_WHY_LOSES_COMMITS, false},
    };
    struct ls_start_evidence ev;

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct ls_start_plan plan = decide(rows[i].traits, &ev);
        if (plan.action != rows[i].action || plan.reason != rows[i].reason ||
            plan.remembers != rows[i].remembers) {
            fail_msg("row %zu: action %u, reason %u, remembers %d. %s", i, plan.action, plan.reason,
                     plan.remembers, plan.text);
        }
    }
}

/* NULL: the plan keeps every rule. */
static const char *broken_rule(unsigned t, const struct ls_start_plan *plan)
{
    bool keeps_id = plan->action == LS_START_CONTINUE || plan->action == LS_START_SST;
    bool known = !has(t, NO_GRASTATE | NO_POSITION);
    bool named = plan->reason == LS_WHY_PERMITTED || plan->reason == LS_WHY_SNAPSHOT;

    if (plan->action == LS_START_REFUSE) {
        return strstr(plan->text, "Bootstrap a node") != NULL ||
                       strstr(plan->text, "lockstepctl recover") != NULL ||
                       strstr(plan->text, " to wsrep_provider_options") != NULL
                   ? NULL
                   : "a refusal names the way on, and is not cut short";
    }
    if (keeps_id && has(t, NO_IDENTITY | LOG_DAMAGED | LOG_SHORT)) {
        return "a member that may have forgotten an acknowledgement does not vote";
    }
    if (plan->action == LS_START_NEW_LOG && has(t, UNAPPLIED) && !plan->set_aside && !named) {
        return "unapplied commits are not discarded unasked";
    }
    if (named && !has(t, PERMITTED) && !(has(t, PAUSED) && has(t, RENAMED | MOVED))) {
        return "only log.discard or a snapshot's mark permits a loss";
    }
    if (plan->remembers && !has(t, BOOTSTRAP) && has(t, RENAMED | MOVED | COPIED | RELISTED)) {
        return "remembered addresses count only for the member that stored them";
    }
    if (plan->log_usable && known && has(t, GALERA | GALERA_WROTE)) {
        return "a log is not applied to what another provider has changed";
    }
    if (keeps_id && has(t, ALONE) && !has(t, LEFT) && has(t, RENAMED) && has(t, MOVED)) {
        return "a clone is no quorum by itself";
    }
    return plan->log_usable && plan->position.seqno != POSITION ? "a log continues a position"
                                                                : NULL;
}

static void test_every_combination(void **state)
{
    struct ls_start_evidence ev;

    (void)state;
    for (unsigned t = 0; t < COMBINED; t++) {
        struct ls_start_plan plan = decide(t, &ev);
        const char *rule = broken_rule(t, &plan);
        if (rule != NULL) {
            fail_msg("traits %#x break the rule: %s. Action %u: %s", t, rule, plan.action,
                     plan.text);
        }
    }
}

static void test_in_place(void **state)
{
    static const struct {
        unsigned traits;
        bool in_place;
    } rows[] = {
        {0, true},
        {CLONED, true}, /* its list is the original's */
        {RELISTED, true},
        {RELISTED | COPIED, true},
        {RELISTED | RENAMED, true},
        {RELISTED | NO_GRASTATE, true},
        {LOG_DAMAGED, true},
        {RELISTED | CLONED, false},
        {COPIED | CLONED, false},
        {MOVED, false},
        {CLEAN | RENAMED | COPIED, false},
        {NO_IDENTITY, false},
        {OTHER_DATA, false},
    };
    struct ls_start_evidence ev;

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (decide(rows[i].traits, &ev).in_place != rows[i].in_place) {
            fail_msg("row %zu", i);
        }
    }
}

/* Such files have no home, so a copy of them cannot be recognised. */
static void test_never_admitted(void **state)
{
    struct ls_start_evidence ev;
    struct ls_start_plan plan = decide(NO_LOG, &ev);

    (void)state;
    ev.files.identity = LS_FOUND_WHOLE;
    ls_start_decide(&ev, &plan);
    assert_int_equal(plan.action, LS_START_SST);
    assert_true(plan.renews_id);
    assert_false(decide(NO_POSITION, &ev).renews_id);
}

static const struct ls_uuid self = {{1}};
static const struct ls_config two = {.group = {{0xc1}},
                                     .epoch_id = {{0xe1}},
                                     .count = 2,
                                     .members = {{.id = {{1}}}, {.id = {{2}}, .addr = "b:1"}}};

static struct ls_start_peers peers_of(unsigned t)
{
    struct ls_start_evidence ev;
    const struct ls_start_plan plan = decide(t, &ev);
    struct ls_start_peers s;

    ls_start_peers_init(&s, &ev, &plan, &self, &two);
    return s;
}

static void test_leads_to(void **state)
{
    const struct ls_start_peer p[] = {
        {.id = {{3}}, .listed = true, .group = theirs, .epoch_id = later},
        {.id = {{4}}, .group = theirs, .epoch_id = later},
        {.id = {{5}}, .group = ours, .epoch_id = epoch},
        {.id = {{2}}, .addr = "b:1", .group = ours},
        {.id = {{6}}, .group = ours, .epoch_id = later},
        {.id = {{7}}},
    };
    const struct ls_start_scene now = {.config = &two, .peers = p, .count = 6};
    const struct ls_start_peers home = peers_of(0), away = peers_of(MOVED);

    (void)state;
    for (size_t i = 0; i < now.count; i++) {
        assert_int_equal(ls_start_peers_leads_to(&home, &now, &p[i]), i < 4);
        assert_int_equal(ls_start_peers_leads_to(&away, &now, &p[i]), i < 2);
    }
    const struct ls_start_peer clone = {
        .id = {{2}}, .addr = "c:1", .group = ours, .epoch_id = later};
    assert_false(ls_start_peers_leads_to(
        &home, &(struct ls_start_scene){.config = &two, .peers = &clone, .count = 1}, &clone));
}

static void test_own_component_goes_first(void **state)
{
    struct ls_start_peer p[] = {
        {.id = {{3}},
         .up = true,
         .listed = true,
         .primary = true,
         .group = ours,
         .epoch_id = later},
        {.id = {{2}}, .up = true, .addr = "b:1", .group = ours, .epoch_id = epoch},
    };
    struct ls_start_scene now = {.config = &two, .peers = p, .count = 2};
    const struct ls_start_peers home = peers_of(0);

    (void)state;
    assert_false(ls_start_peers_may_ask(&home, &now, &p[0]));
    assert_true(ls_start_peers_may_ask(&home, &now, &p[1]));
    now.list_tried = true;
    assert_true(ls_start_peers_may_ask(&home, &now, &p[0]));
    p[1].primary = true;
    assert_false(ls_start_peers_may_ask(&home, &now, &p[0]));
    now.waiting_us = 60000000; /* that peer is frozen */
    assert_true(ls_start_peers_may_ask(&home, &now, &p[0]));

    /* The only member waits for nothing, unlike a node that has left it. */
    struct ls_config one = two;
    one.count = 1;
    now = (struct ls_start_scene){.config = &one, .peers = p, .count = 1};
    one.members[0].id = home.self;
    assert_true(ls_start_peers_may_ask(&home, &now, &p[0]));
    assert_false(ls_start_peers_awaits_other(&home, &now, &two));
    one.members[0].id = p[1].id;
    assert_false(ls_start_peers_may_ask(&home, &now, &p[0]));
    assert_true(ls_start_peers_awaits_other(&home, &now, &two));
}

static struct ls_start_plan decide_again(const struct ls_start_evidence *ev)
{
    struct ls_start_plan plan;

    ls_start_decide(ev, &plan);
    return plan;
}

static bool is_transplanted(unsigned t, uint64_t hardware, bool container)
{
    struct ls_start_evidence ev;

    (void)decide(t, &ev);
    ev.files.home.hardware = 1;
    ev.home.hardware = hardware;
    ev.container = container;
    return decide_again(&ev).transplanted;
}

static void test_other_machines(void **state)
{
    (void)state;
    assert_true(is_transplanted(MOVED | RELISTED, 2, false));
    assert_true(is_transplanted(MOVED | COPIED, 2, true));
    assert_false(is_transplanted(MOVED | RELISTED | COPIED, 1, false)); /* only a new address */
    assert_false(is_transplanted(RELISTED | COPIED, 2, false));         /* a name that follows it */
    assert_false(is_transplanted(MOVED, 2, false));                     /* a pod with its volume */
    assert_false(is_transplanted(MOVED | RELISTED, 2, true));
}

static void test_kept_history(void **state)
{
    struct ls_start_evidence ev;
    struct ls_start_plan plan = decide(NO_GRASTATE, &ev);

    (void)state;
    assert_true(ls_uuid_is_zero(&plan.keeps));
    plan = decide(NO_POSITION | LEFT, &ev);
    assert_true(ls_uuid_is_zero(&plan.keeps));
    plan = decide(NO_POSITION, &ev); /* its vote protects the commits in its log */
    assert_true(ls_uuid_equal(&plan.keeps, &ours));
    plan = decide(UNAPPLIED | PERMITTED, &ev);
    assert_true(ls_uuid_is_zero(&plan.keeps));
    ev.permit.seqno--;
    plan = decide_again(&ev);
    assert_true(ls_uuid_equal(&plan.keeps, &ours));
}

static bool dials_member(unsigned t, const struct ls_start_peer *listed, bool tried)
{
    struct ls_start_peers s = peers_of(t);
    struct ls_config known = two;

    (void)ls_start_peers_update(
        &s, &(struct ls_start_scene){
                .config = &two, .peers = listed, .count = listed != NULL, .list_tried = tried});
    ls_start_peers_filter(&s, &known);
    return known.members[1].addr[0] != '\0';
}

static void test_the_list_goes_first(void **state)
{
    struct ls_start_peer other = {.up = true, .listed = true, .group = theirs, .epoch_id = later};

    (void)state;
    assert_false(dials_member(RELISTED, NULL, false));
    assert_true(dials_member(RELISTED, NULL, true));
    assert_false(dials_member(RELISTED | CLONED, NULL, true));
    assert_true(dials_member(RELISTED, &other, true));
    other.primary = true;
    assert_false(dials_member(RELISTED, &other, true));
}

static void test_snapshot_joins(void **state)
{
    static const struct {
        unsigned traits;
        bool joins;
    } rows[] = {{PAUSED | MOVED, true},  {PAUSED | RENAMED, true},
                {PAUSED | CLONED, true}, {PAUSED, false},
                {MOVED, false},          {PAUSED | MOVED | UNFLUSHED, false}};
    const struct ls_start_answer answer = {.joined = {theirs, 2}, .epoch_id = later};
    struct ls_start_evidence ev;

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct ls_start_plan plan = decide(NO_GRASTATE | UNAPPLIED | rows[i].traits, &ev);

        ev.data.stored_asked = true;
        ev.data.stored = database_of(rows[i].traits);
        ls_start_admitted(&ev, &answer, &plan);
        assert_int_equal(plan.action, rows[i].joins ? LS_START_CONTINUE : LS_START_REFUSE);
    }
}

static void test_welcomed(void **state)
{
    static const struct {
        int64_t joined, refused;
        uint8_t lineage;
        bool by_view, parted, lacks_commit, refuses;
    } rows[] = {
        {POSITION + 9, 0, LS_LINEAGE_PROVEN, true, false, false, false},
        {POSITION + 9, 0, LS_LINEAGE_PURGED, true, false, false, false},
        {POSITION + 9, 0, LS_LINEAGE_BEHIND, true, false, false, false},
        {POSITION + 9, 0, LS_LINEAGE_DIVERGED, true, false, false, true},
        {POSITION + 9, POSITION, LS_LINEAGE_PURGED, true, false, false, true},
        {POSITION, 0, LS_LINEAGE_AHEAD, true, false, false, true},
        {POSITION, 0, 0, true, false, false, true},
        {POSITION, 0, 0, false, true, false, true},
        {POSITION + 9, POSITION, 0, false, true, false, true},
        {POSITION + 9, POSITION, 0, false, false, false, false},
        {POSITION + 9, 0, 0, false, true, false, false},
        {POSITION + 9, 0, 0, false, true, true, true},
    };
    struct ls_start_plan plan;

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct ls_start_answer answer = {.joined = {ours, rows[i].joined},
                                               .epoch_id = later,
                                               .diverged = rows[i].parted,
                                               .lineage = rows[i].lineage,
                                               .lacks_commit = rows[i].lacks_commit};
        struct ls_start_evidence ev = {.position = {ours, POSITION},
                                       .files.refused_seqno = rows[i].refused};
        for (int64_t named = POSITION - 1; named <= POSITION; named++) {
            ev.permit = (struct ls_gtid){ours, named};
            ls_start_welcomed(&ev, &answer, POSITION, rows[i].by_view, &plan);
            if ((plan.action == LS_START_REFUSE) != (rows[i].refuses && named != POSITION)) {
                fail_msg("row %zu, log.discard at %lld: %s", i, (long long)named, plan.text);
            }
        }
    }
}

/* The cluster is far ahead, and its log says nothing of this node's commits. */
static void test_taken_over(void **state)
{
    const uint64_t own = ls_epoch_rank(3, &epoch);
    struct ls_start_answer answer = {.joined = {ours, LAST + 900},
                                     .epoch_id = later,
                                     .rank = ls_epoch_rank(LS_EPOCH_LEAP, &epoch),
                                     .takeover = {.seqno = LAST - 1}};
    struct ls_start_evidence ev;
    struct ls_start_plan plan = decide(NO_GRASTATE | UNAPPLIED, &ev);

    (void)state;
    assert_false(ls_start_taken_over(&ev, &answer, own, LAST - 1, &plan));
    assert_false(ls_start_taken_over(&ev, &answer, answer.rank, LAST, &plan));
    assert_false(ls_start_taken_over(&ev, &answer, own ^ UINT64_C(1) << 32, LAST, &plan));
    assert_true(ls_start_taken_over(&ev, &answer, own, LAST, &plan));
    assert_int_equal(plan.action, LS_START_REFUSE);

    ev.files.member_rank = own; /* a log that was set aside */
    ls_start_admitted(&ev, &answer, &plan);
    assert_int_equal(plan.action, LS_START_REFUSE);
    ev.permit = plan.position;
    ls_start_admitted(&ev, &answer, &plan);
    assert_int_equal(plan.action, LS_START_CONTINUE);

    answer.rank++; /* a second takeover, whose seqno says nothing of the first */
    answer.takeover = (struct ls_takeover){.seqno = LAST + 500, .from = 1};
    assert_true(ls_start_taken_over(&ev, &answer, own, LAST - 5, &plan));
    assert_int_equal(plan.action, LS_START_REFUSE);
    assert_non_null(strstr(plan.text, "the first of them is not known"));
    assert_non_null(strstr(plan.text, "only those that it lacks"));
    assert_null(strstr(plan.text, "seqnos 1 to"));
}

/* An SST has brought the commits up to seqno 210, of which the takeover has kept 205. */
static void test_rebuilt(void **state)
{
    const int64_t none = LS_SEQNO_UNDEFINED;
    const uint64_t own = ls_epoch_rank(3, &epoch);
    struct ls_start_answer answer = {.joined = {ours, 900},
                                     .epoch_id = later,
                                     .rank = ls_epoch_rank(LS_EPOCH_LEAP, &epoch),
                                     .takeover = {.seqno = 205}};
    struct ls_start_evidence ev;
    struct ls_start_plan plan = decide(NO_GRASTATE | UNAPPLIED, &ev);

    (void)state;
    assert_int_equal(ls_start_newest_commit(&ev, 218, 210, 220, false), 218);
    assert_int_equal(ls_start_newest_commit(&ev, none, 210, 220, true), 210);
    assert_int_equal(ls_start_newest_commit(&ev, none, 210, 200, false), 200);
    assert_int_equal(ls_start_newest_commit(&ev, none, 210, none, false), 210);
    assert_int_equal(ls_start_newest_commit(&ev, none, 210, none, true), none);
    assert_int_equal(ls_start_newest_commit(&ev, none, 0, 220, false), none);

    ev.files.base_seqno = 210;
    assert_true(ls_start_taken_over(&ev, &answer, own, 218, &plan));
    assert_non_null(strstr(plan.text, "seqnos 206 to 218"));
    assert_non_null(strstr(plan.text, "--seqno 211-' and repeat them there. Those before seqno"));
    assert_non_null(strstr(plan.text, ":218 to wsrep_provider_options"));

    ev.files.last_commit = none; /* and grastate.dat was removed */
    ev.files.member_rank = own;
    ls_start_decide(&ev, &plan);
    assert_true(plan.set_aside);
    ls_start_admitted(&ev, &answer, &plan);
    assert_int_equal(plan.action, LS_START_REFUSE);
    assert_int_equal(plan.position.seqno, 210);
    assert_null(strstr(plan.text, "lockstepctl log"));
    answer.takeover.seqno = 210;
    ls_start_admitted(&ev, &answer, &plan);
    assert_int_equal(plan.action, LS_START_CONTINUE);
    ev.data.interrupted_sst = true;
    assert_int_equal(ls_start_newest_commit(&ev, none, 210, none, false), none);
}

static void test_admitted(void **state)
{
    struct ls_start_evidence ev;
    struct ls_start_plan plan = decide(NO_GRASTATE | UNAPPLIED, &ev);

    (void)state;
    assert_true(plan.set_aside);
    ls_start_admitted(&ev, &(struct ls_start_answer){.joined = {ours, LAST + 1}, .epoch_id = epoch},
                      &plan);
    assert_int_equal(plan.action, LS_START_CONTINUE);
    ls_start_admitted(&ev, &(struct ls_start_answer){.joined = {theirs, 1}, .epoch_id = later},
                      &plan);
    assert_int_equal(plan.action, LS_START_ASK_POSITION);
    ev.data.stored_asked = true;
    ev.data.stored = (struct ls_gtid){ours, POSITION};
    ls_start_admitted(&ev, &(struct ls_start_answer){.joined = {theirs, 1}, .epoch_id = later},
                      &plan);
    assert_int_equal(plan.action, LS_START_REFUSE);
    ls_start_admitted(&ev, &(struct ls_start_answer){.joined = {ours, LAST}, .epoch_id = later},
                      &plan);
    assert_int_equal(plan.action, LS_START_REFUSE);
    ev.permit = (struct ls_gtid){ours, LAST};
    ls_start_admitted(&ev, &(struct ls_start_answer){.joined = {theirs, 1}, .epoch_id = later},
                      &plan);
    assert_int_equal(plan.reason, LS_WHY_PERMITTED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_table),
        cmocka_unit_test(test_every_combination),
        cmocka_unit_test(test_leads_to),
        cmocka_unit_test(test_welcomed),
        cmocka_unit_test(test_admitted),
        cmocka_unit_test(test_in_place),
        cmocka_unit_test(test_never_admitted),
        cmocka_unit_test(test_own_component_goes_first),
        cmocka_unit_test(test_other_machines),
        cmocka_unit_test(test_kept_history),
        cmocka_unit_test(test_the_list_goes_first),
        cmocka_unit_test(test_taken_over),
        cmocka_unit_test(test_rebuilt),
        cmocka_unit_test(test_snapshot_joins),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
