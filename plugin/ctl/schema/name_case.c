/* See name_case.h. */
#include "plugin/ctl/schema/name_case.h"

#include "plugin/ctl/cli/option_file.h"
#include "wsrep/base/alloc.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define SETTING "lower_case_table_names"

static void note_setting(const struct ls_ctl_setting *s, void *ctx)
{
    if (ls_ctl_is_server_group(s->group) && strcmp(s->name, "lower-case-table-names") == 0) {
        *(bool *)ctx = s->value == NULL || strcmp(s->value, "1") == 0;
    }
}

struct ls_ctl_list ls_name_case_fold(const struct ls_ctl_list *patterns, struct ls_ctl_node *n)
{
    struct ls_ctl_list folded = {ls_alloc((patterns->count + 1) * sizeof(*folded.items)),
                                 patterns->count};
    bool folds = n->mysql != NULL && strcmp(ls_ctl_variable(n, SETTING), "1") == 0;
    struct ls_error ignored;

    if (n->mysql == NULL) {
        (void)ls_ctl_option_files_read(note_setting, &folds, &ignored);
    }
    for (size_t i = 0; i < patterns->count; i++) {
        char *name = folds && n->mysql != NULL
                         ? ls_ctl_value(n, "SELECT LOWER('%s' COLLATE utf8mb4_general_ci)",
                                        patterns->items[i])
                         : NULL;

        name = name != NULL ? name : ls_ctl_format("%s", patterns->items[i]);
        for (char *c = name; folds && *c != '\0'; c++) {
            *c = (char)tolower((unsigned char)*c);
        }
        folded.items[i] = name;
    }
    return folded;
}

void ls_name_case_free(struct ls_ctl_list *folded)
{
    for (size_t i = 0; i < folded->count; i++) {
        free((void *)(uintptr_t)folded->items[i]);
    }
    free(folded->items);
    *folded = (struct ls_ctl_list){};
}

bool ls_name_case_may_differ(const struct ls_ctl_list *patterns)
{
    for (size_t i = 0; i < patterns->count; i++) {
        for (const char *c = patterns->items[i]; *c != '\0'; c++) {
            if (isupper((unsigned char)*c) || (*c & 0x80) != 0) {
                return true;
            }
        }
    }
    return false;
}
