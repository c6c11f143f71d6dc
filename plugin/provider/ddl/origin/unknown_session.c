/* See unknown_session.h. */
#include "plugin/provider/ddl/origin/unknown_session.h"

#include "plugin/provider/ddl/origin/divergence.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/sql/command.h"

#include <stdio.h>
#include <stdlib.h>

#define TEXT_SIZE 512
#define REFUSED "Refused, and no node has changed. Without patches (server.patches), this node "

static bool writes_other_engine(const wsrep_key_t *keys, size_t count)
{
    struct ls_table_name n;
    struct ls_frm frm;

    return count == 0 || !ls_refuse_name_of(&keys[0], &n) || !ls_frm_read(n.db, n.table, 0, &frm) ||
           (frm.traits & LS_TRAIT_INNODB) == 0;
}

/* MariaDB 11.2 has brought both the online copy and that variable. The copy keeps the rows that a
 * partitioned table's writers roll back. */
static bool may_copy_partitions_online(const struct ls_statement *st, const wsrep_key_t *keys,
                                       size_t count)
{
    struct ls_table_name n;
    struct ls_frm frm;

    return ls_public_session_value("character_set_collations") != NULL && count > 0 &&
           ls_command_may_copy_online(st) &&
           ls_refuse_name_of(ls_divergence_table_key(keys, count), &n) &&
           ls_frm_read(n.db, n.table, 0, &frm) && frm.has_innodb_partitions;
}

static bool has_fulltext_index(const wsrep_key_t *keys, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct ls_table_name n;
        struct ls_frm frm;

        if (ls_refuse_name_of(&keys[i], &n) && ls_frm_read(n.db, n.table, 0, &frm) &&
            (frm.traits & LS_TRAIT_FULLTEXT) != 0) {
            return true;
        }
    }
    return false;
}

/* The server writes the text of a view itself, without the client's SET STATEMENT. */
static bool is_parsed_differently(const struct ls_public_session *s, const struct ls_statement *st)
{
    if (st->target == LS_ON_VIEW && st->verb != LS_VERB_DROP && s->text.str != NULL) {
        const struct ls_statement sent = ls_statement_of(s->text.str, s->text.length);

        return ls_command_changes_parsing(&sent);
    }
    return (ls_command_takes_settings(st) || st->target == LS_ON_DATABASE) &&
           ls_command_changes_parsing(st);
}

static const char *find_reason(const struct ls_public_session *s, const struct ls_rewrite_query *q,
                               const wsrep_key_t *keys, size_t count, bool has_printed_model)
{
    const struct ls_statement st = ls_statement_parse(&q->text);

    if (s->command == LS_COMMAND_ROWS && writes_other_engine(keys, count)) {
        return "cannot send the session of a write to MyISAM or Aria. Convert the table to InnoDB";
    }
    if (ls_command_names_own_account(&q->text)) {
        return "cannot tell the other nodes who CURRENT_USER or CURRENT_ROLE is. Write its name";
    }
    if (ls_command_sets_own_password(&st) && q->session.user[0] == '\0') {
        return "cannot tell the other nodes whose password that is. Use SET PASSWORD FOR";
    }
    if (ls_server_holds_table_locks() &&
        (ls_command_takes_settings(&st) ||
         (ls_command_recreates(&st) && has_fulltext_index(keys, count)))) {
        return "cannot read the settings of a session that holds LOCK TABLES. UNLOCK TABLES first";
    }
    if (is_parsed_differently(s, &st) && !has_printed_model) {
        return "cannot read the mode in which it has parsed the statement. Use SET SESSION in "
               "place of SET STATEMENT";
    }
    if (may_copy_partitions_online(&st, keys, count)) {
        return "cannot keep writers out of a partitioned table that is copied. Add LOCK=SHARED";
    }
    if (ls_command_takes_settings(&st) && ls_own_session_known() && s->variable_count == 0 &&
        s->error == 0) {
        return "cannot read the session's settings here. Send the statement on its own";
    }
    return NULL;
}

bool ls_unknown_session_refuses(const wsrep_key_t *keys, size_t count, wsrep_buf_t events)
{
    const struct ls_public_session *s = ls_public_session();
    struct ls_rewrite_query q;
    char text[TEXT_SIZE];

    if (s == NULL || !ls_rewrite_read(events.ptr, events.len, &q)) {
        return false;
    }
    const char *reason =
        find_reason(s, &q, keys, count, ls_rewrite_has_prelude(events.ptr, events.len));
    free(q.memory);
    if (reason != NULL) {
        snprintf(text, sizeof(text), REFUSED "%s", reason);
    } else if (s->error != 0) {
        snprintf(text, sizeof(text),
                 REFUSED "reads the session's settings by SQL, which has failed with error %u. "
                         "Repeat the statement in a new session",
                 s->error);
    } else {
        return false;
    }
    return ls_server_fail_statement(text);
}

/* Only these two can take long, and the server checks their account before that work. */
bool ls_unknown_session_may_fail_late(void)
{
    const struct ls_public_session *s = ls_public_session();

    return s != NULL &&
           (!s->was_queried || s->has_time_limit ||
            (s->command != LS_COMMAND_ALTER_TABLE && s->command != LS_COMMAND_MAINTAIN));
}
