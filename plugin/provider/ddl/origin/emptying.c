/* A dump drops each table, creates it and inserts its rows. So it may not drop a table whose writes
 * are refused, which InnoDB might not take. One that was converted before comes back as InnoDB.
 * unsafe.c guards the server's own tables. */
#include "plugin/provider/ddl/origin/emptying.h"

#include "plugin/provider/ddl/origin/writes.h"
#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/sql/local_writes.h"

#include "wsrep/base/hash.h"

#include <stdatomic.h>
#include <string.h>

constexpr size_t DROPS_KEPT = 16384;
static_assert(LS_LOCAL_WRITE_TEXT_SIZE <= LS_DDL_TEXT_SIZE);

/* The latest drops of all connections, as hashes. A connection can change its thread. */
static _Atomic uint64_t drops[DROPS_KEPT];
static _Atomic size_t drop_count;

static uint64_t hash_of(const char *db, const char *table)
{
    return ls_hash64_seeded(table, strlen(table),
                            ls_hash64_seeded(db, strlen(db), ls_server_connection_id()));
}

static void note_drop(const struct ls_table_name *n)
{
    atomic_store(&drops[atomic_fetch_add(&drop_count, 1) % DROPS_KEPT], hash_of(n->db, n->table));
}

bool ls_emptying_has_dropped(const struct ls_table_name *t)
{
    const uint64_t table = hash_of(t->db, t->table), db = hash_of(t->db, "");
    bool has = false;

    for (size_t i = 0; !has && i < DROPS_KEPT; i++) {
        const uint64_t drop = atomic_load_explicit(&drops[i], memory_order_relaxed);

        has = drop == table || drop == db;
    }
    return has;
}

/* Whether the table exists, and writes to it are refused. Sets its engine then. */
static bool takes_no_rows(const struct ls_table_name *n, char engine[LS_ENGINE_NAME_SIZE])
{
    struct ls_frm frm;

    if (!ls_local_write_is_refused(n->db, n->table, true) ||
        !ls_frm_read(n->db, n->table, 0, &frm) || (frm.traits & LS_TRAIT_INNODB) != 0 ||
        ls_statement_session_is_temporary(n)) {
        return false;
    }
    ls_table_facts_engine(n, engine);
    return engine[0] != '\0' && ls_local_write_engine_keeps_rows(engine) &&
           !ls_writes_are_ordered(n);
}

static bool truncates(const struct ls_statement *st)
{
    struct ls_lexer s = st->body;

    return st->verb == LS_VERB_TRUNCATE ||
           (st->verb == LS_VERB_ALTER && st->target == LS_ON_TABLE &&
            ls_lexer_seek_outer(&s, "TRUNCATE PARTITION"));
}

static bool is_refused(const struct ls_statement *st, const struct ls_table_name *n)
{
    char engine[LS_ENGINE_NAME_SIZE];

    if (truncates(st)) {
        return takes_no_rows(n, engine);
    }
    return n->table[0] != '\0' && ls_server_skips_unique_checks() && takes_no_rows(n, engine) &&
           strcmp(engine, "MRG_MyISAM") != 0; /* which has no rows in a dump */
}

static bool empties(const struct ls_statement *st)
{
    return truncates(st) ||
           ((st->verb == LS_VERB_DROP || (st->verb == LS_VERB_CREATE && st->or_replace)) &&
            (st->target == LS_ON_TABLE || st->target == LS_ON_DATABASE));
}

static bool exists(const struct ls_table_name *n)
{
    return n->table[0] != '\0' ? ls_frm_has_file(n->db, n->table, "frm")
                               : ls_frm_has_file(n->db, "db", "opt");
}

/* An asynchronous replica stops at a refused row, and takes it once its table is converted. */
void ls_emptying_examine(const struct ls_ddl_request *r, struct ls_ddl_objections *o)
{
    const struct ls_statement *st = &r->sent.head;
    /* The further keys of a CREATE TABLE are its model and its parents. */
    const size_t count = st->verb == LS_VERB_CREATE && r->in.key_count > 1 ? 1 : r->in.key_count;

    if (r->follows_primary || !empties(st)) {
        return;
    }
    for (size_t i = 0; i < count && ls_engine_choice_refuses_writes(); i++) {
        const struct ls_table_name *n = &r->tables[i];

        if (is_refused(st, n)) {
            ls_local_write_word(n->db, n->table, LS_LOCAL_WRITE_EMPTYING, o->emptying);
            return;
        }
    }
    for (size_t i = 0; i < count; i++) {
        const bool is_table = ls_ddl_request_table(r, i) != NULL;

        if ((is_table ? st->verb == LS_VERB_DROP : st->target == LS_ON_DATABASE) &&
            exists(&r->tables[i])) {
            note_drop(&r->tables[i]);
        }
    }
}
