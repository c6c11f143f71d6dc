/* Takes the place of val_int() in the virtual tables of the four functions.
 *
 * An argument must be evaluated only once. The server's function therefore runs on a stand-in for
 * the item, whose arguments repeat their values. Where an item keeps its fields is found by running
 * those functions on stand-ins too. */
#include "plugin/provider/mariadb/hooks/named_locks.h"

#include "plugin/provider/mariadb/hooks/read_lock.h"
#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/locks/lock_holders.h"
#include "plugin/provider/mariadb/server/session/client_request.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include "plugin/records/lock.h"
#include "plugin/server/constants.h"
#include "plugin/sql/lock_releases.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define TIMEOUT_MAX_S 1e9
#define TICKET_BUCKETS 4093
#define SAMPLE "#lockstep-named-locks"

enum function { GET_LOCK, RELEASE_LOCK, IS_FREE_LOCK, IS_USED_LOCK, FUNCTIONS };

typedef long long val_int(void *item);
typedef struct ls_server_string *val_str(void *item, struct ls_server_string *buffer);
typedef double val_real(void *item);

/* Stands in for an Item. The server sees only `words`. */
struct item {
    void *words[LS_LOCK_ITEM_WORDS_MAX];
    struct ls_server_string *text;
    double number;
    struct ls_server_string *buffer; /* that val_str() was offered; NULL: it was not called */
};

/* Constant once the hook is installed. */
static struct {
    val_int *usual[FUNCTIONS];
    size_t buffer_offset[FUNCTIONS];
    size_t args_word, null_offset;
    size_t str_slot, real_slot;
    ls_slot_function *functions[LS_ITEM_SLOTS_MAX]; /* of a stand-in */
} layout;

static const struct ls_named_lock_calls *_Atomic calls;
static void *context;
static thread_local bool releases_single;

/* Identifies a statement. Two statements may have equal values, but those of one statement never
 * change. */
static thread_local struct statement {
    unsigned long connection;
    int64_t seconds;
    uint32_t microseconds;
} last_release; /* the last one on this thread that has evaluated RELEASE_LOCK() */

/* ---- the server's functions ---- */

static struct ls_server_string *repeat_text(struct item *item, struct ls_server_string *buffer)
{
    item->buffer = buffer;
    return item->text;
}

static double repeat_number(const struct item *item)
{
    return item->number;
}

static bool *null_flag(void *item)
{
    return (bool *)item + layout.null_offset;
}

static void *argument(void *item, size_t n)
{
    return ((void ***)item)[layout.args_word][n];
}

static ls_slot_function *method(void *item, size_t slot)
{
    return (*(ls_slot_function ***)item)[slot];
}

static struct item stand_in(struct ls_server_string *text, double number)
{
    return (struct item){.words = {(void *)layout.functions}, .text = text, .number = number};
}

/* timeout: the second argument, which only GET_LOCK() has. */
static long long call_server(enum function f, struct ls_server_string *name, void *timeout,
                             bool *is_null)
{
    struct item first = stand_in(name, 0), item = {};
    void *args[] = {&first, timeout};

    item.words[layout.args_word] = (void *)args;
    const long long value = layout.usual[f](&item);
    *is_null = *null_flag(&item);
    return value;
}

static long long get_from_server(struct ls_server_string *name, double timeout_s,
                                 bool timeout_is_null, bool *is_null)
{
    struct item timeout = stand_in(NULL, timeout_s);

    *null_flag(&timeout) = timeout_is_null;
    return call_server(GET_LOCK, name, &timeout, is_null);
}

static struct ls_server_string *evaluate_name(enum function f, void *item)
{
    void *arg = argument(item, 0);

    return ((val_str *)method(arg, layout.str_slot))(
        arg, (struct ls_server_string *)((char *)item + layout.buffer_offset[f]));
}

/* False: the server refuses the name, or the provider leaves it to the server. The server, too,
 * reads it only up to a NUL. */
static bool read_name(const struct ls_server_string *s, char out[LS_LOCK_NAME_SIZE])
{
    if (s == NULL || s->length == 0 || s->length >= LS_LOCK_NAME_SIZE) {
        return false;
    }
    memcpy(out, s->bytes, s->length);
    out[s->length] = '\0';
    return calls->covers(out);
}

