/* A list of problems. Each is a JSON object:
 *
 *   code    what kind it is; stable
 *   level   "error", "warning" or "note"
 *   node    the node that it is about; absent for the whole cluster
 *   title   a sentence without a full stop, which begins with that node's name
 *   detail  the cause or the fix; may be absent
 *   text    the title without the node's name, and the detail */
#ifndef LS_PROBLEMS_LIST_H
#define LS_PROBLEMS_LIST_H

#include <jansson.h>
#include <stdint.h>

/* An error: a node cannot serve, or data is at risk. A warning: the cluster is degraded. A note:
 * intended or harmless. */
enum ls_problem_level { LS_LEVEL_ERROR, LS_LEVEL_WARNING, LS_LEVEL_NOTE };

enum ls_problem_code {
    LS_PROBLEM_NO_ANSWER,
    LS_PROBLEM_NO_PROVIDER,
    LS_PROBLEM_INCONSISTENT,
    LS_PROBLEM_STARTING,
    LS_PROBLEM_DISCONNECTED,
    LS_PROBLEM_FENCED,
    LS_PROBLEM_NO_QUORUM,
    LS_PROBLEM_SLOW,
    LS_PROBLEM_DONOR,
    LS_PROBLEM_NOT_SYNCED,
    LS_PROBLEM_NOT_READY,
    LS_PROBLEM_TRANSFER,
    LS_PROBLEM_STUCK,
    LS_PROBLEM_STALLED,
    LS_PROBLEM_COMMITS_WAIT,
    LS_PROBLEM_BEHIND,
    LS_PROBLEM_REPLICA_LAG,
    LS_PROBLEM_FLOW_CONTROL,
    LS_PROBLEM_FLOW_CONTROL_RECENT,
    LS_PROBLEM_SPLIT_BRAIN,
    LS_PROBLEM_SPLIT_WRITES,
    LS_PROBLEM_LOG_DISK_FULL,
    LS_PROBLEM_DISK_LOW,
    LS_PROBLEM_DISK_FULL,
    LS_PROBLEM_REJECTS_QUERIES,
    LS_PROBLEM_READ_ONLY,
    LS_PROBLEM_CERTIFICATE,
    LS_PROBLEM_SERVER_INTERNALS,
    LS_PROBLEM_SERVER_WORKAROUND,
    LS_PROBLEM_LONG_DDL,
    LS_PROBLEM_DIFFERENCE,
    LS_PROBLEM_SCRUB,
    LS_PROBLEM_DDL_MISMATCH,
    LS_PROBLEM_DDL_DIFFERENCE,
    LS_PROBLEM_FULLTEXT,
    LS_PROBLEM_BINLOG,
    LS_PROBLEM_UNREACHABLE,
    LS_PROBLEM_MEMBER_NOT_SYNCED,
    LS_PROBLEM_LAGGING,
    LS_PROBLEM_DRAINED,
    LS_PROBLEM_SAME_NAME,
    LS_PROBLEM_MEMBERS_STALE,
    LS_PROBLEM_SINGLE_FAILURE,
    LS_PROBLEM_MISSING,
    LS_PROBLEM_UNUSED_ADDRESS,
    LS_PROBLEM_EXPECTED_UNKNOWN,
    LS_PROBLEM_DISABLED,
    LS_PROBLEM_MAX_LAG,
    LS_PROBLEM_LATE_ANSWER,
    LS_PROBLEM_NO_SQL,
    LS_PROBLEM_NO_PLUGIN,
    LS_PROBLEM_OTHER_CLUSTER,
    LS_PROBLEM_RECOVER,
    LS_PROBLEM_ARCHIVE,
    LS_PROBLEM_BACKUP,
    LS_PROBLEM_BACKUP_TEST,
    LS_PROBLEM_OLD_FORMAT,
    LS_PROBLEM_EVENT,
    LS_PROBLEM_DISCARDED_COMMIT,
    LS_PROBLEM_COMMITS_STALLED,
    LS_PROBLEM_NO_PROXY_CHECK,
    LS_PROBLEM_WRITER_MOVES,
    LS_PROBLEM_REFUSES_CONNECTIONS,
    LS_PROBLEM_SERVER_FEATURES,
    LS_PROBLEM_SERVER_MODE,
    LS_PROBLEM_TRANSPARENT_LIMITED,
    LS_PROBLEM_SST,
    LS_PROBLEM_TOKEN,
    LS_PROBLEM_UNCOMMITTED,
    LS_PROBLEM_ACCOUNTS,
    LS_PROBLEM_CODES
};

/* For the first 64 codes. Any code can be asked for with ls_problems_has(). */
#define LS_PROBLEM_BIT(code) (UINT64_C(1) << (code))

/* {0} is empty. `found` and `faulty` are right even if memory for the list has run out. */
struct ls_problems {
    json_t *list;
    uint64_t found;       /* LS_PROBLEM_BIT() of each of the first 64 codes */
    uint64_t found_later; /* the same for the next 64 */
    bool faulty;          /* there is an error or a warning */
};

/* node is NULL for the whole cluster. Otherwise it is the subject of the text: "is stalled". */
void ls_problems_add(struct ls_problems *p, enum ls_problem_level level, enum ls_problem_code code,
                     const char *node, const char *fmt, ...) __attribute__((format(printf, 5, 6)));
/* Gives the last one its detail, unless that is empty. */
void ls_problems_detail(struct ls_problems *p, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));
bool ls_problems_has(const struct ls_problems *p, enum ls_problem_code code);
/* The array, for json_decref(): errors first and notes last, without repetitions. */
json_t *ls_problems_finish(struct ls_problems *p);

const char *ls_problem_code_name(enum ls_problem_code code);
/* A member of a problem or of a row; "" if it is absent or no string. */
const char *ls_problems_field(const json_t *object, const char *key);
/* For the row of a member or of a missing node. */
bool ls_row_is_replica(const json_t *row);
/* Whether a member's row counts for quorum. */
bool ls_row_votes(const json_t *row);

#endif
