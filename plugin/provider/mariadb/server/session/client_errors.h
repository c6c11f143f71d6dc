/* Hides or rewords an error that the server would send to a client. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_ERRORS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_ERRORS_H

/* ---- an expected error ---- */

/* Keeps one particular error of this thread's statement from the client, so that a hook can go on
 * in another way. It needs the symbols push_handler and pop_handler. */

/* The server's Internal_error_handler, and what it looks for. */
struct ls_expected_error {
    const void *functions;
    void *outer;
    unsigned code;
    const char *text; /* a part of its message */
    bool has_come;
};

/* Suppresses, until the end, each error of this thread that has this code and contains this
 * text. */
void ls_expected_error_begin(struct ls_expected_error *e, unsigned code, const char *text);
/* Ends that, and returns whether the error has come. */
bool ls_expected_error_end(struct ls_expected_error *e);

/* ---- a transaction that is too large ---- */

/* Words the error of a transaction that is too large. The server has one text for every such
 * refusal, which names neither the cause nor a way out. */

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
