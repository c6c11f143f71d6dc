/* Finds the command, and stores options from the option files and then from the command line. The
 * frame's options may stand before the command's name; all options may follow it. */
#include "plugin/ctl/cli/arguments.h"

#include "plugin/ctl/cli/login_options.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/options.h"
#include "wsrep/base/text.h"

#include <getopt.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define MAX_DURATION_US 1e15
#define MIN_ABBREVIATION 4
#define OPTIONS_MAX 128 /* of one command */

struct ls_ctl_common ls_ctl_common = {.timeout_us = 5000000};
static bool help, version;

const struct ls_ctl_option ls_ctl_general_options[] = {
    {"json", NULL, "Print the result as one line of JSON. Messages still go to standard error.",
     .flag = &ls_ctl_common.json},
    {"defaults-file", "FILE", "Read only this option file.", .text = &ls_ctl_file_choice.only},
    {"defaults-extra-file", "FILE", "Also read this file, before `~/.my.cnf`.",
     .text = &ls_ctl_file_choice.extra},
    {"defaults-group-suffix", "SUFFIX", "Also read the groups whose names end in this.",
     .text = &ls_ctl_file_choice.suffix},
    {"no-defaults", NULL, "Read no option file.", .flag = &ls_ctl_file_choice.none},
    {"help", NULL, "Describe the command.", .flag = &help, .letter = '?'},
    {"version", NULL, "Print the version.", .flag = &version, .letter = 'V'},
    {0}};

const struct ls_ctl_option ls_ctl_change_options[] = {
    {"dry-run", NULL, "Print what would be done, and change nothing.",
     .flag = &ls_ctl_common.dry_run},
    {"yes", NULL, "Do not ask for confirmation.", .flag = &ls_ctl_common.yes, .letter = 'y'},
    {0}};

/* An option as it was given. */
struct given {
    const struct ls_ctl_option *option;
    const char *value; /* NULL: none */
};

struct parser {
    char **argv;
    int argc;
    struct ls_ctl_invocation *out;
    struct given *given;
    size_t count;
};

void ls_ctl_option_tables(const struct ls_ctl_command *command,
                          const struct ls_ctl_option *out[LS_CTL_MAX_TABLES])
{
    if (command != NULL && command->options != NULL) {
        *out++ = command->options;
    }
    if (command == NULL || (command->flags & LS_CTL_CHANGES) != 0) {
        *out++ = ls_ctl_change_options;
    }
    *out++ = ls_ctl_general_options;
    if (command == NULL || (command->flags & LS_CTL_CONNECTS) != 0) {
        *out++ = ls_ctl_login_options;
    }
    *out = NULL;
}

bool ls_ctl_in_family(const struct ls_ctl_command *command, const char *word)
{
    size_t size = strlen(word);

    return strncmp(command->name, word, size) == 0 && command->name[size] == ' ';
}

static void append(struct ls_ctl_list *list, const char *item)
{
    list->items = ls_resize_array(list->items, list->count + 1, sizeof(*list->items));
    list->items[list->count++] = item;
}

bool ls_ctl_parse_duration(const char *text, int64_t *us)
{
    static const struct {
        const char *name;
        double us;
    } units[] = {{"", 1e6},     {"s", 1e6},    {"ms", 1e3},   {"m", 60e6},
                 {"min", 60e6}, {"h", 3600e6}, {"d", 86400e6}};
    char *end;
    double number = strtod(text, &end);

    for (size_t i = 0; i < sizeof(units) / sizeof(units[0]) && end != text; i++) {
        if (strcmp(end + strspn(end, " "), units[i].name) == 0 && number >= 0 &&
            number * units[i].us < MAX_DURATION_US) {
            *us = (int64_t)(number * units[i].us);
            return true;
        }
    }
    return false;
}

static bool is_password(const struct ls_ctl_option *o)
{
    return o->text == &ls_ctl_login.password;
}

