/* Names the guarantees that are lost with the symbols and layouts that this server lacks. */
#include "plugin/provider/mariadb/compat.h"

#include "plugin/provider/mariadb/admission.h"
#include "plugin/provider/mariadb/guarantees.h"
#include "plugin/provider/mariadb/hooks/hooks.h"
#include "plugin/provider/mariadb/hooks/redo_write.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/locks/replayers.h"
#include "plugin/provider/mariadb/server/locks/victim.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <string.h>

static ls_mutex lock = LS_MUTEX_STATIC; /* for `missing` and `notes` after init */

/* What is missing for one guarantee. */
struct list {
    ls_guarantee_set bit;
    char text[LS_COMPAT_TEXT_SIZE / 16];
};

static void add(void *ctx, const char *what, ls_guarantee_set needed_for)
{
    struct list *l = ctx;
    size_t used = strlen(l->text);

    if ((needed_for & l->bit) != 0) {
        snprintf(l->text + used, sizeof(l->text) - used, "%s%s", used > 0 ? ", " : "", what);
    }
}

static void add_layouts(struct list *l, const struct ls_innodb *innodb)
{
    if (!ls_lock_waits_known()) {
        add(l, "layout of MDL_wait_for_graph_visitor", LS_FOR_DEADLOCK);
    }
    if (!ls_replayers_are_known()) {
        add(l, "layout of LOCK_wsrep_replaying", LS_FOR_DEADLOCK);
    }
    if (!ls_server_shows_replicas()) {
        add(l, "layout of LOCK_active_mi", LS_FOR_EARLY_REFUSAL);
    }
    if (ls_victim_layout_is_unknown()) {
        add(l, "layout of THD", LS_FOR_STREAMS);
    }
    if (ls_connection_fields_are_unknown()) {
        add(l, "layout of THD", LS_FOR_ANSWERS);
    }
    if (ls_series() == NULL) {
        char what[64];

        snprintf(what, sizeof(what), "layout of InnoDB's commit in server series %u.%u",
                 ls_series_release() / 10000, ls_series_release() / 100 % 100);
        add(l, ls_series_release() != 0 ? what : "the server's series", LS_FOR_SINGLE_SYNC);
    }
    ls_hooks_each_missing(add, l);
    if (innodb->strict_mode == NULL) {
        add(l, "innodb_strict_mode", LS_FOR_REFUSED_DDL);
    }
    if (innodb->flush_at_commit == NULL) {
        add(l, "innodb_flush_log_at_trx_commit", LS_FOR_DURABILITY);
    }
    if (innodb->flush_timeout == NULL) {
        add(l, "innodb_flush_log_at_timeout", LS_FOR_DURABILITY);
    }
    if (innodb->lock_wait_timeout == NULL) {
        add(l, "innodb_lock_wait_timeout", LS_FOR_LOCK_RETRY);
    }
}

/* A server whose wsrep_abort_thd takes the victim's lock would hang, because its caller here holds
 * that already. */
static void check_release(struct ls_compat *c)
{
    c->release = ls_series_release();
    c->untested = !ls_series_build_is_tested();
    c->oldest = ls_series() != NULL ? ls_series()->oldest_tested : 0;
    if (ls_series_abort_locks_victim()) {
        ls_symbols.abort_transaction = NULL;
    }
}

static bool is_server(void)
{
    return ls_symbols.version != NULL || ls_symbols.current != NULL ||
           ls_symbols.shutting_down != NULL;
}

static void find_missing(struct list *l, const struct ls_innodb *innodb)
{
    ls_symbols_each_missing(add, l);
    if (l->text[0] == '\0') { /* else a layout is unknown merely because its symbols are */
        add_layouts(l, innodb);
    }
}

static bool is_admitted(const struct ls_guarantee_row *g)
{
    return (ls_patches_admitted() & g->bit) != 0;
}

/* Lists what this server lacks for the admitted guarantees among these. why: follows the name of a
 * missing hook. */
static void list_lost(const struct ls_innodb *innodb, ls_guarantee_set among, const char *why,
                      char *out, size_t size)
{
    out[0] = '\0';
    for (const struct ls_guarantee_row *g = ls_guarantees; g->name != NULL; g++) {
        struct list l = {.bit = is_admitted(g) ? g->bit & among : 0};
        const size_t used = strlen(out);

        find_missing(&l, innodb);
        if (l.text[0] != '\0') {
            snprintf(out + used, size - used, "%s%s: %s (missing: %s%s)", used > 0 ? "; " : "",
                     g->name, g->loss, l.text, strstr(l.text, "hook") != NULL ? why : "");
        }
    }
}

static void list_missing(const struct ls_innodb *innodb, char out[LS_COMPAT_TEXT_SIZE])
{
    list_lost(innodb, ~(ls_guarantee_set)LS_FOR_REDO, "", out, LS_COMPAT_TEXT_SIZE);
}

