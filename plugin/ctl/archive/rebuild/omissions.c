/* See omissions.h. */
#include "plugin/ctl/archive/rebuild/omissions.h"

#include "plugin/ctl/cli/output.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

#define TEXT_BYTES_MAX ((size_t)1 << 30)
#define STEP_END "completed OK!"

static enum ls_rc read_text(const struct ls_backup *b, const char *name, char **text,
                            struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", b->dir, name);
    size_t size;

    return ls_file_read_small(path, TEXT_BYTES_MAX, text, &size, err);
}

enum ls_rc ls_omissions_check_info(const char *info, struct ls_error *err)
{
    return strstr(info, "\npartial = N") != NULL
               ? LS_OK
               : ls_error_set(err, LS_E_CORRUPT,
                              "it is a partial copy, made with an option of mariabackup such as "
                              "databases-exclude or tables");
}

static enum ls_rc check_filters(const struct ls_backup *b, struct ls_error *err)
{
    LS_AUTO char *info = NULL;
    enum ls_rc rc = read_text(b, "data/mariadb_backup_info", &info, err);

    if (rc == LS_E_NOTFOUND) { /* its name before MariaDB 11 */
        rc = read_text(b, "data/xtrabackup_info", &info, err);
    }
    rc = rc != LS_OK ? rc : ls_omissions_check_info(info, err);
    return rc;
}

/* The other warnings are about the machine, such as a kernel without io_uring. */
static bool is_about_data(const char *line)
{
    static const char *const subjects[] = {".ibd",       "ibdata",  "tablespace", "page id",
                                           "log record", "corrupt", "decrypt",    "compress"};

    for (size_t i = 0; i < sizeof(subjects) / sizeof(subjects[0]); i++) {
        if (strcasestr(line, subjects[i]) != NULL) {
            return true;
        }
    }
    return false;
}

/* cursor is where the output of the prepare step begins; NULL if that is unknown. */
static enum ls_rc check_redo(char *cursor, struct ls_error *err)
{
    char *line;

    if (cursor == NULL || strstr(cursor + 1, STEP_END) == NULL) {
        return ls_error_set(err, LS_E_CORRUPT,
                            LS_BACKUP_OUTPUT " does not show that the redo log was applied");
    }
    while ((line = ls_text_next_line(&cursor)) != NULL) {
        const char *error = strstr(line, "[ERROR] InnoDB"), *warning = strstr(line, "[Warning] ");

        if (error != NULL || (warning != NULL && is_about_data(warning))) {
            return ls_error_set(err, LS_E_CORRUPT,
                                "mariabackup has not applied all of the redo log: %.350s",
                                error != NULL ? error : warning);
        }
    }
    return LS_OK;
}

enum ls_rc ls_omissions_check(const struct ls_backup *b, struct ls_error *err)
{
    char *output = NULL;

    if (json_is_true(json_object_get(b->record, "whole"))) {
        return LS_OK;
    }
    enum ls_rc rc = check_filters(b, err);
    rc = rc != LS_OK ? rc : read_text(b, LS_BACKUP_OUTPUT, &output, err);
    rc = rc != LS_OK ? rc : check_redo(strstr(output, STEP_END), err);
    free(output);
    return rc;
}

enum ls_rc ls_omissions_check_prepare(const char *output_path, struct ls_error *err)
{
    LS_AUTO char *output = NULL;
    size_t size = 0;
    enum ls_rc rc = ls_file_read_small(output_path, TEXT_BYTES_MAX, &output, &size, err);

    rc = rc != LS_OK ? rc : check_redo(size > 0 ? output : NULL, err);
    return rc;
}

bool ls_omissions_warn(const struct ls_backup *b)
{
    struct ls_error why;

    if (ls_omissions_check(b, &why) == LS_OK) {
        return false;
    }
    ls_ctl_warn("Backup %s may have lost commits: %s. Take a new backup", b->name, why.text);
    return true;
}
