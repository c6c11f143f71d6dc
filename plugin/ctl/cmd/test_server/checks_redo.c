/* The check that reads InnoDB's redo log. */
#include "plugin/ctl/cmd/test_server/checks.h"

#include "wsrep/os/file.h"

#include <endian.h>
#include <stdlib.h>
#include <string.h>

#define HEADER_SIZE 12288
#define FIRST_LSN_AT 8
#define SECTOR 512
#define TAIL 64 /* no record has that many zeros here */
#define LARGE_COMMITS 6

/* Whether the sector in which the log ends has room left, and only zeros there. The log of a new
 * cluster has not wrapped. */
static bool ends_in_zeros(struct ls_lab *l, struct ls_lab_session *s, int fd)
{
    static const char zeros[TAIL];
    const uint64_t lsn = strtoull(ls_lab_do(s, "SELECT VARIABLE_VALUE FROM "
                                               "information_schema.GLOBAL_STATUS WHERE "
                                               "VARIABLE_NAME = 'innodb_lsn_flushed'"),
                                  NULL, 10);
    struct ls_error err = {};
    char tail[TAIL];
    uint64_t first = 0;
    size_t got = 0;
    enum ls_rc rc =
        ls_file_read_at(fd, &first, sizeof(first), FIRST_LSN_AT, &got, "ib_logfile0", &err);
    const uint64_t last = HEADER_SIZE + lsn - be64toh(first) - 1;

    if (rc != LS_OK || ls_file_read_at(fd, tail, TAIL, last - last % SECTOR + SECTOR - TAIL, &got,
                                       "ib_logfile0", &err) != LS_OK) {
        ls_lab_end(l, LS_LAB_UNTESTED, "%s", err.text);
        return false;
    }
    return got == TAIL && memcmp(tail, zeros, TAIL) == 0;
}

/* The large commits fill both of InnoDB's buffers. Sooner or later a small one stays in its block.
 */
void ls_lab_check_redo(struct ls_lab *l)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS,
                            .why = "old records follow the redo log's end"};
    struct ls_lab_session *s = ls_lab_open(l, 1);
    struct ls_error err = {};
    int fd = -1;

    if (ls_file_open(ls_lab_do(s, "SELECT CONCAT(@@datadir, 'ib_logfile0')"), LS_FILE_READ, &fd,
                     &err) != LS_OK) {
        ls_lab_end(l, LS_LAB_UNTESTED, "%s", err.text);
        return;
    }
    ls_lab_do(s, "CREATE TABLE t (id SERIAL, b BLOB)\n"
                 "SET GLOBAL innodb_flush_log_at_trx_commit = 3");
    for (int i = 0; i < LARGE_COMMITS; i++) {
        ls_lab_do(s, "INSERT INTO t (b) VALUES (REPEAT('x', 30000))");
    }
    do {
        ls_lab_do(s, "INSERT INTO t VALUES ()");
    } while (!ends_in_zeros(l, s, fd) && ls_lab_waits(l, &w));
    ls_lab_do(s, "SET GLOBAL innodb_flush_log_at_trx_commit = 0");
    ls_file_close(fd);
}
