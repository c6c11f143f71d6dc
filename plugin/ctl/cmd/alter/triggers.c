/* Writes the triggers; see triggers.h. Whatever happens, a row of the shadow table is the copy of a
 * row that the original has now, or else a fault is recorded.
 *
 * - Each trigger first inserts the row, and updates it only if it is there. Looking for a row that
 *   has not been copied yet would lock a gap, and make the application's transactions deadlock.
 * - A row that is deleted is inserted too. Certification knows only the rows that a transaction
 *   changed. If deleting an uncopied row changed nothing in the shadow table, a chunk that had read
 *   the row on another node would not conflict with the delete, and would bring the row back.
 * - Nothing is ignored or replaced: either would drop a row over a duplicate in a new unique key.
 * - A write that does not fit the shadow table succeeds for its client, and fails the copy. */
#include "plugin/ctl/cmd/alter/triggers.h"

#include "plugin/ctl/cmd/alter/job.h"
#include "plugin/ctl/cmd/alter/nodes.h"

#include <mysqld_error.h>
#include <string.h>

#define ATTEMPTS 5

struct writer {
    struct ls_ctl_buf sql;
    struct ls_ctl_buf with; /* the SET STATEMENT that precedes each statement */
    const struct ls_alter_plan *plan;
    const struct ls_alter_run *run;
};

/* MariaDB 11 warns of sql_notes, and the handler would take that warning for the error. */
static const char *without_notes(const struct ls_ctl_cluster *c)
{
    LS_EACH_NODE (n, c) {
        if (n->mysql != NULL && json_object_get(n->variables, "note_verbosity") == NULL) {
            return "sql_notes = 0";
        }
    }
    return "note_verbosity = ''";
}

/* Settings of the client's session that must not count. A note, as for a rounded number, would run
 * the handler. Snapshot isolation would refuse a row that was copied after the snapshot. */
static void write_settings(struct writer *w)
{
    const struct ls_ctl_node *n = w->run->node;

    ls_ctl_buf_add(&w->with, "SET STATEMENT %s", without_notes(&w->run->cluster));
    ls_ctl_buf_sql(&w->with, ", check_constraint_checks = 1, unique_checks = 1, time_zone = '%s'",
                   ls_ctl_variable(n, "time_zone"));
    if (strcmp(ls_ctl_variable(n, "innodb_snapshot_isolation"), "ON") == 0) {
        ls_ctl_buf_add(&w->with, ", innodb_snapshot_isolation = OFF");
    }
    ls_ctl_buf_add(&w->with, " FOR");
}

/* Error 1265 has the SQLSTATE of a warning. Lock conflicts and the like are the client's to repeat.
 * Without its row in the job table a fault could not be recorded, so it is the client's too. */
static void write_fault_handler(struct writer *w)
{
    const char *job = w->run->job;

    ls_ctl_buf_sql(&w->sql,
                   "DECLARE lockstep_n INT; DECLARE lockstep_text TEXT CHARSET utf8mb4;\n"
                   "DECLARE EXIT HANDLER FOR SQLEXCEPTION, 1265 BEGIN\n"
                   "  GET DIAGNOSTICS lockstep_n = NUMBER;\n"
                   "  GET DIAGNOSTICS CONDITION lockstep_n lockstep_text = MESSAGE_TEXT, "
                   "lockstep_n = MYSQL_ERRNO;\n"
                   "  IF lockstep_n IN (1020, 1180, 1205, 1213, 1317) THEN RESIGNAL; END IF;\n"
                   "  %s SELECT COUNT(*) INTO lockstep_n FROM `%s` WHERE id = " LS_ALTER_FAULT_ROW
                   " AND phase <> 'swap' FOR UPDATE;\n"
                   "  IF lockstep_n = 0 THEN RESIGNAL; END IF;\n"
                   "  UPDATE `%s` SET fault = COALESCE(fault, lockstep_text, 'its session keeps no "
                   "error texts') WHERE id = " LS_ALTER_FAULT_ROW ";\n"
                   "END;\n",
                   w->with.text, job, job);
}

/* LOCK TABLES opens the shadow and the job table once for each trigger. The server takes an
 * instance that the present statement has not opened for one in use, and fails with error 1442.
 * These statements never run, but make every write open the tables of all three triggers. */
