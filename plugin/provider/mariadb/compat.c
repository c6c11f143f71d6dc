/* Names the guarantees that are lost with the symbols and layouts that this server lacks. */
#include "plugin/provider/mariadb/compat.h"

#include "plugin/provider/mariadb/hooks/hooks.h"
#include "plugin/provider/mariadb/hooks/redo_write.h"
#include "plugin/provider/mariadb/server/connection_fields.h"
#include "plugin/provider/mariadb/server/innodb.h"
#include "plugin/provider/mariadb/server/lock_waits.h"
#include "plugin/provider/mariadb/server/replayers.h"
#include "plugin/provider/mariadb/server/series.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/symbols.h"
#include "plugin/provider/mariadb/server/victim.h"
#include "plugin/records/checked_build.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The worst come first, because the error log cuts long lines. */
static const struct guarantee {
    unsigned bit;
    const char *name, *loss;
} guarantees[] = {
    {LS_FOR_ROLLBACK, "rollback",
     "without log_bin, rows of a failed statement or savepoint stay on the other nodes"},
    {LS_FOR_ANSWERS, "answers",
     "after a conflict, a client may get OK for what was lost or done twice"},
    {LS_FOR_REFUSED_DDL, "refused-ddl", "DDL that this server refuses may run on the other nodes"},
    {LS_FOR_REPLACE, "replace", "a failed CREATE OR REPLACE TABLE may drop a table on one node"},
    {LS_FOR_EQUAL_DDL, "equal-ddl", "some harmless DDL is refused, or differs between nodes"},
    {LS_FOR_KILL, "kill", "killed DDL may hang, or run on the other nodes only"},
    {LS_FOR_BACKUP, "backup", "DDL during a mariabackup SST from this node may corrupt the joiner"},
    {LS_FOR_DURABILITY, "durability",
     "a crash may lose commits on this node unless innodb_flush_log_at_trx_commit=1"},
    {LS_FOR_GTID, "gtid", "with wsrep_gtid_mode, a restarted node may use another GTID domain"},
    {LS_FOR_DEADLOCK, "deadlock", "a LOCK TABLES session can hang this node until it is restarted"},
    {LS_FOR_STREAMS, "streams", "DDL may hang on a streaming transaction of another node"},
    {LS_FOR_DIGESTS, "digests", "definitions that differ after DDL are not reported"},
    {LS_FOR_KEYS, "keys", "concurrent writes to one table on different nodes always conflict"},
    {LS_FOR_PURGE, "purge", "DDL may stop InnoDB's purge, and memory then grows"},
    {LS_FOR_TRANSPARENT, "transparent",
     "cluster.transparent is refused, and while it is on this node takes no writes"},
    {LS_FOR_TRIGGERS, "triggers", "CREATE TRIGGER under writers may fail on this node only"},
    {LS_FOR_ALTER, "alter", "lockstepctl alter may hold up commits for seconds, again and again"},
    {LS_FOR_BUILD, "build-ahead", "a long ALTER TABLE stops all writes, and KILL does not end it"},
    {LS_FOR_RECOVERY, "recovery",
     "a crash may cost an SST, or repeat a transaction of an asynchronous source"},
    {LS_FOR_LOCK_RETRY, "lock-retry", "an applier may wait for innodb_lock_wait_timeout"},
    {LS_FOR_EARLY_REFUSAL, "early-refusal",
     "without quorum, new statements wait for evs.suspect_timeout"},
    {LS_FOR_READ_ONLY, "read-only", "a read_only node may stay the leader, leaving no writer"},
    {LS_FOR_BINLOG, "binlog", "log_bin forces innodb_flush_log_at_trx_commit=1"},
    {LS_FOR_SINGLE_SYNC, "single-sync", "a commit also waits for InnoDB's sync"},
    {LS_FOR_SEARCH, "row-search", "a statement on a table without a key applies in quadratic time"},
    {LS_FOR_WAITS, "waits", "a waiting commit holds up the thread pool and KILL"},
};

static ls_mutex lock = LS_MUTEX_STATIC; /* for `missing` and `notes` after init */

/* What is missing for one guarantee. */
struct list {
    unsigned bit;
    char text[LS_COMPAT_TEXT_SIZE / 8];
};

