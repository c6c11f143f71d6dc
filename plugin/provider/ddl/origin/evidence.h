/* Asks the server what facts.h and step.h of plugin/records need to know about the TOI statement of
 * this thread's connection: once before it is ordered, and once when it has ended. */
#ifndef LS_PROVIDER_DDL_ORIGIN_EVIDENCE_H
#define LS_PROVIDER_DDL_ORIGIN_EVIDENCE_H

#include "plugin/provider/ddl/driver.h"

/* The write-set flags of a statement that waits for its clearance (rule 29). */
#define LS_DDL_FLAGS_HELD (LS_WS_HELD | LS_WS_CONFIRMS | LS_WS_PROMPT)

struct ls_local_toi {
    struct ls_ddl_facts facts;
    const void *statement; /* only to be compared */
    uint32_t flags;        /* for its write-set */
    void *note;            /* for free(); NULL: the server does not expose its command */
    size_t note_size;
    char *shared_text; /* what the other nodes execute, for free(); NULL: the same statement */
    bool is_private;   /* it changes temporary tables only */
    /* The session has an error already, which hides the statement's own. The server drops a
     * one-time event so after its body has failed. */
    bool follows_error;
    struct ls_ddl_run run;
};

void ls_evidence_before(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                        bool may_become_unsafe, struct ls_local_toi *t);
/* error: what the server has passed to the provider. */
struct ls_ddl_ending ls_evidence_after(struct ls_provider *p, const struct ls_local_toi *t,
                                       const wsrep_buf_t *error);

#endif
