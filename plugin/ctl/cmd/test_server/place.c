/* See place.h. */
#include "plugin/ctl/cmd/test_server/place.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/folder.h"
#include "plugin/records/checked_build.h"
#include "wsrep/os/file.h"
#include "wsrep/os/link.h"
#include "wsrep/os/tree.h"
#include "wsrep/service/service.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 20'000;
#define PROGRAM_US (600 * 1000000LL)
#define OUTPUT_MAX ((size_t)64 << 20)
#define DIR_LENGTH_MAX 70 /* a socket's path has 107 bytes at most */
#define SPACE_NEEDED ((uint64_t)1 << 30)
#define SYSTEM_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
#define PLAIN "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-"

/* The first of the blank-separated names below dir that exists, for free(); NULL: none. */
static char *find_below(const char *dir, const char *names, bool (*exists)(const char *path))
{
    while (*names != '\0') {
        size_t size = strcspn(names, " ");
        char *path = ls_ctl_format("%s/%.*s", dir, (int)size, names);

        if (exists(path)) {
            return path;
        }
        free(path);
        names += size + (names[size] == ' ');
    }
    return NULL;
}

static bool has_program(const char *dir, const char *names)
{
    LS_AUTO char *found = find_below(dir, names, ls_file_is_program);

    return found != NULL;
}

/* Unpacked packages have the server below usr; a tarball or `make install` has it in bin. */
static enum ls_rc find_program(struct ls_place *p, const char *given, struct ls_error *err)
{
    static const char names[] = "usr/sbin/mariadbd usr/libexec/mariadbd sbin/mariadbd "
                                "libexec/mariadbd bin/mariadbd mariadbd";
    const char *path = given != NULL ? given : "/usr";
    LS_AUTO char *found = ls_file_is_program(path) ? ls_ctl_format("%s", path)
                                                   : find_below(path, names, ls_file_is_program);

    p->program = found != NULL ? realpath(found, NULL) : NULL;
    if (p->program != NULL) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL,
                        "%.300s is neither a program nor a directory with mariadbd. Name the "
                        "server, or the directory that it was unpacked into",
                        path);
}

static enum ls_rc make_dir(struct ls_place *p, struct ls_error *err)
{
    uint64_t space = 0;

    LS_TRY(ls_service_temp_dir(&p->dir, err));
    if (strlen(p->dir) > DIR_LENGTH_MAX || p->dir[strspn(p->dir, PLAIN)] != '\0') {
        return ls_error_set(err, LS_E_INVAL,
                            "MariaDB's sockets and scripts cannot work in %.300s. Set TMPDIR to a "
                            "short path without blanks or special characters",
                            p->dir);
    }
    LS_TRY(ls_file_free_bytes(p->dir, &space, err));
    if (space < SPACE_NEEDED) {
        return ls_error_set(err, LS_E_NOSPC,
                            "the nodes need 1 GiB, and the disk of %s has %s. Set TMPDIR to "
                            "another directory",
                            p->dir, ls_ctl_bytes((int64_t)space).text);
    }
    return LS_OK;
}

static enum ls_rc link_entries(const char *from, const char *to, struct ls_error *err)
{
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list all = {};
    enum ls_rc rc = ls_tree_make_dir(to, LS_TREE_PRIVATE, err);

    rc = rc != LS_OK ? rc : ls_file_list_dir(from, "", "", &all, err);
    for (size_t i = 0; rc == LS_OK && i < all.count; i++) {
        LS_AUTO char *target = ls_ctl_format("%s%s", from, all.names[i]);
        LS_AUTO char *link = ls_ctl_format("%s/%s", to, all.names[i]);

        rc = all.names[i][0] != '.' ? ls_link_set(link, target, err) : rc;
    }
    return rc;
}

/* MariaDB's scripts do not quote all paths, so they see its files only through links. The server
 * would resolve a link to the base directory itself. */
static enum ls_rc link_base(struct ls_place *p, struct ls_error *err)
{
    const char *name = strrchr(p->program, '/');
    const char *folder = memrchr(p->program, '/', (size_t)(name - p->program));

    folder = folder != NULL ? folder : name;
    LS_AUTO char *base = ls_ctl_format("%.*s/", (int)(folder - p->program), p->program);
    LS_AUTO char *link = ls_ctl_format("%s/base", p->dir);
    enum ls_rc rc = link_entries(base, link, err);

    p->server = ls_ctl_format("%s%s", link, folder);
    if (!has_program(link, "bin/wsrep_sst_mariabackup")) {
        p->lacks = "wsrep_sst_mariabackup";
    } else if (!has_program(link, "bin/mariadb-backup bin/mariabackup")) {
        p->lacks = "mariadb-backup";
    } else if (!has_program("/usr", "bin/socat local/bin/socat")) {
        p->lacks = "socat";
    }
    return rc;
}

