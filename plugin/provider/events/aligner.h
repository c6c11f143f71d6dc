/* The thread that gives this node's events the status that the cluster's table has for them, shares
 * those that only this node has enabled, and makes a new writer run what is overdue (rule 68). */
#ifndef LS_PROVIDER_EVENTS_ALIGNER_H
#define LS_PROVIDER_EVENTS_ALIGNER_H

#include <stdbool.h>

struct ls_provider;

void ls_aligner_start(struct ls_provider *p);
void ls_aligner_stop(void);

/* Whether cluster.transparent is on, or events may have been shared while it was. */
bool ls_aligner_is_engaged(void);

/* This node has not run an occurrence that may still be unclaimed. */
void ls_aligner_note_missed(void);
/* A statement of this node may have dropped events. */
void ls_aligner_note_dropped(void);

#endif
