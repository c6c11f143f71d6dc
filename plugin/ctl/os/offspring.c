/* Finds the processes of a session in /proc, because no system call signals a whole session. */
#include "plugin/ctl/os/offspring.h"

#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define ROUNDS 500
#define ROUND_US 10000

/* Of /proc/PID/stat, counted from the state. */
#define FIELD_SESSION 3
#define FIELD_PAGES 21

/* -1: the process has exited. */
static long long read_field(long pid, int field)
{
    char path[64], text[1024];
    size_t size = 0;
    int fd;

    snprintf(path, sizeof(path), "/proc/%ld/stat", pid);
    if (ls_file_open(path, LS_FILE_READ, &fd, NULL) == LS_OK) {
        size =
            ls_file_read_at(fd, text, sizeof(text) - 1, 0, &size, path, NULL) == LS_OK ? size : 0;
        ls_file_close(fd);
    }
    text[size] = '\0';
    const char *at = strrchr(text, ')'); /* ends the name, which may contain anything */
    if (at == NULL || strncmp(at, ") Z", 3) == 0) {
        return -1;
    }
    for (int i = 0; at != NULL && i <= field; i++) {
        at = strchr(at + 1, ' ');
    }
    return at != NULL ? strtoll(at, NULL, 10) : -1;
}

static bool kill_once(int session)
{
    struct ls_file_list all = {};
    bool found = false;

    (void)ls_file_list_dir("/proc", "", "", &all, NULL);
    for (size_t i = 0; i < all.count; i++) {
        long pid = strtol(all.names[i], NULL, 10);

        if (pid > 0 && read_field(pid, FIELD_SESSION) == session) {
            kill((pid_t)pid, SIGKILL);
            found = true;
        }
    }
    ls_file_list_free(&all);
    return found;
}

void ls_offspring_kill(int pid)
{
    for (int round = 0; round < ROUNDS && kill_once(pid); round++) {
        ls_thread_sleep(ROUND_US);
    }
}

uint64_t ls_offspring_memory(int pid)
{
    long long pages = read_field(pid, FIELD_PAGES);

    return pages > 0 ? (uint64_t)pages * (uint64_t)sysconf(_SC_PAGESIZE) : 0;
}
