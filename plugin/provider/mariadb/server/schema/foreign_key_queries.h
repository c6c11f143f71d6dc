/* Asks the server for foreign keys: for those of all tables, or for those of one child. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FOREIGN_KEY_QUERIES_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FOREIGN_KEY_QUERIES_H

#include "plugin/provider/mariadb/server/sql/own_session.h"

/* InnoDB's list cuts longer paths. Tables whose paths begin alike share their foreign keys. */
constexpr size_t LS_FK_PATH_KEPT = 192;
/* Begins the names that DDL uses between its steps. Such a table counts as no child. */
#define LS_FK_INTERMEDIATE "/#sql"

struct ls_foreign_key {
    char *child, *parent; /* their paths (frm_file.h) */
    size_t count;
    char **columns; /* those of the parent, and then those of the child. NULL: they are unknown */
    bool cascades;
};

/* All zero is empty. */
struct ls_foreign_key_array {
    struct ls_foreign_key *at;
    size_t count, capacity;
};

void ls_foreign_key_free(struct ls_foreign_key *key);
void ls_foreign_key_array_free(struct ls_foreign_key_array *keys);

/* These fill an empty array, and return the server's error number; 0: none. */

/* Reads InnoDB's list, which needs no lock on a table. It names a foreign key's columns only by an
 * ID, so they stay unknown where several keys share that, as most do from MariaDB 12.1 on. */
unsigned ls_foreign_keys_query_all(struct ls_own_session *s, struct ls_foreign_key_array *out);
/* Reads the table's definition, which needs a metadata lock. A missing table has no foreign key. */
unsigned ls_foreign_keys_query_child(struct ls_own_session *s, const char *path,
                                     struct ls_foreign_key_array *out);

#endif
