/* Rewords a TOI statement so that it means to an applier what it meant to its client's session. The
 * text may be any bytes. Pure functions. */
#ifndef LS_SQL_REWRITE_H
#define LS_SQL_REWRITE_H

#include "plugin/sql/lexer.h"

/* The names are quoted, and in the statement's character set. NULL: there is none. */
struct ls_sql_rewrite_session {
    const char *account, *role;
    bool utf8_is_mb4;      /* by old_mode */
    bool ignores_settings; /* of SET STATEMENT, as the thread of an asynchronous replica does */
    bool sends_settings;   /* the values in force travel beside the text */
};

/* A copy for free(), or NULL if nothing changes:
 * - NOWAIT and WAIT n are gone, and so are the limits in a SET STATEMENT. They would end the
 *   statement on the nodes where it has to wait, or takes longer.
 * - So is a setting there that the session has ignored, that travels otherwise, or whose value is
 * no literal. session_settings.h sends the value in force instead.
 * - CURRENT_USER and CURRENT_ROLE in an account statement are names.
 * - The character set utf8 of a table or database is utf8mb4 if the session takes it so. */
char *ls_sql_rewrite_text(const struct ls_sql_text *text,
                          const struct ls_sql_rewrite_session *session, size_t *len);

/* The server writes the text of SET DEFAULT ROLE itself, in UTF-8, and puts names between quotes
 * whatever they contain. Returns a correct text for free(), or NULL if this one needs none. */
char *ls_sql_rewrite_default_role(const struct ls_sql_text *text, size_t *len);

/* The server writes the text for a view itself too. It leaves out IF NOT EXISTS, and has defaults
 * for what ALTER VIEW would keep: definer, algorithm and SQL SECURITY. sent: the client's text.
 * Returns a correct one for free(), or NULL. */
char *ls_sql_rewrite_view(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                          size_t *len);
/* The same for ALTER EVENT. In a stored procedure, the server takes all that follows the definer
 * from memory that it has freed. */
char *ls_sql_rewrite_event(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                           size_t *len);
/* Corrects CREATE of a procedure, function or view in the same way. The server writes names and the
 * comment in UTF-8 and with escapes, whatever the session's character set and sql_mode are. */
char *ls_sql_rewrite_spelling(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                              size_t *len);
/* The same for a DROP TABLE that also names a temporary table. The server leaves out IF EXISTS. */
char *ls_sql_rewrite_drop(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                          size_t *len);

/* Appends `name` as an identifier; `out` has room for twice its length and 3 bytes. */
char *ls_sql_quote(char *out, const char *name, size_t len);

#define LS_SQL_LITERAL_SIZE 400

/* Returns a name of at most 192 bytes of UTF-8 as a string that reads alike in any session. */
const char *ls_sql_literal(const char *name, char out[LS_SQL_LITERAL_SIZE]);

#endif
