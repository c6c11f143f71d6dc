/* Makes appliers read a definition that the server has printed (plugin/sql/generated.h) as the
 * table that the origin has. The server prints it in UTF-8 and with escapes, but its event names
 * the character set and the sql_mode of the client's session. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_GENERATED_TABLE_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_GENERATED_TABLE_H

#include "wsrep/base/hash.h"

/* Corrects the session in the event of a CREATE TABLE ... SELECT, in place, if the transaction has
 * one. Returns the client's error if appliers would still get another table, else NULL. */
const char *ls_generated_table_correct(void *events, size_t size);

/* Checks the temporary model in the events of a CREATE TABLE ... LIKE. Returns the client's error
 * if appliers would get another table, else NULL. ls_rewrite_prelude() corrects its session. */
const char *ls_generated_table_check_model(struct ls_piece events);

#endif
