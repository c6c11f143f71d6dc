/* Ownership of a copy, its phases, and the removal of its objects; see job.h. */
#include "plugin/ctl/cmd/alter/job.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/alter/nodes.h"
#include "plugin/ctl/cmd/alter/table.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

#define BEAT_US 500000
#define LEASE_US 10000000
#define POLL_US 200000
#define SWEEP_ROUNDS 5
#define OWN_ATTEMPTS 50
#define WHAT "update the job table"
#define REMOVE "remove the copy"

static const char *const phases[] = {"setup", "copy", "swap", "undo", "done"};

static void *beat(void *arg)
{
    struct ls_alter_job *j = arg;
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    int64_t pause_us = 0;

    while (!ls_latch_wait(&j->stops, pause_us)) {
        if (n->mysql != NULL || ls_ctl_connect(n)) {
            (void)ls_ctl_exec(
                n, "UPDATE `%s`.`%s` SET beat = beat + 1 WHERE id = 1 AND owner = %" PRId64,
                j->run->db, j->run->job, j->owner);
        }
        pause_us = BEAT_US;
    }
    return NULL;
}

static bool start_beating(struct ls_alter_job *j)
{
    ls_latch_init(&j->stops);
    j->beating = ls_thread_start(&j->thread, "ls-alter-beat", beat, j);
    return j->beating || ls_alter_stop(j->run, LS_ALTER_CUT_OFF, "cannot start a thread");
}

static void stop_beating(struct ls_alter_job *j)
{
    if (j->beating) {
        j->beating = false;
        ls_latch_open(&j->stops);
        ls_thread_join(j->thread);
        ls_latch_destroy(&j->stops);
    }
}

/* Triggers come first, in the order in which they can be dropped: the reverse of their creation. */
static json_t *list_objects(struct ls_alter_run *r)
{
    return ls_alter_rows(
        r, "look for an earlier copy",
        "SELECT 'TRIGGER' AS kind, TRIGGER_NAME AS name, "
        "FIELD(EVENT_MANIPULATION, 'INSERT', 'UPDATE', 'DELETE') AS place "
        "FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = '%s' AND "
        "BINARY TRIGGER_NAME REGEXP '^%s_[0-9a-f]{6}_(ins|upd|del)$' UNION ALL "
        "SELECT 'TABLE', TABLE_NAME, 4 + (TABLE_NAME LIKE '%%old') FROM information_schema.TABLES "
        "WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME REGEXP '^%s_[0-9a-f]{6}_(new|old)$' ORDER BY "
        "place",
        r->db, r->prefix, r->db, r->prefix);
}

bool ls_alter_job_has_remains(struct ls_alter_run *r, bool *found)
{
    json_auto_t *objects = list_objects(r);
    bool ok = objects != NULL && ls_alter_exists(r, r->job, found);

    *found = ok && (*found || json_array_size(objects) > 0);
    return ok;
}

static bool create_table(struct ls_alter_run *r)
{
    bool exists;

    return ls_alter_exists(r, r->job, &exists) &&
           (exists ||
            ls_alter_exec(r, "create the job table",
                          "CREATE TABLE IF NOT EXISTS `%s`.`%s` (id TINYINT PRIMARY KEY, "
                          "owner BIGINT NOT NULL, beat BIGINT NOT NULL DEFAULT 0, "
                          "account TEXT, node TEXT, node_uuid TEXT, session BIGINT UNSIGNED, "
                          "copy INT NOT NULL DEFAULT 0, phase VARCHAR(8) NOT NULL DEFAULT 'setup', "
                          "clauses LONGTEXT, definition CHAR(64), fault TEXT) "
                          "ENGINE=InnoDB CHARSET=utf8mb4 COMMENT='lockstepctl alter'",
                          r->db, r->job));
}

