/* The choice between IST and SST is made before the server opens its storage engine. So a child
 * process reads mysql.wsrep_cluster and mysql.wsrep_cluster_members: mariadbd --bootstrap, which
 * runs the statements on its standard input and starts neither replicas nor events. */
#include "plugin/provider/mariadb/server/durability/stored_view.h"

#include "plugin/provider/mariadb/server/durability/recover.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"

#include <stdlib.h>
#include <string.h>

/* In the data directory, which is the server's working directory. */
#define QUERY_FILE "lockstep-view.sql"
#define RESULT_FILE "lockstep-view.txt"
#define OUTPUT_FILE "lockstep-view.err"
#define RESULT_MAX 65536

/* The last line shows that the file is complete. */
static const char query[] =
    "SET SESSION sql_mode = '', sql_select_limit = 1000, max_statement_time = 0;\n"
    "SELECT line FROM (SELECT 1 AS place, CONCAT_WS(CHAR(9 USING ascii), c.cluster_uuid, c.view_id,"
    " c.view_seqno, m.node_uuid) AS line FROM mysql.wsrep_cluster c"
    " JOIN mysql.wsrep_cluster_members m USING (cluster_uuid) UNION ALL SELECT 2, 'end') t"
    " ORDER BY place INTO OUTFILE '" RESULT_FILE "' CHARACTER SET ascii FIELDS ESCAPED BY '';\n";

/* --bootstrap implies --skip-grant-tables, which also skips mysql.plugin: the options of installed
 * plugins would be unknown. The child must not replace the list of hot pages, nor does it need
 * them. */
static const char *const options[] = {"--bootstrap",
                                      "--skip-grant-tables=0",
                                      "--wsrep-on=OFF",
                                      "--secure-file-priv=",
                                      "--loose-innodb-buffer-pool-load-at-startup=OFF",
                                      "--loose-innodb-buffer-pool-dump-at-shutdown=OFF"};

static bool parse_count(const char *text, int64_t *out)
{
    char *end;

    *out = strtoll(text, &end, 10);
    return end != text && *end == '\0' && *out >= 0 && *out <= LS_COUNT_MAX;
}

/* Rows of another cluster state UUID are left from an earlier life of this database. */
static bool parse_row(char *line, struct ls_lineage *l)
{
    const char *fields[4];
    struct ls_uuid cluster, member;

    for (size_t i = 0; i < 4; i++) {
        fields[i] = strsep(&line, "\t");
    }
    if (fields[3] == NULL || line != NULL || !ls_uuid_parse(fields[0], &cluster) ||
        !ls_uuid_parse(fields[3], &member)) {
        return false;
    }
    return !ls_uuid_equal(&cluster, &l->position.uuid) ||
           (parse_count(fields[1], &l->view) && parse_count(fields[2], &l->view_seqno) &&
            ls_lineage_add_member(l, &member));
}

bool ls_stored_view_parse(char *text, struct ls_lineage *l)
{
    struct ls_lineage found = {.position = l->position};
    char *line = strsep(&text, "\n");

    while (line != NULL && strcmp(line, "end") != 0 && parse_row(line, &found)) {
        line = strsep(&text, "\n");
    }
    if (line == NULL || strcmp(line, "end") != 0 || found.count == 0) {
        return false;
    }
    *l = found;
    return true;
}

static bool has_result(const char *output)
{
    return ls_file_exists(RESULT_FILE);
}

void ls_stored_view_read(struct ls_lineage *l)
{
    const struct ls_recover_job job = {
        options, sizeof(options) / sizeof(options[0]), QUERY_FILE, OUTPUT_FILE, has_result, NULL};
    struct ls_error err = {};
    char *text = NULL;
    size_t size;

    (void)ls_file_unlink(RESULT_FILE, NULL);
    if (ls_file_replace(QUERY_FILE, query, sizeof(query) - 1, &err) != LS_OK) {
        ls_info("Cannot read the last view that the database has stored: %s", err.text);
        return;
    }
    int status = ls_recover_run(&job);
    if (ls_file_read_small(RESULT_FILE, RESULT_MAX, &text, &size, NULL) == LS_OK &&
        ls_stored_view_parse(text, l)) {
        ls_info("The database has stored view %lld (seqno %lld, %u members)", (long long)l->view,
                (long long)l->view_seqno, l->count);
        (void)ls_file_unlink(OUTPUT_FILE, NULL);
    } else {
        ls_info("Cannot read the last view that the database has stored: %s",
                status == LS_PROCESS_DENIED
                    ? "the server is not permitted to execute its own program. Under AppArmor, add "
                      "'/usr/sbin/mariadbd ix,' to /etc/apparmor.d/local/mariadbd"
                : text != NULL ? "mysql.wsrep_cluster has no view of this cluster"
                               : "the query failed, see " OUTPUT_FILE " in the data directory");
    }
    free(text);
    (void)ls_file_unlink(QUERY_FILE, NULL);
    (void)ls_file_unlink(RESULT_FILE, NULL);
}
