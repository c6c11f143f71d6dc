/* Builds and orders a list of problems. */
#include "plugin/problems/list.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static_assert(LS_PROBLEM_CODES <= 128, "ls_problems.found");

static const char *const level_names[] = {"error", "warning", "note"};

static const char *const code_names[LS_PROBLEM_CODES] = {
    [LS_PROBLEM_NO_ANSWER] = "no-answer",
    [LS_PROBLEM_NO_PROVIDER] = "no-provider",
    [LS_PROBLEM_INCONSISTENT] = "inconsistent",
    [LS_PROBLEM_STARTING] = "starting",
    [LS_PROBLEM_DISCONNECTED] = "disconnected",
    [LS_PROBLEM_FENCED] = "fenced",
    [LS_PROBLEM_NO_QUORUM] = "no-quorum",
    [LS_PROBLEM_SLOW] = "slow",
    [LS_PROBLEM_DONOR] = "donor",
    [LS_PROBLEM_NOT_SYNCED] = "not-synced",
    [LS_PROBLEM_NOT_READY] = "not-ready",
    [LS_PROBLEM_TRANSFER] = "transfer",
    [LS_PROBLEM_STUCK] = "stuck",
    [LS_PROBLEM_STALLED] = "stalled",
    [LS_PROBLEM_COMMITS_WAIT] = "commits-wait",
    [LS_PROBLEM_BEHIND] = "behind",
    [LS_PROBLEM_REPLICA_LAG] = "replica-lag",
    [LS_PROBLEM_FLOW_CONTROL] = "flow-control",
    [LS_PROBLEM_FLOW_CONTROL_RECENT] = "flow-control-recent",
    [LS_PROBLEM_SPLIT_BRAIN] = "split-brain",
    [LS_PROBLEM_SPLIT_WRITES] = "split-writes",
    [LS_PROBLEM_LOG_DISK_FULL] = "log-disk-full",
    [LS_PROBLEM_DISK_LOW] = "disk-low",
    [LS_PROBLEM_DISK_FULL] = "disk-full",
    [LS_PROBLEM_REJECTS_QUERIES] = "rejects-queries",
    [LS_PROBLEM_READ_ONLY] = "read-only",
    [LS_PROBLEM_CERTIFICATE] = "certificate",
    [LS_PROBLEM_SERVER_INTERNALS] = "server-internals",
    [LS_PROBLEM_SERVER_WORKAROUND] = "server-workaround",
    [LS_PROBLEM_LONG_DDL] = "long-ddl",
    [LS_PROBLEM_DIFFERENCE] = "difference",
    [LS_PROBLEM_SCRUB] = "scrub",
    [LS_PROBLEM_DDL_MISMATCH] = "ddl-mismatch",
    [LS_PROBLEM_DDL_DIFFERENCE] = "ddl-difference",
    [LS_PROBLEM_FULLTEXT] = "fulltext",
    [LS_PROBLEM_UNCOMMITTED] = "uncommitted",
    [LS_PROBLEM_BINLOG] = "binlog",
    [LS_PROBLEM_UNREACHABLE] = "unreachable",
    [LS_PROBLEM_MEMBER_NOT_SYNCED] = "member-not-synced",
    [LS_PROBLEM_LAGGING] = "lagging",
    [LS_PROBLEM_DRAINED] = "drained",
    [LS_PROBLEM_SAME_NAME] = "same-name",
    [LS_PROBLEM_MEMBERS_STALE] = "members-stale",
    [LS_PROBLEM_SINGLE_FAILURE] = "single-failure",
    [LS_PROBLEM_MISSING] = "missing",
    [LS_PROBLEM_UNUSED_ADDRESS] = "unused-address",
    [LS_PROBLEM_EXPECTED_UNKNOWN] = "expected-unknown",
    [LS_PROBLEM_DISABLED] = "disabled",
    [LS_PROBLEM_MAX_LAG] = "max-lag",
    [LS_PROBLEM_LATE_ANSWER] = "late-answer",
    [LS_PROBLEM_NO_SQL] = "no-sql",
    [LS_PROBLEM_NO_PLUGIN] = "no-plugin",
    [LS_PROBLEM_OTHER_CLUSTER] = "other-cluster",
    [LS_PROBLEM_RECOVER] = "recover",
    [LS_PROBLEM_ARCHIVE] = "archive",
    [LS_PROBLEM_EVENT] = "event",
    [LS_PROBLEM_BACKUP] = "backup",
    [LS_PROBLEM_BACKUP_TEST] = "backup-test",
    [LS_PROBLEM_OLD_FORMAT] = "old-format",
    [LS_PROBLEM_DISCARDED_COMMIT] = "discarded-commit",
    [LS_PROBLEM_COMMITS_STALLED] = "commits-stalled",
    [LS_PROBLEM_NO_PROXY_CHECK] = "no-proxy-check",
    [LS_PROBLEM_WRITER_MOVES] = "writer-moves",
    [LS_PROBLEM_REFUSES_CONNECTIONS] = "refuses-connections",
    [LS_PROBLEM_SERVER_FEATURES] = "server-features",
    [LS_PROBLEM_SERVER_MODE] = "server-mode",
    [LS_PROBLEM_TRANSPARENT_LIMITED] = "transparent-limited",
    [LS_PROBLEM_SST] = "sst",
    [LS_PROBLEM_TOKEN] = "token",
    [LS_PROBLEM_ACCOUNTS] = "accounts",
};

