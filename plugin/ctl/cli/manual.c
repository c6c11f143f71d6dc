/* Renders the command table as --help text, man page and reference page. */
#include "plugin/ctl/cli/manual.h"

#include "plugin/ctl/cli/arguments.h"
#include "plugin/ctl/cli/login_options.h"
#include "plugin/ctl/cli/text.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define HELP_WIDTH 80
#define PAGE_WIDTH 120
#define HELP_COLUMN 26
#define SHARED_BY 5         /* commands */
#define LONG_DEFINITION 150 /* characters */

/* ---- the bash completion ---- */

/* Prints a bash completion script with the commands and options of the command table. */

/* Bash splits "--name=value" into three words. With no reply, -o default completes paths. */
static const char logic[] =
    "    local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD - 1]} command=' ' i word "
    "name\n"
    "    local words=''\n"
    "    COMPREPLY=()\n"
    "    for ((i = 1; i < COMP_CWORD; i++)); do\n"
    "        word=${COMP_WORDS[i]}\n"
    "        [[ ${COMP_WORDS[i - 1]} != = && \" ${options[$command]:-} \" != *\" ${COMP_WORDS[i - "
    "1]}= \"* ]] || continue\n"
    "        for name in \"${!options[@]}\"; do\n"
    "            [[ $name != \"$command$word \"* ]] || { command+=\"$word \" && break; }\n"
    "        done\n"
    "    done\n"
    "    [[ $cur != = && $prev != = && \" ${options[$command]:-} \" != *\" $prev= \"* ]] || return "
    "0\n"
    "    if [[ $cur = -* ]]; then\n"
    "        words=${options[$command]:-${options[' ']}}\n"
    "    else\n"
    "        for name in \"${!options[@]}\"; do\n"
    "            [[ $name = \"$command\"?* ]] || continue\n"
    "            name=${name#\"$command\"}\n"
    "            words+=\" ${name%% *}\"\n"
    "        done\n"
    "    fi\n"
    "    mapfile -t COMPREPLY < <(compgen -W \"$words\" -- \"$cur\" | sort -u)\n"
    "    [[ ${#COMPREPLY[@]} != 1 || ${COMPREPLY[0]} != *= ]] || compopt -o nospace 2>/dev/null\n"
    "    return 0\n"
    "}\n"
    "complete -o default -F _lockstepctl lockstepctl\n";

static void print_row(const struct ls_ctl_command *command)
{
    const struct ls_ctl_option *tables[LS_CTL_MAX_TABLES];

    printf("        [' %s%s']='", command != NULL ? command->name : "", command != NULL ? " " : "");
    ls_ctl_option_tables(command, tables);
    for (size_t t = 0; tables[t] != NULL; t++) {
        for (const struct ls_ctl_option *o = tables[t]; o->name != NULL; o++) {
            bool needs_value = o->flag == NULL && strcmp(o->name, "password") != 0;

            printf(" --%s%s", o->name, needs_value ? "=" : "");
        }
    }
    puts("'");
}

static void print_completion(void)
{
    puts("# shellcheck shell=bash\n"
         "# Completion for lockstepctl, generated from its command table.\n"
         "_lockstepctl() {\n"
         "    local -A options=(");
    print_row(NULL);
    for (const struct ls_ctl_command *const *c = ls_ctl_commands; *c != NULL; c++) {
        print_row(*c);
    }
    puts("    )");
    fputs(logic, stdout);
}

/* ---- the manual ---- */

enum format { HELP, MAN, MARKDOWN };

static const char introduction[] =
    "`lockstepctl` shows the state of a Lockstep cluster, and operates it. If you run it as root "
    "on a node, it needs no options.\n\n"
    "It connects to a server as the `mariadb` client does. It reads the same option files, and "
    "also their group `[lockstepctl]`. It then reaches the other nodes over TCP, at the addresses "
    "in that server's `wsrep_incoming_addresses`. If a node does not answer, the command says so "
    "in one line, and still shows the other nodes.\n\n"
    "If you give an account on the command line, or in an option file that you name there, the "
    "command tries only that one. Otherwise it first tries the `user` and `password` in "
    "`[lockstepctl]`. Root on a node logs in to the other nodes with the account of `admin-login`. "
    "The account in `[client]` is used if there is no better one.\n\n"
    "A TIME is a number of seconds, or has one of the units `ms`, `s`, `m`, `h` and `d`. The "
    "output has colours only on a terminal, and not if `NO_COLOR` is set. Control characters, and "
    "bytes that are not UTF-8, are printed as `\\xNN`.\n\n"
    "A command cleans up before it exits if you press Ctrl-C, or close its terminal without "
    "`nohup`. A second Ctrl-C ends it at once.";

