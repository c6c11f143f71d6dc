/* Answers each connection to the status socket with the exported status. The activity socket has a
 * thread of its own, because its answer can wait for the server, and so has the socket for jobs,
 * which waits for its clients. */
#include "plugin/provider/stats/socket.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/mariadb/server/startup/script_options.h"
#include "plugin/provider/node/inspection.h"
#include "plugin/provider/stats/export.h"
#include "plugin/provider/stats/rows.h"

#include "plugin/records/activity.h"
#include "plugin/records/job.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/status_socket.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/thread.h"
#include "wsrep/os/unix_socket.h"

#include <dlfcn.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CHECK_MS 1000
constexpr int64_t SEND_US = 1'000'000;
constexpr int64_t RETRY_US = 10'000;
constexpr int64_t SLOW_START_US = 900'000; /* a quicker start needs no health endpoint */

struct server {
    void (*write)(FILE *out); /* NULL: the socket for jobs */
    char path[256];
    ls_thread thread;
    bool started;
    atomic_bool stopping;
    int fd; /* the thread replaces it under the lock */
    ls_mutex lock;
};

/* ---- the activity socket ---- */

/* Writes the answer of the activity socket (plugin/records/activity.h). */

struct result {
    const char *columns;
    json_t *rows;
};

static void add_result_row(void *ctx, const struct ls_own_row *row)
{
    const struct result *r = ctx;
    const char *column = r->columns;
    json_t *object = json_object();

    for (size_t i = 0; i < row->count && *column != '\0'; i++) {
        const size_t len = strcspn(column, " ");
        char name[32];

        snprintf(name, sizeof(name), "%.*s", (int)len, column);
        ls_rows_set_text(object, name, row->values[i] != NULL ? row->values[i] : "");
        column += len + (column[len] == ' ');
    }
    json_array_append_new(r->rows, object);
}

static void add_list_row(void *list, const char *name, const char *value)
{
    json_array_append_new(list, json_loads(value, 0, NULL));
}

static void add_list(json_t *answer, const char *name, enum lockstep_rows which)
{
    json_t *list = json_array();

    (void)lockstep_rows_v1(which, add_list_row, list);
    json_object_set_new(answer, name, list);
}

static void inspect(void *answer, struct ls_own_session *s)
{
#define ROW(name, columns, query) {name, columns, query},
    static const struct {
        const char *name, *columns, *text;
    } queries[] = {LS_ACTIVITY_QUERIES(ROW)};

    add_list(answer, "activity", LOCKSTEP_ROWS_ACTIVITY);
    for (size_t i = 0; i < sizeof(queries) / sizeof(queries[0]); i++) {
        struct result r = {queries[i].columns, json_array()};

        if (ls_own_session_query(s, queries[i].text, add_result_row, &r) == 0) {
            json_object_set(answer, queries[i].name, r.rows);
        }
        json_decref(r.rows);
    }
}

/* It takes half a second, and waits for InnoDB. This thread has no connection. */
static void write_activity(FILE *out)
{
    json_t *answer = json_object();

    ls_inspection_run(inspect, answer);
    add_list(answer, "log", LOCKSTEP_ROWS_LOG);
    (void)json_dumpf(answer, out, JSON_COMPACT | JSON_ENSURE_ASCII);
    json_decref(answer);
}

/* ---- the health endpoint during the start ---- */

/* Lets the status plugin serve its health endpoint while the server starts. The server loads
 * plugins only once it has quorum and its data, which is when the page is needed least.
 *
 * The plugin reads its own options, and ends this endpoint when the server
 * initializes it. */

static bool tried;
static void *plugin;
static lockstep_early_health_fn serve_health;

