/* See conversion.h. The tables are converted by ALTER TABLE and not replaced by the trial's copies,
 * because only that keeps their triggers, their history and the writes that come meanwhile. */
#include "plugin/ctl/schema/conversion.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/schema/other_engines.h"
#include "plugin/sql/engines.h"
#include "wsrep/os/file.h"

#include <mysqld_error.h>
#include <string.h>

#define TRIAL "`" LS_TRIAL_DATABASE "`"
#define LOCK "'lockstep conversion'"
#define OPTIONS "\n) ENGINE="
/* A table may hold what its clients' sql_mode has allowed. */
#define MODE                                                                                       \
    "sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION,NO_AUTO_VALUE_ON_ZERO,"                  \
    "ALLOW_INVALID_DATES,IGNORE_BAD_TABLE_OPTIONS,NO_DIR_IN_CREATE', max_statement_time = 0"

constexpr int64_t ROW_OVERHEAD_BYTES = 32;
constexpr int64_t SPARE_BYTES = (int64_t)64 << 20;

/* ---- the trial ---- */

/* Takes `sql`, which may be NULL. */
static void block(json_t *table, json_t *finding, char *sql)
{
    LS_AUTO char *statement = sql;

    json_object_set_new(table, "blocked", json_true());
    json_object_set_new(finding, "tables", json_pack("[O]", json_object_get(table, "name")));
    if (statement != NULL) {
        json_object_set_new(finding, "sql", json_pack("[o]", ls_ctl_json_text(statement)));
    }
}

/* Reports the conversions that would change what a table does. */
static void check_meaning(struct ls_doctor *d, json_t *table)
{
    const char *name = ls_ctl_json_get(table, "name"), *counter = ls_ctl_json_get(table, "counter");

    if (counter[0] != '\0') {
        block(table,
              ls_doctor_report(d, NULL, LS_DOCTOR_ERROR,
                               "Give that column an index of its own. The rows keep their numbers, "
                               "and new ones are counted across the table. If each group must "
                               "count from 1, remove AUTO_INCREMENT instead, and let the "
                               "application choose the number.",
                               "In table %s, %s counts within groups, which InnoDB cannot do.",
                               name, counter),
              ls_ctl_format("ALTER TABLE %s ADD KEY (%s)", name, counter));
    }
    if (ls_ctl_json_is(table, "engine", "MRG_MyISAM")) {
        block(table,
              ls_doctor_report(d, NULL, LS_DOCTOR_ERROR,
                               "Replace it by a view with UNION ALL. Or give it a copy of its "
                               "parts' rows, after which it no longer follows them:",
                               "The MERGE table %s cannot include InnoDB tables.", name),
              ls_ctl_format("%s", ls_ctl_json_get(table, "sql")));
    }
}

/* Returns the CREATE TABLE as a cluster would reword it, for free(). It has the index that a
 * counter needs, so that the trial shows what else is wrong. NULL: see n->error. */
static char *reword(struct ls_ctl_node *n, const json_t *table)
{
    LS_AUTO_RESULT MYSQL_RES *result = ls_ctl_query(
        n, "SET STATEMENT " MODE ", sql_quote_show_create = ON FOR SHOW CREATE TABLE `%s`.`%s`",
        ls_ctl_json_get(table, "db"), ls_ctl_json_get(table, "table"));
    MYSQL_ROW row = result != NULL ? mysql_fetch_row(result) : NULL;
    const char *options = row != NULL && row[1] != NULL ? strstr(row[1], OPTIONS) : NULL;
    const char *counter = ls_ctl_json_get(table, "counter");
    LS_AUTO_BUF struct ls_ctl_buf b = {};

    if (options == NULL) {
        return NULL;
    }
    ls_ctl_buf_bytes(&b, row[1], (size_t)(options - row[1]));
    if (counter[0] != '\0') {
        ls_ctl_buf_add(&b, ", KEY (%s)", counter);
    }
    options += strlen(OPTIONS);
    ls_ctl_buf_add(&b, OPTIONS "MyISAM%s", options + strcspn(options, " \n"));
    return ls_engines_convert(&(struct ls_sql_text){b.text, b.size, 0}, "InnoDB").text;
}

static const char *advice_for(unsigned error, bool of_rows)
{
    switch (error) {
    case ER_TOO_BIG_ROWSIZE:
        return "InnoDB keeps about 8 KB of a row in its page, and only long values outside it. "
               "Change wide CHAR and VARCHAR columns to TEXT, or split the table.";
    case ER_TOO_LONG_KEY:
    case ER_INDEX_COLUMN_TOO_LONG:
        return "Index a shorter prefix, or set innodb_default_row_format=DYNAMIC.";
    case ER_WRONG_COLUMN_NAME:
    case ER_WRONG_NAME_FOR_INDEX:
    case ER_INNODB_FT_WRONG_DOCID_COLUMN:
    case ER_INNODB_FT_WRONG_DOCID_INDEX:
        return "InnoDB reserves that name. Rename the column or the index.";
    case ER_RECORD_FILE_FULL:
    case ER_DISK_FULL:
        return "Free disk space in the data directory and in tmpdir.";
    default:
        return of_rows ? "Correct or delete such rows. If CHECK TABLE finds the table corrupt, "
                         "run REPAIR TABLE."
                       : "Change the definition as the error says. Split a table that has more "
                         "than 1017 columns.";
    }
}

