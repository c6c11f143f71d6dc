/* Decides whether a write-set log with unapplied commits may be discarded; see unapplied.h.
 *
 * InnoDB flushes about once a second, so after a crash the last acknowledged commits are only in
 * the logs. The replication engine compares the log with the position that grastate.dat vouches
 * for. Where there is none, the storage engine is asked here: its position is then no place to
 * continue from, but still shows which commits it has. */
#include "plugin/provider/unapplied.h"

#include "plugin/provider/node/node.h"
#include "plugin/provider/start_position.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <stdio.h>

#define ADMITTED_POLL_US 100000

/* What discarding the log would cost. */
struct loss {
    const struct ls_log_tail *tail;
    struct ls_gtid stored; /* the database's position; seqno undefined: unknown */
    bool same;             /* it has the log's cluster state UUID */
    char text[256];
};

static bool is_permitted(const struct ls_provider_settings *s, const struct ls_log_tail *tail)
{
    return ls_uuid_equal(&s->log_discard.uuid, &tail->group) && s->log_discard.seqno == tail->last;
}

static void describe(struct loss *l)
{
    const struct ls_log_tail *tail = l->tail;
    char database[LS_GTID_STR_SIZE + 40] = "the database's position is unknown";

    l->same = l->stored.seqno >= 0 && ls_uuid_equal(&l->stored.uuid, &tail->group);
    if (l->stored.seqno >= 0) {
        snprintf(database, sizeof(database), "the database is at %s:%lld",
                 LS_UUID_STR(&l->stored.uuid), (long long)l->stored.seqno);
    }
    snprintf(l->text, sizeof(l->text),
             "the write-set log has the commits of seqnos %lld to %lld of cluster %s, and %s",
             (long long)(l->same && l->stored.seqno > tail->base ? l->stored.seqno : tail->base) +
                 1,
             (long long)tail->last, LS_UUID_STR(&tail->group), database);
}

/* Fails if the server cannot start anyway, unless the answer is of no consequence. */
static enum ls_rc measure(struct ls_provider *p, const struct ls_provider_settings *s,
                          struct loss *l, struct ls_error *err)
{
    enum ls_rc rc = ls_start_position_stored(p, &l->stored, err);

    describe(l);
    return is_permitted(s, l->tail) ? LS_OK : rc;
}

static bool is_nothing(const struct loss *l)
{
    return l->same && l->stored.seqno >= l->tail->last;
}

static enum ls_rc permit(const struct loss *l)
{
    ls_warn("Discarding commits, as log.discard permits: %s. They are lost on this node. Remove "
            "log.discard from the configuration",
            l->text);
    return LS_OK;
}

static enum ls_rc refuse(const struct loss *l, const char *what, const char *to_keep,
                         struct ls_error *err)
{
    ls_error_log("%s: %s. These commits would be lost. To keep them, %s. To discard them, add "
                 "log.discard=%s:%lld to wsrep_provider_options",
                 what, l->text, to_keep, LS_UUID_STR(&l->tail->group), (long long)l->tail->last);
    return ls_error_set(err, LS_E_INVAL,
                        "commits that only the write-set log has would be lost, see above");
}

enum ls_rc ls_unapplied_check_bootstrap(struct ls_provider *p, const struct ls_provider_settings *s,
                                        const char *log_dir, struct ls_gtid *resume,
                                        struct ls_error *err)
{
    struct loss l = {.tail = &p->data.unapplied};
    enum ls_rc rc = measure(p, s, &l, err);
    char to_keep[400] = "bootstrap a node whose database has them, or that its log continues";

