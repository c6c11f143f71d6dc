/* See restore_advice.h. */
#include "plugin/ctl/cmd/undo/restore_advice.h"

#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/schema/sql_words.h"
#include "plugin/records/note.h"
#include "plugin/sql/head.h"

#include <inttypes.h>
#include <string.h>

struct naming {
    const struct ls_logged_sql *sql;
    struct ls_ctl_buf options;
};

static void add_name(struct ls_ctl_buf *b, const char *name)
{
    ls_ctl_buf_sql(b, strpbrk(name, ".`*") != NULL ? "`%s`" : "%s", name);
}

/* table is NULL for the whole database. */
static void add_option(struct naming *n, const char *db, const char *table)
{
    LS_AUTO_BUF struct ls_ctl_buf name = {}, option = {};

    add_name(&name, db);
    ls_ctl_buf_add(&name, table != NULL ? "." : ".*");
    add_name(&name, table != NULL ? table : "");
    ls_ctl_buf_add(&option, " --table ");
    ls_ctl_buf_shell(&option, name.text);
    if (table != NULL || strstr(ls_ctl_buf_text(&n->options), option.text) == NULL) {
        ls_ctl_buf_add(&n->options, "%s", option.text);
    }
}

/* A note also has the tables that foreign keys tie to those of the statement. */
static void add_table(void *ctx, const char *db, const char *table)
{
    const struct naming *n = ctx;

    if (table[0] != '\0' && ls_words_may_name(n->sql, table)) {
        add_option(ctx, db, table);
    }
}

static void add_database(void *ctx, const char *db, const char *table)
{
    const struct naming *n = ctx;

    if (table[0] != '\0' && ls_words_may_name(n->sql, table)) {
        add_option(ctx, db, NULL);
    }
}

/* Only DB.* restores anything but a table, and it leaves alone what exists. A note has only the
 * names of tables, views and sequences. */
static void add_dropped(struct naming *n, const struct ls_transaction *t,
                        const struct ls_statement *st)
{
    char db[LS_TABLE_PATTERN_SIZE];

    if (st->target == LS_ON_DATABASE && st->object.name.size > 0) {
        (void)ls_lexer_unquote(&st->object.name, db, sizeof(db));
        add_option(n, db, NULL);
    } else if (st->target == LS_ON_VIEW || st->target == LS_ON_SEQUENCE) {
        (void)ls_note_each(t->note.text, t->note.size, add_database, n);
    } else if (st->target == LS_ON_FUNCTION || st->target == LS_ON_PROCEDURE ||
               st->target == LS_ON_PACKAGE || st->target == LS_ON_EVENT) {
        if (st->object.db.size > 0) {
            (void)ls_lexer_unquote(&st->object.db, db, sizeof(db));
            add_option(n, db, NULL);
        } else if (n->sql->db[0] != '\0') {
            add_option(n, n->sql->db, NULL);
        }
    }
}

char *ls_undo_restore_advice(const struct ls_transaction *t, const struct ls_logged_sql *sql)
{
    const struct ls_statement st = ls_statement_of(sql->text, sql->size);
    const bool on_tables = st.target == LS_ON_TABLE || st.target == LS_ON_INDEX ||
                           st.target == LS_ON_TRIGGER || st.verb == LS_VERB_TRUNCATE;
    LS_AUTO char *archive = ls_store_configured();
    struct naming n = {.sql = sql};

    if (on_tables) {
        (void)ls_note_each(t->note.text, t->note.size, add_table, &n);
    } else if (st.verb == LS_VERB_DROP) {
        add_dropped(&n, t, &st);
    }
    LS_AUTO char *options = n.options.text;
    return ls_ctl_format(
        "Get %s from a backup with: lockstepctl restore%s --before %" PRId64 "%s%s%s",
        on_tables || options != NULL ? "it back" : "a copy of the database",
        archive != NULL ? "" : " DIR", t->seqno,
        options != NULL ? options
        : on_tables     ? " --table DB.TABLE"
                        : " --datadir NEW_DIR",
        archive != NULL ? "" : ". DIR is the archive, which the option files do not name",
        on_tables ? ". If the table exists, add --as DB.TABLE or --replace" : "");
}
