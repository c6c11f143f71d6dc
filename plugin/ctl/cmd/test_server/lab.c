/* See lab.h. Node 1 bootstraps on the template, and the other nodes start from copies of its files,
 * so that a cluster needs no SST. */
#include "plugin/ctl/cmd/test_server/lab.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A server whose purge thread was killed grows until the kernel ends some process. */
#define MEMORY_MAX ((uint64_t)768 << 20)
#define START_WAITS 4
constexpr size_t PATH_SIZE = 256;

struct path {
    char text[PATH_SIZE];
};

static struct path path_of(const struct ls_lab *l, int node, const char *name)
{
    struct path p;

    snprintf(p.text, sizeof(p.text), "%s/node%d%s", l->place.dir, node, name);
    return p;
}

/* Each cluster has error logs of its own. */
static struct path log_name(const struct ls_lab *l, int node)
{
    struct path p;

    snprintf(p.text, sizeof(p.text), "cluster%d-node%d.log", l->clusters, node);
    return p;
}

void ls_lab_end(struct ls_lab *l, enum ls_lab_verdict verdict, const char *fmt, ...)
{
    va_list args;

    if (l->verdict == LS_LAB_HOLDS) {
        l->verdict = verdict;
        va_start(args, fmt);
        vsnprintf(l->why, sizeof(l->why), fmt, args);
        va_end(args);
    }
}

static void watch(struct ls_lab *l, int node)
{
    int pid = l->nodes[node].process.pid;

    if (pid != 0 && !ls_temp_server_runs(&l->nodes[node].process)) {
        LS_AUTO char *line = ls_place_complaint(&l->place, log_name(l, node).text);
        ls_lab_end(l, LS_LAB_FAILS, "node%d has exited: %s", node, line);
    } else if (pid != 0 && ls_offspring_memory(pid) > MEMORY_MAX) {
        ls_lab_kill(l, node);
        ls_lab_end(l, LS_LAB_FAILS, "node%d has grown beyond %s", node,
                   ls_ctl_bytes((int64_t)MEMORY_MAX).text);
    }
}

bool ls_lab_goes_on(struct ls_lab *l)
{
    if (ls_ctl_interrupted()) {
        ls_lab_end(l, LS_LAB_UNTESTED, "interrupted");
    }
    LS_LAB_EACH_NODE(i)
    {
        watch(l, i);
    }
    return l->verdict == LS_LAB_HOLDS;
}

bool ls_lab_waits(struct ls_lab *l, struct ls_lab_wait *w)
{
    int64_t limit_us = l->wait_us * (w->longer > 0 ? w->longer : 1);

    if (w->deadline_us == 0) {
        w->deadline_us = ls_clock_us() + limit_us;
    }
    if (ls_lab_goes_on(l) && ls_clock_us() > w->deadline_us) {
        ls_lab_end(l, w->verdict, "%s (after %s)", w->why, ls_ctl_duration(limit_us).text);
    }
    return l->verdict == LS_LAB_HOLDS && ls_ctl_sleep(LS_LAB_POLL_US) ? true : ls_lab_goes_on(l);
}

/* ---- files ---- */

static bool check(struct ls_lab *l, enum ls_rc rc, const struct ls_error *err)
{
    if (rc != LS_OK) {
        ls_lab_end(l, LS_LAB_UNTESTED, "%s", err->text);
    }
    return rc == LS_OK;
}

/* All stay open until the last is chosen, so that they differ. */
static void choose_ports(struct ls_lab *l)
{
    int fds[2 * LS_LAB_NODES];
    struct ls_error err;

    for (int i = 0; i < 2 * LS_LAB_NODES; i++) {
        struct ls_lab_node *n = &l->nodes[1 + i / 2];
        uint16_t *port = i % 2 == 0 ? &n->group_port : &n->sst_port;

        fds[i] = -1;
        check(l, ls_listen_open("127.0.0.1", 0, 1, &fds[i], port, &err), &err);
    }
    for (int i = 0; i < 2 * LS_LAB_NODES; i++) {
        ls_listen_close(fds[i]);
    }
}

