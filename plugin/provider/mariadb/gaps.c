/* See gaps.h. */
#include "plugin/provider/mariadb/gaps.h"

#include "plugin/provider/mariadb/hooks/hooks.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/locks/victim.h"

#include <stdio.h>

#define SEPARATOR ": "

/* A set's first gap always fits, because no set takes more than its share of the text. */
void ls_gaps_add(void *ctx, const char *what, unsigned sets)
{
    struct ls_gaps *g = ctx;
    char list[LS_GAPS_TEXT_SIZE];

    LS_EACH_PATCH_SET (set) {
        const size_t used = strlen(g->lines);

        if ((sets & set) != 0 && strlen(ls_gaps_list(g, set, list)) < sizeof(list) / 8) {
            snprintf(g->lines + used, sizeof(g->lines) - used, "%s" SEPARATOR "%.256s\n",
                     ls_patch_set_name(set), what);
        }
    }
    g->sets |= sets;
}

/* Calls fn for each line of that form. */
static void each_line(const char *text, ls_missing_fn *fn, void *ctx)
{
    for (const char *at = text; *at != '\0'; at += strcspn(at, "\n"), at += *at == '\n') {
        const unsigned set = ls_patch_set_of(at);
        const size_t len = strlen(ls_patch_set_name(set));

        if (strncmp(at, ls_patch_set_name(set), len) == 0 &&
            strncmp(at + len, SEPARATOR, strlen(SEPARATOR)) == 0) {
            const char *what = at + len + strlen(SEPARATOR);
            char copy[LS_GAPS_TEXT_SIZE];

            snprintf(copy, sizeof(copy), "%.*s", (int)strcspn(what, "\n"), what);
            fn(ctx, copy, set);
        }
    }
}

void ls_gaps_add_lines(struct ls_gaps *g, const char *text)
{
    each_line(text, ls_gaps_add, g);
}

struct list {
    unsigned set;
    char *text;
};

static void append(void *ctx, const char *what, unsigned set)
{
    const struct list *l = ctx;
    const size_t used = strlen(l->text);

    if (set == l->set) {
        snprintf(l->text + used, LS_GAPS_TEXT_SIZE - used, "%s%s", used > 0 ? ", " : "", what);
    }
}

const char *ls_gaps_list(const struct ls_gaps *g, unsigned set, char out[LS_GAPS_TEXT_SIZE])
{
    out[0] = '\0';
    each_line(g->lines, append, &(struct list){set, out});
    return out;
}

static void add_if_used(void *ctx, const char *what, unsigned sets)
{
    LS_EACH_PATCH_SET (set) {
        if ((sets & set) != 0 && ls_patches_have(set)) {
            ls_gaps_add(ctx, what, set);
        }
    }
}

/* The check of a layout takes the symbols out that depend on it, so those are looked at again. */
void ls_gaps_add_of_started(struct ls_gaps *g, const struct ls_innodb *innodb)
{
    if (!ls_patches_have(LS_FOR_SAFETY)) {
        return;
    }
    const struct {
        bool is_found;
        const char *what;
    } needs[] = {
        {ls_lock_waits_known(), "layout of MDL_wait_for_graph_visitor"},
        {ls_replayers_are_known(), "layout of LOCK_wsrep_replaying"},
        {ls_server_shows_replicas(), "layout of LOCK_active_mi"},
        {!ls_victim_layout_is_unknown() && !ls_connection_fields_are_unknown(), "layout of THD"},
        {innodb->strict_mode != NULL, "innodb_strict_mode"},
        {innodb->flush_at_commit != NULL, "innodb_flush_log_at_trx_commit"},
        {innodb->flush_timeout != NULL, "innodb_flush_log_at_timeout"},
        {innodb->lock_wait_timeout != NULL, "innodb_lock_wait_timeout"},
    };

    ls_symbols_each_missing(add_if_used, g);
    for (size_t i = 0; i < sizeof(needs) / sizeof(needs[0]); i++) {
        if (!needs[i].is_found) {
            ls_gaps_add(g, needs[i].what, LS_FOR_SAFETY);
        }
    }
    ls_hooks_each_missing(ls_gaps_add, g);
}
