/* Runs the checks, and reports for each guarantee what the server did and what it lacks. */
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cmd/test_server/checks.h"
#include "plugin/ctl/cmd/test_server/lab.h"
#include "plugin/ctl/host/tested_servers.h"
#include "plugin/records/patching.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t WAIT_MIN_US = 5'000'000;
#define WAIT_MAX_US (3600 * 1000000LL)

/* ---- an unknown series ---- */

/* Admits patches on a series that Lockstep does not know. A set of patches is admitted if all of
 * its guarantees hold. They may have held only because of another set, which has failed. So the
 * checks are then repeated on nodes that have just the candidates. What is recorded has thus passed
 * in the very configuration in which it will run. */

static const struct ls_lab_check basics = {"", "", "", .ends_cluster = true,
                                           .run = ls_lab_check_basics};

/* Returns the guarantees of these sets between commas, for free(). */
static char *guarantees_of(unsigned sets)
{
    struct ls_ctl_buf b = {};

    ls_ctl_buf_add(&b, "%s", "");
    LS_EACH_PATCH_SET (set) {
        if ((sets & set) != 0) {
            ls_ctl_buf_add(&b, "%s%s", b.size > 0 ? "," : "", ls_patch_set_guarantees(set));
        }
    }
    return b.text;
}

/* Returns the set that needs this check, or 0. */
static unsigned set_of(const struct ls_lab_check *c)
{
    return c->is_unpatched || strcmp(c->name, LS_GUARANTEE_REDO) == 0 ? 0
                                                                      : ls_patch_set_of(c->name);
}

static unsigned drop(unsigned sets, const struct ls_lab_check *c, const char *why)
{
    ls_ctl_say(LS_CTL_WARN, "Not admitting the %s patches, because of %s: %s.",
               ls_patch_set_name(set_of(c)), c->name, why);
    return ls_patch_sets_usable(sets & ~set_of(c));
}

/* Checks the sets once, and returns those that hold. */
static unsigned try_sets(struct ls_lab *l, unsigned sets)
{
    LS_AUTO char *names = guarantees_of(sets);

    ls_lab_kill_cluster(l);
    l->place.trial = names;
    ls_lab_run_check(l, &basics);
    if (l->verdict != LS_LAB_HOLDS) {
        ls_ctl_say(LS_CTL_WARN, "Admitting nothing: with these patches, %s.", l->why);
        sets = 0;
    }
    for (const struct ls_lab_check *c = ls_lab_checks; c->name != NULL; c++) {
        if ((sets & set_of(c)) != 0 && !ls_ctl_interrupted()) {
            ls_lab_run_check(l, c);
            sets = l->verdict == LS_LAB_HOLDS ? sets : drop(sets, c, l->why);
        }
    }
    ls_lab_kill_cluster(l);
    l->place.trial = NULL;
    return sets;
}

/* Returns the sets that the record has. */
static unsigned record(unsigned sets, const char *build)
{
    LS_AUTO char *lines = guarantees_of(sets);
    struct ls_error err;

    for (char *comma = lines; (comma = strchr(comma, ',')) != NULL;) {
        *comma = '\n';
    }
    if (ls_checked_build_admit(build, lines, &err) != LS_OK) {
        ls_ctl_warn("Nodes with this build keep the patches that they had, if any: %s. Repeat the "
                    "command as root",
                    err.text);
        return 0;
    }
    if (sets == 0) {
        ls_ctl_say(LS_CTL_PLAIN, "This host's nodes with this build run without patches.");
    }
    LS_EACH_PATCH_SET (set) {
        if ((sets & set) != 0) {
            ls_ctl_say(LS_CTL_PLAIN,
                       "From their next start, this host's nodes with this build have the %s "
                       "patches.",
                       ls_patch_set_name(set));
        }
    }
    return sets;
}

/* Finds the guarantees that still hold on nodes which have only their patches, and records them for
 * this host's nodes with that build. The candidates are those that have "holds" in `results`, which
 * come from nodes with all patches. Returns the admitted names as an array, for json_decref(). */
