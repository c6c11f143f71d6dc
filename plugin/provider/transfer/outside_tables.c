/* See outside_tables.h. */
#include "plugin/provider/transfer/outside_tables.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/transfer/context.h"

#include "sst/state/outside.h"
#include "sst/state/recovery_marks.h"
#include "sst/transport/script.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#define REFUSED_FOR_RSYNC (-EXDEV)
#define REFUSED_FOR_ARIA (-EMLINK)
#define REFUSED_AS_MISPLACED (-ENOLINK)
#define REFUSED_AS_DROPPED (-ESTALE)
constexpr size_t NAMES_SIZE = 560; /* the longest name fits */
#define IN_THE_WAY                                                                                 \
    "Files outside the data directory are in the way of the SST, see above. If they are left "     \
    "from this node's former data or a failed SST, move them away. If another server uses them, "  \
    "give this one a volume of its own at that path, or recreate those tables without "            \
    "DATA DIRECTORY"

static enum ls_script_method own_method(void)
{
    return ls_script_method_of(ls_server_sst_method());
}

static int check(const struct ls_provider *p, enum ls_script_method method, char names[NAMES_SIZE])
{
    struct ls_outside_files files = {};
    int error = 0;

    if (method != LS_SCRIPT_OTHER) {
        ls_outside_find(p->server.data_dir, &files);
    }
    if (ls_outside_name_tables(&files, LS_OUTSIDE_OF_ARIA, names, NAMES_SIZE)) {
        error = REFUSED_FOR_ARIA;
    } else if (ls_outside_name_tables(&files, LS_OUTSIDE_MISPLACED, names, NAMES_SIZE)) {
        error = REFUSED_AS_MISPLACED;
    } else if (method == LS_SCRIPT_RSYNC &&
               ls_outside_name_tables(&files, LS_OUTSIDE_ANY, names, NAMES_SIZE)) {
        error = REFUSED_FOR_RSYNC;
    } else if (method == LS_SCRIPT_MARIABACKUP &&
               ls_outside_name_tables(&files, LS_OUTSIDE_DROPPED, names, NAMES_SIZE)) {
        error = REFUSED_AS_DROPPED;
    }
    ls_outside_free(&files);
    return error;
}

const char *ls_outside_tables_refusal(int64_t error)
{
    switch (error) {
    case REFUSED_FOR_RSYNC:
        return "rsync cannot copy tables with a DATA DIRECTORY or INDEX DIRECTORY. Set "
               "wsrep_sst_method=mariabackup on the joiner, and wsrep_sst_auth on the donor";
    case REFUSED_FOR_ARIA:
        return "An SST cannot copy Aria tables with a DATA DIRECTORY or INDEX DIRECTORY. Copy "
               "their rows into new tables without it, and drop them";
    case REFUSED_AS_MISPLACED:
        return "An SST cannot copy tables with a DATA DIRECTORY that were renamed into another "
               "database. Rebuild them with ALTER TABLE ... FORCE";
    case REFUSED_AS_DROPPED:
        return "mariabackup fails at the .isl files that dropped tables have left in the data "
               "directory. Delete the .isl files of those tables on each node";
    default:
        return NULL;
    }
}

int ls_outside_tables_check(const struct ls_provider *p, const char *method)
{
    char names[NAMES_SIZE];

    return check(p, ls_script_method_of(method), names);
}

int ls_outside_tables_check_request(const struct ls_provider *p, const char *method)
{
    char names[NAMES_SIZE];
    const int error = check(p, ls_script_method_of(method), names);

    if (error != 0) {
        ls_error_log("Refusing an SST request because of %s. %s", names,
                     ls_outside_tables_refusal(error));
    }
    return error;
}

static bool is_own(const struct ls_provider *p, const char *target)
{
    const struct ls_outside_files *own = &p->transfer->outside;
    bool found = false;

    for (size_t i = 0; !found && i < own->count; i++) {
        found = strcmp(own->at[i].target, target) == 0;
    }
    return found;
}

/* Logs the files that mariabackup would not replace. A failed SST has left its links in the data
 * directory and in .sst, so they are known before the next one. */
