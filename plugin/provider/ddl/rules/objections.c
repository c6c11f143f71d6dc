/* The table of refusals. The status decides the client's error:
 *
 *   WSREP_NOT_ALLOWED                  1180 with our text, or the error that the server has set
 *   WSREP_CONN_FAIL, WSREP_NODE_FAIL   the server's own for a node that is not ready */
#include "plugin/provider/ddl/rules/objections.h"

#include "plugin/sql/misread.h"

#include "wsrep/base/assert.h"

#include <stdio.h>

#define REFUSED "Refused, and no node has changed. "
#define UNPATCHED REFUSED "Without patches (server.patches), this node "
#define UNCHANGED ". No node has changed"
#define IN_TWO_STEPS ". Create the table first, and fill it with INSERT ... SELECT"
#define AS_STATEMENT "Each node would execute this write to a MyISAM or Aria table, and "
#define LACKS "lacks a patch for that (see lockstepctl status)"

struct row {
    bool applies;
    wsrep_status_t status;
    enum ls_ddl_tell report;
    const char *format; /* each of its conversions takes a string */
    const char *values[3];
};

#define ROW(condition, result, tell, text, ...)                                                    \
    {                                                                                              \
        .applies = (condition), .status = (result), .report = (tell), .format = (text),            \
        .values = {                                                                                \
            __VA_ARGS__                                                                            \
        }                                                                                          \
    }
#define REFUSE(condition, ...) ROW(condition, WSREP_NOT_ALLOWED, LS_DDL_TELL_CLIENT, __VA_ARGS__)
#define SILENT(condition, result) ROW(condition, result, LS_DDL_TELL_NOTHING, "")

/* The last row must apply. */
static struct ls_ddl_plan first_of(const struct row *row)
{
    while (!row->applies) {
        row++;
    }
    struct ls_ddl_plan plan = {.status = row->status, .report = row->report};

    snprintf(plan.text, sizeof(plan.text), row->format, row->values[0], row->values[1],
             row->values[2]);
    return plan;
}

/* Its text says what would differ, and a way that works. */
static struct ls_ddl_plan judge_hazards(const struct ls_ddl_hazards *h)
{
    const struct row rows[] = {
        REFUSE(h->identifies_current_user,
               "The server ignores IDENTIFIED for CURRENT_USER, so only the other nodes would "
               "change the login. Name the account, or use SET PASSWORD"),
        REFUSE(h->adds_partitions_itself, LS_SQL_AUTOMATIC_PARTITIONS),
        REFUSE(h->removes_own_history,
               "With PARTITION BY SYSTEM_TIME LIMIT, each node may have other old versions in that "
               "partition. Give the table PARTITION BY SYSTEM_TIME INTERVAL first"),
        REFUSE(
            h->changes_own_quoting,
            "This node reads double quotes, backslashes and || in the session's sql_mode, and "
            "the other nodes would read them in that of SET STATEMENT. Use SET SESSION sql_mode"),
        REFUSE(h->joins_words, "The server would join the words that only an executable comment "
                               "separates. Put spaces around the comment"),
        REFUSE(h->takes_varying_default,
               "The table has a default such as UUID(), for which each node would store its own "
               "value. Give all columns a value, without a list of columns; or use InnoDB"),
        REFUSE(h->cannot_reload != NULL,
               "A dump of the mysql schema cannot be loaded on all nodes, because %s. Dump with "
               "--ignore-database=mysql, or restore this dump without that schema: "
               "awk '/^(USE|CREATE DATABASE|..!40000 DROP DATABASE) /{m=/`mysql`/} !m' FILE | "
               "mariadb. For accounts, see \"Add databases to a cluster\" in the manual",
               h->cannot_reload),
        REFUSE(
            h->drops_system_schema,
            "The mysql schema has the tables of the cluster's members. Drop only the tables that "
            "you want to replace"),
        REFUSE(h->stray_file[0] != '\0',
               "This node could not replace the database, because its directory has the file %s. "
               "Move all such files away, and repeat the statement",
               h->stray_file),
        REFUSE(h->needs_session,
               "The other nodes get only this statement's text, and would have other values for a "
               "variable, a parameter or a function such as UUID() in it. Write its value into the "
               "text"),
        REFUSE(h->write_part != NULL,
               AS_STATEMENT "could get another result from %s. Write the values into its text, or "
                            "for a table of your own use InnoDB",
               h->write_part),
        REFUSE(h->write_table[0] != '\0',
               AS_STATEMENT "could get another result, because %s. Read the values first, and "
                            "write them into its text",
               h->write_table),
        REFUSE(h->has_parameter,
               "The server replicates this statement without the values of its parameters, so it "
               "would fail on the other nodes. Write the values into its text"),
        REFUSE(h->of_rows != NULL, "%s", h->of_rows),
        SILENT(true, WSREP_OK),
    };

