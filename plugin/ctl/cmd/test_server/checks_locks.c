/* The checks of named locks and locking reads under cluster.transparent. */
#include "plugin/ctl/cmd/test_server/checks.h"

#include <mysqld_error.h>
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

void ls_lab_check_locking_reads(struct ls_lab *l)
{
    struct ls_lab_session *first = ls_lab_open(l, 1), *other = ls_lab_open(l, 1);

    ls_lab_do(first,
              "CREATE TABLE rooms (id INT PRIMARY KEY)\nCREATE TABLE booked (who INT PRIMARY "
              "KEY)\nINSERT INTO rooms VALUES (1), (2)");
    ls_lab_make_transparent(l);
    ls_lab_do(first, "BEGIN\nSELECT id FROM rooms WHERE id = 1 FOR UPDATE");
    ls_lab_do(other, "BEGIN\nSELECT id FROM rooms WHERE id = 2 FOR UPDATE");
    ls_lab_do(ls_lab_open(l, 2), "BEGIN\nSELECT id FROM rooms WHERE id = 1 FOR UPDATE\n"
                                 "INSERT INTO booked VALUES (1)\nCOMMIT");
    ls_lab_do(first, "INSERT INTO booked VALUES (2)");
    ls_lab_begin(first, "COMMIT");
    ls_lab_finish(first, ER_LOCK_DEADLOCK, "two nodes commit under the lock of one row");
    ls_lab_do(other, "INSERT INTO booked VALUES (3)");
    ls_lab_begin(other, "COMMIT");
    ls_lab_finish(other, 0, "the locks of different rows conflict");
}