/* An installed library gets a link, because AppArmor lets the server map it only in its own place.
 * Any other is copied. */
static enum ls_rc provide(const char *from, const char *to, struct ls_error *err)
{
    LS_AUTO char *bytes = NULL, *real = realpath(from, NULL);
    size_t size;

    if (real != NULL && strstr(real, "/usr/lib") == real) {
        return ls_link_set(to, real, err);
    }
    LS_TRY(ls_file_read_small(from, (size_t)1 << 30, &bytes, &size, err));
    return ls_file_replace(to, bytes, size, err);
}

/* They are beside lockstepctl in a build directory. The nodes' user may not be let in there. */
static enum ls_rc provide_libraries(struct ls_place *p, const char *given, struct ls_error *err)
{
    LS_AUTO char *own = realpath("/proc/self/exe", NULL);

    if (own == NULL) {
        return ls_error_set(err, LS_E_IO, "cannot read /proc/self/exe");
    }
    *strrchr(own, '/') = '\0';
    LS_AUTO char *provider =
        find_below(own, "liblockstep.so ../lib/lockstep/liblockstep.so", ls_file_exists);
    LS_AUTO char *plugin = find_below(own, "lockstep_status.so", ls_file_exists);
    LS_AUTO char *to_provider = ls_ctl_format("%s/liblockstep.so", p->dir);
    LS_AUTO char *to_plugin = ls_ctl_format("%s/lockstep_status.so", p->dir);
    const char *from = given != NULL ? given : provider;
    enum ls_rc rc = from != NULL ? provide(from, to_provider, err)
                                 : ls_error_set(err, LS_E_NOTFOUND,
                                                "liblockstep.so is not installed. Give --provider");

    p->has_plugin = provide(plugin != NULL ? plugin : LS_PLUGIN_PATH, to_plugin, NULL) == LS_OK;
    return rc;
}

/* The plan for a command in the directory's environment. It points into a. */
static struct ls_child_plan isolate(const struct ls_place *p, const char *const *command,
                                    const char *output, struct ls_argv *a)
{
    const char *libraries = getenv("LD_LIBRARY_PATH");

    ls_argv_add_all(a, (const char *const[]){"env", "-i", "-C", p->dir, "LC_ALL=C", NULL});
    ls_argv_add(a, "PATH=%s/base/bin:" SYSTEM_PATH, p->dir);
    ls_argv_add(a, "HOME=%s", p->dir);
    ls_argv_add(a, "TMPDIR=%s", p->dir);
    ls_argv_add(a, "MYSQL_UNIX_PORT=%s/no.sock", p->dir);
    ls_argv_add(a, LS_CHECKED_BUILDS_TRIAL "=%s",
                p->trial != NULL ? p->trial : LS_CHECKED_BUILDS_TRY_ALL);
    ls_argv_add(a, "LOCKSTEP_SERVER_PATCHES=%s", p->is_unpatched ? "no" : "auto");
    if (libraries != NULL) {
        ls_argv_add(a, "LD_LIBRARY_PATH=%s", libraries);
    }
    ls_argv_add_all(a, command);
    if (!ls_file_exists(output)) { /* AppArmor lets the server write only to its user's files */
        (void)ls_file_replace(output, "", 0, NULL);
    }
    return (struct ls_child_plan){a->items, output, .owner_of = p->as_root ? NULL : p->dir};
}

enum ls_rc ls_place_start_server(const struct ls_place *p, struct ls_temp_server *s,
                                 const char *option_file, const char *option, const char *output,
                                 struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", p->dir, output);
    LS_AUTO_BY(ls_argv_free) struct ls_argv a = {};
    struct ls_child_plan plan = isolate(p, (const char *[]){p->server, NULL}, path, &a);

    return ls_temp_server_start(s, plan, option_file, (const char *[]){option, NULL}, err);
}

void ls_place_kill(int pid)
{
    ls_offspring_kill(pid);
    ls_child_kill(pid);
}

enum ls_rc ls_place_run(const struct ls_place *p, const char *const *command, const char *output,
                        struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", p->dir, output);
    LS_AUTO_BY(ls_argv_free) struct ls_argv a = {};
    struct ls_child_plan plan = isolate(p, command, path, &a);
    struct ls_wait wait = ls_wait_begin(PROGRAM_US, POLL_US);
    int pid = 0;
    bool succeeded = false;

    if (ls_child_start(&plan, &pid, err) != LS_OK) {
        return LS_E_IO;
    }
    while (!ls_child_has_ended(pid, &succeeded)) {
        if (!ls_wait_again(&wait)) {
            ls_place_kill(pid);
            return ls_error_set(err, LS_E_INTERRUPTED, "%s",
                                ls_ctl_interrupted() ? "interrupted" : "it does not end");
        }
    }
    LS_AUTO char *line = succeeded ? NULL : ls_place_complaint(p, output);
    return succeeded ? LS_OK : ls_error_set(err, LS_E_IO, "%.300s", line);
}

