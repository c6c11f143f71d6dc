/* The words that nodes order about a TOI statement, and the state that the log gives it by them
 * (docs/internals/ddl.md). A word that has no arrow changes nothing, so the first one counts.
 *
 *   OPEN --confirm--> CONFIRMED --skip, drop--> SKIP, DROP    A held statement begins at OPEN,
 *     |                   +-------execute-----> EXECUTE       any other at EXECUTE.
 *     +--execute, skip, drop; withdraw (as skip)--^
 *
 *   "Build" counts as "skip".
 *
 *   EXECUTE --long--> LONG --abandon--> ABANDONED
 *     |                 +----finish---> FINISHED
 *     +--finish, abandon-------------------^ */
#ifndef LS_RECORDS_CLEARANCES_H
#define LS_RECORDS_CLEARANCES_H

#include "gcomm/core/entry.h"

#define LS_CLEARANCE_SIZE 10

/* The numbers are those of the payload. */
enum ls_clearance_word {
    LS_WORD_EXECUTE = 0,
    LS_WORD_SKIP = 1,
    LS_WORD_CONFIRM = 2,  /* from here on: cluster format 4 */
    LS_WORD_WITHDRAW = 3, /* skip, unless it is confirmed */
    LS_WORD_DROP = 4,     /* CREATE OR REPLACE TABLE dropped the old table, and was refused then */
    LS_WORD_LONG = 5,     /* from here on: format 5. No client is answered before FINISHED */
    LS_WORD_FINISH = 6,
    LS_WORD_ABANDON = 7, /* a recovery source would rather not begin it again */
    LS_WORD_BUILD = 8,   /* from here on: format 7. Skip it here, and build its table (step.h) */
    LS_WORD_CANCEL = 9,  /* ends that build */
    LS_WORD_NONE,
};

enum ls_clearance_state {
    LS_CLEARANCE_OPEN,
    LS_CLEARANCE_CONFIRMED,
    LS_CLEARANCE_SKIP, /* from here on it is decided */
    LS_CLEARANCE_DROP,
    LS_CLEARANCE_EXECUTE, /* and from here on it is to be executed */
    LS_CLEARANCE_LONG,
    LS_CLEARANCE_FINISHED,
    LS_CLEARANCE_ABANDONED,
};

/* Payload of an LS_ENTRY_RECORD: u8 record kind (2), u8 word, i64 seqno. */
struct ls_clearance {
    int64_t seqno;
    enum ls_clearance_word word;
};

void ls_clearance_encode(const struct ls_clearance *c, uint8_t out[LS_CLEARANCE_SIZE]);
/* False for any other bytes, such as a vote. */
bool ls_clearance_decode(const void *data, size_t size, struct ls_clearance *out);
/* The drawing above. */
enum ls_clearance_state ls_clearance_next(enum ls_clearance_state from,
                                          enum ls_clearance_word word);

#endif
