/* One JSON file for each build, in the user's state directory. */
#include "plugin/ctl/host/tested_servers.h"

#include "plugin/ctl/os/host.h"
#include "plugin/records/checked_build.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define FILE_MAX 65536
#define PUBLIC_DIR 0755U
#define PUBLIC_FILE 0644U

/* What root makes, the server's user must reach in spite of the umask. */
static enum ls_rc make_public_dir(const char *dir, struct ls_error *err)
{
    return ls_file_exists(dir) ? LS_OK
           : ls_host_is_root() ? ls_host_make_dir(dir, PUBLIC_DIR, NULL, err)
                               : ls_tree_make_dir(dir, PUBLIC_DIR, err);
}

static const char *checked_builds_parent(void)
{
    const char *other = getenv(LS_CHECKED_BUILDS_VARIABLE);

    return other != NULL && other[0] == '/' ? other : LS_CHECKED_BUILDS_PARENT;
}

/* The name is a hash, because the node's texts may be anything. */
char *ls_tested_server_path(const struct ls_ctl_node *n)
{
    const char *state = getenv("XDG_STATE_HOME"),
               *build = ls_ctl_status(n, "lockstep_server_build");
    const bool has_state = state != NULL && state[0] == '/';
    const char *base = has_state ? state : getenv("HOME");
    LS_AUTO char *key =
        ls_ctl_format("%s\n%s", build[0] != '\0' ? build : ls_ctl_variable(n, "version"),
                      ls_ctl_status(n, "wsrep_provider_version"));

    if (base == NULL || base[0] != '/') {
        return NULL;
    }
    return ls_ctl_format("%s%s/lockstep/tested-servers/%016" PRIx64 ".json", base,
                         has_state ? "" : "/.local/state", ls_hash64_seeded(key, strlen(key), 0));
}

json_t *ls_tested_server_read(const char *path)
{
    LS_AUTO char *text = NULL;
    size_t size;
    json_t *results =
        path != NULL && ls_file_read_small(path, FILE_MAX, &text, &size, NULL) == LS_OK
            ? json_loadb(text, size, 0, NULL)
            : NULL;

    if (json_is_object(results)) {
        return results;
    }
    json_decref(results);
    return json_object();
}

enum ls_rc ls_tested_server_write(const char *path, const json_t *results, struct ls_error *err)
{
    LS_AUTO char *text = json_dumps(results, JSON_INDENT(2));

    if (path == NULL || text == NULL) {
        return ls_error_set(err, LS_E_INVAL, "%s",
                            path == NULL ? "HOME is not set" : "out of memory");
    }
    for (const char *end = strchr(path + 1, '/'); end != NULL; end = strchr(end + 1, '/')) {
        LS_AUTO char *dir = ls_ctl_format("%.*s", (int)(end - path), path);

        if (strcmp(dir, checked_builds_parent()) == 0) {
            LS_TRY(make_public_dir(dir, err));
        }
        LS_TRY(ls_file_exists(dir) ? LS_OK : ls_tree_make_dir(dir, LS_TREE_PRIVATE, err));
    }
    return ls_file_replace(path, text, strlen(text), err);
}

static bool is_build_id(const char *build)
{
    return build[0] != '\0' && build[strspn(build, "0123456789abcdef")] == '\0';
}

static enum ls_rc prepare_record(const char *build, struct ls_error *err)
{
    LS_AUTO char *dir = ls_ctl_format("%s/" LS_CHECKED_BUILDS_NAME, checked_builds_parent());

    if (!is_build_id(build)) {
        return ls_error_set(err, LS_E_INVAL, "it has no build ID");
    }
    LS_TRY(make_public_dir(checked_builds_parent(), err));
    return make_public_dir(dir, err);
}

/* For free(). */
static char *record_path(const char *build, const char *ending)
{
    return ls_ctl_format("%s/" LS_CHECKED_BUILDS_NAME "/%s%s", checked_builds_parent(), build,
                         ending);
}

enum ls_rc ls_checked_build_add(const char *build, struct ls_error *err)
{
    LS_AUTO char *path = record_path(build, "");

    LS_TRY(prepare_record(build, err));
    return ls_file_replace(path, "", 0, err);
}

enum ls_rc ls_checked_build_admit(const char *build, const char *lines, struct ls_error *err)
{
    LS_AUTO char *path = record_path(build, LS_CHECKED_BUILDS_ADMITTED);
    LS_AUTO char *text = ls_ctl_format("%s\n", lines);

    if (lines[0] == '\0') {
        return is_build_id(build) && ls_file_exists(path) ? ls_file_unlink(path, err) : LS_OK;
    }
    LS_TRY(prepare_record(build, err));
    return ls_host_put_file(path, PUBLIC_FILE, NULL, text, err);
}

enum ls_rc ls_checked_build_remove(const char *build, struct ls_error *err)
{
    LS_AUTO char *path = record_path(build, "");

    return is_build_id(build) && ls_file_exists(path) ? ls_file_unlink(path, err) : LS_OK;
}
