/* Wraps the virtual function through which the server writes a prepared transaction to its binary
 * log. The function's slot is found by its address, so no layout of the class is assumed. */
#include "plugin/provider/mariadb/hooks/binlog.h"

#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/binlog_files.h"
#include "plugin/server/constants.h"

#include <stdatomic.h>
#include <string.h>

#define OPTIONS_OF_GROUP (LS_OPTION_NOT_AUTOCOMMIT | LS_OPTION_BEGIN | LS_OPTION_GTID_BEGIN)
#define OTHER_DOMAIN 0xa5c3e197u /* an unlikely one */

/* The Xid that the server gives a transaction: this prefix, its server id and its query id. */
#define XID_PREFIX "MySQLXid"

static const void *logging_variable, *options_variable, *gtid_variable, *domain_variable;
static volatile char *strict_mode; /* gtid_strict_mode; NULL: not found */
static bool is_hooked;
static struct ls_binlog_calls calls;
static atomic_bool is_watched, offsets_xids;
static _Atomic size_t xid_place; /* in a connection; 0: not found yet */

static thread_local struct {
    uint64_t seqno;
    enum ls_binlog_way way;
    bool has_xid;
    bool must_commit;
    bool omitted; /* by ls_binlog_omit() */
} commit;

static thread_local struct {
    bool set;
    uint32_t domain;
} hidden;

static void *session_slot(const void *variable, void *connection)
{
    return (void *)ls_symbols.session_slot(variable, connection, NULL);
}

/* The session's option bits are the storage of sql_log_off. */
static bool set_logging(void *connection, bool on)
{
    long long *options = session_slot(options_variable, connection);
    char *logging = session_slot(logging_variable, connection);

    if ((*logging != 0) == on) {
        return false;
    }
    *logging = (char)on;
    *options = on ? *options | LS_OPTION_BIN_LOG : *options & ~LS_OPTION_BIN_LOG;
    return true;
}

/* 0: it has another kind of Xid, as a certified transaction or an XA transaction does. */
static uint64_t read_xid(void *connection, struct ls_server_xid *xid)
{
    uint64_t number = 0;

    ls_symbols.get_xid(connection, xid);
    if (xid->format == 1 && xid->global_size == LS_MYSQL_XID_GTRID_LEN && xid->branch_size == 0 &&
        memcmp(xid->data, XID_PREFIX, strlen(XID_PREFIX)) == 0) {
        memcpy(&number, xid->data + LS_MYSQL_XID_OFFSET, sizeof(number));
    }
    return number;
}

/* The server hands out only a copy of the Xid. The original is found by its bytes, and a change
 * stays only if the next copy shows it. */
void ls_binlog_before_prepare(void)
{
    const size_t head = offsetof(struct ls_server_xid, data), size = head + LS_MYSQL_XID_GTRID_LEN;
    char *connection = atomic_load(&offsets_xids) ? ls_server_connection() : NULL;
    struct ls_server_xid xid = {};
    const uint64_t number = connection != NULL ? read_xid(connection, &xid) : 0;
    const uint64_t changed = number + LS_BINLOG_OFFSET;

    if (number == 0 || number >= LS_BINLOG_TAG) {
        return;
    }
    const size_t place = atomic_load(&xid_place);
    char *at = memmem(connection + place, place != 0 ? size : LS_THD_BYTES_MIN, &xid, size);
    if (at == NULL) {
        return;
    }
    memcpy(at + head + LS_MYSQL_XID_OFFSET, &changed, sizeof(changed));
    if (read_xid(connection, &xid) != changed) {
        memcpy(at + head + LS_MYSQL_XID_OFFSET, &number, sizeof(number));
    } else if (place == 0) {
        atomic_store(&xid_place, (size_t)(at - connection));
    }
}

bool ls_binlog_offset_xids(void)
{
    atomic_store(&offsets_xids, is_hooked && ls_symbols.get_xid != NULL);
    return atomic_load(&offsets_xids);
}

bool ls_binlog_offsets_xids(void)
{
    return atomic_load(&offsets_xids);
}

static bool is_logging(void *connection)
{
    return *(const char *)session_slot(logging_variable, connection) != 0;
}

/* The GTID that the connection's next event group gets. Number 0: the next of that domain. */
static struct ls_binlog_gtid next_gtid(void *connection)
{
    return (struct ls_binlog_gtid){*(uint32_t *)session_slot(domain_variable, connection),
                                   *(uint64_t *)session_slot(gtid_variable, connection)};
}

