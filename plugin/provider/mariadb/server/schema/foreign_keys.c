/* Starts a reader for each update. Only that thread changes the list, so it needs the lock only to
 * do so. */
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/foreign_key_list.h"
#include "plugin/provider/mariadb/server/schema/foreign_key_update.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include "plugin/server/constants.h"
#include "plugin/sql/head.h"
#include "plugin/sql/search.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A wrong guess of any of these only costs time, or the slow path. */
constexpr int64_t WAIT_US = 10'000'000;
constexpr int64_t LATCHED_WAIT_US = 1'000'000;
constexpr int64_t PATIENCE_MIN_US = 2000;
constexpr int64_t UNFINISHED_US = 1'000'000;
constexpr int64_t RETRY_US = 1'000'000;
constexpr int64_t LOG_US = 60'000'000;

#define CHECKING "running"
#define UNREADABLE "failed: cannot read InnoDB's list"

/* How far the list reaches. */
struct progress {
    uint64_t generation; /* of changed_tables.h */
    uint64_t update;     /* the number of one, from 1 */
};

static _Atomic int64_t reader_seen_us; /* when it has last made progress */
static _Atomic uint64_t full_readings, unknown_links;

static ls_mutex lock = LS_MUTEX_STATIC;
static struct {
    ls_cond read;
    ls_thread reader;
    bool started, has_reader, is_reading;
    uint64_t updates; /* that have begun */
    struct ls_foreign_key_list *list;
    struct progress of_all, of_others;  /* for all tables; for those that are not `outdated` */
    const struct ls_name_set *outdated; /* NULL outside of an update's second step */
    struct ls_name_set wanted;          /* tables that need more than the list has */
    struct ls_table_set lacking;        /* the children that have the columns which they need */
    /* Each question has these tried again, until a full reading has included them. */
    struct {
        struct ls_table_set tables;
        int64_t since_us, tried_us;
        bool are_included;
    } unfinished;
    bool wants_check;
    char check[LS_FK_CHECK_SIZE]; /* the result of the last one */
    int64_t full_reading_us, retry_us, log_us;
} state;

/* ---- comparing two lists ---- */

/* Compares two lists of foreign keys by the answers that they give for each table.
 *
 * Sums up hashes, because the order of a table's foreign keys depends on its history. */

/* Reads the columns that the list lacks from the children's definitions. */
static void fk_check_add_columns(struct ls_own_session *s, struct ls_foreign_key_list *list)
{
    size_t count;
    uint64_t *names = ls_foreign_key_list_names(list, &count);

    for (size_t i = 0; i < count; i++) {
        struct ls_table_set children = {};

        (void)ls_foreign_key_list_lacks_columns(list, names[i], &children);
        for (size_t k = 0; k < children.count; k++) {
            struct ls_foreign_key_array keys = {};

            if (ls_foreign_keys_query_child(s, children.at[k].path, &keys) == 0) {
                ls_foreign_key_list_replace(list, children.at[k].path, &keys);
            }
        }
        ls_table_set_free(&children);
    }
    free(names);
}

static uint64_t hash_relatives(const struct ls_foreign_key_list *list, uint64_t name, bool parents)
{
    size_t count;
    uint64_t *names = ls_foreign_key_list_relatives(list, name, parents, &count), sum = 0;

    for (size_t i = 0; i < count; i++) {
        sum += ls_hash64_seeded(&names[i], sizeof(names[i]), parents);
    }
    free(names);
    return sum;
}

static uint64_t hash_end(const struct ls_fk_end *e)
{
    const uint64_t head[] = {e->is_parent, e->kind, e->parent, e->count};
    uint64_t hash = ls_hash64(head, sizeof(head));

    hash = ls_hash64_seeded(e->parent_columns, e->count * sizeof(*e->parent_columns), hash);
    hash = ls_hash64_seeded(e->child_columns, e->count * sizeof(*e->child_columns), hash);
    return ls_hash64_seeded(e->forms, e->count, hash);
}

