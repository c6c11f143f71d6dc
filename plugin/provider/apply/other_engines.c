/* With slave_exec_mode=IDEMPOTENT the server overwrites a row that has the same key, and skips one
 * that is gone. That variable is global, so it is set for one write-set at a time. */
#include "plugin/provider/apply/other_engines.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/remote.h"
#include "plugin/provider/mariadb/server/frm_file.h"
#include "plugin/provider/mariadb/server/local_sql.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/table_traits.h"
#include "plugin/provider/node/node.h"

#include "plugin/binlog/ctas.h"
#include "plugin/binlog/delete_first.h"
#include "wsrep/base/logger.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct engines {
    bool innodb, other;
};

static void note_engine(void *ctx, const struct ls_row_event *e)
{
    struct engines *found = ctx;
    struct ls_table_traits t;
    struct ls_key_shape shape;

    if (ls_table_traits_get_index(e->schema, e->table, 0, &t, &shape) &&
        !ls_table_has(&t, LS_TRAIT_SEQUENCE)) {
        found->innodb |= ls_table_has(&t, LS_TRAIT_INNODB);
        found->other |= !ls_table_has(&t, LS_TRAIT_INNODB);
    }
}

static struct engines engines_of(const struct ls_remote *r)
{
    struct engines found = {0};

    (void)ls_table_writes_each(r->rows, note_engine, &found);
    return found;
}

static bool is_own(struct ls_provider *p, const struct ls_remote *r)
{
    ls_mutex_lock(&p->lock);
    const bool yes = ls_uuid_equal(&r->writer, &p->cluster.self);
    ls_mutex_unlock(&p->lock);
    return yes;
}

/* The table of a CREATE TABLE ... SELECT is replaced anyway. */
bool ls_other_engines_may_repeat(struct ls_provider *p, const struct ls_remote *r)
{
    return r->after_crash && ls_server_has_tables() &&
           (r->seqno <= p->apply->reapply_upto || is_own(p, r)) && engines_of(r).other &&
           !ls_ctas_is_in(r->rows.data, r->rows.len);
}

static bool lacks_key(void *ctx, const struct ls_row_event *e)
{
    char schema[LS_IDENTIFIER_SIZE], table[LS_IDENTIFIER_SIZE];
    struct ls_frm frm;

    snprintf(schema, sizeof(schema), "%.*s", (int)e->schema.len, (const char *)e->schema.data);
    snprintf(table, sizeof(table), "%.*s", (int)e->table.len, (const char *)e->table.data);
    return ls_frm_read(schema, table, 0, &frm) && frm.is_of_plain_files &&
           (frm.traits & (LS_TRAIT_PRIMARY_KEY | LS_TRAIT_SEQUENCE)) == 0;
}

static void read_mode(void *is_strict, const struct ls_own_row *row)
{
    *(bool *)is_strict = row->values[0] != NULL && strcmp(row->values[0], "STRICT") == 0;
}

static unsigned ask(const char *query, ls_own_row_fn *fn, void *ctx)
{
    const unsigned error = ls_local_sql_ask(query, LS_PATIENT, fn, ctx);

    if (error != 0) {
        ls_warn("'%s' has failed with error %u while this node re-applies rows outside InnoDB "
                "after a crash. Check that variable, and compare the nodes with lockstepctl verify",
                query, error);
    }
    return error;
}

/* Without a key, an equal row may also be an older one. So it is deleted only where this one can be
 * there. An applier syncs InnoDB after each such write-set, and runs the next one only then. So of
 * other nodes' write-sets, none was begun after the first that has InnoDB rows too. */
struct ls_other_engines ls_other_engines_begin(struct ls_provider *p, const struct ls_remote *r)
{
    struct ls_other_engines o = {0};
    const bool own = is_own(p, r);
    bool is_strict = false;

    unsigned error = ask("SELECT @@GLOBAL.slave_exec_mode", read_mode, &is_strict);
    if (error == 0 && is_strict) {
        error = ask("SET GLOBAL slave_exec_mode = IDEMPOTENT", NULL, NULL);
        o.has_set_mode = error == 0;
    }
    if (error == 0 && (own || !p->apply->has_passed_other_engines)) {
        o.events = ls_delete_first(r->rows, lacks_key, NULL, &o.size);
    }
    p->apply->has_passed_other_engines |= !own && engines_of(r).innodb;
    ls_info("Re-applying seqno %lld with slave_exec_mode=IDEMPOTENT: its rows outside InnoDB may "
            "have outlasted the crash",
            (long long)r->seqno);
    return o;
}

void ls_other_engines_end(struct ls_other_engines *o)
{
    if (o->has_set_mode) {
        (void)ask("SET GLOBAL slave_exec_mode = STRICT", NULL, NULL);
    }
    free(o->events);
}
