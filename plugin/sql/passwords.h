/* Finds the passwords that a statement has in clear, and puts hashes in their place. The text may
 * be any bytes. */
#ifndef LS_SQL_PASSWORDS_H
#define LS_SQL_PASSWORDS_H

#include "plugin/sql/lexer.h"

/* No server has an authentication plugin of this name. */
#define LS_PLUGIN_OF_REJECTED "rejected_on_its_origin"

enum ls_password_form {
    LS_PASSWORD_BY,      /* IDENTIFIED BY 'x' */
    LS_PASSWORD_VIA,     /* IDENTIFIED VIA plugin USING PASSWORD('x') */
    LS_PASSWORD_SET,     /* SET PASSWORD = PASSWORD('x') */
    LS_PASSWORD_SET_OLD, /* SET PASSWORD = OLD_PASSWORD('x') */
    /* A text that stands where a hash belongs, and cannot be one of the built-in plugins: */
    LS_PASSWORD_MISPLACED,     /* IDENTIFIED BY PASSWORD 'x', IDENTIFIED VIA plugin USING 'x' */
    LS_PASSWORD_SET_MISPLACED, /* SET PASSWORD = 'x', as in MySQL */
    /* Any other text in those places: */
    LS_PASSWORD_HASH,
    LS_PASSWORD_SET_HASH,
};

/* Bytes in the statement's character set, with a NUL behind them. */
struct ls_password_text {
    char *at;
    size_t len;
};

struct ls_password_span {
    size_t at, size;
};

struct ls_password {
    enum ls_password_form form;
    size_t begin, end; /* what the hash replaces */
    /* The plugin's name, or the words of BY PASSWORD. The size of a missing one is 0. */
    struct ls_password_span name, by, keyword;
    struct ls_password_text clear;
    struct ls_password_text plugin;     /* after VIA */
    struct ls_password_text user, host; /* NULL: the session's account */
    char *hash;                         /* the caller's, for free(). NULL: the text stays */
    /* The caller's: its account is to fail, as with a plugin that is not loaded. Not for SET. */
    bool is_rejected;
};

enum ls_secrecy {
    LS_SECRECY_NONE,
    /* It may have a password or a hash. A failure may leave a part of it done: */
    LS_SECRECY_COMPOUND, /* whatever the error is */
    LS_SECRECY_GRANT,    /* unless the server has rejected the password */
    LS_SECRECY_SINGLE,   /* unless it is that, or an object exists or is missing */
};

struct ls_passwords {
    enum ls_secrecy secrecy;
    bool replaces;          /* it has OR REPLACE */
    bool hides_failure;     /* it is ALTER USER IF EXISTS, which turns any error into a note */
    struct ls_password *at; /* an empty password or hash is none */
    size_t count;
};

/* collation: the name of the client's, which tells whether a character can end like a quote or a
 * backslash. */
struct ls_passwords ls_passwords_find(const struct ls_sql_text *text, const char *collation);
/* Finds only the calls of PASSWORD() and OLD_PASSWORD() with a plain string, as DML has them. */
struct ls_passwords ls_passwords_find_calls(const struct ls_sql_text *text, const char *collation);
void ls_passwords_free(struct ls_passwords *all);

/* Whether a hash reads alike between quotes in any session. */
bool ls_passwords_hash_is_plain(const char *hash, size_t len);
/* Returns the text with the hashes and rejections, for free(), or NULL if it has neither. A NUL
 * follows it. */
char *ls_passwords_replace(const struct ls_sql_text *text, const struct ls_passwords *all,
                           size_t *len);

#endif
