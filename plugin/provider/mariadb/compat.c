/* See compat.h. */
#include "plugin/provider/mariadb/compat.h"

#include "plugin/provider/mariadb/admission.h"
#include "plugin/provider/mariadb/hooks/redo_write.h"
#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"

#include "wsrep/base/logger.h"

#include <stdio.h>
#include <string.h>

/* Without the safety patches, the gaps of the other sets do not matter. */
static void list_missing(char out[LS_COMPAT_TEXT_SIZE])
{
    const struct ls_gaps *gaps = ls_admission_gaps();
    const unsigned lost = (gaps->sets & LS_FOR_SAFETY) != 0 ? LS_FOR_SAFETY : gaps->sets;
    char list[LS_GAPS_TEXT_SIZE];

    LS_EACH_PATCH_SET (set) {
        const size_t used = strlen(out);

        if ((lost & ls_admission_asked() & set) != 0) {
            snprintf(out + used, LS_COMPAT_TEXT_SIZE - used, "%s%s: %s%s (missing: %s)",
                     used > 0 ? "; " : "", ls_patch_set_name(set),
                     set == LS_FOR_SAFETY ? "this node runs without patches" : "this node lacks ",
                     set == LS_FOR_SAFETY ? "" : ls_patch_set_guarantees(set),
                     ls_gaps_list(gaps, set, list));
        }
    }
}

static void list_omitted(char out[LS_COMPAT_OMITTED_SIZE])
{
    LS_EACH_PATCH_SET (set) {
        const size_t used = strlen(out);

        if ((ls_admission_asked() & set) == 0) {
            snprintf(out + used, LS_COMPAT_OMITTED_SIZE - used, "%s%s%s", used > 0 ? "," : "",
                     ls_patch_set_guarantees(set),
                     set == LS_FOR_SAFETY ? "," LS_GUARANTEE_REDO : "");
        }
    }
}

void ls_compat_check(struct ls_compat *c)
{
    memset(c, 0, sizeof(*c));
    c->patches = ls_admission_patching();
    if (ls_server_has_tables()) {
        c->release = ls_series_release();
        c->untested = !ls_series_build_is_tested();
        c->oldest = ls_series() != NULL ? ls_series()->oldest_tested : 0;
        ls_build_id_read(c->build);
        list_omitted(c->omitted);
        list_missing(c->missing);
    }
}

void ls_compat_choose_redo_hook(struct ls_compat *c, bool wanted)
{
    if (!wanted) {
        c->no_redo_hook = ", which redo.hook=no turns off";
    } else if (c->untested && !ls_admission_covers_redo()) {
        c->no_redo_hook =
            ", until 'lockstepctl test-server' has checked this build and the node has restarted";
    } else {
        ls_redo_write_permit();
    }
}

void ls_compat_note_redo_hook(struct ls_compat *c)
{
    if (!ls_patches_have(LS_FOR_SAFETY) || ls_redo_write_is_hooked()) {
        return;
    }
    snprintf(c->notes, sizeof(c->notes),
             LS_GUARANTEE_REDO ": a crash may, rarely, double or lose rows on this node, as on a "
                               "plain server (missing: hook redo-write%s)",
             c->no_redo_hook != NULL ? c->no_redo_hook : "");
    atomic_store(&c->has_notes, true);
    ls_info("The node runs without a workaround for a fault of MariaDB (lockstep_server_notes): %s",
            c->notes);
}

const char *ls_compat_notes(const struct ls_compat *c)
{
    return atomic_load(&c->has_notes) ? c->notes : "";
}

void ls_compat_warn(const struct ls_compat *c)
{
    unsigned major = c->release / 10000, minor = c->release / 100 % 100;

    if (c->patches == LS_PATCHING_DECLINED) {
        ls_info("This node does not patch its server (server.patches=no)");
    } else if (c->patches == LS_PATCHING_UNTESTED) {
        ls_info(
            "This node does not patch its server, because Lockstep does not know series %u.%u. "
            "Run 'lockstepctl test-server' as root to check it, and to admit the patches that work",
            major, minor);
    } else if (c->patches == LS_PATCHING_ADMITTED) {
        ls_info("This node patches its server of series %u.%u as 'lockstepctl test-server' has "
                "admitted%s%s",
                major, minor, c->omitted[0] != '\0' ? ", and not for: " : "", c->omitted);
    } else if (c->untested && c->oldest == 0) {
        ls_warn("Lockstep was never tested with server series %u.%u, and relies on the server's "
                "internals. Use MariaDB " LS_SERIES_NAMES
                ", or run 'lockstepctl test-server' before "
                "production use",
                major, minor);
    } else if (c->release < c->oldest) {
        ls_warn("Lockstep was never tested with a server as old as %u.%u.%u, and relies on the "
                "server's internals. Update to MariaDB %u.%u.%u or later, or run 'lockstepctl "
                "test-server' before production use",
                major, minor, c->release % 100, major, minor, c->oldest % 100);
    } else if (c->untested) { /* no warning, because MariaDB's suites fail on one */
        ls_info("This build of MariaDB %u.%u.%u is unknown to Lockstep, which relies on the "
                "server's internals. Run 'lockstepctl test-server' once before production use",
                major, minor, c->release % 100);
    }
    if (c->missing[0] != '\0') {
        ls_warn("This server lacks internals that Lockstep's patches need. Use a current, stock "
                "MariaDB " LS_SERIES_NAMES ". The node does without these sets of patches "
                "(lockstep_server_missing): %s",
                c->missing);
    }
}