static void *describe(struct ls_server_request *r, const char *name)
{
    memset(r, 0, sizeof(*r));
    ls_symbols.init_request(r, LS_MDL_KEY_USER_LOCK, name, "", LS_MDL_SHARED_NO_WRITE,
                            LS_MDL_EXPLICIT, __FILE__, __LINE__);
    return r;
}

static void *own_locks(void)
{
    return ls_symbols.lock_context(ls_symbols.current());
}

static void *own_ticket(const char *name)
{
    struct ls_server_request r;
    int duration = 0;

    return ls_symbols.find_lock(own_locks(), describe(&r, name), &duration);
}

/* A replication thread gets any lock at once, even one without a name. */
static bool is_replication_thread(void)
{
    bool is_null;

    return get_from_server(NULL, 0, false, &is_null) != 0;
}

static bool is_for_provider(void)
{
    const void *connection = atomic_load(&calls) != NULL ? ls_server_connection() : NULL;

    return connection != NULL && ls_symbols.replicates(connection) &&
           ls_symbols.is_local(connection) && !is_replication_thread();
}

/* ---- the tickets of the locks that the provider knows ---- */

struct watched {
    const void *ticket;
    void *lock;
    struct watched *_Atomic next;
};

static ls_mutex watched_lock = LS_MUTEX_STATIC;
static struct watched *_Atomic watched[TICKET_BUCKETS];

static struct watched *_Atomic *bucket_of(const void *ticket)
{
    return &watched[(uintptr_t)ticket % TICKET_BUCKETS];
}

static void watch(const void *ticket, void *lock)
{
    struct watched *w = ls_alloc_raw(sizeof(*w));

    w->ticket = ticket;
    w->lock = lock;
    ls_mutex_lock(&watched_lock);
    atomic_init(&w->next, *bucket_of(ticket));
    *bucket_of(ticket) = w;
    ls_mutex_unlock(&watched_lock);
}

/* Runs for every metadata lock of the server, so an empty bucket takes no mutex. */
static void ticket_ends(const void *ticket)
{
    struct watched *_Atomic *at = bucket_of(ticket);

    if (*at == NULL) {
        return;
    }
    ls_mutex_lock(&watched_lock);
    while (*at != NULL && (*at)->ticket != ticket) {
        at = &(*at)->next;
    }
    struct watched *w = *at;
    if (w != NULL) {
        *at = w->next;
    }
    ls_mutex_unlock(&watched_lock);
    if (w != NULL) {
        calls->release(context, w->lock, releases_single);
        free(w);
    }
}

void ls_named_locks_intercept(const struct ls_named_lock_calls *new_calls, void *ctx)
{
    ls_mutex_lock(&watched_lock);
    for (size_t i = 0; i < TICKET_BUCKETS; i++) {
        while (watched[i] != NULL) {
            struct watched *w = watched[i];
            watched[i] = w->next;
            free(w);
        }
    }
    context = ctx;
    atomic_store(&calls, new_calls);
    ls_mutex_unlock(&watched_lock);
}

/* ---- the four functions ---- */

/* Follows the server's answer to a session that lacked the lock: watches its new ticket, or gives
 * the cluster's lock back if it has got none. */
static void settle(const char *name, void *lock)
{
    const void *ticket = own_ticket(name);

    if (ticket != NULL) {
        watch(ticket, lock != NULL ? lock : calls->adopt(context, name));
    } else if (lock != NULL) {
        calls->release(context, lock, true);
    }
}

/* The process list shows the wait as the server's own. */
static enum ls_named_result acquire(const char *name, bool has_it, double *timeout_s, void **lock)
{
    static const struct ls_server_stage waiting = {.name = "User lock"};
    struct ls_server_stage before = {};

    ls_symbols.swap_stage(NULL, &waiting, &before, __func__, __FILE__, __LINE__);
    const enum ls_named_result result = calls->acquire(context, name, has_it, timeout_s, lock);
    ls_symbols.swap_stage(NULL, &before, NULL, __func__, __FILE__, __LINE__);
    return result;
}