static json_t *admission_decide(struct ls_lab *l, const json_t *results, const char *build)
{
    unsigned sets = LS_PATCHES_ALL;
    json_t *admitted = json_array();

    ls_ctl_blank_line();
    for (const struct ls_lab_check *c = ls_lab_checks; c->name != NULL; c++) {
        if ((sets & set_of(c)) != 0 && !ls_ctl_json_is(results, c->name, "holds")) {
            sets = drop(sets, c,
                        ls_ctl_json_is(results, c->name, "fails") ? "it fails" : "it is untested");
        }
    }
    for (unsigned tried = LS_PATCHES_ALL; sets != tried && sets != 0;) {
        tried = sets;
        ls_ctl_say(LS_CTL_PLAIN,
                   "Lockstep does not know this series. Testing the other patches without those.");
        sets = try_sets(l, sets);
        if (ls_ctl_interrupted()) {
            return admitted;
        }
    }
    sets = record(sets, build);
    for (const struct ls_lab_check *c = ls_lab_checks; c->name != NULL; c++) {
        if ((sets & set_of(c)) != 0) {
            json_array_append_new(admitted, json_string(c->name));
        }
    }
    return admitted;
}

/* ---- the command ---- */

static struct ls_ctl_list only;
static const char *provider;
static int64_t wait_us = 30000000;
static bool keep;

static const struct ls_ctl_option options[] = {
    {"only", "NAME", "Test only this guarantee.", .list = &only},
    {"provider", "FILE", "The provider. Default: this program's own.", .text = &provider},
    {"wait", "TIME", "How long a step may take before it counts as hanging. Default: 30 s.",
     .duration_us = &wait_us},
    {"keep", NULL, "Keep the temporary directory with the error logs.", .flag = &keep},
    {0}};

struct run {
    struct ls_lab lab;
    char *missing;                  /* lockstep_server_missing and lockstep_server_notes */
    char *build;                    /* lockstep_server_build */
    bool plugin_loads, is_released; /* the second: lockstep_server_tested */
    bool admits;                    /* its series is unknown, so its patches must be admitted */
    bool lacks_safety;              /* so its nodes run without patches */
    bool tries_patches;             /* a check of nodes with patches has run */
    const char *unpatched;          /* the result of the check without them; NULL: none */
    char *record;                   /* the file of the results */
    json_t *results, *admitted;     /* the second is NULL unless the run has decided on that */
    int counts[LS_LAB_UNTESTED + 1];
};

static bool is_chosen(const struct ls_lab_check *c)
{
    bool chosen = only.count == 0;

    for (size_t i = 0; i < only.count; i++) {
        chosen = chosen || strcmp(only.items[i], c->name) == 0;
    }
    return chosen;
}

static enum ls_ctl_exit check_options(void)
{
    if (wait_us < WAIT_MIN_US || wait_us > WAIT_MAX_US) {
        return ls_ctl_fail(LS_CTL_USAGE, "--wait must be between 5s and 1h");
    }
    for (size_t i = 0; i < only.count; i++) {
        LS_AUTO_BUF struct ls_ctl_buf names = {};
        const struct ls_lab_check *c = ls_lab_checks;

        for (; c->name != NULL && strcmp(c->name, only.items[i]) != 0; c++) {
            ls_ctl_buf_add(&names, " %s", c->name);
        }
        if (c->name == NULL) {
            return ls_ctl_fail(LS_CTL_USAGE, "--only: there is no guarantee '%s'. Choose from:%s",
                               only.items[i], names.text);
        }
    }
    return LS_CTL_OK;
}

