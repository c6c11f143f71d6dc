/* Donor choice: a pure function of ordered facts, so that every node names the same donor. */
#ifndef LS_DONOR_DONOR_H
#define LS_DONOR_DONOR_H

#include "gcomm/core/config.h"
#include "sst/donor/request.h"

/* What is known of a member beyond the configuration. It must come from the log's entries alone:
 * each node sees its peers differently. */
struct ls_donor_facts {
    int64_t first_seqno; /* oldest write-set it can send; LS_SEQNO_UNDEFINED: not known */
    uint32_t load;       /* compared only: smaller is idler */
};

struct ls_donor_choice {
    uint32_t index; /* in the configuration's members */
    bool ist;       /* the facts say that it can serve IST */
    char line[600]; /* for the log: the joiner, the donor and why; or why there is none */
};

/* config: member states in force at the request. facts: one per member, or NULL. leader: zero uuid
 * if unknown.
 *
 * Donors are SYNCED members with data, not stateless, other than the joiner. Those named in the
 * request come first, in that order, matched by name or, as with Galera, by prefix (`db1` matches
 * db1.example.com). An empty name (a trailing comma, an empty list) stands for any member. Among
 * those the preference is, in this order: it can serve IST if that is wanted, is in the joiner's
 * site, has its role, is in its segment, is not the leader, has less load, comes first. A donor in
 * another site is not taken while a member of the joiner's site is on its way to SYNCED. A
 * stalled member is taken only if the request leads to no other.
 *
 * LS_E_BUSY: no donor is ready; ask again later. LS_E_NOTFOUND: none of the named nodes is a
 * member, or the joiner is not. */
enum ls_rc ls_donor_choose(const struct ls_config *config, const struct ls_donor_facts *facts,
                           const struct ls_uuid *leader, const struct ls_sst_request *request,
                           struct ls_donor_choice *out);

#endif