static uint64_t hash_table(struct ls_foreign_key_list *list, uint64_t name, bool with_columns)
{
    uint64_t sum = hash_relatives(list, name, true) + hash_relatives(list, name, false);
    bool has_unknown = false;
    size_t count;

    if (!with_columns) {
        return sum;
    }
    const struct ls_table_links l = ls_foreign_key_list_links(list, name, &has_unknown);
    const uint64_t links[] = {l.to_parents, l.from_children, l.columns,
                              l.indexes,    l.exact,         l.reached};
    struct ls_fk_end *ends = ls_foreign_key_list_ends(list, name, &count);

    for (size_t i = 0; i < count; i++) {
        sum += hash_end(&ends[i]);
    }
    free(ends);
    return sum + ls_hash64(links, sizeof(links));
}

static const char *compare_tables_of(const struct ls_foreign_key_list *list,
                                     struct ls_foreign_key_list *kept,
                                     struct ls_foreign_key_list *read)
{
    const char *path = NULL;
    size_t count;
    uint64_t *names = ls_foreign_key_list_names(list, &count);

    for (size_t i = 0; i < count && path == NULL; i++) {
        const bool with_columns = !ls_foreign_key_list_lacks_columns(kept, names[i], NULL);

        if (hash_table(kept, names[i], with_columns) != hash_table(read, names[i], with_columns)) {
            path = ls_foreign_key_list_path(list, names[i]);
            path = path != NULL ? path : "with a very long name";
        }
    }
    free(names);
    return path;
}

/* Returns the path of a table that the lists describe differently, which lives as long as they do;
 * or NULL. A table of which `kept` lacks columns is compared only by its relatives. */
static const char *fk_check_compare(struct ls_foreign_key_list *kept,
                                    struct ls_foreign_key_list *read)
{
    const char *path = compare_tables_of(read, kept, read);

    return path != NULL ? path : compare_tables_of(kept, kept, read);
}

/* ---- the reader ---- */

static void note_progress(void)
{
    atomic_store(&reader_seen_us, ls_clock_us());
}

static void note_failure(unsigned error)
{
    const int64_t now_us = ls_clock_us();

    state.retry_us = now_us + RETRY_US;
    if (now_us >= state.log_us) {
        state.log_us = now_us + LOG_US;
        ls_warn("Cannot read information_schema.INNODB_SYS_FOREIGN (error %u). The other nodes "
                "apply this node's transactions one at a time, and this node syncs InnoDB after "
                "each update or delete. Check that the plugin innodb_sys_foreign is not turned off",
                error);
    }
}

static void copy_set(struct ls_table_set *to, const struct ls_table_set *from)
{
    ls_table_set_free(to);
    for (size_t i = 0; i < from->count; i++) {
        ls_table_set_add(to, from->at[i].path, true);
    }
}

/* Only the whole list has the foreign keys of a table that is still locked. It is read if they are
 * wanted, or to spare all other transactions the attempts during a long CREATE ... SELECT. */
static void follow_unfinished(struct ls_fk_update *u, const struct ls_name_set *wanted)
{
    const int64_t now_us = ls_clock_us();
    bool is_wanted = false;

    for (size_t i = 0; i < u->unfinished.count; i++) {
        const char *path = u->unfinished.at[i].path;

        if (!ls_table_set_has(&state.unfinished.tables, path)) {
            state.unfinished.since_us = now_us;
            state.unfinished.are_included = false;
        }
        is_wanted |= ls_name_set_has(wanted, ls_foreign_keys_name(path));
    }
    copy_set(&state.unfinished.tables, &u->unfinished);
    state.unfinished.tried_us = now_us;
    if (u->unfinished.count > 0 && u->knows_outdated &&
        (is_wanted ||
         (!state.unfinished.are_included && now_us - state.unfinished.since_us > UNFINISHED_US))) {
        u->reads_all = true;
        state.unfinished.are_included = !is_wanted || u->unfinished.count == 1;
        for (size_t i = 0; i < u->unfinished.count; i++) {
            (void)ls_name_set_add(&u->outdated, ls_foreign_keys_name(u->unfinished.at[i].path));
        }
    }
}

