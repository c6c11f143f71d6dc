/* Reads the group's write-sets back from the log, and compares their keys with the loser's keys and
 * claims. */
#include "plugin/provider/client/group_winner.h"

#include "plugin/provider/mariadb/server/transparent/row_claims.h"
#include "plugin/provider/node/ordered.h"
#include "plugin/provider/order/trx.h"

enum { DEPTH_TABLE = 2 };
enum shared { SHARES_NOTHING, SHARES_TABLE, SHARES_ROW };

static enum shared compare_key(const struct ls_ws_key *key, const struct ls_trx *trx,
                               const struct ls_row_locks *claims)
{
    struct ls_ws_key own;

    if (claims != NULL && ls_row_locks_have_row(claims, key)) {
        return SHARES_ROW;
    }
    if (trx == NULL || ls_ws_find_key(trx->builder, &key->hash, &own) < 0 ||
        key->depth < DEPTH_TABLE) {
        return SHARES_NOTHING;
    }
    if (key->depth == DEPTH_TABLE) {
        return SHARES_TABLE;
    }
    return key->type >= LS_KEY_UPDATE || own.type >= LS_KEY_UPDATE ? SHARES_ROW : SHARES_NOTHING;
}

static enum shared compare(struct ls_provider *p, int64_t seqno, const struct ls_trx *trx,
                           const struct ls_row_locks *claims)
{
    enum shared most = SHARES_NOTHING;
    struct ls_ordered o;

    if (!ls_ordered_open(p, seqno, &o)) {
        return most;
    }
    const bool is_member = o.is_writeset && o.entry.verdict != LS_VERDICT_FAIL;
    for (uint32_t i = 0; is_member && i < o.view.key_count && most != SHARES_ROW; i++) {
        struct ls_ws_key key;

        ls_ws_view_key(&o.view, i, &key);
        const enum shared shared = compare_key(&key, trx, claims);
        most = shared > most ? shared : most;
    }
    ls_ordered_close(p, &o);
    return most;
}

int64_t ls_group_winner_find(struct ls_provider *p, uint64_t trx_id, const struct ls_trx *trx,
                             const struct ls_victim *victim)
{
    const int64_t last = victim->winner_seqno;
    int64_t winner = LS_SEQNO_UNDEFINED;
    enum shared most = SHARES_NOTHING;

    if (victim->earlier == 0) {
        return last;
    }
    const struct ls_row_locks *claims = ls_row_claims_of(trx_id);
    for (int64_t seqno = last - victim->earlier; seqno <= last && most != SHARES_ROW; seqno++) {
        const enum shared shared = compare(p, seqno, trx, claims);

        if (shared > most) {
            most = shared;
            winner = seqno;
        }
    }
    return winner;
}
