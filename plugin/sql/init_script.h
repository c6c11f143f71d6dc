/* Judges the text of init_file or init_connect, which the server executes outside replication. The
 * text may be any bytes. */
#ifndef LS_SQL_INIT_SCRIPT_H
#define LS_SQL_INIT_SCRIPT_H

#include "plugin/sql/lexer.h"

/* Returns a cursor at the first statement that is not known to leave all data alone; its size is 0
 * if there is none. What follows SET wsrep_on=OFF is local on purpose, and passes. allows_programs:
 * procedures and stored functions pass too, because their rows are refused when they run. */
struct ls_lexer ls_init_script_find_write(const struct ls_sql_text *text, bool allows_programs);

#endif
