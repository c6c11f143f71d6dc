/* lockstep-health: the health endpoint as a program of its own beside the server.
 *
 * Exit status: 0 after TERM or INT, 1 when it could not start. */
#include "plugin/health/command.h"
#include "plugin/health/galera_writer.h"
#include "plugin/health/members_file.h"
#include "plugin/health/password.h"
#include "plugin/health/sql_source.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/process.h"
#include "wsrep/os/thread.h"
#include "wsrep/service/service.h"
#include "wsrep/service/user.h"

#include <stdio.h>
#include <stdlib.h>

static ls_mutex lock = LS_MUTEX_STATIC;
static ls_cond changed;
static bool ending;

static void on_signal(void *ctx, enum ls_service_signal signal)
{
    if (signal == LS_SERVICE_RELOAD) {
        ls_service_log_reopen();
        return;
    }
    ls_mutex_lock(&lock);
    ending = true;
    ls_cond_signal(&changed);
    ls_mutex_unlock(&lock);
}

static void wait_for_the_end(void)
{
    ls_mutex_lock(&lock);
    while (!ending) {
        ls_cond_wait(&changed, &lock);
    }
    ls_mutex_unlock(&lock);
}

/* The service starts as the server's user, who owns the password file. That user can also read the
 * node's keys, and log in with all privileges by unix_socket. So the daemon gives it up before it
 * listens, unless the configuration depends on it: a node must not drop out of rotation for this.
 */
static enum ls_rc leave_user(const struct ls_health_command *c, struct ls_error *err)
{
    const char *name = getenv("LOCKSTEP_HEALTH_RUN_AS");
    const char *needed[] = {c->host != NULL ? "/" : c->socket, c->health.disabled_file, NULL};
    struct ls_error why = {};
    enum ls_rc rc = LS_OK;

    if (name != NULL && name[0] != '\0') {
        rc = c->password_file == NULL || ls_service_user_is(c->user)
                 ? ls_error_set(&why, LS_E_INVAL, "the account may log in by unix_socket")
                 : ls_health_password_keep_open(c->password_file, &why);
        rc = rc != LS_OK ? rc : ls_service_user_become(name, needed, &why);
    }
    if (rc != LS_OK) {
        ls_warn("Keeping the user that started this process, and with it access to the server's "
                "files: %s",
                why.text);
    }
    return ls_service_user_lock(err);
}

static enum ls_rc run(struct ls_health_command *c, struct ls_members_file *members,
                      struct ls_error *err)
{
    struct ls_sql_source *source = NULL;
    struct ls_health *health = NULL;
    struct ls_galera_writer *writer = NULL;
    enum ls_rc rc = ls_sql_source_create(c, &source, err);
    struct ls_health_source asked = ls_members_file_watch(
        members, (struct ls_health_source){.ask = ls_sql_source_ask, .ctx = source});

    c->health.former_members = members->saved;
    if (rc == LS_OK && c->writer_after != NULL) {
        rc = ls_galera_writer_start(c->writer_after, &asked, &writer, err);
    }
    if (rc == LS_OK) {
        ls_process_raise_files();
        rc = ls_health_start(&c->health, &asked, &health, err);
    }
    if (rc == LS_OK) {
        ls_info("lockstep-health %s on port %u, agent-check on port %u, server at %s", LS_VERSION,
                (unsigned)c->health.port, (unsigned)c->health.agent_port,
                c->host != NULL ? c->host : c->socket);
        ls_service_notify("READY=1");
        wait_for_the_end();
        ls_service_notify("STOPPING=1");
    }
    ls_health_stop(health);
    ls_galera_writer_stop(writer);
    ls_sql_source_destroy(source);
    return rc;
}

int main(int argc, char **argv)
{
    struct ls_health_command c;
    struct ls_members_file members = {.fd = -1};
    struct ls_error err = {};
    enum ls_rc rc;

    ls_cond_init(&changed);
    (void)ls_service_log_file(NULL, NULL);
    rc = ls_health_command_read(&c, argc, argv, &err);
    if (rc == LS_OK && c.log != NULL) {
        rc = ls_service_log_file(c.log, &err);
    }
    if (rc == LS_OK) {
        ls_members_file_open(&members, c.members_file);
        rc = leave_user(&c, &err);
    }
    if (rc == LS_OK) {
        rc = ls_service_signals_start(on_signal, NULL, &err);
    }
    if (rc == LS_OK) {
        rc = run(&c, &members, &err);
    }
    if (rc != LS_OK) {
        ls_error_log("%s", err.text);
        if (c.log != NULL) {
            fprintf(stderr, "lockstep-health: %s\n", err.text);
        }
    }
    ls_members_file_close(&members);
    ls_health_command_free(&c);
    return rc == LS_OK ? 0 : 1;
}