uint64_t ls_binlog_last_gtid(uint32_t domain)
{
    struct ls_server_gtid last;

    return ls_symbols.last_gtid((void *)ls_symbols.binlog_object, domain, &last) ? last.number : 0;
}

uint64_t ls_binlog_last_own_gtid(uint32_t domain)
{
    const struct ls_symbols *s = &ls_symbols;
    const void *id =
        s->global_slot != NULL ? s->find_variable("server_id", strlen("server_id")) : NULL;
    struct ls_server_gtid last;

    return id != NULL && s->last_gtid((void *)s->binlog_object, domain, &last) &&
                   last.server == *(const unsigned long *)s->global_slot(id, NULL, NULL)
               ? last.number
               : 0;
}

static bool has_reached(struct ls_binlog_gtid gtid)
{
    return gtid.number != 0 && gtid.number <= ls_binlog_last_gtid(gtid.domain);
}

bool ls_binlog_is_strict(void)
{
    return strict_mode != NULL && *strict_mode != 0;
}

void ls_binlog_admit(struct ls_binlog_gtid gtid)
{
    if (ls_binlog_is_strict()) {
        *strict_mode = 0;
        calls.relaxed(calls.ctx, gtid);
    }
}

static void admit_replicated(void *connection)
{
    if (ls_binlog_is_strict() && is_logging(connection) && has_reached(next_gtid(connection))) {
        ls_binlog_admit(next_gtid(connection));
    }
}

static bool has_events(void *connection)
{
    const struct ls_symbols *s = &ls_symbols;
    void *cache =
        s->row_cache != NULL && s->cache_size != NULL ? s->row_cache(connection, true) : NULL;

    return cache != NULL && s->cache_size(cache) > 0;
}

/* An unreplicated commit in the cluster's domain takes the GTID of the next replicated one. That
 * one can join the same group commit, and would then be checked too early. */
static void admit_successor(void *connection)
{
    const struct ls_binlog_gtid own = next_gtid(connection);
    uint32_t domain;

    if (ls_binlog_is_strict() && atomic_load(&is_watched) && own.number == 0 &&
        ls_server_gtid_domain(&domain) && own.domain == domain && is_logging(connection) &&
        has_events(connection)) {
        ls_binlog_admit((struct ls_binlog_gtid){domain, ls_binlog_last_gtid(domain) + 1});
    }
}

bool ls_binlog_shares_domain(uint32_t domain)
{
    return ls_symbols.global_slot == NULL ||
           *(const uint32_t *)ls_symbols.global_slot(domain_variable, NULL, NULL) == domain;
}

/* The Xid of a replicated transaction is its seqno. A stream commits on a connection of its own,
 * which only this call shows. */
static int log_commit(void *log, void *connection, unsigned long long xid, bool all,
                      bool prepare_ordered, bool commit_ordered)
{
    ls_slot_note(LS_SLOT_BINLOG_COMMIT);
    bool ordered = xid == commit.seqno;
    enum ls_binlog_way way = ordered ? commit.way : LS_BINLOG_UNTAGGED;
    bool is_logged = way == LS_BINLOG_OMITTED ||
                     (way == LS_BINLOG_UNLESS_LOGGED && has_reached(next_gtid(connection)));
    bool silenced = is_logged && set_logging(connection, false);
    bool lacks_offset = !ordered && xid != 0 && xid < LS_BINLOG_TAG && atomic_load(&offsets_xids) &&
                        atomic_load(&is_watched);

    if (ordered && xid != 0) {
        admit_replicated(connection);
    } else {
        admit_successor(connection);
    }
    commit.way = LS_BINLOG_UNTAGGED;
    commit.has_xid = true;
    xid += lacks_offset ? LS_BINLOG_OFFSET : 0;
    xid += way == LS_BINLOG_UNTAGGED ? 0 : LS_BINLOG_TAG;
    const bool is_exempt = ordered && ls_exempt_commit_begin(connection);
    int cookie = ls_symbols.log_commit(log, connection, xid, all, prepare_ordered, commit_ordered);
    if (is_exempt) {
        ls_exempt_commit_end(connection);
    }
    if (cookie == 0 && ordered && commit.must_commit) {
        calls.failed(calls.ctx, (int64_t)commit.seqno);
    }
    if (cookie != 0 && lacks_offset) {
        calls.must_sync(calls.ctx);
    }
    if (cookie != 0 && ordered && xid != 0 && is_logging(connection)) {
        calls.written(calls.ctx);
    }
    commit.must_commit = false;
    if (silenced) {
        set_logging(connection, true);
    }
    return cookie;
}

