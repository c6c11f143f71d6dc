/* See alter.h. */
#include "plugin/problems/alter.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void put_name(FILE *out, const char *name, bool for_shell)
{
    fputc('`', out);
    for (; *name != '\0'; name++) {
        if (*name == '`') {
            fputs("``", out);
        } else if (*name == '\'' && for_shell) {
            fputs("'\\''", out);
        } else {
            fputc(*name, out);
        }
    }
    fputc('`', out);
}

/* As in SQL; for_shell: to stand between single quotes. For free(), or NULL. */
static char *table_of(const json_t *change, bool for_shell)
{
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);

    if (out != NULL) {
        put_name(out, ls_problems_field(change, "schema"), for_shell);
        fputc('.', out);
        put_name(out, ls_problems_field(change, "table"), for_shell);
        fclose(out);
    }
    return text;
}

static void add_change(struct ls_problems *p, const json_t *change)
{
    bool fenced = strcmp(ls_problems_field(change, "method"), "fenced") == 0;
    char *name = table_of(change, false), *word = table_of(change, true);

    ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_OPEN_ALTER, NULL,
                    "A change of %s by lockstepctl alter has not finished",
                    name != NULL ? name : "a table");
    ls_problems_detail(
        p, "%sSSTs wait. %s: lockstepctl alter '%s' --cancel",
        fenced ? "writes to the table are refused, and " : "",
        json_is_true(json_object_get(change, "settles"))
            ? "The change ends by itself when the nodes' ALTER TABLE statements end, even if "
              "lockstepctl is no longer running. To end it now"
            : "If lockstepctl alter is no longer running, run it again, or cancel the change",
        word != NULL ? word : "TABLE");
    free(word);
    free(name);
}

void ls_problems_of_open_alter(struct ls_problems *p, const struct ls_facts *f)
{
    json_t *change = ls_facts_json(f, "wsrep_schema_change");

    if (ls_facts_has_quorum(f) && json_is_true(json_object_get(change, "member")) &&
        !ls_problems_has(p, LS_PROBLEM_OPEN_ALTER)) {
        add_change(p, change);
    }
    json_decref(change);
}
