/* lockstep-check-replicas.dat has the latest reason, as a line of text. */
#include "plugin/provider/recovery/binlog_report.h"

#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REASON_SIZE 512

static ls_mutex saving = LS_MUTEX_STATIC; /* guards these two */
static char path[PATH_MAX];
static bool is_saved;

static ls_mutex showing = LS_MUTEX_STATIC;
static char shown[LS_BINLOG_REPORT_SIZE];

/* NULL ends the report. */
static void show(const char *reason)
{
    ls_mutex_lock(&showing);
    shown[0] = '\0';
    if (reason != NULL) {
        (void)snprintf(
            shown, sizeof(shown),
            "%.511s. Compare this node's asynchronous replicas with it, or rebuild them. "
            "Then remove %.400s",
            reason, path);
    }
    ls_mutex_unlock(&showing);
}

void ls_binlog_report_open(const char *dir)
{
    struct ls_error err = {};
    char *text = NULL;
    size_t size;

    ls_mutex_lock(&saving);
    (void)snprintf(path, sizeof(path), "%s%slockstep-check-replicas.dat", dir,
                   dir[0] != '\0' && dir[strlen(dir) - 1] == '/' ? "" : "/");
    const enum ls_rc rc = ls_file_read_small(path, LS_BINLOG_REPORT_SIZE, &text, &size, &err);
    is_saved = rc != LS_E_NOTFOUND;
    show(rc == LS_OK ? ls_text_trim(text) : is_saved ? err.text : NULL);
    ls_mutex_unlock(&saving);
    free(text);
}

void ls_binlog_report(const char *format, ...)
{
    struct ls_error err = {};
    char reason[REASON_SIZE], line[LS_BINLOG_REPORT_SIZE];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(reason, sizeof(reason), format, args);
    va_end(args);
    const int size = snprintf(line, sizeof(line), "%s\n", reason);

    ls_mutex_lock(&saving);
    is_saved = ls_file_replace(path, line, (size_t)size, &err) == LS_OK;
    show(reason);
    ls_binlog_report_get(line);
    ls_warn("%s", line);
    if (!is_saved) {
        ls_warn("That report ends with this process, because it cannot be saved: %s", err.text);
    }
    ls_mutex_unlock(&saving);
}

void ls_binlog_report_watch(void)
{
    ls_mutex_lock(&saving);
    if (is_saved && !ls_file_exists(path)) {
        is_saved = false;
        show(NULL);
    }
    ls_mutex_unlock(&saving);
}

void ls_binlog_report_get(char out[LS_BINLOG_REPORT_SIZE])
{
    ls_mutex_lock(&showing);
    memcpy(out, shown, sizeof(shown));
    ls_mutex_unlock(&showing);
}