/* A check tries one case of its guarantee, so a missing symbol counts even if that case works. */
static void report(struct run *r, const struct ls_lab_check *c)
{
    static const char *const words[] = {"holds", "fails", "untested"};
    static const enum ls_ctl_style styles[] = {LS_CTL_GOOD, LS_CTL_BAD, LS_CTL_WARN};
    const struct ls_lab *l = &r->lab;
    LS_AUTO char *missing =
        ls_lab_missing_for(r->missing != NULL && !c->is_unpatched ? r->missing : "", c->name);
    enum ls_lab_verdict verdict = missing != NULL ? LS_LAB_FAILS : l->verdict;

    r->counts[verdict]++;
    r->tries_patches = r->tries_patches || !c->is_unpatched;
    r->unpatched = c->is_unpatched ? words[verdict] : r->unpatched;
    ls_ctl_put(styles[verdict], "%-9s", words[verdict]);
    ls_ctl_say(LS_CTL_PLAIN, "%-14s %s", c->name, c->promise);
    if (l->verdict != LS_LAB_HOLDS) {
        ls_ctl_say(LS_CTL_PLAIN, "%24s%s", "", l->why);
    }
    if (missing != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "%24sthe server lacks %s", "", missing);
    }
    json_array_append_new(r->results,
                          json_pack("{s:s, s:s, s:s, s:s, s:o, s:o}", "name", c->name, "promise",
                                    c->promise, "result", words[verdict], "behaviour",
                                    words[l->verdict], "detail",
                                    ls_ctl_json_text(l->verdict != LS_LAB_HOLDS ? l->why : NULL),
                                    "missing", ls_ctl_json_text(missing)));
}

/* `redo` shows that the hook works, and `durability` that InnoDB recovers from a log that was
 * written through it. */
static void decide_on_redo_hook(const struct run *r, const json_t *all)
{
    const char *redo = ls_ctl_json_get(all, "redo"),
               *durability = ls_ctl_json_get(all, "durability");
    struct ls_error err;

    if (strcmp(redo, "fails") == 0 || strcmp(durability, "fails") == 0) {
        if (ls_checked_build_remove(r->build, &err) != LS_OK) {
            ls_ctl_warn("Nodes with this build still run the hook redo-write: %s. Set redo.hook=no",
                        err.text);
        }
    } else if (strcmp(redo, "holds") == 0 && strcmp(durability, "holds") == 0) {
        if (ls_checked_build_add(r->build, &err) == LS_OK) {
            ls_ctl_say(
                LS_CTL_PLAIN,
                "This host's nodes with this build run the hook redo-write from their next start.");
        } else {
            ls_ctl_warn("Nodes with this build stay without the hook redo-write: %s", err.text);
        }
    }
}

/* A guarantee that this run has not tested keeps its earlier result. */
static void remember(struct run *r)
{
    json_t *all = ls_tested_server_read(r->record);
    struct ls_error err;

    for (const struct ls_lab_check *c = ls_lab_checks; c->name != NULL; c++) {
        if (json_object_get(all, c->name) == NULL) {
            json_object_set_new(all, c->name, json_string("untested"));
        }
    }
    for (size_t i = 0; i < json_array_size(r->results); i++) {
        json_t *one = json_array_get(r->results, i), *result = json_object_get(one, "result");

        if (strcmp(json_string_value(result), "untested") != 0) {
            json_object_set(all, json_string_value(json_object_get(one, "name")), result);
        }
    }
    if (!r->is_released) { /* first, because the results' directories are made private */
        decide_on_redo_hook(r, all);
    }
    if (r->admits && r->tries_patches) {
        r->admitted = admission_decide(&r->lab, all, r->build);
    }
    if (ls_tested_server_write(r->record, all, &err) != LS_OK) {
        ls_ctl_warn("Cannot keep the results for 'lockstepctl doctor': %s. Set XDG_STATE_HOME to a "
                    "writable directory for both commands",
                    err.text);
    }
    json_decref(all);
}

static enum ls_ctl_exit summarize(const struct run *r)
{
    const struct ls_place *p = &r->lab.place;
    const int *n = r->counts;

