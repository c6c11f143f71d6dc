/* Works out table, index, key and winner of a lost conflict, and logs it (cert.log_conflicts).
 *
 * All of that happens after the rollback, on the loser's thread, so it delays neither the winner
 * nor certification. Certification names the key. A BF abort names only the winner's seqno: its
 * write-set is read from the log, and compared with the loser's keys. InnoDB reports a deadlock
 * itself. */
#include "plugin/provider/client/loser.h"

#include "plugin/provider/client/conflicts.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/mariadb/formats/frm.h"
#include "plugin/provider/mariadb/formats/key_text.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/innodb_deadlock.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/transparent/row_claims.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/ordered.h"
#include "plugin/provider/order/trx.h"

#include "plugin/binlog/annotation.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <string.h>

enum { DEPTH_SCHEMA = 1, DEPTH_TABLE, DEPTH_ROW };

constexpr size_t DIGEST_SIZE = 16;       /* of a row in a table without a unique index */
constexpr size_t STATEMENT_MAX = 65'536; /* bytes that are read of one */

/* ---- the winner in a group ---- */

/* Finds the write-set that has BF-aborted a transaction. The server names a whole group by its last
 * seqno; see rule 73 (groups). So its write-sets are read back from the log, and their keys are
 * compared with the loser's keys and claims. */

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

/* Returns the first seqno that has a row of the loser, or else one of its tables.
 * LS_SEQNO_UNDEFINED: the winner was a group, and none has. trx may be NULL. Call it before the
 * loser's claims are forgotten. */
