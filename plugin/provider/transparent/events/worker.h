/* Lets a worker of the event scheduler run a shared event only on the writer, and only once it has
 * committed a claim of that occurrence. See rule 68 (scheduled events); rule.h defines the
 * words. */
#ifndef LS_PROVIDER_TRANSPARENT_EVENTS_WORKER_H
#define LS_PROVIDER_TRANSPARENT_EVENTS_WORKER_H

struct ls_provider;

/* Has the scheduler's workers ask this provider from now on. With NULL, no shared event runs any
 * more, and the call waits for the workers that still use the former provider. */
void ls_events_serve(struct ls_provider *p);

#endif