static void write_all_events(struct writer *w)
{
    const char *table = w->run->table;

    ls_ctl_buf_sql(&w->sql,
                   "IF FALSE THEN REPLACE INTO `%s` () VALUES (); UPDATE `%s` SET `%s` = NULL "
                   "WHERE FALSE; END IF;\n",
                   table, table, w->plan->original.columns.at[0].name);
}

static void write_where(struct writer *w, const char *row)
{
    ls_ctl_buf_add(&w->sql, " WHERE ");
    ls_alter_add_match(&w->sql, w->plan, w->run->names.shadow, row);
}

static void write_insert(struct writer *w, const char *row)
{
    ls_ctl_buf_sql(&w->sql, "%s INSERT INTO `%s` (", w->with.text, w->run->names.shadow);
    ls_alter_add_insert(&w->sql, w->plan, ") VALUES (", row);
    ls_ctl_buf_add(&w->sql, ");\n");
}

static void write_update(struct writer *w)
{
    const struct ls_alter_table *t = &w->plan->changed;
    const char *comma = "";

    ls_ctl_buf_sql(&w->sql, "  %s UPDATE `%s` SET ", w->with.text, w->run->names.shadow);
    LS_EACH_COLUMN(c, &t->columns)
    {
        if (c->source != NULL) {
            ls_ctl_buf_sql(&w->sql, "%s`%s` = NEW.`%s`", comma, c->name, c->source->name);
            comma = ", ";
        }
    }
    LS_EACH_COLUMN(c, &t->columns)
    {
        if (c->source == NULL &&
            strchr(c->default_value, '`') != NULL) { /* it names other columns */
            ls_ctl_buf_sql(&w->sql, ", `%s` = DEFAULT", c->name);
        } else if (c->source == NULL && !c->generated &&
                   ls_is_among(c->type, "datetime timestamp")) {
            /* Its ON UPDATE does not count for a write before the change. */
            ls_ctl_buf_sql(&w->sql, ", `%s` = `%s`.`%s`", c->name, w->run->names.shadow, c->name);
        }
    }
    write_where(w, "NEW");
    ls_ctl_buf_add(&w->sql, ";\n");
}

/* Makes the row's copy exist. A duplicate that is not the row's own copy is a fault. */
static void write_put(struct writer *w, const char *row)
{
    ls_ctl_buf_sql(&w->sql,
                   "BEGIN DECLARE EXIT HANDLER FOR 1062 BEGIN\n"
                   "  %s SELECT COUNT(*) INTO lockstep_n FROM `%s`",
                   w->with.text, w->run->names.shadow);
    write_where(w, row);
    ls_ctl_buf_add(&w->sql, " FOR UPDATE;\n  IF lockstep_n = 0 THEN RESIGNAL; END IF;\n");
    if (strcmp(row, "NEW") == 0) {
        write_update(w);
    }
    ls_ctl_buf_add(&w->sql, "END;\n");
    write_insert(w, row);
    ls_ctl_buf_add(&w->sql, "END;\n");
}

static void write_on_delete(struct writer *w)
{
    write_put(w, "OLD");
    ls_ctl_buf_sql(&w->sql, "%s DELETE FROM `%s`", w->with.text, w->run->names.shadow);
    write_where(w, "OLD");
    ls_ctl_buf_add(&w->sql, ";\n");
}

/* Text is compared as bytes: the new collation may tell apart what the old one does not. */
static void write_on_update(struct writer *w)
{
    const struct ls_alter_key *key = w->plan->identity;

    for (size_t i = 0; i < key->count; i++) {
        const struct ls_table_column *c = key->parts[i].column->source;
        const char *cast = c->charset[0] != '\0' ? "BINARY " : "";
        ls_ctl_buf_sql(&w->sql, "%s %sOLD.`%s` <> %sNEW.`%s`", i == 0 ? "IF" : " OR", cast, c->name,
                       cast, c->name);
    }
    ls_ctl_buf_add(&w->sql, " THEN\n");
    write_on_delete(w);
    ls_ctl_buf_add(&w->sql, "END IF;\n");
    write_put(w, "NEW");
}

