/* The command line, the configuration file and the password file of lockstep-health. */
#ifndef LS_HEALTH_COMMAND_H
#define LS_HEALTH_COMMAND_H

#include "plugin/health/health.h"
#include "wsrep/base/error.h"

struct ls_health_command {
    struct ls_health_options health;
    char *listen, *disabled_file, *token_file;
    char *socket; /* of the server; NULL with a host: TCP */
    char *host;   /* "host[:port]" */
    bool skip_tls;
    char *user;
    char *password_file; /* NULL: no password */
    char *writer_after;  /* NULL: no writer under Galera */
    char *members_file;  /* NULL: none */
    char *config, *log;
};

/* Defaults, then the file that --config names, then the command line. Prints help or version and
 * ends with 0 when asked for them; errors of the command line end the process with 1. */
enum ls_rc ls_health_command_read(struct ls_health_command *c, int argc, char **argv,
                                  struct ls_error *err);
void ls_health_command_free(struct ls_health_command *c);

/* ---- the password file ---- */

#define LS_HEALTH_PASSWORD_SIZE 1024

/* Blanks and quotes around a password are usually an accident, but may be part of it. Only the
 * server can tell, so there are two readings; they are equal for a clean file. */
struct ls_health_password {
    char exact[LS_HEALTH_PASSWORD_SIZE]; /* the first line, without byte-order mark and line end */
    char tidy[LS_HEALTH_PASSWORD_SIZE]; /* the first line that is not blank, trimmed and unquoted */
};

/* Opens the file now, for a process that is about to lose the right to. */
enum ls_rc ls_health_password_keep_open(const char *path, struct ls_error *err);
/* The file that was kept open has been replaced, and only a new process can read the new one. */
bool ls_health_password_needs_restart(const char *path);

/* The caller wipes *out after use. */
enum ls_rc ls_health_password_read(const char *path, struct ls_health_password *out,
                                   struct ls_error *err);

#endif
