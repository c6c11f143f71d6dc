/* A reservation is two locks on every node that answers: one for the name, and one for the name
 * with the address. They are taken in the order of the members, so one of two inviters gets them
 * all. They end with the inviter, and leave nothing behind. */
#include "plugin/ctl/cmd/invite/reserve.h"

#include "gcomm/core/config.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/lease.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/host/machine.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

#define KEEP_MINUTES 10
#define NAME_LOCK "CONCAT('lockstep-join-', MD5('%s'))"
#define JOINER_LOCK "CONCAT('lockstep-join-', MD5('%s %s'))"

struct reservation {
    struct reservation *next;
    char name[LS_SETUP_NAME_SIZE];
    struct ls_ctl_cluster cluster;
    int64_t until_us;
};

static struct reservation *reservations;

/* A joiner that asks again, here or elsewhere, finds both locks with one session. A node that fails
 * to answer objects to nothing. */
static bool is_taken(struct ls_ctl_node *n, const char *name, const char *address)
{
    LS_AUTO char *mine =
        ls_ctl_value(n,
                     "SELECT CASE WHEN GET_LOCK(" NAME_LOCK ", 0) THEN GET_LOCK(" JOINER_LOCK
                     ", 0) ELSE IS_USED_LOCK(" NAME_LOCK ") <=> IS_USED_LOCK(" JOINER_LOCK ") END",
                     name, name, address, name, name, address);

    return mine != NULL && strcmp(mine, "0") == 0;
}

static bool lock_all(struct ls_ctl_cluster *c, const char *name, const char *address)
{
    for (int place = -1; place < (int)LS_MAX_MEMBERS; place++) {
        LS_EACH_NODE (n, c) {
            if (n->member_index == place && ls_ctl_lease(n) && ls_ctl_job_mark(n) &&
                is_taken(n, name, address)) {
                return false;
            }
        }
    }
    return true;
}

static void release(struct reservation *r)
{
    ls_ctl_cluster_close(&r->cluster);
    free(r);
}

enum ls_rc ls_setup_reserve_name(const struct ls_enrol_request *r, struct ls_error *err)
{
    struct reservation *made = ls_alloc(sizeof(*made));

    (void)ls_ctl_cluster_open(&made->cluster);
    if (!lock_all(&made->cluster, r->name, ls_setup_address(&r->address).text)) {
        release(made);
        return ls_error_set(err, LS_E_EXISTS,
                            "a machine at another address is joining as %s. Give another --name, "
                            "or wait %d minutes if that has failed",
                            r->name, KEEP_MINUTES);
    }
    ls_text_copy(made->name, sizeof(made->name), r->name);
    made->until_us = ls_clock_us() + KEEP_MINUTES * INT64_C(60000000);
    made->next = reservations;
    reservations = made;
    return LS_OK;
}

static bool has_joined(const struct reservation *r)
{
    struct ls_ctl_node *n = r->cluster.nodes[0];
    bool current = n->mysql != NULL && ls_ctl_refresh(n), found = false;
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);

    LS_EACH_MEMBER (m, &members) {
        found = found || strcmp(m->name, r->name) == 0;
    }
    return current && found;
}

void ls_setup_reserve_sweep(void)
{
    for (struct reservation **link = &reservations; *link != NULL;) {
        struct reservation *r = *link;

        if (ls_clock_us() > r->until_us || has_joined(r)) {
            *link = r->next;
            release(r);
        } else {
            link = &r->next;
        }
    }
}
