/* Reconciles grastate.dat, --wsrep_start_position and the storage engine at start. */
#include "plugin/provider/start_position.h"

#include "plugin/provider/mariadb/recover.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"

/* Where this node starts from, and when that is not what its files say, why and what comes of it.
 * A bare start is told of without a warning: the server's suites do it, and count warnings. */
static void tell_position(const struct ls_saved_state_found *found, const struct ls_gtid *given,
                          const struct ls_gtid *position, bool half)
{
    const struct ls_gtid *file = &found->state.position;
    bool asked = given->seqno >= 0 && !ls_uuid_is_zero(&given->uuid);

    ls_info("Start position: %s:%lld%s", LS_UUID_STR(&position->uuid), (long long)position->seqno,
            found->missing ? " (there is no grastate.dat)" : "");
    if (ls_uuid_is_zero(&file->uuid)) {
        return;
    }
    if (asked && !ls_uuid_equal(&given->uuid, &file->uuid)) {
        ls_warn("grastate.dat is of the history %s, but the database of %s: one of them is another "
                "cluster's. Neither position is believed, the data come from another member",
                LS_UUID_STR(&file->uuid), LS_UUID_STR(&given->uuid));
    } else if (asked && file->seqno >= 0 && given->seqno != file->seqno) {
        ls_info("grastate.dat has the position %lld, the database stands at %lld: what counts is "
                "the database",
                (long long)file->seqno, (long long)given->seqno);
    } else if (!asked && file->seqno < 0 && half) {
        ls_info("A state transfer into the data directory was broken off: this node will take "
                "another full copy of the data from another member (SST)");
    } else if (!asked && file->seqno < 0) {
        ls_info("This node did not end cleanly, and the server was started without "
                "--wsrep_start_position, so its position is not known: it will take a full copy of "
                "the data from another member (SST). To spare that, start it with the position "
                "that mariadbd --wsrep-recover prints");
    }
}

static void begin_half(struct ls_provider *p, const struct ls_grastate *found,
                       const struct ls_gtid *at)
{
    struct ls_grastate s = {.position = {at->uuid, LS_SEQNO_UNDEFINED},
                            .safe_to_bootstrap = found->safe_to_bootstrap};
    const struct ls_gtid *ddl = &found->ddl;

    ls_warn(
        "This node died in the middle of a statement that runs on all nodes (DDL, seqno %lld; the "
        "database stands at %lld): it takes the data of a member that has the statement whole. If "
        "all died in it, one of them runs it again and the others copy its data",
        (long long)ddl->seqno, (long long)at->seqno);
    p->data.ddl_seqno = ddl->seqno;
    atomic_store(&p->data.ddl_interrupted, true);
    ls_saved_state_mark_ddl(p->data.saved, ddl, NULL);
    ls_saved_state_set(p->data.saved, &s, NULL);
}

enum ls_rc ls_start_position_open(struct ls_provider *p, const struct ls_provider_settings *s,
                                  struct ls_gtid *position, struct ls_error *err)
{
    struct ls_saved_state_found found;
    enum ls_rc rc = ls_saved_state_open(s->base_dir, &p->data.saved, &found, err);
    bool half;

    if (rc != LS_OK) {
        return rc;
    }
    half = ls_grastate_sst_interrupted(p->server.data_dir);
    if (half) {
        found.state.unnamed = false; /* the storage engine's word is for half of the data then */
    }
    p->data.saved_missing = p->data.provisioned = found.missing;
    p->data.ended_clean = found.state.position.seqno >= 0;
    if (p->server.start_position.seqno < 0 && found.state.position.seqno < 0 && !half &&
        (found.state.unnamed || !ls_uuid_is_zero(ls_uuid_is_zero(&found.state.position.uuid)
                                                     ? &found.state.ddl.uuid
                                                     : &found.state.position.uuid))) {
        (void)ls_recover_position(p->server.data_dir, &p->server.start_position);
    }
    *position = ls_grastate_start_position(&found.state, &p->server.start_position);
    p->data.history = ls_grastate_history(&found.state, &p->server.start_position);
    if (ls_grastate_is_half(&found.state, &p->server.start_position)) {
        *position = p->server.start_position;
        begin_half(p, &found.state, position);
    } else if (position->seqno >= 0 && ls_uuid_is_zero(&found.state.position.uuid)) {
        /* the statement was through when the process died */
        struct ls_grastate now = {.position = {position->uuid, LS_SEQNO_UNDEFINED},
                                  .safe_to_bootstrap = found.state.safe_to_bootstrap};
        ls_saved_state_set(p->data.saved, &now, NULL);
    }
    tell_position(&found, &p->server.start_position, position, half);
    return LS_OK;
}