/* Returns NULL, or what the value should have been. value must stay valid. */
static const char *store(const struct ls_ctl_option *o, const char *value)
{
    if (o->flag != NULL) {
        ls_ctl_login.ssl_given |= o->flag == &ls_ctl_login.ssl;
        ls_ctl_login.verify_given |= o->flag == &ls_ctl_login.verify;
        return ls_option_parse_bool(value != NULL ? value : "1", o->flag) ? NULL : "1 or 0";
    }
    if (is_password(o)) {
        ls_ctl_login.ask_password = value == NULL;
        ls_ctl_login.password = value;
        return NULL;
    }
    if (value == NULL) {
        return "a value";
    }
    if (o->number != NULL) {
        return ls_option_parse_size(value, o->number) ? NULL : "a number that is not negative";
    }
    if (o->duration_us != NULL) {
        return ls_ctl_parse_duration(value, o->duration_us) ? NULL
                                                            : "a time such as 30, 500ms or 10m";
    }
    if (o->list != NULL) {
        append(o->list, value);
    } else {
        *o->text = value;
    }
    return NULL;
}

static const struct ls_ctl_option *find_exact(const struct ls_ctl_option *table, const char *name)
{
    for (const struct ls_ctl_option *o = table; o->name != NULL; o++) {
        if (strcmp(o->name, name) == 0) {
            return o;
        }
    }
    return NULL;
}

/* MariaDB's programs take the start of a name, as in "pass=" or "ssl-verify", if it is unique. */
static const struct ls_ctl_option *find_abbreviated(const struct ls_ctl_option *table,
                                                    const char *name)
{
    const struct ls_ctl_option *found = find_exact(table, name);
    size_t matches = 0, size = strlen(name);

    if (found != NULL || size < MIN_ABBREVIATION) {
        return found;
    }
    for (const struct ls_ctl_option *o = table; o->name != NULL; o++) {
        if (strncmp(o->name, name, size) == 0) {
            found = o;
            matches++;
        }
    }
    return matches == 1 ? found : NULL;
}

typedef const struct ls_ctl_option *find_fn(const struct ls_ctl_option *table, const char *name);

/* Also finds a flag behind "skip-", "disable-" or "enable-", and sets *value for it. As in
 * MariaDB's programs, "=0" inverts these. */
static const struct ls_ctl_option *find_in(const struct ls_ctl_option *table, const char *name,
                                           const char **value, find_fn *find)
{
    static const char *const prefixes[] = {"skip-", "disable-", "enable-"};
    const struct ls_ctl_option *o = find(table, name);

    for (size_t i = 0; o == NULL && i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        size_t size = strlen(prefixes[i]);

        o = strncmp(name, prefixes[i], size) == 0 ? find(table, name + size) : NULL;
        o = o != NULL && o->flag != NULL ? o : NULL;
        if (o != NULL) {
            bool inverted = *value != NULL && strcmp(*value, "0") == 0;

            *value = (prefixes[i][0] == 'e') != inverted ? "1" : "0";
        }
    }
    return o;
}

/* The options of a command, also in the two forms that getopt_long() takes. */
struct syntax {
    const struct ls_ctl_option *tables[LS_CTL_MAX_TABLES], *by_letter[UCHAR_MAX + 1];
    struct option names[OPTIONS_MAX];
    char letters[3 * OPTIONS_MAX];
};

static void describe(const struct ls_ctl_command *command, struct syntax *s)
{
    struct option *name = s->names;
    char *letter = stpcpy(s->letters, "-:"); /* operands come in their order; it prints nothing */

    ls_ctl_option_tables(command, s->tables);
    for (size_t t = 0; s->tables[t] != NULL; t++) {
        for (const struct ls_ctl_option *o = s->tables[t]; o->name != NULL; o++) {
            const bool needs_value = o->flag == NULL && !is_password(o);

            *name++ = (struct option){
                .name = o->name, .has_arg = needs_value ? required_argument : optional_argument};
            LS_ASSERT(name < s->names + OPTIONS_MAX);
            if (o->letter != '\0') {
                s->by_letter[(unsigned char)o->letter] = o;
                letter += sprintf(letter, needs_value ? "%c:" : "%c::", o->letter);
            }
        }
    }
}

static enum ls_ctl_exit unknown_option(const struct ls_ctl_command *command, const struct syntax *s,
                                       const char *name)
{
    const char *nearest = NULL;

    for (const struct option *o = s->names; o->name != NULL; o++) {
        nearest = ls_text_nearer(name, nearest, o->name);
    }
    if (nearest != NULL) {
        return ls_ctl_fail(LS_CTL_USAGE, "Unknown option --%s. Did you mean --%s?", name, nearest);
    }
    if (command == NULL) {
        return ls_ctl_fail(LS_CTL_USAGE, "Unknown option --%s. A command's options follow its name",
                           name);
    }
    return ls_ctl_fail(LS_CTL_USAGE, "Unknown option --%s. See 'lockstepctl %s --help'", name,
                       command->name);
}

