/* See unshared.h. */
#include "plugin/provider/transparent/client/unshared.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/abilities.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"
#include "plugin/provider/transparent/client/sequence_rows.h"

#include <stdio.h>

constexpr size_t TEXT_SIZE = 512; /* the server cuts an error there */

static const char sequence_refusal[] =
    "Refused, and this transaction cannot commit. This node's server lacks a patch to reserve the "
    "values of a sequence under cluster.transparent, so they could repeat (see lockstepctl "
    "status). Use the sequence on another node, or turn cluster.transparent off";

/* Whether this node lacks the hook for ids and another member may have it. This node then counts in
 * steps with an offset of its own, which keeps ids apart only among nodes that all do. */
static bool meets_consecutive_ids(struct ls_provider *p, char name[LS_NAME_SIZE])
{
    return ls_transparent_is_on() && ls_node_abilities_lack(LS_CAN_SHARE_IDS) &&
           ls_node_abilities_find_able(p, LS_CAN_SHARE_IDS, name);
}

void ls_unshared_note_write(struct ls_provider *p, struct ls_trx *trx,
                            const struct ls_table_traits *traits)
{
    char name[LS_NAME_SIZE];

    if (trx->may_repeat_ids && !trx->meets_consecutive_ids &&
        !ls_trx_rows_have_table(&trx->rows, traits->name)) {
        trx->meets_consecutive_ids = meets_consecutive_ids(p, name);
    }
}

/* An asynchronous replica draws nothing: its source has. */
static bool refuses_sequences(void)
{
    return ls_transparent_is_on() && ls_node_abilities_lack(LS_CAN_SHARE_SEQUENCES) &&
           !ls_statement_session_follows_primary();
}

static bool is_sequence(const struct ls_piece name[2])
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    return ls_table_traits_get_index(name[0], name[1], 0, &traits, &shape) &&
           ls_table_has(&traits, LS_TRAIT_SEQUENCE);
}

/* The key must be accepted. Otherwise the server takes the refill back in memory but not in the
 * row, and the next draw, which finds the row as it should be, passes no key. */
void ls_unshared_note_key(struct ls_provider *p, struct ls_trx *trx, const wsrep_key_t *key)
{
    if (key->key_parts_num < 2 || !refuses_sequences()) {
        return;
    }
    const wsrep_buf_t *part = key->key_parts;
    const struct ls_piece name[2] = {{part[0].ptr, part[0].len}, {part[1].ptr, part[1].len}};

    if (is_sequence(name)) {
        trx->has_drawn_unreserved = true;
        ls_sequence_rows_drop_cache(p->client->sequence_rows, name);
        (void)ls_server_fail_statement(sequence_refusal);
    }
}

/* A draw from a cache passes no key, but its statement has a table map for the sequence. */
void ls_unshared_note_map(struct ls_trx *trx, const struct ls_piece name[2])
{
    trx->has_drawn_unreserved |= refuses_sequences() && is_sequence(name);
}

const char *ls_unshared_sequence_refusal(const struct ls_trx *trx)
{
    return trx->has_drawn_unreserved ? sequence_refusal : NULL;
}

const char *ls_unshared_ids_refusal(struct ls_provider *p, const struct ls_trx *trx)
{
    static thread_local char text[TEXT_SIZE];
    char name[LS_NAME_SIZE];
    const bool is_member = meets_consecutive_ids(p, name);

    if (!is_member && !trx->meets_consecutive_ids) {
        return NULL;
    }
    snprintf(text, sizeof(text),
             "Rolled back, and no node has changed. No index keeps this table's AUTO_INCREMENT "
             "unique, and %.64s can generate the same ids under cluster.transparent. This node's "
             "server lacks a patch to prevent that (see lockstepctl status). Insert on that node, "
             "or turn cluster.transparent off",
             is_member ? name : "another node");
    return text;
}
