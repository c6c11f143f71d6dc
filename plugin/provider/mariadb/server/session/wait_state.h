/* Knows whether a session's transaction has made its causal wait (rule 25). A transaction is named
 * by its wsrep id, which it has from its first table of InnoDB on (transaction_id.h). */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_WAIT_STATE_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_WAIT_STATE_H

#include <stdint.h>

enum ls_wait_phase {
    LS_WAIT_DUE,   /* a new or reset session, or one whose last wait has failed */
    LS_WAIT_AHEAD, /* it has waited without a transaction, as BEGIN does */
    LS_WAIT_OVER,  /* transaction trx_id may hold locks, so it never waits again */
};

struct ls_wait_state {
    enum ls_wait_phase phase;
    uint64_t trx_id; /* 0 unless the phase is LS_WAIT_OVER */
};

enum ls_wait_event {
    LS_WAIT_CALL,              /* the server asks for a wait */
    LS_WAIT_TABLE,             /* a statement is about to take a table */
    LS_WAIT_TABLE_AFTER_BEGIN, /* the same in a transaction that BEGIN has opened */
};

struct ls_wait_step {
    bool waits;
    struct ls_wait_state next; /* unless that wait fails */
};

/* Decides what an event of the transaction trx_id does. UINT64_MAX: the session has none. */
struct ls_wait_step ls_wait_state_step(struct ls_wait_state state, enum ls_wait_event event,
                                       uint64_t trx_id);

/* Gives each connection a place for its state. Call it once, with the storage engines up. The
 * functions below need it to have succeeded, and only the connection's own thread may call them. */
bool ls_wait_state_init(void);
struct ls_wait_state ls_wait_state_get(void *connection);
void ls_wait_state_set(void *connection, struct ls_wait_state state);

#endif