/* Takes the option in `word`, for which getopt_long() has returned `found`. That function accepts
 * the start of a name, so the name is looked up again: "--forc" must not mean --force. */
static enum ls_ctl_exit take_option(struct parser *p, const struct syntax *s, char *word, int found)
{
    const struct ls_ctl_option *o = NULL;
    const char *value = optarg;

    if (word[1] == '-') {
        const size_t size = strcspn(word, "=");
        LS_AUTO char *name = ls_ctl_format("%.*s", (int)size - 2, word + 2);

        value = word[size] == '=' ? word + size + 1 : value; /* also of "--skip-ssl=0" */
        for (size_t t = 0; s->tables[t] != NULL && o == NULL; t++) {
            o = find_in(s->tables[t], name, &value, find_exact);
        }
        if (o == NULL) {
            return unknown_option(p->out->command, s, name);
        }
    } else {
        const bool asks_help = strcmp(word, "-h") == 0 && word == p->argv[p->argc - 1];

        o = s->by_letter[asks_help ? '?' : (unsigned char)word[1]];
        if (o == NULL || (o->flag != NULL && word[2] != '\0')) {
            return ls_ctl_fail(LS_CTL_USAGE, "Unknown option %s. See 'lockstepctl --help'", word);
        }
    }
    if (found == ':' && o->flag == NULL) {
        return ls_ctl_fail(LS_CTL_USAGE, "--%s needs a value", o->name);
    }
    if (value != NULL && is_password(o)) { /* hides it from ps */
        char *secret = word + (value - word);

        value = ls_ctl_format("%s", secret);
        memset(secret, 'x', strlen(secret));
    }
    p->given[p->count++] = (struct given){o, value};
    return LS_CTL_OK;
}

static enum ls_ctl_exit take_command_word(struct ls_ctl_invocation *out, const char *word)
{
    LS_AUTO char *name =
        out->family != NULL ? ls_ctl_format("%s %s", out->family, word) : ls_ctl_format("%s", word);
    const char *nearest = NULL;
    enum ls_ctl_exit code = LS_CTL_OK;
    bool known = strcmp(name, "help") == 0;

    help |= known;
    for (const struct ls_ctl_command *const *c = ls_ctl_commands; *c != NULL && !known; c++) {
        if (strcmp((*c)->name, name) == 0) {
            out->command = *c;
            known = true;
        } else if (ls_ctl_in_family(*c, name)) {
            out->family = word;
            known = true;
        }
        nearest = ls_text_nearer(name, nearest, (*c)->name);
    }
    if (!known && nearest != NULL) {
        code = ls_ctl_fail(LS_CTL_USAGE, "Unknown command '%s'. Did you mean '%s'?", name, nearest);
    } else if (!known) {
        code = ls_ctl_fail(LS_CTL_USAGE, "Unknown command '%s'. See 'lockstepctl --help'", name);
    }
    return code;
}

/* "log" is a command, and the first word of "log show". */
static bool take_subcommand(struct ls_ctl_invocation *out, const char *word)
{
    const char *first = out->command->name;

    for (const struct ls_ctl_command *const *c = ls_ctl_commands; *c != NULL; c++) {
        if (ls_ctl_in_family(*c, first) && strcmp((*c)->name + strlen(first) + 1, word) == 0) {
            out->command = *c;
            return true;
        }
    }
    return false;
}

/* Each word of a command's name changes the options that may follow. */
static enum ls_ctl_exit take_words(struct parser *p)
{
    enum ls_ctl_exit code = LS_CTL_OK;

