/* See unshared.h. */
#include "plugin/provider/client/unshared.h"

#include "plugin/provider/mariadb/server/table_traits.h"
#include "plugin/provider/mariadb/server/transparent.h"
#include "plugin/provider/node/abilities.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"

#include <stdio.h>

#define TEXT_SIZE 512 /* the server cuts an error there */

/* This node counts in steps, with an offset of its own. That is enough among nodes that all do. */
static bool meets_consecutive_ids(struct ls_provider *p, char name[LS_NAME_SIZE])
{
    return ls_transparent_is_on() && ls_node_abilities_lack(LS_CAN_SHARE_IDS) &&
           ls_node_abilities_find_able(p, LS_CAN_SHARE_IDS, name);
}

/* The server holds the sequence's lock, so it has drawn above all that this node has applied. */
bool ls_unshared_note_write(struct ls_provider *p, struct ls_trx *trx,
                            const struct ls_table_traits *traits)
{
    char name[LS_NAME_SIZE];

    if (!ls_transparent_is_on()) {
        return false;
    }
    if (trx->may_repeat_ids && !trx->meets_consecutive_ids &&
        !ls_trx_rows_have_table(&trx->rows, traits->name)) {
        trx->meets_consecutive_ids = meets_consecutive_ids(p, name);
    }
    if (!ls_table_has(traits, LS_TRAIT_SEQUENCE) ||
        !ls_node_abilities_lack(LS_CAN_SHARE_SEQUENCES)) {
        return false;
    }
    if (trx->drawn_seen == 0) {
        trx->drawn_seen = ls_monitor_position(&p->apply_order);
    }
    return true;
}

bool ls_unshared_claims_table(struct ls_provider *p, struct ls_trx *trx, const wsrep_key_t *key)
{
    const wsrep_buf_t *part = key->key_parts;
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    return key->key_parts_num == 2 && ls_transparent_is_on() &&
           ls_table_traits_get_index((struct ls_piece){part[0].ptr, part[0].len},
                                     (struct ls_piece){part[1].ptr, part[1].len}, 0, &traits,
                                     &shape) &&
           ls_table_has(&traits, LS_TRAIT_SEQUENCE) && ls_unshared_note_write(p, trx, &traits);
}

const char *ls_unshared_ids_refusal(struct ls_provider *p, const struct ls_trx *trx)
{
    static _Thread_local char text[TEXT_SIZE];
    char name[LS_NAME_SIZE];
    const bool is_member = meets_consecutive_ids(p, name);

    if (!is_member && !trx->meets_consecutive_ids) {
        return NULL;
    }
    snprintf(text, sizeof(text),
             "Rolled back, and no node has changed. No index keeps this table's AUTO_INCREMENT "
             "unique, and %.64s can generate the same ids under cluster.transparent. This node's "
             "server lacks a patch to prevent that (see lockstepctl status). Insert on that node, "
             "or turn the switch off",
             is_member ? name : "another node");
    return text;
}
