/* A connection to one server, and queries on it. No call blocks for longer than the node's timeout.
 * A node is used by one thread at a time.
 *
 * A session starts with utf8mb4, autocommit=1, wsrep_sync_wait=0 and
 * sql_mode='STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION', and never reconnects by itself. */
#ifndef LS_CTL_CLUSTER_NODE_H
#define LS_CTL_CLUSTER_NODE_H

#include "plugin/ctl/cli/text.h"

#include <mysql.h>

enum ls_ctl_provider { LS_CTL_NO_PROVIDER, LS_CTL_GALERA, LS_CTL_LOCKSTEP };

struct ls_ctl_node {
    char name[256];    /* wsrep_node_name; the address while that is unknown. Not unique */
    char address[512]; /* "host:port", or the path of a socket; "" if the member announces none */
    MYSQL *mysql;      /* NULL: not connected, and error says why */
    /* The last failure, as one line without the node's name, and its number from the server or
     * errmsg.h. A time-out or Ctrl-C is CR_SERVER_LOST, and closes the connection. */
    char error[768];
    unsigned error_number;
    int64_t timeout_us; /* for each query; 0: no limit. Starts as --connect-timeout */

    /* As of the last connect or refresh. */
    enum ls_ctl_provider provider;
    bool has_plugin;   /* lockstep_status is loaded */
    json_t *status;    /* wsrep_% and lockstep_% status variables, names in lower case */
    int64_t asked_ms;  /* the wall clock before that status was asked for */
    json_t *variables; /* all global variables; not refreshed */
    /* Not connected, but status is current: it is from the status socket of a local server. That
     * socket also supplies the lockstep_% variables of a local server without the plugin. */
    bool without_sql;
    struct ls_ctl_lease *lease; /* see lease.h */

    int member_index; /* its place in the first node's list of members; -1 if it has none */
};

/* Not connected yet. address is "host[:port]" or the path of a socket; NULL is the server that the
 * connection options and option files name. For a second connection, pass a node's address. */
struct ls_ctl_node *ls_ctl_node_new(const char *address);
void ls_ctl_node_free(struct ls_ctl_node *n);
/* Connects, again if need be, and reads status and variables. */
bool ls_ctl_connect(struct ls_ctl_node *n);
void ls_ctl_disconnect(struct ls_ctl_node *n);
/* Reads the status again. */
bool ls_ctl_refresh(struct ls_ctl_node *n);
/* Reads it from the status socket of a local node that is not connected. Returns n->without_sql. */
bool ls_ctl_refresh_without_sql(struct ls_ctl_node *n);

/* "" or the fallback if there is no such name. Valid until the next refresh or connect. */
const char *ls_ctl_status(const struct ls_ctl_node *n, const char *name);
int64_t ls_ctl_status_number(const struct ls_ctl_node *n, const char *name, int64_t fallback);
bool ls_ctl_status_is(const struct ls_ctl_node *n, const char *name, const char *value);
/* A status variable that holds JSON, parsed, for json_decref(); NULL if missing or invalid. */
json_t *ls_ctl_status_json(const struct ls_ctl_node *n, const char *name);
const char *ls_ctl_variable(const struct ls_ctl_node *n, const char *name);
/* One option of wsrep_provider_options, for free(); NULL if it is not there. */
char *ls_ctl_provider_option(const struct ls_ctl_node *n, const char *name);
bool ls_ctl_provider_option_is_on(const struct ls_ctl_node *n, const char *name);
/* Sets one, on MariaDB 11 through its wsrep_provider_* variable. */
bool ls_ctl_set_provider_option(struct ls_ctl_node *n, const char *name, const char *value);
/* The same for an action that waits for the cluster, which gets that much more time. */
bool ls_ctl_request(struct ls_ctl_node *n, const char *name, const char *value, int64_t more_us);
/* One of these two has failed because the provider refused, and the server's error log says why. */
bool ls_ctl_provider_refused(const struct ls_ctl_node *n);
/* Its address is a socket. */
bool ls_ctl_is_local(const struct ls_ctl_node *n);
/* That socket is the one in the server's option files, so they describe this node. */
bool ls_ctl_is_configured(const struct ls_ctl_node *n);
/* Its status is current: it is connected, or without_sql. */
bool ls_ctl_has_status(const struct ls_ctl_node *n);
/* In a primary component, and a quorum answers it. */
bool ls_ctl_has_quorum(const struct ls_ctl_node *n);
/* It runs, but has left its cluster, and does not return by itself. */
bool ls_ctl_has_left(const struct ls_ctl_node *n);
/* Connected, in a primary component, Synced and ready. */
bool ls_ctl_is_synced(const struct ls_ctl_node *n);

/* One statement each, formatted as by ls_ctl_buf_sql(). False or NULL: see n->error. */
bool ls_ctl_exec(struct ls_ctl_node *n, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
/* The stored result with its exact bytes, for mysql_free_result(). */
MYSQL_RES *ls_ctl_query(struct ls_ctl_node *n, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
/* An array with an object for each row: column name to ls_ctl_json_text(). For json_decref(). */
json_t *ls_ctl_rows(struct ls_ctl_node *n, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
/* The first column of the first row, for free(). Also NULL, with error_number 0, if there is no row
 * or the value is NULL. */
char *ls_ctl_value(struct ls_ctl_node *n, const char *fmt, ...) LS_CTL_PRINTF(2, 3);

/* The outcome of such a statement, for a caller that returns enum ls_rc. */
static inline enum ls_rc ls_check_query(bool done, const struct ls_ctl_node *n,
                                        struct ls_error *err)
{
    return done ? LS_OK : ls_error_set(err, LS_E_IO, "%.400s", n->error);
}

/* For locals; see cli/scope.h. */
#define LS_AUTO_NODE LS_AUTO_BY(ls_scope_free_node)
#define LS_AUTO_RESULT LS_AUTO_BY(ls_scope_free_result)

static inline void ls_scope_free_node(struct ls_ctl_node **n)
{
    ls_ctl_node_free(*n);
}

static inline void ls_scope_free_result(MYSQL_RES **result)
{
    mysql_free_result(*result);
}

#endif