static void add(void *ctx, const char *what, unsigned needed_for)
{
    struct list *l = ctx;
    size_t used = strlen(l->text);

    if ((needed_for & l->bit) != 0) {
        snprintf(l->text + used, sizeof(l->text) - used, "%s%s", used > 0 ? ", " : "", what);
    }
}

static void add_layouts(struct list *l, const struct ls_innodb *innodb)
{
    if (!ls_lock_waits_known()) {
        add(l, "layout of MDL_wait_for_graph_visitor", LS_FOR_DEADLOCK);
    }
    if (!ls_replayers_are_known()) {
        add(l, "layout of LOCK_wsrep_replaying", LS_FOR_DEADLOCK);
    }
    if (!ls_server_shows_replicas()) {
        add(l, "layout of LOCK_active_mi", LS_FOR_EARLY_REFUSAL);
    }
    if (ls_victim_layout_is_unknown()) {
        add(l, "layout of THD", LS_FOR_STREAMS);
    }
    if (ls_connection_fields_are_unknown()) {
        add(l, "layout of THD", LS_FOR_ANSWERS);
    }
    if (ls_series() == NULL) {
        char what[64];

        snprintf(what, sizeof(what), "layout of InnoDB's commit in server series %u.%u",
                 ls_series_release() / 10000, ls_series_release() / 100 % 100);
        add(l, ls_series_release() != 0 ? what : "the server's series", LS_FOR_SINGLE_SYNC);
    }
    ls_hooks_each_missing(add, l);
    if (innodb->strict_mode == NULL) {
        add(l, "innodb_strict_mode", LS_FOR_REFUSED_DDL);
    }
    if (innodb->flush_at_commit == NULL) {
        add(l, "innodb_flush_log_at_trx_commit", LS_FOR_DURABILITY);
    }
    if (innodb->flush_timeout == NULL) {
        add(l, "innodb_flush_log_at_timeout", LS_FOR_DURABILITY);
    }
    if (innodb->lock_wait_timeout == NULL) {
        add(l, "innodb_lock_wait_timeout", LS_FOR_LOCK_RETRY);
    }
}

/* A server whose wsrep_abort_thd takes the victim's lock would hang, because its caller here holds
 * that already. */
static void check_release(struct ls_compat *c)
{
    c->release = ls_series_release();
    c->untested = !ls_series_build_is_tested();
    c->oldest = ls_series() != NULL ? ls_series()->oldest_tested : 0;
    if (ls_series_abort_locks_victim()) {
        ls_symbols.abort_transaction = NULL;
    }
}

static bool is_server(void)
{
    return ls_symbols.version != NULL || ls_symbols.current != NULL ||
           ls_symbols.shutting_down != NULL;
}

static void find_missing(struct list *l, const struct ls_innodb *innodb)
{
    ls_symbols_each_missing(add, l);
    if (l->text[0] == '\0') { /* else a layout is unknown merely because its symbols are */
        add_layouts(l, innodb);
    }
}

static void list_missing(const struct ls_innodb *innodb, char out[LS_COMPAT_TEXT_SIZE])
{
    out[0] = '\0';
    for (size_t i = 0; i < sizeof(guarantees) / sizeof(guarantees[0]); i++) {
        const struct guarantee *g = &guarantees[i];
        struct list l = {.bit = g->bit};
        size_t used = strlen(out);

        find_missing(&l, innodb);
        if (l.text[0] != '\0') {
            snprintf(out + used, LS_COMPAT_TEXT_SIZE - used, "%s%s: %s (missing: %s)",
                     used > 0 ? "; " : "", g->name, g->loss, l.text);
        }
    }
}

void ls_compat_check(struct ls_compat *c, const struct ls_innodb *innodb)
{
    memset(c, 0, sizeof(*c));
    if (is_server()) {
        check_release(c);
        ls_build_id_read(c->build);
        list_missing(innodb, c->missing);
    }
}

static bool is_noted_in(const char *parent, const char *build)
{
    char path[PATH_MAX];

    if (parent == NULL || parent[0] != '/' || build[0] == '\0') {
        return false;
    }
    snprintf(path, sizeof(path), "%s/" LS_CHECKED_BUILDS_NAME "/%s", parent, build);
    return ls_file_exists(path);
}

