/* Raises the storage engine's position to what a bootstrap would apply from the write-set log.
 *
 * A manager compares one number, where an election compares terms first. The two agree unless a
 * log ends with entries that a later term has replaced; recovery_marks.h says how those are left
 * out. */
#include "gcomm/log/identity.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/node_files.h"
#include "sst/state/grastate.h"
#include "sst/state/recovery_marks.h"

#include <inttypes.h>
#include <string.h>

static struct ls_ctl_list server_options;

static const struct ls_ctl_option options[] = {{"server-option", "NAME=VALUE",
                                                "An option from the server's command line, such as "
                                                "`datadir`, which overrides the option files.",
                                                .list = &server_options},
                                               {0}};

static void warn_of(const json_t *lines)
{
    LS_EACH_JSON (line, lines) {
        ls_ctl_warn("%s", json_string_value(line));
    }
}

/* The log counts only if a bootstrap can continue the database from it. */
static bool log_counts(const json_t *files, const struct ls_gtid *stored)
{
    const json_t *log = json_object_get(files, "log");

    return ls_ctl_json_true(files, "usable") && ls_ctl_json_true(files, "by_log") &&
           strcmp(ls_ctl_json_get(log, "uuid"), LS_UUID_STR(&stored->uuid)) == 0 &&
           stored->seqno >= ls_ctl_json_number(log, "base_seqno", 0) && stored->seqno >= 0;
}

/* Raises position, which is the storage engine's, to what the log reaches, and records that. */
static enum ls_rc raise_position(const json_t *log, const char *dir, struct ls_gtid *position,
                                 struct ls_error *err)
{
    int64_t seqno = ls_ctl_json_number(log, "seqno", LS_SEQNO_UNDEFINED);
    struct ls_gtid committed;
    enum ls_rc rc = ls_recovery_mark_read(dir, LS_MARK_NO_QUORUM, &committed, err);

    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        return rc;
    }
    /* A database that is past the mark has had quorum since, under a release that left it there. */
    if (rc == LS_OK && ls_uuid_equal(&committed.uuid, &position->uuid) &&
        committed.seqno >= position->seqno && committed.seqno < seqno) {
        ls_ctl_warn("the log's seqnos %" PRId64 " to %" PRId64
                    " do not count: this node lost quorum "
                    "before it knew them to be committed",
                    committed.seqno + 1, seqno);
        seqno = committed.seqno;
    }
    if (seqno <= position->seqno) {
        return LS_OK;
    }
    position->seqno = seqno;
    return ls_recovery_mark_set(dir, LS_MARK_REPORTED, position, err);
}

/* A member that crashed has left a log. If none is found, it may be in a place that this program
 * was not told of, or on a disk that is not mounted. */
static enum ls_rc check_log_found(const json_t *files, const struct ls_gtid *stored,
                                  const char *datadir, struct ls_error *err)
{
    const json_t *saved = json_object_get(files, "grastate");
    LS_AUTO char *dir = ls_ctl_log_dir(datadir);
    enum ls_rc rc = LS_OK;

    if (json_is_object(saved) && ls_ctl_json_number(saved, "seqno", -1) < 0 && stored->seqno >= 0 &&
        !json_is_object(json_object_get(files, "log")) && !ls_identity_is_in(dir) &&
        !ls_grastate_sst_interrupted(datadir)) {
        rc = ls_error_set(err, LS_E_NOTFOUND,
                          "this node did not stop cleanly, and %.150s has no write-set log. Put "
                          "the server's gcache.dir into its option files. If the log is lost, "
                          "write seqno %" PRId64 " into grastate.dat",
                          dir, stored->seqno);
    }
    return rc;
}

static enum ls_ctl_exit report(const struct ls_gtid *stored, const char *datadir)
{
    struct ls_error err = {};
    json_auto_t *files = ls_ctl_position_read(datadir, &err);

    if (files == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "cannot read the position: %s", err.text);
    }
    LS_AUTO char *dir = ls_ctl_state_dir(datadir);
    struct ls_gtid position = *stored;
    enum ls_rc rc = log_counts(files, stored)
                        ? raise_position(json_object_get(files, "log"), dir, &position, &err)
                        : check_log_found(files, stored, datadir, &err);

    warn_of(json_object_get(files, "problems"));
    warn_of(json_object_get(files, "notes"));
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "cannot report a position: %s", err.text);
    }
    ls_ctl_say(LS_CTL_PLAIN, "%s:%" PRId64, LS_UUID_STR(&position.uuid), position.seqno);
    ls_ctl_print_json(json_pack("{s:s, s:I, s:I}", "cluster_uuid", LS_UUID_STR(&position.uuid),
                                "seqno", (json_int_t)position.seqno, "storage_seqno",
                                (json_int_t)stored->seqno));
    return LS_CTL_OK;
}

/* A server whose option files name no data directory has it from its command line. */
static void apply_server_options(const struct ls_ctl_list *arguments)
{
    LS_AUTO char *configured = ls_ctl_server_setting("datadir");

    if (configured == NULL && arguments->count > 1) {
        LS_AUTO char *option = ls_ctl_format("datadir=%s", arguments->items[1]);

        ls_ctl_server_override(option);
    }
    for (size_t i = 0; i < server_options.count; i++) {
        ls_ctl_server_override(server_options.items[i]);
    }
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct ls_gtid stored;

    if (!ls_gtid_parse(arguments->items[0], &stored)) {
        return ls_ctl_fail(LS_CTL_USAGE, "'%s' is not a position of the form UUID:SEQNO",
                           arguments->items[0]);
    }
    apply_server_options(arguments);
    LS_AUTO char *datadir =
        arguments->count > 1 ? ls_ctl_format("%s", arguments->items[1]) : ls_ctl_default_datadir();
    return report(&stored, datadir);
}

const struct ls_ctl_command ls_ctl_recovery_position_command = {
    .name = "recovery-position",
    .arguments = "UUID:SEQNO [DATADIR]",
    .min_arguments = 1,
    .max_arguments = 2,
    .summary = "Print the position that a cluster manager should compare",
    .description =
        "Give the command the position that `mariadbd --wsrep-recover` has logged. It prints the "
        "position that a bootstrap would reach after applying the write-set log. "
        "`lockstep-mariadbd-safe` calls it, and so can a script of your own.\n\n"
        "If all nodes went down together, the node with the highest such position has every "
        "acknowledged commit. Otherwise a former leader may report the highest position and still "
        "lack commits. `recover` notices that case, and this command does not.\n\n"
        "The command ignores a log that does not continue from the database's position. It fails "
        "for a crashed node that has no log.\n\n"
        "If the printed position is higher than the given one, the command records that in "
        "`lockstep-reported.dat`. At its next start, the node then asks the storage engine for its "
        "position, even if the higher one is in `grastate.dat` or `--wsrep-start-position`.",
    .options = options,
    .run = run,
};
