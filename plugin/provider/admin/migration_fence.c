/* Stores the fence of a migration, so that a restart does not end it. */
#include "plugin/provider/admin/migration_fence.h"

#include "sst/state/fence.h"
#include "wsrep/base/logger.h"

#include <string.h>

static enum ls_rc put_up(const char *dir, const char *value, struct ls_error *err)
{
    struct ls_fence old, next;

    if (!ls_fence_parse_request(value, &next)) {
        return ls_error_set(err, LS_E_INVAL,
                            "option " LS_FENCE_OPTION ": the value is invalid. Use 'lockstepctl "
                            "migrate fence' and 'lockstepctl migrate unfence'");
    }
    if (ls_fence_read(dir, &old, NULL) != LS_E_NOTFOUND) {
        next = ls_fence_renew(&old, &next);
    }
    LS_TRY(ls_fence_write(dir, &next, err));
    if (next.position.seqno < 0) {
        ls_info("%s has begun a migration to Galera. This node will not start with Lockstep until "
                "the migration is cancelled",
                next.owner);
    }
    return LS_OK;
}

/* Calling off one fence says nothing about the nodes that only an earlier one covered. */
static enum ls_rc call_off(const char *dir, struct ls_error *err)
{
    struct ls_fence f;

    if (ls_fence_read(dir, &f, NULL) == LS_E_NOTFOUND) {
        return LS_OK;
    }
    f.lifted = true;
    LS_TRY(f.passed ? ls_fence_write(dir, &f, err) : ls_fence_remove(dir, err));
    ls_info("The migration to Galera is cancelled. This node can start with Lockstep again");
    return LS_OK;
}

/* An isolated node gets no further seqno unless an option reconnects it or makes it primary. */
static enum ls_rc forget_flush(const char *dir, struct ls_error *err)
{
    struct ls_fence f;

    if (ls_fence_read(dir, &f, NULL) != LS_OK || !f.flushed) {
        return LS_OK;
    }
    f.flushed = false;
    return ls_fence_write(dir, &f, err);
}

enum ls_rc ls_migration_fence_follow_option(const char *dir, const char *name, const char *value,
                                            struct ls_error *err)
{
    if (strcmp(name, LS_FENCE_OPTION) != 0) {
        return forget_flush(dir, err);
    }
    return strcmp(value, LS_FENCE_OFF) == 0 ? call_off(dir, err) : put_up(dir, value, err);
}

enum ls_rc ls_migration_fence_check_connect(const char *dir, struct ls_error *err)
{
    struct ls_fence f;
    struct ls_error unread = {};
    enum ls_rc rc = ls_fence_read(dir, &f, &unread);

    if (rc == LS_E_NOTFOUND || f.lifted) {
        return LS_OK;
    }
    return ls_error_set(
        err, LS_E_INVAL,
        "This node is in the middle of a migration (%s%.120s), and other nodes may run Galera "
        "already. To go on, run 'lockstepctl migrate switch --to galera'. Only if no node has been "
        "started with Galera, cancel the migration with 'lockstepctl migrate switch --to lockstep'",
        rc == LS_OK ? "by " : "", rc == LS_OK ? f.owner : unread.text);
}