static bool is_checked(const struct ls_compat *c)
{
    return !c->untested || getenv(LS_CHECKED_BUILDS_TRIAL) != NULL ||
           is_noted_in(LS_CHECKED_BUILDS_PARENT, c->build) ||
           is_noted_in(getenv(LS_CHECKED_BUILDS_VARIABLE), c->build);
}

void ls_compat_choose_redo_hook(struct ls_compat *c, bool wanted)
{
    if (!wanted) {
        c->no_redo_hook = ", which redo.hook=no turns off";
    } else if (!is_checked(c)) {
        c->no_redo_hook =
            ", until 'lockstepctl test-server' has checked this build and the node has restarted";
    } else {
        ls_redo_write_permit();
    }
}

static void list_notes(const struct ls_compat *c, const struct ls_innodb *innodb,
                       char out[LS_COMPAT_NOTES_SIZE])
{
    struct list l = {.bit = LS_FOR_REDO};

    find_missing(&l, innodb);
    if (l.text[0] != '\0') {
        snprintf(out, LS_COMPAT_NOTES_SIZE,
                 "redo: a crash may, rarely, double or lose rows on this node, as on a plain "
                 "server (missing: %s%s)",
                 l.text,
                 c->no_redo_hook != NULL && strstr(l.text, "hook") != NULL ? c->no_redo_hook : "");
    }
}

static void warn_of_missing(const struct ls_compat *c)
{
    if (c->missing[0] != '\0') {
        ls_warn("This server lacks internals that Lockstep relies on. Use a current, stock "
                "MariaDB " LS_SERIES_NAMES
                ". The node starts without these guarantees (lockstep_server_missing): %s",
                c->missing);
    }
}

void ls_compat_recheck(struct ls_compat *c, const struct ls_innodb *innodb)
{
    char now[LS_COMPAT_TEXT_SIZE] = "", notes[LS_COMPAT_NOTES_SIZE] = "";
    struct list transparent = {.bit = LS_FOR_TRANSPARENT};

    if (is_server()) {
        list_missing(innodb, now);
        list_notes(c, innodb, notes);
        find_missing(&transparent, innodb);
    }
    c->lacks_transparent = transparent.text[0] != '\0';
    if (notes[0] != '\0') {
        ls_info(
            "The node runs without a workaround for a fault of MariaDB (lockstep_server_notes): %s",
            notes);
    }
    ls_mutex_lock(&lock);
    memcpy(c->notes, notes, sizeof(notes));
    if (strcmp(now, c->missing) != 0) {
        memcpy(c->missing, now, sizeof(now));
        warn_of_missing(c);
    }
    ls_mutex_unlock(&lock);
}

const char *ls_compat_missing(const struct ls_compat *c, char out[LS_COMPAT_TEXT_SIZE])
{
    ls_mutex_lock(&lock);
    memcpy(out, c->missing, strlen(c->missing) + 1);
    ls_mutex_unlock(&lock);
    return out;
}

const char *ls_compat_notes(const struct ls_compat *c, char out[LS_COMPAT_NOTES_SIZE])
{
    ls_mutex_lock(&lock);
    memcpy(out, c->notes, strlen(c->notes) + 1);
    ls_mutex_unlock(&lock);
    return out;
}

void ls_compat_warn(const struct ls_compat *c)
{
    unsigned major = c->release / 10000, minor = c->release / 100 % 100;

    if (c->untested && c->oldest == 0) {
        ls_warn("Lockstep was never tested with server series %u.%u, and relies on the server's "
                "internals. Use MariaDB " LS_SERIES_NAMES
                ", or run 'lockstepctl test-server' before "
                "production use",
                major, minor);
    } else if (c->release < c->oldest) {
        ls_warn("Lockstep was never tested with a server as old as %u.%u.%u, and relies on the "
                "server's internals. Update to MariaDB %u.%u.%u or later, or run 'lockstepctl "
                "test-server' before production use",
                major, minor, c->release % 100, major, minor, c->oldest % 100);
    } else if (c->untested) { /* no warning, because MariaDB's suites fail on one */
        ls_info("This build of MariaDB %u.%u.%u is unknown to Lockstep, which relies on the "
                "server's internals. Run 'lockstepctl test-server' once before production use",
                major, minor, c->release % 100);
    }
    warn_of_missing(c);
}
