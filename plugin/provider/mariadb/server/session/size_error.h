/* Words the error of a transaction that is too large. The server has one text for every such
 * refusal, which names neither the cause nor a way out. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_SIZE_ERROR_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_SIZE_ERROR_H

enum ls_size_cause {
    LS_SIZE_OVER_LIMIT, /* the default, since the server also checks the limit by itself */
    LS_SIZE_NO_SPACE,
    LS_SIZE_OTHER, /* the error log has it */
};

/* Sets the cause for this thread's next such error. */
void ls_size_error_note(enum ls_size_cause cause);
/* Returns the client's text for a cause, with the way out. */
const char *ls_size_error_advice(enum ls_size_cause cause);
/* Returns the text for the noted cause if this is the server's text of that error, and else
 * `text`. */
const char *ls_size_error_reword(const char *text);

#endif
