/* Preloaded into lockstepctl: kills it at the first step that matches the regular expression in
 * KILL_AT. The steps are "rename PATH" and "query SQL", just before they happen, and "spawn WORDS"
 * and "signal", just after. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <regex.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int mysql_real_query(void *mysql, const char *sql, unsigned long size);

static pid_t self;

__attribute__((constructor)) static void spare_children(void)
{
    self = getpid();
    unsetenv("LD_PRELOAD");
}

static void step(const char *kind, const char *detail, size_t size)
{
    const char *pattern = getenv("KILL_AT");
    char text[512];
    regex_t regex;

    snprintf(text, sizeof(text), "%s %.*s", kind, (int)size, detail);
    if (pattern != NULL && regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB) == 0) {
        if (regexec(&regex, text, 0, NULL, 0) == 0) {
            sigqueue(self, SIGKILL, (union sigval){});
        }
        regfree(&regex);
    }
}

#define REAL(name) ((typeof(&(name)))dlsym(RTLD_NEXT, #name))

int rename(const char *from, const char *to)
{
    step("rename", to, strlen(to));
    return REAL(rename)(from, to);
}

int mysql_real_query(void *mysql, const char *sql, unsigned long size)
{
    step("query", sql, size);
    return REAL(mysql_real_query)(mysql, sql, size);
}

int kill(pid_t pid, int signal)
{
    int result = REAL(kill)(pid, signal);

    step("signal", "", 0);
    return result;
}

/* Called in the child, which goes on. */
int execvpe(const char *path, char *const argv[], char *const environment[])
{
    char words[256] = "";

    for (size_t i = 0; argv[i] != NULL; i++) {
        snprintf(words + strlen(words), sizeof(words) - strlen(words), "%s ", argv[i]);
    }
    step("spawn", words, strlen(words));
    return REAL(execvpe)(path, argv, environment);
}