    *resume = (struct ls_gtid){.seqno = LS_SEQNO_UNDEFINED};
    if (rc != LS_OK || is_nothing(&l)) {
        return rc;
    }
    if (is_permitted(s, l.tail)) {
        return permit(&l);
    }
    bool continues = l.same && l.stored.seqno >= l.tail->base;
    /* After a lost vote the database may be inconsistent, and must not continue that cluster. */
    bool doubtful = l.same && l.tail->voted >= l.stored.seqno;
    if (doubtful && l.tail->left && p->data.saved_missing) {
        ls_info(
            "Bootstrapping a new cluster without grastate.dat, although %s. This node left that "
            "cluster after a vote, so its other nodes have them; here they are lost",
            l.text);
        return LS_OK;
    }
    /* Beside the database the log can only be its own. Elsewhere (gcache.dir) it may have outlived
     * a restore, which applying it would undo. A node that left with write-sets unapplied may have
     * become inconsistent without a vote, as on a full disk. */
    if (continues && !doubtful && !l.tail->left && p->data.saved_missing &&
        ls_file_is_same(log_dir, p->server.data_dir)) {
        ls_info("There is no grastate.dat, but %s: applying them, and keeping that cluster state "
                "UUID. To bootstrap a new cluster without them, set log.discard=%s:%lld",
                l.text, LS_UUID_STR(&l.tail->group), (long long)l.tail->last);
        *resume = l.stored;
        return LS_OK;
    }
    if (continues || l.stored.seqno < 0) {
        snprintf(to_keep, sizeof(to_keep),
                 "join that cluster if it is running; otherwise run 'lockstepctl recover "
                 "--keep-commits'%s",
                 continues ? ""
                           : ", with a --start-command that gives the --wsrep_start_position that "
                             "mariadbd --wsrep-recover prints");
    }
    return refuse(&l, "Not bootstrapping the cluster", to_keep, err);
}

/* The delivery thread takes the admission from the stream a moment after it was announced. */
static bool get_admission(struct ls_provider *p, struct ls_gtid *at, struct ls_uuid *epoch)
{
    ls_mutex_lock(&p->lock);
    while (p->cluster.config.count == 0 && !ls_link_has_left(p->link.state)) {
        ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + ADMITTED_POLL_US);
    }
    bool admitted = p->cluster.config.count > 0;
    *at = (struct ls_gtid){p->cluster.group, p->cluster.joined_seqno};
    *epoch = p->cluster.config.epoch_id;
    ls_mutex_unlock(&p->lock);
    return admitted;
}

enum ls_rc ls_unapplied_check_join(struct ls_provider *p, const struct ls_provider_settings *s,
                                   struct ls_error *err)
{
    struct loss l = {.tail = &p->data.unapplied, .stored = p->server.start_position};
    struct ls_gtid cluster;
    struct ls_uuid epoch;
    char what[160];

    if (!get_admission(p, &cluster, &epoch)) {
        return ls_error_set(err, LS_E_CLOSED, "this node left the cluster while it was joining");
    }
    bool same_cluster = ls_uuid_equal(&cluster.uuid, &l.tail->group);
    if (same_cluster && ls_uuid_equal(&epoch, &l.tail->epoch_id)) {
        return LS_OK; /* within an epoch the cluster has everything that was committed */
    }
    /* An operator or a cluster manager has chosen the node that this cluster continues from, and
     * the other nodes must follow it unattended. */
    if (same_cluster && (cluster.seqno > l.tail->last || !p->data.saved_missing)) {
        if (p->data.saved_missing) {
            (void)measure(p, s, &l, NULL); /* an SST follows in any case */
        } else {
            describe(&l);
        }
        if (!is_nothing(&l)) {
            ls_logger_write(l.same || cluster.seqno <= l.tail->last ? LS_LOGGER_WARN
                                                                    : LS_LOGGER_INFO,
                            "The cluster was bootstrapped without this node, where %s. Those that "
                            "the bootstrap node did not have are lost",
                            l.text);
        }
        return LS_OK;
    }
    enum ls_rc rc = measure(p, s, &l, err);
    if (rc != LS_OK || is_nothing(&l)) {
        return rc;
    }
    if (is_permitted(s, l.tail)) {
        return permit(&l);
    }
    if (l.stored.seqno >= 0 && !l.same) {
        ls_warn("Discarding the log of another database: %s. They are lost unless a node of that "
                "cluster has them",
                l.text);
        return LS_OK;
    }
    snprintf(what, sizeof(what), "Not joining the cluster, which is at %s:%lld",
             LS_UUID_STR(&cluster.uuid), (long long)cluster.seqno);
    return refuse(&l, what, "stop that cluster and bootstrap this node", err);
}
