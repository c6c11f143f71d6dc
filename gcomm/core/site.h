/* Moves the votes to another site: by a switchover (rule 49) or a takeover (rule 50). */
#ifndef LS_CORE_SITE_H
#define LS_CORE_SITE_H

#include "gcomm/core/internal.h"

/* Asks for a switchover to the site of this member. It lapses unless it can be proposed soon.
 * A zero id withdraws the request. */
void core_site_request_switch(struct ls_core *c, const struct ls_uuid *member);
/* Before a READ_REQ is answered. */
void core_site_on_round(struct ls_core *c, const struct ls_msg *m);
/* Takes a READ_RESP. False: it belongs to no switchover. */
bool core_site_on_answer(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_site_tick(struct ls_core *c);
/* See ls_core_status. */
const char *core_site_switching_to(const struct ls_core *c);
/* Leader: fills `next`, a copy of the latest configuration. False: no switchover is due. */
bool core_site_switch(struct ls_core *c, struct ls_config *next);

/* An operator's request to force a primary component; with take_over, in place of another site. */
void core_site_force(struct ls_core *c, bool take_over);
/* The same before a bootstrap. False: this node has left instead. */
bool core_site_may_bootstrap(struct ls_core *c, const struct ls_uuid *group, bool take_over);
/* Whether the forced campaign or the bootstrap in progress is a takeover. */
bool core_site_takes_over(const struct ls_core *c);
/* Completes the first configuration of an epoch, which follows this seqno. */
void core_site_begin_epoch(struct ls_core *c, struct ls_config *first, int64_t seqno);
void core_site_end_step(struct ls_core *c);

/* Whether this node knows of a takeover that its log lacks. */
bool core_site_is_superseded(const struct ls_core *c);
/* After the peer's EPOCH message. */
void core_site_on_epoch(struct ls_core *c, const struct peer *p);
/* LS_EV_DECLINED. */
void core_site_on_declined(struct ls_core *c, const struct ls_uuid *leader);
/* LS_RECONFIG_SITE and LS_RECONFIG_SUPERSEDED. */
void core_site_on_change(struct ls_core *c, const struct peer *p, const struct ls_msg *m);
/* Whether the peer's log lacks a takeover that this node knows of. */
bool core_site_is_outdated(const struct ls_core *c, const struct peer *p);
int64_t core_site_database_seqno(const struct ls_core *c);
/* Whether this WELCOME is from a takeover that has left out some of the database. The log cannot
 * show that where an SST or a power cut has put the database ahead of it. */
bool core_site_has_left_out_data(const struct ls_core *c, const struct ls_msg *welcome);
/* Whether a takeover lies between the two nodes, so that this message must have no effect. */
bool core_site_ignores(const struct ls_core *c, const struct peer *p, const struct ls_msg *m);

#endif
