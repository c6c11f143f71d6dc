/* The records of a schema change that each node makes by itself, and what a node does at each of
 * them (rule 39). Pure: no clock, lock or file.
 *
 *              BEGIN that names this process              an end at which it stays
 *        OUT ----------------------------------> MEMBER ---------------------------> OUT
 *         '---- any other BEGIN, or OPEN ------> BYSTANDER -------------------------'
 *
 * Outside OUT, grastate.dat is marked, so a restart costs an SST (rule 22).
 *
 * A change that *settles*, as it does on a patched server, needs no command to end it. A member
 * whose session of the command is gone looks at its table, and repeats the last record with that
 * report added. No record passes certification unless it has seen the one before, so no report is
 * lost. The member that finds the reports complete sends the end. An end that says MADE is DDL at
 * its seqno: a node that still has the old table executes the statement there.
 *
 * A record is the ordered data of a write-set with LS_WS_CHANGE. Version 1, little endian:
 *
 *     u8 version, u8 kind, u8 fenced, u8 number of members, each a UUID and a u64 incarnation,
 *     i64 seqno of the BEGIN (0 in that one), u16 size and the note, u16 size and the names,
 *     u16 size and the statement
 *
 * Version 2 is that of a change that settles. Each member ends with a u8 enum ls_change_table, and
 * the end repeats the names and the statement. */
#ifndef LS_RECORDS_CHANGE_RULE_H
#define LS_RECORDS_CHANGE_RULE_H

#include "gcomm/core/config.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/hash.h"

/* The user lock that the command holds on each member from before BEGIN. */
#define LS_CHANGE_LOCK "lockstepctl alter"
/* Ends the note of a command that can work with a change that settles. */
#define LS_CHANGE_NOTE_SETTLES ":settles"
#define LS_CHANGE_NOTE_SIZE 160
#define LS_CHANGE_NAMES_SIZE 16384
#define LS_CHANGE_STATEMENT_SIZE 32768
#define LS_CHANGE_RECORD_MAX                                                                       \
    (18 + 25 * LS_MAX_MEMBERS + LS_CHANGE_NOTE_SIZE + LS_CHANGE_NAMES_SIZE +                       \
     LS_CHANGE_STATEMENT_SIZE)

enum ls_change_record_kind {
    LS_CHANGE_BEGIN = 1, /* its members make the change */
    LS_CHANGE_OPEN,      /* repeats BEGIN for a node whose data may be younger than that */
    /* The ends. Their members are known to have the definition that counts: */
    LS_CHANGE_MADE,     /* the new one */
    LS_CHANGE_NOT_MADE, /* the old one */
    LS_CHANGE_ORPHANED, /* that of a bystander, which has outlived all members */
};

/* What a node's table is, once no statement of the command can change it any more. */
enum ls_change_table {
    LS_CHANGE_TABLE_UNKNOWN,
    LS_CHANGE_TABLE_OLD,
    LS_CHANGE_TABLE_NEW,
    LS_CHANGE_TABLE_WRONG, /* only in an end: the statement has given another result there */
};

struct ls_change_member {
    struct ls_uuid id;
    uint64_t incarnation;       /* 0 in an end */
    enum ls_change_table table; /* its report in an OPEN */
};

struct ls_change_record {
    enum ls_change_record_kind kind;
    bool fenced; /* its tables take no writes; DDL they never take */
    bool settles;
    int64_t seqno;
    size_t count;
    struct ls_change_member members[LS_MAX_MEMBERS];
    char note[LS_CHANGE_NOTE_SIZE]; /* lockstepctl's, for its next run */
    /* Database and table, each with a NUL: the changed table, then those that its statement
     * locks. */
    char names[LS_CHANGE_NAMES_SIZE];
    size_t names_size;
    /* The ALTER TABLE as a query event. Unless the change settles, only for readers of the log. */
    char statement[LS_CHANGE_STATEMENT_SIZE];
    size_t statement_size;
};

bool ls_change_encode(const struct ls_change_record *r, struct ls_writer *w);
bool ls_change_decode(const void *data, size_t size, struct ls_change_record *out);
/* Reads a value of the option ddl.change. Its words are separated by commas:
 *
 *     online|fenced,NOTE,NAMES[,STATEMENT]     the last two as in the record, in hexadecimal
 *     made|not_made,SEQNO,UUID...              a minus before a UUID: its table is WRONG
 *
 * A BEGIN has no members yet. */
bool ls_change_parse(const char *text, struct ls_change_record *out);
/* Reads "SEQNO,NAMES", which follows "start,". */
bool ls_change_parse_start(const char *text, struct ls_change_record *out);

static inline bool ls_change_is_end(enum ls_change_record_kind kind)
{
    return kind >= LS_CHANGE_MADE;
}

/* Steps through the tables; *at starts as 0. */
bool ls_change_next_table(const struct ls_change_record *r, size_t *at, const char **db,
                          const char **table);
bool ls_change_names_table(const struct ls_change_record *r, struct ls_piece db,
                           struct ls_piece table);

enum ls_change_role { LS_CHANGE_OUT, LS_CHANGE_MEMBER, LS_CHANGE_BYSTANDER };

struct ls_change_state {
    enum ls_change_role role;
    bool touched; /* the database may have the new definition */
};

/* The state of a node that restarts with the mark, and is the recovery source. */
#define LS_CHANGE_HEIR ((struct ls_change_state){LS_CHANGE_BYSTANDER, true})

enum ls_change_verdict {
    LS_CHANGE_STAYS,
    LS_CHANGE_EXECUTES, /* it stays if the statement succeeds now */
    LS_CHANGE_LEAVES, /* it cannot prove that it has the definition that counts: it needs an SST */
};

/* Whether the step depends on self->table, which may take long to find out. */
bool ls_change_needs_table(const struct ls_change_state *s, const struct ls_change_record *r,
                           const struct ls_change_member *self);
/* A node applies a record. self->table: its own. passed: it has stayed at this end or a later one,
 * and a crash has set its position back. */
enum ls_change_verdict ls_change_step(struct ls_change_state *s, const struct ls_change_record *r,
                                      const struct ls_change_member *self, bool passed);

/* Turns *r, the last record that this node has applied, into the one that it should send. False:
 * none is due. new_view: a view has come after that record. */
bool ls_change_next(const struct ls_change_state *s, const struct ls_change_member *self,
                    const struct ls_config *c, bool new_view, struct ls_change_record *r);

/* The processes that the BEGIN names and that are in the configuration. 0: it is orphaned. */
size_t ls_change_members_left(const struct ls_change_record *begin, const struct ls_config *c);

/* A database at `position` may be from the middle of a change whose BEGIN this node never applies.
 * Returns the seqno up to which the node must apply to know: a change that was open at `position`
 * has its end by then. calm_at[i]: where member i has reported that none was open; 0: it has not.
 * INT64_MAX: no member has answered yet. */
int64_t ls_change_checked_at(int64_t position, const struct ls_config *c,
                             const struct ls_uuid *self, const int64_t calm_at[]);

#endif