    ls_ctl_blank_line();
    ls_ctl_say(LS_CTL_BOLD, "Guarantees on MariaDB %s: %d hold, %d fail, %d untested", p->version,
               n[LS_LAB_HOLDS], n[LS_LAB_FAILS], n[LS_LAB_UNTESTED]);
    if (!r->plugin_loads) {
        ls_ctl_say(LS_CTL_WARN, "The status plugin does not load into this server. Install a "
                                "Lockstep package that was built for its series.");
    }
    if (n[LS_LAB_FAILS] > 0 && !keep) {
        ls_ctl_say(LS_CTL_PLAIN, "For the nodes' error logs, repeat it with --keep --only=NAME.");
    }
    ls_ctl_print_json(
        json_pack("{s:o, s:o, s:O, s:i, s:i, s:i, s:b, s:o, s:O?}", "server",
                  ls_ctl_json_text(p->program), "version", ls_ctl_json_text(p->version),
                  "guarantees", r->results, "hold", n[LS_LAB_HOLDS], "fail", n[LS_LAB_FAILS],
                  "untested", n[LS_LAB_UNTESTED], "status_plugin_loads", r->plugin_loads,
                  "directory", ls_ctl_json_text(keep ? p->dir : NULL), "admitted", r->admitted));
    if (r->admits && r->unpatched != NULL && strcmp(r->unpatched, "holds") == 0) {
        ls_ctl_say(LS_CTL_GOOD,
                   "Lockstep works with this server, and uses no patch that has failed.");
        return LS_CTL_OK;
    }
    return n[LS_LAB_FAILS] > 0      ? LS_CTL_PROBLEM
           : n[LS_LAB_UNTESTED] > 0 ? LS_CTL_FAILED
                                    : LS_CTL_OK;
}

/* Starts the first cluster of its kind, and reads what its nodes say of their server. False: it has
 * not started. */
static bool start_first(struct run *r, const struct ls_lab_check *c)
{
    struct ls_lab *l = &r->lab;

    l->verdict = LS_LAB_HOLDS;
    ls_lab_start_cluster(l, c->needs_scripts && l->place.lacks != NULL ? "" : c->settings);
    if (ls_lab_goes_on(l) && !c->is_unpatched) {
        r->missing = ls_lab_missing(l);
        r->lacks_safety = strcmp(ls_lab_status(l, 1, "lockstep_server_mode"), "unpatched") == 0;
    }
    if (!r->lacks_safety) { /* such nodes may take no DDL */
        ls_lab_renew_database(l);
    }
    if (!ls_lab_goes_on(l)) {
        ls_lab_kill_cluster(l);
        return false;
    }
    if (r->build == NULL && ls_lab_status(l, 1, "lockstep_server_tested")[0] != '\0') {
        r->build = ls_ctl_format("%s", ls_lab_status(l, 1, "lockstep_server_build"));
        r->plugin_loads = l->nodes[1].control->has_plugin;
        r->is_released = strcmp(ls_lab_status(l, 1, "lockstep_server_tested"), "ON") == 0;
        r->admits = strcmp(ls_lab_status(l, 1, "lockstep_server_series_tested"), "OFF") == 0;
        r->record = ls_tested_server_path(l->nodes[1].control);
    }
    return true;
}

/* Runs the chosen checks of nodes with patches, or the one of nodes without. If the patches keep a
 * server of an unknown series from starting, all their checks fail. */
static enum ls_ctl_exit run_checks(struct run *r, bool is_unpatched)
{
    struct ls_lab *l = &r->lab;
    bool is_first = true, starts = true;

