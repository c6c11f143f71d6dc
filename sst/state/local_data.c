/* Checks a data directory against lists of what is known to be harmless, so that an unknown storage
 * engine or file counts as data of this node. */
#include "sst/state/local_data.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#define HEAD_BYTES 64
#define FRM_ENGINE_AT 3
#define FRM_PARTITION_ENGINE_AT 61
#define ENGINE_INNODB 12
#define ENGINE_PARTITION 20
#define ARIA_OPEN_COUNT_AT 24
#define ARIA_ROWS_AT 49

/* Patterns for paths in the data directory, as fnmatch() takes them with FNM_EXTMATCH. */
static const char *const harmless[] = {
    /* The script spares these. */
    "@(*.pem|*.sst|*.err|*.log|galera.cache|grastate.dat|gvwstate.dat|RPM_UPGRADE_*)",
    /* Server, script, package or provider make these again. */
    "@(ibdata|ibtmp|ib_logfile|undo|aria_log.)+([0-9])",
    "@(ib_buffer_pool|aria_log_control|*.pid|*.sock.lock|debian-*.flag|wsrep_recovery.*)",
    "@(@(mysql|mariadb)_upgrade_info|backup-my.cnf)",
    "@(xtrabackup|mariadb_backup)_*",
    "@(sst_in_progress|rsync_sst_complete|donor_galera_info|lockstep-*)",
    /* Parts of replicated objects. For a table, its .frm file decides. */
    "*/@(db.opt|*.ibd|*.par|*.TRG|*.TRN)",
    /* The server's own tables, which replicated statements fill. */
    "mysql/@(db|func|plugin|proc|roles_mapping|servers|@(column|index|table)_stats).@(frm|MA[DI])",
    "mysql/@(columns|global|procs|proxies|tables)_priv.@(frm|MA[DI])",
    "mysql/help_@(category|keyword|relation|topic).@(frm|MA[DI])",
    "mysql/time_zone?(_leap_second|_name|_transition|_transition_type).@(frm|MA[DI])",
    "mysql/@(event.@(frm|MAD)|@(general|slow)_log.@(frm|CSM))",
    "sys/sys_config.@(frm|MA[DI])",
};

struct head {
    uint8_t bytes[HEAD_BYTES];
    size_t size;
};

static bool matches(const char *name, const char *pattern)
{
    return fnmatch(pattern, name, FNM_EXTMATCH | FNM_PATHNAME) == 0;
}

static bool is_harmless(const char *name)
{
    for (size_t i = 0; i < sizeof(harmless) / sizeof(harmless[0]); i++) {
        if (matches(name, harmless[i])) {
            return true;
        }
    }
    return false;
}

static bool begins(const struct head *h, const char *magic)
{
    return h->size == HEAD_BYTES && memcmp(h->bytes, magic, strlen(magic)) == 0;
}

static bool defines_innodb_table(const struct head *h)
{
    bool partitioned = h->bytes[FRM_ENGINE_AT] == ENGINE_PARTITION;

    return begins(h, "\xfe\x01") &&
           h->bytes[partitioned ? FRM_PARTITION_ENGINE_AT : FRM_ENGINE_AT] == ENGINE_INNODB;
}

/* The count of rows is true only of a table that was closed. */
static bool is_empty_aria_table(const struct head *h)
{
    static const uint8_t zero[8];

    return begins(h, "\xfe\xfe\x09") && memcmp(h->bytes + ARIA_OPEN_COUNT_AT, zero, 2) == 0 &&
           memcmp(h->bytes + ARIA_ROWS_AT, zero, sizeof(zero)) == 0;
}

/* NULL: nothing is lost with this file. */
static const char *find_loss(const char *name, const struct head *h)
{
    if (matches(name, "*/*.frm")) {
        return defines_innodb_table(h) || begins(h, "TYPE=VIEW\n") ? NULL : "is no InnoDB table";
    }
    /* Any event counts: the copy would disable those of this node, and bring the donor's enabled.
     */
    if (strcmp(name, "mysql/event.MAI") == 0) {
        return is_empty_aria_table(h) ? NULL : "has events, whose status is each node's own";
    }
    if (h->size == 0 && (strcmp(name, "multi-master.info") == 0 || matches(name, "mysql/*.CSV"))) {
        return NULL;
    }
    return "is not replicated";
}

static enum ls_rc check_file(const char *path, const char *name, struct ls_error *found)
{
    struct head h = {0};
    int fd;
    enum ls_rc rc = ls_file_open(path, LS_FILE_READ, &fd, found);

    if (rc == LS_OK) {
        rc = ls_file_read_at(fd, h.bytes, sizeof(h.bytes), 0, &h.size, path, found);
        ls_file_close(fd);
    }
    const char *loss = rc == LS_OK ? find_loss(name, &h) : NULL;
    return loss != NULL ? ls_error_set(found, LS_E_INVAL, "%s %s", name, loss) : rc;
}

/* name_at: where, in the path of an entry, its name in the data directory begins. */
/* NOLINTNEXTLINE(misc-no-recursion): it enters only schemas */
static enum ls_rc check_dir(const char *dir, size_t name_at, struct ls_error *found)
{
    struct ls_file_list list = {0};
    char path[PATH_MAX + NAME_MAX + 1];
    enum ls_rc rc = ls_file_list_dir(dir, "", "", &list, found);

    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        const char *name = path + name_at;

        snprintf(path, sizeof(path), "%s/%s", dir, list.names[i]);
        enum ls_tree_kind kind = ls_tree_kind(path);
        if (ls_tree_is_dots(list.names[i]) ||
            (kind == LS_TREE_DIR ? matches(name, "@(*.sst|lost+found)") : is_harmless(name))) {
            continue;
        }
        if (kind == LS_TREE_FILE) {
            rc = check_file(path, name, found);
        } else if (kind == LS_TREE_DIR && strchr(name, '/') == NULL) {
            rc = check_dir(path, name_at, found);
        } else if (kind != LS_TREE_SPECIAL) {
            rc = ls_error_set(found, LS_E_INVAL, "%s cannot be checked", name);
        }
    }
    ls_file_list_free(&list);
    return rc;
}

enum ls_rc ls_local_data_check_files(const char *data_dir, struct ls_error *found)
{
    return check_dir(data_dir, strlen(data_dir) + 1, found);
}

static bool note_shutdown(void *ctx, const struct ls_tree_entry *e)
{
    if (strcmp(e->name, "ib_buffer_pool") == 0) {
        *(int64_t *)ctx = e->written_ms;
    }
    return false;
}

static int64_t last_shutdown_ms(const char *data_dir)
{
    int64_t ms = 0;

    ls_tree_walk(data_dir, 0, note_shutdown, &ms);
    return ms;
}

enum ls_rc ls_local_data_vouch(const char *data_dir, struct ls_error *err)
{
    struct ls_gtid mark = {.seqno = last_shutdown_ms(data_dir)};

    return ls_recovery_mark_set(data_dir, LS_MARK_REPLICATED, &mark, err);
}

bool ls_local_data_is_vouched(const char *data_dir)
{
    struct ls_gtid mark;

    return ls_recovery_mark_read(data_dir, LS_MARK_REPLICATED, &mark, NULL) == LS_OK &&
           mark.seqno == last_shutdown_ms(data_dir);
}
