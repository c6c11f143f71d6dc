/* Decides which of the server's variables travel with a statement, and writes and reads the record
 * that carries their values in a query event. Pure functions over texts, as SHOW VARIABLES prints
 * them. A record may be any bytes.
 *
 * Every variable of a session travels, unless settings.c lists it as one that need not. A record
 * is a byte of LS_SETTINGS_* flags, and then "name=value" and a NUL for each variable that differs
 * from the server's default. So it also says that all others have their default. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_SETTINGS_H
#define LS_PROVIDER_MARIADB_FORMATS_SETTINGS_H

#include "plugin/sql/edit.h"
#include "wsrep/base/hash.h"

/* The first format whose appliers all read a record. */
#define LS_FORMAT_SETTINGS 10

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
#define LS_SETTINGS_MAX 128 /* variables */

/* A row of information_schema.SYSTEM_VARIABLES. No text is NULL. */
struct ls_variable {
    char *name;    /* in lower case */
    char *type;    /* VARIABLE_TYPE */
    char *stock;   /* see ls_settings_stock_of() */
    char *members; /* ENUM_VALUE_LIST */
    enum ls_settings_kind kind;
};

struct ls_variables {
    size_t count;
    struct ls_variable list[LS_SETTINGS_MAX];
};

/* A text for each of such a list, for free(). NULL: it was not read. */
struct ls_variable_values {
    char *of[LS_SETTINGS_MAX];
};

void ls_variable_values_free(struct ls_variable_values *v);

/* Returns the kind of a variable that can be set, or 0 if it need not travel. */
unsigned ls_settings_kind_of(const char *name, bool is_of_session);

/* Returns the default that a record implies, which must not depend on a node's configuration.
 * `reported` is its DEFAULT_VALUE. */
const char *ls_settings_stock_of(const char *name, const char *reported);

/* Whether this one of LS_SETTINGS_OF_STATEMENTS adds nothing to a new table's printed definition.
 */
bool ls_settings_spare_new_table(const char *name);

/* Returns a record, for free(), of the variables of these kinds. It omits those that would take it
 * above `most` bytes. */
void *ls_settings_encode(const struct ls_variables *all, const struct ls_variable_values *values,
                         unsigned kinds, size_t most, size_t *size);
/* Returns the value that a record gives this variable, which may be its default. NULL: the record
 * does not describe its kind. */
const char *ls_settings_value(struct ls_piece record, const struct ls_variable *v);

/* Appends a variable's name as SQL. */
void ls_settings_append_name(struct ls_edit *text, const char *name);
/* Appends "name=value" in SQL that reads alike in any session, after a comma if the list has an
 * entry. It leaves out the members of a SET that this server lacks. False: it cannot have that
 * value, and nothing was appended. */
bool ls_settings_append(struct ls_edit *list, const struct ls_variable *v, const char *value);

/* Appends the settings that belong into a statement's text, where the readers of a log see them,
 * and appliers below LS_FORMAT_SETTINGS too: those that the session has changed, or that are seldom
 * changed at all. It leaves out what a supported series lacks. */
void ls_settings_append_unusual(struct ls_edit *list, const struct ls_variables *all,
                                const struct ls_variable_values *session,
                                const struct ls_variable_values *global);
/* Appends those of a record that every supported series has, for a server that cannot list its
 * variables. */
void ls_settings_append_blindly(struct ls_edit *list, struct ls_piece record);

#endif
