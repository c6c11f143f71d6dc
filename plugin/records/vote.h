/* A vote on how a write-set has ended, and the result of those votes (rule 26). */
#ifndef LS_RECORDS_VOTE_H
#define LS_RECORDS_VOTE_H

#include "wsrep/base/cursor.h"
#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

#define LS_VOTE_SUCCESS 0 /* else the hash of an error */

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
/* Whether the value stands for such a text. These two try all error numbers, so they are slow. */
bool ls_vote_is_hidden(uint64_t value);
/* Whether the values are equal, or stand for one error that one server has hidden and the other has
 * passed on, as with different values of wsrep_ignore_apply_errors. */
bool ls_vote_is_alike(uint64_t a, uint64_t b);

#endif
