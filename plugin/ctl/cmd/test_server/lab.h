/* Three throwaway nodes, numbered from 1, and the verdict of the check that runs on them. */
#ifndef LS_CTL_CMD_TEST_SERVER_LAB_H
#define LS_CTL_CMD_TEST_SERVER_LAB_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/cmd/test_server/place.h"

#define LS_LAB_NODES 3
constexpr int64_t LS_LAB_POLL_US = 20'000;
/* Only a cluster with this setting has cluster.managed, whose syncs would hide what a crash takes.
 */
#define LS_LAB_FLUSH "innodb-flush-log-at-trx-commit=1\n"
/* NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is declared */
#define LS_LAB_EACH_NODE(i) for (int i = 1; (i) <= LS_LAB_NODES; (i)++)

enum ls_lab_verdict { LS_LAB_HOLDS, LS_LAB_FAILS, LS_LAB_UNTESTED };

struct ls_lab_node {
    struct ls_temp_server process;
    uint16_t group_port, sst_port;
    struct ls_ctl_node *control; /* for status variables */
};

struct ls_lab {
    struct ls_place place;
    int64_t wait_us;      /* for each step */
    const char *settings; /* of the running cluster; NULL: there is none */
    int clusters;         /* started so far */
    bool has_seed;        /* the data directory from which all nodes start */
    struct ls_lab_node nodes[LS_LAB_NODES + 1];
    struct ls_lab_session *sessions;

    enum ls_lab_verdict verdict;
    char why[1024];
};

/* Sets the verdict, unless it is set already. */
void ls_lab_end(struct ls_lab *l, enum ls_lab_verdict verdict, const char *fmt, ...)
    LS_CTL_PRINTF(3, 4);
/* Whether the check goes on. It ends with Ctrl-C, and when a node exits or runs away with memory.
 */
bool ls_lab_goes_on(struct ls_lab *l);

/* For `while (!condition && ls_lab_waits(l, &w))`. When the time is up, it ends the check. */
struct ls_lab_wait {
    enum ls_lab_verdict verdict;
    const char *why;
    int64_t longer; /* 0, or how many times the usual wait */
    int64_t deadline_us;
};
bool ls_lab_waits(struct ls_lab *l, struct ls_lab_wait *w);

/* Replaces the cluster with a new one. settings: further lines for the option file. */
void ls_lab_start_cluster(struct ls_lab *l, const char *settings);
void ls_lab_kill_cluster(struct ls_lab *l);

/* As kill -9. */
void ls_lab_kill(struct ls_lab *l, int node);
/* Empties the data directory of a node that does not run. */
void ls_lab_wipe(struct ls_lab *l, int node);
/* Does not wait. option: NULL, or one more for its command line. */
void ls_lab_launch(struct ls_lab *l, int node, const char *option);
/* Waits until the nodes that run are Synced in one view. Otherwise the check fails for `why`. */
void ls_lab_await_synced(struct ls_lab *l, const char *why);
/* The seqno that the storage engine of a killed node has kept; -1 if it names none. */
int64_t ls_lab_stored_seqno(struct ls_lab *l, int node);

/* The current value, until the next call for this node; "" if the node does not answer. */
const char *ls_lab_status(struct ls_lab *l, int node, const char *name);
int64_t ls_lab_number(struct ls_lab *l, int node, const char *name);
bool ls_lab_has_logged(struct ls_lab *l, int node, const char *phrase);
/* Whether the node's data directory has this file, and that has the text unless it is NULL. */
bool ls_lab_has_file(struct ls_lab *l, int node, const char *name, const char *text);

#endif