static void report_failure(struct ls_doctor *d, json_t *table, const struct ls_ctl_node *n,
                           bool of_rows)
{
    block(table,
          ls_doctor_report(d, NULL, LS_DOCTOR_ERROR, advice_for(n->error_number, of_rows),
                           "InnoDB does not take the %s of table %s: %s.",
                           of_rows ? "rows" : "definition", ls_ctl_json_get(table, "name"),
                           n->error),
          NULL);
}

/* Without the checks, InnoDB fills an empty table as ALTER TABLE does: with no undo log, and
 * finding duplicates in its sort. Returns the size of the copy, or -1. */
static int64_t copy_rows(struct ls_ctl_node *n, const json_t *table)
{
    const char *own = ls_ctl_json_get(table, "table");
    LS_AUTO char *columns = ls_ctl_value(
        n,
        "SET STATEMENT group_concat_max_len = 1048576 FOR SELECT GROUP_CONCAT(%s) FROM "
        "information_schema.COLUMNS WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s' AND "
        "IS_GENERATED = 'NEVER'",
        LS_QUOTED("COLUMN_NAME"), ls_ctl_json_get(table, "db"), own);

    if (columns == NULL ||
        !ls_ctl_exec(n,
                     "SET STATEMENT " MODE ", unique_checks = 0, foreign_key_checks = 0 FOR "
                     "INSERT INTO `%s` (%s) SELECT %s FROM %s",
                     own, columns, columns, ls_ctl_json_get(table, "name"))) {
        return -1;
    }
    json_decref(ls_ctl_rows(n, "ANALYZE TABLE `%s`", own));
    json_auto_t *rows = ls_ctl_rows(n, "SELECT DATA_LENGTH + INDEX_LENGTH AS bytes FROM "
                                       "information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE()");
    return ls_ctl_json_number(json_array_get(rows, 0), "bytes", -1);
}

/* Each table needs space for its copy, beside what those before it have grown by. */
struct disk {
    int64_t free, growth, needed;
};

/* A table is copied only if an estimate fits, so that the trial does not fill the disk. */
static void try_rows(struct ls_doctor *d, struct ls_ctl_node *n, json_t *table, struct disk *disk)
{
    const int64_t before = ls_ctl_json_number(table, "bytes", 0);
    int64_t after = (before + ROW_OVERHEAD_BYTES * ls_ctl_json_number(table, "rows", 0)) / 2 * 3;

    if (after + SPARE_BYTES <= disk->free && (after = copy_rows(n, table)) < 0) {
        report_failure(d, table, n, true);
        return;
    }
    if (disk->growth + after + SPARE_BYTES > disk->needed) {
        disk->needed = disk->growth + after + SPARE_BYTES;
    }
    disk->growth += after > before ? after - before : 0;
}

static void try_table(struct ls_doctor *d, const struct ls_conversion_trial *t, json_t *table,
                      struct disk *disk)
{
    LS_AUTO char *create = reword(t->source, table);

    check_meaning(d, table);
    if (create == NULL) {
        block(table,
              ls_doctor_report(d, NULL, LS_DOCTOR_ERROR,
                               "Use an account with SELECT on it, repair it, or drop it.",
                               "Table %s cannot be read: %s.", ls_ctl_json_get(table, "name"),
                               t->source->error),
              NULL);
    } else if (!ls_ctl_exec(t->judge, "SET STATEMENT " MODE " FOR %s", create)) {
        report_failure(d, table, t->judge, false);
    } else if (t->with_rows) {
        try_rows(d, t->judge, table, disk);
    }
    (void)ls_ctl_exec(t->judge, "DROP TABLE IF EXISTS " TRIAL ".`%s`",
                      ls_ctl_json_get(table, "table"));
}

static bool try_all(struct ls_doctor *d, const struct ls_conversion_trial *t, json_t *tables,
                    struct disk *disk)
{
    if (!ls_ctl_exec(t->judge, "SET sql_log_bin = 0") ||
        !ls_ctl_exec(t->judge, "CREATE OR REPLACE DATABASE " TRIAL) ||
        !ls_ctl_exec(t->judge, "USE " TRIAL)) {
        return false;
    }
    LS_EACH_JSON (table, tables) {
        if (t->judge->mysql != NULL && !ls_ctl_interrupted()) {
            ls_ctl_progress((int64_t)table_index, (int64_t)json_array_size(tables), "tables",
                            "Trying InnoDB");
            try_table(d, t, table, disk);
        }
    }
    ls_ctl_progress_end();
    return ls_ctl_exec(t->judge, "DROP DATABASE " TRIAL) &&
           ls_ctl_exec(t->judge, "SET sql_log_bin = 1");
}

