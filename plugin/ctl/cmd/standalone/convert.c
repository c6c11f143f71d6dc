/* See convert.h. */
#include "plugin/ctl/cmd/standalone/convert.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/option_place.h"
#include "plugin/ctl/host/provider_edits.h"
#include "plugin/ctl/host/supervisor.h"
#include "plugin/ctl/os/admin.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define RECORD "lockstep-standalone.dat"
#define FILE_MAX_BYTES (1 << 20)
#define OWN_ENDING "lockstep-node.cnf"
#define FORMER_ENDING "former-node.cnf" /* sorts just before the file of a later init or join */
#define DISABLE_UNITS                                                                              \
    "systemctl list-unit-files --no-legend 'lockstep-*' | while read -r unit state rest; do "      \
    "if [ \"$state\" = enabled ]; then systemctl --quiet disable \"$unit\" || exit 1; fi; done "   \
    "&& "                                                                                          \
    "systemctl stop 'lockstep-*'"

static char *state_file(const char *datadir, const char *name)
{
    LS_AUTO char *dir = ls_ctl_state_dir(datadir);

    return ls_ctl_format("%s/%s", dir, name);
}

/* In the data directory itself: the option that names another place for grastate.dat goes away. So
 * the record has that file's path after the seqno. */
static char *record_file(const char *datadir)
{
    return ls_ctl_format("%s/" RECORD, datadir);
}

enum ls_rc ls_convert_begin(const char *datadir, int64_t seqno, struct ls_error *err)
{
    LS_AUTO char *path = record_file(datadir), *grastate = state_file(datadir, "grastate.dat");
    LS_AUTO char *text = ls_ctl_format("%" PRId64 " %s", seqno, grastate);

    return ls_file_replace(path, text, strlen(text), err);
}

/* The path of grastate.dat, for free(); NULL without a valid record. */
static char *read_record(const char *datadir, int64_t *seqno)
{
    LS_AUTO char *path = record_file(datadir), *text = NULL;
    char *end = NULL, *grastate = NULL;
    size_t size;

    if (ls_file_read_small(path, FILE_MAX_BYTES, &text, &size, NULL) == LS_OK) {
        *seqno = strtoll(text, &end, 10);
        const char *name = strrchr(end, '/');
        if (end != text && *end == ' ' && name != NULL && strcmp(name, "/grastate.dat") == 0) {
            grastate = ls_ctl_format("%s", end + 1);
        }
    }
    return grastate;
}

/* A node that has run since has a later seqno, or -1. */
bool ls_convert_has_begun(const char *datadir, bool configured_as_node, int64_t *seqno)
{
    LS_AUTO char *grastate = read_record(datadir, seqno), *text = NULL;
    size_t size;
    enum ls_rc rc = grastate != NULL
                        ? ls_file_read_small(grastate, FILE_MAX_BYTES, &text, &size, NULL)
                        : LS_E_INVAL;
    const char *line = rc == LS_OK ? strstr(text, "\nseqno:") : NULL;

    return rc == LS_E_NOTFOUND
               ? !configured_as_node
               : line != NULL && strtoll(line + strlen("\nseqno:"), NULL, 10) == *seqno;
}

void ls_convert_show_edits(void)
{
    LS_AUTO_BY(ls_option_edits_free) struct ls_option_edits edits = {.command = "standalone"};

    ls_provider_edits_find_replication(&edits);
    ls_provider_edits_find_durable(&edits);
    for (size_t i = 0, first; i < edits.count; i++) {
        for (first = 0; strcmp(edits.items[first].path, edits.items[i].path) != 0; first++) {
        }
        if (first == i) {
            ls_ctl_say(LS_CTL_PLAIN, "     %s", edits.items[i].path);
        }
    }
}

static enum ls_rc edit(void (*find)(struct ls_option_edits *), struct ls_error *err)
{
    LS_AUTO_BY(ls_option_edits_free) struct ls_option_edits edits = {.command = "standalone"};

    find(&edits);
    return ls_option_edits_apply(&edits, err);
}

/* Replaces the comments at the top of the file. ctx points to the heading, until that is written.
 */
static char *replace_heading(const struct ls_option_line *l, void *ctx)
{
    const char **pending = ctx, *heading = *pending;

    if (heading == NULL) {
        return NULL;
    }
    if (l->text[0] == '#' || l->text[0] == '\0') {
        return ls_ctl_format("%s", "");
    }
    *pending = NULL;
    return ls_ctl_format("%s\n%s%s", heading, l->text, l->ending);
}

/* To init and join, their file means that this is a node. Its other settings, such as bind_address
 * and server_id, stay in force. */
static enum ls_rc rename_own_file(const char *path, struct ls_error *err)
{
    LS_AUTO char *former =
        ls_ctl_format("%.*s" FORMER_ENDING, (int)(strlen(path) - strlen(OWN_ENDING)), path);
    LS_AUTO char *earlier = NULL;
    size_t size;
    enum ls_rc rc = ls_file_exists(former)
                        ? ls_file_read_small(former, FILE_MAX_BYTES, &earlier, &size, err)
                        : LS_OK;
    const char *heading = earlier != NULL ? earlier
                                          : "# The settings that this stand-alone server has kept "
                                            "from its time as a Lockstep node.";

    rc = rc != LS_OK ? rc : ls_option_file_rewrite(path, replace_heading, &heading, err);
    return rc != LS_OK ? rc : ls_file_rename(path, former, err);
}

static void note_own_file(const struct ls_ctl_setting *s, void *is_read)
{
    *(bool *)is_read |= ls_file_is_same(s->path, ls_setup_settings_path());
}

/* With a position, the server could later rejoin by IST, with writes that no other node has. */
static enum ls_rc remove_position(const char *datadir, struct ls_error *err)
{
    int64_t seqno;
    LS_AUTO char *path = read_record(datadir, &seqno);
    enum ls_rc rc = path != NULL ? ls_service_act_as_owner(datadir, err)
                                 : ls_error_set(err, LS_E_IO, "Cannot read " RECORD);

    rc = rc != LS_OK ? rc : ls_file_unlink(path, err);
    if (rc == LS_OK && path != NULL) {
        *strrchr(path, '/') = '\0';
        rc = ls_file_sync_dir(path, err);
    }
    ls_service_act_as_self();
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

enum ls_rc ls_convert_files(const char *datadir, struct ls_error *err)
{
    bool own_is_read = false;
    /* Durability first, since several files are not changed at once. */
    enum ls_rc rc = edit(ls_provider_edits_find_durable, err);

    rc = rc != LS_OK ? rc : edit(ls_provider_edits_find_replication, err);
    rc = rc != LS_OK ? rc : remove_position(datadir, err);
    rc = rc != LS_OK ? rc : ls_ctl_option_files_read(note_own_file, &own_is_read, err);
    return rc == LS_OK && own_is_read ? rename_own_file(ls_setup_settings_path(), err) : rc;
}

void ls_convert_units(void)
{
    struct ls_error err;

    if (ls_setup_options.start_command != NULL || ls_supervisor() == NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "Stop what runs 'lockstepctl scrub', 'archive' or 'backup', and "
                                 "lockstep-health, on this machine.");
    } else if (ls_service_run_shell(DISABLE_UNITS, &err) != LS_OK) {
        ls_ctl_warn("Cannot disable Lockstep's units: %s. See \"systemctl list-unit-files "
                    "'lockstep-*'\"",
                    err.text);
    }
}