/* The long timeouts keep a busy machine, or the end of a lock wait, from deciding a check. */
static void configure(struct ls_lab *l, int node, const char *settings, uint64_t name)
{
    static const char fixed[] = "skip-ssl\n" /* MariaDB 11 would generate a key at each start */
                                "skip-networking\n"
                                "loose-performance-schema=OFF\n"
                                "innodb-buffer-pool-size=32M\n"
                                "innodb-log-file-size=8M\n"
                                "loose-innodb-use-native-aio=OFF\n"
                                "innodb-flush-log-at-trx-commit=0\n"
                                "innodb-lock-wait-timeout=3600\n"
                                "innodb-autoinc-lock-mode=2\n"
                                "binlog-format=ROW\n"
                                "wsrep-on=ON\n"
                                "wsrep-slave-threads=2\n"
                                "wsrep-retry-autocommit=0\n"
                                "wsrep-sst-method=mariabackup\n"
                                "wsrep-sst-auth=root:\n";
    const struct ls_lab_node *n = &l->nodes[node];
    const char *dir = l->place.dir;
    LS_AUTO_BUF struct ls_ctl_buf b = {};
    struct ls_error err;

    ls_ctl_buf_add(&b, "[mariabackup]\nloose-skip-ssl\nloose-skip-ssl-verify-server-cert\n");
    ls_ctl_buf_add(&b, "[sst]\nsockopt=\",bind=127.0.0.1\"\n[mysqld]\n%s%s%s%s", fixed, settings,
                   l->place.as_root ? "user=root\n" : "",
                   l->place.has_plugin ? "plugin-load-add=lockstep_status\n" : "");
    ls_ctl_buf_add(&b, "basedir=%s/base\nplugin-dir=%s\nwsrep-provider=%s/liblockstep.so\n", dir,
                   dir, dir);
    ls_ctl_buf_add(&b, "datadir=%s\ntmpdir=%s\nsocket=%s\npid-file=%s\n",
                   path_of(l, node, "/data").text, path_of(l, node, "").text,
                   path_of(l, node, "/sock").text, path_of(l, node, "/pid").text);
    ls_ctl_buf_add(&b, "wsrep-cluster-name=test-%016" PRIx64 "\nwsrep-node-name=node%d\n", name,
                   node);
    ls_ctl_buf_add(&b, "wsrep-cluster-address=gcomm://127.0.0.1:%u,127.0.0.1:%u,127.0.0.1:%u\n",
                   l->nodes[1].group_port, l->nodes[2].group_port, l->nodes[3].group_port);
    ls_ctl_buf_add(&b, "wsrep-node-address=127.0.0.1:%u\nwsrep-sst-receive-address=127.0.0.1:%u\n",
                   n->group_port, n->sst_port);
    ls_ctl_buf_add(&b,
                   "wsrep-provider-options=\"base_port=%u;gmcast.listen_addr=tcp://127.0.0.1:%u;"
                   "cluster.managed=%s;cluster.transparent=no;"
                   "gcache.size=16M;evs.suspect_timeout=PT15S;writer.disabled_file=%s\"\n",
                   n->group_port, n->group_port,
                   strstr(settings, LS_LAB_FLUSH) != NULL ? "yes" : "no",
                   path_of(l, node, "/disabled").text);
    check(l, ls_file_replace(path_of(l, node, "/my.cnf").text, b.text, b.size, &err), &err);
}

static void run(struct ls_lab *l, const char *const *words)
{
    struct ls_error err;

    if (ls_lab_goes_on(l)) {
        check(l, ls_place_run(&l->place, words, "tools.log", &err), &err);
    }
}

static void prepare(struct ls_lab *l, int node, const char *data, const char *settings,
                    uint64_t name)
{
    (void)ls_folder_remove(path_of(l, node, "").text, false, NULL);
    run(l, (const char *const[]){"mkdir", path_of(l, node, "").text, NULL});
    run(l, (const char *const[]){"cp", "-R", data, path_of(l, node, "/data").text, NULL});
    if (ls_lab_goes_on(l)) {
        configure(l, node, settings, name);
    }
}

void ls_lab_wipe(struct ls_lab *l, int node)
{
    struct ls_error err;

    if (ls_lab_goes_on(l)) {
        check(l, ls_folder_remove(path_of(l, node, "/data").text, true, &err), &err);
    }
}

bool ls_lab_has_file(struct ls_lab *l, int node, const char *name, const char *text)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", path_of(l, node, "/data").text, name);
    LS_AUTO char *content = ls_place_read(&l->place, path + strlen(l->place.dir) + 1);

    return ls_file_exists(path) && (text == NULL || strstr(content, text) != NULL);
}

bool ls_lab_has_logged(struct ls_lab *l, int node, const char *phrase)
{
    LS_AUTO char *text = ls_place_read(&l->place, log_name(l, node).text);

    return strstr(text, phrase) != NULL;
}

/* ---- servers ---- */

void ls_lab_launch(struct ls_lab *l, int node, const char *option)
{
    struct ls_lab_node *n = &l->nodes[node];
    struct ls_error err;

    if (ls_lab_goes_on(l)) {
        check(l,
              ls_place_start_server(&l->place, &n->process, path_of(l, node, "/my.cnf").text,
                                    option, log_name(l, node).text, &err),
              &err);
        ls_ctl_node_free(n->control);
        n->control = ls_ctl_node_new(path_of(l, node, "/sock").text);
        n->control->timeout_us = l->wait_us;
    }
}

