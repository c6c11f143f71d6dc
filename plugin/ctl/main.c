/* lockstepctl: parses the command line and runs one command of the table. */
#include "gcomm/core/config.h"
#include "lockstep_version.h"
#include "plugin/ctl/cli/arguments.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/manual.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/login.h"

#include <locale.h>
#include <string.h>

static enum ls_ctl_exit run(int argc, char **argv)
{
    static struct ls_ctl_invocation in;
    struct ls_error err;
    enum ls_ctl_exit code;

    /* For the build only, and so not in the help. */
    if (argc == 3 && strcmp(argv[1], "--generate") == 0 && ls_ctl_print_generated(argv[2])) {
        return LS_CTL_OK;
    }
    code = ls_ctl_parse(argc, argv, &in);
    if (code != LS_CTL_OK) {
        return code;
    }
    if (in.help) {
        ls_ctl_print_help(in.command, in.family);
        return LS_CTL_OK;
    }
    if (in.version) {
        /* The Helm chart's controller reads the formats. */
        printf("lockstepctl " LS_VERSION_LONG ", cluster formats %d to %d\n",
               LS_RECORD_FORMAT_LOWEST, LS_RECORD_FORMAT);
        return LS_CTL_OK;
    }
    if (ls_ctl_interrupt_start(&err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    if ((in.command->flags & LS_CTL_CONNECTS) != 0) {
        ls_ctl_login.ask_password &= (in.command->flags & LS_CTL_UNATTENDED) == 0;
        code = ls_ctl_login_prepare();
    }
    ls_ctl_common.only_reads = code == LS_CTL_OK && (in.command->flags & LS_CTL_CHANGES) == 0;
    code = code != LS_CTL_OK ? code : in.command->run(&in.arguments);
    return code != LS_CTL_OK && ls_ctl_interrupted() ? LS_CTL_STOPPED : code;
}

int main(int argc, char **argv)
{
    setlocale(LC_CTYPE, "C.UTF-8"); /* for the widths of characters; names are UTF-8 everywhere */
    /* Without exit handlers: OpenSSL's would free what an abandoned login still uses. */
    _Exit((int)ls_ctl_output_finish(run(argc, argv)));
}
