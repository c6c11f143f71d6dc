/* What a started program inherits, and how a start fails. */
#include "wsrep/os/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

/* What the script prints. */
static const char *run(const char *script, struct ls_spawn_plan plan)
{
    static char text[256];
    const char *argv[] = {"sh", "-c", script, NULL};
    int ends[2], pid;

    assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
    plan.argv = argv;
    plan.input = LS_SPAWN_NOTHING;
    plan.output = plan.errors = ends[1];
    assert_int_equal(ls_spawn(&plan, &pid), 0);
    close(ends[1]);
    (void)ls_spawn_wait(pid);
    ssize_t size = read(ends[0], text, sizeof(text) - 1);
    close(ends[0]);
    text[size > 0 ? size : 0] = '\0';
    return text;
}

static void a_setting_adds_replaces_or_removes(void **state)
{
    const char *script = "echo ${LS_A-none} $LS_AB";

    setenv("LS_A", "old", 1);
    setenv("LS_AB", "other", 1);
    assert_string_equal(run(script, (struct ls_spawn_plan){}), "old other\n");
    assert_string_equal(run(script, (struct ls_spawn_plan){.setting = "LS_A=new"}), "new other\n");
    assert_string_equal(run(script, (struct ls_spawn_plan){.setting = "LS_A"}), "none other\n");
}

static void our_signal_choices_stay_ours(void **state)
{
    const char *hangup = "kill -HUP $$; echo alive";
    sigset_t blocked, after;

    sigemptyset(&blocked);
    sigaddset(&blocked, SIGTERM);
    sigprocmask(SIG_BLOCK, &blocked, NULL);
    signal(SIGPIPE, SIG_IGN);
    signal(SIGHUP, SIG_IGN);
    assert_string_equal(run("kill -TERM $$; echo alive", (struct ls_spawn_plan){}), "");
    assert_string_equal(run("kill -PIPE $$; echo alive", (struct ls_spawn_plan){}), "");
    assert_string_equal(run(hangup, (struct ls_spawn_plan){}), "alive\n"); /* as under nohup */
    assert_string_equal(run(hangup, (struct ls_spawn_plan){.detached = true}), "");
    sigprocmask(SIG_UNBLOCK, &blocked, &after);
    assert_true(sigismember(&after, SIGTERM));
    assert_false(sigismember(&after, SIGINT));
}

static void a_detached_program_has_no_other_descriptor(void **state)
{
    const char *script = "pwd; [ -e /proc/$$/fd/42 ] && echo open";

    assert_int_equal(dup2(STDERR_FILENO, 42), 42);
    assert_string_equal(run(script, (struct ls_spawn_plan){.dir = "/"}), "/\nopen\n");
    assert_string_equal(run(script, (struct ls_spawn_plan){.dir = "/", .detached = true}), "/\n");
    close(42);
}

static void only_the_program_changes_its_user(void **state)
{
    if (geteuid() != 0) {
        skip();
    }
    struct ls_spawn_plan plan = {.user = &(struct ls_spawn_user){65534, 65533}};
    assert_string_equal(run("id -u; id -G", plan), "65534\n65533\n");
    assert_int_equal(geteuid(), 0);
}

static void a_failed_start_names_its_cause(void **state)
{
    struct ls_spawn_plan plan = {
        .argv = (const char *[]){"lockstep-no-such-program", NULL}, .output = 1, .errors = 2};
    int pid;

    assert_int_equal(ls_spawn(&plan, &pid), ENOENT);
    plan.program = "/dev/null";
    assert_int_equal(ls_spawn(&plan, &pid), EACCES);
    plan.program = "true";
    plan.dir = "/dev/null";
    assert_int_equal(ls_spawn(&plan, &pid), ENOTDIR);
    assert_int_equal(pid, -1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_setting_adds_replaces_or_removes),
        cmocka_unit_test(our_signal_choices_stay_ours),
        cmocka_unit_test(a_detached_program_has_no_other_descriptor),
        cmocka_unit_test(only_the_program_changes_its_user),
        cmocka_unit_test(a_failed_start_names_its_cause),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