static const char exit_codes[] =
    "- `0`: success.\n"
    "- `1`: the command ran and found a problem, or its wait timed out.\n"
    "- `2`: invalid arguments or option files.\n"
    "- `3`: the command could not run: no connection, a missing privilege or plugin, an SQL "
    "error.\n"
    "- `4`: refused as unsafe, or not confirmed. Nothing was changed.\n"
    "- `130`: interrupted.\n\n"
    "With `--json`, a command that ends without a result prints `{\"error\": \"...\"}`.";

/* Continues a line at `column`, and breaks it between words. Code is not broken, and a word that
 * would begin a list or a heading in Markdown stays on the line before. */
static void print_wrapped(const char *text, size_t size, size_t column, size_t indent,
                          enum format f)
{
    size_t width = f == HELP ? HELP_WIDTH : PAGE_WIDTH;

    for (size_t at = 0, end; at < size; at = end + 1) {
        bool code = false;

        for (end = at; end < size && (code || text[end] != ' '); end++) {
            code ^= text[end] == '`';
        }
        if (at > 0 && column + 1 + end - at > width && strchr("-+*#>", text[at]) == NULL) {
            column = (size_t)printf("\n%*s", (int)indent, "") - 1;
        } else if (at > 0) {
            column += (size_t)printf(" ");
        }
        for (size_t i = at; i < end; i++) {
            if (f != HELP || text[i] != '`') {
                putchar(text[i]);
                column++;
            }
        }
    }
    putchar('\n');
}

static void print_roff(const char *text, size_t size, bool verbatim)
{
    bool code = false;

    fputs("\\&", stdout);
    for (size_t i = 0; i < size; i++) {
        if (text[i] == '`' && !verbatim) {
            code = !code;
            fputs(code ? "\\fB" : "\\fR", stdout);
        } else if (text[i] == '\\' || text[i] == '-' || text[i] == '\'' || text[i] == '`') {
            fputs(text[i] == '\\'  ? "\\e"
                  : text[i] == '-' ? "\\-"
                  : text[i] == '`' ? "\\(ga"
                                   : "\\(aq",
                  stdout);
        } else {
            putchar(text[i]);
        }
    }
    putchar('\n');
}

static void print_text(const char *text, enum format f)
{
    fputs(f == MAN ? ".PP\n" : "\n", stdout);
    while (*text != '\0') {
        size_t size = strcspn(text, "\n"), mark = strncmp(text, "- ", 2) == 0 ? 2 : 0;
        bool verbatim = strncmp(text, "    ", 4) == 0;

        if (f != MAN && verbatim) {
            printf("%.*s\n", (int)size, text);
        } else if (f != MAN) {
            print_wrapped(text, size, 0, mark, f);
        } else if (size == 0) {
            puts(".PP");
        } else {
            fputs(verbatim ? ".EX\n" : mark > 0 ? ".IP \\(bu 2\n" : "", stdout);
            print_roff(text + mark, size - mark, verbatim);
            fputs(verbatim ? ".EE\n" : "", stdout);
        }
        text += size + (text[size] != '\0');
    }
}

static void print_heading(const char *title, bool command, enum format f)
{
    if (f == MARKDOWN) {
        printf("\n%s %s\n", command ? "###" : "##", title);
    } else if (f == HELP) {
        printf("\n%s:\n", title);
    } else {
        fputs(command ? ".SS " : ".SH ", stdout);
        for (; *title != '\0'; title++) {
            putchar(command ? *title : toupper((unsigned char)*title));
        }
        putchar('\n');
    }
}

/* One row of a list of options or commands. */
static void print_entry(const char *term, const char *text, enum format f)
{
    if (f == HELP) {
        int used = printf("  %s", term);

        if (used + 2 > HELP_COLUMN) {
            putchar('\n');
            used = 0;
        }
        printf("%*s", HELP_COLUMN - used, "");
        print_wrapped(text, strlen(text), HELP_COLUMN, HELP_COLUMN, f);
    } else if (f == MAN) {
        LS_AUTO char *bold = ls_ctl_format("`%s`", term);

        puts(".TP");
        print_roff(bold, strlen(bold), false);
        print_roff(text, strlen(text), false);
    } else {
        LS_AUTO char *row = ls_ctl_format("`%s`\t%s", term, text);

        fputs("| ", stdout);
        for (const char *p = row; *p != '\0'; p++) {
            fputs(*p == '\t' ? " | " : *p == '|' ? "\\|" : (char[]){*p, '\0'}, stdout);
        }
        puts(" |");
    }
}

