/* See aside.h. The rename of the identity file is the commit point in both directions: while
 * there is a held identity, the segments under their usual names are the new log's. Its rename
 * to DROPPED commits the deletion. */
#include "gcomm/log/aside.h"

#include "gcomm/log/log.h"
#include "gcomm/log/log_internal.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

/* Held files have the same names in all releases, so that each can put them back. */
#define HELD LS_LOG_HELD_SUFFIX
#define IDENTITY LS_IDENTITY_STEM
#define DROPPED LS_IDENTITY_OLD_NAME ".dropped"

enum action { PUT, RESTORE, REMOVE };

/* stem: the name without its ending. */
static enum ls_rc act(const char *dir, const char *stem, enum action action, struct ls_error *err)
{
    char usual[PATH_MAX], held[PATH_MAX];
    enum ls_rc rc;

    snprintf(usual, sizeof(usual), "%s/%s" LS_LOG_SUFFIX, dir, stem);
    snprintf(held, sizeof(held), "%s/%s" HELD, dir, stem);
    if (action == REMOVE) {
        return ls_file_unlink(held, err);
    }
    if (action == RESTORE) {
        return ls_file_rename(held, usual, err);
    }
    rc = ls_file_rename(usual, held, err);
    if (rc == LS_OK) {
        ls_names_unlink(usual);
    }
    return rc;
}

static enum ls_rc act_on_identity(const char *dir, enum action action, struct ls_error *err)
{
    enum ls_rc rc = act(dir, IDENTITY, action, err);

    return rc == LS_OK ? ls_file_sync_dir(dir, err) : rc;
}

static enum ls_rc act_on_segments(const char *dir, enum action action, struct ls_error *err)
{
    const char *suffix = action == PUT ? LS_LOG_SUFFIX : HELD;
    struct ls_file_list list;
    enum ls_rc rc = ls_file_list_dir(dir, LS_LOG_PREFIX, suffix, &list, err);

    if (rc != LS_OK) {
        return rc;
    }
    for (size_t i = 0; i < list.count && rc == LS_OK; i++) {
        char *name = list.names[i];

        if (ls_names_is_segment(name, suffix, NULL)) {
            name[strlen(name) - strlen(suffix)] = '\0';
            rc = act(dir, name, action, err);
        }
    }
    if (rc == LS_OK && list.count > 0) {
        rc = ls_file_sync_dir(dir, err);
    }
    ls_file_list_free(&list);
    return rc;
}

enum ls_rc ls_aside_put(const char *dir, struct ls_error *err)
{
    enum ls_rc rc = act_on_segments(dir, PUT, err);

    return rc == LS_OK ? act_on_identity(dir, PUT, err) : rc;
}

bool ls_aside_exists(const char *dir)
{
    char path[PATH_MAX];

    snprintf(path, sizeof(path), "%s/" IDENTITY HELD, dir);
    return ls_file_exists(path);
}

/* Completes a deletion that was committed. */
static enum ls_rc remove_dropped(const char *dir, struct ls_error *err)
{
    char dropped[PATH_MAX];

    snprintf(dropped, sizeof(dropped), "%s/" DROPPED, dir);
    if (!ls_file_exists(dropped)) {
        return LS_OK;
    }
    enum ls_rc rc = act_on_segments(dir, REMOVE, err);
    if (rc == LS_OK) {
        rc = ls_file_unlink(dropped, err);
    }
    return rc == LS_OK ? ls_file_sync_dir(dir, err) : rc;
}

enum ls_rc ls_aside_restore(const char *dir, struct ls_error *err)
{
    enum ls_rc rc = remove_dropped(dir, err);

    if (rc == LS_OK && ls_aside_exists(dir)) {
        rc = ls_log_remove_all(dir, err);
        if (rc == LS_OK) {
            rc = act_on_identity(dir, RESTORE, err);
        }
    }
    return rc == LS_OK ? act_on_segments(dir, RESTORE, err) : rc;
}

enum ls_rc ls_aside_remove(const char *dir, struct ls_error *err)
{
    char held[PATH_MAX], dropped[PATH_MAX];

    snprintf(held, sizeof(held), "%s/" IDENTITY HELD, dir);
    snprintf(dropped, sizeof(dropped), "%s/" DROPPED, dir);
    enum ls_rc rc = ls_file_rename(held, dropped, err);
    if (rc == LS_OK) {
        rc = ls_file_sync_dir(dir, err);
    }
    return rc == LS_OK ? remove_dropped(dir, err) : rc;
}
