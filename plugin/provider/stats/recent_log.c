/* A ring of fixed size, because a line may report that memory is short. */
#include "plugin/provider/stats/recent_log.h"

#include "plugin/records/activity.h"

#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#define TEXT_SIZE 1000

struct line {
    int64_t time_ms;
    enum ls_logger_level level;
    char text[TEXT_SIZE];
};

static ls_mutex lock = LS_MUTEX_STATIC;
static struct line lines[LS_LOG_ROWS_MAX];
static uint64_t total;

void ls_recent_log_keep(enum ls_logger_level level, const char *text)
{
    if (level == LS_LOGGER_DEBUG) {
        return;
    }
    ls_mutex_lock(&lock);
    struct line *l = &lines[total++ % LS_LOG_ROWS_MAX];
    l->time_ms = ls_clock_wall_ms();
    l->level = level;
    ls_text_copy(l->text, sizeof(l->text), text);
    ls_mutex_unlock(&lock);
}

/* The lock is taken for one line at a time, so that no thread that logs waits for a reader. */
void ls_recent_log_add_rows(struct ls_status_rows *rows)
{
    static const char *const levels[] = {"ERROR", "ERROR", "Warning", "Note"};

    ls_mutex_lock(&lock);
    const uint64_t end = total;
    ls_mutex_unlock(&lock);
    for (uint64_t i = end > LS_LOG_ROWS_MAX ? end - LS_LOG_ROWS_MAX : 0; i < end; i++) {
        ls_mutex_lock(&lock);
        const struct line l = lines[i % LS_LOG_ROWS_MAX];
        const bool is_replaced = total - i > LS_LOG_ROWS_MAX;
        ls_mutex_unlock(&lock);
        if (!is_replaced) {
            json_t *row = json_object();

            ls_rows_set_number(row, "time_ms", l.time_ms);
            ls_rows_set_text(row, "level", levels[l.level]);
            ls_rows_set_text(row, "text", l.text);
            ls_rows_add(rows, row);
        }
    }
}
