/* The conflicts that this node's transactions have lost: the latest ones, and counts by table. */
#ifndef LS_PROVIDER_CLIENT_CONFLICTS_H
#define LS_PROVIDER_CLIENT_CONFLICTS_H

#include "plugin/provider/mariadb/formats/key_text.h"

#include "gcomm/core/config.h"
#include "wsrep/os/thread.h"

#include <stddef.h>
#include <stdint.h>

#define LS_CONFLICTS_KEPT 100
/* Further tables are counted as "other": a status variable shows 2,048 bytes. */
#define LS_CONFLICTS_NAMES 20
#define LS_CONFLICTS_NAME_BYTES 1500 /* of all names together */
#define LS_CONFLICTS_NAME_SIZE (2 * LS_IDENTIFIER_SIZE)

/* An unknown text is empty, and an unknown number negative. */
struct ls_conflict {
    int64_t id; /* counts from 1 */
    int64_t time_ms;
    bool certification; /* otherwise a BF abort */
    bool winner_ddl;
    char schema[LS_IDENTIFIER_SIZE], table[LS_IDENTIFIER_SIZE], index[LS_IDENTIFIER_SIZE];
    char key[LS_KEY_TEXT_SIZE], key_hex[LS_KEY_TEXT_SIZE];
    char winner_node[LS_NAME_SIZE];
    int64_t loser_connection, loser_seqno, winner_connection, winner_seqno;
};

struct ls_conflicts {
    ls_mutex lock;
    int64_t total;
    struct ls_conflict latest[LS_CONFLICTS_KEPT]; /* a ring */
    uint32_t count;
    size_t name_bytes;
    uint64_t other;
    struct {
        uint64_t n;
        char name[LS_CONFLICTS_NAME_SIZE];
    } names[LS_CONFLICTS_NAMES];
};

void ls_conflicts_init(struct ls_conflicts *t);
void ls_conflicts_destroy(struct ls_conflicts *t);
/* Numbers it, keeps it and counts it. Any thread. */
void ls_conflicts_add(struct ls_conflicts *t, const struct ls_conflict *c);
/* Copies the latest ones, the oldest first, and returns how many they are. */
size_t ls_conflicts_latest(struct ls_conflicts *t, struct ls_conflict out[LS_CONFLICTS_KEPT]);
/* fn for each name with a count, the other ones as "other"; it must not call into this module. */
void ls_conflicts_each(struct ls_conflicts *t, void (*fn)(void *ctx, const char *name, uint64_t n),
                       void *ctx);
/* "schema.table", or "" if the table is unknown. Returns out. */
const char *ls_conflict_table(const struct ls_conflict *c, char out[LS_CONFLICTS_NAME_SIZE]);

#endif
