/* Any other damage is left to myisam_recover_options, because its repair can drop rows. */
#include "plugin/provider/apply/hidden_rows.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/myisam_file.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "plugin/binlog/table_writes.h"
#include "plugin/sql/rewrite.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"

#include <stdio.h>
#include <stdlib.h>

#define NAME_SIZE (2 * (2 * UINT8_MAX + 3))

/* A streamed transaction can keep its lock until this applier goes on. */
#define REPAIR "SET STATEMENT max_statement_time = 0, lock_wait_timeout = 1 FOR REPAIR LOCAL TABLE "

static void repair(const struct ls_row_event *e)
{
    char name[NAME_SIZE], query[NAME_SIZE + sizeof(REPAIR)];
    char *end = ls_sql_quote(name, e->schema.data, e->schema.len);

    *end++ = '.';
    (void)ls_sql_quote(end, e->table.data, e->table.len);
    snprintf(query, sizeof(query), REPAIR "%s", name);
    (void)ls_local_sql_ask(query, LS_HURRIED, NULL, NULL);
    if (ls_myisam_has_tail(e->schema, e->table)) {
        ls_warn("The crash has hidden the last rows of %s, and this node could not repair it. Run "
                "REPAIR LOCAL TABLE %s here, then lockstepctl verify, and fix a difference with "
                "lockstepctl repair",
                name, name);
    } else {
        ls_warn("The crash had hidden the last rows of %s, and this node has repaired it. Some may "
                "belong to transactions that never committed: run lockstepctl verify, and fix a "
                "difference with lockstepctl repair",
                name);
    }
}

static bool add(struct ls_hidden_rows *h, uint64_t name)
{
    for (size_t i = 0; i < h->count; i++) {
        if (h->tables[i] == name) {
            return false;
        }
    }
    h->tables = ls_resize(h->tables, (h->count + 1) * sizeof(*h->tables));
    h->tables[h->count++] = name;
    return true;
}

static void check_once(void *ctx, const struct ls_row_event *e)
{
    struct ls_hidden_rows *h = ctx;
    struct ls_table_traits t;
    struct ls_key_shape shape;

    if (ls_table_traits_get_index(e->schema, e->table, 0, &t, &shape) &&
        !ls_table_has(&t, LS_TRAIT_INNODB | LS_TRAIT_SEQUENCE) && add(h, t.name) &&
        ls_myisam_has_tail(e->schema, e->table)) {
        repair(e);
    }
}

/* The lock makes every write-set wait for a repair, because an applier also opens the tables that
 * triggers name, and would kill the repair. */
void ls_hidden_rows_recover(struct ls_hidden_rows *h, struct ls_piece events)
{
    if (ls_server_has_tables()) {
        ls_mutex_lock(&h->lock);
        (void)ls_table_writes_each(events, check_once, h);
        ls_mutex_unlock(&h->lock);
    }
}
