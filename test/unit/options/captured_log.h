/* Collects the warnings and errors that a test causes, so that it can check what a user is told. */
#ifndef LS_TEST_CAPTURED_LOG_H
#define LS_TEST_CAPTURED_LOG_H

#include "wsrep/base/logger.h"

#include <stdio.h>
#include <string.h>

static char warnings[4096];

static inline void keep_warning(enum ls_logger_level level, const char *text)
{
    size_t used = strlen(warnings);

    if (level <= LS_LOGGER_WARN) {
        (void)snprintf(warnings + used, sizeof(warnings) - used, "%s\n", text);
    }
}

static inline void capture_warnings(void)
{
    warnings[0] = '\0';
    ls_logger_set_sink(keep_warning);
}

#endif
