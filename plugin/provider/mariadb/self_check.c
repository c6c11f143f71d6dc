/* See self_check.h. With the SST method `skip`, the server loads its provider after the storage
 * engines. So the whole check runs in the provider's init, and that server never joins a cluster or
 * accepts a client. */
#include "plugin/provider/mariadb/self_check.h"

#include "plugin/provider/mariadb/hooks/hooks.h"
#include "plugin/provider/mariadb/hooks/rehearsal.h"
#include "plugin/provider/mariadb/server/abi/layouts.h"
#include "plugin/provider/mariadb/server/abi/own_connection.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/locks/victim.h"

#include "wsrep/base/scope.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"
#include "wsrep/os/program.h"
#include "wsrep/os/thread.h"
#include "wsrep/os/tree.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define RESULT_PATH "./lockstep-self-check.dat" /* a server runs in its data directory */
#define OUTPUT_NAME "lockstep-self-check.log"
#define FOLDER_NAME "lockstep-self-check.tmp"
#define OPTION "self-check="
#define BEGUN "The self-check has begun\n"
#define ENDED "The self-check has ended\n"

constexpr size_t OUTPUT_MAX = 1 << 20;
constexpr size_t KEY_SIZE = 32;
constexpr int64_t PATIENCE_US = 60'000'000;

/* ---- the throwaway server ---- */

unsigned ls_self_check_asked(const char *options)
{
    return options != NULL && strncmp(options, OPTION, strlen(OPTION)) == 0
               ? ls_patch_sets_usable((unsigned)strtoul(options + strlen(OPTION), NULL, 10))
               : 0;
}

static void print(const char *text)
{
    (void)fputs(text, stderr);
}

struct check {
    const struct ls_innodb *innodb;
    struct ls_gaps gaps;
};

/* The steps of a node's first applier. */
static void *install_and_rehearse(void *ctx)
{
    struct check *c = ctx;
    struct ls_own_connection own;

    ls_own_connection_attach(&own);
    ls_victim_find_layout();
    ls_layouts_verify();
    ls_hooks_install(LS_HOOKS_ENGINES_UP);
    ls_own_connection_detach(&own);
    ls_gaps_add_of_started(&c->gaps, c->innodb);
    ls_patches_choose(ls_patches_chosen() & ~c->gaps.sets);
    if (ls_patches_have(LS_FOR_SAFETY)) {
        ls_rehearsal_run(ls_gaps_add, &c->gaps);
    }
    return NULL;
}

void ls_self_check_perform(const struct ls_innodb *innodb)
{
    struct check c = {.innodb = innodb};
    ls_thread thread;

    if (!ls_thread_start(&thread, "ls-self-check", install_and_rehearse, &c)) {
        ls_process_exit(1);
    }
    print(BEGUN);
    ls_thread_join(thread);
    print(c.gaps.lines);
    print(ENDED);
    ls_process_exit(0);
}

/* ---- the node ---- */

static int64_t deadline_us;

static bool is_overdue(const char *output)
{
    return ls_clock_us() > deadline_us;
}

/* The server reads no option file, opens no port, and needs about 30 MiB of disk. */
static int run_server(const char *folder, const char *provider, unsigned sets, const char *output)
{
    char texts[5][PATH_MAX + 64];

    snprintf(texts[0], sizeof(texts[0]), "--datadir=%s", folder);
    snprintf(texts[1], sizeof(texts[1]), "--tmpdir=%s", folder);
    snprintf(texts[2], sizeof(texts[2]), "--basedir=%s", ls_symbols.base_dir);
    snprintf(texts[3], sizeof(texts[3]), "--wsrep-provider=%s", provider);
    snprintf(texts[4], sizeof(texts[4]), "--wsrep-provider-options=" OPTION "%u", sets);
    const char *const argv[] = {"mariadbd",
                                "--no-defaults",
                                texts[0],
                                texts[1],
                                texts[2],
                                texts[3],
                                texts[4],
                                "--user=root", /* any other user stays itself */
                                "--skip-networking",
                                "--skip-grant-tables",
                                "--skip-ssl", /* MariaDB 11.4 would take seconds to make a key */
                                "--socket=check.sock",
                                "--pid-file=check.pid",
                                "--log-bin=check",
                                "--binlog-format=ROW",
                                "--wsrep-on",
                                "--wsrep-sst-method=skip",
                                "--wsrep-cluster-address=gcomm://",
                                "--wsrep-node-address=127.0.0.1",
                                "--wsrep-node-incoming-address=127.0.0.1",
                                "--key-buffer-size=1M",
                                "--aria-pagecache-buffer-size=2M",
                                "--innodb-buffer-pool-size=16M",
                                "--innodb-log-file-size=4M",
                                "--innodb-data-file-path=ibdata1:6M:autoextend",
                                "--innodb-temp-data-file-path=ibtmp1:3M:autoextend",
                                "--innodb-autoextend-increment=1",
                                "--innodb-undo-tablespaces=0",
                                "--innodb-use-native-aio=0",
                                "--innodb-stats-persistent=0",
                                NULL};

    deadline_us = ls_clock_us() + PATIENCE_US;
    return ls_process_run_self(argv, output, is_overdue, 0);
}

