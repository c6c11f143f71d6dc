/* A record about a named lock, as of GET_LOCK() (rule 66, named locks).
 *
 * Payload of an LS_ENTRY_RECORD: u8 record kind (7), u8 kind, u64 admission, i64 transparent_since,
 * and then
 *
 *   TRY, WAIT, ADOPT, RELEASE   u64 connection, u64 id, string name
 *   SNAPSHOT                    u64 index, u32 part, u32 parts, and bids up to the end
 *
 * A bid is: the node's UUID, u64 connection, u64 id, string name, u8 kind. */
#ifndef LS_RECORDS_LOCK_H
#define LS_RECORDS_LOCK_H

#include "wsrep/base/cursor.h"
#include "wsrep/base/uuid.h"

#define LS_LOCK_NAME_SIZE 193 /* the server's limit in bytes, and a NUL */
#define LS_LOCK_HEADER_MAX (36 + LS_LOCK_NAME_SIZE)
#define LS_LOCK_BID_MAX (35 + LS_LOCK_NAME_SIZE)
#define LS_LOCK_PART_MAX 16384 /* bytes of bids in one record of a snapshot */

/* The numbers are in the log. */
enum ls_lock_kind {
    LS_LOCK_TRY = 1,
    LS_LOCK_WAIT = 2,
    LS_LOCK_ADOPT = 3,   /* the session has had the lock on its own node, and does not wait */
    LS_LOCK_RELEASE = 4, /* also of a bid that is still waiting */
    LS_LOCK_SNAPSHOT = 5,
};

/* A *bid* is one session's demand for one lock, as the log has it. */
struct ls_lock_bid {
    struct ls_uuid node; /* in a record, its origin; not set by the decoder */
    uint64_t connection;
    uint64_t id; /* rises on each node */
    enum ls_lock_kind kind;
    char name[LS_LOCK_NAME_SIZE];
};

struct ls_lock_record {
    uint64_t admission;        /* its origin's joined_index */
    int64_t transparent_since; /* the seqno at which cluster.transparent was turned on */
    struct ls_lock_bid bid;    /* of a snapshot, only the kind */
    struct {
        uint64_t index; /* it shows the bids after this entry of the log */
        uint32_t part, parts;
        const uint8_t *bids; /* borrowed */
        size_t size;
    } snapshot;
};

/* Encodes a record. The writer needs LS_LOCK_HEADER_MAX bytes, plus the size of a snapshot. */
void ls_lock_record_encode(const struct ls_lock_record *r, struct ls_writer *w);
/* Decodes a record, and checks each bid of a snapshot. Returns false for any other bytes. */
bool ls_lock_record_decode(const void *data, size_t size, struct ls_lock_record *out);

/* Appends one bid to a snapshot. */
void ls_lock_bid_encode(const struct ls_lock_bid *b, struct ls_writer *w);
/* Reads the next bid of a snapshot. Returns false if the reader is at its end, or has failed. */
bool ls_lock_bid_decode(struct ls_reader *r, struct ls_lock_bid *out);

#endif
