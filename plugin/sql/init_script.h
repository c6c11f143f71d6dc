/* Reads the text of init_file or init_connect, which the server would execute outside replication.
 * The text may be any bytes. */
#ifndef LS_SQL_INIT_SCRIPT_H
#define LS_SQL_INIT_SCRIPT_H

#include "plugin/sql/lexer.h"
#include "wsrep/base/hash.h"

/* Returns a cursor at the first statement that is not known to leave all data alone; its size is 0
 * if there is none. What follows SET wsrep_on=OFF is local on purpose, and passes. allows_programs:
 * procedures and stored functions pass too, because their rows are refused when they run. */
struct ls_lexer ls_init_script_find_write(const struct ls_sql_text *text, bool allows_programs);
/* Whether an init_file has such a statement, or may return to replication after it has left. */
bool ls_init_script_needs_replication(const struct ls_sql_text *text);

/* A place between two statements of an init_file. Copy it to return there. */
struct ls_init_script {
    const char *at, *end;
    struct ls_piece delimiter;
    unsigned lines, first_line; /* those that were read; that of the last statement */
    bool is_cut_short;          /* the text ends inside a statement */
    /* A rollback is known to undo all that the last statement and those before it in its
     * transaction have done. */
    bool can_repeat;
    bool has_temporary_tables;
};

struct ls_init_script ls_init_script_begin(const struct ls_sql_text *text);
/* Returns the next statement with a semicolon as its delimiter, for free(); NULL at the end. As in
 * the server, a statement ends with the first line that ends in the delimiter, also inside quotes.
 * Empty lines and those that begin a comment are left out. in_transaction: the session has one
 * open. */
char *ls_init_script_next(struct ls_init_script *s, bool in_transaction);

#endif
