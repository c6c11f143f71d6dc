/* Finds the connection's wsrep::transaction, and calls the function that the server itself uses. */
#include "plugin/provider/mariadb/server/session/transaction_id.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/transparent/sequence.h"
#include "plugin/server/constants.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/foreign.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

constexpr uint64_t TRIAL_ID = UINT64_C(1) << 61;

static _Atomic size_t offset; /* of the transaction in any connection; 0: not found yet */

static void note_table(void *has_sequence, const char *db, const char *table)
{
    struct ls_frm frm;

    *(bool *)has_sequence |= ls_frm_read_named((struct ls_piece){db, strlen(db)},
                                               (struct ls_piece){table, strlen(table)}, 0, &frm) &&
                             (frm.traits & LS_TRAIT_SEQUENCE) != 0;
}

static bool is_shown_as_id(void *connection, volatile uint64_t *word)
{
    const uint64_t id = *word;

    *word = TRIAL_ID;
    const bool is_shown = ls_symbols.transaction_id(connection) == TRIAL_ID;
    *word = id;
    return is_shown;
}

static void *find_transaction(uint64_t *connection)
{
    uint64_t *copy = malloc(LS_THD_WORDS_MAX * sizeof(*copy));
    const size_t words =
        copy != NULL
            ? ls_foreign_peek(connection, copy, LS_THD_WORDS_MAX * sizeof(*copy)) / sizeof(*copy)
            : 0;
    const uint64_t id = ls_symbols.transaction_id(connection);
    uint64_t *found = NULL;

    for (size_t i = 0; found == NULL && i + LS_TRANSACTION_ID_WORD < words; i++) {
        const uint64_t distance = (uintptr_t)(connection + i) - copy[i + LS_TRANSACTION_OWNER_WORD];

        if (copy[i + LS_TRANSACTION_ID_WORD] == id && distance > 0 &&
            distance < LS_TRANSACTION_WITHIN &&
            is_shown_as_id(connection, connection + i + LS_TRANSACTION_ID_WORD)) {
            found = connection + i;
        }
    }
    free(copy);
    return found;
}

/* The caller has the connection's lock, unless the offset is known. */
static void *transaction_of(void *connection)
{
    if (atomic_load(&offset) == 0) {
        const char *found = find_transaction(connection);

        atomic_store(&offset, found != NULL ? (size_t)(found - (char *)connection) : 0);
    }
    const size_t at = atomic_load(&offset);
    return at != 0 ? (char *)connection + at : NULL;
}

void ls_transaction_id_end_committed(void *connection)
{
    if (ls_symbols.end_transaction != NULL && atomic_load(&offset) != 0 &&
        strcmp(ls_symbols.transaction_state(connection), "committed") == 0) {
        (void)ls_symbols.end_transaction(transaction_of(connection));
    }
}

void ls_transaction_id_end_failed(void *connection)
{
    const char *state = ls_symbols.transaction_state(connection);

    if (strcmp(state, "aborted") != 0 && strcmp(state, "must_abort") != 0) {
        return;
    }
    ls_symbols.lock(connection);
    void *transaction = transaction_of(connection);
    ls_symbols.unlock(connection);
    if (transaction != NULL) {
        (void)ls_symbols.end_transaction(transaction);
    }
}

/* The id is drawn as the server draws its own, from the count of statements. */
uint64_t ls_transaction_id_begin(void *connection)
{
    const struct ls_symbols *s = &ls_symbols;

    if (s->begin_transaction == NULL || s->next_query_id == NULL) {
        return LS_NO_TRANSACTION;
    }
    const uint64_t id = atomic_fetch_add(s->next_query_id, 1);

    s->lock(connection);
    void *transaction = transaction_of(connection);
    const bool has_begun = transaction != NULL && s->begin_transaction(transaction, &id) == 0;
    s->unlock(connection);
    return has_begun ? id : LS_NO_TRANSACTION;
}

/* The server also writes its own tables without a transaction, and means them to stay here. */
static bool changes_users_row(const wsrep_key_t *key, wsrep_key_type_t type)
{
    static const char own[] = "mysql";

    return key != NULL && key->key_parts_num > 2 && type >= WSREP_KEY_UPDATE &&
           (key->key_parts[0].len != strlen(own) ||
            memcmp(key->key_parts[0].ptr, own, strlen(own)) != 0);
}

bool ls_transaction_id_resume(uint64_t *id, const wsrep_key_t *key, wsrep_key_type_t type)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection = ls_server_connection();
    bool has_sequence = false;

    if (connection == NULL) {
        return true;
    }
    if (!ls_table_locks_each_of(connection, note_table, &has_sequence) && s->report_error != NULL &&
        changes_users_row(key, type)) {
        ls_sequence_fail(LS_SEQUENCE_CONFLICT,
                         "Deadlock: the server would not replicate this statement, as after its "
                         "first use of a sequence; try restarting transaction");
        return false;
    }
    if (!has_sequence) {
        return true;
    }
    const uint64_t next =
        s->transaction_id != NULL && s->transaction_id(connection) == LS_NO_TRANSACTION
            ? ls_transaction_id_begin(connection)
            : LS_NO_TRANSACTION;

    if (next == LS_NO_TRANSACTION) {
        ls_warn("A statement has failed, because this server would not replicate it after its "
                "first use of a sequence. Repeat the statement");
        return false;
    }
    *id = next;
    return true;
}
