/* Judges whether a local write-set may be sent: a transaction, or a fragment of one. It takes no
 * lock and does not call the server.
 *
 * A new refusal is a field here that client/writes.c fills, and a row in objections.c and in its
 * test. */
#ifndef LS_PROVIDER_ORDER_OBJECTIONS_H
#define LS_PROVIDER_ORDER_OBJECTIONS_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/error.h"

/* What speaks against a write-set. All zero: nothing. A text is the client's error. */
struct ls_objections {
    /* Of the transaction. The first three were reported where they were found. */
    bool is_on_replica;
    bool follows_failure;      /* an earlier transaction of its asynchronous source has failed */
    bool takes_back_sent;      /* it is a stream, and the server has taken back rows that it sent */
    bool returns_before_first; /* it is a stream, and rolls back to before its first row */
    bool is_xa;
    bool may_not_stream;  /* it is a stream, and this node lacks the patches for that */
    enum ls_rc append_rc; /* a key or an event could not be added */

    /* Of its events. */
    bool is_cut;                /* they are not whole */
    const char *applier_fault;  /* the other nodes could not apply them */
    const char *definition;     /* they would create another table there */
    const char *repeatable_ids; /* another node can generate the same ids */
    const char *unreserved;     /* another node can draw the same values from a sequence */
    const char *difference;     /* the other nodes would get other rows */
    bool may_miss_conflict;     /* with a concurrent child or a generated id, which no key names */

    /* Of this node. */
    bool reports_unsafe; /* ddl.unsafe=report, which lets a difference pass */
    bool is_inconsistent;
    bool takes_no_commits;
};

/* How a refusal is reported, beside the status for the server. */
enum ls_tell {
    LS_TELL_NOTHING,
    LS_TELL_CONFLICT,    /* it counts as a failed certification */
    LS_TELL_CLIENT,      /* the text is the client's error */
    LS_TELL_DIFFERENCE,  /* the same, after the words that no node has changed */
    LS_TELL_LOG,         /* the text is logged for the transaction */
    LS_TELL_STREAM_LOG,  /* the same for its stream */
    LS_TELL_UNBUILT,     /* the cause in append_rc is logged, and words an error about size */
    LS_TELL_UNSUPPORTED, /* the text is logged as an error, to which the client's error points */
    LS_TELL_WARNING,     /* it is sent, and the text is logged as a warning */
};

struct ls_write_refusal {
    wsrep_status_t status; /* WSREP_OK: it may be sent */
    enum ls_tell report;
    const char *text;
};

/* Returns the first refusal that applies. */
struct ls_write_refusal ls_objections_judge(const struct ls_objections *o);

/* Returns the status for the result of adding a key or an event. */
wsrep_status_t ls_objections_status_of_append(enum ls_rc rc);

#endif
