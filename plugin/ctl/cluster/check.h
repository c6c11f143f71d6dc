/* What a check of `doctor` is, how it reports, and how it reads a node's values. */
#ifndef LS_CTL_CLUSTER_CHECK_H
#define LS_CTL_CLUSTER_CHECK_H

#include "plugin/ctl/cluster/cluster.h"

enum ls_doctor_severity {
    LS_DOCTOR_ERROR,   /* data is or will be lost, or a node is down */
    LS_DOCTOR_WARNING, /* a fault will do harm, or the cluster is measurably slowed */
    LS_DOCTOR_NOTE,    /* worth knowing; it may be intended */
};

struct ls_doctor {
    const struct ls_ctl_cluster
        *cluster;       /* the status of each node has "uptime", "slaves_running" */
    int64_t timeout_us; /* for queries that read all table definitions */
    const char *check;  /* the name of the running check */
    json_t *findings;
    enum ls_ctl_provider target; /* the one that is about to be used; none for `doctor` */
};

/* Exactly one function is set. The first is called for each connected node that has a provider. */
struct ls_doctor_check {
    const char *name; /* NULL ends a table */
    void (*node)(struct ls_doctor *d, const struct ls_ctl_node *n);
    void (*cluster)(struct ls_doctor *d);
};

/* Runs all checks of the table but the ignored ones. */
void ls_doctor_run(struct ls_doctor *d, const struct ls_doctor_check *checks,
                   const struct ls_ctl_list *ignored);

/* Adds a finding and returns it. n is NULL if it concerns the whole cluster. Nodes with the same
 * problem share one finding. */
json_t *ls_doctor_report(struct ls_doctor *d, const struct ls_ctl_node *n,
                         enum ls_doctor_severity severity, const char *fix, const char *problem,
                         ...) LS_CTL_PRINTF(5, 6);
/* With its fix, and its member "sql" if it has one: statements that carry the fix out. */
void ls_doctor_print_finding(const json_t *finding);
const char *ls_doctor_severity_name(enum ls_doctor_severity severity);

/* The node's name, with its address if another node has that name; for free(). */
char *ls_doctor_label(const struct ls_doctor *d, const struct ls_ctl_node *n);
/* Connected, and with a provider. */
bool ls_doctor_examines(const struct ls_ctl_node *n);
/* NULL if no node is Synced. */
struct ls_ctl_node *ls_doctor_first_synced(const struct ls_doctor *d);

/* Each compares without case, and is false if the node lacks the name. */
bool ls_doctor_variable_is(const struct ls_ctl_node *n, const char *name, const char *value);
bool ls_doctor_variable_is_not(const struct ls_ctl_node *n, const char *name, const char *value);
bool ls_doctor_option_is(const struct ls_ctl_node *n, const char *name, const char *value);
/* A boolean provider option is there, and has this value. */
bool ls_doctor_flag_is(const struct ls_ctl_node *n, const char *name, bool value);

/* A member of n->status, n->variables or a row as a number; the fallback if it is none. */
double ls_doctor_number(const json_t *object, const char *name, double fallback);
/* A provider option that is a number or a size, or a period in seconds. */
double ls_doctor_option_number(const struct ls_ctl_node *n, const char *name, double fallback);

/* Whether the write-set log is encrypted, and how to get that. */
bool ls_doctor_encrypts_log(const struct ls_ctl_node *n);
/* Its server has a key management plugin. */
bool ls_doctor_can_encrypt_tables(struct ls_ctl_node *n);
const char *ls_doctor_log_encryption_fix(enum ls_ctl_provider provider);

#endif
