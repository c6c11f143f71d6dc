/* The log sink of the process. Levels have the numbers of the wsrep API's log levels.
 *
 * Until a sink is installed, lines go to stderr (the server's logger must not be called before the
 * provider's init). Any thread may log. A line carries no prefix, and control characters in it
 * become blanks. */
#ifndef LS_BASE_LOGGER_H
#define LS_BASE_LOGGER_H

enum ls_logger_level {
    LS_LOGGER_FATAL = 0,
    LS_LOGGER_ERROR = 1,
    LS_LOGGER_WARN = 2,
    LS_LOGGER_INFO = 3,
    LS_LOGGER_DEBUG = 4,
};

typedef void (*ls_logger_sink)(enum ls_logger_level level, const char *text);

/* NULL goes back to stderr. */
void ls_logger_set_sink(ls_logger_sink sink);

/* Lines above this level are dropped; LS_LOGGER_INFO at start. */
void ls_logger_set_level(enum ls_logger_level level);
bool ls_logger_enabled(enum ls_logger_level level);

void ls_logger_write(enum ls_logger_level level, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

#define ls_error_log(...) ls_logger_write(LS_LOGGER_ERROR, __VA_ARGS__)
#define ls_warn(...) ls_logger_write(LS_LOGGER_WARN, __VA_ARGS__)
#define ls_info(...) ls_logger_write(LS_LOGGER_INFO, __VA_ARGS__)
#define ls_debug(...)                                                                              \
    do {                                                                                           \
        if (ls_logger_enabled(LS_LOGGER_DEBUG))                                                    \
            ls_logger_write(LS_LOGGER_DEBUG, __VA_ARGS__);                                         \
    } while (0)

#endif
