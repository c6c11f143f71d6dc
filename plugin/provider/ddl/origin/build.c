/* See build.h. */
#include "plugin/provider/ddl/origin/build.h"

#include "plugin/provider/ddl/build/holders.h"
#include "plugin/provider/ddl/build/work.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/locks/backup_lock.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/node/node.h"
#include "plugin/records/build_rule.h"
#include "plugin/records/note.h"
#include "plugin/sql/buildable.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static thread_local struct {
    struct ls_provider *provider;
    enum { ORDERED, LEAVING, RETURNING, RETREATING } phase;
    struct ls_buildable kind;
    struct ls_table_name name;
    struct ls_origin_build_statement statement; /* its memory is this file's */
    struct ls_build *build;                     /* from its long work on */
} own;

/* ---- which statements ---- */

static const char *obstacle(struct ls_provider *p, const struct ls_local_toi *t)
{
    const struct ls_innodb_files files =
        ls_definitions_innodb_files(p->server.data_dir, own.name.db, own.name.table);
    struct ls_build_origin_facts facts = {
        .size = files.size,
        .has_partitions = files.is_partitioned || own.kind.partitions,
        .format = ls_node_format(p),
        .under_lock_tables = t->facts.under_lock_tables,
        .from_primary = ls_statement_session_follows_primary(),
        .rests_on_rows = t->facts.may_become_unsafe && t->rests_on_rows};

    ls_mutex_lock(&p->lock);
    facts.is_on = p->settings.ddl_build_ahead;
    facts.min_size = p->settings.ddl_build_min_size;
    ls_mutex_unlock(&p->lock);
    const char *why = ls_build_origin_obstacle(&facts);

    return why != NULL ? why : ls_build_work_obstacle(p, t->run.note);
}

static bool may_build(void)
{
    return own.kind.is_of_kind && own.kind.obstacle == NULL;
}

bool ls_origin_build_consider(struct ls_provider *p, const struct ls_local_toi *t)
{
    struct ls_rewrite_query query;

    own.kind = (struct ls_buildable){};
    if ((t->facts.command == LS_COMMAND_ALTER_TABLE || t->facts.command == LS_COMMAND_MAINTAIN) &&
        !t->is_private && ls_builds_table_of(t->run.note, &own.name) &&
        ls_rewrite_read(t->run.events.ptr, t->run.events.len, &query)) {
        own.kind = ls_buildable_of(&query.text);
        free(query.memory);
    }
    if (may_build()) {
        own.kind.obstacle = obstacle(p, t);
    }
    return may_build();
}

/* ---- the copy of the statement ---- */

static void *copy_of(const void *bytes, size_t size)
{
    void *copy = ls_alloc_raw(size + 1);

    return size > 0 ? memcpy(copy, bytes, size) : copy;
}

static wsrep_key_t *copy_keys(const wsrep_key_t *keys, size_t count)
{
    wsrep_key_t *copy = copy_of(keys, count * sizeof(*keys));

    for (size_t i = 0; i < count; i++) {
        wsrep_buf_t *parts = copy_of(keys[i].key_parts, keys[i].key_parts_num * sizeof(*parts));

        for (size_t k = 0; k < keys[i].key_parts_num; k++) {
            parts[k].ptr = copy_of(keys[i].key_parts[k].ptr, keys[i].key_parts[k].len);
        }
        copy[i].key_parts = parts;
    }
    return copy;
}

static void free_statement(struct ls_origin_build_statement *s)
{
    for (size_t i = 0; i < s->key_count; i++) {
        for (size_t k = 0; k < s->keys[i].key_parts_num; k++) {
            free((void *)s->keys[i].key_parts[k].ptr);
        }
        free((void *)s->keys[i].key_parts);
    }
    free(s->keys);
    free((void *)s->events.ptr);
    free((void *)s->note.ptr);
    *s = (struct ls_origin_build_statement){};
}

/* ---- its parents ---- */

/* InnoDB's list of foreign keys needs no lock on a table. Its names are those of files, so a table
 * with other characters than letters and digits matches none, and counts as a parent. */
#define FOREIGN_KEYS_QUERY "SELECT FOR_NAME, REF_NAME FROM information_schema.INNODB_SYS_FOREIGN"

