/* Warns that mariadb-dump fails with its default options for a database that has a sequence, on a
 * node that lacks patches, and that a newer server does not load such a dump. */
#include "plugin/ctl/cmd/doctor/dumps.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cmd/doctor/checks.h"

#include "wsrep/base/options.h"

#include <string.h>

#define SEQUENCES                                                                                  \
    "SELECT MIN(TABLE_SCHEMA) AS first, COUNT(DISTINCT TABLE_SCHEMA) AS count"                     \
    " FROM information_schema.TABLES WHERE TABLE_TYPE = 'SEQUENCE'"
#define DRAWING_DEFAULTS                                                                           \
    "SELECT MIN(TABLE_SCHEMA) AS first, COUNT(DISTINCT TABLE_SCHEMA) AS count"                     \
    " FROM information_schema.COLUMNS WHERE COLUMN_DEFAULT LIKE '%nextval(%'"
/* The last series in which the provider can lock a default's sequence with its table */
#define LOADING_SERIES 1011

/* What this machine's option files make of mariadb-dump. */
struct dump_options {
    bool is_one_transaction, locks_tables, adds_locks;
};

static void read_switch(const struct ls_ctl_setting *s, const char *name, bool *on)
{
    static const char skip[] = "skip-";

    if (strncmp(s->name, skip, strlen(skip)) == 0 && strcmp(s->name + strlen(skip), name) == 0) {
        *on = false;
    } else if (strcmp(s->name, name) == 0) {
        *on = true;
        (void)(s->value != NULL && ls_option_parse_bool(s->value, on));
    }
}

static void note_setting(const struct ls_ctl_setting *s, void *ctx)
{
    struct dump_options *o = ctx;

    if (ls_ctl_group_is(s->group, "mariadb-dump") || ls_ctl_group_is(s->group, "mysqldump")) {
        read_switch(s, "single-transaction", &o->is_one_transaction);
        read_switch(s, "lock-tables", &o->locks_tables);
        read_switch(s, "add-locks", &o->adds_locks);
        read_switch(s, "opt", &o->locks_tables);
        read_switch(s, "opt", &o->adds_locks);
    }
}

static bool has_unpatched_node(struct ls_doctor *d)
{
    LS_EACH_NODE (n, d->cluster) {
        if (n->status != NULL && !ls_ctl_status_is(n, "lockstep_server_mode", "patched")) {
            return true;
        }
    }
    return false;
}

static bool has_newer_server(struct ls_doctor *d)
{
    LS_EACH_NODE (n, d->cluster) {
        if (ls_server_series_number(ls_ctl_variable(n, "version")) > LOADING_SERIES) {
            return true;
        }
    }
    return false;
}

/* A query that fails is not reported: the checks of tables ask the same, and do. */
static void warn_of_databases(struct ls_doctor *d, const char *query, const char *fix,
                              const char *what)
{
    struct ls_ctl_node *n = ls_doctor_first_synced(d);

    if (n == NULL) {
        return;
    }
    n->timeout_us = d->timeout_us;
    json_auto_t *rows = ls_ctl_rows(n, "%s", query);
    n->timeout_us = ls_ctl_common.timeout_us;
    const json_t *row = json_array_get(rows, 0);

    if (row != NULL && !ls_ctl_json_is(row, "count", "0")) {
        ls_doctor_report(d, NULL, LS_DOCTOR_WARNING, fix, "The database %s%s %s",
                         ls_ctl_json_get(row, "first"),
                         ls_ctl_json_is(row, "count", "1") ? " has" : " and others have", what);
    }
}

static void check_sequence_dumps(struct ls_doctor *d)
{
    struct dump_options o = {.locks_tables = true, .adds_locks = true};

    (void)ls_ctl_option_files_read(note_setting, &o, NULL); /* main() has reported errors */
    if (has_unpatched_node(d) && ((o.locks_tables && !o.is_one_transaction) || o.adds_locks)) {
        warn_of_databases(
            d, SEQUENCES,
            "Give mariadb-dump the options `--single-transaction --skip-add-locks` wherever it "
            "runs. On this machine, put the lines `single-transaction` and `skip-add-locks` into "
            "the group `[mariadb-dump]` of an option file.",
            "a sequence, which a node without patches does not lock. With its "
            "default options, mariadb-dump fails there with error 1235.");
    } else if (has_newer_server(d) && o.adds_locks) {
        warn_of_databases(
            d, DRAWING_DEFAULTS,
            "Give mariadb-dump the option `--skip-add-locks` wherever it runs. On this machine, "
            "put the line `skip-add-locks` into the group `[mariadb-dump]` of an option file. Load "
            "an existing dump without its lines that begin with `LOCK TABLES`.",
            "a column whose default draws from a sequence. With MariaDB 11.8, the load of a "
            "default "
            "dump of it can fail with error 1100.");
    }
}

const struct ls_doctor_check ls_doctor_dumps_checks[] = {
    {"sequence-dumps", .cluster = check_sequence_dumps},
    {0},
};
