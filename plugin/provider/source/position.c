/* See position.h. */
#include "plugin/provider/source/position.h"

#include "plugin/binlog/ctas.h"
#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/async_replica.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/node/node.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KEY_DEPTH UINT8_MAX /* of no schema, table or row */
/* The certification index takes a key for a hash. These two are inverse modulo 2^64. */
#define SCATTER UINT64_C(0x9e3779b97f4a7c15)
#define GATHER UINT64_C(0xf1de83e19937733d)
constexpr size_t REFUSAL_SIZE = 256;
constexpr int64_t REFUSAL_PAUSE_US = 1'000'000; /* wsrep_restart_slave tries again at once */

#define GTID_FORMAT "%u-%u-%llu"
#define GTID_PARTS(g) (g).domain, (g).server, (g).number

static ls_mutex lock = LS_MUTEX_STATIC; /* innermost */
static struct {
    const char *dir;
    struct ls_uuid token;
    enum ls_source_doubt doubt;
    bool has_refused;            /* the last transaction, at a bar; no restart may forget that */
    struct ls_server_gtid *bars; /* at most one for each domain */
    size_t bar_count;
} state;
static atomic_bool has_token; /* it is on disk, and stays as it is */
static atomic_bool suspended;
static thread_local struct ls_server_gtid last_attached;
static thread_local bool lacks_gtid; /* this replica's last write-set has none, without patches */

/* Makes a token if there is none. `lock` is held. */
static bool save(void)
{
    struct ls_error err = {};

    if (ls_uuid_is_zero(&state.token)) {
        const uint64_t halves[] = {ls_os_random() | 1, ls_os_random()};
        memcpy(state.token.b, halves, sizeof(state.token.b));
    }
    if (ls_recovery_mark_set(state.dir, LS_MARK_SOURCE, &(struct ls_gtid){state.token, state.doubt},
                             &err) != LS_OK) {
        ls_error_log("Cannot save the state of the asynchronous replica: %s. Check the disk",
                     err.text);
        return false;
    }
    atomic_store(&has_token, true);
    return true;
}

bool ls_source_position_open(struct ls_provider *p)
{
    struct ls_gtid mark;
    struct ls_error err = {};

    state.dir = ls_saved_state_dir(p->data.saved);
    const enum ls_rc rc = ls_recovery_mark_read(state.dir, LS_MARK_SOURCE, &mark, &err);
    if (rc == LS_OK) {
        state.token = mark.uuid;
        state.doubt = mark.seqno == LS_SOURCE_SOUND || mark.seqno == LS_SOURCE_CRASHED
                          ? (enum ls_source_doubt)mark.seqno
                          : LS_SOURCE_UNKNOWN;
        atomic_store(&has_token, true);
    } else if (rc != LS_E_NOTFOUND) {
        ls_warn("Cannot read the state of the asynchronous replica: %s. Replication will not "
                "start by itself",
                err.text);
        state.doubt = LS_SOURCE_UNKNOWN;
    }
    return rc != LS_E_NOTFOUND;
}

void ls_source_position_close(void)
{
    atomic_store(&has_token, false);
    free(state.bars);
    memset(&state, 0, sizeof(state));
}

enum ls_source_doubt ls_source_position_doubt(void)
{
    ls_mutex_lock(&lock);
    const enum ls_source_doubt doubt = state.doubt;
    ls_mutex_unlock(&lock);
    return doubt;
}

void ls_source_position_raise_doubt(enum ls_source_doubt doubt, bool creates)
{
    ls_mutex_lock(&lock);
    state.doubt = doubt > state.doubt ? doubt : state.doubt;
    if (creates || atomic_load(&has_token)) {
        (void)save();
    }
    ls_mutex_unlock(&lock);
}

void ls_source_position_lower_doubt(enum ls_source_doubt doubt)
{
    ls_mutex_lock(&lock);
    state.doubt = doubt;
    (void)save();
    ls_mutex_unlock(&lock);
}

void ls_source_position_clear_doubt(void)
{
    ls_mutex_lock(&lock);
    if (state.doubt != LS_SOURCE_SOUND && !state.has_refused) {
        state.doubt = LS_SOURCE_SOUND;
        if (ls_recovery_mark_is_set(state.dir, LS_MARK_SOURCE)) {
            (void)save();
        }
    }
    ls_mutex_unlock(&lock);
}