static long long get_in_cluster(void *item, struct ls_server_string *text)
{
    void *arg = argument(item, 1), *lock = NULL;
    double timeout_s = ((val_real *)method(arg, layout.real_slot))(arg);
    char name[LS_LOCK_NAME_SIZE];

    timeout_s = timeout_s < TIMEOUT_MAX_S ? timeout_s : TIMEOUT_MAX_S;
    if (*null_flag(arg) || timeout_s <= -1 || !read_name(text, name)) {
        return get_from_server(text, timeout_s, *null_flag(arg), null_flag(item));
    }
    const bool had_it = own_ticket(name) != NULL;
    const enum ls_named_result result = acquire(name, had_it, &timeout_s, &lock);
    if (result != LS_NAMED_GO_ON) {
        *null_flag(item) = result == LS_NAMED_FAILED;
        return 0;
    }
    const long long value = get_from_server(text, timeout_s, false, null_flag(item));
    if (!had_it) {
        settle(name, lock);
    }
    return value;
}

/* The provider only notes the lock, in case cluster.transparent is turned on while it is held. */
static long long get_on_node(void *item, struct ls_server_string *text)
{
    char name[LS_LOCK_NAME_SIZE];
    const bool is_new = read_name(text, name) && own_ticket(name) == NULL;
    const long long value = call_server(GET_LOCK, text, argument(item, 1), null_flag(item));

    if (is_new && value != 0) {
        settle(name, NULL);
    }
    return value;
}

static long long get_lock(void *item)
{
    ls_slot_note(LS_SLOT_GET_LOCK);
    if (!is_for_provider()) {
        return layout.usual[GET_LOCK](item);
    }
    struct ls_server_string *text = evaluate_name(GET_LOCK, item);
    return calls->is_on(context) ? get_in_cluster(item, text) : get_on_node(item, text);
}

static struct statement this_statement(void)
{
    struct statement s = {.connection = ls_server_connection_id(), .seconds = ls_session_seconds()};

    (void)ls_session_microseconds(&s.microseconds);
    return s;
}

static long long release_once(struct ls_server_string *name, bool *is_null)
{
    releases_single = true;
    const long long value = call_server(RELEASE_LOCK, name, NULL, is_null);
    releases_single = false;
    return value;
}

static long long release_lock(void *item)
{
    ls_slot_note(LS_SLOT_RELEASE_LOCK);
    char name[LS_LOCK_NAME_SIZE];
    unsigned long id = 0;

    if (!is_for_provider() || !calls->is_on(context)) {
        return layout.usual[RELEASE_LOCK](item);
    }
    struct ls_server_string *text = evaluate_name(RELEASE_LOCK, item);
    last_release = this_statement();
    const long long value = release_once(text, null_flag(item));
    if (*null_flag(item) && read_name(text, name) && calls->find_holder(context, name, &id)) {
        *null_flag(item) = id == 0;
    }
    return value;
}

/* A lock that the cluster lacks may still be held on this node. */
static long long inspect(enum function f, void *item)
{
    char name[LS_LOCK_NAME_SIZE];
    unsigned long id = 0;

    if (!is_for_provider() || !calls->is_on(context)) {
        return layout.usual[f](item);
    }
    struct ls_server_string *text = evaluate_name(f, item);
    *null_flag(item) = read_name(text, name) && !calls->find_holder(context, name, &id);
    if (*null_flag(item) || id != 0) {
        return f == IS_USED_LOCK ? (long long)id : 0;
    }
    return call_server(f, text, NULL, null_flag(item));
}

static long long is_free_lock(void *item)
{
    ls_slot_note(LS_SLOT_IS_FREE_LOCK);
    return inspect(IS_FREE_LOCK, item);
}

static long long is_used_lock(void *item)
{
    ls_slot_note(LS_SLOT_IS_USED_LOCK);
    return inspect(IS_USED_LOCK, item);
}

void ls_named_locks_fail(unsigned code, const char *text)
{
    ls_symbols.report_error(code, "%s", 0, text);
}

/* ---- releases that the server has not run ---- */

/* Whether the session holds one of the cluster's locks. The functions below may be called only
 * then. */
static bool holds_named_locks(void)
{
    char name[LS_LOCK_NAME_SIZE];

    return atomic_load(&calls) != NULL && ls_server_connection() != NULL &&
           calls->find_held(context, name, sizeof(name));
}

/* Whether its present statement may have evaluated RELEASE_LOCK(). */
static bool statement_may_have_released(void)
{
    const struct statement s = this_statement();

    return s.connection == last_release.connection && s.seconds == last_release.seconds &&
           s.microseconds == last_release.microseconds;
}

