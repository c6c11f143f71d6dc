/* Uses posix_spawn(), because fork() would copy the page tables of a large server. */
#include "wsrep/os/capture.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

static int start(const char *const argv[], int output, pid_t *child)
{
    posix_spawn_file_actions_t actions;
    int error = posix_spawn_file_actions_init(&actions);

    if (error != 0) {
        return error;
    }
    error = posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    if (error == 0) {
        error =
            posix_spawnp(child, argv[0], &actions, NULL, (char *const *)(uintptr_t)argv, environ);
    }
    posix_spawn_file_actions_destroy(&actions);
    return error;
}

/* NULL: no memory. */
static char *read_all(int fd)
{
    char block[4096], *text = NULL;
    size_t size;
    FILE *f = open_memstream(&text, &size);
    ssize_t n;

    while (f != NULL && ((n = read(fd, block, sizeof(block))) > 0 || (n < 0 && errno == EINTR))) {
        fwrite(block, 1, n > 0 ? (size_t)n : 0, f);
    }
    if (f != NULL) {
        fclose(f);
    }
    return text;
}

enum ls_rc ls_capture(const char *const argv[], char **out, struct ls_error *err)
{
    int ends[2], status = -1;
    pid_t child = -1;

    *out = NULL;
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return ls_error_errno(err, errno, "cannot run %s", argv[0]);
    }
    int error = start(argv, ends[1], &child);
    close(ends[1]);
    char *text = error == 0 ? read_all(ends[0]) : NULL;
    close(ends[0]);
    if (error != 0) {
        return ls_error_errno(err, error, "cannot run %s", argv[0]);
    }
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    if (status != 0 || text == NULL) {
        free(text);
        return ls_error_set(err, LS_E_IO, "%s has failed", argv[0]);
    }
    *out = text;
    return LS_OK;
}