struct relative {
    struct ls_table_name name;
    bool is_parent, is_child;
};

struct family {
    const struct ls_table_name *table;
    struct relative *at;
    size_t count;
    bool has_parent, is_own_parent;
};

static bool is_path_of(const char *path, const struct ls_table_name *name)
{
    const size_t len = strlen(name->db);

    return path != NULL && strncmp(path, name->db, len) == 0 && path[len] == '/' &&
           strcmp(path + len + 1, name->table) == 0;
}

/* Each foreign key of a child explains one key. A further key with that name is a new parent. */
static void note_foreign_key(void *ctx, const struct ls_own_row *row)
{
    struct family *f = ctx;
    const char *child = row->values[0], *parent = row->values[1];
    bool explains = is_path_of(parent, f->table);

    f->has_parent |= is_path_of(child, f->table);
    f->is_own_parent |= is_path_of(child, f->table) && is_path_of(parent, f->table);
    for (struct relative *r = f->at; r < f->at + f->count; r++) {
        r->is_parent |= is_path_of(child, f->table) && is_path_of(parent, &r->name);
        if (explains && !r->is_child && is_path_of(child, &r->name)) {
            r->is_child = true;
            explains = false;
        }
    }
}

/* The server names both parents and children among the keys of an ALTER TABLE, but a copy needs to
 * stop only the writers of the parents. Returns a note for free(), with those keys that are not
 * known to name only a child of the table. *only_others is set if the table is certain to have
 * parents, and not to be one of them. */
static void *note_of_parents(const struct ls_table_name *table, const wsrep_key_t *keys,
                             size_t count, size_t *size, bool *only_others)
{
    struct family f = {.table = table, .at = ls_alloc_array(count, sizeof(*f.at)), .count = count};
    wsrep_key_t *kept = ls_alloc_array(count, sizeof(*kept));
    size_t kept_count = 0;

    for (size_t i = 0; i < count; i++) {
        (void)ls_refuse_name_of(&keys[i], &f.at[i].name);
    }
    const bool is_read =
        ls_local_sql_ask(FOREIGN_KEYS_QUERY, LS_HURRIED, note_foreign_key, &f) == 0;
    for (size_t i = 0; i < count; i++) {
        if (!is_read || f.at[i].is_parent || !f.at[i].is_child) {
            kept[kept_count++] = keys[i];
        }
    }
    *only_others = is_read && f.has_parent && !f.is_own_parent;
    void *note = ls_note_make(kept, kept_count, LS_REPEAT_IF_UNCHANGED, size);
    free(kept);
    free(f.at);
    return note;
}

/* ---- inside the statement ---- */

static void count_own_name(void *count, const char *db, const char *table)
{
    *(unsigned *)count += strcmp(db, own.name.db) == 0 && strcmp(table, own.name.table) == 0;
}

/* The server also repeats the table's name for each of its foreign keys to another table. */
static bool may_be_own_parent(bool only_others)
{
    const wsrep_buf_t *events = &own.statement.events;
    unsigned count = 0;

    (void)ls_note_each(own.statement.note.ptr, own.statement.note.len, count_own_name, &count);
    return count > own.kind.own_keys &&
           (!only_others || ls_summary_is(events->ptr, events->len, ls_statement_names_parent));
}

static struct ls_build *add_build(struct ls_provider *p, enum ls_build_way way, bool *only_others)
{
    const struct ls_origin_build_statement *s = &own.statement;
    size_t size = 0;
    void *note = way == LS_BUILD_COPY && s->key_count > own.kind.own_keys
                     ? note_of_parents(&own.name, s->keys, s->key_count, &size, only_others)
                     : NULL;
    struct ls_build *b = ls_builds_use(p, s->first, &p->cluster.self,
                                       note != NULL ? (wsrep_buf_t){note, size} : s->note);

    free(note);
    return b;
}