static void print_option(const struct ls_ctl_option *o, enum format f)
{
    LS_AUTO_BUF struct ls_ctl_buf term = {};

    if (o->letter != '\0') {
        ls_ctl_buf_add(&term, "-%c, ", o->letter);
    }
    ls_ctl_buf_add(&term, "--%s", o->name);
    if (o->value != NULL) {
        ls_ctl_buf_add(&term, o->text == &ls_ctl_login.password ? "[=%s]" : "=%s", o->value);
    }
    if (o->list != NULL && f == MARKDOWN) {
        ls_ctl_buf_add(&term, "...");
    }
    LS_AUTO char *help =
        ls_ctl_format("%s%s", o->help, o->list != NULL && f != MARKDOWN ? " May be repeated." : "");
    print_entry(term.text, help, f);
}

static void print_options(const struct ls_ctl_option *o, enum format f)
{
    for (; o != NULL && o->name != NULL; o++) {
        print_option(o, f);
    }
}

/* Whether many commands have this option with this help. *first is the first that has. */
static bool is_shared(const struct ls_ctl_option *option, const struct ls_ctl_command **first)
{
    size_t count = 0;

    for (const struct ls_ctl_command *const *c = ls_ctl_commands; *c != NULL; c++) {
        for (const struct ls_ctl_option *o = (*c)->options; o != NULL && o->name != NULL; o++) {
            if (strcmp(o->name, option->name) == 0 && strcmp(o->help, option->help) == 0 &&
                count++ == 0) {
                *first = *c;
            }
        }
    }
    return count >= SHARED_BY;
}

/* A link to the section of this title, for free(). */
static char *link_to(const char *title)
{
    char *link = ls_ctl_format("[%s](#%s)", title, title);

    for (char *p = strchr(link, '#'); (p = strchr(p, ' ')) != NULL;) {
        *p = '-';
    }
    return link;
}

/* The command under which the reference page explains the option; NULL for a shared one. */
static const struct ls_ctl_command *home_of(const struct ls_ctl_option *o)
{
    const struct ls_ctl_command *first = NULL;

    return is_shared(o, &first) ? NULL : first;
}

static bool is_archive_option(const struct ls_ctl_option *o)
{
    return strncmp(o->name, "s3-", strlen("s3-")) == 0 ||
           strncmp(o->name, "archive-", strlen("archive-")) == 0;
}

static void begin_options(enum format f)
{
    fputs(f == MARKDOWN ? "\n| Option | Meaning |\n|---|---|\n" : "", stdout);
}

/* One row for the options of `c` that the section of `home` explains. */
static void print_references(const struct ls_ctl_command *c, const struct ls_ctl_command *home)
{
    LS_AUTO_BUF struct ls_ctl_buf names = {};

    for (const struct ls_ctl_option *o = c->options; o != NULL && o->name != NULL; o++) {
        const struct ls_ctl_command *first = home_of(o);

        if (first != NULL && first == home) {
            ls_ctl_buf_add(&names, ", `--%s`", o->name);
        }
    }
    if (names.size > 0) {
        LS_AUTO char *link = link_to(home->name);

        printf("| %s | See %s. |\n", names.text + strlen(", "), link);
    }
}

/* The reference page explains each option once, and only names it under further commands. */
static void print_own_options(const struct ls_ctl_command *c)
{
    bool begun = false;

    for (const struct ls_ctl_option *o = c->options; o != NULL && o->name != NULL; o++) {
        if (home_of(o) != NULL && !begun) {
            begin_options(MARKDOWN);
            begun = true;
        }
        if (home_of(o) == c) {
            print_option(o, MARKDOWN);
        }
    }
    for (const struct ls_ctl_command *const *home = ls_ctl_commands; *home != c; home++) {
        print_references(c, *home);
    }
}

