/* All that the origin knows of the DDL statement of this thread's connection: its parse, its tables
 * and its session. A statement takes three steps:
 *
 *   read    request.c; examine.c finds the objections
 *   judge   ddl/rules/objections.c, through ls_ddl_decide()
 *   order   statement.c
 *
 * New state of a statement is a field here. */
#ifndef LS_PROVIDER_DDL_ORIGIN_REQUEST_H
#define LS_PROVIDER_DDL_ORIGIN_REQUEST_H

#include "plugin/binlog/events.h"
#include "plugin/provider/ddl/rules/copies.h"
#include "plugin/provider/ddl/rules/objections.h"
#include "plugin/provider/ddl/run.h"
#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/checks/password_plugins.h"
#include "plugin/provider/mariadb/server/checks/temporary.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/passwords.h"

/* A statement's text in the client's character set, and its head. */
struct ls_ddl_parse {
    bool is_known; /* otherwise the text is empty */
    struct ls_sql_text text;
    struct ls_statement head;
    struct ls_ddl_utf8 {
        struct ls_sql_text text;
        struct ls_sql_name object;
    } utf8; /* for ls_ddl_parse_utf8() */
};

/* What the cluster's order needs to know of a TOI statement (evidence.h). */
struct ls_local_toi {
    struct ls_ddl_facts facts;
    const void *statement; /* only to be compared */
    uint32_t flags;        /* for its write-set */
    void *note;            /* for free(); NULL: the server does not expose its command */
    size_t note_size;
    char *shared_text;  /* what the other nodes execute, for free(); NULL: the same statement */
    bool is_private;    /* it changes temporary tables only */
    bool rests_on_rows; /* a write to its table could make it unsafe */
    /* The session has an error already, which hides the statement's own. The server drops a
     * one-time event so after its body has failed. */
    bool follows_error;
    struct ls_ddl_run run;
};

/* Of passwords.c. */
struct ls_ddl_passwords {
    struct ls_passwords found;           /* their accounts are in UTF-8 */
    struct ls_server_text shown, hidden; /* the text with hashes, and the session's meanwhile */
    bool watches_login;                  /* of its one account, which had this digest at its turn */
    char login[LS_PLUGIN_NAME_SIZE];
};

/* Of unsafe.c, for an ALTER TABLE whose result depends on its table. */
struct ls_ddl_safety {
    int64_t safe_at; /* the seqno at which its table was such that it is safe */
    bool is_stale;   /* that is not known of any seqno */
    bool is_reported;
    unsigned reorders;
    const struct ls_survey *premise; /* what nodes must check before they execute it; or NULL */
    char reason[LS_DDL_TEXT_SIZE];   /* what would differ, and a way that works */
};

/* Of writes.c, for an ordered write. */
struct ls_ddl_write {
    bool is_examined;
    bool is_repeatable;  /* so it writes no InnoDB table, and runs no other statement */
    bool is_preparation; /* the server only prepares it, so the other nodes do nothing */
    bool has_changed_rows;
};

/* Of survey.c. */
struct ls_ddl_survey {
    struct ls_survey question; /* its query is for free(); NULL: there is no survey */
    int64_t unwritten_upto;
    struct ls_survey_result {
        struct ls_copies_verdict verdict;
        /* If the copies are equal: they stay so until a write-set above premise.seqno has the
         * table. */
        struct ls_survey premise;
    } result;
};

/* What outlasts a TOI statement. A client's statement may become several of those, which the hooks
 * execute inside it, or none. */
struct ls_ddl_outer {
    unsigned long ordered; /* this thread's statements that have got a seqno */
    struct ls_ddl_survey survey;
    struct ls_locked_readings locked;

    /* Of prepare.c, for the completed ALTER TABLE that comes next. */
    struct ls_ddl_completion {
        bool is_done, is_seeded;
        char warning[LS_DDL_TEXT_SIZE]; /* "": none */
    } completion;

    /* Of to_innodb.c. */
    struct ls_ddl_conversion {
        bool is_nested;
        /* The server forgets earlier warnings when a statement begins, and counts no later one. So
         * the nested statement gives this one. */
        char warning[LS_DDL_TEXT_SIZE];
        /* A stored program's handler for warnings may end it, so such a statement gets a note. */
        bool takes_note;
    } conversion;

    /* Of late_conversion.c. */
    struct ls_ddl_late_conversion {
        char alter[4 * LS_TABLE_NAME_SIZE + 256]; /* empty: none is planned */
        struct ls_table_name table;
        bool is_new; /* else it is to lose its label */
        bool is_running;
        struct ls_unconverted *listed; /* NULL: none */
    } late_conversion;

