/* Tells from a TOI statement's text what a node with patches asks its server. The text may be any
 * bytes. */
#ifndef LS_SQL_COMMAND_H
#define LS_SQL_COMMAND_H

#include "plugin/records/facts.h"
#include "plugin/sql/head.h"

/* Returns the command as which the server parses it. Never LS_COMMAND_UNKNOWN. */
enum ls_command ls_command_of(const struct ls_statement *st);

/* Whether it is an ALTER TABLE with nothing but DISABLE KEYS or ENABLE KEYS. */
bool ls_command_only_switches_keys(const struct ls_statement *st);
/* Whether the result of the statement can depend on session variables that the server does not
 * replicate. ENABLE KEYS and DISABLE KEYS, which a dump sends under LOCK TABLES, do not. */
bool ls_command_takes_settings(const struct ls_statement *st);
/* Whether it recreates a table from its stored definition. A full-text index then gets the stop
 * words of the session. */
bool ls_command_recreates(const struct ls_statement *st);

/* These two read a CREATE TABLE up to its SELECT. */
bool ls_command_defines_fulltext(const struct ls_statement *st);
bool ls_command_may_name_foreign_key(const struct ls_statement *st);

/* Whether the server may carry it out by a copy that lets writers in. False for an ALTER TABLE that
 * names a lock or an algorithm which excludes that, or that manages partitions. */
bool ls_command_may_copy_online(const struct ls_statement *st);

/* Whether its SET STATEMENT names a variable under which the server may parse it differently. */
bool ls_command_changes_parsing(const struct ls_statement *st);

/* Whether it is an account statement with CURRENT_USER or CURRENT_ROLE. */
bool ls_command_names_own_account(const struct ls_sql_text *text);
/* Whether it may give an account the authentication plugin that old_passwords chooses. */
bool ls_command_may_choose_plugin(const struct ls_statement *st);
/* Whether it is SET PASSWORD without other assignments or a subquery, and so opens no table. */
bool ls_command_only_sets_passwords(const struct ls_statement *st);
/* Whether it is SET PASSWORD without FOR. */
bool ls_command_sets_own_password(const struct ls_statement *st);

#endif
