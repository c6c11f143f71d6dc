/* What the origin knows of a TOI statement before it is ordered, and what follows from that. */
#ifndef LS_RECORDS_FACTS_H
#define LS_RECORDS_FACTS_H

/* An ALTER TABLE that ends with this and the name of an algorithm has that clause on its origin
 * only (rule 29, held statements). Which algorithms a table allows depends on its history on each
 * node. */
#define LS_STATEMENT_OWN_ALGORITHM " /* lockstep: on the origin only */, ALGORITHM="

enum ls_command {
    LS_COMMAND_UNKNOWN,      /* it cannot be read from this server */
    LS_COMMAND_CREATE_TABLE, /* checks the account's rights on the sequences of the table late */
    LS_COMMAND_ALTER_TABLE,  /* likewise, and the session's alter_algorithm; also for an index */
    LS_COMMAND_MAINTAIN,     /* OPTIMIZE, REPAIR, ANALYZE: the sequences; errors are rows */
    LS_COMMAND_TRUNCATE,     /* the sequences, if the storage engine creates the table again */
    LS_COMMAND_RENAME_TABLE,
    LS_COMMAND_ROWS,  /* DML, which is TOI for MyISAM and Aria tables */
    LS_COMMAND_PLAIN, /* on tables or databases, with all checks of the account made before */
    LS_COMMAND_RENAME_USER,
    LS_COMMAND_OTHER, /* views, accounts, routines and whatever else the server may check late */
};

/* Until when the server can refuse a statement of LS_COMMAND_OTHER that it has handed to the
 * provider, if its session is an administrator's (plugin/sql/late_refusals.h). */
enum ls_late_refusal {
    LS_REFUSED_ANY_TIME,   /* or that is not known */
    LS_REFUSED_BY_BINLOG,  /* at any time with log_bin, and otherwise never */
    LS_REFUSED_BY_SOURCES, /* until its turn if it reads only tables, and otherwise at any time */
    LS_REFUSED_UNTIL_TURN,
    LS_REFUSED_NEVER,
};

struct ls_ddl_facts {
    enum ls_command command;
    bool has_only_text; /* the command is that of its text, as on a node without patches */
    bool under_lock_tables;
    bool may_use_sequence;
    bool may_become_unsafe;  /* it is examined again at its turn (origin/unsafe.h) */
    bool limits_algorithm;   /* ALTER TABLE, by the session or by a clause for this node only */
    bool names_second_table; /* ALTER TABLE, whose privileges on that the server checks late */
    /* A table is outside InnoDB. The statement may fail on rows that only its origin has, or for a
     * privilege that the storage engine checks, as CONNECT does. */
    bool uses_other_engine;
    bool may_be_stale; /* CREATE TABLE ... LIKE, whose model may have changed since its PREPARE */
    bool exchanges;    /* EXCHANGE PARTITION */
    bool switches_locked_keys; /* a dump's DISABLE KEYS or ENABLE KEYS (origin/dump_keys.h) */
    enum ls_late_refusal late_refusal;
    bool is_administrator; /* no late check of a privilege or of read_only can refuse its client */
    bool has_binlog;
    bool reads_only_tables; /* CREATE VIEW, which uses no other view and no routine */
};

/* What a second execution would do. The numbers are those of a statement's note. */
enum ls_ddl_repeat {
    LS_REPEAT_NEVER = 0,        /* it may change the data again, and leaves no sign of a first */
    LS_REPEAT_IF_UNCHANGED = 1, /* it has changed no data unless a definition file shows that */
    LS_REPEAT_ALWAYS = 2,       /* nothing more than the first */
};

/* Returns what a second execution of the statement would do. */
enum ls_ddl_repeat ls_ddl_repeat_of(const struct ls_ddl_facts *f);
/* Whether the statement must be held, because the server may yet refuse it for a reason that
 * appliers do not have. If this errs, the vote on the error finds that out. */
bool ls_ddl_needs_holding(const struct ls_ddl_facts *f);
/* Whether nothing can refuse a held statement once its origin has begun it. The other nodes then
 * need not wait for its end. */
bool ls_ddl_is_certain_at_turn(const struct ls_ddl_facts *f);

#endif
