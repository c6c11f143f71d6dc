/* Answers each connection to the status socket with the exported status. */
#include "plugin/provider/stats/socket.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/stats/early_health.h"
#include "plugin/provider/stats/export.h"

#include "wsrep/base/logger.h"
#include "wsrep/base/status_socket.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/thread.h"
#include "wsrep/os/unix_socket.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CHECK_MS 1000
#define SEND_US 1000000
#define RETRY_US 10000
#define SLOW_START_US 900000 /* a quicker start needs no health endpoint */

/* The server loads one provider at a time. */
static struct {
    char path[256];
    ls_thread thread;
    bool started;
    atomic_bool stopping;
    int fd; /* the thread replaces it under the lock */
    ls_mutex lock;
} server = {.lock = LS_MUTEX_STATIC};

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

static void put_all(FILE *out, struct lockstep_status *status)
{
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
}

static void answer(int connection)
{
    struct lockstep_status *status = malloc(sizeof(*status));
    char *text = NULL;
    size_t size = 0;
    FILE *out = status != NULL ? open_memstream(&text, &size) : NULL;

    if (out != NULL) {
        put_all(out, status);
        size = fclose(out) == 0 ? size : 0;
    }
    ls_unix_answer(connection, text, size, SEND_US);
    free(text);
    free(status);
}

/* An SST script empties the data directory, which is where some distributions keep the socket. */
static void restore_file(void)
{
    int fd;

    if (!ls_file_exists(server.path) && ls_unix_listen(server.path, &fd, NULL) == LS_OK) {
        ls_mutex_lock(&server.lock);
        ls_listen_close(server.fd);
        server.fd = fd;
        ls_mutex_unlock(&server.lock);
    }
}

static void *serve(void *arg)
{
    int64_t begun_us = ls_clock_us();

    while (!atomic_load(&server.stopping)) {
        int64_t before_us = ls_clock_us();
        int connection = ls_listen_accept(server.fd, CHECK_MS);

        if (connection >= 0) {
            answer(connection);
        } else if (ls_clock_us() - before_us >= RETRY_US) {
            restore_file();
        } else if (!atomic_load(&server.stopping)) {
            ls_thread_sleep(RETRY_US); /* no descriptor is free */
        }
        if (ls_clock_us() - begun_us >= SLOW_START_US) {
            ls_early_health_follow(ls_recover_server_is_starting());
        }
    }
    ls_early_health_follow(false);
    return NULL;
}

void ls_status_socket_start(void)
{
    const char *socket = ls_symbols.socket_path != NULL ? *ls_symbols.socket_path : NULL;
    struct ls_error err = {.text = "cannot start a thread"};

    if (server.started || socket == NULL || socket[0] == '\0' || socket[0] == '@') {
        return; /* no server, or one whose socket is no file */
    }
    snprintf(server.path, sizeof(server.path), "%.200s" LS_STATUS_SOCKET_SUFFIX, socket);
    atomic_store(&server.stopping, false);
    if (ls_unix_listen(server.path, &server.fd, &err) == LS_OK) {
        server.started = ls_thread_start(&server.thread, "ls-status", serve, NULL);
        if (!server.started) {
            ls_listen_close(server.fd);
        }
    }
    if (!server.started) {
        ls_info("There is no status socket: %s. lockstepctl and lockstep-health cannot show this "
                "node until it takes SQL",
                err.text);
    }
}

void ls_status_socket_stop(void)
{
    if (!server.started) {
        return;
    }
    atomic_store(&server.stopping, true);
    ls_mutex_lock(&server.lock);
    ls_listen_break(server.fd); /* ends the wait for a connection */
    ls_mutex_unlock(&server.lock);
    ls_thread_join(server.thread);
    (void)ls_file_unlink(server.path, NULL);
    ls_listen_close(server.fd);
    server.started = false;
}