    for (bool options = true; optind < p->argc && code == LS_CTL_OK;) {
        char *word = p->argv[optind];
        struct syntax s = {};

        for (char *c = word; options && strncmp(word, "--", 2) == 0 && *c != '\0' && *c != '=';
             c++) {
            *c = (char)(*c == '_' ? '-' : *c);
        }
        describe(p->out->command, &s);
        const int found = options ? getopt_long(p->argc, p->argv, s.letters, s.names, NULL) : 1;
        optind += !options;
        if (found == -1) { /* "--" */
            options = false;
        } else if (found != 1) {
            code = take_option(p, &s, word, found);
        } else if (p->out->command == NULL) {
            code = take_command_word(p->out, word);
        } else if (!options || p->out->arguments.count > 0 || !take_subcommand(p->out, word)) {
            append(&p->out->arguments, word);
        }
    }
    return code;
}

static bool is_in(const struct ls_ctl_option *table, const struct ls_ctl_option *option)
{
    for (; table->name != NULL; table++) {
        if (table == option) {
            return true;
        }
    }
    return false;
}

/* Stores either the connection options or all the others. */
static enum ls_ctl_exit store_given(const struct parser *p, bool login)
{
    const struct ls_ctl_command *command = p->out->command;

    for (size_t i = 0; i < p->count; i++) {
        const struct given *g = &p->given[i];
        const char *wanted;

        if (is_in(ls_ctl_login_options, g->option) != login) {
            continue;
        }
        if (command != NULL && (command->flags & LS_CTL_CHANGES) == 0 &&
            g->option->flag == &ls_ctl_common.dry_run) {
            return ls_ctl_fail(LS_CTL_USAGE, "'%s' has no option --dry-run", command->name);
        }
        wanted = store(g->option, g->value);
        if (wanted != NULL) {
            return ls_ctl_fail(LS_CTL_USAGE, "--%s needs %s, not '%s'", g->option->name, wanted,
                               g->value);
        }
    }
    return LS_CTL_OK;
}

/* An account that was chosen for this run is never replaced with another. */
static enum ls_ctl_accounts accounts_for(const struct ls_ctl_setting *s)
{
    const struct ls_ctl_file_choice *files = &ls_ctl_file_choice;

    if (files->only != NULL || (files->extra != NULL && strcmp(s->path, files->extra) == 0)) {
        return LS_CTL_OWN_ONLY;
    }
    return ls_ctl_group_is(s->group, "lockstepctl") ? LS_CTL_OWN_FIRST : LS_CTL_ANY_ACCOUNT;
}

/* Ignores what it does not know: the groups are shared with other programs. */
static void store_setting(const struct ls_ctl_setting *s, void *ctx)
{
    static const char *const groups[] = {"client", "client-server",  "client-mariadb",
                                         "mysql",  "mariadb-client", "lockstepctl"};
    enum ls_ctl_exit *code = ctx;
    const char *value = s->value, *wanted;
    const struct ls_ctl_option *o =
        find_in(ls_ctl_login_options, s->name, &value, find_abbreviated);

    for (size_t i = 0; i < sizeof(groups) / sizeof(groups[0]); i++) {
        if (o == NULL || *code != LS_CTL_OK || !ls_ctl_group_is(s->group, groups[i])) {
            continue;
        }
        if (is_password(o) || o->text == &ls_ctl_login.user) {
            ls_ctl_login.accounts = accounts_for(s);
        }
        wanted = store(o, value != NULL ? ls_ctl_format("%s", value) : NULL);
        /* MariaDB's programs go on after "port=", which a template leaves for an unset variable. */
        if (wanted != NULL && (value == NULL || value[0] != '\0')) {
            *code = ls_ctl_fail(LS_CTL_USAGE, "%s, line %d: %s needs %s", s->path, s->line, s->name,
                                wanted);
        }
    }
}

struct group_reader {
    const struct ls_ctl_option *option;
    enum ls_rc rc;
    struct ls_error *err;
};

/* An empty value takes an earlier one back. */
static void store_group_setting(const struct ls_ctl_setting *s, void *ctx)
{
    struct group_reader *r = ctx;
    const struct ls_ctl_option *o = r->option;
    bool empty = s->value != NULL && s->value[0] == '\0';

    if (r->rc != LS_OK || strcmp(s->name, o->name) != 0 ||
        !ls_ctl_group_is(s->group, "lockstepctl")) {
        return;
    }
    if (s->value == NULL) {
        r->rc = ls_error_set(r->err, LS_E_INVAL, "%s, line %d: %s needs a value", s->path, s->line,
                             s->name);
    } else if (o->text != NULL) {
        free((void *)(uintptr_t)*o->text);
        *o->text = empty ? NULL : ls_ctl_format("%s", s->value);
    } else if (empty) {
        *(o->number != NULL ? o->number : o->duration_us) = -1;
    } else {
        const char *wanted =
            o->number != NULL || o->duration_us != NULL ? store(o, s->value) : NULL;

        r->rc = wanted == NULL ? LS_OK
                               : ls_error_set(r->err, LS_E_INVAL, "%s, line %d: %s needs %s",
                                              s->path, s->line, s->name, wanted);
    }
}