/* The shared options and the arguments of `c`, if it has any. */
static void print_synopsis(const struct ls_ctl_command *c)
{
    LS_AUTO_BUF struct ls_ctl_buf rest = {};
    bool archive = false;

    for (const struct ls_ctl_option *o = ls_ctl_change_options;
         (c->flags & LS_CTL_CHANGES) != 0 && o->name != NULL; o++) {
        ls_ctl_buf_add(&rest, " [--%s]", o->name);
    }
    for (const struct ls_ctl_option *o = c->options; o != NULL && o->name != NULL; o++) {
        if (home_of(o) == NULL && is_archive_option(o)) {
            archive = true;
        } else if (home_of(o) == NULL) {
            ls_ctl_buf_add(&rest, " [--%s%s%s]", o->name, o->value != NULL ? "=" : "",
                           o->value != NULL ? o->value : "");
        }
    }
    if (archive) {
        ls_ctl_buf_add(&rest, " [ARCHIVE-OPTION...]");
    }
    if (c->arguments != NULL) {
        ls_ctl_buf_add(&rest, " %s", c->arguments);
    }
    if (rest.size > 0) {
        printf("\n    lockstepctl %s%s\n", c->name, rest.text);
    }
}

/* The first command whose description has this part of that of `c`. */
static const struct ls_ctl_command *first_to_say(const struct ls_ctl_command *c, const char *text,
                                                 size_t size)
{
    for (const struct ls_ctl_command *const *other = ls_ctl_commands; *other != c; other++) {
        const char *said = (*other)->description;

        if (said != NULL && memmem(said, strlen(said), text, size) != NULL) {
            return *other;
        }
    }
    return c;
}

/* A definition that ends a paragraph, such as "DIR is ...", stands once on the reference page. */
static void print_own_description(const struct ls_ctl_command *c)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    const char *rest = c->description;

    for (const char *is; (is = strstr(rest, " is ")) != NULL;) {
        size_t size = strcspn(is, "\n");
        const struct ls_ctl_command *home = size < LONG_DEFINITION ? c : first_to_say(c, is, size);

        ls_ctl_buf_add(&text, "%.*s is ", (int)(is - rest), rest);
        rest = is + strlen(" is ");
        if (home != c) {
            LS_AUTO char *link = link_to(home->name);

            ls_ctl_buf_add(&text, "as for %s.", link);
            rest = is + size;
        }
    }
    ls_ctl_buf_add(&text, "%s", rest);
    print_text(text.text, MARKDOWN);
}

static void print_shared_options(bool of_archive)
{
    const struct ls_ctl_command *first = NULL;

    print_heading(of_archive ? "Archive options" : "Shared options", false, MARKDOWN);
    begin_options(MARKDOWN);
    print_options(of_archive ? NULL : ls_ctl_change_options, MARKDOWN);
    for (const struct ls_ctl_command *const *c = ls_ctl_commands; *c != NULL; c++) {
        for (const struct ls_ctl_option *o = (*c)->options; o != NULL && o->name != NULL; o++) {
            if (is_shared(o, &first) && first == *c && is_archive_option(o) == of_archive) {
                print_option(o, MARKDOWN);
            }
        }
    }
}

static void print_connection_options(enum format f)
{
    LS_AUTO_BUF struct ls_ctl_buf plain = {};

    print_heading("Connection options", false, f);
    begin_options(f);
    for (const struct ls_ctl_option *o = ls_ctl_login_options; o->name != NULL; o++) {
        if (o->help != NULL) {
            print_option(o, f);
        } else {
            ls_ctl_buf_add(&plain, "%s `--%s=%s`",
                           plain.size == 0 ? "These are as for the `mariadb` client:" : ",",
                           o->name, o->value);
        }
    }
    ls_ctl_buf_add(&plain, ".");
    print_text(plain.text, f);
}

static char *usage_of(const struct ls_ctl_command *c)
{
    return ls_ctl_format("lockstepctl %s [OPTION...]%s%s", c->name, c->arguments != NULL ? " " : "",
                         c->arguments != NULL ? c->arguments : "");
}

/* The command's section of the reference page. */
static void print_section(const struct ls_ctl_command *c)
{
    LS_AUTO char *summary = ls_ctl_format("%s.", c->summary);

    print_heading(c->name, true, MARKDOWN);
    print_synopsis(c);
    print_text(summary, MARKDOWN);
    if (c->description != NULL) {
        print_own_description(c);
    }
    print_own_options(c);
}

/* The command's --help, or its section of the man page. */
static void print_command(const struct ls_ctl_command *c, enum format f)
{
    LS_AUTO char *usage = usage_of(c);
    LS_AUTO char *text = f == HELP ? ls_ctl_format("%s.", c->summary)
                                   : ls_ctl_format("    %s\n\n%s.", usage, c->summary);

    if (f == HELP) {
        printf("Usage: %s\n", usage);
    } else {
        print_heading(c->name, true, f);
    }
    print_text(text, f);
    if (c->description != NULL) {
        print_text(c->description, f);
    }
    if (f == HELP) {
        print_heading("Options", false, f);
    }
    print_options(c->options, f);
    print_options((c->flags & LS_CTL_CHANGES) != 0 ? ls_ctl_change_options : NULL, f);
}

