/* Takes and reads locks in the server's BACKUP namespace. */
#include "plugin/provider/mariadb/server/locks/backup_lock.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/client_errors.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/server/constants.h"

#include <string.h>

bool ls_backup_lock_is_needed(void)
{
    const struct ls_symbols *s = &ls_symbols;

    if (s->current == NULL || s->lock_context == NULL || s->init_request == NULL ||
        s->try_lock == NULL || s->find_lock == NULL || s->release_lock == NULL ||
        s->each_lock == NULL || s->lock_name == NULL || s->sst_method == NULL) {
        return false;
    }
    const char *method = *s->sst_method;
    return method != NULL && strcmp(method, "mariabackup") == 0 && s->current() != NULL;
}

bool ls_backup_lock_is_unreadable(void)
{
    return strcmp(ls_server_sst_method(), "mariabackup") == 0 && ls_server_connection() != NULL &&
           !ls_backup_lock_is_needed();
}

static int note_blocker(void *lock, void *found, bool granted)
{
    const char *name = ls_symbols.lock_name(lock)->str;

    if (granted &&
        (strcmp(name, "MDL_BACKUP_WAIT_DDL") == 0 || strcmp(name, "MDL_BACKUP_WAIT_COMMIT") == 0)) {
        *(bool *)found = true;
    }
    return 0;
}

bool ls_backup_lock_blocks_ddl(void)
{
    bool found = false;

    /* Locks that cannot be read are not taken for absent. */
    return ls_symbols.each_lock(note_blocker, &found) != 0 || found;
}

static void *describe_for(struct ls_server_request *r, int type, int duration)
{
    memset(r, 0, sizeof(*r));
    ls_symbols.init_request(r, LS_MDL_KEY_BACKUP, "", "", type, duration, __FILE__, __LINE__);
    return r;
}

static void *describe(struct ls_server_request *r, int type)
{
    return describe_for(r, type, LS_MDL_EXPLICIT);
}

/* The newest such lock that outlives the connection's statement and transaction. */
static void *find(void *context)
{
    struct ls_server_request r;
    int duration = 0;
    void *lock = ls_symbols.find_lock(context, describe(&r, LS_MDL_BACKUP_DDL), &duration);

    return duration == LS_MDL_EXPLICIT ? lock : NULL;
}

static bool holds(int type)
{
    const struct ls_symbols *s = &ls_symbols;
    struct ls_server_request r;
    int duration = 0;

    return s->current != NULL && s->lock_context != NULL && s->init_request != NULL &&
           s->find_lock != NULL && s->current() != NULL &&
           s->find_lock(s->lock_context(s->current()), describe(&r, type), &duration) != NULL;
}

static bool is_entering_block_ddl(void)
{
    return holds(LS_MDL_BACKUP_WAIT_FLUSH) && !holds(LS_MDL_BACKUP_WAIT_DDL);
}

/* After a deadlock the server's own request follows, which it repeats a few times. */
void ls_backup_lock_take_before_pause(void)
{
    struct ls_server_request r;
    struct ls_expected_error deadlock;

    if (!is_entering_block_ddl()) {
        return;
    }
    ls_expected_error_begin(&deadlock, LS_ER_LOCK_DEADLOCK, "");
    (void)ls_symbols.take_lock(ls_symbols.lock_context(ls_symbols.current()),
                               describe_for(&r, LS_MDL_BACKUP_WAIT_DDL, LS_MDL_STATEMENT),
                               (double)ls_isolation_lock_wait());
    (void)ls_expected_error_end(&deadlock);
}

/* The server clears the statement's error just before its desync. */
bool ls_backup_lock_was_denied(void)
{
    return is_entering_block_ddl() && ls_session_error() != 0;
}

bool ls_backup_lock_blocks_commits(void)
{
    return holds(LS_MDL_BACKUP_FTWRL2) || holds(LS_MDL_BACKUP_WAIT_COMMIT);
}

bool ls_backup_lock_pauses(void)
{
    return holds(LS_MDL_BACKUP_WAIT_DDL) || ls_backup_lock_blocks_commits();
}

void *ls_backup_lock_try(void)
{
    void *context = ls_symbols.lock_context(ls_symbols.current());
    void *before = find(context);
    struct ls_server_request r;

    ls_symbols.try_lock(context, describe(&r, LS_MDL_BACKUP_DDL));
    void *after = find(context);
    return after != before ? after : NULL;
}

/* A statement that ends LOCK TABLES makes the lock the transaction's, which releases it. */
void ls_backup_lock_release(void *lock)
{
    void *context = ls_symbols.lock_context(ls_symbols.current());

    if (find(context) == lock) {
        ls_symbols.release_lock(context, lock);
    }
}
