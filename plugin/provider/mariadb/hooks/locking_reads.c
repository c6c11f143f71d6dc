/* See locking_reads.h.
 *
 * InnoDB locks the rows that it reads exclusively if the statement has locked their table for
 * writing. An UPDATE or DELETE does that too, so a table that the statement changes is left out.
 *
 * The server calls unlock_row for a row that fails its condition. Such a row is left out, although
 * InnoDB may keep its lock: two workers of a queue pass over the same finished jobs. The call means
 * that handler's last row, which need not be the table's: a merge of partitions or indexes reads
 * ahead with several handlers.
 *
 * A row's name is its primary key as position() copies it, which is the same on all nodes. */
#include "plugin/provider/mariadb/hooks/locking_reads.h"

#include "plugin/provider/mariadb/hooks/handler_slots.h"
#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/abi/table_use.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/session/transaction_id.h"
#include "plugin/provider/mariadb/server/transparent/row_claims.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/server/constants.h"

#include <stdatomic.h>
#include <string.h>

#define TABLES_MAX 64   /* a join has at most 61 */
#define PENDING_MAX 128 /* a further row is claimed at once */
#define POSITION_MAX 4096

static _Atomic size_t position_word; /* of handler::ref, which dup_ref follows; 0: no hook */

/* A table that this thread's statement has locked for writing. */
struct table {
    const void *top; /* its handler; those of its partitions and their clones share the entry */
    uint64_t trx_id;
    unsigned locks; /* by external_lock; 0 under LOCK TABLES */
    enum { UNKNOWN, LOCKING, PLAIN } reads;
    enum { UNDESCRIBED, CLAIMED, EXEMPT } kind;
    struct ls_row_lock row; /* what its rows have in common */
};

/* The last row that a handler has read, while the server may still reject it. */
struct pending {
    const void *handler, *top;
    uint64_t row_hash, moment;
};

static thread_local struct {
    unsigned count, pending_count;
    bool is_reading; /* InnoDB calls some of these functions from others */
    struct table tables[TABLES_MAX];
    struct pending pending[PENDING_MAX];
} own;

/* ---- the statement's tables ---- */

static uint64_t present_transaction(void)
{
    void *connection = ls_transparent_is_on() && position_word != 0 ? ls_server_connection() : NULL;

    return connection != NULL && ls_symbols.replicates(connection) &&
                   ls_symbols.is_local(connection)
               ? ls_symbols.transaction_id(connection)
               : LS_NO_TRANSACTION;
}

static struct table *find_table(const void *handler)
{
    const void *top = own.count > 0 ? ls_open_table_handler(handler) : NULL;

    for (unsigned i = 0; top != NULL && i < own.count; i++) {
        if (own.tables[i].top == top) {
            return &own.tables[i];
        }
    }
    return NULL;
}

static void claim(const struct table *t, const struct pending *read)
{
    struct ls_row_lock row = t->row;

    row.is_read = true;
    row.row_hash = read->row_hash;
    row.moment = read->moment;
    if (t->trx_id == present_transaction()) {
        ls_row_claims_add(t->trx_id, &row);
    }
}

/* Claims the pending row of one of the table's handlers. NULL: those of all. */
static void flush(const struct table *t, const void *handler)
{
    for (unsigned i = own.pending_count; i-- > 0;) {
        struct pending *read = &own.pending[i];

        if (read->top == t->top && (handler == NULL || read->handler == handler)) {
            claim(t, read);
            *read = own.pending[--own.pending_count];
        }
    }
}

static void remove_table(struct table *t)
{
    flush(t, NULL);
    *t = own.tables[--own.count];
}

/* LOCK TABLES outlasts a transaction, and in a thread pool it ends on any thread. */
static void forget_others(uint64_t trx_id)
{
    for (unsigned i = own.count; i-- > 0;) {
        if (own.tables[i].trx_id != trx_id) {
            remove_table(&own.tables[i]);
        }
    }
}

/* Returns whether the table's rows are claimed. A sequence has rules of its own. A table whose
 * definition cannot be read counts as having no primary key. */
static bool describe(struct table *t)
{
    struct ls_piece *name = t->row.table;
    struct ls_table_traits traits = {};
    struct ls_key_shape shape;

    if (t->kind != UNDESCRIBED) {
        return t->kind == CLAIMED;
    }
    t->kind = EXEMPT;
    if (ls_open_table_name(t->top, name) != LS_OPEN_TABLE_PERMANENT ||
        (ls_table_traits_get_index(name[0], name[1], 0, &traits, &shape) &&
         ls_table_has(&traits, LS_TRAIT_SEQUENCE))) {
        return false;
    }
    t->row.table_hash =
        ls_hash64_seeded(name[1].data, name[1].len, ls_hash64(name[0].data, name[0].len));
    t->row.has_row_hash = ls_table_has(&traits, LS_TRAIT_PRIMARY_KEY);
    t->kind = CLAIMED;
    return true;
}

static bool reads_for_update(const struct table *t)
{
    if (ls_statement_session_follows_primary()) {
        return false;
    }
    if (ls_session_command() != LS_COMMAND_ROWS) {
        return true;
    }
    const struct ls_parsed *p = ls_parsed_find(ls_server_connection());

    return p == NULL || ls_table_use_only_reads((const void *)p->table, t->top);
}

