/* Who started this process, and this program started by itself. */
#include "wsrep/os/process.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#define WORD "told"
#define ENDS_WITH 7

/* A child of this name, a child of that, and so on; the last one answers for what began so. */
static bool asked_below(const char *name, int generations, const char *asked)
{
    int status = 0;
    pid_t child = fork();

    assert_true(child >= 0);
    if (child == 0) {
        if (generations == 0) {
            _exit(ls_process_started_by(asked));
        }
        prctl(PR_SET_NAME, name);
        _exit(asked_below("between", generations - 1, asked));
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFEXITED(status));
    return WEXITSTATUS(status) != 0;
}

static void test_started_by(void **state)
{
    (void)state;
    assert_true(asked_below("watcher-execd", 1, "watcher"));
    assert_true(asked_below("watcher-execd", 1, "watcher-execd"));
    assert_true(asked_below("watcher-execd", 3, "watcher"));
    assert_false(asked_below("my watcher", 1, "watcher"));
    assert_false(asked_below("watch", 1, "watcher"));
    assert_false(ls_process_started_by("watcher"));
}

/* The name is the process's own to choose. */
static void test_odd_names(void **state)
{
    (void)state;
    assert_true(asked_below("watcher) S 0 (", 2, "watcher"));
    assert_true(asked_below(") R 1", 1, ") R"));
    assert_true(asked_below("((", 1, "(("));
    assert_false(asked_below("", 2, "watcher"));
    assert_false(asked_below(") S 1 ) S 1 (", 2, "watcher"));
}

static bool has_word(const char *output)
{
    char word[sizeof(WORD)] = "";
    FILE *f = fopen(output, "r");
    bool found = f != NULL && fgets(word, sizeof(word), f) != NULL && strcmp(word, WORD) == 0;

    if (f != NULL) {
        fclose(f);
    }
    return found;
}

/* What has told all and does not end is killed; what ends says how. */
static void test_run_self(void **state)
{
    const char *const stays[] = {"self", "stays", NULL}, *const ends[] = {"self", "ends", NULL};
    char output[] = "/tmp/ls_test_process.XXXXXX";
    int fd = mkstemp(output);

    (void)state;
    assert_true(fd >= 0);
    close(fd);
    if (getenv("LS_TEST_EMULATED") != NULL) { /* the kernel cannot execute this program itself */
        unlink(output);
        skip();
    }
    assert_int_equal(ls_process_run_self(stays, output, has_word, 50), LS_PROCESS_KILLED);
    assert_true(has_word(output));
    assert_int_equal(ls_process_run_self(ends, output, has_word, 600000), ENDS_WITH);
    unlink(output);
}

/* This program, started by itself. */
static int be_started(const char *how)
{
    (void)!write(STDOUT_FILENO, WORD, strlen(WORD));
    while (strcmp(how, "stays") == 0) {
        pause();
    }
    return ENDS_WITH;
}

int main(int argc, char **argv)
{
    if (argc > 1) {
        return be_started(argv[1]);
    }
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_started_by),
        cmocka_unit_test(test_odd_names),
        cmocka_unit_test(test_run_self),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
