/* Answers the DISABLE KEYS and ENABLE KEYS that a dump has around each table's rows. InnoDB ignores
 * both, so no other node needs them. Under LOCK TABLES no DDL can change the table's storage
 * engine meanwhile. */
#ifndef LS_PROVIDER_DDL_ORIGIN_DUMP_KEYS_H
#define LS_PROVIDER_DDL_ORIGIN_DUMP_KEYS_H

#include "plugin/provider/ddl/origin/request.h"

struct ls_provider;

/* Whether this thread's statement is one of the two, and its session has locked that table for
 * writing. table may be NULL. */
bool ls_dump_keys_are_switched(const struct ls_statement *st, const struct ls_table_name *table);

/* Gives such a statement the server's answer without executing it, and sets *ok. Returns false,
 * and does nothing, if the statement must be ordered or might be refused. p may be NULL. */
bool ls_dump_keys_answer(struct ls_provider *p, const struct ls_ddl_hooked *s, bool *ok);

#endif
