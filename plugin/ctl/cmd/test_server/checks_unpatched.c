/* The check of what must hold whichever patches a node has. */
#include "plugin/ctl/cmd/test_server/checks.h"

#include <string.h>

#define ROWS "SELECT CONCAT(COUNT(DISTINCT id), '/', SUM(node)) FROM plain"

void ls_lab_check_basics(struct ls_lab *l)
{
    ls_lab_check_keys(l);
    ls_lab_expect(ls_lab_open(l, 1), "CREATE TABLE plain (id SERIAL)", 0, "DDL fails");
    ls_lab_expect(ls_lab_open(l, 2), "ALTER TABLE plain ADD node INT", 0, "DDL fails");
    LS_LAB_EACH_NODE(i)
    {
        struct ls_lab_session *s = ls_lab_open(l, i);
        LS_AUTO char *insert = ls_ctl_format("INSERT INTO plain (node) VALUES (%d), (%d)", i, i);

        ls_lab_expect(s, insert, 0, "a node takes no writes");
        ls_lab_do(s, "BEGIN\n%s\nROLLBACK", insert);
    }
    ls_lab_all_have(l, ROWS, "6/12", "the nodes have other rows than were committed");
    ls_lab_expect(ls_lab_open(l, 3), "INSERT INTO plain (node) VALUES (10)", 0, "a write fails");
    ls_lab_crash_all(l);
    ls_lab_all_have(l, ROWS, "7/22", "commits are lost");
    ls_lab_expect(ls_lab_open(l, 1), "DELETE FROM plain WHERE node = 10", 0,
                  "the cluster takes no writes after a crash");
    ls_lab_all_have(l, ROWS, "6/12", "the nodes differ after a crash");
}

void ls_lab_check_unpatched(struct ls_lab *l)
{
    if (strcmp(ls_lab_status(l, 1, "lockstep_server_mode"), "unpatched") != 0) {
        ls_lab_end(l, LS_LAB_UNTESTED, "this provider always patches its server");
    }
    ls_lab_check_basics(l);
}
