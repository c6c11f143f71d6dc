/* Lets a worker of the event scheduler run a shared event only on the writer, and only once it has
 * committed a claim of that occurrence (rule 68). */
#ifndef LS_PROVIDER_EVENTS_WORKER_H
#define LS_PROVIDER_EVENTS_WORKER_H

struct ls_provider;

/* NULL: the provider ends, and no shared event runs any more. It waits for the workers that use the
 * former one. */
void ls_events_serve(struct ls_provider *p);

#endif
