/* Remembers when snapshots were made of this server. A *snapshot* is a backup, an SST or a copy of
 * the disk. It has the rows that open transactions have written outside InnoDB, and gets them again
 * from the log. Only their origin knows which transactions those are, so it stamps the rows with
 * the seqno of the snapshot (plugin/binlog/row_heads.h). */
#ifndef LS_PROVIDER_APPLY_SNAPSHOTS_H
#define LS_PROVIDER_APPLY_SNAPSHOTS_H

#include "wsrep/os/thread.h"

#include <stddef.h>
#include <stdint.h>

struct ls_monitor;

constexpr size_t LS_SNAPSHOTS_KEPT = 16;

/* The last times that a session has blocked all commits of this server, the oldest first. */
struct ls_snapshots {
    struct ls_monitor *apply_order;
    ls_mutex lock;
    struct ls_snapshot {
        int64_t seqno;
        uint64_t next_trx_id; /* lower ones had begun */
    } kept[LS_SNAPSHOTS_KEPT];
    size_t count;
};

/* Notes each snapshot in `s` from now on, until the storage engines end. Call it before the server
 * accepts clients. */
void ls_snapshots_watch(struct ls_snapshots *s, struct ls_monitor *apply_order);
/* Returns the seqno of the first snapshot during which this local transaction was open, or a lower
 * one. LS_SEQNO_UNDEFINED: there was none. */
int64_t ls_snapshots_first_during(struct ls_snapshots *s, uint64_t trx_id);

#endif
