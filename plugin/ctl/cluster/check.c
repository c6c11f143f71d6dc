/* Runs checks, collects their findings, and reads values for them. */
#include "plugin/ctl/cluster/check.h"

#include "plugin/ctl/cli/output.h"
#include "wsrep/base/options.h"

#include <string.h>
#include <strings.h>

constexpr size_t LINE_BYTES = 92;

bool ls_doctor_examines(const struct ls_ctl_node *n)
{
    return n->mysql != NULL && n->provider != LS_CTL_NO_PROVIDER;
}

struct ls_ctl_node *ls_doctor_first_synced(const struct ls_doctor *d)
{
    LS_EACH_NODE (n, d->cluster) {
        if (ls_ctl_is_synced(n)) {
            return n;
        }
    }
    return NULL;
}

static bool is_listed(const struct ls_ctl_list *list, const char *name)
{
    for (size_t i = 0; i < list->count; i++) {
        if (strcmp(list->items[i], name) == 0) {
            return true;
        }
    }
    return false;
}

void ls_doctor_run(struct ls_doctor *d, const struct ls_doctor_check *checks,
                   const struct ls_ctl_list *ignored)
{
    for (const struct ls_doctor_check *c = checks; c->name != NULL; c++) {
        if (is_listed(ignored, c->name)) {
            continue;
        }
        d->check = c->name;
        if (c->cluster != NULL) {
            c->cluster(d);
        }
        for (size_t i = 0; c->node != NULL && i < d->cluster->count; i++) {
            if (ls_doctor_examines(d->cluster->nodes[i])) {
                c->node(d, d->cluster->nodes[i]);
            }
        }
    }
}

const char *ls_doctor_severity_name(enum ls_doctor_severity severity)
{
    static const char *const names[] = {"error", "warning", "note"};

    return names[severity];
}

char *ls_doctor_label(const struct ls_doctor *d, const struct ls_ctl_node *n)
{
    LS_EACH_NODE (other, d->cluster) {
        if (other != n && strcmp(other->name, n->name) == 0) {
            return ls_ctl_format("%s (%s)", n->name, n->address);
        }
    }
    return ls_ctl_format("%s", n->name);
}

json_t *ls_doctor_report(struct ls_doctor *d, const struct ls_ctl_node *n,
                         enum ls_doctor_severity severity, const char *fix, const char *problem,
                         ...)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    json_t *finding = NULL;
    va_list args;

    va_start(args, problem);
    ls_ctl_buf_vadd(&text, problem, args);
    va_end(args);
    json_auto_t *fresh = json_pack(
        "{s:s,s:s,s:[],s:o,s:o}", "check", d->check, "severity", ls_doctor_severity_name(severity),
        "nodes", "problem", ls_ctl_json_text(ls_ctl_buf_text(&text)), "fix", ls_ctl_json_text(fix));
    LS_EACH_JSON (other, d->findings) {
        if (json_equal(json_object_get(other, "problem"), json_object_get(fresh, "problem")) &&
            json_equal(json_object_get(other, "fix"), json_object_get(fresh, "fix"))) {
            finding = other;
        }
    }
    if (finding == NULL) {
        finding = fresh;
        json_array_append(d->findings, fresh);
    }
    if (n != NULL) {
        LS_AUTO char *label = ls_doctor_label(d, n);
        json_array_append_new(json_object_get(finding, "nodes"), ls_ctl_json_text(label));
    }
    return finding;
}

/* Breaks the text at blanks. */
static void say_indented(const char *lead, const char *text)
{
    for (bool first = true; *text != '\0'; first = false) {
        size_t size = strcspn(text, " ");
        while (text[size] != '\0' &&
               strlen(lead) + size + 1 + strcspn(text + size + 1, " ") <= LINE_BYTES) {
            size += 1 + strcspn(text + size + 1, " ");
        }
        ls_ctl_say(LS_CTL_PLAIN, "    %-*s%.*s", (int)strlen(lead), first ? lead : "", (int)size,
                   text);
        text += size + (text[size] != '\0');
    }
}

