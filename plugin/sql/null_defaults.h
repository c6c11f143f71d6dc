/* CREATE TABLE ... SELECT can give a column that may be NULL no default on its origin. The other
 * nodes and a restore create the table from its text, and get DEFAULT NULL. No row differs for
 * that, so comparisons of definitions leave those words out. */
#ifndef LS_SQL_NULL_DEFAULTS_H
#define LS_SQL_NULL_DEFAULTS_H

#include <stddef.h>

/* Shortens a text of SHOW CREATE TABLE, which has a NUL behind it, and returns its new length. */
size_t ls_null_defaults_remove(char *text, size_t len);

#endif
