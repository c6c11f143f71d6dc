/* Finds a privilege in the lines of SHOW GRANTS. */
#include "plugin/ctl/cluster/privileges.h"

#include <string.h>

/* The name at `at`, behind its opening backtick, is db. A grant may escape '_' and '%'. */
static bool names_database(const char *at, const char *db)
{
    for (; *db != '\0'; db++, at++) {
        at += (*at == '\\' && (*db == '_' || *db == '%')) || (*at == '`' && at[1] == '`');
        if (*at != *db) {
            return false;
        }
    }
    return strncmp(at, "`.* TO ", 7) == 0;
}

static bool grants(const char *line, const char *privilege, const char *db)
{
    const char *on = strstr(line, " ON ");

    if (strncmp(line, "GRANT ", 6) != 0 || on == NULL ||
        !(strncmp(on, " ON *.* TO ", 11) == 0 ||
          (db != NULL && on[4] == '`' && names_database(on + 5, db)))) {
        return false;
    }
    LS_AUTO char *list = ls_ctl_format(", %.*s,", (int)(on - line) - 6, line + 6);
    LS_AUTO char *wanted = ls_ctl_format(", %s,", privilege);
    return strstr(list, wanted) != NULL || strcmp(list, ", ALL PRIVILEGES,") == 0;
}

bool ls_ctl_has_privilege(struct ls_ctl_node *n, const char *privilege, const char *db)
{
    LS_AUTO_RESULT MYSQL_RES *result = ls_ctl_query(n, "SHOW GRANTS");
    MYSQL_ROW row;
    bool found = false;

    while (result != NULL && !found && (row = mysql_fetch_row(result)) != NULL) {
        found = row[0] != NULL && grants(row[0], privilege, db);
    }
    return found;
}