/* The owner's session has ended on a node that we can ask. An account sees its own sessions. */
static bool is_gone(const struct ls_alter_run *r, const json_t *row)
{
    bool gone = ls_ctl_json_number(row, "owner", 0) == 0;

    for (size_t i = 0; !gone && i < r->cluster.count; i++) {
        struct ls_ctl_node *n = r->cluster.nodes[i];
        if (n->mysql == NULL ||
            !ls_ctl_status_is(n, "wsrep_gcomm_uuid", ls_ctl_json_get(row, "node_uuid"))) {
            continue;
        }
        LS_AUTO char *answer = ls_ctl_value(
            n,
            "SELECT BINARY SUBSTRING_INDEX(USER(), '@', 1) = '%s' AND NOT EXISTS (SELECT 1 FROM "
            "information_schema.PROCESSLIST WHERE ID = %" PRId64 ")",
            ls_ctl_json_get(row, "account"), ls_ctl_json_number(row, "session", 0));
        gone = answer != NULL && strcmp(answer, "1") == 0;
    }
    return gone;
}

struct watch {
    int64_t owner, beat, since_us;
    bool reported;
    unsigned failures; /* of this run's attempts */
};

/* One attempt, whose result the next look at the row shows. A sealed job stays sealed. Error 1180
 * can also be a refusal, which no attempt gets past. */
static bool try_to_own(struct ls_alter_job *j, const json_t *row, struct watch *w)
{
    struct ls_alter_run *r = j->run;
    struct ls_ctl_node *n = r->node;
    LS_AUTO_BUF struct ls_ctl_buf me = {};
    bool ok;

    ls_ctl_buf_sql(&me,
                   "owner = %" PRId64 ", account = SUBSTRING_INDEX(USER(), '@', 1), node = '%s', "
                   "node_uuid = '%s', session = CONNECTION_ID()",
                   j->owner, n->name, ls_ctl_status(n, "wsrep_gcomm_uuid"));
    if (row == NULL) {
        ok = ls_ctl_exec(n, "INSERT INTO `%s`.`%s` SET id = 1, %s", r->db, r->job, me.text);
    } else {
        ok = ls_ctl_exec(
            n, "UPDATE `%s`.`%s` SET %s WHERE id = 1 AND owner = %" PRId64 " AND beat = %" PRId64,
            r->db, r->job, me.text, ls_ctl_json_number(row, "owner", 0),
            ls_ctl_json_number(row, "beat", 0));
    }
    const bool may_pass =
        ls_alter_conflicted(n) || ls_alter_undecided(n) || n->error_number == ER_DUP_ENTRY;
    return ok || (may_pass && ++w->failures < OWN_ATTEMPTS ? ls_alter_sleep(r, POLL_US)
                                                           : ls_alter_failed(r, WHAT));
}

/* The row is another run's, or missing. */
static bool contend(struct ls_alter_job *j, const json_t *row, struct watch *w)
{
    struct ls_alter_run *r = j->run;
    int64_t owner = ls_ctl_json_number(row, "owner", 0), count = ls_ctl_json_number(row, "beat", 0);

    if (row == NULL || is_gone(r, row)) {
        return try_to_own(j, row, w) && ls_alter_sleep(r, 0);
    }
    if (owner != w->owner) {
        *w = (struct watch){owner, count, ls_clock_us(), w->reported, w->failures};
    } else if (count != w->beat) {
        return REFUSE(r,
                      "another lockstepctl alter is working on it, as %s in connection %s of "
                      "%s. Wait for it, or stop it",
                      ls_ctl_json_get(row, "account"), ls_ctl_json_get(row, "session"),
                      ls_ctl_json_get(row, "node"));
    }
    int64_t silent_us = ls_clock_us() - w->since_us;
    if (silent_us > LEASE_US / 4 && !w->reported) {
        w->reported = true;
        ls_ctl_warn("the earlier run on %s does not respond; taking over after %d s",
                    ls_ctl_json_get(row, "node"), LEASE_US / 1000000);
    }
    return (silent_us < LEASE_US || try_to_own(j, row, w)) && ls_alter_sleep(r, POLL_US);
}

static bool take_record(struct ls_alter_job *j, const json_t *row)
{
    struct ls_alter_run *r = j->run;
    int64_t same = 0;

    j->owned = true;
    j->change = ls_ctl_format("%s", ls_ctl_json_get(row, "clauses"));
    j->inherited = j->change[0] != '\0';
    for (size_t i = 0; i < sizeof(phases) / sizeof(phases[0]); i++) {
        if (ls_ctl_json_is(row, "phase", phases[i])) {
            j->phase = (enum ls_alter_phase)i;
        }
    }
    ls_alter_name_copy(r, (uint32_t)ls_ctl_json_number(row, "copy", 0));
    LS_AUTO char *definition = start_beating(j) ? ls_alter_definition(r, r->table) : NULL;
    bool ok =
        definition != NULL && ls_alter_number(r, &same, WHAT, "SELECT SHA2('%s', 256) = '%s' AS n",
                                              definition, ls_ctl_json_get(row, "definition"));
    j->same_definition = same == 1;
    return ok;
}

