/* Reads and steers the server's object of an open sequence, for the NEXTVAL or SETVAL that this
 * thread evaluates. The statement's metadata lock keeps that object alive.
 *
 * The *ceiling* is the position in the sequence's row from which on no value has been handed out.
 * The server caches the values between its next value and the ceiling. While the cluster assigns
 * the values, each call sets that next value first, and the object has a *stamp*, a number by which
 * the provider recognises it. ALTER SEQUENCE removes the stamp, and a sequence that is opened again
 * has none. */
#ifndef LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_SEQUENCE_H
#define LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_SEQUENCE_H

#include "wsrep/base/hash.h"

#include <stdint.h>

/* Item_func_nextval::val_int(), or that of Item_func_setval. */
typedef long long ls_sequence_function(void *item);

struct ls_sequence_layout;

struct ls_sequence {
    ls_sequence_function *function; /* the server's own */
    void *item;
    long long result; /* of its last call */
    struct ls_piece name[2];
    char *object;
    const struct ls_sequence_layout *layout;
};

/* Values have the bits of the sequence's type. */
struct ls_sequence_state {
    uint64_t stamp;
    uint64_t ceiling, round, min, max, cache;
    int64_t increment;
    uint64_t step, offset; /* the server's global ones of AUTO_INCREMENT, for an increment of 0 */
    uint32_t server_id;
    uint8_t type; /* as the server numbers column types */
    bool cycles, is_unsigned;
};

/* Looks up what the rest needs, at init. False: this server lacks something. */
bool ls_sequence_init(void);

enum ls_sequence_kind {
    LS_SEQUENCE_PERMANENT,
    LS_SEQUENCE_TEMPORARY,
    LS_SEQUENCE_UNKNOWN, /* it is none, it is not open, or the layout is unknown */
};
/* Finds the object and the name of the sequence that s->item uses, and returns its kind. The
 * functions below that take `s` need a permanent one. */
enum ls_sequence_kind ls_sequence_find(struct ls_sequence *s);

/* Returns the sequence's definition and ceiling, and gives the object a stamp unless it has one. */
struct ls_sequence_state ls_sequence_read(struct ls_sequence *s);

/* Errors 1047, 1205 and 1213, in this order. */
enum ls_sequence_failure { LS_SEQUENCE_NOT_READY, LS_SEQUENCE_TIMED_OUT, LS_SEQUENCE_CONFLICT };
/* Gives the statement that error, with this text. LS_SEQUENCE_CONFLICT rolls its transaction
 * back. */
void ls_sequence_fail(enum ls_sequence_failure why, const char *text);

enum ls_sequence_call {
    LS_SEQUENCE_CALLED,
    LS_SEQUENCE_UNTOUCHED,  /* the function has returned without it, as when DDL checks a default */
    LS_SEQUENCE_NOT_CALLED, /* the object no longer has that stamp and round, or lacks that value */
};
/* Has NEXTVAL return `value`, which must be before the ceiling. The server writes nothing for that.
 */
enum ls_sequence_call ls_sequence_hand_out(struct ls_sequence *s, uint64_t stamp, uint64_t round,
                                           uint64_t value);
/* Calls the server's function as if the next value were *next in *round, and returns both as they
 * are afterwards. If that value is not before the ceiling, the server has no cache: NEXTVAL then
 * raises the row in the session's transaction, or fails. */
enum ls_sequence_call ls_sequence_call_at(struct ls_sequence *s, uint64_t *round, uint64_t *next);
/* Calls the server's function as without the provider. If the cluster has assigned the values so
 * far, it first drops the stamp and the server's cache. */
void ls_sequence_call_locally(struct ls_sequence *s);

/* ---- statement texts ---- */

/* Discards the statement texts that the server leaves behind in a session which uses sequences.
 *
 * The server puts the annotation of such a statement into its cache of non-transactional events,
 * and sends that cache with each write-set. Without log_bin it empties the cache only after a row
 * event, such as the sequence's own. With cluster.transparent a session writes none, so the cache
 * would grow for as long as the session lasts. */

/* Empties that cache for this thread's session. Call it only when its transaction has just
 * committed. */
void ls_annotations_discard(void);

#endif
