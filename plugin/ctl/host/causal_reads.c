/* See causal_reads.h. Without patches the provider cannot see a statement's tables or a session's
 * locks, so a dump would wait for an applier that waits for the dump. */
#include "plugin/ctl/host/causal_reads.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/option_edits.h"

#include <string.h>

static void find_line(const struct ls_ctl_setting *s, void *line)
{
    if (strcmp(s->path, ls_setup_settings_path()) == 0 && strcmp(s->name, "wsrep-sync-wait") == 0 &&
        s->value != NULL && strcmp(s->value, "1") == 0) {
        *(int *)line = s->line;
    }
}

static char *turn_off(const struct ls_option_line *l, void *line)
{
    return l->number == *(int *)line ? ls_ctl_format("%-32s = 0 # 1 needs Lockstep's patches%s",
                                                     "wsrep_sync_wait", l->ending)
                                     : NULL;
}

enum ls_rc ls_setup_causal_reads_settle(struct ls_ctl_node *n, struct ls_error *err)
{
    const char *path = ls_setup_settings_path();
    int line = 0;

    if (ls_ctl_status_is(n, "lockstep_server_mode", "patched")) {
        return LS_OK;
    }
    enum ls_rc rc = ls_ctl_option_file_read(path, find_line, &line, err);
    if (rc != LS_OK || line == 0) {
        return rc;
    }
    rc = ls_check_query(ls_ctl_exec(n, "SET GLOBAL wsrep_sync_wait = 0"), n, err);
    rc = rc != LS_OK ? rc : ls_option_file_rewrite(path, turn_off, &line, err);
    if (rc == LS_OK) {
        ls_ctl_say(
            LS_CTL_WARN,
            "wsrep_sync_wait stays off, because this server lacks Lockstep's patches. A read "
            "here can miss a commit of another node, unless its session sets "
            "wsrep_sync_wait=1.");
    }
    return rc;
}
