/* Renders the conflicts of client/conflicts.h, from a copy, so that no loser waits for that. */
#include "plugin/provider/stats/conflicts.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/node/node.h"

#include <stdlib.h>

static json_t *row_of(const struct ls_provider *p, const struct ls_conflict *c, bool with_keys)
{
    static const char *const kinds[] = {[LS_CONFLICT_BF_ABORT] = "bf_abort",
                                        [LS_CONFLICT_CERTIFICATION] = "certification",
                                        [LS_CONFLICT_DEADLOCK] = "deadlock"};
    char table[LS_CONFLICTS_NAME_SIZE];
    json_t *row = json_object();

    ls_rows_set_number(row, "id", c->id);
    ls_rows_set_number(row, "time_ms", c->time_ms);
    ls_rows_set_text(row, "kind", kinds[c->kind]);
    ls_rows_set_text(row, "table", ls_conflict_table(c, table));
    ls_rows_set_text(row, "schema", c->schema);
    ls_rows_set_text(row, "table_name", c->table);
    ls_rows_set_text(row, "index", c->index);
    if (with_keys) {
        ls_rows_set_text(row, "key", c->key);
        ls_rows_set_text(row, "key_hex", c->key_hex);
    } else if (c->key[0] != '\0') {
        json_object_set_new(row, "key_hidden", json_true());
    }
    ls_rows_set_text(row, "loser_node", p->server.node_name);
    ls_rows_set_number(row, "loser_connection", c->loser_connection);
    ls_rows_set_number(row, "loser_seqno", c->loser_seqno);
    ls_rows_set_text(row, "loser_account", c->loser_account);
    ls_rows_set_text(row, "loser_statement", c->loser_statement);
    ls_rows_set_text(row, "winner_node", c->winner_node);
    ls_rows_set_number(row, "winner_connection", c->winner_connection);
    ls_rows_set_number(row, "winner_seqno", c->winner_seqno);
    ls_rows_set_text(row, "winner_account", c->winner_account);
    ls_rows_set_text(row, "winner_statement", c->winner_statement);
    if (c->winner_ddl) {
        json_object_set_new(row, "winner_ddl", json_true());
    }
    return row;
}

void ls_conflict_rows_add(struct ls_provider *p, bool with_keys, struct ls_status_rows *rows)
{
    struct ls_conflict *latest = malloc(LS_CONFLICTS_KEPT * sizeof(*latest));
    size_t count = latest != NULL ? ls_conflicts_latest(&p->client->conflicts, latest) : 0;

    for (size_t i = 0; i < count; i++) {
        ls_rows_add(rows, row_of(p, &latest[i], with_keys));
    }
    free(latest);
}