/* Returns whether the session had the lock. The server would raise an error for a longer name. */
static bool release_by_name(const char *name, size_t len)
{
    char bytes[LS_LOCK_NAME_SIZE] = "";
    struct ls_server_string text = {
        .bytes = bytes, .length = (uint32_t)len, .capacity = sizeof(bytes)};
    bool is_null;

    if (len >= sizeof(bytes)) {
        return false;
    }
    memcpy(bytes, name, len);
    return release_once(&text, &is_null) != 0;
}

/* Releases the lock once, as RELEASE_LOCK() does. */
static void release_name(const char *name, size_t len)
{
    (void)release_by_name(name, len);
}

/* Releases all of the cluster's locks that it holds, however often it has taken each. */
static void release_all_names(void)
{
    char name[LS_LOCK_NAME_SIZE];

    while (calls->find_held(context, name, sizeof(name)) && release_by_name(name, strlen(name))) {
    }
}

/* ---- installation ---- */

/* Returns the slot that has this method; LS_ITEM_SLOTS_MAX: there is none. */
static size_t slot_of(const void *table, ls_slot_function *function)
{
    ls_slot_function *const *slots = (ls_slot_function *const *)table + LS_VTABLE_HEAD;
    const size_t words = ls_symbols_size(table) / sizeof(*slots);

    for (size_t i = 0; function != NULL && i + LS_VTABLE_HEAD < words && i < LS_ITEM_SLOTS_MAX;
         i++) {
        if (slots[i] == function) {
            return i;
        }
    }
    return LS_ITEM_SLOTS_MAX;
}

/* Each word of the item leads to arguments of its own, which have no name. */
static bool find_arguments(enum function f)
{
    struct item *probes = ls_alloc_array(LS_LOCK_ITEM_WORDS_MAX, sizeof(*probes)), item = {};
    void *args[LS_LOCK_ITEM_WORDS_MAX][2];
    size_t used = 0;

    for (size_t i = 0; i < LS_LOCK_ITEM_WORDS_MAX; i++) {
        probes[i] = stand_in(NULL, 0);
        args[i][0] = args[i][1] = &probes[i];
        item.words[i] = (void *)args[i];
    }
    (void)layout.usual[f](&item);
    while (used < LS_LOCK_ITEM_WORDS_MAX && probes[used].buffer == NULL) {
        used++;
    }
    const bool fits = used < LS_LOCK_ITEM_WORDS_MAX && (f == 0 || used == layout.args_word);
    if (fits) {
        layout.args_word = used;
        layout.buffer_offset[f] = (uintptr_t)probes[used].buffer - (uintptr_t)&item;
    }
    free(probes);
    return fits && layout.buffer_offset[f] + sizeof(struct ls_server_string) <= sizeof(item.words);
}

/* IS_USED_LOCK(NULL) changes only that byte. */
static bool find_null_flag(void)
{
    struct item first = stand_in(NULL, 0), item = {};
    void *args[] = {&first};
    size_t changed = 0;

    item.words[layout.args_word] = (void *)args;
    (void)layout.usual[IS_USED_LOCK](&item);
    item.words[layout.args_word] = NULL;
    for (size_t i = 0; i < sizeof(item.words); i++) {
        if (((const char *)item.words)[i] != 0) {
            layout.null_offset = i;
            changed++;
        }
    }
    return changed == 1;
}

static bool sample_is_free(void)
{
    char bytes[] = SAMPLE;
    struct ls_server_string name = {
        .bytes = bytes, .length = sizeof(bytes) - 1, .capacity = sizeof(bytes)};
    bool is_null;

    return call_server(IS_FREE_LOCK, &name, NULL, &is_null) != 0 && !is_null;
}

/* Whether the server reads a name as this file writes it, and has the lock where this file looks.
 * It calls a lock free whose holder has the id 0, as the connection of the self-check does. */
static bool sees_sample(void)
{
    struct ls_server_request r;

    if (!sample_is_free()) {
        return false;
    }
    (void)ls_symbols.try_lock(own_locks(), describe(&r, SAMPLE));
    void *ticket = own_ticket(SAMPLE);
    const bool is_seen = ticket != NULL && (ls_server_connection_id() == 0 || !sample_is_free());
    if (ticket != NULL) {
        ls_symbols.release_lock(own_locks(), ticket);
    }
    return is_seen;
}

