/* Presents the end of a schema change that was made, and that settles, to the server as a TOI
 * statement. So every node's binary log has the ALTER TABLE once, at one place and under one GTID,
 * whether the node executes it now or has done so by itself. */
#ifndef LS_PROVIDER_DDL_CHANGE_STATEMENT_H
#define LS_PROVIDER_DDL_CHANGE_STATEMENT_H

#include "plugin/records/change_rule.h"
#include "wsrep/api/wsrep_api.h"

struct ls_item;
struct ls_provider;
struct ls_remote;
struct ls_ws_view;

/* An applier's turn with a record. */
struct ls_change_turn {
    void *recv_ctx;
    const struct ls_item *item;
    const struct ls_ws_view *view;
    struct ls_remote *remote; /* with no_vote */
    wsrep_bool_t *exit_loop;
};

/* An error starts no vote: the other nodes have nothing to fail at. Check the table instead. */
void ls_change_statement_execute(struct ls_provider *p, const struct ls_change_turn *t,
                                 const struct ls_change_record *end);
void ls_change_statement_log(struct ls_provider *p, const struct ls_change_turn *t,
                             const struct ls_change_record *end);

#endif