/* `lock` is held. */
static struct ls_server_gtid *find_bar(unsigned domain)
{
    for (size_t i = 0; i < state.bar_count; i++) {
        if (state.bars[i].domain == domain) {
            return &state.bars[i];
        }
    }
    return NULL;
}

void ls_source_position_suspend(bool is_suspended)
{
    atomic_store(&suspended, is_suspended);
}

void ls_source_position_bar(struct ls_server_gtid applied)
{
    ls_mutex_lock(&lock);
    struct ls_server_gtid *bar = find_bar(applied.domain);
    if (bar == NULL) {
        state.bars = ls_resize(state.bars, (state.bar_count + 1) * sizeof(*state.bars));
        bar = &state.bars[state.bar_count++];
    }
    *bar = applied;
    ls_mutex_unlock(&lock);
}

/* Returns the last GTID that the cluster has, if this one is not after it; number 0: it is. An
 * operator lifts the bar by emptying gtid_slave_pos. No other change of it counts, because a
 * connection by file position moves it too. */
static struct ls_server_gtid barred_upto(struct ls_server_gtid gtid)
{
    struct ls_server_gtid upto = {};

    ls_mutex_lock(&lock);
    const bool has_bar = find_bar(gtid.domain) != NULL;
    ls_mutex_unlock(&lock);
    const bool was_reset = has_bar && ls_async_replica_position(gtid.domain).number == 0;

    ls_mutex_lock(&lock);
    struct ls_server_gtid *bar = find_bar(gtid.domain);
    if (bar != NULL && (was_reset || (gtid.server == bar->server && gtid.number > bar->number))) {
        *bar = state.bars[--state.bar_count];
    } else if (bar != NULL && gtid.server == bar->server) {
        upto = *bar;
    }
    if (bar != NULL && state.has_refused != (upto.number != 0)) {
        state.has_refused = upto.number != 0;
        state.doubt = state.has_refused ? LS_SOURCE_UNKNOWN : LS_SOURCE_SOUND;
        (void)save();
    }
    ls_mutex_unlock(&lock);
    return upto;
}

static struct ls_ws_key token_key(void)
{
    struct ls_ws_key key = {.type = LS_KEY_SHARED, .depth = KEY_DEPTH};

    static_assert(sizeof(key.hash) == sizeof(state.token.b), "a token fills a key");
    memcpy(&key.hash, state.token.b, sizeof(key.hash));
    return key;
}

static struct ls_ws_key gtid_key(struct ls_server_gtid gtid)
{
    const uint64_t lo = gtid.number * SCATTER;

    return (struct ls_ws_key){
        .hash = {.lo = lo, .hi = lo ^ ((uint64_t)gtid.domain << 32 | gtid.server)},
        .type = LS_KEY_SHARED,
        .depth = KEY_DEPTH};
}

/* See ls_replica_refuses_commit() for CREATE TABLE ... SELECT. */
static bool refuse(const char *why)
{
    ls_error_log("A transaction of the asynchronous source is refused: %s", why);
    ls_thread_sleep(REFUSAL_PAUSE_US);
    if (ls_session_creates_table()) {
        ls_server_explain_failure(why);
    } else {
        ls_server_fail_statement(why);
    }
    return false;
}

/* Returns why a node without patches takes this transaction from no replica, or NULL. To find the
 * rows of a CREATE TABLE, a worker has moved back in the relay log that all workers share. */
static const char *obstacle_without_patches(struct ls_piece events)
{
    if (!ls_mirror_is_open() || (ls_async_replica_known() && !ls_async_replica_is_by_sql()) ||
        !ls_description_is_of_replica()) {
        return NULL;
    }
    if (!ls_async_replica_known()) {
        return "Without patches and without the SQL service, this node could apply it twice after "
               "a crash. Update MariaDB, or replicate to another node";
    }
    if (atomic_load(&suspended)) {
        return "This node is checking its position after a start. Nothing is lost";
    }
    return ls_ctas_is_in(events.data, events.len) && ls_server_is_in_transaction() &&
                   ls_description_is_of_worker()
               ? "A parallel worker could apply the rows of this CREATE TABLE ... SELECT twice. "
                 "Nothing is lost. Run: STOP ALL SLAVES; SET GLOBAL slave_parallel_threads = 0; "
                 "START ALL SLAVES"
               : NULL;
}