static void run_update(struct ls_fk_update *u, const struct ls_name_set *wanted, uint64_t number)
{
    ls_fk_update_read_changed(u);
    ls_mutex_lock(&lock);
    follow_unfinished(u, wanted);
    if (u->knows_outdated) {
        state.of_others = (struct progress){u->generation, number};
        state.outdated = &u->outdated;
        ls_cond_broadcast(&state.read);
    }
    ls_mutex_unlock(&lock);

    const int64_t began_us = ls_clock_us();
    ls_fk_update_read_rest(u);
    if (u->whole != NULL) {
        state.full_reading_us = ls_clock_us() - began_us;
        atomic_fetch_add(&full_readings, 1);
    }
}

/* Returns the list that is no longer in use, or NULL. */
static struct ls_foreign_key_list *publish(struct ls_fk_update *u, uint64_t number)
{
    struct ls_foreign_key_list *old = NULL;

    if (u->error == 0 && u->whole == NULL) {
        ls_fk_update_apply(u, state.list);
    } else {
        old = state.list;
        state.list = u->whole;
    }
    if (u->error != 0) {
        note_failure(u->error);
    }
    state.of_all = state.of_others = (struct progress){u->generation, number};
    state.outdated = NULL;
    return old;
}

/* Returns the full reading for a check, or NULL. */
static struct ls_foreign_key_list *read_for_check(struct ls_own_session *s)
{
    struct ls_foreign_key_array keys = {};

    if (ls_foreign_keys_query_all(s, &keys) != 0) {
        return NULL;
    }
    struct ls_foreign_key_list *list = ls_foreign_key_list_make(&keys);
    fk_check_add_columns(s, list);
    return list;
}

/* Returns the list that is no longer in use, or NULL. */
static struct ls_foreign_key_list *check_against(struct ls_foreign_key_list *read)
{
    struct ls_foreign_key_list *kept = state.list;
    const char *result = read == NULL || kept == NULL ? UNREADABLE : "equal";
    const char *table = read != NULL && kept != NULL ? fk_check_compare(kept, read) : NULL;

    if (!state.wants_check) {
        snprintf(state.check, sizeof(state.check), "%s%s", table != NULL ? "differed: " : result,
                 table != NULL ? table : "");
    }
    if (table == NULL) {
        return read;
    }
    ls_warn("The foreign keys that this node knew of the table %s differed from the server's. It "
            "now has the server's. Unless DDL ran meanwhile, report this as a bug",
            table);
    state.list = read;
    return kept;
}

/* Returns whether a check has been asked for meanwhile, for which no thread waits. */
static bool update_once(void)
{
    struct ls_own_session s;
    struct ls_fk_update u = {.session = &s, .note_progress = note_progress};

    ls_mutex_lock(&lock);
    const uint64_t number = ++state.updates;
    const bool checks = state.wants_check;
    struct ls_name_set wanted = state.wanted;
    u.list = state.list;
    u.patience_us = PATIENCE_MIN_US + state.full_reading_us;
    u.wanted = state.lacking;
    copy_set(&u.unfinished, &state.unfinished.tables);
    state.wanted = (struct ls_name_set){};
    state.lacking = (struct ls_table_set){};
    state.wants_check = false;
    ls_mutex_unlock(&lock);

    u.error = ls_own_session_open(&s)
                  ? ls_own_session_query(&s, "SET lock_wait_timeout = 0", NULL, NULL)
                  : LS_ER_NOT_SUPPORTED_YET;
    if (u.error == 0) {
        run_update(&u, &wanted, number);
    }
    struct ls_foreign_key_list *read = checks && u.error == 0 ? read_for_check(&s) : NULL;
    ls_own_session_close(&s);

    ls_mutex_lock(&lock);
    struct ls_foreign_key_list *old = publish(&u, number);
    read = checks ? check_against(read) : NULL;
    const bool goes_on = state.wants_check && state.started;
    state.is_reading = goes_on;
    ls_cond_broadcast(&state.read);
    ls_mutex_unlock(&lock);
    ls_foreign_key_list_free(old);
    ls_foreign_key_list_free(read);
    ls_fk_update_free(&u);
    ls_name_set_free(&wanted);
    return goes_on;
}

