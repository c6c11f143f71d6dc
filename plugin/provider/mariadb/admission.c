/* See admission.h. */
#include "plugin/provider/mariadb/admission.h"

#include "plugin/provider/mariadb/self_check.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/records/checked_build.h"
#include "plugin/records/patching.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"
#include "wsrep/os/program.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t RECORD_MAX = 4096;

static enum ls_report_patching patching = LS_PATCHING_FULL;
static unsigned asked, checked; /* the second: those whose symbols exist */
static struct ls_gaps gaps;

/* Sets the path of this build's record with that ending. False: there is none. */
static bool find_record(const char *ending, char path[PATH_MAX])
{
    const char *const parents[] = {getenv(LS_CHECKED_BUILDS_VARIABLE), LS_CHECKED_BUILDS_PARENT};
    char build[LS_BUILD_ID_SIZE];

    ls_build_id_read(build);
    for (size_t i = 0; build[0] != '\0' && i < sizeof(parents) / sizeof(parents[0]); i++) {
        if (parents[i] != NULL && parents[i][0] == '/') {
            snprintf(path, PATH_MAX, "%s/" LS_CHECKED_BUILDS_NAME "/%s%s", parents[i], build,
                     ending);
            if (ls_file_exists(path)) {
                return true;
            }
        }
    }
    return false;
}

static unsigned read_admitted(void)
{
    const char *trial = getenv(LS_CHECKED_BUILDS_TRIAL);
    struct ls_error err = {};
    char path[PATH_MAX], *text = NULL;
    size_t size;

    if (trial != NULL) {
        return strcmp(trial, LS_CHECKED_BUILDS_TRY_ALL) == 0 ? LS_PATCHES_ALL
                                                             : ls_patch_sets_complete_in(trial);
    }
    if (!find_record(LS_CHECKED_BUILDS_ADMITTED, path)) {
        return 0;
    }
    if (ls_file_read_small(path, RECORD_MAX, &text, &size, &err) != LS_OK) {
        ls_warn("Cannot read which patches are admitted for this server, so it gets none: %s. Run "
                "'lockstepctl test-server' as root again",
                err.text);
        return 0;
    }
    const unsigned admitted = ls_patch_sets_complete_in(text);
    free(text);
    return admitted;
}

static void ask(const struct ls_provider_settings *settings)
{
    ls_series_permit_nearest(false);
    ls_series_identify();
    if (settings->server_patches == LS_SERVER_PATCHES_NO) {
        patching = LS_PATCHING_DECLINED;
        asked = 0;
    } else if (settings->server_patches == LS_SERVER_PATCHES_YES || ls_series() != NULL) {
        patching = LS_PATCHING_FULL;
        asked = LS_PATCHES_ALL;
    } else {
        asked = read_admitted();
        patching = asked != 0 ? LS_PATCHING_ADMITTED : LS_PATCHING_UNTESTED;
    }
}

static void use(unsigned sets)
{
    ls_patches_choose(sets);
    ls_symbols_load(ls_patches_have(LS_FOR_SAFETY));
    ls_series_permit_nearest(ls_patches_have(LS_FOR_SAFETY));
    ls_series_identify();
}

/* A server whose wsrep_abort_thd takes the victim's lock would hang, because its caller here holds
 * that already. */
static void check_symbols(void)
{
    ls_symbols_each_missing(ls_gaps_add, &gaps);
    if (ls_series_abort_locks_victim()) {
        ls_gaps_add(&gaps, "the wsrep_abort_thd of a current release", LS_FOR_SAFETY);
    }
}

/* Only a result without gaps is kept, so that a passing cause, such as a full disk, costs the
 * patches for one start alone. */
static void check_build(bool is_forced)
{
    struct ls_gaps found = {};
    struct ls_error err = {};

    if (!ls_self_check_recall(checked, &found) && !ls_series_build_is_known()) {
        ls_info("Checking that Lockstep's patches take effect in this build of MariaDB");
        const enum ls_rc rc = ls_self_check_run(checked, &found, &err);

        if (rc != LS_OK) {
            ls_warn("Cannot check the patches: %s", err.text);
            ls_gaps_add(&found, "a self-check, which could not run", is_forced ? 0 : LS_FOR_SAFETY);
        } else if (found.sets == 0) {
            (void)ls_self_check_keep(checked, &found, NULL); /* else it is repeated */
        }
    }
    ls_gaps_add_lines(&gaps, found.lines);
}

void ls_admission_decide_patches(const struct ls_provider_settings *settings)
{
    gaps = (struct ls_gaps){};
    ask(settings);
    use(asked);
    if (!ls_server_has_tables()) {
        patching = LS_PATCHING_FULL;
        asked = 0;
    }
    if (asked != 0) {
        check_symbols();
    }
    checked = ls_patch_sets_usable(asked & ~gaps.sets);
    if (checked != 0) {
        check_build(settings->server_patches == LS_SERVER_PATCHES_YES);
    }
    use(asked & ~gaps.sets);
    if (asked != 0 && !ls_patches_have(LS_FOR_SAFETY)) {
        patching = LS_PATCHING_FAILED;
    }
}

void ls_admission_try_patches(unsigned sets)
{
    use(sets);
}

enum ls_report_patching ls_admission_patching(void)
{
    return patching;
}

unsigned ls_admission_asked(void)
{
    return asked;
}

const struct ls_gaps *ls_admission_gaps(void)
{
    return &gaps;
}

void ls_admission_confirm(const struct ls_innodb *innodb)
{
    struct ls_gaps found = {};
    struct ls_error err = {};
    char list[LS_GAPS_TEXT_SIZE];

    ls_gaps_add_of_started(&found, innodb);
    if (found.sets == 0) {
        return;
    }
    LS_EACH_PATCH_SET (set) {
        if ((found.sets & set) != 0) {
            ls_error_log("The %s patches do not fit this server, which lacks: %s",
                         ls_patch_set_name(set), ls_gaps_list(&found, set, list));
        }
    }
    ls_gaps_add_lines(&found, gaps.lines);
    if (ls_self_check_keep(checked, &found, &err) == LS_OK) {
        ls_logger_write(LS_LOGGER_FATAL,
                        "The server aborts before it accepts clients, and its data are intact. "
                        "Start it again: it then runs without those patches");
    } else {
        ls_logger_write(
            LS_LOGGER_FATAL,
            "The server aborts before it accepts clients, and its data are intact. Start it with "
            "server.patches=no, because it cannot save the result of this check: %s",
            err.text);
    }
    ls_process_abort();
}

bool ls_admission_covers_redo(void)
{
    char path[PATH_MAX];

    return getenv(LS_CHECKED_BUILDS_TRIAL) != NULL || find_record("", path);
}
