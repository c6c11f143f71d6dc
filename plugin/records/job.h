/* How lockstepctl posts the status of a job to a node: it sets this provider option. */
#ifndef LS_RECORDS_JOB_H
#define LS_RECORDS_JOB_H

/* Its value is NAME,VERSION,HEX: the version that this replaces (0: none; -1: any), and the JSON
 * object in hexadecimal. Without an object, the status is removed. */
#define LS_JOB_OPTION "job.status"
#define LS_JOB_DATA_MAX 1700

/* The job with what the services of all nodes have tried (plugin/problems/jobs.h). */
#define LS_JOB_TRIALS "trials"
/* A service that cannot log in must still be able to say so. So root and the server's user may send
 * that value, for this job alone and with a newline, to the socket whose path is the server's plus
 * this suffix. The provider closes the connection when it has dealt with it. */
#define LS_JOB_SOCKET_SUFFIX ".jobs"

/* The names of the jobs that report on backups. */
#define LS_JOB_ARCHIVE "archive"
#define LS_JOB_BACKUP "backup"
#define LS_JOB_TEST "backup_test"
#define LS_JOB_RESTORE "restore"

/* The job that says what `remove` and `recover` have decided about former members. Its fields are
 * lists: of the replication addresses of removed nodes, and of the UUIDs of nodes to rebuild. */
#define LS_JOB_DEPARTED "departed"
#define LS_JOB_REMOVED "addresses"
#define LS_JOB_TO_REBUILD "rebuild"

/* The backup job's list with the names of nodes that have joined without its set-up. */
#define LS_JOB_LACKING "lacking"

/* The job whose field has the seqno up to which discarded commits are dismissed. */
#define LS_JOB_DISCARDED "discarded"
#define LS_JOB_DISMISSED "dismissed"

#endif