    l->place.is_unpatched = is_unpatched;
    for (const struct ls_lab_check *c = ls_lab_checks; c->name != NULL; c++) {
        if (!is_chosen(c) || c->is_unpatched != is_unpatched) {
            continue;
        }
        starts = is_first ? start_first(r, c) : starts;
        is_first = false;
        if (!starts && !r->admits && !ls_ctl_interrupted()) {
            return ls_ctl_fail(l->verdict == LS_LAB_FAILS ? LS_CTL_PROBLEM : LS_CTL_FAILED,
                               "No cluster of this server starts: %s", l->why);
        }
        if (starts && r->build == NULL) {
            return ls_ctl_fail(LS_CTL_FAILED, "The nodes do not show Lockstep's status variables");
        }
        if (starts && r->lacks_safety) {
            l->verdict = LS_LAB_HOLDS;
            ls_lab_end(l, LS_LAB_UNTESTED, "the nodes run without patches");
        } else if (starts) {
            ls_lab_run_check(l, c);
        }
        if (ls_ctl_interrupted()) {
            return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted");
        }
        report(r, c);
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit run_all(struct run *r)
{
    const struct ls_place *p = &r->lab.place;

    ls_ctl_say(LS_CTL_PLAIN, "Testing %s (%s) on three nodes in %s%s", p->program, p->version,
               p->dir, p->as_root ? ", as root" : "");
    enum ls_ctl_exit code = run_checks(r, true);
    code = code == LS_CTL_OK ? run_checks(r, false) : code;
    if (code != LS_CTL_OK) {
        return code;
    }
    remember(r);
    return ls_ctl_interrupted() ? ls_ctl_fail(LS_CTL_STOPPED, "Interrupted") : summarize(r);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct run r = {.lab.wait_us = wait_us};
    enum ls_ctl_exit code = check_options();
    struct ls_error err;

    ls_ctl_file_choice.none = true;
    ls_ctl_common.timeout_us = wait_us;
    ls_ctl_login = (struct ls_ctl_login){
        .accounts = LS_CTL_OWN_ONLY, .user = "root", .password = "", .ssl_given = true};
    code = code != LS_CTL_OK ? code : ls_ctl_login_prepare();
    if (code != LS_CTL_OK) {
        return code;
    }
    r.results = json_array();
    enum ls_rc rc = ls_place_open(&r.lab.place, arguments->count > 0 ? arguments->items[0] : NULL,
                                  provider, &err);
    code = rc == LS_OK
               ? run_all(&r)
               : ls_ctl_fail(rc == LS_E_INVAL ? LS_CTL_USAGE : LS_CTL_FAILED, "%s", err.text);
    ls_lab_kill_cluster(&r.lab);
    if (keep && r.lab.place.dir != NULL) {
        ls_ctl_warn("The nodes' files stay in %s", r.lab.place.dir);
    }
    ls_place_close(&r.lab.place, keep);
    json_decref(r.results);
    json_decref(r.admitted);
    free(r.record);
    free(r.missing);
    free(r.build);
    return code;
}

const struct ls_ctl_command ls_ctl_test_server_command = {
    .name = "test-server",
    .arguments = "[SERVER]",
    .max_arguments = 1,
    .summary = "Test whether Lockstep's guarantees hold with a MariaDB server",
    .description =
        "The command starts three temporary nodes, provokes the situation that each guarantee is "
        "about, and says whether the guarantee holds. If the server lacks something that a set of "
        "patches needs, all guarantees of that set fail.\n\n"
        "SERVER is a `mariadbd`, or a directory with an unpacked tarball or packages. The default "
        "is the installed server. The command needs `mariadb-install-db` beside it. Two checks "
        "also need `mariadb-backup`, the SST scripts and this machine's `socat`.\n\n"
        "The nodes read none of the machine's option files, and listen only on free ports of "
        "127.0.0.1. They need about 1 GiB of memory, and as much disk space in `$TMPDIR` or "
        "`/var/tmp`, which is freed afterwards. If you are root, they run as `nobody`, provided "
        "that this user can run the server.\n\n"
        "The command saves its results in `~/.local/state/lockstep`, where `doctor` finds them. If "
        "you run it as root with an unknown build, and the checks `redo` and `durability` pass, it "
        "also records that in `/etc/mysql/lockstep-checked-builds`. From their next start, this "
        "machine's nodes then work around a fault in InnoDB's redo log.\n\n"
        "The check `unpatched` runs the nodes with `server.patches=no`. That is the default for "
        "every MariaDB series but 10.11, 11.4, 11.8 and 12.3. For such a series, the command lets "
        "the nodes use each set of patches whose guarantees all hold. It lists those sets in the "
        "file `BUILD.admitted` of that directory.\n\n"
        "It exits with 1 if a guarantee fails, or if no cluster starts. Otherwise it exits with 3 "
        "if a guarantee could not be tested. For a series that is not patched by default, it exits "
        "with 0 if `unpatched` passes.",
    .options = options,
    .run = run,
};
