/* The aligner is the thread that gives this node's events the status that the cluster's table has
 * for them. It also shares those that only this node has enabled, and makes a new writer run what
 * is overdue. See rule 68 (scheduled events); rule.h defines the words. */
#ifndef LS_PROVIDER_TRANSPARENT_EVENTS_ALIGNER_H
#define LS_PROVIDER_TRANSPARENT_EVENTS_ALIGNER_H

struct ls_provider;

/* Starts the thread, unless the server lacks the hook in its event workers. */
void ls_aligner_start(struct ls_provider *p);
/* Ends the thread, if it runs, and waits for it. */
void ls_aligner_stop(void);

/* Whether cluster.transparent is on, or events may have been shared while it was. */
bool ls_aligner_is_engaged(void);

/* Notes that this node has skipped an occurrence that may still be unclaimed, so that it runs the
 * occurrence if it is or becomes the writer. */
void ls_aligner_note_missed(void);
/* Has the thread delete the rows of events that are gone. Call it after a local statement that may
 * have dropped events. */
void ls_aligner_note_dropped(void);

#endif
