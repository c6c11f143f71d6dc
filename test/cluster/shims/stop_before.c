/* Loaded before lockstepctl: stops the process before it sends the STOP_COUNT-th statement that
 * matches the extended regular expression STOP_BEFORE. SIGCONT lets it go on. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <regex.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>

int mysql_real_query(void *mysql, const char *text, unsigned long size);

int mysql_real_query(void *mysql, const char *text, unsigned long size)
{
    static atomic_long matches;
    int (*real)(void *, const char *, unsigned long);
    const char *pattern = getenv("STOP_BEFORE"), *count = getenv("STOP_COUNT");
    regex_t compiled;

    *(void **)&real = dlsym(RTLD_NEXT, "mysql_real_query");
    if (pattern != NULL && count != NULL &&
        regcomp(&compiled, pattern, REG_EXTENDED | REG_NOSUB) == 0) {
        if (regexec(&compiled, text, 0, NULL, 0) == 0 && ++matches == strtol(count, NULL, 10)) {
            raise(SIGSTOP);
        }
        regfree(&compiled);
    }
    return real(mysql, text, size);
}