static enum ls_rc read_output(const char *output, int status, struct ls_gaps *found,
                              struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size;

    if (status == LS_PROCESS_DENIED) {
        return ls_error_set(
            err, LS_E_IO,
            "the server is not permitted to execute its own program. Under AppArmor, "
            "include /usr/share/lockstep/apparmor-mariadbd in "
            "/etc/apparmor.d/local/mariadbd");
    }
    LS_TRY(ls_file_read_small(output, OUTPUT_MAX, &text, &size, err));
    if (strstr(text, BEGUN) == NULL) {
        return ls_error_set(err, LS_E_IO, "its throwaway server has not started, see %s", output);
    }
    if (status != 0 || strstr(text, ENDED) == NULL) {
        ls_gaps_add(found, "a self-check without a crash or a hang, see " OUTPUT_NAME,
                    LS_FOR_SAFETY);
    } else {
        ls_gaps_add_lines(found, strstr(text, BEGUN));
        (void)ls_file_unlink(output, NULL);
    }
    return LS_OK;
}

enum ls_rc ls_self_check_run(unsigned sets, struct ls_gaps *found, struct ls_error *err)
{
    char provider[PATH_MAX], folder[PATH_MAX + 32], output[PATH_MAX + 32];
    char schema[PATH_MAX + 64]; /* for the tables that the server makes for wsrep */

    if (ls_symbols.data_dir == NULL || !ls_program_own_library(provider)) {
        return ls_error_set(err, LS_E_IO, "the data directory or the provider's file is gone");
    }
    snprintf(folder, sizeof(folder), "%s" FOLDER_NAME, ls_symbols.data_dir);
    snprintf(schema, sizeof(schema), "%s/mysql", folder);
    snprintf(output, sizeof(output), "%s" OUTPUT_NAME, ls_symbols.data_dir);
    LS_TRY(ls_tree_remove(folder, err));
    LS_TRY(ls_tree_make_dir(folder, LS_TREE_PRIVATE, err));
    LS_TRY(ls_tree_make_dir(schema, LS_TREE_PRIVATE, err));
    const enum ls_rc rc =
        read_output(output, run_server(folder, provider, sets, output), found, err);
    (void)ls_tree_remove(folder, NULL);
    return rc;
}

/* The result's first line. */
static void write_key(unsigned sets, char out[KEY_SIZE])
{
    snprintf(out, KEY_SIZE, "%016" PRIx64 " %u\n", ls_program_hash(), sets);
}

enum ls_rc ls_self_check_keep(unsigned sets, const struct ls_gaps *found, struct ls_error *err)
{
    char key[KEY_SIZE], text[KEY_SIZE + LS_GAPS_TEXT_SIZE];

    write_key(sets, key);
    snprintf(text, sizeof(text), "%s%s", key, found->lines);
    return ls_file_replace(RESULT_PATH, text, strlen(text), err);
}

bool ls_self_check_recall(unsigned sets, struct ls_gaps *found)
{
    char key[KEY_SIZE], *text = NULL;
    size_t size;

    if (ls_file_read_small(RESULT_PATH, KEY_SIZE + LS_GAPS_TEXT_SIZE, &text, &size, NULL) !=
        LS_OK) {
        return false;
    }
    write_key(sets, key);
    const bool holds = strncmp(text, key, strlen(key)) == 0;
    if (holds) {
        ls_gaps_add_lines(found, text);
    }
    free(text);
    return holds;
}
