/* Describes membership changes for the timeline. The error log has them in Galera's words. */
#include "plugin/provider/delivery/member_events.h"

#include "plugin/provider/node/node.h"

#include "gcomm/core/expected.h"

#include <stdio.h>
#include <string.h>

static void add_change(char *text, size_t size, const struct ls_member *m, const char *change)
{
    size_t used = strlen(text);

    snprintf(text + used, size - used, "; %s %s", m->name, change);
}

static const char *departure(const struct ls_config *view, const struct ls_member *m)
{
    const struct ls_missing *missing = ls_expected_find(view, &m->id);

    switch (missing != NULL ? missing->absence : LS_ABSENCE_NONE) {
    case LS_ABSENCE_STOPPED:
        return "left cleanly";
    case LS_ABSENCE_FAILED:
        return "crashed or became unreachable";
    case LS_ABSENCE_EVICTED:
        return "was evicted";
    case LS_ABSENCE_OUTAGE:
        return "has not returned";
    case LS_ABSENCE_INCONSISTENT:
        return "left as inconsistent";
    default:
        return "left";
    }
}

void ls_member_events_view(struct ls_provider *p, const struct ls_config *view, uint64_t index)
{
    const struct ls_config *before = &p->cluster.config;
    char changes[2 * LS_TIMELINE_TEXT_SIZE] = "";

    for (uint32_t i = 0; i < before->count; i++) {
        if (ls_config_find(view, &before->members[i].id) == NULL) {
            add_change(changes, sizeof(changes), &before->members[i],
                       departure(view, &before->members[i]));
        }
    }
    enum ls_timeline_level level = changes[0] != '\0' ? LS_TIMELINE_WARNING : LS_TIMELINE_INFO;
    for (uint32_t i = 0; i < view->count; i++) {
        if (view->members[i].joined_index == index) {
            add_change(changes, sizeof(changes), &view->members[i], "joined");
        }
    }
    ls_timeline_add(&p->timeline, "view", level, "The cluster has %u member%s%s", view->count,
                    view->count == 1 ? "" : "s", changes);
}

void ls_member_events_roles(struct ls_provider *p, const struct ls_config *next)
{
    for (uint32_t i = 0; i < next->count; i++) {
        const struct ls_member *m = &next->members[i];
        const struct ls_member *before = ls_config_find(&p->cluster.config, &m->id);

        if (before != NULL && before->replica != m->replica) {
            ls_timeline_add(&p->timeline, "state", LS_TIMELINE_INFO, "%s is a %s", m->name,
                            m->replica ? "replica" : "voter");
        }
    }
}

static void add_transfer(struct ls_provider *p, const struct ls_member *donor,
                         const struct ls_member_state *s, const struct ls_transfer *t)
{
    const struct ls_member *joiner = ls_config_find(&p->cluster.config, &t->joiner);
    bool begins = s->state == LS_NODE_DONOR && !t->begun;
    bool failed = !begins && s->seqno < 0;

    if (begins || s->state == LS_NODE_JOINED) {
        ls_timeline_add(&p->timeline, "transfer", failed ? LS_TIMELINE_WARNING : LS_TIMELINE_INFO,
                        "SST from %s to %s %s", donor->name,
                        joiner != NULL ? joiner->name : "a node that has left",
                        begins   ? "has begun"
                        : failed ? "has failed"
                                 : "is complete");
    }
}

void ls_member_events_state(struct ls_provider *p, const struct ls_member *m,
                            const struct ls_member_state *s, const struct ls_transfer *t)
{
    if (t != NULL && !s->desynced) {
        add_transfer(p, m, s, t);
    }
    if (s->state != m->state) {
        ls_timeline_add(&p->timeline, "state", LS_TIMELINE_INFO, "%s is %s", m->name,
                        s->state == LS_NODE_DONOR && s->desynced
                            ? "desynced, or has left flow control"
                            : ls_node_state_text(s->state));
    }
}
