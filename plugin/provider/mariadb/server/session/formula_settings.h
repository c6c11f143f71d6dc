/* Knows the settings that a generated column reads when its table is opened, and not when a row is
 * written: div_precision_increment, default_regex_flags, old_passwords and
 * character_set_collations. The open table keeps them for all later sessions. So a node computes
 * such a column only under its own values, which are the global ones of its start.
 * schema/formula_tables.h enforces that. A set of these settings is given as the traits of the
 * tables that may read one. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_FORMULA_SETTINGS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_FORMULA_SETTINGS_H

#include "plugin/sql/edit.h"
#include "plugin/sql/lexer.h"
#include "wsrep/base/hash.h"

/* Returns the trait for this name of a variable, or 0 if it is none of them. */
uint32_t ls_formula_settings_trait_of(const struct ls_lexer *name);

/* Returns those among these in which this thread's session differs from the node. It runs no SQL,
 * and returns 0 without patches. */
uint32_t ls_formula_settings_of_session(uint32_t traits);
/* Appends the assignments that give a session the node's values of these. is_this: it is this
 * thread's, and those that it has are left out. */
void ls_formula_settings_append_own(struct ls_edit *list, uint32_t traits, bool is_this);
/* Whether the node is known to have character_set_collations. Each query event gives an applier its
 * own value of that, or an empty one. */
bool ls_formula_settings_have_collations(void);

/* Returns those in which an origin's record differs from the node. */
uint32_t ls_formula_settings_of_record(struct ls_piece record);

/* Returns the record for the rows of this thread's session, which has the node's values of these
 * settings. It is empty if the session cannot be read. most: as for ls_settings_put(). */
struct ls_edit ls_formula_settings_record(size_t most);

#endif
