/* The conflicts that this node's transactions have lost: the latest ones, and counts by table. */
#ifndef LS_PROVIDER_CLIENT_CONFLICTS_H
#define LS_PROVIDER_CLIENT_CONFLICTS_H

#include "plugin/provider/mariadb/formats/deadlock_report.h"
#include "plugin/provider/mariadb/formats/key_text.h"

#include "gcomm/core/config.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

constexpr int LS_CONFLICTS_KEPT = 100;
#define LS_CONFLICTS_COUNTED 1024 /* tables */
/* The hottest are shown, and the rest as "other": a status variable shows 2,048 bytes. */
#define LS_CONFLICTS_NAMES 20
constexpr size_t LS_CONFLICTS_NAME_BYTES = 1500; /* of all names together */
constexpr size_t LS_CONFLICTS_NAME_SIZE = 2 * LS_IDENTIFIER_SIZE;

enum ls_conflict_kind {
    LS_CONFLICT_BF_ABORT,
    LS_CONFLICT_CERTIFICATION,
    LS_CONFLICT_DEADLOCK, /* between connections of this node */
};

/* An unknown text is empty, and an unknown number negative. */
struct ls_conflict {
    int64_t id; /* counts from 1 */
    int64_t time_ms;
    enum ls_conflict_kind kind;
    bool winner_ddl;
    char schema[LS_IDENTIFIER_SIZE], table[LS_IDENTIFIER_SIZE], index[LS_IDENTIFIER_SIZE];
    char key[LS_KEY_TEXT_SIZE], key_hex[LS_KEY_TEXT_SIZE];
    char winner_node[LS_NAME_SIZE];
    int64_t loser_connection, loser_seqno, winner_connection, winner_seqno;
    char loser_account[LS_ACCOUNT_SIZE], winner_account[LS_ACCOUNT_SIZE];
    char loser_statement[LS_LITERALS_SHOWN_SIZE], winner_statement[LS_LITERALS_SHOWN_SIZE];
};

struct ls_conflict_count {
    char *name;
    uint64_t n;
    uint64_t weight; /* n, and the weight of the table whose place it has taken */
};

struct ls_conflicts {
    ls_mutex lock;
    int64_t total;
    struct ls_conflict latest[LS_CONFLICTS_KEPT]; /* a ring */
    uint64_t deadlocks;
    uint32_t count;
    struct ls_conflict_count tables[LS_CONFLICTS_COUNTED]; /* the highest n first */
};

void ls_conflicts_init(struct ls_conflicts *t);
void ls_conflicts_destroy(struct ls_conflicts *t);
/* Numbers it, keeps it and counts it. A deadlock without a table gets that of the latest one with
 * the same account and statement. Any thread. */
void ls_conflicts_add(struct ls_conflicts *t, const struct ls_conflict *c);
/* Copies the latest ones, the oldest first, and returns how many they are. */
size_t ls_conflicts_latest(struct ls_conflicts *t, struct ls_conflict out[LS_CONFLICTS_KEPT]);
/* Calls fn for the hottest tables, and for the rest as "other". It must not call into this module.
 */
void ls_conflicts_each(struct ls_conflicts *t, void (*fn)(void *ctx, const char *name, uint64_t n),
                       void *ctx);
uint64_t ls_conflicts_deadlocks(struct ls_conflicts *t);
/* "schema.table", or "" if the table is unknown. Returns out. */
const char *ls_conflict_table(const struct ls_conflict *c, char out[LS_CONFLICTS_NAME_SIZE]);

/* ---- victims of BF aborts ---- */

/* Remembers the seqno that BF-aborted a transaction, until the server releases it. This is apart
 * from the transaction's context, because one that has only read or locked rows has none. */

#define LS_VICTIMS_BUCKETS 512
#define LS_VICTIMS_WAYS 8 /* in a full bucket the oldest is forgotten */

struct ls_victim {
    int64_t winner_seqno;
    int64_t time_ms;
    int64_t earlier; /* the winner was a group, with so many seqnos before that one */
};

struct ls_victims {
    ls_mutex lock; /* for changes; no other lock is taken inside it */
    _Atomic uint64_t ids[LS_VICTIMS_BUCKETS][LS_VICTIMS_WAYS]; /* transaction id plus 1; 0: free */
    struct ls_victim victims[LS_VICTIMS_BUCKETS][LS_VICTIMS_WAYS];
};

/* v is all zero. */
void ls_victims_init(struct ls_victims *v);
void ls_victims_destroy(struct ls_victims *v);
void ls_victims_add(struct ls_victims *v, uint64_t trx_id, struct ls_victim victim);
/* Removes the transaction. False: it is not there, which is found without the lock. */
bool ls_victims_take(struct ls_victims *v, uint64_t trx_id, struct ls_victim *out);

#endif
