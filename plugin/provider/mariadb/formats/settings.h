/* Decides which of the server's variables travel with a statement, and writes and reads the record
 * that carries their values in a query event. Pure functions over texts, as SHOW VARIABLES prints
 * them. A record may be any bytes.
 *
 * Every variable of a session travels, unless settings.c lists it as one that need not. A record
 * is a byte of LS_SETTINGS_* flags, and then "name=value" and a NUL for each variable that differs
 * from the server's default. So it also says that all others have their default. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_SETTINGS_H
#define LS_PROVIDER_MARIADB_FORMATS_SETTINGS_H

#include "plugin/records/facts.h"
#include "plugin/sql/edit.h"
#include "plugin/sql/head.h"
#include "wsrep/base/hash.h"

/* The size up to which a server accepts a query event with a record, as older appliers pass it. */
#define LS_SETTINGS_OLDER_MAX 400

/* The text of the query event that carries a record before rows. An older applier executes it. */
#define LS_SETTINGS_CARRIER "SAVEPOINT `lockstep settings`"

/* What a variable can change. A record's flags say which of these it describes. */
enum ls_settings_kind {
    LS_SETTINGS_OF_EXPRESSIONS = 1, /* a session's variable, which a generated column may read */
    LS_SETTINGS_OF_STATEMENTS = 2,  /* any other one of a session */
    LS_SETTINGS_OF_SERVER = 4,      /* a global variable that decides what DDL makes */
};

#define LS_SETTINGS_OF_SESSION (LS_SETTINGS_OF_EXPRESSIONS | LS_SETTINGS_OF_STATEMENTS)
#define LS_SETTINGS_ALL (LS_SETTINGS_OF_SESSION | LS_SETTINGS_OF_SERVER)

/* The variable by which MariaDB 12 finds routines. The server reads it while it parses, and stores
 * it with each view, routine and trigger. */
#define LS_SETTINGS_PATH "path"

/* A row of information_schema.SYSTEM_VARIABLES. No text is NULL. */
struct ls_variable {
    char *name;    /* in lower case */
    char *type;    /* VARIABLE_TYPE */
    char *stock;   /* see ls_settings_stock_of() */
    char *members; /* ENUM_VALUE_LIST */
    enum ls_settings_kind kind;
    const void *found; /* the server's object, if that lasts and has been looked up */
};

struct ls_variables {
    size_t count;
    struct ls_variable *list;
};

/* Adds a copy of a variable to a list. */
void ls_variables_add(struct ls_variables *all, const struct ls_variable *v);
void ls_variables_free(struct ls_variables *all);
/* Returns the variable of that name, or NULL. */
const struct ls_variable *ls_variables_find(const struct ls_variables *all, const char *name);

/* Texts for the variables of such a list, by their place in it. */
struct ls_variable_values {
    size_t count;
    char **of;
};

/* Returns NULL for a value that was not read. */
const char *ls_variable_value(const struct ls_variable_values *v, size_t i);
/* Stores a copy of the text. NULL removes the value. */
void ls_variable_values_set(struct ls_variable_values *v, size_t i, const char *text);
void ls_variable_values_free(struct ls_variable_values *v);

/* Returns the kind of a variable that can be set, or 0 if it need not travel. */
unsigned ls_settings_kind_of(const char *name, bool is_of_session);

/* Whether the variable is known to be the server's own, and to take each value that it shows. */
bool ls_settings_is_known(const char *name);

/* Whether the variables of plugins can matter to such a statement: they are defaults of a storage
 * engine's table options. */
bool ls_settings_reach_plugins(enum ls_command command);
/* Whether the statement stores LS_SETTINGS_PATH with its object. */
bool ls_settings_stores_path(const struct ls_statement *st);

/* Returns the default that a record implies, which must not depend on a node's configuration.
 * `reported` is its DEFAULT_VALUE. */
const char *ls_settings_stock_of(const char *name, const char *reported);

/* Whether this one of LS_SETTINGS_OF_STATEMENTS adds nothing to a new table's printed definition.
 */
bool ls_settings_spare_new_table(const char *name);

/* Begins a record that describes these kinds. Its text is for free(). */
struct ls_edit ls_settings_begin(unsigned kinds);
/* Adds a value to a record, unless that would take it above `most` bytes. */
void ls_settings_put(struct ls_edit *record, const char *name, const char *value, size_t most);
/* Adds those of the values that the record describes, and does not imply. */
void ls_settings_encode(struct ls_edit *record, const struct ls_variables *all,
                        const struct ls_variable_values *values, size_t most);
/* Returns the value that a record names for this variable, or NULL. */
const char *ls_settings_named(struct ls_piece record, const char *name);
/* Returns the value that a record gives this variable, which may be its default. NULL: the record
 * does not describe its kind. */
const char *ls_settings_value(struct ls_piece record, const struct ls_variable *v);

/* Appends a variable's name as SQL. */
void ls_settings_append_name(struct ls_edit *text, const char *name);
/* Appends "name=value" in SQL that reads alike in any session, after a comma if the list has an
 * entry. It leaves out the members of a SET that this server lacks. False: it cannot have that
 * value, and nothing was appended. */
bool ls_settings_append(struct ls_edit *list, const struct ls_variable *v, const char *value);

/* Appends the settings that belong into a statement's text, where the readers of a log see them:
 * those that the session has changed, or that are seldom
 * changed at all. It leaves out what a supported series lacks. */
void ls_settings_append_unusual(struct ls_edit *list, const struct ls_variables *all,
                                const struct ls_variable_values *session,
                                const struct ls_variable_values *global);
/* Appends those of a record that every supported series has, for a server that cannot list its
 * variables. */
void ls_settings_append_blindly(struct ls_edit *list, struct ls_piece record);

#endif