static const void *find_variable(const char *name)
{
    return ls_symbols.find_variable(name, strlen(name));
}

bool ls_hook_binlog_commit(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void *slot = ls_slot_find((const void *)s->binlog_table, s->binlog_table_size,
                              (ls_slot_function *)s->log_commit);

    if (slot == NULL || *s->binlog_object != s->binlog_table + LS_VTABLE_HEAD) {
        return false;
    }
    if (!*s->has_binlog) {
        return true;
    }
    logging_variable = find_variable("sql_log_bin");
    options_variable = find_variable("sql_log_off");
    gtid_variable = find_variable("gtid_seq_no");
    domain_variable = find_variable("gtid_domain_id");
    if (domain_variable == NULL || logging_variable == NULL || options_variable == NULL ||
        gtid_variable == NULL) {
        return false;
    }
    const void *strict = s->global_slot != NULL ? find_variable("gtid_strict_mode") : NULL;
    strict_mode = strict != NULL ? (volatile char *)s->global_slot(strict, NULL, NULL) : NULL;
    is_hooked = ls_slot_replace(slot, (ls_slot_function *)log_commit);
    return is_hooked;
}

bool ls_binlog_watch(const struct ls_binlog_calls *given)
{
    calls = *given;
    atomic_store(&is_watched, true);
    return is_hooked;
}

void ls_binlog_commit_as(int64_t seqno, enum ls_binlog_way way)
{
    commit.seqno = (uint64_t)seqno;
    commit.way = way;
    commit.has_xid = false;
    commit.must_commit = true;
}

void ls_binlog_commit_has_error(void)
{
    commit.must_commit = false;
}

void ls_binlog_omit(void)
{
    void *connection = ls_server_connection();

    commit.omitted |= connection != NULL && set_logging(connection, false);
}

void ls_binlog_commit_leaves(int64_t seqno, bool may_be_logged)
{
    void *connection = ls_server_connection();

    if (connection == NULL || commit.seqno != (uint64_t)seqno || commit.has_xid) {
        return;
    }
    if (may_be_logged && has_reached(next_gtid(connection))) {
        ls_binlog_omit();
    }
    admit_replicated(connection);
}

bool ls_binlog_session_logs(void)
{
    void *connection = is_hooked ? ls_server_connection() : NULL;

    return connection == NULL || is_logging(connection);
}

void ls_binlog_begin_group(void)
{
    *(long long *)session_slot(options_variable, ls_server_connection()) |= OPTIONS_OF_GROUP;
}

void ls_binlog_resume(void)
{
    void *connection = commit.omitted ? ls_server_connection() : NULL;

    commit.omitted = false;
    if (connection != NULL) {
        set_logging(connection, true);
    }
}

void ls_binlog_forget_gtid(void)
{
    void *connection = gtid_variable != NULL ? ls_server_connection() : NULL;

    if (connection != NULL) {
        *(uint64_t *)session_slot(gtid_variable, connection) = 0;
    }
}

void ls_binlog_drop_gtid(void)
{
    void *connection = gtid_variable != NULL ? ls_server_connection() : NULL;

    if (connection != NULL && domain_variable != NULL && ls_symbols.global_slot != NULL &&
        ls_server_gtid_mode()) {
        ls_binlog_forget_gtid();
        *(uint32_t *)session_slot(domain_variable, connection) =
            *(const uint32_t *)ls_symbols.global_slot(domain_variable, connection, NULL);
    }
}

void ls_binlog_hide_domain(void)
{
    hidden.set = ls_symbols.gtid_domain_changed != NULL && ls_server_gtid_domain(&hidden.domain);
    if (hidden.set) {
        *ls_symbols.gtid_domain = hidden.domain ^ OTHER_DOMAIN;
    }
}

void ls_binlog_show_domain(void)
{
    if (hidden.set) {
        hidden.set = false;
        (void)ls_server_set_gtid_domain(hidden.domain);
    }
}
