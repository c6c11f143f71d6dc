/* Gives ddl/origin/complete_alter.h what it needs of the cluster, before the server begins an ALTER
 * TABLE.
 */
#ifndef LS_PROVIDER_DDL_ORIGIN_PREPARE_H
#define LS_PROVIDER_DDL_ORIGIN_PREPARE_H

#include "plugin/provider/ddl/rules/existing_rows.h"

/* Makes a client's ALTER TABLE give the same rows on all nodes (existing_rows.h), in plain SQL that
 * is replicated and logged: it completes the statement's text, and sorts its table first if the
 * nodes hold that in different orders.
 *
 * Nothing depends on its success, because divergence.h examines the statement that is then ordered.
 */

/* What it needs of the cluster. Each is called on the client's thread. */
struct ls_complete_alter_cluster {
    void (*catch_up)(void); /* before a table is read */
    /* *cause explains LS_COPIES_UNKNOWN and LS_COPIES_OTHER_ROWS. */
    enum ls_copies (*compare)(const struct ls_copies_question *q, const char **cause);
    unsigned long (*count_ordered)(void); /* this thread's statements that have got a seqno */
    /* Has all nodes execute this statement, although the client's has failed or was killed. */
    void (*clean_up)(const struct ls_table_name *table, const char *statement);
    void (*finish)(void); /* the statement is over */
};

/* The argument must stay valid. */
void ls_complete_alter_start(const struct ls_complete_alter_cluster *calls);

struct ls_provider;

/* NULL: the provider ends. */
void ls_prepare_serve(struct ls_provider *p);

#endif
