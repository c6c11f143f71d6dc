/* Formats log lines and passes them to the sink; handles failed assertions. */
#include "wsrep/base/logger.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"

#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

static _Atomic(ls_logger_sink) log_sink;
static _Atomic int log_level = LS_LOGGER_INFO;

void ls_logger_set_sink(ls_logger_sink sink)
{
    atomic_store(&log_sink, sink);
}

void ls_logger_set_level(enum ls_logger_level level)
{
    atomic_store(&log_level, (int)level);
}

bool ls_logger_enabled(enum ls_logger_level level)
{
    return (int)level <= atomic_load_explicit(&log_level, memory_order_relaxed);
}

void ls_logger_write(enum ls_logger_level level, const char *fmt, ...)
{
    char text[2048];
    ls_logger_sink sink;
    va_list ap;

    if (!ls_logger_enabled(level)) {
        return;
    }
    va_start(ap, fmt);
    vsnprintf(text, sizeof(text), fmt, ap);
    va_end(ap);
    /* A line may contain text from other nodes, which must not be able to forge further lines. */
    for (char *p = text; *p != '\0'; p++) {
        *p = ls_text_is_control(*p) ? ' ' : *p;
    }
    sink = atomic_load(&log_sink);
    if (sink != NULL) {
        sink(level, text);
    } else {
        static const char *const names[] = {"FATAL", "ERROR", "WARN", "INFO", "DEBUG"};
        fprintf(stderr, "%s: %s\n", names[level], text);
    }
}

[[noreturn]] void ls_assert_failed(const char *expr, const char *file, int line, const char *func)
{
    ls_logger_write(LS_LOGGER_FATAL, "Assertion failed: %s, in %s at %s:%d", expr, func, file,
                    line);
    abort();
}