/* Without patches the plugin directory is known only if an option names it. */
static void *load_plugin(void)
{
    static const char *const usual[] = {"/usr/lib/mysql/plugin", "/usr/lib64/mariadb/plugin",
                                        "/usr/lib64/mysql/plugin"};
    const char *dir = ls_symbols.plugin_dir;
    const size_t count = dir != NULL ? 1 : sizeof(usual) / sizeof(usual[0]);
    char path[PATH_MAX];
    void *found = NULL;

    for (size_t i = 0; i < count && found == NULL; i++) {
        snprintf(path, sizeof(path), "%s/lockstep_status.so", dir != NULL ? dir : usual[i]);
        found = dlopen(path, RTLD_NOW);
    }
    return found;
}

static void begin(void)
{
    char *options = ls_script_options_of_server();

    if (options != NULL && strstr(options, "lockstep-health-port=") != NULL) {
        plugin = load_plugin();
    }
    void *symbol = plugin != NULL ? dlsym(plugin, LOCKSTEP_EARLY_HEALTH_SYMBOL) : NULL;
    memcpy(&serve_health, &symbol, sizeof(symbol));
    if (serve_health != NULL) {
        serve_health(options);
    }
    free(options);
}

/* Call it now and then from one thread, and with false before the provider is unloaded. */
static void follow_early_health(bool starting)
{
    if (starting && !tried) {
        tried = true;
        begin();
    } else if (!starting && plugin != NULL) {
        if (serve_health != NULL) {
            serve_health(NULL);
        }
        dlclose(plugin);
        plugin = NULL;
    }
}

/* ---- the sockets ---- */

static void put(FILE *out, const char *prefix, const char *name, const char *value)
{
    fprintf(out, "%s%s\t", prefix, name);
    for (; *value != '\0'; value++) {
        fputc(ls_text_is_control(*value) ? ' ' : *value, out);
    }
    fputc('\n', out);
}

static void put_wsrep(void *out, const char *name, const char *value)
{
    put(out, "wsrep_", name, value);
}

/* With the wsrep_% variables that the server, not the provider, would add in SHOW STATUS. */
static void put_own(void *out, const char *name, const char *value)
{
    put(out, "lockstep_", name, value);
    if (strcmp(name, "primary") == 0) {
        put_wsrep(out, "cluster_status", strcmp(value, "ON") == 0 ? "Primary" : "non-Primary");
    } else if (strcmp(name, "group_uuid") == 0) {
        put_wsrep(out, "cluster_state_uuid", value);
    } else if (strcmp(name, "node_name") == 0 || strcmp(name, "cluster_name") == 0 ||
               strcmp(name, "cluster_size") == 0) {
        put_wsrep(out, name, value);
    }
}

static void write_status(FILE *out)
{
    struct lockstep_status *status = ls_alloc_raw(sizeof(*status));
    const lockstep_status_fn parts[] = {lockstep_status_v1, lockstep_more_status_v1};

    fputs(LS_STATUS_SOCKET_FIRST_LINE, out);
    put(out, "", LS_STATUS_STARTING, ls_recover_server_is_starting() ? "ON" : "OFF");
    put_wsrep(out, "provider_name", "Lockstep");
    for (size_t p = 0; p < sizeof(parts) / sizeof(parts[0]); p++) {
        (void)parts[p](status); /* the count is 0 after a failure */
        for (size_t i = 0; i < status->count; i++) {
            put_own(out, status->vars[i].name, status->vars[i].value);
        }
    }
    (void)lockstep_variables_v1(put_wsrep, out);
    (void)lockstep_rows_v1(LOCKSTEP_ROWS_MEMBERS, put_own, out);
    fputc('\n', out);
    free(status);
}

/* The server loads one provider at a time. */
static struct server status_server = {.write = write_status, .lock = LS_MUTEX_STATIC},
                     activity_server = {.write = write_activity, .lock = LS_MUTEX_STATIC},
                     job_server = {.lock = LS_MUTEX_STATIC};

static void take_job(int connection)
{
    char request[2 * LS_JOB_DATA_MAX + 64];

    if (ls_unix_take_request(connection, request, sizeof(request), SEND_US) &&
        strncmp(request, LS_JOB_TRIALS ",", strlen(LS_JOB_TRIALS ",")) == 0) {
        ls_export_post_job(request);
    }
    ls_listen_close(connection);
}

