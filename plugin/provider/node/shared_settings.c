/* See shared_settings.h. */
#include "plugin/provider/node/shared_settings.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/connections.h"
#include "plugin/provider/mariadb/server/session/globals.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/startup/start_options.h"
#include "plugin/provider/node/state.h"

#include "plugin/settings/rules.h"
#include "plugin/settings/start_file.h"
#include "plugin/settings/table.h"
#include "plugin/sql/edit.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/machine.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 500'000;
constexpr int64_t FIRST_POLL_US = 50'000;
constexpr int64_t HOLD_US = 10'000'000;
constexpr int64_t HALT_US = 5'000'000;
#define ATTEMPTS 4 /* a server that has only just started refuses some variables */
constexpr size_t LINE_SIZE = 2200;
constexpr size_t REASON_SIZE = 120;
constexpr size_t WAITING_MAX = 1800; /* bytes; SHOW STATUS cuts a longer value */

static ls_mutex lock = LS_MUTEX_STATIC;
static ls_cond changed;
static ls_thread thread;
static bool is_running, is_in_round;
static json_t *shown_waiting; /* name: LS_SHARED_PENDING, or the reason */
static json_int_t shown_stamp = -1;
static _Atomic uint64_t memory; /* as of the last check, because the status is read often */
static atomic_bool holds_sync, has_start_settings;

/* Only the thread uses these, once it runs. Each is an object by names. */
static json_t *started_with; /* the settings of the start file that this process has got */
static json_t *own;          /* the values that it would have without the table */
static json_t *done;         /* the stamp, the attempts and any reason of each row that was set */
static bool has_variables;   /* in `own` */

static struct ls_edit arguments; /* those of the command line that came from the start file */
static json_t *file_values;      /* see session/globals.h; NULL until one is needed */

/* From a start or a loss of quorum until the node has followed the table again. */
static struct {
    bool is_on;
    int64_t last_login; /* the id of the last connection from before */
    json_t *defaults;   /* with which later ones have begun; NULL until they are read */
} absence;

struct round {
    struct ls_provider *p;
    struct ls_own_session session;
    json_t *rows; /* name: {value, stamp} */
    json_t *waiting;
    json_t *for_start;  /* name: value */
    bool is_unfinished; /* another round is due, even if the table stays */
};

static const char *text_of(const json_t *object, const char *key)
{
    return json_string_value(json_object_get(object, key));
}

