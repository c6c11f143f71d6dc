/* See wait_state.h. The state is one word that the server keeps for each connection, so it follows
 * a session through a thread pool, and a reset clears it. */
#include "plugin/provider/mariadb/server/session/wait_state.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/transaction_id.h"

#include <string.h>

constexpr unsigned PHASE_BITS = 2;

static int key;

struct ls_wait_step ls_wait_state_step(struct ls_wait_state state, enum ls_wait_event event,
                                       uint64_t trx_id)
{
    if (trx_id == LS_NO_TRANSACTION) {
        return (struct ls_wait_step){.waits = true, .next = {.phase = LS_WAIT_AHEAD}};
    }
    const bool has_waited = state.phase == LS_WAIT_OVER ? state.trx_id == trx_id
                                                        : state.phase == LS_WAIT_AHEAD &&
                                                              event == LS_WAIT_TABLE_AFTER_BEGIN;

    return (struct ls_wait_step){.waits = !has_waited, .next = {LS_WAIT_OVER, trx_id}};
}

bool ls_wait_state_init(void)
{
    return ls_symbols.create_key(&key) == 0;
}

struct ls_wait_state ls_wait_state_get(void *connection)
{
    const uint64_t word = (uintptr_t)ls_symbols.get_by_key(connection, key);

    return (struct ls_wait_state){word & ((1U << PHASE_BITS) - 1), word >> PHASE_BITS};
}

/* An id counts the server's statements, so its highest bits are free. */
void ls_wait_state_set(void *connection, struct ls_wait_state state)
{
    const uint64_t word = state.trx_id << PHASE_BITS | state.phase;
    void *value;

    static_assert(sizeof(value) == sizeof(word));
    memcpy((void *)&value, &word, sizeof(word));
    (void)ls_symbols.set_by_key(connection, key, value);
}
