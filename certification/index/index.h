/* Certification: does this write-set conflict with what was ordered before it, and what must be
 * applied before it?
 *
 * Deterministic, single-threaded and in total order, with no lock, clock or thread of its own. The
 * same sequence of calls gives the same results on every node (protocol, section 4). A flat
 * open-addressing index over 128-bit key hashes keeps, per key, the last write-set of each of the
 * four types. */
#ifndef LS_CERT_INDEX_H
#define LS_CERT_INDEX_H

#include "wsrep/base/uuid.h"
#include "wsrep/writeset/writeset.h"

/* The certification window: a write-set fails if its seqno is more than this above its last_seen.
 * It must be the same on all nodes. */
#define LS_CERT_LENGTH_MAX 16384

struct ls_cert;

/* Creates an index that starts after seqno `start`, with the commit cut `cut`. A write-set whose
 * last_seen is below the current cut fails. The index must then get everything above `cut`, in
 * order.
 *
 * `start` may be below the cut, because what is at or below the cut changes nothing. A start above
 * it leaves a gap, and then a last_seen below `start` fails too. That is correct only if all nodes
 * start there together, as with a new cluster state UUID.
 *
 * Out of memory is an assertion in all these functions: a node cannot continue without a
 * certification result. */
struct ls_cert *ls_cert_create(int64_t start, int64_t cut);
void ls_cert_destroy(struct ls_cert *c);

struct ls_cert_conflict { /* filled if certification failed on a key */
    int64_t seqno;        /* of the write-set in the index */
    struct ls_ws_key key;
    uint8_t index_type; /* type under which it is held there */
};

struct ls_cert_result {
    bool pass;
    /* Everything up to this seqno must be applied before an applier gets the write-set. That also
     * holds if it failed, because a failed fragment causes a rollback. */
    int64_t depends_on;
    /* It failed on a key. Otherwise a failure comes from its last_seen, or see `ended`. */
    bool conflict;
    /* It failed because a view has ended its streaming transaction or its named locks, or because
     * it has not seen a view or record that rule 39 (schema changes on each node) or rule 65 (the
     * switch cluster.transparent) requires. */
    bool ended;
    struct ls_cert_conflict why;
};

/* Certifies the next write-set. seqno must be above every earlier one (asserted). source is the
 * origin's UUID, which is compared in full, not as a hash. A rollback fragment always passes. */
void ls_cert_test(struct ls_cert *c, int64_t seqno, const struct ls_uuid *source,
                  const struct ls_ws_view *ws, struct ls_cert_result *out);
/* Enters the keys of a write-set whose result is already known (read from the log), if it passed.
 * depends_on is computed as in ls_cert_test(), and nothing can make it fail. */
void ls_cert_preload(struct ls_cert *c, int64_t seqno, const struct ls_uuid *source,
                     const struct ls_ws_view *ws, bool pass, struct ls_cert_result *out);
/* Notes a primary view, or anything else with a seqno that is no write-set. It is a barrier. */
void ls_cert_view(struct ls_cert *c, int64_t seqno);
/* Notes the value of cluster.transparent in the view just given. */
void ls_cert_view_transparent(struct ls_cert *c, bool is_on);
/* Notes that the view just given admits this source, perhaps again, and so ends its streaming
 * transactions. Their fragments that were sent before the view and are ordered after it fail. */
void ls_cert_admit(struct ls_cert *c, const struct ls_uuid *source);
/* Sets the commit cut: entries at or below it stop counting, and may be purged. The cut never
 * falls, and never rises above the last seqno given. This call and later ones purge in bounded
 * steps. */
void ls_cert_cut(struct ls_cert *c, int64_t cut);
/* Sets cert.optimistic_pa. If it is off, a write-set depends at least on its last_seen. This is a
 * local choice, and changes no certification result. */
void ls_cert_set_optimistic_pa(struct ls_cert *c, bool on);

struct ls_cert_stats {
    uint64_t keys;        /* index entries, including those not purged yet */
    uint64_t bytes;       /* memory held */
    uint64_t writesets;   /* seqnos above the cut */
    double deps_distance; /* of the last that passed: seqno - depends_on */
};
void ls_cert_get_stats(const struct ls_cert *c, struct ls_cert_stats *out);

#endif