void ls_doctor_print_finding(const json_t *f)
{
    const char *severity = ls_ctl_json_get(f, "severity");
    const enum ls_ctl_style style = strcmp(severity, "error") == 0     ? LS_CTL_BAD
                                    : strcmp(severity, "warning") == 0 ? LS_CTL_WARN
                                                                       : LS_CTL_DIM;
    const json_t *sql = json_object_get(f, "sql");
    const json_t *nodes = json_object_get(f, "nodes");
    LS_AUTO_BUF struct ls_ctl_buf on = {};

    for (size_t i = 0; i < json_array_size(nodes); i++) {
        ls_ctl_buf_add(&on, "%s%s", i == 0 ? " on " : ", ",
                       json_string_value(json_array_get(nodes, i)));
    }
    ls_ctl_blank_line();
    ls_ctl_put(style, "%s", severity);
    ls_ctl_say(LS_CTL_BOLD, ": %s%s", ls_ctl_json_get(f, "check"), ls_ctl_buf_text(&on));
    say_indented("", ls_ctl_json_get(f, "problem"));
    say_indented("Fix: ", ls_ctl_json_get(f, "fix"));
    LS_EACH_JSON (item, sql) {
        ls_ctl_say(LS_CTL_PLAIN, "         %s;", json_string_value(item));
    }
}

bool ls_doctor_variable_is(const struct ls_ctl_node *n, const char *name, const char *value)
{
    return json_object_get(n->variables, name) != NULL &&
           strcasecmp(ls_ctl_variable(n, name), value) == 0;
}

bool ls_doctor_variable_is_not(const struct ls_ctl_node *n, const char *name, const char *value)
{
    return json_object_get(n->variables, name) != NULL && !ls_doctor_variable_is(n, name, value);
}

bool ls_doctor_option_is(const struct ls_ctl_node *n, const char *name, const char *value)
{
    LS_AUTO char *text = ls_ctl_provider_option(n, name);

    return text != NULL && strcasecmp(text, value) == 0;
}

bool ls_doctor_flag_is(const struct ls_ctl_node *n, const char *name, bool value)
{
    LS_AUTO char *text = ls_ctl_provider_option(n, name);
    bool found;

    return text != NULL && ls_option_parse_bool(text, &found) && found == value;
}

double ls_doctor_number(const json_t *object, const char *name, double fallback)
{
    const json_t *member = json_object_get(object, name);
    double value;

    if (json_is_number(member)) {
        return json_number_value(member);
    }
    return ls_option_parse_double(ls_ctl_json_get(object, name), &value) ? value : fallback;
}

double ls_doctor_option_number(const struct ls_ctl_node *n, const char *name, double fallback)
{
    LS_AUTO char *text = ls_ctl_provider_option(n, name);
    double value = fallback;
    int64_t whole;

    if (text != NULL && ls_option_parse_int(text, &whole)) {
        value = (double)whole;
    } else if (text != NULL && ls_option_parse_period_us(text, &whole)) {
        value = (double)whole / 1e6;
    }
    return value;
}

bool ls_doctor_encrypts_log(const struct ls_ctl_node *n)
{
    LS_AUTO char *key_file = ls_ctl_provider_option(n, "log.key_file");

    return key_file != NULL && key_file[0] != '\0' && !ls_doctor_flag_is(n, "log.encrypt", false);
}

bool ls_doctor_can_encrypt_tables(struct ls_ctl_node *n)
{
    LS_AUTO char *plugin = ls_ctl_value(n, "SELECT 1 FROM information_schema.PLUGINS WHERE "
                                           "PLUGIN_TYPE = 'ENCRYPTION' LIMIT 1");

    return plugin != NULL;
}

const char *ls_doctor_log_encryption_fix(enum ls_ctl_provider provider)
{
    return provider == LS_CTL_LOCKSTEP
               ? "Set log.key_file, on arbitrators too, and remove log.encrypt=no. Or encrypt the "
                 "file system."
               : "Encrypt the file system of galera.cache.";
}
