/* Suspends the table cache by setting its size to 0, as the server does at shutdown. */
#include "plugin/provider/mariadb/table_cache.h"

#include "plugin/provider/mariadb/summary.h"
#include "plugin/provider/mariadb/symbols.h"

#include "wsrep/os/thread.h"

#include <string.h>

static ls_mutex lock = LS_MUTEX_STATIC;
static unsigned suspensions;
static unsigned long saved_size;
static _Thread_local bool in_statement;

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

void ls_table_cache_begin_statement(const void *events, size_t size)
{
    struct ls_subject subject;

    if (ls_symbols.purge_table_cache == NULL) {
        return;
    }
    ls_subject_of(events, size, &subject);
    in_statement = strstr(subject.statement, " TRIGGER") != NULL;
    if (in_statement) {
        ls_table_cache_suspend();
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
