/* See former_cluster.h. What is to stay is first written to a file that the server reads before the
 * node's own, so an interruption loses no setting. */
#include "plugin/ctl/host/former_cluster.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/tls_places.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/option_effect.h"
#include "plugin/ctl/os/host.h"
#include "plugin/ctl/schema/columns.h"
#include "plugin/records/feed.h"
#include "sst/state/grastate.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/options.h"
#include "wsrep/os/file.h"

#include <string.h>

#define KEPT_NAME "61-lockstep-kept.cnf"
#define KEPT_BYTES_MAX (1 << 20)
#define SETTINGS                                                                                   \
    "wsrep-on wsrep-provider wsrep-provider-options wsrep-cluster-name "                           \
    "wsrep-cluster-address wsrep-node-name wsrep-node-address wsrep-node-incoming-address "        \
    "wsrep-sst-method wsrep-sst-auth wsrep-sst-donor wsrep-sst-receive-address"
#define PROVIDER_OPTIONS                                                                           \
    "base_host base_port gmcast.listen_addr ist.recv_addr ist.recv_bind log.discard node.role"

struct plan {
    char *kept_path;
    struct ls_ctl_buf kept;
    struct ls_option_edits edits;
};

static void free_plan(struct plan *p)
{
    free(p->kept_path);
    ls_ctl_buf_free(&p->kept);
    ls_option_edits_free(&p->edits);
}

bool ls_former_data_is_restored(void)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    struct ls_saved_state *saved = NULL;
    struct ls_saved_state_found found;
    struct ls_error ignored;
    bool is_new = ls_recovery_mark_is_set(datadir, LS_MARK_RESTORED) &&
                  !ls_grastate_sst_interrupted(datadir) &&
                  ls_saved_state_open(datadir, &saved, &found, &ignored) == LS_OK &&
                  found.state.safe_to_bootstrap && found.state.position.seqno == LS_FEED_NEW_SEQNO;

    ls_saved_state_close(saved);
    return is_new;
}

/* The node's own file goes as a whole, so its other settings are kept. */
static void sort_setting(const struct ls_ctl_setting *s, void *ctx)
{
    struct plan *p = ctx;
    bool is_own = ls_file_is_same(s->path, ls_setup_settings_path());

    if (!ls_ctl_is_server_group(s->group) || ls_file_is_same(s->path, p->kept_path)) {
        return;
    }
    if (ls_is_among(s->name, SETTINGS)) {
        if (!is_own) {
            ls_option_edits_set(&p->edits, s, NULL);
        }
    } else if (is_own && strncmp(s->name, "lockstep-", strlen("lockstep-")) != 0 &&
               (s->value == NULL || (strcmp(s->value, "lockstep_status") != 0 &&
                                     strstr(s->value, LS_SETUP_SQL_TLS_DIR) == NULL))) {
        ls_ctl_buf_add(&p->kept, "loose-%s%s", s->name, s->value != NULL ? " = " : "");
        if (s->value != NULL) {
            ls_option_add_value(&p->kept, s->value);
        }
        ls_ctl_buf_add(&p->kept, "\n");
    }
}

static void keep_provider_options(struct plan *p)
{
    LS_AUTO char *all = ls_ctl_server_setting("wsrep-provider-options");
    LS_AUTO char *options = ls_setup_settings_keep_options(all);
    LS_AUTO_BUF struct ls_ctl_buf kept = {};
    struct ls_option_pair pair;

    for (const char *at = options, *from = at; ls_options_next_pair(&at, &pair, NULL) == LS_OK;
         from = at) {
        if (!ls_is_among(pair.name, PROVIDER_OPTIONS)) {
            ls_ctl_buf_bytes(&kept, from, (size_t)(at - from));
        }
    }
    if (kept.size > 0) {
        ls_setup_settings_add(&p->kept, "wsrep_provider_options", kept.text);
    }
}

static enum ls_rc write_kept(const struct plan *p, struct ls_error *err)
{
    LS_AUTO char *before = NULL;
    size_t size;

    if (ls_file_exists(p->kept_path)) {
        LS_TRY(ls_file_read_small(p->kept_path, KEPT_BYTES_MAX, &before, &size, err));
    }
    LS_AUTO char *text = ls_ctl_format(
        "%s\n[mysqld]\n%s",
        before != NULL ? before : "# Settings that lockstepctl has kept from a former cluster.",
        p->kept.text);
    return ls_host_put_file(p->kept_path, 0644, NULL, text, err);
}

static void show(const struct plan *p, const char *own, const char *retired)
{
    ls_ctl_say(LS_CTL_BOLD, "The option files have the settings of a former cluster. First:");
    for (size_t i = 0; i < p->edits.count; i++) {
        const struct ls_option_edit *e = &p->edits.items[i];

        ls_ctl_say(LS_CTL_PLAIN, "  - Comment out %s in %s, line %d", e->name, e->path, e->line);
    }
    if (ls_file_exists(own)) {
        ls_ctl_say(LS_CTL_PLAIN, "  - Rename %s to %s", own, retired);
    }
    if (p->kept.size > 0) {
        ls_ctl_say(LS_CTL_PLAIN, "  - Keep what still applies in %s", p->kept_path);
        ls_setup_show_file(p->kept.text);
    }
}

bool ls_former_retire(const char *command, enum ls_ctl_exit *code)
{
    const char *own = ls_setup_settings_path();
    LS_AUTO char *retired = ls_ctl_format("%s.former", own);
    LS_AUTO_BY(free_plan)
    struct plan p = {.kept_path =
                         ls_ctl_format("%.*s/" KEPT_NAME, (int)(strrchr(own, '/') - own), own),
                     .edits.command = command};
    struct ls_error err;

    if ((*code = ls_setup_effect_check_others(true)) != LS_CTL_OK) {
        return false;
    }
    enum ls_rc rc = ls_ctl_option_files_read(sort_setting, &p, &err);
    if (rc == LS_OK && (p.edits.count > 0 || ls_file_exists(own))) {
        keep_provider_options(&p);
        show(&p, own, retired);
        if ((ls_ctl_common.dry_run || ls_setup_effect_is_node()) &&
            !ls_ctl_confirm(code, "Remove that cluster's settings from this machine?")) {
            return false;
        }
        rc = p.kept.size > 0 ? write_kept(&p, &err) : LS_OK;
        rc = rc != LS_OK ? rc : ls_option_edits_apply(&p.edits, &err);
        rc = rc != LS_OK || !ls_file_exists(own) ? rc : ls_file_rename(own, retired, &err);
    }
    *code = rc != LS_OK ? ls_setup_failed(&err) : LS_CTL_OK;
    return rc == LS_OK;
}
