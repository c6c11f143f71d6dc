/* See move_aside.h. */
#include "plugin/ctl/cmd/restore/move_aside.h"

#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/host/disk_space.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/os/file.h"
#include "wsrep/os/spawn.h"
#include "wsrep/os/tree.h"

#include <string.h>

#define STANDARD_ERROR 2

bool ls_aside_is_possible(const char *datadir)
{
    LS_AUTO char *configured = ls_ctl_default_datadir();

    return ls_file_is_same(datadir, configured);
}

static enum ls_rc add_size(void *ctx, const struct ls_folder_entry *e, struct ls_error *err)
{
    *(uint64_t *)ctx += e->size;
    return LS_OK;
}

static char *parent_of(const char *path)
{
    size_t size = strlen(path);

    while (size > 1 && path[size - 1] == '/') {
        size--;
    }
    while (size > 1 && path[size - 1] != '/') {
        size--;
    }
    return ls_ctl_format("%.*s", (int)size, path);
}

enum ls_rc ls_aside_check(const char *datadir, const char *aside, struct ls_error *err)
{
    LS_AUTO char *parent = parent_of(aside);
    uint64_t bytes = 0;

    if (!ls_aside_is_possible(datadir)) {
        return ls_error_set(err, LS_E_INVAL,
                            "--move-aside empties only the datadir of the option files, and %s is "
                            "another directory",
                            datadir);
    }
    if (ls_local_server_runs()) {
        return ls_error_set(err, LS_E_BUSY, "a server runs on %s. Stop it first", datadir);
    }
    if (aside[0] != '/' || ls_file_exists(aside) || !ls_file_exists(parent) ||
        ls_file_is_same(parent, datadir) || ls_file_is_below(parent, datadir)) {
        return ls_error_set(err, LS_E_INVAL,
                            "--move-aside needs the absolute path of a new directory outside of "
                            "%s, not '%s'",
                            datadir, aside);
    }
    if (ls_file_on_same_disk(parent, datadir)) {
        return LS_OK;
    }
    LS_TRY(ls_folder_walk(datadir, add_size, &bytes, err));
    enum ls_rc rc = ls_disk_check_space(parent, bytes, err);
    return rc != LS_E_NOSPC ? rc
                            : ls_error_set(err, rc,
                                           "the disk of %s is too small for the files of %s. Name "
                                           "another with --move-aside",
                                           aside, datadir);
}

/* mv also moves between file systems, and keeps owners and labels. */
enum ls_rc ls_aside_move(const char *datadir, const char *aside, struct ls_error *err)
{
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    LS_AUTO_BY(ls_argv_free) struct ls_argv a = {};
    int pid;

    LS_TRY(ls_file_list_dir(datadir, "", "", &list, err));
    LS_TRY(ls_tree_make_dir(aside, LS_TREE_PRIVATE, err));
    ls_argv_add_all(&a, (const char *[]){"mv", "-t", aside, NULL});
    for (size_t i = 0; i < list.count; i++) {
        if (!ls_tree_is_dots(list.names[i]) && strcmp(list.names[i], LS_FOLDER_LOST) != 0) {
            ls_argv_add(&a, "%s/%s", datadir, list.names[i]);
        }
    }
    const struct ls_spawn_plan plan = {.argv = a.items,
                                       .input = LS_SPAWN_NOTHING,
                                       .output = LS_SPAWN_NOTHING,
                                       .errors = STANDARD_ERROR,
                                       .own_session = true};
    if (ls_spawn(&plan, &pid) != 0 || ls_spawn_wait(pid) != 0) {
        return ls_error_set(err, LS_E_IO, "mv has failed, and some files of %s may be in %s",
                            datadir, aside);
    }
    return ls_file_sync_all(aside, err);
}
