/* See external_dirs.h. */
#include "plugin/ctl/cmd/restore/external_dirs.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <stdio.h>
#include <string.h>

#define BLOCK_BYTES ((size_t)1 << 20)

/* Is called for each place outside, with the start of the names that belong there. */
typedef enum ls_rc home_fn(const char *datadir, const char *option, const char *home,
                           const char *prefix, void *ctx, struct ls_error *err);

static bool is_same_dir(const char *a, const char *b)
{
    size_t size = strlen(a), other = strlen(b);

    while (size > 1 && a[size - 1] == '/') {
        size--;
    }
    while (other > 1 && b[other - 1] == '/') {
        other--;
    }
    return (size == other && strncmp(a, b, size) == 0) || ls_file_is_same(a, b);
}

static enum ls_rc visit_if_external(const char *datadir, const char *option, const char *dir,
                                    const char *prefix, home_fn *fn, void *ctx,
                                    struct ls_error *err)
{
    LS_AUTO char *home =
        dir[0] == '/' ? ls_ctl_format("%s", dir) : ls_ctl_format("%s/%s", datadir, dir);
    bool inside = strspn(dir, "./") == strlen(dir) ? strstr(dir, "..") == NULL && dir[0] != '/'
                                                   : is_same_dir(home, datadir);

    return inside ? LS_OK : fn(datadir, option, home, prefix, ctx, err);
}

/* innodb_data_file_path is "PATH:SIZE[:...];...", and a PATH may be absolute. */
static enum ls_rc each_system_file(const char *datadir, home_fn *fn, void *ctx,
                                   struct ls_error *err)
{
    LS_AUTO char *home = ls_ctl_server_setting("innodb-data-home-dir");
    LS_AUTO char *list = ls_ctl_server_setting("innodb-data-file-path");
    enum ls_rc rc = LS_OK;

    for (const char *at = list != NULL ? list : "ibdata1"; rc == LS_OK && *at != '\0';) {
        LS_AUTO char *path = ls_ctl_format("%s/%.*s",
                                           at[0] == '/'                      ? ""
                                           : home != NULL && home[0] != '\0' ? home
                                                                             : ".",
                                           (int)strcspn(at, ":;"), at);
        char *name = strrchr(path, '/');

        *name++ = '\0';
        rc = visit_if_external(datadir,
                               home != NULL && at[0] != '/' ? "innodb_data_home_dir"
                                                            : "innodb_data_file_path",
                               path, name, fn, ctx, err);
        at += strcspn(at, ";");
        at += *at == ';';
    }
    return rc;
}

static enum ls_rc each_home(const char *datadir, home_fn *fn, void *ctx, struct ls_error *err)
{
    static const struct {
        const char *setting, *option, *prefix;
    } homes[] = {
        {"innodb-log-group-home-dir", "innodb_log_group_home_dir", "ib_logfile"},
        {"innodb-undo-directory", "innodb_undo_directory", "undo"},
        {"aria-log-dir-path", "aria_log_dir_path", "aria_log"},
    };

    LS_TRY(each_system_file(datadir, fn, ctx, err));
    for (size_t i = 0; i < sizeof(homes) / sizeof(homes[0]); i++) {
        LS_AUTO char *dir = ls_ctl_server_setting(homes[i].setting);

        LS_TRY(dir != NULL
                   ? visit_if_external(datadir, homes[i].option, dir, homes[i].prefix, fn, ctx, err)
                   : LS_OK);
    }
    return LS_OK;
}

static bool is_configured(const char *datadir)
{
    LS_AUTO char *configured = ls_ctl_default_datadir();

    return is_same_dir(configured, datadir);
}

/* Not a database whose name begins like it. */
static bool is_engine_file(const char *dir, const char *name, const char *prefix)
{
    const char *rest = name + strlen(prefix);
    LS_AUTO char *path = ls_ctl_format("%s/%s", dir, name);
    bool is_dir = false;

    (void)ls_file_is_dir(path, &is_dir, NULL);
    return !is_dir && (rest[strspn(rest, ".0123456789")] == '\0' || strcmp(rest, "_control") == 0);
}

static enum ls_rc find_file(const char *datadir, const char *option, const char *home,
                            const char *prefix, void *ctx, struct ls_error *err)
{
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    struct ls_restore_dir_facts *f = ctx;
    enum ls_rc rc = ls_file_list_dir(home, prefix, "", &list, err);

    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        if (f->external_option == NULL && is_engine_file(home, list.names[i], prefix)) {
            f->external_option = option;
            snprintf(f->external_file, sizeof(f->external_file), "%s/%s", home, list.names[i]);
        }
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static enum ls_rc warn(const char *datadir, const char *option, const char *home,
                       const char *prefix, void *ctx, struct ls_error *err)
{
    ls_ctl_warn("The copy has its %s in its own directory. Start it without this machine's %s",
                prefix, option);
    return LS_OK;
}

enum ls_rc ls_external_dirs_find_file(struct ls_restore_dir_facts *f, struct ls_error *err)
{
    return is_configured(f->path) ? each_home(f->path, find_file, f, err) : LS_OK;
}

enum ls_rc ls_external_dirs_warn(const char *datadir, struct ls_error *err)
{
    return is_configured(datadir) ? LS_OK : each_home(datadir, warn, NULL, err);
}

/* By a copy, since it may lead to another disk. It replaces no file. */
static enum ls_rc move_file(const char *datadir, const char *home, const char *name,
                            struct ls_argv *made, struct ls_error *err)
{
    LS_AUTO char *source = ls_ctl_format("%s/%s", datadir, name);
    LS_AUTO char *target = ls_ctl_format("%s/%s", home, name);
    LS_AUTO_FD int from = -1, to = -1;
    LS_AUTO uint8_t *block = ls_alloc(BLOCK_BYTES);
    size_t got = BLOCK_BYTES;

    LS_TRY(ls_file_open(source, LS_FILE_READ, &from, err));
    LS_TRY(ls_folder_create_file(target, &to, err));
    ls_argv_add(made, "%s", target);
    for (uint64_t at = 0; got == BLOCK_BYTES; at += got) {
        LS_TRY(ls_file_read_at(from, block, BLOCK_BYTES, at, &got, target, err));
        LS_TRY(ls_file_write_at(to, block, got, at, target, err));
    }
    LS_TRY(ls_file_sync_data(to, target, err));
    LS_TRY(ls_folder_give(target, datadir, err));
    LS_TRY(ls_file_sync_dir(home, err));
    return ls_file_unlink(source, err);
}

static enum ls_rc move_files(const char *datadir, const char *option, const char *home,
                             const char *prefix, void *made, struct ls_error *err)
{
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    enum ls_rc rc = ls_tree_make_dir(home, LS_TREE_PRIVATE, err);

    rc = rc == LS_OK ? ls_folder_give(home, datadir, err) : rc == LS_E_EXISTS ? LS_OK : rc;
    rc = rc != LS_OK ? rc : ls_file_list_dir(datadir, prefix, "", &list, err);
    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        if (is_engine_file(datadir, list.names[i], prefix)) {
            rc = move_file(datadir, home, list.names[i], made, err);
        }
    }
    return rc;
}

enum ls_rc ls_external_dirs_fill(const char *datadir, struct ls_error *err)
{
    LS_AUTO_BY(ls_argv_free) struct ls_argv made = {};
    enum ls_rc rc = is_configured(datadir) ? each_home(datadir, move_files, &made, err) : LS_OK;

    for (size_t i = 0; rc != LS_OK && i < made.count; i++) {
        (void)ls_file_unlink(made.items[i], NULL);
    }
    return rc;
}
