/* Breaks the deadlocks between clients and the order of write-sets in which no waiting thread can
 * see the cycle. An ordered write-set cannot yield, so the client does:
 *
 * - A statement such as LOCK TABLES blocks an applier while it still waits for a metadata lock, and
 *   the holder of that lock commits after the applier. The statement loses as in a deadlock that
 *   the server has found: it starts again, or gets error 1213.
 * - NEXTVAL sends a fragment while it holds the sequence's latch, which an earlier write-set needs.
 *   The stream is BF-aborted.
 * - A session sends a fragment under LOCK TABLES, for which an applier waits. Its connection is
 *   closed, for the reason that locked.h gives.
 * - An ALTER TABLE of mariadb-upgrade has locked a system table in Aria, and waits for the metadata
 *   lock of a statement such as GRANT, which needs that table. The ALTER TABLE gets error 1213.
 *
 * A transaction that ends inside a trigger releases its metadata locks before it closes its tables.
 * DDL that gets the lock in between waits for ever for a table that lies in the cache. So the cache
 * loses the tables that DDL has locked exclusively.
 *
 * A thread looks for them only while the apply order is stalled. */
#ifndef LS_PROVIDER_CLIENT_DEADLOCKS_H
#define LS_PROVIDER_CLIENT_DEADLOCKS_H

#include "wsrep/api/wsrep_api.h"

struct ls_deadlocks;
struct ls_provider;
struct ls_trx;

struct ls_deadlocks *ls_deadlocks_start(struct ls_provider *p);
void ls_deadlocks_stop(struct ls_deadlocks *d);

/* Call it for each key that the server appends. */
void ls_deadlocks_note_key(struct ls_trx *trx, const wsrep_key_t *key, wsrep_key_type_t type);

#endif