static void list_omitted(char out[LS_COMPAT_OMITTED_SIZE])
{
    for (const struct ls_guarantee_row *g = ls_guarantees; g->name != NULL; g++) {
        const size_t used = strlen(out);

        if (!is_admitted(g)) {
            snprintf(out + used, LS_COMPAT_OMITTED_SIZE - used, "%s%s", used > 0 ? "," : "",
                     g->name);
        }
    }
}

void ls_compat_check(struct ls_compat *c, const struct ls_innodb *innodb)
{
    memset(c, 0, sizeof(*c));
    c->patches = is_server() ? ls_admission_patching() : LS_PATCHING_FULL;
    if (is_server()) {
        list_omitted(c->omitted);
        check_release(c);
        ls_build_id_read(c->build);
        list_missing(innodb, c->missing);
    }
}

void ls_compat_choose_redo_hook(struct ls_compat *c, bool wanted)
{
    if (!wanted) {
        c->no_redo_hook = ", which redo.hook=no turns off";
    } else if (c->untested && !ls_admission_covers_redo()) {
        c->no_redo_hook =
            ", until 'lockstepctl test-server' has checked this build and the node has restarted";
    } else {
        ls_redo_write_permit();
    }
}

static void warn_of_missing(const struct ls_compat *c)
{
    if (c->missing[0] != '\0') {
        ls_warn("This server lacks internals that Lockstep relies on. Use a current, stock "
                "MariaDB " LS_SERIES_NAMES
                ". The node starts without these guarantees (lockstep_server_missing): %s",
                c->missing);
    }
}

void ls_compat_recheck(struct ls_compat *c, const struct ls_innodb *innodb)
{
    char now[LS_COMPAT_TEXT_SIZE] = "", notes[LS_COMPAT_NOTES_SIZE] = "";
    struct list transparent = {.bit = LS_FOR_TRANSPARENT};

    if (is_server()) {
        list_missing(innodb, now);
        list_lost(innodb, LS_FOR_REDO, c->no_redo_hook != NULL ? c->no_redo_hook : "", notes,
                  sizeof(notes));
        find_missing(&transparent, innodb);
    }
    c->lacks_transparent = transparent.text[0] != '\0' ||
                           (is_server() && (~ls_patches_admitted() & LS_FOR_TRANSPARENT) != 0);
    if (notes[0] != '\0') {
        ls_info(
            "The node runs without a workaround for a fault of MariaDB (lockstep_server_notes): %s",
            notes);
    }
    ls_mutex_lock(&lock);
    memcpy(c->notes, notes, sizeof(notes));
    if (strcmp(now, c->missing) != 0) {
        memcpy(c->missing, now, sizeof(now));
        warn_of_missing(c);
    }
    ls_mutex_unlock(&lock);
}

const char *ls_compat_missing(const struct ls_compat *c, char out[LS_COMPAT_TEXT_SIZE])
{
    ls_mutex_lock(&lock);
    memcpy(out, c->missing, strlen(c->missing) + 1);
    ls_mutex_unlock(&lock);
    return out;
}

const char *ls_compat_notes(const struct ls_compat *c, char out[LS_COMPAT_NOTES_SIZE])
{
    ls_mutex_lock(&lock);
    memcpy(out, c->notes, strlen(c->notes) + 1);
    ls_mutex_unlock(&lock);
    return out;
}

void ls_compat_warn(const struct ls_compat *c)
{
    unsigned major = c->release / 10000, minor = c->release / 100 % 100;

    if (c->patches == LS_PATCHING_DECLINED) {
        ls_info("This node does not patch its server (server.patches=no)");
    } else if (c->patches == LS_PATCHING_UNTESTED) {
        ls_info(
            "This node does not patch its server, because Lockstep does not know series %u.%u. "
            "Run 'lockstepctl test-server' as root to check it, and to admit the patches that work",
            major, minor);
    } else if (c->patches == LS_PATCHING_ADMITTED) {
        ls_info("This node patches its server of series %u.%u as 'lockstepctl test-server' has "
                "admitted%s%s",
                major, minor, c->omitted[0] != '\0' ? ", and not for: " : "", c->omitted);
    } else if (c->untested && c->oldest == 0) {
        ls_warn("Lockstep was never tested with server series %u.%u, and relies on the server's "
                "internals. Use MariaDB " LS_SERIES_NAMES
                ", or run 'lockstepctl test-server' before "
                "production use",
                major, minor);
    } else if (c->release < c->oldest) {
        ls_warn("Lockstep was never tested with a server as old as %u.%u.%u, and relies on the "
                "server's internals. Update to MariaDB %u.%u.%u or later, or run 'lockstepctl "
                "test-server' before production use",
                major, minor, c->release % 100, major, minor, c->oldest % 100);
    } else if (c->untested) { /* no warning, because MariaDB's suites fail on one */
        ls_info("This build of MariaDB %u.%u.%u is unknown to Lockstep, which relies on the "
                "server's internals. Run 'lockstepctl test-server' once before production use",
                major, minor, c->release % 100);
    }
    warn_of_missing(c);
}
