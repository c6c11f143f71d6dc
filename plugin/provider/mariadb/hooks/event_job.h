/* Lets the provider decide whether the event scheduler's worker runs its event. The *gate* is the
 * provider's three callbacks for that; transparent/events/rule.h defines *claim*. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_EVENT_JOB_H
#define LS_PROVIDER_MARIADB_HOOKS_EVENT_JOB_H

/* Installs the hook, for hooks.c. Returns false if this server lacks something. */
bool ls_hook_event_job(void);
/* Whether the hook is installed. */
bool ls_event_job_is_hooked(void);

enum [[nodiscard]] ls_job_verdict {
    LS_JOB_SKIP,  /* without a word in the error log */
    LS_JOB_RUN,   /* as without the hook */
    LS_JOB_CLAIM, /* if claim() succeeds */
};

/* The worker's thread calls these in this order. An event that does not run is not dropped
 * either. */
struct ls_job_gate {
    /* Whether the provider decides at all. If not, the event runs, and the other two are not
     * called. It must not wait. */
    bool (*is_engaged)(void);
    /* Decides about the event with these names in UTF-8. The worker holds no table lock, and cannot
     * execute statements yet. */
    enum ls_job_verdict (*admit)(const char *db, const char *name);
    /* Claims the occurrence. The worker can now execute statements, and they are replicated. If
     * this returns false, the event does not run and the server logs an error. */
    bool (*claim)(void);
};

/* Has each worker ask this gate from now on. The gate must be static. */
void ls_event_job_intercept(const struct ls_job_gate *gate);

#endif