/* The title of the group that begins with this command; NULL if none does. */
static const char *group_begun_by(const struct ls_ctl_command *c)
{
    const struct ls_ctl_command_group *g = ls_ctl_command_groups;

    while (g->title != NULL && g->first != c) {
        g++;
    }
    return g->title;
}

void ls_ctl_print_help(const struct ls_ctl_command *command, const char *family)
{
    if (command != NULL) {
        print_command(command, HELP);
        print_options(ls_ctl_general_options, HELP);
        if ((command->flags & LS_CTL_CONNECTS) != 0) {
            puts("\n'lockstepctl --help' lists the connection options and the exit codes.");
        }
        return;
    }
    puts("Usage: lockstepctl COMMAND [OPTION...] [ARGUMENT...]");
    if (family != NULL) {
        print_heading("Commands", false, HELP);
    }
    for (const struct ls_ctl_command *const *c = ls_ctl_commands; *c != NULL; c++) {
        if (family == NULL && group_begun_by(*c) != NULL) {
            print_heading(group_begun_by(*c), false, HELP);
        }
        if (family == NULL || ls_ctl_in_family(*c, family)) {
            print_entry((*c)->name, (*c)->summary, HELP);
        }
    }
    if (family == NULL) {
        print_heading("General options", false, HELP);
        print_options(ls_ctl_general_options, HELP);
        print_connection_options(HELP);
        fputs("\nExit codes:", stdout);
        print_text(exit_codes, HELP);
    }
    puts("\n'lockstepctl COMMAND --help' describes a command.");
}

static void print_index(void)
{
    puts("\n| To | Commands |\n|---|---|");
    for (const struct ls_ctl_command *const *c = ls_ctl_commands; *c != NULL; c++) {
        LS_AUTO char *link = link_to((*c)->name);

        if (group_begun_by(*c) != NULL) {
            printf("| %s | ", group_begun_by(*c));
        }
        printf("%s%s", link, c[1] != NULL && group_begun_by(c[1]) == NULL ? ", " : " |\n");
    }
}

static void print_reference_of_commands(void)
{
    print_index();
    print_text("A command's first line names the [shared options](#shared-options) and [archive "
               "options](#archive-options) that it takes, and its table has its own options. You "
               "can repeat an option that ends in `...`.",
               MARKDOWN);
    for (const struct ls_ctl_command *const *c = ls_ctl_commands; *c != NULL; c++) {
        print_section(*c);
    }
    print_shared_options(false);
    print_shared_options(true);
}

static void print_manual(enum format f)
{
    if (f == MAN) {
        puts(".nr HY 0\n.TH LOCKSTEPCTL 1 \"\" \"Lockstep " LS_VERSION "\" \"User Commands\"\n"
             ".ad l\n.nh\n"
             ".SH NAME\nlockstepctl \\- show and operate a Lockstep cluster\n"
             ".SH SYNOPSIS\n.B lockstepctl\n.I COMMAND\n.RI [ OPTION ...]\n.RI [ ARGUMENT ...]\n"
             ".SH DESCRIPTION");
    } else {
        puts("# lockstepctl\n\n"
             "<!-- Generated from the command table by scripts/update-ctl-reference. -->");
    }
    print_text(introduction, f);
    print_heading("Commands", false, f);
    if (f == MARKDOWN) {
        print_reference_of_commands();
    }
    for (const struct ls_ctl_command *const *c = ls_ctl_commands; f == MAN && *c != NULL; c++) {
        print_command(*c, f);
    }
    print_heading("General options", false, f);
    begin_options(f);
    print_options(ls_ctl_general_options, f);
    print_connection_options(f);
    print_heading("Exit codes", false, f);
    print_text(exit_codes, f);
    if (f == MAN) {
        puts(".SH SEE ALSO\n.BR mariadb (1),\n.I /usr/share/doc/lockstep/docs/");
    }
}

bool ls_ctl_print_generated(const char *format)
{
    if (strcmp(format, "bash") == 0) {
        print_completion();
    } else if (strcmp(format, "man") == 0 || strcmp(format, "markdown") == 0) {
        print_manual(strcmp(format, "man") == 0 ? MAN : MARKDOWN);
    } else {
        return false;
    }
    return true;
}
