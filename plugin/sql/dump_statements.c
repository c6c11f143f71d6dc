/* See dump_statements.h. It knows the forms that mariadb-dump and mydumper write. They name a table
 * without its schema, except in a DROP. lockstepctl names the schema, so its writes never match. */
#include "plugin/sql/dump_statements.h"

#include "wsrep/base/text.h"

#include <string.h>

static bool is_own_table(const struct ls_table_name *n)
{
    static const char *const names[] = {
        /* The cluster's members, open transactions, settings, claims and password. */
        "wsrep_cluster", "wsrep_cluster_members", "wsrep_allowlist", "wsrep_streaming_log",
        "lockstep_settings", "lockstep_events", "lockstep_admin_login",
        /* Each node writes these at any time, so a replicated row could fail to apply. */
        "innodb_table_stats", "innodb_index_stats", "gtid_slave_pos"};

    for (size_t i = 0; strcmp(n->db, "mysql") == 0 && i < sizeof(names) / sizeof(names[0]); i++) {
        if (strcmp(n->table, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_at_end(struct ls_lexer s)
{
    (void)ls_lexer_skip(&s, ";");
    return s.size == 0 && !s.unclosed;
}

/* A dump that is cut off inside a string keeps its error. */
static bool has_no_further_statement(struct ls_lexer s)
{
    while (!s.unclosed && !ls_lexer_is_mark(&s, ';') && ls_lexer_next(&s)) {
    }
    return is_at_end(s);
}

static struct ls_table_name resolve(const char *db, const struct ls_sql_name *name)
{
    struct ls_table_name n = {};

    ls_text_copy(n.db, sizeof(n.db), db);
    if (name->db.size > 0) {
        (void)ls_lexer_unquote(&name->db, n.db, sizeof(n.db));
    }
    if (name->name.size > 0) {
        (void)ls_lexer_unquote(&name->name, n.table, sizeof(n.table));
    }
    return n;
}

static enum ls_dump_statement of_lock(const char *db, struct ls_lexer s, struct ls_table_name *n)
{
    const struct ls_sql_name name = ls_lexer_take_name(&s);

    *n = resolve(db, &name);
    if (name.db.size > 0 || !ls_lexer_skip(&s, "WRITE") || !is_at_end(s)) {
        return LS_DUMP_OTHER;
    }
    return is_own_table(n) ? LS_DUMP_REPLACES_OWN : LS_DUMP_LOCKS_TABLE;
}

static bool names_own_plugin(struct ls_lexer s, struct ls_table_name *n)
{
    /* mariadb-dump --replace writes IF EXIST. */
    (void)ls_lexer_skip(&s, "IF EXISTS|IF EXIST|IF NOT EXISTS");
    *n = resolve("", &(struct ls_sql_name){.name = s});
    return (strcmp(n->table, "lockstep") == 0 || strcmp(n->table, "lockstep_guard") == 0) &&
           has_no_further_statement(s);
}

static bool replaces_own(const char *db, const struct ls_statement *st, struct ls_table_name *n)
{
    const bool is_table = st->target == LS_ON_TABLE || st->target == LS_ON_VIEW;

    *n = resolve(db, &st->object);
    if (st->verb == LS_VERB_DROP && st->target == LS_ON_DATABASE) {
        memcpy(n->db, n->table, sizeof(n->db));
        n->table[0] = '\0';
        return strcmp(n->db, "mysql") == 0 && st->conditional && is_at_end(st->body);
    }
    if (!is_own_table(n) || st->temporary || (st->object.db.size > 0 && st->verb != LS_VERB_DROP)) {
        return false;
    }
    switch (st->verb) {
    case LS_VERB_DROP:
        return is_table && is_at_end(st->body);
    case LS_VERB_CREATE:
        return is_table && has_no_further_statement(st->body);
    case LS_VERB_ALTER:
        return ls_lexer_is(&st->body, "DISABLE KEYS|ENABLE KEYS") &&
               has_no_further_statement(st->body);
    case LS_VERB_INSERT:
    case LS_VERB_REPLACE:
        return has_no_further_statement(st->body);
    default:
        return false;
    }
}

enum ls_dump_statement ls_dump_statement_of(const char *db, const char *text, size_t len,
                                            struct ls_table_name *object)
{
    const struct ls_statement st = ls_statement_parse(&(struct ls_sql_text){text, len, 0});
    struct ls_lexer s = st.at_verb;

    if (ls_lexer_skip(&s, "LOCK TABLES")) {
        return of_lock(db, s, object);
    }
    const bool is_own = ls_lexer_skip(&s, "INSTALL PLUGIN|UNINSTALL PLUGIN")
                            ? names_own_plugin(s, object)
                            : replaces_own(db, &st, object);
    return is_own ? LS_DUMP_REPLACES_OWN : LS_DUMP_OTHER;
}
