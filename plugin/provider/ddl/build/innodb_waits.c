/* See innodb_waits.h. */
#include "plugin/provider/ddl/build/innodb_waits.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/node/node.h"

#include <stdlib.h>

#define QUERY                                                                                      \
    "SELECT waiter.trx_mysql_thread_id, holder.trx_mysql_thread_id "                               \
    "FROM information_schema.INNODB_LOCK_WAITS "                                                   \
    "JOIN information_schema.INNODB_TRX waiter ON waiter.trx_id = requesting_trx_id "              \
    "JOIN information_schema.INNODB_TRX holder ON holder.trx_id = blocking_trx_id"

struct search {
    struct ls_provider *provider;
    int64_t seqno;
};

static unsigned long id_of(const char *text)
{
    return text != NULL ? strtoul(text, NULL, 10) : 0;
}

static void note_wait(void *ctx, const struct ls_own_row *row)
{
    const struct search *s = ctx;
    struct ls_provider *p = s->provider;

    if (!ls_running_is_on(&p->running, s->seqno, id_of(row->values[0]))) {
        return;
    }
    ls_mutex_lock(&p->lock);
    for (struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        if (b->connection != NULL && b->connection_id == id_of(row->values[1])) {
            ls_builds_drop(p, b, "a statement on a related table has needed one of its locks");
        }
    }
    ls_mutex_unlock(&p->lock);
}

static bool has_worker(struct ls_provider *p)
{
    bool found = false;

    ls_mutex_lock(&p->lock);
    for (const struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        found |= b->connection != NULL;
    }
    ls_mutex_unlock(&p->lock);
    return found;
}

void ls_build_innodb_waits_check(struct ls_provider *p, int64_t seqno)
{
    if (has_worker(p)) {
        (void)ls_local_sql_ask(QUERY, LS_HURRIED, note_wait, &(struct search){p, seqno});
        ls_builds_interrupt(p);
    }
}