static void *read_list(void *arg)
{
    while (update_once()) {
    }
    return NULL;
}

/* False: none is running, and none can be started now. */
static bool start_reader(void)
{
    if (state.is_reading) {
        return true;
    }
    if (!state.started || !ls_own_session_known() || ls_clock_us() < state.retry_us) {
        return false;
    }
    if (state.has_reader) {
        ls_thread_join(state.reader);
    }
    note_progress();
    state.has_reader = ls_thread_start(&state.reader, "ls-foreign", read_list, NULL);
    state.is_reading = state.has_reader;
    return state.is_reading;
}

/* ---- questions ---- */

static bool reaches(struct progress has, struct progress needed)
{
    return state.list != NULL && has.generation >= needed.generation && has.update >= needed.update;
}

static bool is_current(uint64_t name, struct progress needed, bool needs_all)
{
    return reaches(state.of_all, needed) || (!needs_all && reaches(state.of_others, needed) &&
                                             !ls_name_set_has(state.outdated, name));
}

/* With the lock. Returns whether the list is current for the table. */
static bool await(uint64_t name, struct progress needed, bool needs_all, int64_t wait_us)
{
    while (!is_current(name, needed, needs_all)) {
        if (!start_reader() || ls_clock_us() >= atomic_load(&reader_seen_us) + wait_us) {
            return false;
        }
        (void)ls_cond_wait_until(&state.read, &lock, atomic_load(&reader_seen_us) + wait_us);
    }
    return true;
}

static bool should_try_unfinished(void)
{
    return state.unfinished.tables.count > 0 &&
           (!state.unfinished.are_included ||
            ls_clock_us() - state.unfinished.tried_us > UNFINISHED_US);
}

/* Whether this session runs a CREATE TABLE ... SELECT that gives its table no foreign key. */
static bool creates_table_without_parent(void)
{
    const struct ls_server_text *text = ls_session_text();

    if (text == NULL) {
        return false;
    }
    const struct ls_statement st = ls_statement_of(text->str, text->length);
    return st.verb == LS_VERB_CREATE && st.target == LS_ON_TABLE &&
           !ls_words_has(&(struct ls_logged_sql){text->str, text->length, ""}, "REFERENCES");
}

static bool is_unfinished(uint64_t name)
{
    for (size_t i = 0; i < state.unfinished.tables.count && !state.unfinished.are_included; i++) {
        if (ls_foreign_keys_name(state.unfinished.tables.at[i].path) == name) {
            return !creates_table_without_parent();
        }
    }
    return false;
}

/* Takes the lock, and returns whether the list is current for the table. Later DDL either does not
 * concern the rows that this transaction has written, or aborts the transaction. */
static bool lock_list(uint64_t name, int64_t wait_us)
{
    struct progress needed = {.generation = ls_changed_tables_generation()};

    ls_mutex_lock(&lock);
    needed.update = should_try_unfinished() ? state.updates + 1 : 0;
    if (!await(name, needed, false, wait_us)) {
        return false;
    }
    if (is_unfinished(name)) {
        (void)ls_name_set_add(&state.wanted, name);
        needed.update = state.updates + 1;
        if (!await(name, needed, true, wait_us)) {
            return false;
        }
    }
    if (ls_foreign_key_list_lacks_columns(state.list, name, &state.lacking)) {
        needed.update = state.updates + 1;
        return await(name, needed, true, wait_us);
    }
    return true;
}