static _Atomic uint64_t *begin(enum ls_build_way way)
{
    struct ls_provider *p = own.provider;
    const struct ls_origin_build_statement *s = &own.statement;
    const char *why = way == LS_BUILD_EXCLUSIVE ? "the server locks its table exclusively"
                      : way == LS_BUILD_COPY && own.kind.own_keys == 0
                          ? "it copies its table, and is not written as ALTER TABLE"
                          : NULL;
    const struct ls_ddl_event ev = {.type = LS_DDL_LONG_WORK, .turn.can_build = why == NULL};
    struct ls_subject subject;
    bool only_others = false;

    if (ls_ddl_drive(p, s->first, ev, NULL) != LS_NEXT_BUILD) {
        ls_builds_note_blocker(p, s->first,
                               why != NULL ? why : "it has waited too long for its table");
        return NULL;
    }
    ls_builds_note_blocker(p, 0, NULL);
    ls_subject_of(s->events.ptr, s->events.len, &subject);
    own.build = add_build(p, way, &only_others);
    ls_mutex_lock(&p->lock);
    own.build->own = true;
    snprintf(own.build->statement, sizeof(own.build->statement), "%s", subject.statement);
    ls_mutex_unlock(&p->lock);
    ls_build_work_begin(p, own.build, way,
                        own.kind.locks_table ||
                            (way == LS_BUILD_COPY && may_be_own_parent(only_others)));
    return &own.build->rows;
}

/* The report precedes the word, so that the other nodes know the locks when they begin. */
static void leave(bool stops_writers)
{
    LS_ASSERT(own.build != NULL && own.phase == ORDERED);
    ls_isolation_explain(&own.build->dropped, &own.build->reason_code, own.build->reason);
    ls_build_work_leave(own.provider, own.build, stops_writers);
    own.phase = LEAVING;
    ls_isolation_leave();
    own.phase = ORDERED;
    ls_exempt_repeat_timeout();
    ls_info(
        "All nodes build the table of the DDL statement with seqno %lld ahead, while commits go on",
        (long long)own.statement.first);
}

static uint64_t backlog(void)
{
    return ls_build_work_backlog(own.provider, own.build);
}

struct last_step {
    struct ls_build_holders holders;
    int64_t since_us; /* from when it has waited for this node's sessions */
};

/* As on a single server, lock_wait_timeout ends the wait for the table. Less than a second does not
 * count, because the provider's own sessions take short locks too. */
static bool has_timed_out(const struct last_step *s)
{
    const int64_t waited_s = (ls_clock_us() - s->since_us) / 1000000;

    return waited_s > 0 && ls_isolation_times_out((unsigned long)waited_s);
}

/* Waits for the other builders, and for the sessions that would keep the table locked. The server
 * orders no statement during a backup or a pause. */
static bool await_ready(struct ls_provider *p, struct ls_build *b, struct last_step *s)
{
    bool goes_on = true;

    ls_builds_report(p, b, LS_PART_READY);
    ls_server_wait_begin();
    for (bool waits = true; goes_on && waits; goes_on = goes_on && !ls_server_is_killed()) {
        const bool is_held_up = ls_build_holders_block(&s->holders, b);
        if (is_held_up && has_timed_out(s)) {
            goes_on = false;
            break;
        }
        waits = is_held_up || ls_backup_lock_blocks_ddl();
        ls_mutex_lock(&p->lock);
        goes_on = ls_builds_review(p, b);
        waits =
            waits || p->gate.pause != LS_PAUSE_OFF ||
            ls_builders_judge(&b->builders, &p->cluster.config, &b->origin, ls_clock_us()).waits;
        if (goes_on && waits) {
            ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + LS_BUILD_LOOK_US);
        }
        ls_mutex_unlock(&p->lock);
        s->since_us = waits && !is_held_up ? ls_clock_us() : s->since_us;
    }
    ls_server_wait_end();
    return goes_on;
}

static bool return_to_order(void)
{
    LS_ASSERT(own.build != NULL && own.phase == ORDERED);
    *ls_session_replicates() = 1;
    own.phase = RETURNING;
    const bool has_returned = ls_isolation_enter(own.name.db);
    own.phase = ORDERED;
    return has_returned;
}

/* All nodes skip the second statement, and keep what they have built. Before its seqno passes, the
 * build must again give way to appliers. */
static void retreat(struct ls_provider *p, struct ls_build *b)
{
    *ls_session_replicates() = 0;
    ls_mutex_lock(&p->lock);
    b->part = LS_PART_READY;
    ls_mutex_unlock(&p->lock);
    own.phase = RETREATING;
    ls_isolation_leave();
    own.phase = ORDERED;
    ls_exempt_repeat_timeout();
}

