/* The check of writes that would stay on one node. */
#include "plugin/ctl/cmd/test_server/checks.h"

void ls_lab_check_local_writes(struct ls_lab *l)
{
    static const char why[] = "a write outside InnoDB gets OK";
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s,
              "CREATE USER plain@localhost\nGRANT ALL ON d.* TO plain@localhost\n"
              "CREATE DEFINER = plain@localhost PROCEDURE as_plain() SET wsrep_OSU_method = RSU");
    ls_lab_expect(s, "CALL as_plain()", LS_LAB_ANY_ERROR, "any account gets RSU");
    LS_LAB_EACH_NODE(i)
    {
        ls_lab_do(ls_lab_open(l, i), "SET wsrep_on = OFF\nCREATE TABLE m (id INT) ENGINE=MyISAM\n"
                                     "INSERT INTO m VALUES (1)");
    }
    ls_lab_expect(s, "INSERT INTO m VALUES (2)", LS_LAB_ANY_ERROR, why);
    ls_lab_expect(s, "INSERT DELAYED INTO m VALUES (2)", LS_LAB_ANY_ERROR, why);
    ls_lab_expect(s, "UPDATE m SET id = 3", LS_LAB_ANY_ERROR, why);
    ls_lab_expect(s, "DELETE FROM m", LS_LAB_ANY_ERROR, why);
    ls_lab_expect(s, "CREATE TEMPORARY TABLE own ENGINE=MyISAM SELECT * FROM m", 0,
                  "a temporary table takes no rows");
    ls_lab_all_have(l, "SELECT GROUP_CONCAT(id) FROM m", "1", "the nodes differ");
}