char *ls_place_read(const struct ls_place *p, const char *name)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", p->dir, name);
    char *text = NULL;
    size_t size;
    enum ls_rc rc = ls_file_read_small(path, OUTPUT_MAX, &text, &size, NULL);

    return rc == LS_OK ? text : ls_ctl_format("%s", "");
}

/* The first error, or else the last line. The nodes may start without the status plugin. */
char *ls_place_complaint(const struct ls_place *p, const char *name)
{
    LS_AUTO char *text = ls_place_read(p, name);
    char *rest = NULL;
    const char *found = "it has printed nothing";

    for (char *line = strtok_r(text, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        found = line;
        if (strstr(line, "ERROR") != NULL && strstr(line, "lockstep_status") == NULL) {
            break;
        }
    }
    return ls_ctl_format("%s", found);
}

static enum ls_rc read_version(struct ls_place *p, struct ls_error *err)
{
    const char *const command[] = {p->server, "--no-defaults", "--version", NULL};
    const char *output = p->as_root ? "version-root.log" : "version.log";

    LS_TRY(ls_place_run(p, command, output, err));
    LS_AUTO char *text = ls_place_read(p, output);
    p->version = strstr(text, "MariaDB") != NULL ? ls_server_version_in(text) : NULL;
    return p->version != NULL
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL, "its --version is not that of a MariaDB server");
}

/* The user nobody cannot reach a server below /root, for example. */
static enum ls_rc choose_user(struct ls_place *p, struct ls_error *err)
{
    LS_AUTO char *user = ls_folder_owner(p->dir);
    bool is_root = user != NULL && strcmp(user, "root") == 0;
    enum ls_rc rc = ls_folder_give_to(p->dir, is_root ? "nobody" : "root", err);

    rc = rc != LS_OK && is_root ? rc : read_version(p, err);
    if (is_root && (rc == LS_E_IO || rc == LS_E_NOTFOUND)) {
        p->as_root = true;
        rc = ls_folder_give_to(p->dir, "root", err);
        rc = rc != LS_OK ? rc : read_version(p, err);
    }
    return rc == LS_OK ? rc : ls_error_wrap(err, rc, "cannot run %.150s", p->program);
}

/* Without --user, the script changes the owner of nothing in the base directory. */
static enum ls_rc make_template(const struct ls_place *p, struct ls_error *err)
{
    LS_AUTO char *script = find_below(
        p->dir, "base/bin/mariadb-install-db base/scripts/mariadb-install-db", ls_file_is_program);
    LS_AUTO_BY(ls_argv_free) struct ls_argv a = {};

    if (script == NULL) {
        return ls_error_set(err, LS_E_INVAL,
                            "no mariadb-install-db belongs to %.250s. Unpack all packages of that "
                            "server into one directory",
                            p->program);
    }
    ls_argv_add(&a, "MYSQLD_BOOTSTRAP=%s", p->server);
    ls_argv_add_all(&a, (const char *const[]){script, "--no-defaults", "--force", "--skip-test-db",
                                              "--skip-name-resolve", "--innodb-log-file-size=8M",
                                              "--auth-root-authentication-method=normal", NULL});
    ls_argv_add(&a, "--basedir=%s/base", p->dir);
    ls_argv_add(&a, "--datadir=%s/template", p->dir);
    enum ls_rc rc = ls_place_run(p, a.items, "install.log", err);
    return rc == LS_OK ? rc : ls_error_wrap(err, rc, "mariadb-install-db has failed");
}

enum ls_rc ls_place_open(struct ls_place *p, const char *server, const char *provider,
                         struct ls_error *err)
{
    LS_TRY(find_program(p, server, err));
    LS_TRY(make_dir(p, err));
    LS_TRY(link_base(p, err));
    LS_TRY(provide_libraries(p, provider, err));
    LS_TRY(choose_user(p, err));
    return make_template(p, err);
}

void ls_place_close(struct ls_place *p, bool keep)
{
    if (p->dir != NULL && !keep) {
        (void)ls_folder_remove(p->dir, false, NULL);
    }
    free(p->dir);
    free(p->program);
    free(p->server);
    free(p->version);
}
