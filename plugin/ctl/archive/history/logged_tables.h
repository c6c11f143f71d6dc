/* The definitions of the tables that row events name. The log has only their types, so they come
 * from a server, and count for a seqno only if no statement in between may have changed them. */
#ifndef LS_CTL_ARCHIVE_HISTORY_LOGGED_TABLES_H
#define LS_CTL_ARCHIVE_HISTORY_LOGGED_TABLES_H

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/schema/columns.h"
#include "plugin/ctl/schema/sql_words.h"

struct ls_later_statement {
    int64_t seqno;
    struct ls_logged_sql sql;
};

struct ls_schema {
    struct ls_ctl_node *node;
    struct ls_history history; /* reads ahead to the server's position */
    bool stuck;                /* at an uncertified entry, as in an arbitrator's log */
    struct ls_later_statement *statements;
    size_t count;
    json_t *tables;
    struct ls_columns last; /* that ls_schema_columns() has found */
};

/* For the transactions from this seqno on. The node must be connected, and outlive it. Close it in
 * any case. */
enum ls_rc ls_schema_open(struct ls_schema *s, struct ls_ctl_node *n,
                          const struct ls_source *source, int64_t seqno, struct ls_error *err);
void ls_schema_close(struct ls_schema *s);

/* Collects the statements up to everything that the cluster has committed by now. */
enum ls_rc ls_schema_catch_up(struct ls_schema *s, struct ls_error *err);

/* Sets s->last to the table's columns at this seqno. LS_E_VERSION: they may have changed. */
enum ls_rc ls_schema_columns(struct ls_schema *s, int64_t seqno, const char *db, const char *table,
                             struct ls_error *err);

#endif
