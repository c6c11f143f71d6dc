/* Reads a data directory for rule 41; see first_start.h. */
#include "sst/state/first_start.h"

#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t MARK_MAX_BYTES = 4096;

static const char *const stages[] = {
    [LS_FIRST_START_CHOSEN] = "This node is to bootstrap a cluster, and needs system tables.\n",
    [LS_FIRST_START_INSTALLED] = "This node is to bootstrap a cluster, and has system tables.\n",
};

static enum ls_rc join_path(char path[PATH_MAX], const char *dir, const char *name,
                            struct ls_error *err)
{
    int n = snprintf(path, PATH_MAX, "%s/%s", dir, name);

    return n > 0 && n < PATH_MAX
               ? LS_OK
               : ls_error_set(err, LS_E_TOOBIG, "the path of %s in %s is too long", name, dir);
}

enum ls_rc ls_first_start_mark(const char *dir, enum ls_first_start_stage stage,
                               struct ls_error *err)
{
    char path[PATH_MAX];
    enum ls_rc rc = join_path(path, dir, LS_FIRST_START_FILE, err);

    return rc == LS_OK ? ls_file_replace(path, stages[stage], strlen(stages[stage]), err) : rc;
}

static enum ls_rc read_mark(const char *dir, bool *chosen, struct ls_error *err)
{
    char path[PATH_MAX];
    char *text = NULL;
    size_t size;
    enum ls_rc rc = join_path(path, dir, LS_FIRST_START_FILE, err);

    if (rc == LS_OK) {
        rc = ls_file_read_small(path, MARK_MAX_BYTES, &text, &size, err);
    }
    if (rc == LS_OK) {
        *chosen = strcmp(text, stages[LS_FIRST_START_CHOSEN]) == 0 ||
                  strcmp(text, stages[LS_FIRST_START_INSTALLED]) == 0;
        free(text);
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

/* The server creates mysql.wsrep_cluster when it first runs in a cluster. mariadb-install-db may
 * leave a database `test` without tables. */
static enum ls_rc inspect_schema(const char *path, const char *schema, struct ls_forming_disk *out,
                                 struct ls_error *err)
{
    struct ls_file_list files;
    bool system = strcmp(schema, "mysql") == 0;
    enum ls_rc rc = ls_file_list_dir(path, "", "", &files, err);

    if (rc != LS_OK) {
        return rc;
    }
    for (size_t i = 0; i < files.count; i++) {
        const char *name = files.names[i];

        if (system) {
            out->system_tables = out->system_tables || strcmp(name, "global_priv.frm") == 0;
            out->used = out->used || strcmp(name, "wsrep_cluster.frm") == 0;
        } else if (name[0] != '.' && strcmp(name, "db.opt") != 0) {
            out->databases = true;
        }
    }
    ls_file_list_free(&files);
    return LS_OK;
}

/* The server encodes '.', '#' and '+' in the name of a database's directory. */
static enum ls_rc inspect_entry(const char *data_dir, const char *name, struct ls_forming_disk *out,
                                struct ls_error *err)
{
    char path[PATH_MAX];
    bool is_dir = false;

    out->used = out->used || strcmp(name, ".sst") == 0;
    if (name[0] == '.' || name[0] == '#' || strcmp(name, "lost+found") == 0 ||
        strcmp(name, "sys") == 0 || strcmp(name, "performance_schema") == 0) {
        return LS_OK;
    }
    enum ls_rc rc = join_path(path, data_dir, name, err);
    if (rc == LS_OK) {
        rc = ls_file_is_dir(path, &is_dir, err);
    }
    if (rc != LS_OK || !is_dir) {
        return rc;
    }
    if (strcmp(name, "mysql") == 0 || strcmp(name, "test") == 0) {
        return inspect_schema(path, name, out, err);
    }
    out->databases = true;
    return LS_OK;
}

enum ls_rc ls_first_start_inspect(const char *dir, const char *data_dir,
                                  struct ls_forming_disk *out,
                                  char database[LS_FIRST_START_NAME_SIZE], struct ls_error *err)
{
    struct ls_file_list entries;

    *out = (struct ls_forming_disk){};
    enum ls_rc rc = ls_file_list_dir(data_dir, "", "", &entries, err);
    if (rc != LS_OK) {
        return rc;
    }
    for (size_t i = 0; rc == LS_OK && i < entries.count; i++) {
        if (!out->databases) {
            (void)snprintf(database, LS_FIRST_START_NAME_SIZE, "%s", entries.names[i]);
        }
        rc = inspect_entry(data_dir, entries.names[i], out, err);
    }
    ls_file_list_free(&entries);
    return rc == LS_OK ? read_mark(dir, &out->chosen, err) : rc;
}
