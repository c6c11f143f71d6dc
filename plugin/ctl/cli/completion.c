/* Prints a bash completion script with the commands and options of the command table. */
#include "plugin/ctl/cli/completion.h"

#include "plugin/ctl/cli/arguments.h"

#include <stdio.h>
#include <string.h>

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

void ls_ctl_print_completion(void)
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