void ls_lab_kill(struct ls_lab *l, int node)
{
    ls_temp_server_kill(&l->nodes[node].process);
}

void ls_lab_kill_cluster(struct ls_lab *l)
{
    LS_LAB_EACH_NODE(i)
    {
        ls_lab_kill(l, i);
        ls_ctl_node_free(l->nodes[i].control);
        l->nodes[i].control = NULL;
    }
    l->settings = NULL;
}

int64_t ls_lab_stored_seqno(struct ls_lab *l, int node)
{
    static const char mark[] = "Recovered position: ";
    struct ls_error err;

    if (!ls_lab_goes_on(l)) {
        return -1;
    }
    LS_AUTO char *file = ls_ctl_format("--defaults-file=%s", path_of(l, node, "/my.cnf").text);
    LS_AUTO char *name = ls_ctl_format("cluster%d-position%d.log", l->clusters, node);
    const char *const command[] = {l->place.server, file, "--wsrep-recover", NULL};
    check(l, ls_place_run(&l->place, command, name, &err), &err);
    LS_AUTO char *text = ls_place_read(&l->place, name);
    const char *at = strstr(text, mark);
    at = at != NULL ? strchr(at + strlen(mark), ':') : NULL;
    return at != NULL ? strtoll(at + 1, NULL, 10) : -1;
}

const char *ls_lab_status(struct ls_lab *l, int node, const char *name)
{
    struct ls_ctl_node *n = l->nodes[node].control;

    if (l->nodes[node].process.pid == 0 || !ls_lab_goes_on(l) ||
        !(n->mysql != NULL ? ls_ctl_refresh(n) : ls_ctl_connect(n))) {
        return "";
    }
    return ls_ctl_status(n, name);
}

int64_t ls_lab_number(struct ls_lab *l, int node, const char *name)
{
    return strtoll(ls_lab_status(l, node, name), NULL, 10);
}

void ls_lab_await_synced(struct ls_lab *l, const char *why)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = why, .longer = START_WAITS};
    int running = 0;

    LS_LAB_EACH_NODE(i)
    {
        running += l->nodes[i].process.pid != 0;
    }
    LS_LAB_EACH_NODE(i)
    {
        while (l->nodes[i].process.pid != 0 &&
               (ls_lab_number(l, i, "wsrep_cluster_size") != running ||
                !ls_ctl_is_synced(l->nodes[i].control)) &&
               ls_lab_waits(l, &w)) {
        }
    }
}

/* Leaves node 1 with a cluster state UUID, and with none of the files that belong to one node. */
static void make_seed(struct ls_lab *l, const char *settings, uint64_t name)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = "node1 does not stop"};
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list own = {};

    prepare(l, 1, "template", settings, name);
    ls_lab_launch(l, 1, "--wsrep-new-cluster");
    ls_lab_await_synced(l, "node1 does not bootstrap");
    if (!ls_lab_goes_on(l)) {
        return;
    }
    struct ls_temp_server seed = l->nodes[1].process; /* so that its exit fails no check */
    l->nodes[1].process.pid = 0;
    ls_ctl_disconnect(l->nodes[1].control);
    ls_child_terminate(seed.pid);
    while (ls_temp_server_runs(&seed)) {
        if (!ls_lab_waits(l, &w)) {
            ls_temp_server_kill(&seed);
            return;
        }
    }
    (void)ls_file_list_dir(path_of(l, 1, "/data").text, "lockstep-", "", &own, NULL);
    for (size_t i = 0; i < own.count; i++) {
        LS_AUTO char *path = ls_ctl_format("%s/%s", path_of(l, 1, "/data").text, own.names[i]);
        (void)ls_file_unlink(path, NULL);
    }
    run(l, (const char *const[]){"mv", path_of(l, 1, "/data").text, "seed", NULL});
}

void ls_lab_start_cluster(struct ls_lab *l, const char *settings)
{
    uint64_t name = ls_os_random();

    ls_lab_kill_cluster(l);
    choose_ports(l);
    if (!l->has_seed) {
        make_seed(l, "", name);
        l->has_seed = ls_lab_goes_on(l);
    }
    l->clusters++;
    LS_LAB_EACH_NODE(i)
    {
        prepare(l, i, "seed", settings, name);
    }
    ls_lab_launch(l, 1, "--wsrep-new-cluster");
    ls_lab_await_synced(l, "node1 does not bootstrap");
    ls_lab_launch(l, 2, NULL);
    ls_lab_launch(l, 3, NULL);
    ls_lab_await_synced(l, "the other nodes do not join");
    l->settings = ls_lab_goes_on(l) ? settings : NULL;
}
