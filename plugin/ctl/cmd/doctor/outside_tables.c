/* Names the tables whose files are outside the data directory, if an SST cannot copy them. */
#include "plugin/ctl/cmd/doctor/checks.h"

#include "sst/transport/script.h"

#include <string.h>

#define NAMED_MAX 10

/* InnoDB has a tablespace for each partition, with a relative path in the data directory. */
#define OF_INNODB                                                                                  \
    "SELECT DISTINCT REPLACE(SUBSTRING_INDEX(NAME, '#P#', 1), '/', '.') AS name "                  \
    "FROM information_schema.INNODB_SYS_TABLESPACES "                                              \
    "WHERE NAME LIKE '%/%' AND FILENAME LIKE '/%' ORDER BY 1"
/* A tablespace is named after its path, which a rename into another database does not change. */
#define MISPLACED                                                                                  \
    "SELECT DISTINCT REPLACE(SUBSTRING_INDEX(t.NAME, '#P#', 1), '/', '.') AS name "                \
    "FROM information_schema.INNODB_SYS_TABLESPACES s "                                            \
    "JOIN information_schema.INNODB_SYS_TABLES t USING (SPACE) "                                   \
    "WHERE s.NAME LIKE '%/%' AND FILENAME LIKE '/%' AND t.NAME NOT LIKE '%/FTS!_%' ESCAPE '!' "    \
    "AND SUBSTRING_INDEX(t.NAME, '/', 1) <> SUBSTRING_INDEX(s.NAME, '/', 1) ORDER BY 1"
/* The other storage engines show it only in SHOW CREATE TABLE. */
#define CANDIDATES                                                                                 \
    "SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name, CONCAT('`', REPLACE(TABLE_SCHEMA, "     \
    "'`', '``'), '`.`', REPLACE(TABLE_NAME, '`', '``'), '`') AS quoted, ENGINE AS engine "         \
    "FROM information_schema.TABLES WHERE ENGINE IN ('MyISAM', 'Aria', 'ARCHIVE') "                \
    "AND TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema') ORDER BY 1"

struct names {
    struct ls_ctl_buf text;
    size_t count;
};

static const char *column(const json_t *row, const char *name)
{
    const char *text = json_string_value(json_object_get(row, name));

    return text != NULL ? text : "";
}

static void add_name(struct names *names, const json_t *row)
{
    if (names->count++ < NAMED_MAX) {
        ls_ctl_buf_add(&names->text, "%s%s", names->count > 1 ? ", " : "", column(row, "name"));
    } else if (names->count == NAMED_MAX + 1) {
        ls_ctl_buf_add(&names->text, " and more");
    }
}

static bool has_directory(struct ls_ctl_node *n, const json_t *table)
{
    json_auto_t *rows = ls_ctl_rows(n, "SHOW CREATE TABLE %s", column(table, "quoted"));
    const char *text = column(json_array_get(rows, 0), "Create Table");

    return strstr(text, " DIRECTORY='/") != NULL || strstr(text, " DIRECTORY = '/") != NULL;
}

/* A failure is not reported: the checks of tables ask the same, and do. */
static void find_tables(struct ls_ctl_node *n, struct names *aria, struct names *misplaced,
                        struct names *others)
{
    json_auto_t *of_innodb = ls_ctl_rows(n, "%s", OF_INNODB);
    json_auto_t *candidates = ls_ctl_rows(n, "%s", CANDIDATES);
    json_auto_t *renamed = json_array_size(of_innodb) > 0 ? ls_ctl_rows(n, "%s", MISPLACED) : NULL;

    for (size_t i = 0; i < json_array_size(renamed); i++) {
        add_name(misplaced, json_array_get(renamed, i));
    }
    for (size_t i = 0; i < json_array_size(of_innodb); i++) {
        add_name(others, json_array_get(of_innodb, i));
    }
    for (size_t i = 0; i < json_array_size(candidates); i++) {
        const json_t *table = json_array_get(candidates, i);
        if (has_directory(n, table)) {
            add_name(strcmp(column(table, "engine"), "Aria") == 0 ? aria : others, table);
        }
    }
}

void ls_doctor_check_outside_tables(struct ls_doctor *d)
{
    struct ls_ctl_node *donor = ls_doctor_first_synced(d);
    struct names aria = {}, misplaced = {}, others = {};

    if (donor == NULL) {
        return;
    }
    donor->timeout_us = d->timeout_us;
    find_tables(donor, &aria, &misplaced, &others);
    donor->timeout_us = ls_ctl_common.timeout_us;
    LS_EACH_NODE (n, d->cluster) {
        const enum ls_script_method method =
            ls_doctor_examines(n) ? ls_script_method_of(ls_ctl_variable(n, "wsrep_sst_method"))
                                  : LS_SCRIPT_OTHER;
        if (method != LS_SCRIPT_OTHER && aria.count > 0) {
            ls_doctor_report(
                d, n, LS_DOCTOR_WARNING,
                "Copy their rows into new tables without it, and drop them.",
                "An SST cannot copy Aria tables with a DATA DIRECTORY or INDEX DIRECTORY: %s.",
                ls_ctl_buf_text(&aria.text));
        }
        if (method != LS_SCRIPT_OTHER && misplaced.count > 0) {
            ls_doctor_report(d, n, LS_DOCTOR_WARNING, "Rebuild them with ALTER TABLE ... FORCE.",
                             "An SST cannot copy tables with a DATA DIRECTORY that were renamed "
                             "into another database: %s.",
                             ls_ctl_buf_text(&misplaced.text));
        }
        if (method == LS_SCRIPT_RSYNC && others.count > 0) {
            ls_doctor_report(
                d, n, LS_DOCTOR_WARNING, "Set wsrep_sst_method=mariabackup, with wsrep_sst_auth.",
                "An SST by rsync cannot copy tables with a DATA DIRECTORY or INDEX DIRECTORY: %s.",
                ls_ctl_buf_text(&others.text));
        }
    }
    ls_ctl_buf_free(&aria.text);
    ls_ctl_buf_free(&misplaced.text);
    ls_ctl_buf_free(&others.text);
}
