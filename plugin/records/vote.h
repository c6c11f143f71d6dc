/* A vote on how a write-set has ended, and the result of those votes (rule 26). */
#ifndef LS_RECORDS_VOTE_H
#define LS_RECORDS_VOTE_H

#include "wsrep/base/cursor.h"
#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

#define LS_VOTE_SUCCESS 0 /* any other value is the hash of an error, or names a failure */

/* The payload of an LS_ENTRY_RECORD of the kind LS_RECORD_KIND_VOTE. */
struct ls_vote {
    bool is_result;
    int64_t seqno;
    uint64_t value;
    struct ls_uuid writer; /* the origin of the rows if it is gone, since it has them; else zero */
};

bool ls_vote_encode(const struct ls_vote *v, struct ls_writer *w);
enum ls_rc ls_vote_decode(const void *data, size_t size, struct ls_vote *out, struct ls_error *err);

/* An error's value in a vote: never LS_VOTE_SUCCESS. */
uint64_t ls_vote_of_error(const void *text, size_t size);

#define LS_VOTE_HIDDEN_SIZE 40
/* The text of a statement's error that the server has not passed to the provider. Returns its
 * length. */
size_t ls_vote_hidden_text(unsigned error, char out[LS_VOTE_HIDDEN_SIZE]);

struct ls_vote_failure {
    unsigned error;    /* the server's number, below 65536 */
    bool is_local;     /* it says nothing about the data, and never counts against a success */
    bool is_traceless; /* the write-set has changed nothing on that node */
};

/* Returns the value that names this failure. */
uint64_t ls_vote_of_failure(struct ls_vote_failure f);
/* Returns the failure that the value names; all zero for success or a hash. */
struct ls_vote_failure ls_vote_failure_of(uint64_t value);
/* Whether this result says that no node could apply the write-set, and none has changed. A later
 * reader of the log skips even a statement then. */
bool ls_vote_is_void(uint64_t result);

/* The next three try all error numbers on a hash, so they are slow. */

/* Whether the value names a failure, or stands for a text of ls_vote_hidden_text(). */
bool ls_vote_is_hidden(uint64_t value);
/* Returns the one error that the value stands for; 0: none, or the hash of a longer text. */
unsigned ls_vote_error(uint64_t value);
/* Whether the values are equal, or stand for the same error in different ways. */
bool ls_vote_is_alike(uint64_t a, uint64_t b);

#endif
