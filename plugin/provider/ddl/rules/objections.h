/* Judges whether a client's DDL statement may go on: before the server begins it, before it is
 * ordered, and at its turn. It takes no lock and does not call the server.
 *
 * A new refusal is a field here that a step in ddl/origin fills, and a row in objections.c and in
 * its test. */
#ifndef LS_PROVIDER_DDL_RULES_OBJECTIONS_H
#define LS_PROVIDER_DDL_RULES_OBJECTIONS_H

#include "wsrep/api/wsrep_api.h"

constexpr size_t LS_DDL_TEXT_SIZE = 512; /* the server cuts an error there */
constexpr size_t LS_DDL_NAME_SIZE = 200;
/* How often a statement is ordered again because its table was written before its turn. */
constexpr unsigned LS_DDL_REORDERS_MAX = 10;

/* Why a statement would succeed on all nodes and leave them with different data. */
struct ls_ddl_hazards {
    bool identifies_current_user;
    bool adds_partitions_itself;
    bool removes_own_history;
    bool changes_own_quoting;
    bool joins_words;
    bool takes_varying_default;
    const char *cannot_reload; /* why, for what it drops of the mysql schema */
    bool drops_system_schema;
    char stray_file[LS_DDL_TEXT_SIZE]; /* in the database that it replaces */
    bool needs_session;
    const char *write_part;             /* of an ordered write, like the next */
    char write_table[LS_DDL_TEXT_SIZE]; /* a table's name, and what is wrong with it */
    bool has_parameter;
    const char *of_rows; /* what its table's rows would cause, and a way that works */
};

/* What speaks against a statement. All zero: nothing. A text names what is at fault, unless its
 * comment calls it the client's error. */
struct ls_ddl_objections {
    /* It was prepared under another value of this variable. */
    const char *prepared_under;
    bool is_surely_prepared_so;

    /* Of this node. */
    const char *replica; /* the client's error */
    bool holds_up_backup;
    bool is_inconsistent;
    bool takes_no_commits;

    /* Of a CREATE TABLE ... SELECT, which is a transaction. */
    struct {
        bool adds_partitions_itself;
        bool loses_options;
        bool replaces_in_vain; /* its first row would be refused */
        bool replaces_tied_table;
        bool sends_no_rows;
        bool is_crash_safe_aria;
        /* The client's errors that it would get only after it has dropped the old table. */
        char formula[LS_DDL_TEXT_SIZE];
        const char *definition;
    } from_query;

    /* Of an ordered write. */
    bool writes_in_transaction, writes_in_program, writes_in_locked_program;

    /* Of a new table outside InnoDB. */
    const char *forbidden_engine, *forbidden_table;
    bool cannot_be_reworded;

    /* ALTER IGNORE would follow a sort of this table, for this cause. */
    const char *sorted_db, *sorted_table, *sort_cause;

    /* What a node without patches cannot read of the session. */
    struct {
        bool writes_other_engine;
        bool names_own_account;
        bool sets_own_password;
        bool holds_table_locks;
        bool is_parsed_differently;
        bool may_copy_partitions_online;
        bool lacks_settings;
        unsigned query_error;
        bool lacks_old_passwords;
        bool lacks_path;
        bool lacks_utf8;
    } unpatched;

    /* Of its passwords. The last two are found at its turn. */
    struct {
        const char *unread_plugin_of; /* an account, like the last two */
        const char *missing_plugin;
        bool cannot_foresee, is_rejected;
        char validator[LS_DDL_NAME_SIZE]; /* for those two */
        const char *changed_account;
        const char *unread_account;
    } password;

    /* What has changed before its turn. */
    bool meets_build;
    bool has_lost_trigger, has_lost_role, lacks_admin, drops_unread_view;
    bool has_stale_table; /* it was written, and cannot be read while all nodes wait */
    unsigned reorders;    /* so far, for that cause */

    struct ls_ddl_hazards unsafe;
    bool reports_unsafe; /* ddl.unsafe=report, which lets a hazard pass */
    bool cannot_pass;    /* its write-set has a premise, or its client was killed */

    char emptying[LS_DDL_TEXT_SIZE]; /* the client's error */

    /* SET STATEMENT has changed a setting after the server has parsed the statement. */
    bool sets_path, sets_collations, sets_mode_of_view;

    /* The server would fail it on this node alone, or hang in it. */
    char lacks_files[LS_DDL_TEXT_SIZE]; /* the client's error, like the next */
    char lacks_lock[LS_DDL_TEXT_SIZE];
    bool mixes_temporary;
    bool sends_part_of_model;
    const char *misread_model; /* the client's error */
    bool exchanges_in_transaction;
    bool lacks_definer_right; /* the server's check has set the client's error */

    /* This node's server lacks a patch that it needs (rule 70). */
    bool cannot_share_event, cannot_convert;
    bool forbids_engines; /* cluster.other_engines=refuse, which words the second */

    /* Another member's may. Without `lack`, that member has not reported its abilities. */
    struct {
        bool is_found;
        char name[LS_DDL_NAME_SIZE];
        const char *lack, *advice;
    } member;
};

/* What happens with the text of a plan. */
enum ls_ddl_tell {
    LS_DDL_TELL_NOTHING,
    LS_DDL_TELL_CLIENT,  /* it is the client's error */
    LS_DDL_TELL_LOG,     /* it is logged, and the server has set the error */
    LS_DDL_TELL_WARNING, /* the statement goes on, and the client and the log are warned */
};

struct ls_ddl_plan {
    /* WSREP_OK: it goes on. WSREP_WARNING: all nodes skip it, and it is ordered again. */
    wsrep_status_t status;
    enum ls_ddl_tell report;
    char text[LS_DDL_TEXT_SIZE];
};

/* Returns the first refusal that applies. */
struct ls_ddl_plan ls_ddl_judge(const struct ls_ddl_objections *o);

/* Whether the statement has a hazard, whatever ddl.unsafe says. */
bool ls_ddl_is_unsafe(const struct ls_ddl_hazards *h);

#endif
