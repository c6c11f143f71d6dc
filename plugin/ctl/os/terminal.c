/* Detects a terminal, reads a password from it, and formats times for its user. */
#include "plugin/ctl/os/terminal.h"

#include <fcntl.h>
#include <stdatomic.h>
#include <string.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

static struct termios saved;
static atomic_bool echo_off;

bool ls_terminal_is(FILE *stream)
{
    return isatty(fileno(stream)) == 1;
}

void ls_terminal_take_input(void)
{
    int fd = ls_terminal_is(stderr) ? open("/dev/tty", O_RDONLY | O_CLOEXEC) : -1;

    if (fd > STDIN_FILENO) {
        (void)dup2(fd, STDIN_FILENO);
        close(fd);
    }
}

void ls_terminal_restore(void)
{
    if (atomic_exchange(&echo_off, false)) {
        tcsetattr(STDIN_FILENO, TCSANOW, &saved);
    }
}

bool ls_terminal_read_secret(const char *prompt, char *out, size_t size)
{
    bool terminal = tcgetattr(STDIN_FILENO, &saved) == 0, read_one;

    if (terminal) {
        struct termios quiet = saved;

        quiet.c_lflag &= ~(tcflag_t)ECHO;
        atomic_store(&echo_off, true);
        tcsetattr(STDIN_FILENO, TCSANOW, &quiet);
        fputs(prompt, stderr);
    }
    read_one = fgets(out, (int)size, stdin) != NULL;
    out[read_one ? strcspn(out, "\r\n") : 0] = '\0';
    if (terminal) {
        ls_terminal_restore();
        fputc('\n', stderr);
    }
    return read_one;
}

const char *ls_terminal_time(int64_t unix_ms, char out[LS_TERMINAL_TIME_SIZE])
{
    time_t seconds = (time_t)(unix_ms / 1000);
    struct tm local;

    if (localtime_r(&seconds, &local) == NULL ||
        strftime(out, LS_TERMINAL_TIME_SIZE, "%F %T", &local) == 0) {
        out[0] = '\0';
    }
    return out;
}
