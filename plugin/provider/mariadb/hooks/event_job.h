/* Lets the provider decide whether the event scheduler's worker runs its event. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_EVENT_JOB_H
#define LS_PROVIDER_MARIADB_HOOKS_EVENT_JOB_H

#include <stdbool.h>

/* For hooks.c. */
bool ls_hook_event_job(void);
bool ls_event_job_is_hooked(void);

enum ls_job_verdict {
    LS_JOB_SKIP,  /* without a word in the error log */
    LS_JOB_RUN,   /* as without the hook */
    LS_JOB_CLAIM, /* if claim() succeeds */
};

/* The worker's thread calls these in turn. An event that does not run is not dropped either. */
struct ls_job_gate {
    /* It must not wait. False: the event runs, and the other two are not called. */
    bool (*is_engaged)(void);
    /* The worker holds no table lock, and cannot execute statements yet. The names are UTF-8. */
    enum ls_job_verdict (*admit)(const char *db, const char *name);
    /* Now it can, and they are replicated. The server logs an error if this returns false. */
    bool (*claim)(void);
};

/* From now on. The gate must be static. */
void ls_event_job_intercept(const struct ls_job_gate *gate);

#endif
