/* Finds the tables whose build a DDL statement must not run beside because of a foreign key: the
 * children and parents of its tables, and the other children of those parents.
 *
 * The server's keys do not show all of them; those of OPTIMIZE TABLE show none. InnoDB loses a
 * foreign key if its child is rebuilt during the rebuild of its parent. */
#ifndef LS_PROVIDER_DDL_BUILD_RELATIVES_H
#define LS_PROVIDER_DDL_BUILD_RELATIVES_H

#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "wsrep/api/wsrep_api.h"

#include <stddef.h>
#include <stdint.h>

struct ls_build_relatives {
    uint64_t *names; /* as the list of foreign keys has them */
    size_t count;
    bool are_unknown; /* so any table may be one */
};

/* Returns the relatives of the tables in a statement's note, or only of the first one. Waits as
 * ls_foreign_keys_of() does. */
struct ls_build_relatives ls_build_relatives_of(wsrep_buf_t note, bool only_first);
/* Whether the table may be one of them. Never waits. */
bool ls_build_relatives_have(const struct ls_build_relatives *r, const struct ls_table_name *table);
void ls_build_relatives_free(struct ls_build_relatives *r);

#endif
