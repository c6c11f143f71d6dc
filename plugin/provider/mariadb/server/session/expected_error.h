/* Keeps one particular error of this thread's statement from the client, so that a hook can go on
 * in another way. It needs the symbols push_handler and pop_handler. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_EXPECTED_ERROR_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_EXPECTED_ERROR_H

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

#endif
