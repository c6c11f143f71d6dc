/* Parses, formats and stores a fence, and decides what it proves. */
#include "sst/state/fence.h"

#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OWNER_MARKS "@._-:"
#define NODES_MAX 1000

void ls_fence_format_request(const struct ls_fence *f, char out[LS_FENCE_TEXT_SIZE])
{
    char owner[LS_FENCE_OWNER_SIZE];

    ls_text_copy(owner, sizeof(owner), f->owner[0] != '\0' ? f->owner : "unknown");
    for (char *c = owner; *c != '\0'; c++) {
        *c = ls_text_is_word(*c, OWNER_MARKS) ? *c : '_';
    }
    snprintf(out, LS_FENCE_TEXT_SIZE, "%u,%s:%lld,%s,%s", f->nodes, LS_UUID_STR(&f->position.uuid),
             (long long)f->position.seqno, f->flushed ? "flushed" : "open", owner);
}

bool ls_fence_parse_request(const char *text, struct ls_fence *out)
{
    char position[64], state[8], again[LS_FENCE_TEXT_SIZE], *rest;
    unsigned long nodes = strtoul(text, &rest, 10);

    *out = (struct ls_fence){.nodes = (unsigned)nodes};
    if (nodes == 0 || nodes > NODES_MAX ||
        sscanf(rest, ",%63[^,],%7[^,],%127s", position, state, out->owner) != 3 ||
        !ls_gtid_parse(position, &out->position)) {
        return false;
    }
    out->flushed = strcmp(state, "flushed") == 0 && out->position.seqno >= 0;
    ls_fence_format_request(out, again);
    return strcmp(text, again) == 0;
}

void ls_fence_format(const struct ls_fence *f, char out[LS_FENCE_TEXT_SIZE])
{
    char request[LS_FENCE_TEXT_SIZE];

    ls_fence_format_request(f, request);
    snprintf(out, LS_FENCE_TEXT_SIZE, "%s %s %.230s\n", f->lifted ? "lifted" : "held",
             f->passed ? "passed" : "whole", request);
}

static bool take_word(const char **cursor, const char *word)
{
    bool found = strncmp(*cursor, word, strlen(word)) == 0;

    *cursor += found ? strlen(word) : 0;
    return found;
}

static bool parse(const char *text, struct ls_fence *out)
{
    bool lifted = take_word(&text, "lifted ");
    bool valid = lifted || take_word(&text, "held ");
    bool passed = take_word(&text, "passed ");

    valid = valid && (passed || take_word(&text, "whole ")) && ls_fence_parse_request(text, out);
    out->lifted = lifted;
    out->passed = passed;
    return valid;
}

static const char *path_of(const char *dir, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/" LS_FENCE_FILE, dir);
    return path;
}

enum ls_rc ls_fence_read(const char *dir, struct ls_fence *out, struct ls_error *err)
{
    char path[PATH_MAX], *text = NULL;
    size_t size;
    enum ls_rc rc = ls_file_read_small(path_of(dir, path), LS_FENCE_TEXT_SIZE, &text, &size, err);

    if (rc == LS_OK && !parse(ls_text_trim(text), out)) {
        rc = ls_error_set(err, LS_E_CORRUPT, "%.300s is corrupt", path);
    }
    free(text);
    if (rc != LS_OK) {
        *out = (struct ls_fence){
            .nodes = 1, .position.seqno = LS_SEQNO_UNDEFINED, .owner = "unknown", .passed = true};
    }
    return rc;
}

enum ls_rc ls_fence_write(const char *dir, const struct ls_fence *f, struct ls_error *err)
{
    char path[PATH_MAX], text[LS_FENCE_TEXT_SIZE];

    ls_fence_format(f, text);
    return ls_file_replace(path_of(dir, path), text, strlen(text), err);
}

enum ls_rc ls_fence_remove(const char *dir, struct ls_error *err)
{
    char path[PATH_MAX];
    enum ls_rc rc = ls_file_exists(path_of(dir, path)) ? ls_file_unlink(path, err) : LS_OK;

    return rc == LS_OK ? ls_file_sync_dir(dir, err) : rc;
}

/* A node that the new fence lacks may have been switched at the old one, and taken writes since. */
struct ls_fence ls_fence_renew(const struct ls_fence *old, const struct ls_fence *request)
{
    struct ls_fence next = *request;

    next.passed = old->nodes > request->nodes;
    next.nodes = next.passed ? old->nodes : request->nodes;
    return next;
}

bool ls_fence_proves(const struct ls_fence *f, const struct ls_gtid *position)
{
    return !f->passed && position->seqno >= 0 && position->seqno == f->position.seqno &&
           ls_uuid_equal(&position->uuid, &f->position.uuid);
}
