/* Suspends the table cache by setting its size to 0, as the server does at shutdown. */
#include "plugin/provider/mariadb/server/schema/table_cache.h"

#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/definitions.h"
#include "plugin/server/constants.h"

#include "wsrep/os/thread.h"

#include <stdint.h>
#include <string.h>

static ls_mutex lock = LS_MUTEX_STATIC;
static unsigned suspensions;
static unsigned long saved_size;
static thread_local bool in_statement;

void ls_table_cache_suspend(void)
{
    ls_mutex_lock(&lock);
    if (suspensions++ == 0 && ls_symbols.table_cache_size != NULL) {
        saved_size = *ls_symbols.table_cache_size;
        *ls_symbols.table_cache_size = 0;
    }
    ls_mutex_unlock(&lock);
}

/* Any other size than 0 is that of a SET GLOBAL table_open_cache in between. */
void ls_table_cache_resume(void)
{
    ls_mutex_lock(&lock);
    if (--suspensions == 0 && ls_symbols.table_cache_size != NULL &&
        *ls_symbols.table_cache_size == 0) {
        *ls_symbols.table_cache_size = saved_size;
    }
    ls_mutex_unlock(&lock);
}

/* The server never frees an entry of its cache of definitions, but may give it to another table
 * once it is unlocked. That table would merely be opened again. */
static void close_unused(void *done, const char *schema, const char *table)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection = ls_server_connection();

    if (connection == NULL || s->lock_share == NULL || s->unlock_share == NULL ||
        s->close_unused == NULL) {
        return;
    }
    void *share = s->lock_share(connection, schema, table);
    *(bool *)done = (uintptr_t)share != LS_MY_ERRPTR;
    if ((uintptr_t)share > LS_MY_ERRPTR) {
        s->unlock_share(share);
        s->close_unused(share, false);
    }
}

void ls_table_cache_close_unused(const char *schema, const char *table)
{
    bool done = false;

    close_unused(&done, schema, table);
}

void ls_table_cache_begin_statement(const void *events, size_t size, const void *note,
                                    size_t note_size)
{
    struct ls_subject subject;
    bool done = false;

    ls_subject_of(events, size, &subject);
    in_statement = strstr(subject.statement, " TRIGGER") != NULL;
    if (!in_statement) {
        return;
    }
    ls_table_cache_suspend();
    ls_note_each(note, note_size, close_unused, &done);
    if (!done && ls_symbols.purge_table_cache != NULL) { /* an older release writes no note */
        ls_symbols.purge_table_cache();
    }
}

void ls_table_cache_end_statement(void)
{
    if (in_statement) {
        ls_table_cache_resume();
    }
    in_statement = false;
}