static struct ls_table_links links_of(uint64_t name, int64_t wait_us)
{
    struct ls_table_links links = {.known = false};
    bool has_unknown = !lock_list(name, wait_us);

    if (!has_unknown) {
        links = ls_foreign_key_list_links(state.list, name, &has_unknown);
    }
    ls_mutex_unlock(&lock);
    if (has_unknown) {
        atomic_fetch_add(&unknown_links, 1);
    }
    return links;
}

struct ls_table_links ls_foreign_keys_of(uint64_t name)
{
    return links_of(name, WAIT_US);
}

struct ls_table_links ls_foreign_keys_of_latched(uint64_t name)
{
    return links_of(name, LATCHED_WAIT_US);
}

bool ls_foreign_keys_ends(uint64_t name, struct ls_fk_end **ends, size_t *count)
{
    const bool is_known = lock_list(name, WAIT_US);

    if (is_known) {
        *ends = ls_foreign_key_list_ends(state.list, name, count);
    }
    ls_mutex_unlock(&lock);
    return is_known;
}

static bool find_relatives(uint64_t name, bool wants_parents, uint64_t **relatives, size_t *count)
{
    const bool is_known = lock_list(name, WAIT_US);

    if (is_known) {
        *relatives = ls_foreign_key_list_relatives(state.list, name, wants_parents, count);
    }
    ls_mutex_unlock(&lock);
    return is_known;
}

bool ls_foreign_keys_children(uint64_t name, uint64_t **children, size_t *count)
{
    return find_relatives(name, false, children, count);
}

bool ls_foreign_keys_parents(uint64_t name, uint64_t **parents, size_t *count)
{
    return find_relatives(name, true, parents, count);
}

bool ls_foreign_keys_table(uint64_t name, struct ls_fk_table *out)
{
    const char *path = lock_list(name, WAIT_US) ? ls_foreign_key_list_path(state.list, name) : NULL;
    const bool is_known = path != NULL && ls_frm_names(path, out->schema, out->table);

    ls_mutex_unlock(&lock);
    return is_known;
}

bool ls_foreign_keys_may_cascade(uint64_t from, uint64_t to)
{
    const bool may =
        !lock_list(from, WAIT_US) || ls_foreign_key_list_cascades(state.list, from, to);

    ls_mutex_unlock(&lock);
    return may;
}

struct ls_fk_counts ls_foreign_keys_counts(void)
{
    return (struct ls_fk_counts){atomic_load(&full_readings), atomic_load(&unknown_links)};
}

void ls_foreign_keys_begin_check(void)
{
    ls_mutex_lock(&lock);
    state.wants_check = start_reader();
    snprintf(state.check, sizeof(state.check), "%s", state.wants_check ? CHECKING : UNREADABLE);
    ls_mutex_unlock(&lock);
}

void ls_foreign_keys_check_result(char out[LS_FK_CHECK_SIZE])
{
    ls_mutex_lock(&lock);
    memcpy(out, state.check, sizeof(state.check));
    ls_mutex_unlock(&lock);
}

void ls_foreign_keys_start(void)
{
    ls_mutex_lock(&lock);
    ls_cond_init(&state.read);
    state.started = true;
    ls_mutex_unlock(&lock);
}

void ls_foreign_keys_stop(void)
{
    ls_mutex_lock(&lock);
    const bool has_reader = state.has_reader;
    state.started = state.has_reader = false;
    ls_mutex_unlock(&lock);
    if (has_reader) {
        ls_thread_join(state.reader);
    }
    ls_mutex_lock(&lock);
    ls_foreign_key_list_free(state.list);
    state.list = NULL;
    ls_name_set_free(&state.wanted);
    ls_table_set_free(&state.lacking);
    ls_table_set_free(&state.unfinished.tables);
    ls_cond_destroy(&state.read);
    ls_mutex_unlock(&lock);
    ls_changed_tables_stop();
}