/* Returns true when the statement is in the order, and has its table to itself. The server's own
 * request for that lock, which would wait without a limit, is then granted at once. */
static bool take_last_turn(struct ls_provider *p, struct ls_build *b)
{
    struct last_step s = {.since_us = ls_clock_us()};
    bool has_turn = false;

    while (await_ready(p, b, &s) && return_to_order()) {
        has_turn = !ls_build_holders_remain(&s.holders, b) &&
                   ls_isolation_try_table(own.name.db, own.name.table);
        if (has_turn) {
            break;
        }
        retreat(p, b);
        ls_info("The last step of the DDL statement with seqno %lld has not got the lock on its "
                "table. Commits go on, and it tries again unless it was killed",
                (long long)b->seqno);
        ls_build_holders_suspect_all(&s.holders, b);
    }
    ls_build_holders_free(&s.holders);
    return has_turn;
}

static bool finish(bool built)
{
    struct ls_provider *p = own.provider;
    const bool goes_on = built && take_last_turn(p, own.build);

    *ls_session_replicates() = 1;
    ls_build_work_end(p, own.build);
    if (!goes_on && (built || ls_server_is_killed())) { /* else the server names the cause */
        ls_isolation_fail();
    }
    if (!goes_on) {
        ls_origin_build_end(p);
    }
    return goes_on;
}

/* ---- for statement.c ---- */

void ls_origin_build_keep_events(struct ls_piece events)
{
    if (own.kind.is_of_kind) {
        free((void *)own.statement.events.ptr);
        own.statement.events = (wsrep_buf_t){copy_of(events.data, events.len), events.len};
    }
}

void ls_origin_build_begin(struct ls_provider *p, const struct ls_local_toi *t,
                           const wsrep_key_t *keys, size_t count)
{
    static const struct ls_table_build_calls calls = {begin, leave, backlog, finish, false};

    if (own.kind.is_of_kind) {
        ls_builds_note_blocker(p, t->run.seqno,
                               may_build() ? "it waits for its table, or moves it out of InnoDB"
                                           : own.kind.obstacle);
    }
    if (may_build()) {
        own.provider = p;
        own.statement = (struct ls_origin_build_statement){
            .first = t->run.seqno,
            .keys = copy_keys(keys, count),
            .key_count = count,
            .events = own.statement.events,
            .note = {copy_of(t->note, t->note_size), t->note_size},
            .facts = t->facts,
            .flags = t->flags | LS_WS_BUILT};
        own.statement.facts.may_become_unsafe = false; /* the build's lock keeps the definition */
        ls_table_build_watch(&calls, own.name.db, own.name.table);
    }
}

bool ls_origin_build_is_leaving(void)
{
    return own.phase == LEAVING;
}

bool ls_origin_build_is_retreating(void)
{
    return own.phase == RETREATING;
}

const struct ls_origin_build_statement *ls_origin_build_returning(void)
{
    return own.phase == RETURNING ? &own.statement : NULL;
}

bool ls_origin_build_may_finish(bool has_turn)
{
    struct ls_provider *p = own.provider;
    const bool is_killed = ls_server_is_killed();

    ls_mutex_lock(&p->lock);
    own.build->part = LS_PART_READY;
    const bool may = ls_builds_review(p, own.build) && !is_killed;
    own.build->part = may && has_turn ? LS_PART_FINISHING : LS_PART_READY;
    ls_mutex_unlock(&p->lock);
    if (!may) { /* here the server would turn error 1317 into a lock wait timeout */
        ls_server_fail_statement(atomic_load(&own.build->dropped)
                                     ? own.build->reason
                                     : "Query execution was interrupted. No node has changed");
    }
    return may;
}

/* "Cancel" is said only while the build is open, and so never after its statement was executed. */
void ls_origin_build_end(struct ls_provider *p)
{
    if (own.build != NULL) {
        (void)ls_ddl_drive(p, own.statement.first, (struct ls_ddl_event){.type = LS_DDL_CANCEL},
                           NULL);
        ls_isolation_explain(NULL, NULL, NULL);
        ls_builds_release(p, own.build);
        own.build = NULL;
    }
    ls_table_build_unwatch();
    free_statement(&own.statement);
}
