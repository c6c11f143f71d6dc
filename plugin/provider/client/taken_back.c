/* Compares the size of the server's cache of row events with what was sent. */
#include "plugin/provider/client/taken_back.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/client/fragment.h"
#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/node.h"

#include "plugin/binlog/events.h"
#include "wsrep/base/logger.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* This thread's last transaction with a failed fragment. */
static thread_local struct {
    void *session;
    uint64_t id;
} failed;

void ls_taken_back_fragment_failed(const struct ls_trx *trx)
{
    failed.session = trx->session;
    failed.id = trx->id;
    ls_failed_statement_end_transaction(trx->session);
}

/* The server never releases one whose fragment has failed at the end of a routine's statement. Its
 * connection has another id by the time of the rollback. */
static void release_forgotten(struct ls_provider *p, uint64_t trx_id)
{
    if (failed.session != ls_server_connection() || failed.id == trx_id) {
        return;
    }
    struct ls_trx *trx = ls_trx_find(&p->client->trxs, failed.id);
    failed.session = NULL;
    if (trx != NULL) {
        ls_fragment_end(p, trx, false);
        ls_trx_remove(&p->client->trxs, trx);
    }
}

static bool keeps_sent_rows(struct ls_trx *trx, uint64_t *size)
{
    *size = trx->sent_size;
    if (!trx->taken_back && ls_failed_statement_cache_size(trx->session, size) &&
        *size < trx->sent_size) {
        trx->taken_back = true;
        ls_info("The stream of transaction %llu is rolled back: a failed statement or ROLLBACK TO "
                "SAVEPOINT has taken back rows that were already sent",
                (unsigned long long)trx->id);
    }
    return !trx->taken_back;
}

/* The id can also be that of a stream of another node, or of a connection that stores a fragment.
 */
static void check(struct ls_trx *trx, void *lost)
{
    uint64_t size;

    ls_mutex_lock(&trx->lock);
    bool goes_on = trx->streaming && trx->state == LS_TRX_EXECUTING;
    ls_mutex_unlock(&trx->lock);
    *(bool *)lost =
        goes_on && trx->session == ls_server_connection() && !keeps_sent_rows(trx, &size);
}

static bool has_lost_rows(void *provider, uint64_t trx_id)
{
    struct ls_provider *p = provider;
    bool lost = false;

    release_forgotten(p, trx_id);
    if (atomic_load(&p->streams.open) > 0) {
        ls_trx_with(&p->client->trxs, trx_id, check, &lost);
    }
    return lost;
}

void ls_taken_back_watch(struct ls_provider *p)
{
    ls_failed_statement_ask(has_lost_rows, p);
}

void ls_taken_back_stop(void)
{
    ls_failed_statement_ask(NULL, NULL);
}

void ls_taken_back_note_key(struct ls_trx *trx)
{
    uint64_t size;

    (void)keeps_sent_rows(trx, &size);
}

/* Returns the bit of the savepoint's name, or 0 if the statement does not begin so. */
static uint64_t savepoint_after(const struct ls_query *q, const char *head)
{
    uint64_t hash = 0;

    if (q->len <= strlen(head) || memcmp(q->text, head, strlen(head)) != 0) {
        return 0;
    }
    for (size_t i = strlen(head); i < q->len; i++) {
        const unsigned char c = (unsigned char)q->text[i];
        hash = isalnum(c) ? hash * 31 + (uint64_t)tolower(c) : hash;
    }
    return UINT64_C(1) << hash % 64;
}

/* An applier's storage engine has no part in a savepoint from before the first row. A rollback to
 * it makes the applier forget the stream, whose fragments then stay, and fails a replay. */
bool ls_taken_back_returns_before_first(struct ls_trx *trx, const struct ls_binlog_event *e)
{
    struct ls_query q;

    if (trx->session == NULL || (trx->has_sent_row && trx->early_savepoints == 0)) {
        return false;
    }
    trx->has_sent_row |= ls_event_has_rows(e->type);
    if (!ls_events_query(e, &q)) {
        return false;
    }
    const uint64_t set = savepoint_after(&q, "SAVEPOINT ");
    const uint64_t target = savepoint_after(&q, "ROLLBACK TO ");

    free(q.inflated);
    trx->early_savepoints =
        trx->has_sent_row ? trx->early_savepoints & ~set : trx->early_savepoints | set;
    return trx->has_sent_row && (target & trx->early_savepoints) != 0;
}

bool ls_taken_back_may_send(struct ls_trx *trx)
{
    uint64_t size;

    if (!keeps_sent_rows(trx, &size)) {
        return false;
    }
    trx->sent_size = size;
    return true;
}