bool ls_source_position_attach(struct ls_ws_builder *b)
{
    struct ls_server_gtid gtid;

    const struct ls_piece events = ls_ws_ordered_data(b);
    const char *obstacle = obstacle_without_patches(events);

    last_attached.number = 0;
    lacks_gtid = false;
    if (obstacle != NULL) {
        return refuse(obstacle);
    }
    if (!ls_async_replica_known() || !ls_async_replica_ending_gtid(events, &gtid)) {
        lacks_gtid = ls_async_replica_is_by_sql() && ls_description_is_of_replica();
        return true;
    }
    const struct ls_server_gtid upto = barred_upto(gtid);
    if (upto.number != 0) {
        static thread_local char why[REFUSAL_SIZE];
        snprintf(why, sizeof(why),
                 "The cluster has the source's transactions up to " GTID_FORMAT " already. Run "
                 "STOP SLAVE, put that GTID into gtid_slave_pos, and run: CHANGE MASTER TO "
                 "MASTER_USE_GTID=slave_pos; START SLAVE",
                 GTID_PARTS(upto));
        return refuse(why);
    }
    ls_mutex_lock(&lock);
    const bool is_saved = atomic_load(&has_token) || save();
    ls_mutex_unlock(&lock);
    if (!is_saved) {
        return refuse("Cannot write lockstep-source.dat. Check the disk, and run START SLAVE");
    }
    const struct ls_ws_key keys[] = {token_key(), gtid_key(gtid)};
    if (ls_ws_add_entry(b, &keys[0]) != LS_OK || ls_ws_add_entry(b, &keys[1]) != LS_OK) {
        return refuse("The write-set exceeds repl.max_ws_size. Raise it, and run START SLAVE");
    }
    last_attached = gtid;
    return true;
}

bool ls_source_position_find(const struct ls_ws_view *view, struct ls_server_gtid *out)
{
    struct ls_ws_key key;

    if (!atomic_load(&has_token) || view->key_count < 2 || !ls_async_replica_known()) {
        return false;
    }
    const struct ls_ws_key token = token_key();
    ls_ws_view_key(view, view->key_count - 2, &key);
    if (key.hash.lo != token.hash.lo || key.hash.hi != token.hash.hi) {
        return false;
    }
    ls_ws_view_key(view, view->key_count - 1, &key);
    const uint64_t ids = key.hash.hi ^ key.hash.lo;
    *out = (struct ls_server_gtid){
        .domain = (unsigned)(ids >> 32), .server = (uint32_t)ids, .number = key.hash.lo * GATHER};
    return true;
}

void ls_source_position_applied(struct ls_server_gtid gtid)
{
    if (ls_async_replica_write_position(gtid, LS_POSITION_ADVANCE)) {
        ls_info("The source's transaction " GTID_FORMAT " is applied from the write-set log, and "
                "gtid_slave_pos has it now",
                GTID_PARTS(gtid));
    } else {
        ls_error_log("The cluster has the source's transaction " GTID_FORMAT ", but it cannot be "
                     "written to mysql.gtid_slave_pos. Put it into @@gtid_slave_pos before you run "
                     "START SLAVE",
                     GTID_PARTS(gtid));
        ls_source_position_raise_doubt(LS_SOURCE_UNKNOWN, true);
    }
    ls_source_position_bar(gtid);
}

static void write_for_thread(struct ls_server_gtid gtid, enum ls_position_write how)
{
    if (!ls_async_replica_write_position(gtid, how)) {
        ls_error_log("Cannot write the source's transaction " GTID_FORMAT " to "
                     "mysql.gtid_slave_pos. After the next start, replication waits until you have "
                     "checked @@gtid_slave_pos",
                     GTID_PARTS(gtid));
        ls_source_position_raise_doubt(LS_SOURCE_UNKNOWN, true);
    }
}

void ls_source_position_replays(const struct ls_ws_view *view)
{
    struct ls_server_gtid gtid;

    if (ls_source_position_find(view, &gtid)) {
        write_for_thread(gtid, LS_POSITION_ADD_ROW);
    }
}

void ls_source_position_executed(void)
{
    if (last_attached.number != 0) {
        write_for_thread(last_attached, LS_POSITION_AHEAD);
    }
    last_attached.number = 0;
}

bool ls_source_position_make_up(void)
{
    struct ls_server_gtid gtid = last_attached;

    if (lacks_gtid && !ls_replica_sql_find_logged(&gtid)) {
        gtid.number = 0;
    }
    last_attached.number = 0;
    lacks_gtid = false;
    if (gtid.number != 0) {
        write_for_thread(gtid, LS_POSITION_ADVANCE);
    }
    return gtid.number != 0;
}
