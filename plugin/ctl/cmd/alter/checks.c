/* Disk space, replicas and duplicates; see checks.h. */
#include "plugin/ctl/cmd/alter/checks.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/privileges.h"
#include "plugin/ctl/cmd/alter/nodes.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <string.h>

/* Twice the free space at which a node disconnects itself. */
#define RESERVE_BYTES (INT64_C(128) << 20)

/* Secondary indexes that are filled in the order of the primary key have half-empty pages. */
int64_t ls_alter_space_needed(const struct ls_alter_plan *p)
{
    return p->original.bytes + (p->method == LS_ALTER_BY_COPY ? p->original.bytes / 2 : 0);
}

/* -1 if unknown. Without the status plugin, only a server on this machine can be measured. */
static int64_t free_bytes(struct ls_ctl_node *n)
{
    uint64_t bytes;

    if (n->mysql == NULL) {
        return -1;
    }
    json_auto_t *rows =
        ls_ctl_rows(n, "SHOW GLOBAL STATUS LIKE 'lockstep\\_data\\_disk\\_free\\_bytes'");
    int64_t found = ls_ctl_json_number(json_array_get(rows, 0), "Value", -1);
    if (found < 0 && n->address[0] == '/' &&
        ls_file_free_bytes(ls_ctl_variable(n, "datadir"), &bytes, NULL) == LS_OK) {
        found = (int64_t)bytes;
    }
    return found;
}

bool ls_alter_check_disks(struct ls_alter_run *r)
{
    LS_EACH_NODE (n, &r->cluster) {
        int64_t bytes = free_bytes(n);
        if (bytes >= 0 && bytes < RESERVE_BYTES) {
            return ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                                 "the data disk of %s has only %s left. Free more space there",
                                 n->name, ls_ctl_bytes(bytes).text);
        }
    }
    return true;
}

static bool check_space(struct ls_alter_run *r, struct ls_ctl_node *n, int64_t needed)
{
    int64_t bytes = free_bytes(n);

    if (bytes < 0) {
        ls_ctl_warn("%s does not show its free disk space: check yourself that it has %s", n->name,
                    ls_ctl_bytes(needed).text);
    }
    return bytes < 0 || bytes >= needed ||
           REFUSE(r,
                  "the change needs %s of disk space, and %s has %s. Free more space there; a "
                  "plain ALTER TABLE that rebuilds the table needs about as much",
                  ls_ctl_bytes(needed).text, n->name, ls_ctl_bytes(bytes).text);
}

static bool check_replica(struct ls_alter_run *r, struct ls_ctl_node *n)
{
    LS_AUTO char *running =
        ls_ctl_value(n, "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS "
                        "WHERE VARIABLE_NAME = 'SLAVES_RUNNING'");

    if (running == NULL) {
        return ls_alter_failed_on(r, n, "look for running replicas");
    }
    return strcmp(running, "0") == 0 ||
           REFUSE(r,
                  "%s is a replica of another server, whose writes could be neither copied "
                  "nor held back. Change the table on that server, or STOP SLAVE until this "
                  "command has ended",
                  n->name);
}

/* Triggers do not fire for the rows of an asynchronous primary, and those lack helper columns. */
static bool needs_own_writers(const struct ls_alter_plan *p)
{
    return p->method == LS_ALTER_BY_COPY || p->in_steps;
}

static bool check_unseen(struct ls_alter_run *r, const struct ls_alter_plan *p, int64_t needed)
{
    LS_AUTO char *replica = needs_own_writers(p) ? ls_alter_nodes_unseen_replica(r) : NULL;
    bool ok = replica == NULL ||
              REFUSE(r,
                     "%s cannot be asked, and may be a replica of another server, whose "
                     "writes would not be copied. STOP SLAVE there until this command has ended",
                     replica);

    if (ok && !ls_alter_nodes_has_all(r)) {
        ls_ctl_warn("not all nodes accept this account: check yourself that each has %s of free "
                    "disk space",
                    ls_ctl_bytes(needed).text);
    }
    return ok;
}

