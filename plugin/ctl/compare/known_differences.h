/* The known differences of a cluster: the status of the job "differences", which keeps every node
 * from showing the cluster as healthy. The scrub, `verify` and `repair` all update it.
 *
 *   objects  each with "kind", "db", "name", "differs" ("rows" or "definition"), the "nodes" that
 *            are not with a majority, if there is one, the "serial" at which it was last found, and
 *            as "from" the source of a repair that has begun on it and has not finished
 *   more     the serial of the last one that did not fit into that list; absent if all did
 *   count    of the objects, plus one for `more`
 *   serial   counts the updates
 *
 * It has no key values, because every account and the live page can read it. */
#ifndef LS_CTL_COMPARE_KNOWN_DIFFERENCES_H
#define LS_CTL_COMPARE_KNOWN_DIFFERENCES_H

#include "plugin/ctl/compare/peers.h"

/* What a comparison has gone through. */
struct ls_verify_scope {
    int64_t serial; /* when it began. It cannot disprove what was found later */
    bool (*covers)(void *ctx, const json_t *object);
    void *ctx;
    bool everything; /* it has found nothing anywhere, which also disproves `more` */
};

/* Some peer keeps the status of jobs, and shows it. */
bool ls_verify_has_jobs(const struct ls_verify *v);
/* The newest status of a job that a peer has, for json_decref(); an empty object if none has. */
json_t *ls_verify_job(struct ls_verify *v, const char *name);
/* Posts it, and waits briefly until every peer has it. False: see v->error. */
bool ls_verify_job_post(struct ls_verify *v, const char *name, const json_t *data);

int64_t ls_verify_known_serial(struct ls_verify *v);
/* Adds the findings in v->differences that it has not added before. If all nodes of the cluster
 * still take part, removes what the scope covers and v has no finding on. Warns if it cannot. */
void ls_verify_known_update(struct ls_verify *v, const struct ls_verify_scope *scope);

/* Sets "from" of a table that is listed, or with NULL removes it. Warns if it cannot. */
void ls_verify_known_set_source(struct ls_verify *v, const char *db, const char *name,
                                const char *source);
/* That "from", for free(); NULL if there is none. */
char *ls_verify_known_source(struct ls_verify *v, const char *db, const char *name);

/* The entry of a table in that status; NULL if it is not listed. */
json_t *ls_verify_known_table(const json_t *known, const char *db, const char *name);

/* An array of names, each of which is added only once. */
bool ls_verify_has_name(const json_t *names, const char *name);
void ls_verify_add_name(json_t *names, const char *name);
/* Adds the names of the finding's nodes that are not with a majority, if there is one. */
void ls_verify_add_minority(json_t *names, const json_t *finding, const struct ls_verify *v);

/* Servers of different series print definitions and store accounts differently, so such a finding
 * proves nothing. */
bool ls_verify_is_proof(const struct ls_verify *v, const json_t *finding);

#endif
