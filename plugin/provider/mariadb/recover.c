/* Runs mariadbd --wsrep-recover when the server was started after a crash without
 * --wsrep_start_position, as in containers. systemd and mariadbd-safe do this themselves
 * (galera_recovery). Without it the node would need an SST or, as the only node, lose the
 * commits that only the write-set log has. */
#include "plugin/provider/mariadb/recover.h"

#include "plugin/provider/mariadb/symbols.h"

#include "wsrep/base/error.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OUTPUT_NAME "lockstep-recovery.log"
#define OUTPUT_MAX ((size_t)16 << 20)
#define FOUND "WSREP: Recovered position:"

/* To end in, once the position is told: the purge of MariaDB can hang in that, and takes 50 MB of
 * memory a second then. Whoever is only slow, with much to write, is ended as a crash would do it:
 * this server recovers the same once more, which takes no longer than the writing would have. */
#define GRACE_MS 5000

/* Options of the command line that are not for the one that only looks. */
static bool is_dropped(const char *arg)
{
    static const char *const names[] = {"wsrep-new-cluster",
                                        "log-error"}; /* none has a value apart */
    char name[64];
    size_t len = strcspn(arg, "=");

    if (strncmp(arg, "--", 2) != 0 || len >= sizeof(name)) {
        return false;
    }
    for (size_t i = 2; i <= len; i++) {
        name[i - 2] = arg[i] == '_' ? '-' : arg[i];
    }
    name[len - 2] = '\0';
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (strcmp(name, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* The last one that it tells: "uuid:seqno", and perhaps ",domain-server-sequence" behind it. */
static bool find_position(char *text, struct ls_gtid *out)
{
    char *at = NULL;

    for (char *next = text; (next = strstr(next, FOUND)) != NULL; next++) {
        at = next + strlen(FOUND);
    }
    if (at == NULL) {
        return false;
    }
    at += strspn(at, " \t");
    at[strcspn(at, ", \t\r\n")] = '\0';
    return ls_gtid_parse(at, out);
}

static bool read_position(const char *output, struct ls_gtid *out)
{
    char *text = NULL;
    size_t size;
    bool found = ls_file_read_small(output, OUTPUT_MAX, &text, &size, NULL) == LS_OK &&
                 find_position(text, out);

    free(text);
    return found;
}

static bool has_told(const char *output)
{
    struct ls_gtid position;

    return read_position(output, &position);
}

static bool ask(char **args, size_t count, const char *dir, const char *output)
{
    char socket[PATH_MAX], pid_file[PATH_MAX];
    const char **argv = calloc(count + 7, sizeof(*argv));
    size_t n = 0;
    int status;

    if (argv == NULL) {
        return false;
    }
    snprintf(socket, sizeof(socket), "--socket=%s/lockstep-recovery.sock", dir);
    snprintf(pid_file, sizeof(pid_file), "--pid-file=%s/lockstep-recovery.pid", dir);
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || !is_dropped(args[i])) {
            argv[n++] = args[i];
        }
    }
    argv[n++] = "--wsrep-recover";
    argv[n++] = "--disable-log-error";
    argv[n++] = "--skip-networking";
    argv[n++] = socket;
    argv[n++] = pid_file;
    status = ls_process_run_self(argv, output, has_told, GRACE_MS);
    free(argv);
    return status == 0 || status == LS_PROCESS_KILLED;
}

bool ls_recover_position(const char *dir, struct ls_gtid *out)
{
    char output[PATH_MAX];
    char **args;
    size_t count;
    bool found;

    /* With some methods (mysqldump, skip) the storage engine is up before us, and lets nobody else
     * in. */
    if (ls_symbols.engines_up == NULL || *ls_symbols.engines_up ||
        !ls_process_arguments(&args, &count)) {
        return false;
    }
    snprintf(output, sizeof(output), "%s/" OUTPUT_NAME, dir);
    ls_info("This server was not stopped cleanly, and was started without --wsrep_start_position: "
            "asking the storage engine where it stands (as galera_recovery does)");
    found = ask(args, count, dir, output) && read_position(output, out) && out->seqno >= 0 &&
            !ls_uuid_is_zero(&out->uuid);
    if (found) {
        ls_info("The storage engine stands at %s:%lld", LS_UUID_STR(&out->uuid),
                (long long)out->seqno);
        (void)ls_file_unlink(output, NULL);
    } else {
        ls_info("The storage engine has not said where it stands, see %s", output);
    }
    ls_process_arguments_free(args);
    return found;
}