static bool name_obstacles(const struct ls_provider *p)
{
    struct ls_outside_files files = {};
    char staging[PATH_MAX];
    bool found = false;

    if (own_method() != LS_SCRIPT_MARIABACKUP) {
        return false;
    }
    snprintf(staging, sizeof(staging), "%s/.sst", p->server.data_dir);
    ls_outside_find(p->server.data_dir, &files);
    ls_outside_find(staging, &files);
    for (size_t i = 0; i < files.count; i++) {
        const struct ls_outside_file *f = &files.at[i];
        if (f->engine == LS_OUTSIDE_INNODB && ls_file_exists(f->target) && !is_own(p, f->target)) {
            found = true;
            ls_error_log("The file %s is in the way of the table %s", f->target, f->table);
        }
    }
    ls_outside_free(&files);
    return found;
}

void ls_outside_tables_begin(struct ls_provider *p)
{
    struct ls_outside_files *own = &p->transfer->outside;
    const char *dir = p->server.data_dir;
    struct ls_error err = {};

    ls_outside_free(own);
    if (own_method() == LS_SCRIPT_OTHER) {
        return;
    }
    ls_outside_find(dir, own);
    if (!ls_outside_are_own(dir, own)) {
        ls_outside_free(own);
    }
    if (name_obstacles(p)) {
        p->data.intact = true;
        ls_fatal_abort(p, IN_THE_WAY);
    }
    /* The links that the SST brings must not count as this node's. */
    if ((own->count > 0 ? ls_outside_mark_own(dir, own, &err)
                        : ls_recovery_mark_clear(dir, LS_MARK_OWN_LINKS, &err)) != LS_OK) {
        ls_fatal_unrecorded("that an SST begins", &err);
    }
    p->transfer->replaces_files = true;
}

/* The rows of the other storage engines may be this node's only, and their files are in no SST's
 * way. */
static void release(const struct ls_outside_file *f)
{
    struct ls_error err = {};

    if (f->engine != LS_OUTSIDE_INNODB) {
        ls_warn("The SST takes the table %s out of its DATA DIRECTORY or INDEX DIRECTORY. The file "
                "%s is no longer used. Delete it unless you need its rows",
                f->table, f->target);
    } else if (ls_file_unlink(f->target, &err) == LS_OK) {
        ls_info("The SST replaces the table %s: deleted %s", f->table, f->target);
    }
}

void ls_outside_tables_follow(struct ls_provider *p)
{
    struct ls_outside_files *own = &p->transfer->outside;

    for (size_t i = 0; i < own->count; i++) {
        struct ls_outside_file *f = &own->at[i];
        if (f->target[0] != '\0' &&
            ls_tree_kind(f->link) !=
                (f->engine == LS_OUTSIDE_INNODB ? LS_TREE_FILE : LS_TREE_LINK)) {
            release(f);
            f->target[0] = '\0';
        }
    }
}

void ls_outside_tables_explain(struct ls_provider *p)
{
    if (p->transfer->replaces_files && name_obstacles(p)) {
        ls_error_log("SST failed: " IN_THE_WAY);
    }
}

static void sync_targets(const struct ls_outside_files *files)
{
    char synced[PATH_MAX] = "", path[PATH_MAX];
    struct ls_error err = {};

    for (size_t i = 0; i < files->count; i++) {
        ls_text_copy(path, sizeof(path), files->at[i].target);
        const char *dir = dirname(path);
        if (ls_file_exists(files->at[i].target) && !ls_file_on_same_disk(dir, synced)) {
            if (ls_file_sync_all(dir, &err) != LS_OK) {
                ls_fatal_unrecorded("the SST on disk", &err);
            }
            ls_text_copy(synced, sizeof(synced), dir);
        }
    }
}

void ls_outside_tables_end(struct ls_provider *p)
{
    struct ls_outside_files files = {};
    char names[NAMES_SIZE];

    if (!p->transfer->replaces_files) {
        return;
    }
    p->transfer->replaces_files = false;
    ls_outside_tables_follow(p);
    ls_outside_free(&p->transfer->outside);
    /* The table was created after the donor's check. */
    const int error = check(p, own_method(), names);
    if (error != 0 && error != REFUSED_AS_DROPPED) {
        ls_error_log("SST failed: it lacks the files of %s", names);
        ls_fatal_abort(p, ls_outside_tables_refusal(error));
    }
    ls_outside_find(p->server.data_dir, &files);
    sync_targets(&files);
    ls_outside_free(&files);
}
