/* Collects the data directory's evidence for rule 41; see expect.h. */
#include "plugin/provider/expect.h"

#include "plugin/provider/mariadb/server/durability/recover.h"

#include "sst/state/first_start.h"
#include "wsrep/base/logger.h"

static enum ls_rc mark_chosen(void *ctx, struct ls_error *err)
{
    struct ls_provider *p = ctx;
    struct ls_provider_settings s;

    ls_provider_options_get(p->options, &s);
    return ls_first_start_mark(s.base_dir, LS_FIRST_START_CHOSEN, err);
}

enum ls_rc ls_expect_prepare(struct ls_provider *p, const struct ls_provider_settings *s,
                             struct ls_engine *e, struct ls_error *err)
{
    const struct ls_start_evidence *ev = ls_engine_evidence(e);
    const struct ls_start_plan *plan = ls_engine_plan(e);
    char database[LS_FIRST_START_NAME_SIZE];
    struct ls_forming_disk disk;

    if (s->bootstrap_expect == 0 || ev->bootstrap || !plan->fresh) {
        return LS_OK;
    }
    enum ls_rc rc = ls_first_start_inspect(s->base_dir, p->server.data_dir, &disk, database, err);
    if (rc != LS_OK) {
        return rc;
    }
    disk.used = disk.used || p->server.start_position.seqno >= 0;
    enum ls_forming_kind kind = ls_forming_classify(ev, plan, &disk);
    if (kind == LS_FORMING_STANDALONE) {
        return ls_error_set(err, LS_E_INVAL,
                            "cluster.bootstrap_expect is set, but this node has the database "
                            "'%.64s' and no cluster state. To keep its data, bootstrap it with "
                            "--wsrep-new-cluster. To discard them, empty the data directory",
                            database);
    }
    if (kind == LS_FORMING_USED || ls_recover_storage_is_open()) {
        ls_info("cluster.bootstrap_expect has no effect, and this node only joins an existing "
                "cluster: %s",
                ls_recover_storage_is_open()
                    ? "the server has opened its storage engines already, as it does with "
                      "wsrep_sst_method=mysqldump or skip"
                    : "its data directory has been in a cluster");
        return LS_OK;
    }
    ls_engine_expect(e, s->bootstrap_expect, kind, mark_chosen, p);
    return disk.chosen && disk.system_tables
               ? ls_first_start_mark(s->base_dir, LS_FIRST_START_INSTALLED, err)
               : LS_OK;
}