static void write_on_insert(struct writer *w)
{
    write_insert(w, "NEW");
}

/* In this order, no row enters the shadow table before its later changes would follow it. */
static const struct {
    const char *event, *suffix;
    void (*write)(struct writer *w);
} triggers[LS_ALTER_TRIGGERS] = {
    {"DELETE", "del", write_on_delete},
    {"UPDATE", "upd", write_on_update},
    {"INSERT", "ins", write_on_insert},
};

struct census {
    int wanted;
    char lacks[sizeof(((struct ls_ctl_node *)NULL)->name)]; /* a node that has fewer; "": none */
};

static bool count_on_node(struct ls_alter_run *r, void *ctx)
{
    struct census *c = ctx;
    LS_AUTO char *other = NULL;
    int ours;
    bool ok = ls_alter_triggers(r, r->table, &ours, &other);

    if (ok && ours < c->wanted) {
        memcpy(c->lacks, r->node->name, sizeof(c->lacks));
    }
    return ok;
}

static bool take_census(struct ls_alter_run *r, struct census *c, int wanted)
{
    *c = (struct census){.wanted = wanted};
    return ls_alter_nodes_reach(r, LS_ALTER_IMPOSSIBLE) && ls_alter_nodes_each(r, count_on_node, c);
}

static bool stop_lacking(struct ls_alter_run *r, const struct census *c)
{
    return ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                         "%s lacks a trigger of the copy, so its writes would be lost. See its "
                         "error log",
                         c->lacks);
}

bool ls_alter_triggers_check(struct ls_alter_run *r)
{
    struct census c;

    return take_census(r, &c, LS_ALTER_TRIGGERS) && (c.lacks[0] == '\0' || stop_lacking(r, &c)) &&
           ls_alter_nodes_agree(r);
}

/* DDL can fail on one node without an error here, so every node is read. */
static bool create_everywhere(struct ls_alter_run *r, size_t i, const char *body)
{
    struct census c = {};

    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        if (!ls_alter_sleep(r, i > 0 ? ls_alter_trigger_pause_us(r) : 0) ||
            !ls_alter_nodes_reach(r, LS_ALTER_IMPOSSIBLE)) {
            return false;
        }
        int64_t view = ls_ctl_status_number(r->node, "wsrep_cluster_conf_id", -1);
        if (!ls_ctl_exec(r->node,
                         "CREATE TRIGGER IF NOT EXISTS `%s`.`%s_%s` AFTER %s ON `%s`.`%s` "
                         "FOR EACH ROW BEGIN\n%sEND",
                         r->db, r->names.stem, triggers[i].suffix, triggers[i].event, r->db,
                         r->table, body) &&
            r->node->error_number != ER_PARSE_ERROR && !ls_alter_conflicted(r->node) &&
            !ls_alter_undecided(r->node)) {
            return ls_alter_failed(r, "create a trigger");
        }
        if (!take_census(r, &c, (int)i + 1)) {
            return false;
        }
        int64_t counted_in = ls_ctl_status_number(r->node, "wsrep_cluster_conf_id", -1);
        if (c.lacks[0] == '\0' && !ls_alter_nodes_agree(r)) {
            return false;
        }
        /* A node that has left cannot be asked, and may come back. */
        if (counted_in != view ||
            ls_ctl_status_number(r->node, "wsrep_cluster_conf_id", -1) != view) {
            return ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                                 "a node has left or joined while a trigger was created, and may "
                                 "lack it. Start again");
        }
        if (c.lacks[0] == '\0') {
            return true;
        }
        if (!ls_alter_exec(r, "flush the table", "FLUSH TABLES %s", r->quoted.text)) {
            return false;
        }
    }
    return stop_lacking(r, &c);
}

bool ls_alter_triggers_create(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    struct writer w = {.plan = p, .run = r};
    bool ok = true;

    write_settings(&w);
    for (size_t i = 0; ok && i < LS_ALTER_TRIGGERS; i++) {
        write_fault_handler(&w);
        write_all_events(&w);
        triggers[i].write(&w);
        ok = create_everywhere(r, i, w.sql.text);
        ls_ctl_buf_free(&w.sql);
    }
    ls_ctl_buf_free(&w.with);
    return ok;
}
