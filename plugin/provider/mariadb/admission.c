/* See admission.h. */
#include "plugin/provider/mariadb/admission.h"

#include "plugin/provider/mariadb/guarantees.h"
#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/records/checked_build.h"
#include "plugin/records/patching.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/build_id.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RECORD_MAX 4096

static enum ls_report_patching patching = LS_PATCHING_FULL;
static bool is_trial;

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

static ls_guarantee_set read_admitted(void)
{
    const char *trial = getenv(LS_CHECKED_BUILDS_TRIAL);
    struct ls_error err = {};
    char path[PATH_MAX], *text = NULL;
    size_t size;

    if (trial != NULL) {
        return strcmp(trial, LS_CHECKED_BUILDS_TRY_ALL) == 0 ? LS_PATCHES_ALL
                                                             : ls_guarantees_complete_in(trial);
    }
    if (!find_record(LS_CHECKED_BUILDS_ADMITTED, path)) {
        return LS_PATCHES_NONE;
    }
    if (ls_file_read_small(path, RECORD_MAX, &text, &size, &err) != LS_OK) {
        ls_warn("Cannot read which patches are admitted for this server, so it gets none: %s. Run "
                "'lockstepctl test-server' as root again",
                err.text);
        return LS_PATCHES_NONE;
    }
    const ls_guarantee_set admitted = ls_guarantees_complete_in(text);
    free(text);
    return admitted;
}

/* What belongs to no guarantee has no check, so it takes a server that has passed all on safety. */
static bool is_safe_throughout(ls_guarantee_set admitted)
{
    for (const struct ls_guarantee_row *g = ls_guarantees; g->name != NULL; g++) {
        if ((admitted & g->bit) == 0 && g->bit != LS_FOR_REDO &&
            ls_patching_loss(g->name) == LS_LOSS_SAFETY) {
            return false;
        }
    }
    return true;
}

void ls_admission_decide_patches(const struct ls_provider_settings *settings)
{
    ls_guarantee_set admitted = LS_PATCHES_ALL;

    ls_series_permit_nearest(false);
    ls_series_identify();
    if (settings->server_patches == LS_SERVER_PATCHES_NO) {
        patching = LS_PATCHING_DECLINED;
        admitted = LS_PATCHES_NONE;
    } else if (settings->server_patches == LS_SERVER_PATCHES_YES || ls_series() != NULL) {
        patching = LS_PATCHING_FULL;
    } else {
        is_trial = getenv(LS_CHECKED_BUILDS_TRIAL) != NULL;
        admitted = read_admitted();
        admitted |= is_safe_throughout(admitted) ? LS_PATCHES_GENERAL : 0;
        patching = admitted != LS_PATCHES_NONE ? LS_PATCHING_ADMITTED : LS_PATCHING_UNTESTED;
    }
    ls_series_permit_nearest(patching == LS_PATCHING_ADMITTED);
    ls_patches_admit(admitted);
}

enum ls_report_patching ls_admission_patching(void)
{
    return patching;
}

bool ls_admission_omits(ls_guarantee_set guarantee)
{
    return !is_trial && !ls_patches_permit(guarantee);
}

bool ls_admission_covers_redo(void)
{
    char path[PATH_MAX];

    return getenv(LS_CHECKED_BUILDS_TRIAL) != NULL || find_record("", path);
}
