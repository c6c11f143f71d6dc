/* See schema.h. */
#include "plugin/ctl/cmd/init/schema.h"

#include "gcomm/core/engine_policy.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/check.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/os/terminal.h"
#include "plugin/ctl/schema/checks.h"
#include "plugin/ctl/schema/other_engines.h"
#include "wsrep/base/options.h"

#define NO_NODE "The server has not joined a cluster"

static bool is_set_to_no(const char *name)
{
    LS_AUTO char *value = ls_ctl_provider_setting(name);
    bool on = true;

    return value != NULL && ls_option_parse_bool(value, &on) && !on;
}

/* Only the started server knows all that keeps the switch off. init then refers to doctor. */
static bool expects_switch(void)
{
    return ls_setup_options.transparent ||
           !(is_set_to_no("cluster.transparent") || is_set_to_no("server.patches"));
}

/* Under cluster.transparent, sequences and events need no change. */
static json_t *examine(struct ls_ctl_node *n)
{
    json_t *findings = ls_doctor_schema_findings(&(struct ls_ctl_cluster){.nodes = &n, .count = 1},
                                                 LS_CTL_LOCKSTEP);
    const bool is_transparent = expects_switch();

    for (size_t i = json_array_size(findings); is_transparent && i-- > 0;) {
        const json_t *f = json_array_get(findings, i);

        if (ls_ctl_json_is(f, "check", "sequences") || ls_ctl_json_is(f, "check", "events")) {
            json_array_remove(findings, i);
        }
    }
    return findings;
}

static enum ls_ctl_exit run_fixes(struct ls_ctl_node *n, const json_t *findings)
{
    n->timeout_us = 0;
    LS_EACH_JSON (finding, findings) {
        const json_t *sql = json_object_get(finding, "sql");

        LS_EACH_JSON (item, sql) {
            const char *statement = json_string_value(item);

            ls_ctl_say(LS_CTL_PLAIN, "%s;", statement);
            if (!ls_ctl_exec(n, "%s", statement)) {
                return ls_ctl_fail(LS_CTL_FAILED, "%s failed: %s. " NO_NODE, statement, n->error);
            }
        }
    }
    return LS_CTL_OK;
}

static void report(const json_t *findings)
{
    bool fixable = false;

    LS_EACH_JSON (f, findings) {
        ls_doctor_print_finding(f);
        fixable = fixable || json_array_size(json_object_get(f, "sql")) > 0;
    }
    if (json_array_size(findings) > 0) {
        ls_ctl_blank_line();
    }
    if (fixable) {
        ls_ctl_say(LS_CTL_PLAIN, "With --fix-schema, init runs the statements above.");
    }
}

static enum ls_ctl_exit confirm(const json_t *findings)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    bool harmful = false;

    LS_EACH_JSON (f, findings) {
        harmful = harmful || !ls_ctl_json_is(f, "severity", "note");
    }
    if (harmful && !ls_ctl_common.dry_run && ls_terminal_is(stdin)) {
        ls_ctl_confirm(&code, "Create the cluster with this schema as it is?");
    }
    return code;
}

static bool has_engine_choice(void)
{
    LS_AUTO char *value = ls_ctl_provider_setting(LS_OTHER_ENGINES_OPTION);

    return value != NULL || ls_setup_options.other_engines != NULL;
}

enum ls_ctl_exit ls_setup_schema_check(struct ls_ctl_node *n)
{
    if (n->mysql == NULL) {
        if (ls_setup_options.fix_schema) {
            return ls_ctl_fail(LS_CTL_REFUSED, "--fix-schema needs the server: start it first. "
                                               "Nothing was changed");
        }
        ls_ctl_say(LS_CTL_WARN, "The server does not answer, so its schema was not checked. Run "
                                "'lockstepctl doctor' before you add a node.");
        return LS_CTL_OK;
    }
    json_auto_t *tables = ls_other_engines_find(n);
    enum ls_ctl_exit code = LS_CTL_OK;

    if (tables == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: cannot list the tables: %s",
                           n->error);
    }
    if (ls_setup_options.fix_schema && !ls_ctl_common.dry_run) {
        code = ls_other_engines_convert(n, tables, NO_NODE);
        json_auto_t *fixes = code == LS_CTL_OK ? examine(n) : NULL;
        code = code != LS_CTL_OK ? code : run_fixes(n, fixes);
    }
    json_t *findings = code == LS_CTL_OK ? examine(n) : NULL;
    report(findings);
    if (json_array_size(tables) > 0 && !ls_setup_options.fix_schema && !has_engine_choice() &&
        ls_other_engines_ask(tables, &code)) {
        code = ls_other_engines_convert(n, tables, NO_NODE);
        json_decref(findings);
        findings = examine(n);
    }
    code = code != LS_CTL_OK ? code : confirm(findings);
    ls_setup_add_findings(findings);
    return code;
}