    /* Of replace.c. */
    struct ls_ddl_replacing {
        bool noticed;        /* at later syncs the table is the new one */
        bool missed;         /* a statement before its replay has needed the old table */
        bool follows_events; /* of the audit interface */
        bool is_expected;    /* it has a mark of its own in grastate.dat */
        struct ls_replacement *open;
        char error[LS_DDL_TEXT_SIZE];
    } replacing;
};

struct ls_ddl_request {
    /* What the server has passed to to_execute_start. It frees that before the statement runs. */
    struct ls_ddl_input {
        wsrep_conn_id_t conn;
        uint32_t flags;
        const wsrep_key_t *keys;
        size_t key_count;
        const wsrep_buf_t *actions; /* MariaDB passes one */
        size_t action_count;
        int64_t first; /* the build that it finishes; 0: none */
    } in;

    /* Read from that, and valid as long. */
    struct ls_table_name *tables; /* one for each key; that of a database has no table */
    wsrep_buf_t events;           /* the first action, as it has been corrected so far */
    void *memory[2];              /* of these events and of their text, for free() */
    struct ls_query_session query;
    struct ls_ddl_parse sent; /* the text of the events, which the server may have written */
    bool restores_mode;       /* the events have the sql_mode of its PREPARE */
    uint64_t mode_in_force;   /* the one that they had before */

    /* Its session, from ls_ddl_request_read_session() on. */
    struct ls_ddl_parse own; /* the client's text */
    enum ls_command command;
    enum ls_temporary_use temporary;
    bool holds_table_locks;
    bool follows_primary;

    /* Until it has ended. */
    struct ls_local_toi toi;
    unsigned withdrawals;
    struct ls_ddl_passwords passwords;
    struct ls_ddl_safety safety;
    struct ls_ddl_write write;

    struct ls_ddl_outer outer;
};

/* Returns this thread's request. The server calls to_execute_start and to_execute_end on one
 * thread, with no other TOI statement between them. */
struct ls_ddl_request *ls_ddl_request(void);

/* Begins this thread's request for a TOI statement, and reads its tables and its text. */
struct ls_ddl_request *ls_ddl_request_read(const struct ls_ddl_input *in);
/* Reads the session. A node without patches runs queries in it for that. */
void ls_ddl_request_read_session(struct ls_ddl_request *r);
/* Puts corrected events in place of the present ones, and takes over their memory. */
void ls_ddl_request_replace_events(struct ls_ddl_request *r, void *events, size_t size);
/* Forgets all that points into the server's keys and events. */
void ls_ddl_request_forget_input(struct ls_ddl_request *r);
/* Clears all but r->outer. The passwords and the survey must have ended. */
void ls_ddl_request_end(struct ls_ddl_request *r);

/* Returns the table of that key, or NULL if there is no such key or it names a database. */
const struct ls_table_name *ls_ddl_request_table(const struct ls_ddl_request *r, size_t key);
/* The same for the table that ALTER TABLE reads. Its first key is the new name, in case it renames
 * the table. */
const struct ls_table_name *ls_ddl_request_altered(const struct ls_ddl_request *r);

/* A CREATE TABLE or ALTER TABLE in its hook, before the server begins it. Hooks nest, so each has
 * its own. */
struct ls_ddl_hooked {
    struct ls_ddl_parse parse;
    bool is_replicated; /* otherwise nothing below is read */
    bool follows_primary;
    bool has_table; /* false also for the ALTER TABLE of a temporary one */
    struct ls_table_name table;
    struct ls_engines_conversion conversion;
};

/* Reads the statement of this thread's session. ls_statement_session_init() must have succeeded. */
struct ls_ddl_hooked ls_ddl_hooked_read(void);
void ls_ddl_hooked_free(struct ls_ddl_hooked *s);

/* Returns the text and its object in UTF-8, as the server's names are. It converts them once. */
const struct ls_ddl_utf8 *ls_ddl_parse_utf8(struct ls_ddl_parse *parse);

/* Judges this thread's statement, and tells its client or the log. Returns the plan's status. */
wsrep_status_t ls_ddl_decide(const struct ls_ddl_objections *o);
/* Gives this thread's statement error 1180 with this text. Call it directly only when a wait has
 * ended without its result. */
void ls_ddl_fail(const char *text);

#endif