/* Without space for the table, a locking read claims all of its rows. */
static void add_table(const void *handler, uint64_t trx_id, unsigned locks)
{
    struct table t = {.top = ls_open_table_handler(handler), .trx_id = trx_id, .locks = locks};

    if (t.top != NULL && own.count < TABLES_MAX) {
        own.tables[own.count++] = t;
    } else if (t.top != NULL && locks == 0 && reads_for_update(&t) && describe(&t)) {
        t.row.is_read = true;
        t.row.has_row_hash = false;
        t.row.moment = ls_row_claims_moment();
        ls_row_claims_add(trx_id, &t.row);
    }
}

void ls_locking_reads_note_lock(const void *handler, int type)
{
    if (type == LS_F_UNLCK) {
        struct table *t = find_table(handler);

        if (t != NULL && t->locks <= 1) {
            remove_table(t);
        } else if (t != NULL) {
            flush(t, handler); /* a clone is freed next */
            t->locks--;
        }
    } else if (type == LS_F_WRLCK || own.count > 0) {
        const uint64_t trx_id = present_transaction();

        forget_others(trx_id);
        struct table *t = find_table(handler);
        if (t != NULL) {
            t->locks += t->locks > 0 ? 1 : 2; /* under LOCK TABLES, this is a clone */
        } else if (type == LS_F_WRLCK && trx_id != LS_NO_TRANSACTION) {
            add_table(handler, trx_id, 1);
        }
    }
}

void ls_locking_reads_note_statement(const void *handler, int type)
{
    const uint64_t trx_id = present_transaction();
    const bool writes = type >= LS_TL_WRITE_ALLOW_WRITE;

    forget_others(trx_id);
    struct table *t = find_table(handler);
    if (t != NULL) {
        flush(t, NULL);
        t->reads = writes ? UNKNOWN : PLAIN;
    } else if (writes && trx_id != LS_NO_TRANSACTION) {
        add_table(handler, trx_id, 0);
    }
}

/* ---- rows ---- */

/* position() writes to the handler's own buffer, which the server may still need. That buffer ends
 * where the next one begins. */
static bool hash_row(void *handler, const uint8_t *row, struct ls_row_lock *out)
{
    uint8_t **buffers = (uint8_t **)handler + position_word, *theirs = buffers[0];
    const uintptr_t size = (uintptr_t)buffers[1] - (uintptr_t)theirs;
    uint8_t position[POSITION_MAX];

    if (theirs == NULL || size == 0 || size > sizeof(position)) {
        return false;
    }
    memset(position, 0, size);
    buffers[0] = position;
    ls_usual.position(handler, row);
    buffers[0] = theirs;
    out->row_hash = ls_hash64_seeded(position, size, out->table_hash);
    return true;
}

bool ls_locking_reads_begin(const void *handler)
{
    struct table *t = own.count > 0 && !own.is_reading ? find_table(handler) : NULL;

    if (t != NULL && t->reads == UNKNOWN) {
        t->reads = reads_for_update(t) && describe(t) ? LOCKING : PLAIN;
    }
    if (t == NULL || t->reads != LOCKING) {
        return false;
    }
    flush(t, handler);
    own.is_reading = true;
    return true;
}

/* The entry is looked up again, because a condition that InnoDB evaluates may have locked tables.
 */
int ls_locking_reads_end(void *handler, const uint8_t *row, int error)
{
    struct table *t = find_table(handler);

    own.is_reading = false;
    if (error == 0 && t != NULL && describe(t)) {
        t->row.has_row_hash = t->row.has_row_hash && hash_row(handler, row, &t->row);
        const struct pending read = {handler, t->top, t->row.row_hash, ls_row_claims_moment()};

        if (own.pending_count < PENDING_MAX) {
            own.pending[own.pending_count++] = read;
        } else {
            claim(t, &read);
        }
    }
    return error;
}

void ls_locking_reads_reject(const void *handler)
{
    for (unsigned i = own.pending_count; i-- > 0;) {
        if (own.pending[i].handler == handler) {
            own.pending[i] = own.pending[--own.pending_count];
        }
    }
}

void ls_locking_reads_note_write(void *handler, const uint8_t *row)
{
    const uint64_t trx_id = present_transaction();

    if (trx_id == LS_NO_TRANSACTION) {
        return;
    }
    struct table unlisted = {.top = ls_open_table_handler(handler)}, *t = find_table(handler);

    t = t != NULL && t->trx_id == trx_id ? t : &unlisted;
    if (t->top != NULL && describe(t)) {
        struct ls_row_lock written = t->row;

        written.is_read = false;
        written.moment = ls_row_claims_moment();
        written.has_row_hash = written.has_row_hash && hash_row(handler, row, &written);
        ls_row_claims_add(trx_id, &written);
    }
}

void ls_locking_reads_flush(void)
{
    for (unsigned i = 0; i < own.count; i++) {
        flush(&own.tables[i], NULL);
    }
}

/* The buffers follow the handler's storage engine, at a distance that the series gives. */
bool ls_hook_locking_reads(void)
{
    const void *const *sample = (const void *const *)ls_handler_sample();
    const void *engine = ls_symbols.find_engine(NULL, LS_DB_TYPE_INNODB);

    for (size_t i = 0; sample != NULL && i < LS_HANDLER_FIELDS_WITHIN / sizeof(*sample); i++) {
        if (sample[i] == engine) {
            const size_t word = i + ls_series()->engine_to_position;
            const bool fits = sample[word] == NULL && sample[word + 1] == NULL;

            position_word = fits && ls_statement_session_init() ? word : 0;
            break;
        }
    }
    return position_word != 0;
}