static int64_t find_group_winner(struct ls_provider *p, uint64_t trx_id, const struct ls_trx *trx,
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

/* ---- the conflict ---- */

static void copy_name(char out[LS_IDENTIFIER_SIZE], struct ls_piece name)
{
    const char *bytes = name.data;
    size_t len = 0;

    for (; len < name.len && len < LS_IDENTIFIER_SIZE - 1 && bytes[len] != '\0'; len++) {
        out[len] = (char)(ls_text_is_control(bytes[len]) ? '?' : bytes[len]);
    }
    out[len] = '\0';
}

static void set_row(struct ls_conflict *c, struct ls_piece row)
{
    const uint8_t *bytes = row.data;
    const struct ls_index *index = NULL;
    char hex[LS_KEY_TEXT_SIZE];
    struct ls_frm frm;

    bool known = ls_frm_read(c->schema, c->table, bytes[0], &frm);
    if (!known || frm.has_unique || row.len != DIGEST_SIZE) {
        row = (struct ls_piece){bytes + 1, row.len - 1};
        if (known && frm.has_index) {
            index = &frm.index;
            memcpy(c->index, index->name, sizeof(c->index));
        } else {
            snprintf(c->index, sizeof(c->index), "#%u", bytes[0]);
        }
    }
    ls_key_text(ls_server_uca_tables(), index, row, c->key);
    ls_key_text(ls_server_uca_tables(), NULL, row, hex);
    ls_text_copy(c->key_hex, sizeof(c->key_hex), hex + strlen("0x"));
}

/* Names the loser's key with this hash. */
static void set_key(struct ls_conflict *c, const struct ls_trx *trx, const struct ls_hash128 *hash)
{
    struct ls_ws_key key;
    int64_t at = ls_ws_find_key(trx->builder, hash, &key);

    if (at < 0 || key.depth < DEPTH_SCHEMA) {
        return;
    }
    struct ls_key_name name = ls_key_names_find(&trx->key_names, (size_t)at);
    copy_name(c->schema, name.schema);
    copy_name(c->table, name.table);
    if (key.depth == DEPTH_ROW && name.row.len > 0) {
        set_row(c, name.row);
    }
}

/* How well a key that both have explains the abort; 0: not at all. A table that both have merely
 * written explains it if the lock was on a gap, or on a row that the loser had not changed. */
static int rank_of(const struct ls_ws_key *winner, const struct ls_ws_key *loser)
{
    int writers = (winner->type >= LS_KEY_UPDATE) + (loser->type >= LS_KEY_UPDATE);

    if (winner->depth >= DEPTH_SCHEMA && writers > 0) {
        return 1 + writers;
    }
    return winner->depth == DEPTH_TABLE;
}

static bool find_shared_key(const struct ls_ws_view *winner, const struct ls_trx *trx,
                            struct ls_hash128 *out)
{
    const int both_write = 3;
    int best = 0;

    for (uint32_t i = 0; i < winner->key_count && best < both_write; i++) {
        struct ls_ws_key theirs, ours;

        ls_ws_view_key(winner, i, &theirs);
        if (ls_ws_find_key(trx->builder, &theirs.hash, &ours) >= 0 &&
            rank_of(&theirs, &ours) > best) {
            best = rank_of(&theirs, &ours);
            *out = theirs.hash;
        }
    }
    return best > 0;
}

/* Without a shared key the table is known only if the winner has no other. An ALTER also has the
 * keys of its foreign keys' parents. */
static void set_winners_table(struct ls_conflict *c, const struct ls_ws_view *winner)
{
    struct ls_subject subject;
    uint32_t tables = 0;

    for (uint32_t i = 0; i < winner->key_count; i++) {
        struct ls_ws_key key;

        ls_ws_view_key(winner, i, &key);
        tables += key.depth == DEPTH_TABLE;
    }
    ls_subject_of(winner->data, winner->data_size, &subject);
    if (tables == 1 || strcmp(subject.statement, "ALTER TABLE") == 0) {
        ls_text_copy(c->schema, sizeof(c->schema), subject.schema);
        ls_text_copy(c->table, sizeof(c->table), subject.table);
    }
}

/* The write-set's first statement on the table. Leaves `out` alone if it has none. */
static void set_statement(const struct ls_conflict *c, const struct ls_ws_view *view,
                          char out[LS_LITERALS_SHOWN_SIZE])
{
    struct ls_piece text = ls_annotation_of(view->data, view->data_size, c->schema, c->table);
    struct ls_subject subject;

    if (text.len > 0) {
        ls_literals_strip(text.data, text.len < STATEMENT_MAX ? text.len : STATEMENT_MAX, out);
    } else if ((view->header.flags & LS_WS_ISOLATION) != 0) {
        ls_subject_of(view->data, view->data_size, &subject);
        ls_text_copy(out, LS_LITERALS_SHOWN_SIZE, subject.statement);
    }
}

static void set_winner(struct ls_provider *p, struct ls_conflict *c, const struct ls_trx *trx,
                       const struct ls_ordered *winner)
{
    struct ls_hash128 shared;

    ls_ordered_origin(p, winner, c->winner_node);
    c->winner_connection = (int64_t)winner->view.header.conn_id;
    c->winner_ddl = (winner->view.header.flags & LS_WS_ISOLATION) != 0;
    if (c->kind == LS_CONFLICT_BF_ABORT) {
        if (trx != NULL && find_shared_key(&winner->view, trx, &shared)) {
            set_key(c, trx, &shared);
        } else {
            set_winners_table(c, &winner->view);
        }
    }
    set_statement(c, &winner->view, c->winner_statement);
}

static void append(char *text, size_t size, const char *label, const char *value)
{
    size_t used = strlen(text);

    if (value[0] != '\0') {
        snprintf(text + used, size - used, ", %s %s", label, value);
    }
}

static void append_number(char *text, size_t size, const char *label, int64_t number)
{
    char digits[24];

    snprintf(digits, sizeof(digits), "%lld", (long long)number);
    append(text, size, label, number >= 0 ? digits : "");
}

static void log_conflict(const struct ls_provider *p, const struct ls_conflict *c)
{
    char text[1200] = "", table[LS_CONFLICTS_NAME_SIZE];

    append(text, sizeof(text), "table", ls_conflict_table(c, table));
    append(text, sizeof(text), "index", c->index);
    append(text, sizeof(text), "key", c->key);
    append(text, sizeof(text), "losing node", p->server.node_name);
    append_number(text, sizeof(text), "connection", c->loser_connection);
    append_number(text, sizeof(text), "seqno", c->loser_seqno);
    append(text, sizeof(text), "winning node", c->winner_node);
    append_number(text, sizeof(text), "connection", c->winner_connection);
    append_number(text, sizeof(text), c->winner_ddl ? "DDL with seqno" : "seqno", c->winner_seqno);
    ls_info("Conflict: a local transaction was rolled back by %s%s",
            c->kind == LS_CONFLICT_CERTIFICATION ? "certification"
            : c->kind == LS_CONFLICT_DEADLOCK    ? "a deadlock"
                                                 : "a BF abort",
            text);
}

static struct ls_conflict begin_conflict(enum ls_conflict_kind kind, int64_t time_ms)
{
    const struct ls_party self = ls_description_party();
    const unsigned long connection = ls_server_connection_id();
    struct ls_conflict c = {
        .time_ms = time_ms,
        .kind = kind,
        .loser_connection = connection != 0 ? (int64_t)connection : -1,
        .loser_seqno = LS_SEQNO_UNDEFINED,
        .winner_connection = -1,
        .winner_seqno = LS_SEQNO_UNDEFINED,
    };

    memcpy(c.loser_account, self.account, sizeof(c.loser_account));
    memcpy(c.loser_statement, self.statement, sizeof(c.loser_statement));
    return c;
}

static void keep(struct ls_provider *p, const struct ls_conflict *c)
{
    ls_conflicts_add(&p->client->conflicts, c);
    ls_mutex_lock(&p->lock);
    bool logs = p->settings.cert_log_conflicts;
    ls_mutex_unlock(&p->lock);
    if (logs) {
        log_conflict(p, c);
    }
}

static void record(struct ls_provider *p, const struct ls_trx *trx, struct ls_victim victim)
{
    const bool is_rejected = trx != NULL && trx->rejected;
    struct ls_conflict c = begin_conflict(
        is_rejected ? LS_CONFLICT_CERTIFICATION : LS_CONFLICT_BF_ABORT, victim.time_ms);
    struct ls_ordered o;

    c.loser_seqno = trx != NULL ? trx->seqno : LS_SEQNO_UNDEFINED;
    c.winner_seqno = victim.winner_seqno;
    if (trx != NULL && trx->conflict_seqno > 0) {
        c.winner_seqno = trx->conflict_seqno;
        set_key(&c, trx, &trx->conflict_key);
    }
    if (c.winner_seqno > 0 && ls_ordered_open(p, c.winner_seqno, &o)) {
        if (o.is_writeset) {
            set_winner(p, &c, trx, &o);
        }
        ls_ordered_close(p, &o);
    }
    if (c.loser_seqno > 0 && ls_ordered_open(p, c.loser_seqno, &o)) {
        if (o.is_writeset) { /* that says more than COMMIT */
            set_statement(&c, &o.view, c.loser_statement);
        }
        ls_ordered_close(p, &o);
    }
    keep(p, &c);
}

static void record_deadlock(struct ls_provider *p)
{
    struct ls_conflict c = begin_conflict(LS_CONFLICT_DEADLOCK, ls_clock_wall_ms());
    struct ls_deadlock_report r;

    ls_text_copy(c.winner_node, sizeof(c.winner_node), p->server.node_name);
    if (ls_innodb_deadlock_read(&r)) {
        copy_name(c.schema, (struct ls_piece){r.schema, sizeof(r.schema)});
        copy_name(c.table, (struct ls_piece){r.table, sizeof(r.table)});
        copy_name(c.index, (struct ls_piece){r.index, sizeof(r.index)});
        c.winner_connection = r.winner.connection;
        memcpy(c.winner_account, r.winner.account, sizeof(c.winner_account));
        memcpy(c.winner_statement, r.winner.statement, sizeof(c.winner_statement));
    }
    keep(p, &c);
}

/* The server has raised error 1213 before the transaction came to its commit, which passes
 * its rows. */
static bool has_lost_deadlock(const struct ls_trx *trx)
{
    return (trx == NULL ||
            (trx->state == LS_TRX_EXECUTING && ls_ws_data_bytes(trx->builder) == 0)) &&
           ls_session_error() == LS_ER_LOCK_DEADLOCK;
}

bool ls_loser_record(struct ls_provider *p, uint64_t trx_id, const struct ls_trx *trx)
{
    struct ls_victim victim;

    if (ls_victims_take(&p->client->victims, trx_id, &victim)) {
        victim.winner_seqno = find_group_winner(p, trx_id, trx, &victim);
        record(p, trx, victim);
    } else if (trx != NULL && trx->rejected) {
        record(
            p, trx,
            (struct ls_victim){.winner_seqno = LS_SEQNO_UNDEFINED, .time_ms = ls_clock_wall_ms()});
    } else {
        if (has_lost_deadlock(trx)) {
            record_deadlock(p);
        }
        return false;
    }
    return true;
}
