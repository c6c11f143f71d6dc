/* The check of sequences under cluster.transparent. */
#include "plugin/ctl/cmd/test_server/checks.h"

#define CEILING "SELECT next_not_cached_value FROM s"

void ls_lab_check_sequences(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_make_transparent(l);
    ls_lab_expect(s, "CREATE SEQUENCE s INCREMENT BY 5 CACHE 10", 0, "a plain sequence is refused");
    ls_lab_expect(s, "ALTER SEQUENCE s RESTART WITH 101", 0, "ALTER SEQUENCE is refused");
    ls_lab_do(s, "CREATE TABLE t (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s))\n"
                 "BEGIN\nDO NEXTVAL(s)");
    ls_lab_all_have(l, CEILING, "151", "values are drawn before the cluster has reserved them");
    ls_lab_do(s, "ROLLBACK");
    ls_lab_do(ls_lab_open(l, 2), "INSERT INTO t VALUES ()");
    ls_lab_do(s, "INSERT INTO t VALUES ()");
    ls_lab_do(ls_lab_open(l, 3), "DO SETVAL(s, 900)");
    ls_lab_do(ls_lab_open(l, 1), "INSERT INTO t VALUES ()");
    ls_lab_all_have(l, "SELECT GROUP_CONCAT(id ORDER BY id) FROM t", "106,151,905",
                    "the nodes draw the wrong values");
}
