/* What origin and applier know of a TOI statement while it is executed. driver.h fills it in. */
#ifndef LS_PROVIDER_DDL_RUN_H
#define LS_PROVIDER_DDL_RUN_H

#include "plugin/provider/ddl/report.h"
#include "plugin/provider/mariadb/server/applier/gtids.h"
#include "plugin/provider/mariadb/server/schema/definitions.h"

/* A statement whose turn has come on this node. */
struct ls_ddl_run {
    int64_t seqno;
    struct ls_uuid origin; /* only for an applier, like the next */
    uint64_t incarnation;
    wsrep_buf_t events, note; /* as they are in its write-set */
    struct ls_definitions before;
    bool marked;               /* the caller ends the mark when the seqno has passed */
    enum ls_ddl_report report; /* of its error, once it has ended */
    bool keeps_content;        /* it changes no definition and no row, such as ANALYZE TABLE */
    bool is_ignored;           /* DISABLE KEYS or ENABLE KEYS, on a table of InnoDB */
    bool is_atomic;            /* it changes either a definition file or nothing */
    bool is_blind;           /* the server may have hidden an error that this applier cannot see */
    unsigned foreseen_error; /* of such an applier: ls_ddl_foresee_missing_table() */
    struct ls_gtid_counter gtids; /* before it */
    bool is_upkeep;               /* it only flushes, or changes the server's log tables */
    bool drops_database;
    bool drops;      /* its verb is DROP */
    bool alters;     /* it is ALTER, or on an index. The origin's events are freed before its end */
    bool uses_table; /* it would miss one that a replacement has dropped (rule 42) */
};

#endif
