/* The check of named locks under cluster.transparent. */
#include "plugin/ctl/cmd/test_server/checks.h"

#include <string.h>

static void gives(struct ls_lab *l, struct ls_lab_session *s, const char *values,
                  const char *wanted, const char *why)
{
    if (strcmp(ls_lab_do(s, "SELECT CONCAT_WS(' ', %s)", values), wanted) != 0) {
        ls_lab_end(l, LS_LAB_FAILS, "%s", why);
    }
}

void ls_lab_check_locks(struct ls_lab *l)
{
    ls_lab_make_transparent(l);
    struct ls_lab_session *first = ls_lab_open(l, 1), *second = ls_lab_open(l, 2);

    ls_lab_do(first, "SET @n = 0");
    gives(l, first, "GET_LOCK(CONCAT('a', @n := @n + 1), 0), GET_LOCK('a1', 0), @n", "1 1 1",
          "a free lock is not granted, or its name is evaluated twice");
    gives(l, second, "GET_LOCK('a1', 0)", "0", "two nodes grant one lock");
    gives(l, second, "IS_FREE_LOCK('a1'), IS_USED_LOCK('a1') > 0, RELEASE_LOCK('a1')", "0 1 0",
          "another node takes the lock for free");
    gives(l, second, "ISNULL(GET_LOCK('a1', NULL)), ISNULL(IS_USED_LOCK('b'))", "1 1",
          "a result is not NULL");
    gives(l, first, "RELEASE_LOCK('a1')", "1", "a lock is not released");
    gives(l, second, "GET_LOCK('a1', 0)", "0", "recursion is not counted");
    ls_lab_do(first, "DO RELEASE_ALL_LOCKS()");
    gives(l, second, "GET_LOCK('a1', 0)", "1", "a released lock stays held");
}
