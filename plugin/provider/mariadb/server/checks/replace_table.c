/* Finds the statement's table among the session's locks, at each sync of the server. */
#include "plugin/provider/mariadb/server/checks/replace_table.h"

#include "plugin/provider/mariadb/formats/frm.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/server/constants.h"

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/thread.h"

#include <locale.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <wctype.h>

#define NO_TRANSACTION (~0ULL)

constexpr int64_t POLL_US = 1000;
constexpr size_t HEAD_MAX = 65'536; /* of a statement: its table is named there */
constexpr size_t UTF8MB3_MAX = 3;

static _Atomic(const struct ls_replace_watcher *) watcher;
static _Atomic(void *) watcher_ctx;
static atomic_int calls;

static bool is_locked(void *connection, const struct ls_table_name *t)
{
    return ls_symbols.owns_lock(ls_symbols.lock_context(connection), LS_MDL_KEY_TABLE, t->db,
                                t->table, LS_MDL_SHARED_NO_READ_WRITE);
}

/* Only the lock proves that the server has folded the name alike. */
static void to_lower(char name[LS_TABLE_NAME_SIZE])
{
    locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
    locale_t usual = uselocale(utf8); /* without that locale, ASCII is folded */
    wchar_t wide[LS_TABLE_NAME_SIZE];
    size_t count = mbstowcs(wide, name, LS_TABLE_NAME_SIZE);

    if (count < LS_TABLE_NAME_SIZE) {
        for (size_t i = 0; i < count; i++) {
            wide[i] = (wchar_t)towlower((wint_t)wide[i]);
        }
        (void)wcstombs(name, wide, LS_TABLE_NAME_SIZE);
        name[LS_TABLE_NAME_SIZE - 1] = '\0';
    }
    uselocale(usual);
    if (utf8 != (locale_t)0) {
        freelocale(utf8);
    }
}

static bool names_locked(void *connection, const char *text, size_t len, struct ls_table_name *t)
{
    const struct ls_server_text *db = ls_symbols.current_db(connection);

    if (!ls_statement_created_name(text, len, t)) {
        return false;
    }
    if (t->db[0] == '\0' && db->str != NULL) {
        ls_text_copy(t->db, sizeof(t->db), db->str);
    }
    if (*ls_symbols.lower_case_names != 0) {
        to_lower(t->db);
        to_lower(t->table);
    }
    return is_locked(connection, t);
}

/* The text is in the client's character set and case; the lock has the name that the server uses.
 * A client whose character set is `binary` sends names in UTF-8. */
static bool find_table(void *connection, const struct ls_server_text *text, struct ls_table_name *t)
{
    const uint32_t len = text->length < HEAD_MAX ? (uint32_t)text->length : HEAD_MAX;
    const uint32_t room = len * UTF8MB3_MAX;
    char *head = ls_alloc_raw(room);
    unsigned errors = 0;

    uint32_t used = ls_symbols.convert(head, room, ls_symbols.utf8mb3, text->str, len,
                                       ls_symbols.client_charset(connection), &errors);
    bool found = names_locked(connection, head, used, t) ||
                 names_locked(connection, text->str, text->length, t);
    free(head);
    return found;
}

static bool has_transaction(void *connection)
{
    return ls_symbols.transaction_id(connection) != NO_TRANSACTION;
}

/* The server syncs again when the statement has failed or committed. */
static bool is_local_and_running(void *connection)
{
    return ls_symbols.replicates(connection) && ls_symbols.is_local(connection) &&
           ls_session_error() == 0 &&
           (!has_transaction(connection) ||
            strcmp(ls_symbols.transaction_state(connection), "executing") == 0);
}

static void notice(void *connection)
{
    const struct ls_server_text *text = ls_symbols.query(connection);
    struct ls_table_name t;

    if (text->str == NULL || !ls_statement_replaces_table(text->str, text->length)) {
        return;
    }
    bool ordered = ls_symbols.has_priority(connection, 0) != 0;
    atomic_fetch_add(&calls, 1);
    const struct ls_replace_watcher *w = atomic_load(&watcher);
    if (w != NULL && (ordered || is_local_and_running(connection))) {
        w->syncs(atomic_load(&watcher_ctx), find_table(connection, text, &t) ? &t : NULL, ordered);
    }
    atomic_fetch_sub(&calls, 1);
}

/* The server gives CREATE TABLE ... SELECT its key only if the table's handler is InnoDB's own, and
 * does not replicate a transaction without keys. That leaves out partitioned tables and other
 * storage engines. It syncs its DDL log once more before it commits.
 */
static void add_key(void *connection)
{
    const struct ls_server_text *text = ls_symbols.query(connection);
    struct ls_table_name t;
    struct ls_frm frm;

    if (ls_symbols.append_key != NULL && text->str != NULL && has_transaction(connection) &&
        is_local_and_running(connection) && find_table(connection, text, &t) &&
        ls_frm_read(t.db, t.table, 0, &frm) &&
        (frm.has_innodb_partitions || (frm.traits & LS_TRAIT_INNODB) == 0)) {
        const wsrep_buf_t parts[] = {{t.db, strlen(t.db)}, {t.table, strlen(t.table)}};
        (void)ls_symbols.append_key(connection, &(wsrep_key_t){parts, 2}, 1,
                                    LS_WSREP_SERVICE_KEY_EXCLUSIVE);
    }
}

void ls_replace_note_error(void)
{
    if (!ls_session_creates_table()) {
        return;
    }
    atomic_fetch_add(&calls, 1);
    const struct ls_replace_watcher *w = atomic_load(&watcher);
    if (w != NULL && ls_session_error() != 0 && !has_transaction(ls_server_connection())) {
        w->fails_early(atomic_load(&watcher_ctx));
    }
    atomic_fetch_sub(&calls, 1);
}

void ls_replace_note_sync(void)
{
    if (atomic_load(&watcher) != NULL && ls_session_creates_table()) {
        notice(ls_server_connection());
        add_key(ls_server_connection());
    }
}

void ls_replace_watch(const struct ls_replace_watcher *w, void *ctx)
{
    if (w == NULL) {
        atomic_store(&watcher, NULL);
        while (atomic_load(&calls) > 0) {
            ls_thread_sleep(POLL_US);
        }
    } else if (ls_patches_have(LS_FOR_SAFETY)) {
        atomic_store(&watcher_ctx, ctx);
        atomic_store(&watcher, w);
    }
}