bool ls_alter_job_take_ownership(struct ls_alter_run *r, struct ls_alter_job *j)
{
    struct watch w = {};
    bool ok = true;

    *j = (struct ls_alter_job){.run = r, .owner = (int64_t)(ls_os_random() >> 2 | 1)};
    while (ok && !j->owned) {
        if (!ls_alter_catch_up(r) || !create_table(r)) {
            return false;
        }
        json_auto_t *rows =
            ls_alter_rows(r, WHAT, "SELECT * FROM `%s`.`%s` WHERE id = 1", r->db, r->job);
        const json_t *row = json_array_get(rows, 0);
        ok =
            rows != NULL && (ls_ctl_json_number(row, "owner", 0) == j->owner ? take_record(j, row)
                                                                             : contend(j, row, &w));
    }
    if (!ok && !j->owned && r->node->error_number == ER_NO_SUCH_TABLE) {
        r->end = LS_ALTER_GOING;
        REFUSE(r, "another lockstepctl alter has just ended. Check the table, and try again");
    }
    return ok;
}

/* Reads both rows. checks_fault: a trigger's fault fails it too. */
static bool still_owned(struct ls_alter_job *j, bool checks_fault)
{
    struct ls_alter_run *r = j->run;
    bool exists;

    if (!ls_alter_exists(r, r->job, &exists)) {
        return false;
    }
    json_auto_t *rows =
        exists ? ls_alter_rows(r, WHAT, "SELECT owner, fault FROM `%s`.`%s` ORDER BY id", r->db,
                               r->job)
               : json_array();
    if (rows == NULL) {
        return false;
    }
    const char *fault = json_string_value(json_object_get(json_array_get(rows, 1), "fault"));
    j->owned = ls_ctl_json_number(json_array_get(rows, 0), "owner", 0) == j->owner;
    if (!j->owned) {
        r->end = LS_ALTER_GOING; /* this explains any earlier failure */
        return ls_alter_stop(r, LS_ALTER_REPLACED,
                             "another run has taken over or cancelled the copy, or its job "
                             "table was dropped");
    }
    return !checks_fault || fault == NULL ||
           ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                         "a row that was written meanwhile does not fit the changed table: %s",
                         fault);
}

bool ls_alter_job_is_ours(struct ls_alter_job *j)
{
    return still_owned(j, false);
}

bool ls_alter_job_check(struct ls_alter_job *j)
{
    return still_owned(j, true);
}

bool ls_alter_job_renew(struct ls_alter_job *j, const char *definition)
{
    struct ls_alter_run *r = j->run;
    uint32_t id = (uint32_t)(ls_os_random() & 0xffffff);

    ls_alter_name_copy(r, id);
    j->phase = LS_ALTER_SETUP;
    return ls_alter_exec(r, WHAT,
                         "UPDATE `%s`.`%s` SET copy = %u, phase = 'setup', clauses = '%s', "
                         "definition = SHA2('%s', 256) WHERE id = 1 AND owner = %" PRId64,
                         r->db, r->job, id, r->change.text.text, definition, j->owner) &&
           ls_alter_job_is_ours(j) &&
           ls_alter_exec(r, WHAT,
                         "REPLACE INTO `%s`.`%s` (id, owner) VALUES (" LS_ALTER_FAULT_ROW ", 0)",
                         r->db, r->job);
}

/* Both rows change in one statement. A trigger that records a fault changes the second row too, so
 * certification puts the two in an order, whichever nodes they run on. */
static bool set_phase(struct ls_alter_job *j, enum ls_alter_phase phase, const char *condition)
{
    struct ls_alter_run *r = j->run;

    j->phase = phase;
    return ls_alter_exec(r, WHAT,
                         "UPDATE `%s`.`%s` AS one, `%s`.`%s` AS two SET one.phase = '%s', "
                         "two.phase = '%s' WHERE one.id = 1 AND two.id = " LS_ALTER_FAULT_ROW
                         " AND one.owner = %" PRId64 "%s",
                         r->db, r->job, r->db, r->job, phases[phase], phases[phase], j->owner,
                         condition);
}

