/* Hashes the text of SHOW CREATE so that all nodes and server series agree on it. It also has what
 * every comparison of definitions leaves out. */
#ifndef LS_SQL_DEFINITION_HASH_H
#define LS_SQL_DEFINITION_HASH_H

#include <stddef.h>
#include <stdint.h>

/* The text may be any bytes. *sequence: it is the table of a sequence. */
uint64_t ls_sql_definition_hash(const char *text, size_t len, bool *sequence);

/* ---- defaults that comparisons leave out ---- */

/* CREATE TABLE ... SELECT can give a column that may be NULL no default on its origin. The other
 * nodes and a restore create the table from its text, and get DEFAULT NULL. No row differs for
 * that, so comparisons of definitions leave those words out. */

/* Shortens a text of SHOW CREATE TABLE, which has a NUL behind it, and returns its new length. */
size_t ls_null_defaults_remove(char *text, size_t len);

#endif
