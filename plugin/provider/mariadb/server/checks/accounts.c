/* Compares the digests of the accounts before the statement and after its refusal. */
#include "plugin/provider/mariadb/server/checks/accounts.h"

#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/schema/digest.h"
#include "plugin/records/error_classes.h"
#include "plugin/sql/statement.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>

#define UNKNOWN 0

struct accounts {
    struct ls_object *at;
    size_t count;
    uint64_t digest; /* of all, as last read */
};

static thread_local struct {
    struct accounts named;
    struct ls_error_watch watch;
    bool watched, changed;
} statement;

static void add(void *ctx, const struct ls_object *o)
{
    struct accounts *a = ctx;

    if ((o->kind == LS_OBJECT_ACCOUNT || o->kind == LS_OBJECT_ROUTINE) &&
        (a->count == 0 || ls_object_compare(a->at, o) != 0)) {
        a->at = ls_resize(a->at, (a->count + 1) * sizeof(*a->at));
        a->at[a->count++] = *o;
    }
}

static void *read_all(void *arg)
{
    struct accounts *a = arg;
    struct ls_own_session s;
    bool known = ls_own_session_open(&s);
    uint64_t all = 0, one = 0;

    for (size_t i = 0; known && i < a->count; i++) {
        known = ls_digest_read(&s, &a->at[i], &one) && one != LS_DIGEST_UNREADABLE;
        all = ls_hash64_seeded(&one, sizeof(one), all);
    }
    ls_own_session_close(&s);
    a->digest = known ? all | 1 : UNKNOWN;
    return NULL;
}

/* On another thread, because this one's connection is in the middle of its statement. */
static void read_digest(struct accounts *a)
{
    ls_thread thread;

    a->digest = UNKNOWN;
    if (ls_own_session_known() && ls_thread_start(&thread, "ls-accounts", read_all, a)) {
        ls_thread_join(thread);
    }
}

/* Under LOCK TABLES the reading might wait for this session, whose statement is refused before it
 * opens the tables of the accounts. */
void ls_accounts_begin_statement(const void *events, size_t size)
{
    ls_objects_of_events(events, size, NULL, 0, add, &statement.named);
    statement.watched =
        (statement.named.count > 1 ||
         (statement.named.count == 1 && ls_summary_is(events, size, ls_statement_replaces))) &&
        !ls_server_holds_table_locks();
    if (statement.watched) {
        read_digest(&statement.named);
        ls_hidden_error_begin(&statement.watch);
    }
}

unsigned ls_accounts_end_statement(unsigned error)
{
    statement.changed = false;
    if (statement.watched) {
        (void)ls_hidden_error_end(&statement.watch);
        error = error != 0 && statement.watch.refusal != 0 ? statement.watch.refusal : error;
    }
    if (statement.watched && ls_refusal_of(error) != LS_REFUSAL_NONE) {
        uint64_t before = statement.named.digest;
        read_digest(&statement.named);
        statement.changed = before == UNKNOWN || statement.named.digest != before;
    }
    free(statement.named.at);
    statement.named = (struct accounts){};
    statement.watched = false;
    return error;
}

bool ls_accounts_may_have_changed(void)
{
    return statement.changed;
}