bool ls_alter_job_enter(struct ls_alter_job *j, enum ls_alter_phase phase)
{
    bool ok = set_phase(j, phase, "");

    return ls_alter_job_is_ours(j) && ok;
}

bool ls_alter_job_seal(struct ls_alter_job *j)
{
    return set_phase(j, LS_ALTER_SWAP, " AND two.fault IS NULL") && ls_alter_job_check(j);
}

struct sweep {
    struct ls_alter_job *job;
    const char *kind;
    size_t dropped;
};

static bool sweep_node(struct ls_alter_run *r, void *ctx)
{
    struct sweep *s = ctx;
    json_auto_t *objects = list_objects(r);
    /* In this order, so that no object of a later owner is on the list. */
    bool ok = objects != NULL && ls_alter_job_is_ours(s->job);

    for (size_t i = 0; ok && i < json_array_size(objects); i++) {
        const json_t *object = json_array_get(objects, i);
        if (!ls_ctl_json_is(object, "kind", s->kind)) {
            continue;
        }
        if (s->dropped++ > 0 && strcmp(s->kind, "TRIGGER") == 0) {
            (void)ls_ctl_sleep(ls_alter_trigger_pause_us(r));
        }
        ok = ls_alter_exec(r, REMOVE, "DROP %s IF EXISTS `%s`.`%s`", s->kind, r->db,
                           ls_ctl_json_get(object, "name"));
    }
    return ok;
}

/* DROP TRIGGER is not replicated by a node that lacks the trigger, and can fail on single nodes. A
 * trigger that outlives its shadow table makes every write fail, so all nodes are read until none
 * has one. */
static bool sweep_triggers(struct ls_alter_job *j)
{
    struct sweep s = {j, "TRIGGER", 1};

    for (int round = 0; s.dropped > 0; round++) {
        if (round == SWEEP_ROUNDS) {
            return ls_alter_stop(j->run, LS_ALTER_CUT_OFF,
                                 "a node keeps a trigger of the copy. See the error logs");
        }
        s.dropped = 0;
        if (!ls_alter_nodes_each(j->run, sweep_node, &s)) {
            return false;
        }
    }
    return ls_alter_nodes_agree_on_triggers(j->run);
}

/* Deleting a large file takes long, and all commits would wait for that in a replicated DROP TABLE.
 * So each node empties the old table by itself first, if it can. */
static bool empty_old_table(struct ls_alter_run *r, void *ctx)
{
    if (!ls_alter_stop_replicating(r)) {
        return true;
    }
    (void)ls_ctl_exec(r->node, "TRUNCATE TABLE `%s`.`%s` WAIT 2", r->db, r->names.old);
    return ls_alter_replicate_again(r, REMOVE);
}

bool ls_alter_job_sweep(struct ls_alter_job *j, bool all)
{
    struct ls_alter_run *r = j->run;
    bool ok = ls_alter_nodes_refresh(r) && sweep_triggers(j) &&
              (j->phase != LS_ALTER_DONE || ls_alter_nodes_each(r, empty_old_table, NULL)) &&
              sweep_node(r, &(struct sweep){j, "TABLE", 0});

    if (ok && all && (ok = ls_alter_job_is_ours(j))) {
        stop_beating(j);
        ok = ls_alter_exec(r, REMOVE, "DROP TABLE IF EXISTS `%s`.`%s`", r->db, r->job);
        j->owned = !ok;
    }
    return ok;
}

void ls_alter_job_release(struct ls_alter_job *j)
{
    stop_beating(j);
    if (j->owned && j->run->node->mysql != NULL) {
        struct ls_alter_run *r = j->run;
        r->node->timeout_us = ls_ctl_common.timeout_us;
        (void)ls_ctl_exec(r->node,
                          "UPDATE `%s`.`%s` SET owner = 0 WHERE owner = %" PRId64 " AND id = 1",
                          r->db, r->job, j->owner);
    }
    free(j->change);
    j->change = NULL;
}
