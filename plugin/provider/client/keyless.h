/* Keeps a stream from scanning a table without a primary key beside another stream's rows.
 *
 * An applier finds a row of such a table by a scan. If it applies a fragment and meets a row of
 * another open stream, it waits for that stream, which ends only at a later seqno. So a fragment
 * that updates or deletes there fails if another stream has written the table. That stream is found
 * in one of three places:
 *
 *   of this node                   the list in order/streams.h
 *   of another node, applied here  its metadata lock
 *   of another node, in flight     certification, by a key that only such fragments have
 *
 * Streams that only insert never conflict, and neither do transactions that are not streamed. */
#ifndef LS_PROVIDER_CLIENT_KEYLESS_H
#define LS_PROVIDER_CLIENT_KEYLESS_H

struct ls_provider;
struct ls_trx;
struct ls_writes;

/* Call it before each fragment is sent. Adds those keys, and sets trx->append_rc if that fails.
 * False: the transaction must be rolled back. */
bool ls_keyless_may_send(struct ls_provider *p, struct ls_trx *trx, const struct ls_writes *w,
                         bool commits);

#endif