/* Adds the part's value as the new key would compare it. False if only the change can tell. */
static bool add_part(struct ls_ctl_buf *sql, const struct ls_alter_part *part)
{
    const struct ls_table_column *c = part->column;

    if (c->source == NULL) { /* a new column: the same value in every row? */
        ls_ctl_buf_add(sql, "''");
        return !c->generated && !c->is_auto_increment && strcmp(c->default_value, "NULL") != 0 &&
               (c->default_value[0] == '\0' || strchr("'-0123456789", c->default_value[0]) != NULL);
    }
    if (ls_alter_conversion(c) == LS_ALTER_OTHER) {
        ls_ctl_buf_add(sql, "''");
        return false;
    }
    ls_ctl_buf_add(sql, "%s", part->length > 0 ? "LEFT(" : "");
    if (c->charset[0] != '\0') {
        ls_ctl_buf_sql(sql, "CONVERT(`%s` USING `%s`) COLLATE `%s`", c->source->name, c->charset,
                       c->collation);
    } else {
        ls_ctl_buf_sql(sql, "`%s`", c->source->name);
    }
    if (part->length > 0) {
        ls_ctl_buf_add(sql, ", %" PRId64 ")", part->length);
    }
    /* GROUP BY may compare only the start of a long value. */
    return part->length > 0 || (strstr(c->type, "text") == NULL && strstr(c->type, "blob") == NULL);
}

static bool check_unique(struct ls_alter_run *r, const struct ls_alter_key *key)
{
    LS_AUTO_BUF struct ls_ctl_buf shown = {}, group = {}, known = {};
    bool decidable = true;

    for (size_t i = 0; i < key->count; i++) {
        LS_AUTO_BUF struct ls_ctl_buf value = {};
        decidable = add_part(&value, &key->parts[i]) && decidable;
        ls_ctl_buf_add(&shown, ", CONVERT(%s USING utf8mb4)", value.text);
        ls_ctl_buf_add(&group, "%s%s", i > 0 ? ", " : "", value.text);
        ls_ctl_buf_add(&known, "%s%s IS NOT NULL", i > 0 ? " AND " : "", value.text);
    }
    if (!decidable) {
        return true;
    }
    ls_ctl_say(LS_CTL_PLAIN, "Looking for duplicates under the unique key %s", key->name);
    json_auto_t *rows =
        ls_alter_rows(r, "look for duplicates",
                      "SELECT COUNT(*) AS lockstep_n, LEFT(CONCAT_WS('-'%s), 100) AS "
                      "lockstep_value FROM `%s`.`%s` WHERE %s GROUP BY %s "
                      "HAVING COUNT(*) > 1 ORDER BY NULL LIMIT 1",
                      shown.text, r->db, r->table, known.text, group.text);
    const json_t *row = json_array_get(rows, 0);
    return rows != NULL &&
           (row == NULL ||
            REFUSE(r,
                   "%s rows have the value '%s' in the unique key %s. Remove the duplicates "
                   "first, or add a key that is not unique",
                   ls_ctl_json_get(row, "lockstep_n"), ls_ctl_json_get(row, "lockstep_value"),
                   key->name));
}

bool ls_alter_check_before(struct ls_alter_run *r, const struct ls_alter_plan *p, int64_t bytes)
{
    int64_t needed = (bytes > 0 ? bytes : 0) + RESERVE_BYTES;

    if (!ls_ctl_has_privilege(r->node, "REFERENCES", NULL)) {
        ls_ctl_warn("check yourself that no foreign key of another database refers to the table: "
                    "this account sees only those of tables on which it has privileges");
    }
    LS_EACH_NODE (n, &r->cluster) {
        if (n->mysql != NULL &&
            (!check_space(r, n, needed) || (needs_own_writers(p) && !check_replica(r, n)))) {
            return false;
        }
    }
    if (!check_unseen(r, p, needed)) {
        return false;
    }
    for (size_t i = 0; i < p->changed.key_count; i++) {
        if (!ls_alter_key_covers(p, &p->changed.keys[i], true) &&
            !check_unique(r, &p->changed.keys[i])) {
            return false;
        }
    }
    return true;
}