const char *ls_problem_code_name(enum ls_problem_code code)
{
    return code_names[code];
}

const char *ls_problems_field(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));

    return text != NULL ? text : "";
}

bool ls_row_is_replica(const json_t *row)
{
    return strcmp(ls_problems_field(row, "role"), "replica") == 0 ||
           json_is_true(json_object_get(row, "replica"));
}

bool ls_row_votes(const json_t *row)
{
    return !ls_row_is_replica(row) && strcmp(ls_problems_field(row, "role"), "learner") != 0;
}

/* A text that is not UTF-8 keeps its ASCII. */
static __attribute__((format(printf, 1, 0))) json_t *format(const char *fmt, va_list args)
{
    char *text;

    if (vasprintf(&text, fmt, args) < 0) {
        return NULL;
    }
    json_t *value = json_string(text);
    if (value == NULL) {
        for (char *c = text; *c != '\0'; c++) {
            if ((unsigned char)*c >= 0x80) {
                *c = '?';
            }
        }
        value = json_string(text);
    }
    free(text);
    return value;
}

static __attribute__((format(printf, 3, 4))) void set(json_t *o, const char *key, const char *fmt,
                                                      ...)
{
    va_list args;

    va_start(args, fmt);
    json_object_set_new(o, key, format(fmt, args));
    va_end(args);
}

void ls_problems_add(struct ls_problems *p, enum ls_problem_level level, enum ls_problem_code code,
                     const char *node, const char *fmt, ...)
{
    json_t *entry = json_pack("{s:s, s:s}", "level", level_names[level], "code", code_names[code]);
    va_list args;

    *(code < 64 ? &p->found : &p->found_later) |= LS_PROBLEM_BIT(code % 64);
    p->faulty = p->faulty || level != LS_LEVEL_NOTE;
    if (node != NULL) {
        set(entry, "node", "%s", node);
    }
    va_start(args, fmt);
    json_object_set_new(entry, "text", format(fmt, args));
    va_end(args);
    set(entry, "title", "%s%s%s", node != NULL ? node : "", node != NULL ? " " : "",
        ls_problems_field(entry, "text"));
    p->list = p->list != NULL ? p->list : json_array();
    json_array_append_new(p->list, entry);
}

void ls_problems_detail(struct ls_problems *p, const char *fmt, ...)
{
    json_t *entry = json_array_get(p->list, json_array_size(p->list) - 1);
    va_list args;

    va_start(args, fmt);
    json_t *detail = format(fmt, args);
    va_end(args);
    if (json_string_length(detail) > 0) {
        json_object_set(entry, "detail", detail);
        set(entry, "text", "%s: %s", ls_problems_field(entry, "text"), json_string_value(detail));
    }
    json_decref(detail);
}

bool ls_problems_has(const struct ls_problems *p, enum ls_problem_code code)
{
    return ((code < 64 ? p->found : p->found_later) & LS_PROBLEM_BIT(code % 64)) != 0;
}

static bool has_code(const json_t *entry, enum ls_problem_code code)
{
    return strcmp(ls_problems_field(entry, "code"), code_names[code]) == 0;
}

/* Several nodes may report the same about the cluster, each with its own times for flow control.
 * Long DDL makes commits wait on all. */
static bool is_repetition(const struct ls_problems *p, const json_t *listed, const json_t *entry)
{
    const bool by_title =
        has_code(entry, LS_PROBLEM_FLOW_CONTROL) || has_code(entry, LS_PROBLEM_FLOW_CONTROL_RECENT);

    for (size_t i = 0; i < json_array_size(listed); i++) {
        const json_t *other = json_array_get(listed, i);

        if (by_title ? json_equal(json_object_get(other, "title"), json_object_get(entry, "title"))
                     : json_equal(other, entry)) {
            return true;
        }
    }
    return ls_problems_has(p, LS_PROBLEM_LONG_DDL) && has_code(entry, LS_PROBLEM_COMMITS_WAIT);
}

json_t *ls_problems_finish(struct ls_problems *p)
{
    json_t *sorted = json_array();

    for (enum ls_problem_level level = LS_LEVEL_ERROR; level <= LS_LEVEL_NOTE; level++) {
        for (size_t i = 0; i < json_array_size(p->list); i++) {
            json_t *entry = json_array_get(p->list, i);

            if (strcmp(ls_problems_field(entry, "level"), level_names[level]) == 0 &&
                !is_repetition(p, sorted, entry)) {
                json_array_append(sorted, entry);
            }
        }
    }
    json_decref(p->list);
    p->list = NULL;
    return sorted;
}