static json_int_t number_of(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

/* ---- the start ---- */

static bool take_option(void *ctx, const struct ls_option_def *def, const char *value)
{
    if (value != NULL && ls_shared_is_allowed(def->name)) {
        json_object_set_new(own, def->name, json_string(value));
    }
    return true;
}

static bool load_option(const struct ls_provider *p, const char *name, const char *value)
{
    char text[LINE_SIZE];

    snprintf(text, sizeof(text), "%s=%s", name, value);
    return ls_provider_options_load(p->options, text, &(struct ls_error){}) == LS_OK;
}

static bool find_arguments(const char *name, const char *value)
{
    char lines[LS_SHARED_ARGUMENTS_SIZE], *command = ls_start_options_of_command();

    ls_shared_arguments(name, value, lines);
    const bool has_them = lines[0] != '\0' && command != NULL && strstr(command, lines) != NULL;
    if (has_them) {
        ls_edit_append(&arguments, lines, strlen(lines));
    }
    free(command);
    return has_them;
}

/* The entry in `done` lets the first round take the setting back, if its row has gone meanwhile. */
static void take_start_line(void *provider, const char *name, const char *value)
{
    if (ls_shared_is_option(name) ? load_option(provider, name, value)
                                  : find_arguments(name, value)) {
        ls_info("Starting with the cluster's setting %s=%s", name, value);
        json_object_set_new(started_with, name, json_string(value));
        json_object_set_new(done, name, json_pack("{s:i}", "stamp", -1));
    }
}

static void forget(void)
{
    json_decref(own);
    json_decref(done);
    json_decref(started_with);
    json_decref(file_values);
    json_decref(absence.defaults);
    own = done = started_with = file_values = absence.defaults = NULL;
    free(arguments.text);
    arguments = (struct ls_edit){};
}

void ls_shared_settings_load(struct ls_provider *p)
{
    forget();
    memory = ls_machine_memory();
    own = json_object();
    done = json_object();
    started_with = json_object();
    ls_provider_options_each(p->options, take_option, NULL);
    ls_shared_file_each(p->server.data_dir, take_start_line, p);
    has_start_settings = json_object_size(started_with) > 0;
}

/* ---- a round ---- */

static void take_row(void *rows, const struct ls_own_row *row)
{
    char *const *text = row->values;

    if (text[0] != NULL && text[1] != NULL && text[2] != NULL) {
        json_object_set_new(rows, text[0],
                            json_pack("{s:s, s:I}", "value", text[1], "stamp",
                                      (json_int_t)strtoll(text[2], NULL, 10)));
    }
}

static enum ls_rc check(const char *name, const char *value, struct ls_error *err)
{
    enum ls_rc rc = ls_shared_check(name, value, err);

    if (rc == LS_OK && json_object_get(own, name) == NULL) {
        rc = ls_error_set(err, LS_E_NOTFOUND, "this server has no such variable");
    }
    memory = ls_machine_memory();
    return rc != LS_OK ? rc : ls_shared_check_memory(name, value, memory, err);
}

/* optimizer_switch is stored with all flags of one series. This leaves out those that the server
 * lacks, for which it would refuse the whole list. Any other value is copied as it is. */
static void keep_known_flags(const char *value, const char *known, char out[LINE_SIZE])
{
    char list[LINE_SIZE], flag[LINE_SIZE];
    size_t size = 0;

    snprintf(list, sizeof(list), ",%s", known);
    out[0] = '\0';
    for (const char *at = value; *at != '\0'; at += *at == ',') {
        const size_t len = strcspn(at, ","), name = strcspn(at, "=,");

        snprintf(flag, sizeof(flag), ",%.*s=", (int)name, at);
        if (name == len || strstr(list, flag) != NULL) {
            size += (size_t)snprintf(out + size, LINE_SIZE - size, "%s%.*s", size > 0 ? "," : "",
                                     (int)len, at);
        }
        at += len;
    }
}

/* Returns the value without the table, or NULL if only a restart can bring it. */
static const char *own_value(const struct round *r, const char *name)
{
    if (json_object_get(started_with, name) == NULL || ls_shared_is_option(name)) {
        return text_of(own, name);
    }
    if (file_values == NULL) {
        file_values = ls_file_values_read(r->p->server.data_dir, arguments.text);
    }
    return ls_file_value(file_values, name);
}

/* False: it has met a lock, and is to be repeated. */
static bool take_back(struct round *r, const char *name)
{
    const char *value = ls_shared_kind_of(name) == LS_SHARED_LIVE ? own_value(r, name) : NULL;
    struct ls_error err = {};

    if (value == NULL) {
        return true;
    }
    const unsigned error = ls_globals_set(&r->session, name, value, &err);
    if (error == 0) {
        ls_info("The cluster's setting %s was reset. It is %s again", name, value);
        json_object_set_new(own, name, json_string(value));
        json_object_del(started_with, name);
    } else if (!ls_local_sql_has_met_lock(error)) {
        ls_warn("Cannot return %s to %s: %s. Restart this node to get that value", name, value,
                err.text);
    }
    return !ls_local_sql_has_met_lock(error);
}

/* Returns what `done` is to have for this row. */
static json_t *take_new(struct round *r, const char *name, const json_t *row, json_int_t attempts)
{
    const char *value = text_of(row, "value");
    struct ls_error err = {};
    char reason[REASON_SIZE];
    bool ok = check(name, value, &err) == LS_OK, is_final = true;

    if (ok && ls_shared_kind_of(name) == LS_SHARED_LIVE) {
        char usable[LINE_SIZE];

        keep_known_flags(value, text_of(own, name), usable);
        const unsigned error = ls_globals_set(&r->session, name, usable, &err);
        attempts += !ls_local_sql_has_met_lock(error);
        ok = error == 0;
        is_final = ok || attempts >= ATTEMPTS;
        if (ok) {
            ls_info("Took the cluster's setting %s=%s", name, value);
        }
    }
    /* The start options are not tried, so the server may have this very value from them. */
    if (!ok && is_final &&
        json_equal(json_object_get(started_with, name), json_object_get(row, "value"))) {
        is_final = take_back(r, name);
    }
    if (!ok && is_final) {
        ls_warn("Cannot apply the cluster's setting %.64s: %s. This node continues without it. "
                "Give 'lockstepctl set' another value, or remove the setting with --reset",
                name, err.text);
    }
    r->is_unfinished = r->is_unfinished || !is_final;
    snprintf(reason, sizeof(reason), "%.*s", (int)REASON_SIZE - 1, err.text);
    json_t *text = ok ? json_null() : json_string(reason);
    return json_pack("{s:I, s:I, s:b, s:o}", "stamp", number_of(row, "stamp"), "attempts", attempts,
                     "is_final", is_final, "reason", text != NULL ? text : json_string("refused"));
}

/* A value that the server has rounded at its start is in force too. */
static void follow_at_start(struct round *r, const char *name, const char *value)
{
    const char *given = text_of(started_with, name);

    if (!ls_shared_is_same(name, value, given != NULL ? given : text_of(own, name))) {
        json_object_set_new(r->waiting, name, json_string(LS_SHARED_PENDING));
    }
}

static void follow_row(struct round *r, const char *name, const json_t *row)
{
    json_t *last = json_object_get(done, name);
    const bool is_same = last != NULL && number_of(last, "stamp") == number_of(row, "stamp");
    char usable[LINE_SIZE];

    if (!is_same || !json_is_true(json_object_get(last, "is_final"))) {
        last = take_new(r, name, row, is_same ? number_of(last, "attempts") : 0);
        json_object_set_new(done, name, last);
    }
    if (text_of(last, "reason") != NULL) {
        json_object_set(r->waiting, name, json_object_get(last, "reason"));
        return;
    }
    keep_known_flags(text_of(row, "value"), text_of(own, name), usable);
    json_object_set_new(r->for_start, name, json_string(usable));
    if (ls_shared_kind_of(name) == LS_SHARED_AT_START) {
        follow_at_start(r, name, usable);
    }
}

static void follow_rows(struct round *r)
{
    const char *name;
    json_t *item;
    void *next;

    json_object_foreach_safe(done, next, name, item)
    {
        if (json_object_get(r->rows, name) != NULL) {
            continue;
        }
        if (take_back(r, name)) {
            json_object_del(done, name);
        } else {
            r->is_unfinished = true;
        }
    }
    json_object_foreach(r->rows, name, item)
    {
        follow_row(r, name, item);
    }
    json_object_foreach(started_with, name, item)
    {
        if (json_object_get(r->rows, name) == NULL) {
            json_object_set_new(r->waiting, name, json_string(LS_SHARED_PENDING));
        }
    }
}

/* Without the file, a restart would bring the former values. */
static void save_for_start(struct round *r)
{
    struct ls_edit lines = {};
    struct ls_error err = {};
    const char *name;
    json_t *value;

    json_object_foreach(r->for_start, name, value)
    {
        char line[LINE_SIZE];

        snprintf(line, sizeof(line), "%s=%s\n", name, json_string_value(value));
        ls_edit_append(&lines, line, strlen(line));
    }
    if (ls_shared_file_write(r->p->server.data_dir, lines.len > 0 ? lines.text : "", &err) !=
        LS_OK) {
        json_object_foreach(r->for_start, name, value)
        {
            json_object_set_new(
                r->waiting, name,
                json_string("it cannot be saved in the data directory. Check that disk"));
        }
    }
    free(lines.text);
}

/* A session keeps the values with which it began. Until the node is Synced it refuses the
 * statements of clients, so these lose no work. */
static void close_early_logins(struct round *r)
{
    json_auto_t *now = json_object();

    if (atomic_load(&r->p->state.phase) != LS_PHASE_JOINED ||
        ls_globals_read_for_logins(&r->session, now) != 0 || json_equal(now, absence.defaults)) {
        return;
    }
    const size_t closed = ls_logins_close_after(&r->session, absence.last_login);
    if (closed > 0) {
        ls_info("Closed %zu connections that were made before this node had the cluster's settings",
                closed);
    }
}

static void publish(const struct round *r)
{
    json_int_t stamp = 0;
    const char *name;
    json_t *row;

    json_object_foreach(r->rows, name, row)
    {
        stamp += number_of(row, "stamp");
    }
    ls_mutex_lock(&lock);
    json_decref(shown_waiting);
    shown_waiting = json_deep_copy(r->waiting);
    shown_stamp = r->is_unfinished ? shown_stamp : stamp;
    ls_mutex_unlock(&lock);
}

static bool has_table(void)
{
    return !ls_frm_is_missing("mysql", LS_SHARED_TABLE);
}

/* False: the round is to be repeated. */
static bool run_round(struct ls_provider *p)
{
    static unsigned logged_error;
    struct round r = {
        .p = p, .rows = json_object(), .waiting = json_object(), .for_start = json_object()};
    const bool is_there = has_table();
    const bool needs_sql =
        is_there || !has_variables || json_object_size(done) > 0 || ls_binlog_expiry_is_suspended();
    unsigned error = !needs_sql || ls_own_session_open(&r.session) ? 0 : LS_ER_UNKNOWN_ERROR;

    if (error == 0 && !has_variables) {
        error = ls_globals_read(&r.session, own);
        ls_binlog_expiry_correct(own);
        has_variables = error == 0;
    }
    if (error == 0 && is_there) {
        error = ls_own_session_query(&r.session, LS_SHARED_SELECT, take_row, r.rows);
    }
    if (error == 0 && absence.is_on && absence.defaults == NULL &&
        json_object_size(r.rows) + json_object_size(done) > 0) {
        absence.defaults = json_object();
        (void)ls_globals_read_for_logins(&r.session, absence.defaults);
    }
    if (error == 0) {
        follow_rows(&r);
        save_for_start(&r);
        if (absence.defaults != NULL && needs_sql && !r.is_unfinished) {
            close_early_logins(&r);
        }
        if (!r.is_unfinished) {
            ls_binlog_expiry_resume(&r.session);
        }
        publish(&r);
    } else if (is_there && error != logged_error && error != LS_ER_NO_SUCH_TABLE &&
               !ls_local_sql_has_met_lock(error)) {
        ls_warn("Cannot read the cluster's settings (error %u), so this node keeps those that it "
                "has. Check the table mysql." LS_SHARED_TABLE,
                error);
        logged_error = error;
        ls_binlog_expiry_resume(NULL);
    }
    if (needs_sql) {
        ls_own_session_close(&r.session);
    }
    json_decref(r.for_start);
    json_decref(r.waiting);
    json_decref(r.rows);
    return error == 0 && !r.is_unfinished;
}

/* ---- the thread ---- */

static bool has_sql(struct ls_provider *p)
{
    return atomic_load(&p->state.storage_up) && atomic_load(&p->state.phase) != LS_PHASE_CLOSED &&
           !ls_recover_server_is_starting() && !ls_server_is_shutting_down();
}

/* The cluster may change a setting while this node is away, and clients can still log in here. */
static void begin_absence(void)
{
    struct ls_own_session session;

    absence.is_on = true;
    atomic_store(&holds_sync, true);
    if (!ls_own_session_open(&session) || ls_logins_last(&session, &absence.last_login) != 0) {
        absence.last_login = INT64_MAX;
    }
    ls_own_session_close(&session);
}

static void end_absence(void)
{
    json_decref(absence.defaults);
    absence.defaults = NULL;
    absence.is_on = false;
    atomic_store(&holds_sync, false);
}

static void *run(void *provider)
{
    struct ls_provider *p = provider;
    int64_t followed = INT64_MIN, pause_us = FIRST_POLL_US;

    ls_mutex_lock(&lock);
    while (is_running) {
        if (ls_cond_wait_until(&changed, &lock, ls_clock_us() + pause_us)) {
            continue;
        }
        is_in_round = true;
        ls_mutex_unlock(&lock);
        const bool is_ready = has_sql(p) && ls_state_accepts_commits(p);
        const int64_t applied = ls_monitor_position(&p->apply_order);
        if (is_ready && (applied != followed || absence.is_on)) {
            pause_us = POLL_US;
            if (run_round(p)) {
                followed = applied;
                end_absence();
            }
        } else if (!absence.is_on && has_sql(p) && atomic_load(&p->state.phase) < LS_PHASE_JOINED) {
            pause_us = FIRST_POLL_US;
            begin_absence();
        }
        ls_mutex_lock(&lock);
        is_in_round = false;
        ls_cond_broadcast(&changed);
    }
    ls_mutex_unlock(&lock);
    return NULL;
}

static bool is_awaited(void)
{
    return atomic_load(&holds_sync) &&
           (atomic_load(&has_start_settings) || ls_binlog_expiry_is_suspended() || has_table());
}

void ls_shared_settings_start(struct ls_provider *p)
{
    if (ls_shared_is_ignored() || !ls_server_has_tables() || !ls_own_session_known()) {
        return;
    }
    has_variables = false;
    absence.is_on = true;
    absence.last_login = 0;
    ls_cond_init(&changed);
    ls_mutex_lock(&lock);
    is_running = ls_thread_start(&thread, "ls-shared", run, p);
    atomic_store(&holds_sync, is_running);
    if (is_running) {
        ls_binlog_expiry_suspend();
    } else {
        ls_warn("Cannot start a thread, so this node lacks the settings of 'lockstepctl set'. "
                "Check the limits on memory and processes");
    }
    ls_mutex_unlock(&lock);
    ls_state_hold_sync_while(is_awaited);
}

bool ls_shared_settings_tick(struct ls_provider *p)
{
    static int64_t deadline_us;
    static bool has_held;

    if (!atomic_load(&holds_sync)) {
        const bool has_ended = has_held;

        has_held = false;
        deadline_us = 0;
        return has_ended;
    }
    has_held = true;
    if (!atomic_load(&p->state.storage_up) || !ls_state_accepts_commits(p)) {
        deadline_us = 0;
    } else if (deadline_us == 0) {
        deadline_us = ls_clock_us() + HOLD_US;
    } else if (ls_clock_us() >= deadline_us) {
        atomic_store(&holds_sync, false);
    }
    return false;
}

/* The wait is limited, because a SET can need a lock of the thread that disconnects the node. */
void ls_shared_settings_halt(void)
{
    const int64_t deadline_us = ls_clock_us() + HALT_US;

    ls_mutex_lock(&lock);
    while (is_in_round && ls_cond_wait_until(&changed, &lock, deadline_us)) {
    }
    ls_mutex_unlock(&lock);
}

void ls_shared_settings_stop(void)
{
    ls_mutex_lock(&lock);
    const bool was_running = is_running;
    is_running = false;
    json_decref(shown_waiting);
    shown_waiting = NULL;
    ls_mutex_unlock(&lock);
    if (was_running) {
        ls_cond_broadcast(&changed);
        ls_thread_join(thread);
        ls_cond_destroy(&changed);
    }
    atomic_store(&holds_sync, false);
    ls_binlog_expiry_resume(NULL);
    forget();
}

json_t *ls_shared_settings_status(void)
{
    json_t *waiting = json_object(), *state;
    const char *name;
    size_t size = 0;

    ls_mutex_lock(&lock);
    json_object_foreach(shown_waiting, name, state)
    {
        size += strlen(name) + json_string_length(state) + sizeof("\"\":\"\",");
        if (size < WAITING_MAX) {
            json_object_set_new(waiting, name, json_deep_copy(state));
        }
    }
    json_t *status = json_pack("{s:b, s:I, s:I, s:o}", "ignored", !is_running, "stamp", shown_stamp,
                               "memory", (json_int_t)memory, "waiting", waiting);
    ls_mutex_unlock(&lock);
    return status;
}