enum ls_rc ls_ctl_options_from_files(const struct ls_ctl_option *options, struct ls_error *err)
{
    struct group_reader r = {.err = err};

    for (r.option = options; r.rc == LS_OK && r.option->name != NULL; r.option++) {
        const struct ls_ctl_option *o = r.option;
        const int64_t *number = o->number != NULL ? o->number : o->duration_us;

        if (o->text != NULL ? *o->text == NULL : number != NULL && *number < 0) {
            enum ls_rc rc = ls_ctl_option_files_read(store_group_setting, &r, err);

            r.rc = rc != LS_OK ? rc : r.rc;
        }
    }
    return r.rc;
}

static bool was_given(const struct parser *p, const char *name)
{
    for (size_t i = 0; i < p->count; i++) {
        if (strcmp(p->given[i].option->name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* The command line overrides the files. As in the mariadb client, a port or a socket on it also
 * chooses the protocol. */
static enum ls_ctl_exit store_login(const struct parser *p)
{
    bool port = was_given(p, "port"), socket = was_given(p, "socket"), host = was_given(p, "host");
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err;

    ls_ctl_login.accounts = LS_CTL_ANY_ACCOUNT;
    if (ls_ctl_option_files_read(store_setting, &code, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    }
    if (was_given(p, "user") || was_given(p, "password")) {
        ls_ctl_login.accounts = LS_CTL_OWN_ONLY;
    }
    if (port || socket || host || was_given(p, "node")) {
        ls_ctl_login.nodes.count = 0;
    }
    if (port != socket && !(socket && host)) {
        ls_ctl_login.protocol = port ? "tcp" : "socket";
    } else if (host) {
        ls_ctl_login.protocol = NULL;
    }
    return code != LS_CTL_OK ? code : store_given(p, true);
}

static enum ls_ctl_exit check_arguments(const struct ls_ctl_invocation *in)
{
    const struct ls_ctl_command *c = in->command;

    if (c == NULL && in->family != NULL) {
        return ls_ctl_fail(LS_CTL_USAGE, "'%s' needs a second word. See 'lockstepctl %s --help'",
                           in->family, in->family);
    }
    if (c == NULL) {
        return ls_ctl_fail(LS_CTL_USAGE, "No command given. See 'lockstepctl --help'");
    }
    if (in->arguments.count < c->min_arguments) {
        return ls_ctl_fail(LS_CTL_USAGE, "An argument is missing. Usage: lockstepctl %s %s",
                           c->name, c->arguments);
    }
    if (in->arguments.count > c->max_arguments && ls_ctl_login.ask_password) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "Too many arguments. A password is given as --password=PASSWORD");
    }
    if (in->arguments.count > c->max_arguments) {
        return ls_ctl_fail(LS_CTL_USAGE, "Unexpected argument '%s'. See 'lockstepctl %s --help'",
                           in->arguments.items[c->max_arguments], c->name);
    }
    return LS_CTL_OK;
}

enum ls_ctl_exit ls_ctl_parse(int argc, char **argv, struct ls_ctl_invocation *out)
{
    struct parser p = {.argv = argv, .argc = argc, .out = out};
    enum ls_ctl_exit code;

    *out = (struct ls_ctl_invocation){};
    p.given = ls_alloc((size_t)argc * sizeof(*p.given));
    code = take_words(&p);
    code = code != LS_CTL_OK ? code : store_given(&p, false);
    out->help = help;
    out->version = version;
    if (code == LS_CTL_OK && !help && !version) {
        code = out->command != NULL ? store_login(&p) : LS_CTL_OK;
        code = code != LS_CTL_OK ? code : check_arguments(out);
    }
    free(p.given);
    return code;
}
