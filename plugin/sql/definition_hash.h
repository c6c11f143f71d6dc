/* Hashes the text of SHOW CREATE so that all nodes and server series agree on it. */
#ifndef LS_SQL_DEFINITION_HASH_H
#define LS_SQL_DEFINITION_HASH_H

#include <stddef.h>
#include <stdint.h>

/* The text may be any bytes. *sequence: it is the table of a sequence. */
uint64_t ls_sql_definition_hash(const char *text, size_t len, bool *sequence);

#endif
