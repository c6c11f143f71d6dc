/* The tables without a primary key that open streams have written (client/keyless.h).
 *
 * Certification never fails a write-set against another of its own node, so local streams acquire
 * such tables here. The lock is taken inside any other. */
#ifndef LS_PROVIDER_ORDER_STREAM_TABLES_H
#define LS_PROVIDER_ORDER_STREAM_TABLES_H

#include "wsrep/os/thread.h"
#include "wsrep/writeset/writeset.h"

#include <stdatomic.h>

/* The parts of the key for such a table. The server's keys have at most three. */
#define LS_STREAM_KEY_DEPTH 4

struct ls_stream_tables {
    ls_mutex lock;
    struct ls_stream_table_use *uses;
    _Atomic size_t count;
    _Atomic int64_t remote_seqno; /* the highest fragment with such a key that an applier began */
};

void ls_stream_tables_init(struct ls_stream_tables *s);
void ls_stream_tables_destroy(struct ls_stream_tables *s);

/* False: another transaction has acquired the table, and one of the two scans it. */
bool ls_stream_tables_acquire(struct ls_stream_tables *s, uint64_t trx_id,
                              const struct ls_piece table[2], bool scans);
/* Call it once no later write-set of this node can be ordered before the end of that stream. */
void ls_stream_tables_release(struct ls_stream_tables *s, uint64_t trx_id);

/* Call it before a fragment of another node is applied. */
void ls_stream_tables_note_remote(struct ls_stream_tables *s, int64_t seqno,
                                  const struct ls_ws_view *view);
/* The last_seen for a fragment that has looked for other streams at seqno `checked`: `seen`, or one
 * that lets certification find those that were applied since. */
int64_t ls_stream_tables_last_seen(struct ls_stream_tables *s, int64_t checked, int64_t seen);

#endif
