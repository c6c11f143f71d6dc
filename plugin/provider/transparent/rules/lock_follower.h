/* Keeps a node's copy of the lock table from its admission on, for rule 66 (named locks). Pure.
 * lock_table.h defines *bid*. A *snapshot* is a whole table, which an older member sends through
 * the log in parts. The *outbox* has this node's records until they are submitted.
 *
 *   OUT --admitted--> LEARNING --a snapshot, or no older member is left--> KNOWS
 *
 * A node that loses the primary component is OUT. One that sees cluster.transparent change KNOWS,
 * because the table is then empty. While it learns, it keeps the entries that a snapshot may
 * lack. */
#ifndef LS_PROVIDER_TRANSPARENT_RULES_LOCK_FOLLOWER_H
#define LS_PROVIDER_TRANSPARENT_RULES_LOCK_FOLLOWER_H

#include "gcomm/core/config.h"
#include "gcomm/core/entry.h"
#include "plugin/provider/transparent/rules/lock_table.h"

/* The part of a configuration that matters for locks: the members with data, and the switch. */
struct ls_lock_view {
    int64_t transparent_since; /* the seqno since which cluster.transparent is on; 0: it is off */
    uint32_t count;
    struct ls_lock_member {
        struct ls_uuid id;
        uint64_t admission; /* its joined_index */
    } members[LS_MAX_MEMBERS];
};

enum ls_lock_knowledge { LS_LOCK_OUT, LS_LOCK_LEARNING, LS_LOCK_KNOWS };

/* A record for the log. */
struct ls_lock_message {
    struct ls_lock_message *next;
    size_t size;
    uint8_t bytes[];
};

struct ls_lock_event;

/* All zero is a node that is OUT. */
struct ls_lock_follower {
    enum ls_lock_knowledge knowledge;
    struct ls_lock_member self;
    struct ls_lock_view view;
    struct ls_lock_table table;
    struct ls_lock_event *kept, *kept_last;
    struct ls_lock_message *outbox, *outbox_last;
    size_t part_size; /* of a snapshot's records; 0: the default */
};

/* Applies a delivered view: removes the bids of members that have left, and adds a snapshot to
 * the outbox if a new member needs one. `self` is NULL unless the entry admits this process. */
void ls_lock_follower_view(struct ls_lock_follower *f, const struct ls_entry *e,
                           const struct ls_lock_view *view, const struct ls_uuid *self);
/* Applies a delivered record to the table and returns true; *result is then set for a new bid.
 * Returns false if the record is obsolete, or if this node does not know the table yet. */
bool ls_lock_follower_record(struct ls_lock_follower *f, const struct ls_entry *e,
                             const struct ls_lock_record *r, enum ls_lock_result *result);
/* Frees everything and makes the node OUT, as when it has lost the primary component. */
void ls_lock_follower_leave(struct ls_lock_follower *f);

/* Adds a record of this node to the outbox. */
void ls_lock_follower_send(struct ls_lock_follower *f, const struct ls_lock_bid *bid);
/* Removes the first record from the outbox, after the caller has submitted it. */
void ls_lock_follower_sent(struct ls_lock_follower *f);

#endif
