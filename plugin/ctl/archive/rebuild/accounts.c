/* See accounts.h. */
#include "plugin/ctl/archive/rebuild/accounts.h"

#include "plugin/ctl/archive/rebuild/scratch_server.h"
#include "plugin/sql/head.h"

#include <stdlib.h>

#define IS_OURS "User = '" LS_SCRATCH_USER "' AND Host = 'localhost'"

/* An invoker without a host is a role. `text` stays empty if nothing changes. */
static void reword(const struct ls_query *q, const struct ls_query_session *invoker,
                   struct ls_ctl_buf *text)
{
    struct ls_lexer s =
        ls_statement_parse(&(struct ls_sql_text){q->text, q->len, invoker->sql_mode}).at_verb;
    bool is_role = invoker->host[0] == '\0', sets = ls_lexer_is(&s, "SET");
    const char *copied = q->text;

    if (!sets && !ls_lexer_is(&s, "GRANT") && !ls_lexer_is(&s, "REVOKE")) {
        return;
    }
    for (char before = ' '; s.size > 0; before = s.at[0], ls_lexer_next(&s)) {
        bool is_password =
            sets && (ls_lexer_is(&s, "PASSWORD =") || ls_lexer_is(&s, "PASSWORD : ="));

        if (before == '@' || before == '.' ||
            !(is_password || ls_lexer_is(&s, is_role ? "CURRENT_ROLE" : "CURRENT_USER"))) {
            continue;
        }
        ls_ctl_buf_bytes(text, copied, (size_t)(s.at - copied));
        ls_ctl_buf_sql(text, "%s`%s`", is_password ? "PASSWORD FOR " : "", invoker->user);
        if (!is_role) {
            ls_ctl_buf_sql(text, "@`%s`", invoker->host);
        }
        if (ls_lexer_is(&s, "? ( )")) {
            ls_lexer_seek(&s, ")");
        }
        copied = s.at + s.size;
    }
    if (text->size > 0) {
        ls_ctl_buf_bytes(text, copied, (size_t)(s.end - copied));
    }
}

/* CURRENT_USER and CURRENT_ROLE come only from nodes before release 0.4.0. */
bool ls_accounts_reword(const struct ls_binlog_event *e, struct ls_ctl_buf *out)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {0};
    struct ls_query_session invoker;
    struct ls_query q;
    size_t start = out->size;

    ls_events_session(e, &invoker);
    if (ls_events_query(e, &q) && invoker.user[0] != '\0') {
        reword(&q, &invoker, &text);
    }
    free(q.inflated);
    if (text.size == 0) {
        return false;
    }
    ls_ctl_buf_bytes(out, e->bytes, q.head);
    ls_ctl_buf_bytes(out, text.text, text.size);
    out->text[start + LS_EVENT_TYPE_AT] = LS_EVENT_QUERY; /* it is not compressed */
    struct ls_writer size = ls_writer_init(out->text + start + LS_EVENT_SIZE_AT, sizeof(uint32_t));
    ls_put_u32(&size, (uint32_t)(out->size - start));
    return true;
}

static bool log_in(struct ls_ctl_node *n)
{
    bool connected = ls_ctl_connect(n);

    n->timeout_us = 0;
    return connected;
}

/* No statement can give these rights: a role may have no admin left. */
enum ls_rc ls_accounts_borrow_rights(const char *address, struct ls_error *err)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_node_new(address);
    bool borrowed = log_in(n) &&
                    ls_ctl_exec(n, "REPLACE mysql.roles_mapping (Host, User, Role, Admin_option)"
                                   " SELECT 'localhost', '" LS_SCRATCH_USER "', User, 'Y'"
                                   " FROM mysql.global_priv WHERE Host = '' AND User <> 'PUBLIC'"
                                   " AND JSON_CONTAINS(Priv, 'true', '$.is_role')") &&
                    ls_ctl_exec(n, "REPLACE mysql.proxies_priv (Host, User, With_grant)"
                                   " VALUES ('localhost', '" LS_SCRATCH_USER "', 1)") &&
                    ls_ctl_exec(n, "FLUSH PRIVILEGES") &&
                    ls_ctl_exec(n, "DELETE FROM mysql.roles_mapping WHERE " IS_OURS) &&
                    ls_ctl_exec(n, "DELETE FROM mysql.proxies_priv WHERE " IS_OURS);

    return borrowed ? LS_OK
                    : ls_error_set(err, LS_E_IO, "cannot get the right to grant roles: %.400s",
                                   n->error);
}

/* GRANT would fail for an invoker whose account was dropped while it was logged in. */
static bool name_admin(struct ls_ctl_node *n, const struct ls_query_session *invoker)
{
    return ls_ctl_exec(n, "UPDATE mysql.roles_mapping SET User = '%s', Host = '%s' WHERE " IS_OURS,
                       invoker->user, invoker->host) &&
           (mysql_affected_rows(n->mysql) == 0 || ls_ctl_exec(n, "FLUSH PRIVILEGES"));
}

static bool name_grantor(struct ls_ctl_node *n, const char *table,
                         const struct ls_query_session *invoker)
{
    return ls_ctl_exec(n,
                       "UPDATE mysql.`%s` SET Grantor = CONCAT('%s', '@', '%s'),"
                       " Timestamp = Timestamp WHERE Grantor = '" LS_SCRATCH_USER "@localhost'",
                       table, invoker->user, invoker->host);
}

enum ls_rc ls_accounts_name_invoker(const char *address, const struct ls_query_session *invoker,
                                    struct ls_error *err)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_node_new(address);
    bool named = log_in(n) && name_admin(n, invoker) && name_grantor(n, "tables_priv", invoker) &&
                 name_grantor(n, "procs_priv", invoker) && name_grantor(n, "proxies_priv", invoker);

    return named ? LS_OK
                 : ls_error_set(err, LS_E_IO, "cannot set a grantor or the admin of a role: %.400s",
                                n->error);
}