static bool find_layout(void)
{
    layout.str_slot = slot_of(ls_symbols.get_lock_table, ls_symbols.number_as_text);
    layout.real_slot = slot_of(ls_symbols.get_lock_table, ls_symbols.number_as_real);
    if (layout.str_slot == LS_ITEM_SLOTS_MAX || layout.real_slot == LS_ITEM_SLOTS_MAX) {
        return false;
    }
    layout.functions[layout.str_slot] = (ls_slot_function *)repeat_text;
    layout.functions[layout.real_slot] = (ls_slot_function *)repeat_number;
    for (int f = 0; f < FUNCTIONS; f++) {
        if (!find_arguments((enum function)f)) {
            return false;
        }
    }
    return find_null_flag() && sees_sample();
}

bool ls_hook_named_locks(void)
{
    const struct ls_symbols *s = &ls_symbols;
    const struct {
        void *table;
        ls_slot_function *method;
        val_int *function;
    } places[FUNCTIONS] = {
        {s->get_lock_table, s->get_lock, get_lock},
        {s->release_lock_table, s->release_named_lock, release_lock},
        {s->is_free_lock_table, s->is_free_lock, is_free_lock},
        {s->is_used_lock_table, s->is_used_lock, is_used_lock},
    };
    val_int **slots[FUNCTIONS];
    bool ok = ls_lock_holders_known() && ls_server_connection() != NULL;

    for (int f = 0; ok && f < FUNCTIONS; f++) {
        const size_t slot = slot_of(places[f].table, places[f].method);
        ok = slot < LS_ITEM_SLOTS_MAX;
        slots[f] = ok ? (val_int **)places[f].table + LS_VTABLE_HEAD + slot : NULL;
        layout.usual[f] = ok ? *slots[f] : NULL;
    }
    ok = ok && find_layout() && ls_read_lock_watch_tickets(ticket_ends);
    for (int f = 0; ok && f < FUNCTIONS; f++) {
        ok = ls_slot_replace((void *)slots[f], (ls_slot_function *)places[f].function);
    }
    return ok;
}

/* ---- a release that the server refuses ---- */

/* Returns false if only the server could tell the lock's name. */
static bool carry_out(const struct ls_lock_release *call, const struct ls_client_request *request,
                      bool is_only_call)
{
    switch (call->kind) {
    case LS_RELEASE_NAMED:
        release_name(call->name, strlen(call->name));
        return true;
    case LS_RELEASE_ALL:
        release_all_names();
        return true;
    case LS_RELEASE_PARAMETER:
        if (is_only_call && request->parameter != NULL) {
            release_name(request->parameter, request->parameter_len);
            return true;
        }
        break;
    case LS_RELEASE_COMPUTED:
        break;
    }
    return false;
}

/* The end of the connection releases all its locks, and tells the client so. */
static void close_connection(void)
{
    if (ls_client_socket_close_any_after_answer()) {
        ls_info("Closing connection %lu to release its locks of GET_LOCK(): its RELEASE_LOCK() got "
                "error 1213 for an aborted transaction, and could not be run. Have the client send "
                "ROLLBACK before it releases a lock",
                (unsigned long)ls_server_connection_id());
    }
}

void ls_refused_release_note_error(unsigned code)
{
    struct ls_client_request request;
    struct ls_lock_release releases[LS_LOCK_RELEASES_MAX];

    if (code != LS_ER_LOCK_DEADLOCK) {
        return;
    }
    const int *pending = ls_connection_pending_error(ls_server_connection());
    if (pending == NULL || *pending != LS_PENDING_DEADLOCK || !holds_named_locks() ||
        !ls_client_request_read(&request) || (request.has_begun && statement_may_have_released())) {
        return;
    }
    if (request.kind == LS_CLIENT_RESET) {
        release_all_names();
        return;
    }
    const size_t count = ls_lock_releases_read(&request.text, releases);
    bool is_done = true;

    for (size_t i = 0; i < count; i++) {
        is_done &=
            request.kind != LS_CLIENT_PREPARE && carry_out(&releases[i], &request, count == 1);
    }
    if (!is_done) {
        close_connection();
    }
}
