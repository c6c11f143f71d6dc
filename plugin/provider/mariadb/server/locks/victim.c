/* Reads the thread id that the C library stores in a held mutex. Its place in a connection is found
 * by taking the lock of our own. */
#include "plugin/provider/mariadb/server/locks/victim.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "plugin/server/constants.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stddef.h>

#define SEARCHED_WORDS (LS_THD_BYTES_MIN / sizeof(int))

/* 0: unknown. A connection begins with a pointer. */
static _Atomic size_t holder_word;
static atomic_bool is_unknown; /* after the search */

static bool names_thread(const void *connection, size_t word, int thread)
{
    return ((const volatile int *)connection)[word] == thread;
}

/* The one word that names this thread only while it holds the lock; 0: none, or several. */
static size_t find_holder_word(const void *connection)
{
    int me = ls_thread_id();
    bool always[SEARCHED_WORDS];
    size_t found = 0, count = 0;

    for (size_t word = 0; word < SEARCHED_WORDS; word++) {
        always[word] = names_thread(connection, word, me);
    }
    ls_symbols.lock(connection);
    for (size_t word = 0; word < SEARCHED_WORDS; word++) {
        if (!always[word] && names_thread(connection, word, me)) {
            found = word;
            count++;
        }
    }
    ls_symbols.unlock(connection);
    return count == 1 && !names_thread(connection, found, me) ? found : 0;
}

void ls_victim_find_layout(void)
{
    static atomic_bool searched;
    void *connection = ls_server_connection();

    if (connection == NULL || ls_symbols.lock == NULL || ls_symbols.unlock == NULL ||
        ls_symbols.transaction_id == NULL || !ls_patches_have(LS_FOR_SAFETY) ||
        atomic_exchange(&searched, true)) {
        return;
    }
    holder_word = find_holder_word(connection);
    is_unknown = holder_word == 0;
}

bool ls_victim_layout_is_unknown(void)
{
    return is_unknown;
}

void *ls_victim_connection(uint64_t trx_id)
{
    void *connection = holder_word != 0 ? ls_server_connection() : NULL;

    return connection != NULL && ls_symbols.transaction_id(connection) == trx_id ? connection
                                                                                 : NULL;
}

bool ls_victim_is(const void *connection)
{
    return names_thread(connection, holder_word, ls_thread_id());
}

bool ls_victim_may_be_local(uint64_t trx_id)
{
    return ls_symbols.next_query_id == NULL || trx_id < *ls_symbols.next_query_id;
}

uint64_t ls_victim_next_transaction_id(void)
{
    return ls_symbols.next_query_id != NULL ? *ls_symbols.next_query_id : UINT64_MAX;
}

/* ---- the count of replays ---- */

/* The server's waiters read the count every 10 ms, so they need no signal. */

/* The server's mutex is a plain one, followed by a pointer for performance_schema. */
bool ls_replayers_are_known(void)
{
    return ls_symbols.replayers != NULL && ls_symbols.replayers_lock != NULL &&
           ls_symbols.replayers_lock_size == sizeof(ls_mutex) + sizeof(void *);
}

static void add(int count)
{
    if (ls_replayers_are_known()) {
        ls_mutex_lock(ls_symbols.replayers_lock);
        *ls_symbols.replayers += count;
        ls_mutex_unlock(ls_symbols.replayers_lock);
    }
}

void ls_replayers_hide(void)
{
    add(-1);
}

void ls_replayers_show(void)
{
    add(1);
}