void ls_conversion_try(struct ls_doctor *d, const struct ls_conversion_trial *t, json_t *tables)
{
    const int64_t usual_us = t->judge->timeout_us;
    uint64_t free_bytes = 0;

    (void)ls_file_free_bytes(ls_ctl_variable(t->judge, "datadir"), &free_bytes, NULL);
    struct disk disk = {.free = (int64_t)free_bytes};
    t->judge->timeout_us = 0;
    if (!try_all(d, t, tables, &disk)) {
        ls_doctor_report(d, NULL, LS_DOCTOR_ERROR, "Fix the cause, and repeat the command.",
                         "The conversion to InnoDB could not be tried: %s.", t->judge->error);
    }
    t->judge->timeout_us = usual_us;
    if (disk.needed > disk.free) {
        ls_doctor_report(d, NULL, LS_DOCTOR_ERROR, "Free that much disk space.",
                         "The conversion to InnoDB needs about %s, and the disk of %s has %s free.",
                         ls_ctl_bytes(disk.needed).text, ls_ctl_variable(t->judge, "datadir"),
                         ls_ctl_bytes(disk.free).text);
    }
}

/* ---- the conversion ---- */

bool ls_conversion_lock(struct ls_ctl_node *n)
{
    const int64_t usual_us = n->timeout_us;
    LS_AUTO char *holder = ls_ctl_value(n, "SELECT IS_USED_LOCK(" LOCK ")");

    if (holder != NULL) {
        ls_ctl_warn("Waiting for connection %s, which still converts tables", holder);
    }
    n->timeout_us = 0;
    const bool ok =
        ls_ctl_exec(n, "SET STATEMENT max_statement_time = 0 FOR DO GET_LOCK(" LOCK ", 31536000)");
    n->timeout_us = usual_us;
    return ok;
}

/* The way back is in reverse order, so each table finds the disk space that it has left. */
static char *all_or_none(const json_t *tables)
{
    struct ls_ctl_buf b = {};

    ls_ctl_buf_add(&b, "BEGIN NOT ATOMIC DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN "
                       "BEGIN DECLARE CONTINUE HANDLER FOR SQLEXCEPTION DO 0; ");
    for (size_t i = json_array_size(tables); i-- > 0;) {
        ls_ctl_buf_add(&b, "IF @converted > %zu THEN %s; END IF; ", i,
                       ls_ctl_json_get(json_array_get(tables, i), "back"));
    }
    ls_ctl_buf_add(&b, "END; RESIGNAL; END; ");
    LS_EACH_JSON (table, tables) {
        ls_ctl_buf_add(&b, "%s; SET @converted = %zu; ", ls_ctl_json_get(table, "sql"),
                       table_index + 1);
    }
    ls_ctl_buf_add(&b, "END");
    return b.text;
}

static enum ls_ctl_exit explain_failure(struct ls_ctl_node *n, const json_t *tables,
                                        const char *outcome)
{
    LS_AUTO char *cause = ls_ctl_format("%s", n->error);
    json_auto_t *done = n->mysql != NULL ? ls_ctl_rows(n, "SELECT @converted AS count") : NULL;
    json_auto_t *left = done != NULL ? ls_other_engines_find(n) : NULL;

    if (left == NULL) {
        return ls_ctl_fail(ls_ctl_interrupted() ? LS_CTL_STOPPED : LS_CTL_FAILED,
                           "The connection has ended during the conversion: %s. A server that "
                           "still runs finishes it, or takes it back. %s: repeat the command",
                           cause, outcome);
    }
    const json_t *table =
        json_array_get(tables, (size_t)ls_ctl_json_number(json_array_get(done, 0), "count", 0));
    if (json_array_size(left) >= json_array_size(tables)) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "Cannot convert %s: %s. All tables have their old "
                           "storage engines. %s",
                           ls_ctl_json_get(table, "name"), cause, outcome);
    }
    return ls_ctl_fail(LS_CTL_FAILED,
                       "Cannot convert %s: %s. The server has not taken back the conversion of "
                       "%zu tables, which have all their rows. %s: repeat the command",
                       ls_ctl_json_get(table, "name"), cause,
                       json_array_size(tables) - json_array_size(left), outcome);
}

/* Clients queue behind an ALTER TABLE that waits for its lock, so that wait is short. */
enum ls_ctl_exit ls_conversion_run(struct ls_ctl_node *n, const json_t *tables, const char *outcome)
{
    if (json_array_size(tables) == 0) {
        return LS_CTL_OK;
    }
    LS_AUTO char *statement = all_or_none(tables);

    LS_EACH_JSON (table, tables) {
        ls_ctl_say(LS_CTL_PLAIN, "%s;", ls_ctl_json_get(table, "sql"));
    }
    n->timeout_us = 0;
    return ls_ctl_exec(n, "SET @converted = 0, " MODE ", progress_report_time = 0, "
                          "lock_wait_timeout = LEAST(@@lock_wait_timeout, 60)") &&
                   ls_ctl_exec(n, "%s", statement)
               ? LS_CTL_OK
               : explain_failure(n, tables, outcome);
}