static void answer(const struct server *s, int connection)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);

    if (out != NULL) {
        s->write(out);
        size = fclose(out) == 0 ? size : 0;
    }
    ls_unix_answer(connection, text, size, SEND_US);
    free(text);
}

/* An SST script empties the data directory, which is where some distributions keep the socket. */
static void restore_file(struct server *s)
{
    int fd;

    if (!ls_file_exists(s->path) && ls_unix_listen(s->path, &fd, NULL) == LS_OK) {
        ls_mutex_lock(&s->lock);
        ls_listen_close(s->fd);
        s->fd = fd;
        ls_mutex_unlock(&s->lock);
    }
}

static void serve_once(struct server *s)
{
    int64_t before_us = ls_clock_us();
    int connection = ls_listen_accept(s->fd, CHECK_MS);

    if (connection >= 0 && s->write == NULL) {
        take_job(connection);
    } else if (connection >= 0) {
        answer(s, connection);
    } else if (ls_clock_us() - before_us >= RETRY_US) {
        restore_file(s);
    } else if (!atomic_load(&s->stopping)) {
        ls_thread_sleep(RETRY_US); /* no descriptor is free */
    }
}

static void *serve_status(void *arg)
{
    struct server *s = arg;
    int64_t begun_us = ls_clock_us();

    while (!atomic_load(&s->stopping)) {
        serve_once(s);
        if (ls_clock_us() - begun_us >= SLOW_START_US) {
            follow_early_health(ls_recover_server_is_starting());
        }
    }
    follow_early_health(false);
    return NULL;
}

static void *serve(void *arg)
{
    struct server *s = arg;

    while (!atomic_load(&s->stopping)) {
        serve_once(s);
    }
    return NULL;
}

static bool open_socket(struct server *s, const char *socket, const char *suffix,
                        struct ls_error *err)
{
    snprintf(s->path, sizeof(s->path), "%.200s%s", socket, suffix);
    atomic_store(&s->stopping, false);
    return ls_unix_listen(s->path, &s->fd, err) == LS_OK;
}

static void note_start(struct server *s, bool started)
{
    s->started = started;
    if (!started) {
        ls_listen_close(s->fd);
    }
}

void ls_status_socket_start(void)
{
    const char *socket = ls_symbols.socket_path != NULL ? *ls_symbols.socket_path : NULL;
    struct ls_error err = {.text = "cannot start a thread"};
    struct server *s = &status_server, *a = &activity_server, *j = &job_server;

    if (s->started || socket == NULL || socket[0] == '\0' || socket[0] == '@') {
        return; /* no server, or one whose socket is no file */
    }
    if (open_socket(s, socket, LS_STATUS_SOCKET_SUFFIX, &err)) {
        note_start(s, ls_thread_start(&s->thread, "ls-status", serve_status, s));
    }
    if (!s->started) {
        ls_info("There is no status socket: %s. lockstepctl and lockstep-health cannot show this "
                "node until it accepts SQL connections",
                err.text);
        return;
    }
    if (open_socket(a, socket, LS_ACTIVITY_SOCKET_SUFFIX, NULL)) {
        note_start(a, ls_thread_start(&a->thread, "ls-activity", serve, a));
    }
    if (open_socket(j, socket, LS_JOB_SOCKET_SUFFIX, NULL)) {
        note_start(j, ls_thread_start(&j->thread, "ls-job-post", serve, j));
    }
}

static void stop(struct server *s)
{
    if (!s->started) {
        return;
    }
    atomic_store(&s->stopping, true);
    ls_mutex_lock(&s->lock);
    ls_listen_break(s->fd); /* ends the wait for a connection */
    ls_mutex_unlock(&s->lock);
    ls_thread_join(s->thread);
    (void)ls_file_unlink(s->path, NULL);
    ls_listen_close(s->fd);
    s->started = false;
}

void ls_status_socket_stop(void)
{
    stop(&job_server);
    stop(&activity_server);
    stop(&status_server);
}
