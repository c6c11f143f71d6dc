/* See versions.h. */
#include "plugin/ctl/cmd/restore/versions.h"

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/sql/lexer.h"

#include <stdlib.h>
#include <string.h>

#define END_IN_2038 "2038-01-19 03:14:07.999999"
#define END_IN_2106 "2106-02-07 06:28:15.999999"

bool ls_versions_layout(struct ls_ctl_node *n, const char *db, const char *name,
                        struct ls_ctl_layout *t, char **kind)
{
    json_auto_t *rows = ls_ctl_layout_read(n, db, name, t)
                            ? ls_ctl_rows(n,
                                          "SELECT TABLE_TYPE AS type, ENGINE AS engine FROM "
                                          "information_schema.TABLES"
                                          " WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'",
                                          db, name)
                            : NULL;
    const json_t *row = json_array_get(rows, 0);
    const bool is_versioned = ls_ctl_json_is(row, "type", "SYSTEM VERSIONED");
    const bool is_table = is_versioned || ls_ctl_json_is(row, "type", "BASE TABLE");

    if (is_versioned) {
        ls_ctl_layout_add_history(t, true);
        t->skips_empty_periods = t->row_start != NULL;
    }
    if (kind != NULL) {
        *kind = ls_ctl_format("%s", is_versioned && t->row_start == NULL
                                        ? LS_VERSIONS_BY_ID
                                        : ls_ctl_json_get(row, is_table ? "engine" : "type"));
    }
    return rows != NULL;
}

/* The server lets a session write old versions if it may set its time. */
enum ls_rc ls_versions_check_cluster(struct ls_ctl_node *n, struct ls_error *err)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    if (!ls_ctl_exec(n, "SET timestamp = 1, timestamp = DEFAULT")) {
        return ls_error_set(err, n->mysql != NULL ? LS_E_INVAL : LS_E_IO,
                            "with secure_timestamp=%s, this account cannot write the history of a "
                            "system-versioned table: %.300s",
                            ls_ctl_variable(n, "secure_timestamp"), n->error);
    }
    (void)ls_ctl_cluster_open(&c);
    LS_EACH_NODE (other, &c) {
        if (strcmp(ls_ctl_variable(other, "secure_timestamp"), "YES") == 0) {
            return ls_error_set(err, LS_E_INVAL,
                                "%.100s has secure_timestamp=YES, and would not apply the history "
                                "of a system-versioned table. Restart it with "
                                "secure_timestamp=SUPER",
                                other->name);
        }
    }
    return LS_OK;
}

bool ls_versions_is_current_end(const char *time)
{
    return strcmp(time, END_IN_2038) == 0 || strcmp(time, END_IN_2106) == 0;
}

const char *ls_versions_current_end(struct ls_ctl_node *n)
{
    LS_AUTO char *is_short = ls_ctl_value(n, "SELECT FROM_UNIXTIME(4294967295) IS NULL");

    return is_short == NULL ? NULL : strcmp(is_short, "1") == 0 ? END_IN_2038 : END_IN_2106;
}

int64_t ls_versions_count_empty(struct ls_ctl_node *n, const struct ls_ctl_layout *t)
{
    if (!t->skips_empty_periods) {
        return 0;
    }
    LS_AUTO char *count =
        ls_ctl_value(n, "SELECT COUNT(*) FROM `%s`.`%s` FOR SYSTEM_TIME ALL WHERE `%s` >= `%s`",
                     t->db, t->name, t->row_start, t->row_end);

    return count != NULL ? strtoll(count, NULL, 10) : -1;
}

bool ls_versions_remove_auto(char *body)
{
    struct ls_lexer s = ls_lexer_of(body);
    const bool found =
        ls_lexer_seek_outer(&s, "PARTITION BY SYSTEM_TIME") && ls_lexer_seek_outer(&s, "AUTO");

    if (found) {
        memset(body + (s.at - body), ' ', s.size);
    }
    return found;
}

/* Puts the text in place of [from, to). */
static void splice(struct ls_ctl_buf *body, const char *from, const char *to, const char *text)
{
    LS_AUTO char *rest = ls_ctl_format("%s%s", text, to);

    body->size = (size_t)(from - body->text);
    ls_ctl_buf_add(body, "%s", rest);
}

/* The server prints either their number, or a list that ends with the current one. */
char *ls_versions_defer_partitions(struct ls_ctl_buf *body)
{
    struct ls_lexer s = ls_lexer_of(body->text);
    const char *second = NULL, *last = NULL;

    if (!ls_lexer_seek_outer(&s, "PARTITION BY SYSTEM_TIME LIMIT")) {
        return NULL;
    }
    struct ls_lexer number = s;
    if (ls_lexer_seek_outer(&number, "PARTITIONS") && ls_lexer_next(&number)) {
        const long more = strtol(number.at, NULL, 10) - 2;

        splice(body, number.at, number.at + number.size, "2");
        return more > 0 ? ls_ctl_format("PARTITIONS %ld", more) : NULL;
    }
    for (; ls_lexer_seek(&s, ", PARTITION"); ls_lexer_next(&s)) {
        second = second != NULL ? second : s.at;
        last = s.at;
    }
    if (second == last) {
        return NULL;
    }
    char *deferred = ls_ctl_format("(%.*s)", (int)(last - second - 1), second + 1);
    splice(body, second, last, "");
    return deferred;
}