    return first_of(rows);
}

bool ls_ddl_is_unsafe(const struct ls_ddl_hazards *h)
{
    return judge_hazards(h).status != WSREP_OK;
}

struct ls_ddl_plan ls_ddl_judge(const struct ls_ddl_objections *o)
{
    const struct ls_ddl_plan hazard = judge_hazards(&o->unsafe);
    const bool is_unsafe = hazard.status != WSREP_OK;
    char query_error[sizeof("4294967295")];

    snprintf(query_error, sizeof(query_error), "%u", o->unpatched.query_error);
    const struct row rows[] = {
        REFUSE(o->prepared_under != NULL,
               REFUSED "The statement %s prepared under another %s, and the other nodes would "
                       "read it differently. Prepare it again just before EXECUTE, or use EXECUTE "
                       "IMMEDIATE",
               o->is_surely_prepared_so ? "was" : "may have been", o->prepared_under),

        REFUSE(o->replica != NULL, "%s", o->replica),
        REFUSE(o->holds_up_backup,
               REFUSED "This node is sending an SST, whose backup could wait for this statement. "
                       "Repeat it afterwards, or use another node"),
        SILENT(o->is_inconsistent, WSREP_NODE_FAIL),
        SILENT(o->takes_no_commits, WSREP_CONN_FAIL),

        REFUSE(o->from_query.adds_partitions_itself, REFUSED LS_SQL_AUTOMATIC_PARTITIONS),
        REFUSE(o->from_query.loses_options,
               REFUSED "In this sql_mode the other nodes would get the table without its options, "
                       "such as its character set or AUTO_INCREMENT" IN_TWO_STEPS),
        REFUSE(o->from_query.replaces_in_vain,
               REFUSED "The new table is not in InnoDB, so the other nodes would not get its rows. "
                       "Use ENGINE=InnoDB"),
        REFUSE(o->from_query.replaces_tied_table,
               REFUSED "The old table has a trigger or a foreign key, which only this node would "
                       "lack until the statement ends. Run DROP TABLE first"),
        REFUSE(o->from_query.sends_no_rows,
               REFUSED "The other nodes would get this table without its rows, although "
                       "wsrep_mode names its storage engine" IN_TWO_STEPS),
        REFUSE(o->from_query.is_crash_safe_aria,
               REFUSED "With log_bin, the server cannot replicate this statement for a crash-safe "
                       "Aria table" IN_TWO_STEPS),
        REFUSE(o->from_query.formula[0] != '\0', "%s", o->from_query.formula),
        REFUSE(o->from_query.definition != NULL, "%s", o->from_query.definition),

        REFUSE(o->writes_in_transaction, REFUSED
               "A write to a MyISAM or Aria table is replicated at once, which is not possible "
               "while the transaction has written or locked rows of InnoDB. COMMIT first"),
        REFUSE(o->writes_in_program, REFUSED
               "A statement with a trigger or a stored function cannot write to a MyISAM or Aria "
               "table on all nodes. Convert the table with ALTER TABLE ... ENGINE=InnoDB"),
        REFUSE(o->writes_in_locked_program,
               REFUSED "Under LOCK TABLES, a stored program cannot write to a MyISAM or Aria table "
                       "on all nodes. UNLOCK TABLES first"),

        REFUSE(o->forbidden_engine != NULL,
               "Table '%s' asks for storage engine %s, which cluster.other_engines=refuse forbids. "
               "Use ENGINE=InnoDB, or run 'lockstepctl set cluster.other_engines=convert'",
               o->forbidden_table, o->forbidden_engine),
        REFUSE(
            o->cannot_be_reworded,
            "This table cannot be converted to InnoDB, because the statement has parameters or "
            "variables, and also foreign keys or options of another storage engine" IN_TWO_STEPS),
        REFUSE(o->sort_cause != NULL,
               REFUSED "The nodes could keep different duplicates of %.64s.%.64s, because %s. "
                       "Choose the order first, with ALTER TABLE ... ORDER BY all columns; or "
                       "delete the duplicates, and leave IGNORE out",
               o->sorted_db, o->sorted_table, o->sort_cause),

        REFUSE(o->unpatched.writes_other_engine,
               UNPATCHED "cannot send the session of a write to MyISAM or Aria. Convert the table "
                         "to InnoDB"),
        REFUSE(o->unpatched.names_own_account,
               UNPATCHED "cannot tell the other nodes who CURRENT_USER or CURRENT_ROLE is. Write "
                         "its name"),
        REFUSE(o->unpatched.sets_own_password, UNPATCHED
               "cannot tell the other nodes whose password that is. Use SET PASSWORD FOR"),
        REFUSE(o->unpatched.holds_table_locks,
               UNPATCHED "cannot read the settings of a session that holds LOCK TABLES. UNLOCK "
                         "TABLES first"),
        REFUSE(o->unpatched.is_parsed_differently,
               UNPATCHED "cannot read the mode in which it has parsed the statement. Use SET "
                         "SESSION in place of SET STATEMENT"),
        REFUSE(o->unpatched.may_copy_partitions_online,
               UNPATCHED "cannot keep writers out of a partitioned table that is copied. Add "
                         "LOCK=SHARED"),
        REFUSE(o->unpatched.lacks_settings,
               UNPATCHED "cannot read the session's settings here. Send the statement on its own"),
        REFUSE(o->unpatched.query_error != 0,
               UNPATCHED "reads the session's settings by SQL, which has failed with error %s. "
                         "Repeat the statement in a new session",
               query_error),
        REFUSE(o->unpatched.lacks_old_passwords,
               "Without patches (server.patches), this node cannot read old_passwords here. Send "
               "the statement on its own, and without LOCK TABLES" UNCHANGED),

        REFUSE(o->password.unread_plugin_of != NULL,
               "Cannot read the authentication plugin of %.100s. Use ALTER USER in place of SET "
               "PASSWORD" UNCHANGED,
               o->password.unread_plugin_of),
        REFUSE(o->password.missing_plugin != NULL,
               "The authentication plugin '%.100s' is not loaded, or takes no password" UNCHANGED,
               o->password.missing_plugin),
        REFUSE(o->password.cannot_foresee,
               "With %.100s, set a password by ALTER USER, or by CREATE USER without OR REPLACE, "
               "for one account at a time" UNCHANGED,
               o->password.validator),
        REFUSE(o->password.is_rejected,
               "Your password does not satisfy the current policy requirements (%.100s)" UNCHANGED,
               o->password.validator),
        REFUSE(o->password.changed_account != NULL,
               "Another statement has just changed the account or the plugins of %.100s; repeat "
               "this one" UNCHANGED,
               o->password.changed_account),
        REFUSE(o->password.unread_account != NULL,
               "Cannot read the account of %.100s. Leave IF EXISTS out" UNCHANGED,
               o->password.unread_account),

        SILENT(o->meets_build, WSREP_WARNING),
        REFUSE(o->has_lost_trigger,
               REFUSED "The trigger's table was renamed meanwhile. Repeat the statement"),
        REFUSE(o->has_lost_role,
               REFUSED "The account does not have that role any more. Grant it, and repeat the "
                       "statement"),
        REFUSE(o->lacks_admin,
               REFUSED "The role's admin does not exist, and would get the role on each node at "
                       "another time. Create that account first"),
        REFUSE(o->drops_unread_view,
               REFUSED "This node cannot read the view's file, and would keep the view. Check the "
                       "file's permissions and the server's limit of open files"),
        SILENT(o->has_stale_table && o->reorders < LS_DDL_REORDERS_MAX, WSREP_WARNING),

        REFUSE(is_unsafe && (!o->reports_unsafe || o->cannot_pass), REFUSED "%s", hazard.text),
        REFUSE(o->emptying[0] != '\0', "%s", o->emptying),

        REFUSE(o->sets_path,
               REFUSED "This node has looked for routines in the session's path, and the other "
                       "nodes would use that of SET STATEMENT. Use SET SESSION path"),
        REFUSE(o->unpatched.lacks_path,
               UNPATCHED "has not been able to read the session's new path. Send the statement on "
                         "its own, outside LOCK TABLES"),
        REFUSE(o->unpatched.lacks_utf8,
               UNPATCHED "cannot read here whether old_mode makes utf8 mean utf8mb3 or utf8mb4. "
                         "Write one of these, or send the statement on its own"),
        REFUSE(o->sets_collations,
               REFUSED "This node has read the character sets with the session's "
                       "character_set_collations, and the other nodes would use those of SET "
                       "STATEMENT. Use SET SESSION character_set_collations"),
        REFUSE(o->sets_mode_of_view,
               REFUSED "This node has read the view in the session's sql_mode, and the other nodes "
                       "would read it in that of SET STATEMENT. Use SET SESSION sql_mode"),

        REFUSE(o->lacks_files[0] != '\0', "%s", o->lacks_files),
        REFUSE(o->lacks_lock[0] != '\0', "%s", o->lacks_lock),
        REFUSE(o->mixes_temporary,
               "The other nodes lack this statement's temporary table, so no node has changed. "
               "Give that table a statement of its own, or use an ordinary table"),
        REFUSE(o->sends_part_of_model,
               "In this sql_mode the other nodes would get only a part of the temporary table's "
               "definition, so no node has changed. Put SET STATEMENT sql_mode='' FOR before this "
               "statement"),
        REFUSE(o->misread_model != NULL, "%s", o->misread_model),
        REFUSE(o->exchanges_in_transaction,
               "EXCHANGE PARTITION would wait for its own lock: SET autocommit=1 first"),
        ROW(o->lacks_definer_right, WSREP_NOT_ALLOWED, LS_DDL_TELL_LOG,
            "An account without the SET USER privilege tried to create a view or a trigger for "
            "another definer: refused on all nodes. The client gets error 1205 (1227 in SHOW "
            "WARNINGS). Grant SET USER, or omit the DEFINER clause"),

        REFUSE(o->cannot_share_event,
               REFUSED "This node cannot share an event as cluster.transparent does: its "
                       "server " LACKS ". Use another node, or turn cluster.transparent off, drop "
                       "the event and create it again"),
        REFUSE(o->cannot_convert && o->forbids_engines,
               REFUSED "cluster.other_engines=refuse forbids a new MyISAM, Aria or MEMORY table. "
                       "Use ENGINE=InnoDB"),
        REFUSE(o->cannot_convert,
               REFUSED "This node cannot convert a table to InnoDB for cluster.other_engines: its "
                       "server " LACKS ". Give the table ENGINE=InnoDB, or use another node"),
        REFUSE(o->member.is_found && o->member.lack == NULL,
               REFUSED "Node %.64s has not reported whether its server can apply this statement. "
                       "Check that node, and try again",
               o->member.name),
        REFUSE(o->member.is_found, REFUSED "The server of %.64s cannot %s: it " LACKS ". %s",
               o->member.name, o->member.lack, o->member.advice),

        /* These let it pass, and so stay last. */
        ROW(is_unsafe, WSREP_OK, LS_DDL_TELL_WARNING, "%s", hazard.text),
        SILENT(true, WSREP_OK),
    };
    const struct ls_ddl_plan plan = first_of(rows);

    /* Nothing runs that may leave the nodes with different data, unless that is announced. */
    LS_ASSERT(plan.status != WSREP_OK || !is_unsafe ||
              (o->reports_unsafe && plan.report == LS_DDL_TELL_WARNING));
    return plan;
}
