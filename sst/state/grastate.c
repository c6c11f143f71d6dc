/* Reads, interprets and writes grastate.dat; see grastate.h. */
#include "sst/state/grastate.h"

#include "sst/state/first_start.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define FILE_NAME "grastate.dat"
constexpr size_t MAX_FILE_BYTES = 65'536; /* ours have 120 bytes; operators add comments */

constexpr size_t SECTOR_BYTES = 512;

static const struct ls_gtid no_position = {.seqno = LS_SEQNO_UNDEFINED};

/* ---- reading ---- */

enum key { KEY_UUID, KEY_SEQNO, KEY_SAFE, KEY_DDL, KEY_DDL_FILES, KEY_COUNT };

static const struct {
    const char *name;
    const char *wants;
} keys[KEY_COUNT] = {
    [KEY_UUID] = {"uuid", "the cluster state UUID, 36 characters"},
    [KEY_SEQNO] = {"seqno", "a seqno, or -1"},
    [KEY_SAFE] = {"safe_to_bootstrap", "0 or 1"},
    [KEY_DDL] = {"ddl", "uuid:seqno"},
    [KEY_DDL_FILES] = {"ddl_files", "seqno:hash"},
};

struct reader {
    struct ls_grastate *out;
    unsigned line;
    unsigned seen[KEY_COUNT];            /* the line that has the key; 0: none */
    struct ls_error misspelt[KEY_COUNT]; /* about a line whose key resembles it */
    struct ls_error note;                /* about a line that does not count */
};

static bool parse_seqno(const char *text, int64_t *out)
{
    char *end = NULL;
    long long v = strtoll(text, &end, 10);

    *out = v;
    return end != text && *end == '\0' && v >= -1 && v < LLONG_MAX;
}

static bool parse_flag(const char *text, bool *out)
{
    static const char *const words[] = {"0", "1", "no", "yes", "false", "true", "off", "on"};

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strcasecmp(text, words[i]) == 0) {
            *out = i % 2 == 1;
            return true;
        }
    }
    return false;
}

static bool parse_files(const char *text, struct ls_ddl_files *out)
{
    char *end = NULL;

    out->seqno = strtoll(text, &end, 10);
    if (out->seqno <= 0 || end[0] != ':' || end[1] == '\0') {
        return false;
    }
    out->hash = strtoull(end + 1, &end, 16);
    return *end == '\0';
}

static bool parse_value(enum key key, const char *value, struct ls_grastate *out)
{
    switch (key) {
    case KEY_UUID:
        return strlen(value) == LS_UUID_STR_SIZE - 1 && ls_uuid_parse(value, &out->position.uuid);
    case KEY_SEQNO:
        return parse_seqno(value, &out->position.seqno);
    case KEY_SAFE:
        return parse_flag(value, &out->safe_to_bootstrap);
    case KEY_DDL_FILES:
        return parse_files(value, &out->ddl_files);
    default:
        return ls_gtid_parse(value, &out->ddl);
    }
}

static enum ls_rc take_value(struct reader *r, enum key key, char *value, struct ls_error *err)
{
    value[strcspn(value, " \t")] = '\0'; /* the first word counts */
    value = ls_text_unquote(value);
    if (!parse_value(key, value, r->out)) {
        return ls_error_set(err, LS_E_CORRUPT, "line %u: '%.60s' is invalid for %s, which takes %s",
                            r->line, value, keys[key].name, keys[key].wants);
    }
    if (r->seen[key] != 0) {
        (void)ls_error_set(&r->note, LS_E_INVAL,
                           "line %u is ignored, because line %u sets %s again", r->seen[key],
                           r->line, keys[key].name);
    }
    r->seen[key] = r->line;
    return LS_OK;
}

/* line: trimmed, without its comment, not empty. */
static enum ls_rc parse_line(struct reader *r, char *line, struct ls_error *err)
{
    char *separator = line + strcspn(line, ":=");

    if (*separator == '\0') {
        return ls_error_set(err, LS_E_CORRUPT, "line %u: '%.60s' is not of the form 'key: value'",
                            r->line, line);
    }
    *separator = '\0';
    const char *name = ls_text_trim(line);
    for (enum key k = 0; k < KEY_COUNT; k++) {
        if (strcasecmp(name, keys[k].name) == 0) {
            return take_value(r, k, ls_text_trim(separator + 1), err);
        }
    }
    for (enum key k = 0; k < KEY_DDL; k++) { /* the rest is not written by hand */
        if (ls_text_nearer(name, NULL, keys[k].name) != NULL) {
            (void)ls_error_set(&r->misspelt[k], LS_E_CORRUPT,
                               "line %u: there is no key '%.60s', did you mean '%s'?", r->line,
                               name, keys[k].name);
        }
    }
    return LS_OK;
}

/* A key that resembles a missing one is a typo. Beside the right one it may be another tool's. */
static enum ls_rc check_spelling(struct reader *r, struct ls_error *err)
{
    for (enum key k = 0; k < KEY_COUNT; k++) {
        if (r->misspelt[k].code == LS_OK) {
            continue;
        }
        if (r->seen[k] == 0) {
            return ls_error_set(err, LS_E_CORRUPT, "%s", r->misspelt[k].text);
        }
        (void)ls_error_set(&r->note, LS_E_INVAL, "%s The line is ignored", r->misspelt[k].text);
    }
    return LS_OK;
}

static enum ls_rc parse_lines(struct reader *r, char *text, struct ls_error *err)
{
    bool empty = true;

    for (char *line; (line = ls_text_next_line(&text)) != NULL;) {
        r->line++;
        empty = empty && strchr(line, '#') == NULL;
        line[strcspn(line, "#")] = '\0';
        line = ls_text_trim(line);
        empty = empty && line[0] == '\0';
        if (line[0] != '\0' && parse_line(r, line, err) != LS_OK) {
            return LS_E_CORRUPT;
        }
    }
    return empty ? ls_error_set(err, LS_E_CORRUPT, "it is empty") : check_spelling(r, err);
}

static enum ls_rc parse(struct reader *r, const char *text, size_t size, struct ls_error *err)
{
    struct ls_grastate *out = r->out;

    *out = (struct ls_grastate){.position = no_position, .ddl = no_position};
    if (ls_text_is_utf16(text, size)) {
        return ls_error_set(err, LS_E_CORRUPT, "it was saved as UTF-16, not as UTF-8");
    }
    if (memchr(text, '\0', size) != NULL) {
        return ls_error_set(err, LS_E_CORRUPT, "it is not text");
    }
    char *copy = strndup(text, size);
    if (copy == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory");
    }
    enum ls_rc rc = parse_lines(r, copy, err);
    free(copy);
    /* Without safe_to_bootstrap, a missing uuid means that a write was cut short. */
    out->unnamed = r->seen[KEY_UUID] == 0 && out->safe_to_bootstrap;
    if (ls_uuid_is_zero(&out->position.uuid)) {
        out->position.seqno = LS_SEQNO_UNDEFINED; /* a seqno without a UUID means nothing */
    }
    return rc;
}

enum ls_rc ls_grastate_parse(const char *text, size_t size, struct ls_grastate *out,
                             struct ls_error *err)
{
    struct reader r = {.out = out};

    return parse(&r, text, size, err);
}

/* Whether the file shows no position because of an interrupted DDL with the database's cluster
 * state UUID. */
static bool has_interrupted_ddl(const struct ls_grastate *saved, const struct ls_gtid *given)
{
    return ls_uuid_is_zero(&saved->position.uuid) && !ls_uuid_is_zero(&saved->ddl.uuid) &&
           given != NULL && given->seqno >= 0 && ls_uuid_equal(&given->uuid, &saved->ddl.uuid);
}

bool ls_grastate_has_interrupted_ddl(const struct ls_grastate *saved, const struct ls_gtid *given)
{
    return has_interrupted_ddl(saved, given);
}

struct ls_gtid ls_grastate_start_position(const struct ls_grastate *saved,
                                          const struct ls_gtid *given)
{
    const struct ls_gtid *file = &saved->position;

    if (saved->unnamed && given != NULL && given->seqno >= 0) {
        return *given;
    }
    if (ls_uuid_is_zero(&file->uuid)) {
        return no_position;
    }
    if (given != NULL && given->seqno >= 0 && !ls_uuid_is_zero(&given->uuid)) {
        return ls_uuid_equal(&file->uuid, &given->uuid) ? *given : no_position;
    }
    return file->seqno >= 0 ? *file : no_position;
}

struct ls_uuid ls_grastate_history(const struct ls_grastate *saved, const struct ls_gtid *given)
{
    const struct ls_uuid *file =
        ls_uuid_is_zero(&saved->position.uuid) ? &saved->ddl.uuid : &saved->position.uuid;

    if (saved->unnamed && given != NULL && given->seqno >= 0) {
        return given->uuid;
    }
    if (given != NULL && given->seqno >= 0 && !ls_uuid_is_zero(&given->uuid) &&
        !ls_uuid_is_zero(file)) {
        return given->uuid;
    }
    return *file;
}

/* ---- the file of a running node ---- */

struct ls_saved_state {
    ls_mutex lock;
    char dir[PATH_MAX];
    char path[PATH_MAX];
    struct ls_grastate state;   /* the last one set */
    struct ls_grastate written; /* what the file shows */
    bool write_failed;  /* the file may show either state, so the next write is not skipped */
    bool unsynced;      /* the disk may still have the mark of a DDL that has ended */
    unsigned unsafe;    /* depth of nested marks */
    struct ls_gtid ddl; /* the DDL that is marked; zero UUID: none, or an SST */
    struct ls_ddl_files ddl_files;
    bool corrupt;
    char never_path[PATH_MAX + sizeof(LS_FIRST_START_FILE)];
    bool never;       /* that file exists */
    char *found_text; /* the file at start; NULL: there was none */
    size_t found_size;
    struct ls_grastate found; /* what it showed */
};

/* Writes the file in place. A full disk has no space for a second file, and is itself a cause of
 * divergence, which must be recorded. This is used only for a state without a position, so a write
 * that is torn by a crash shows no position either. */
static enum ls_rc overwrite(const char *path, const char *text, size_t len)
{
    enum ls_rc rc;
    int fd;

    rc = ls_file_open(path, LS_FILE_WRITE, &fd, NULL);
    if (rc != LS_OK) {
        return rc;
    }
    rc = ls_file_write_at(fd, text, len, 0, path, NULL);
    if (rc == LS_OK) {
        rc = ls_file_set_size(fd, len, path, NULL);
    }
    if (rc == LS_OK) {
        rc = ls_file_sync_data(fd, path, NULL);
    }
    ls_file_close(fd);
    return rc;
}

/* Sets or ends the mark of a DDL with one write inside one sector, which a power cut does not tear.
 * The file keeps its size, so blanks fill it. The end needs no sync yet: a mark that comes back
 * costs at most an SST. False: the text does not fit, or the file must be replaced after all. */
static bool patch(struct ls_saved_state *s, char text[SECTOR_BYTES], size_t len, bool marks)
{
    uint64_t size = 0;
    int fd;

    if (ls_file_open(s->path, LS_FILE_WRITE, &fd, NULL) != LS_OK) {
        return false;
    }
    bool ok =
        ls_file_size(fd, &size, s->path, NULL) == LS_OK && len <= size && size <= SECTOR_BYTES;
    if (ok) {
        memset(text + len, ' ', size - len);
        text[size - 1] = '\n';
        ok = ls_file_write_at(fd, text, size, 0, s->path, NULL) == LS_OK &&
             (!marks || ls_file_sync_data(fd, s->path, NULL) == LS_OK);
        ls_file_begin_writeback(fd, 0, size);
    }
    ls_file_close(fd);
    return ok;
}

static enum ls_rc write_file(struct ls_saved_state *s, const struct ls_grastate *g, bool for_ddl,
                             struct ls_error *err)
{
    char text[SECTOR_BYTES];
    int len = snprintf(text, sizeof(text),
                       "# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %lld\n"
                       "safe_to_bootstrap: %d\n",
                       LS_UUID_STR(&g->position.uuid), (long long)g->position.seqno,
                       g->safe_to_bootstrap);
    if (!ls_uuid_is_zero(&g->ddl.uuid)) {
        len += snprintf(text + len, sizeof(text) - (size_t)len, "ddl:     %s:%lld\n",
                        LS_UUID_STR(&g->ddl.uuid), (long long)g->ddl.seqno);
    }
    if (!ls_uuid_is_zero(&g->ddl.uuid) && g->ddl_files.seqno != 0) {
        len += snprintf(text + len, sizeof(text) - (size_t)len, "ddl_files: %lld:%016llx\n",
                        (long long)g->ddl_files.seqno, (unsigned long long)g->ddl_files.hash);
    }
    len += snprintf(text + len, sizeof(text) - (size_t)len, LS_GRASTATE_SIGNATURE);
    struct ls_error own;
    enum ls_rc rc;

    LS_ASSERT(len > 0 && (size_t)len < sizeof(text));
    err = err != NULL ? err : &own;
    bool marks = !ls_uuid_is_zero(&g->ddl.uuid);
    bool patched = for_ddl && !s->write_failed && patch(s, text, (size_t)len, marks);
    s->unsynced = patched && !marks;
    rc = patched ? LS_OK : ls_file_replace(s->path, text, (size_t)len, err);
    if (rc != LS_OK && g->position.seqno < 0 && overwrite(s->path, text, (size_t)len) == LS_OK) {
        rc = LS_OK;
    }
    const bool has_failed_before = s->write_failed;
    s->write_failed = rc != LS_OK;
    if (rc != LS_OK) {
        (void)ls_error_wrap(err, rc, "Cannot save this node's position");
        if (!has_failed_before) {
            ls_error_log("%s. The next start may need an SST. Free disk space and check the "
                         "permissions of the data directory",
                         err->text);
        }
        return rc;
    }
    s->written = *g;
    if (g->position.seqno >= 0) {
        /* A mark that stays only makes the next start ask the storage engine. */
        (void)ls_recovery_mark_clear(s->dir, LS_MARK_REPORTED, NULL);
    }
    if (s->never) {
        s->never = ls_file_unlink(s->never_path, NULL) != LS_OK;
    }
    return LS_OK;
}

static bool same_state(const struct ls_grastate *a, const struct ls_grastate *b)
{
    return ls_uuid_equal(&a->position.uuid, &b->position.uuid) &&
           a->position.seqno == b->position.seqno && a->safe_to_bootstrap == b->safe_to_bootstrap &&
           ls_uuid_equal(&a->ddl.uuid, &b->ddl.uuid) && a->ddl.seqno == b->ddl.seqno &&
           (ls_uuid_is_zero(&a->ddl.uuid) || a->ddl_files.seqno == b->ddl_files.seqno);
}

/* Writes what the file must show now. While marked, it shows no position. During a DDL the data is
 * still the cluster's, so safe_to_bootstrap stays. Otherwise the data is being discarded, and no
 * cluster may be bootstrapped from what a crash leaves of it. */
static enum ls_rc write_current(struct ls_saved_state *s, bool for_ddl, struct ls_error *err)
{
    struct ls_grastate g = s->state;

    if (s->unsafe > 0 || s->corrupt) {
        g.position = no_position;
        g.ddl = s->corrupt ? no_position : s->ddl;
        g.ddl_files = s->ddl_files;
        g.safe_to_bootstrap = g.safe_to_bootstrap && !ls_uuid_is_zero(&g.ddl.uuid);
    }
    return !s->write_failed && same_state(&g, &s->written) ? LS_OK
                                                           : write_file(s, &g, for_ddl, err);
}

/* Damage that a crash or a disk causes, and an editor does not: no text at all, or NUL bytes. */
static bool is_crash_damage(const char *text, size_t size)
{
    return !ls_text_is_utf16(text, size) &&
           (memchr(text, '\0', size) != NULL || strspn(text, " \t\r\n") == size);
}

static enum ls_rc interpret(struct ls_saved_state *s, struct ls_saved_state_found *found,
                            struct ls_error *err)
{
    struct reader r = {.out = &found->state};
    struct ls_error why = {};
    enum ls_rc rc = parse(&r, s->found_text, s->found_size, &why);

    if (rc == LS_OK) {
        if (r.note.code != LS_OK) {
            ls_warn("%s: %s", s->path, r.note.text);
        }
        return LS_OK;
    }
    if (!is_crash_damage(s->found_text, s->found_size)) {
        return ls_error_set(err, rc,
                            "%s: %s (the file is unchanged). Correct it and start again, or "
                            "remove it to have this node join by SST",
                            s->path, why.text);
    }
    found->damaged = true;
    ls_warn("%s is corrupt: %s. This node has no position and will request an SST. To keep its "
            "data instead, write the uuid that mariadbd --wsrep-recover prints into the file",
            s->path, why.text);
    return LS_OK;
}

static enum ls_rc load(struct ls_saved_state *s, struct ls_saved_state_found *found,
                       struct ls_error *err)
{
    enum ls_rc rc =
        ls_file_read_small(s->path, MAX_FILE_BYTES, &s->found_text, &s->found_size, err);

    *found = (struct ls_saved_state_found){.state = {.position = no_position}};
    if (rc == LS_E_NOTFOUND) {
        found->missing = true;
        found->never = s->never;
        found->state.safe_to_bootstrap = true;
        s->state = found->state;
        return LS_OK;
    }
    if (rc != LS_OK) {
        return ls_error_wrap(err, rc, "cannot read this node's position");
    }
    rc = interpret(s, found, err);
    found->ours = strstr(s->found_text, LS_GRASTATE_SIGNATURE) != NULL;
    s->written = s->found = found->state;
    s->ddl_files = found->state.ddl_files;
    if (ls_recovery_mark_is_set(s->dir, LS_MARK_REPORTED)) {
        found->state.position.seqno = LS_SEQNO_UNDEFINED; /* only the storage engine knows it */
    }
    s->state = found->state;
    return rc;
}

enum ls_rc ls_saved_state_open(const char *dir, struct ls_saved_state **out,
                               struct ls_saved_state_found *found, struct ls_error *err)
{
    struct ls_saved_state *s = calloc(1, sizeof(*s));
    size_t len = strlen(dir);
    int n;
    enum ls_rc rc;

    *out = NULL;
    if (s == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "saved state: no memory");
    }
    n = snprintf(s->path, sizeof(s->path), "%s%s" FILE_NAME, dir,
                 len > 0 && dir[len - 1] == '/' ? "" : "/");
    if (n < 0 || (size_t)n >= sizeof(s->path)) {
        free(s);
        return ls_error_set(err, LS_E_INVAL, "the name of the data directory is too long: %.100s…",
                            dir);
    }
    snprintf(s->dir, sizeof(s->dir), "%s", dir);
    snprintf(s->never_path, sizeof(s->never_path), "%s/" LS_FIRST_START_FILE, dir);
    s->never = ls_file_exists(s->never_path);
    ls_mutex_init(&s->lock);
    rc = load(s, found, err);
    if (rc != LS_OK) {
        ls_saved_state_close(s);
        return rc;
    }
    *out = s;
    return LS_OK;
}

void ls_saved_state_sync(struct ls_saved_state *s)
{
    int fd;

    ls_mutex_lock(&s->lock);
    bool due = s->unsynced;
    s->unsynced = false;
    ls_mutex_unlock(&s->lock);
    if (due && ls_file_open(s->path, LS_FILE_READ, &fd, NULL) == LS_OK) {
        (void)ls_file_sync_data(fd, s->path, NULL); /* a mark that stays costs at most an SST */
        ls_file_close(fd);
    }
}

void ls_saved_state_close(struct ls_saved_state *s)
{
    if (s != NULL) {
        ls_saved_state_sync(s);
        ls_mutex_destroy(&s->lock);
        free(s->found_text);
        free(s);
    }
}

const char *ls_saved_state_dir(const struct ls_saved_state *s)
{
    return s->dir;
}

void ls_saved_state_get(struct ls_saved_state *s, struct ls_grastate *out)
{
    ls_mutex_lock(&s->lock);
    *out = s->state;
    ls_mutex_unlock(&s->lock);
}

enum ls_rc ls_saved_state_set(struct ls_saved_state *s, const struct ls_grastate *state,
                              struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    ls_mutex_lock(&s->lock);
    if (!s->corrupt) {
        s->state = *state;
        s->state.ddl = no_position;
        rc = write_current(s, false, err);
    }
    ls_mutex_unlock(&s->lock);
    return rc;
}

enum ls_rc ls_saved_state_write_again(struct ls_saved_state *s, struct ls_error *err)
{
    ls_mutex_lock(&s->lock);
    const enum ls_rc rc = write_current(s, false, err);
    ls_mutex_unlock(&s->lock);
    return rc;
}

void ls_saved_state_assume(struct ls_saved_state *s, const struct ls_uuid *uuid)
{
    ls_mutex_lock(&s->lock);
    s->state.position = (struct ls_gtid){*uuid, LS_SEQNO_UNDEFINED};
    s->state.ddl = no_position;
    ls_mutex_unlock(&s->lock);
}

enum ls_rc ls_saved_state_mark_never(struct ls_saved_state *s, struct ls_error *err)
{
    static const char text[] = "This node has not completed its first start.\n";

    ls_mutex_lock(&s->lock);
    enum ls_rc rc = s->never ? LS_OK : ls_file_replace(s->never_path, text, sizeof(text) - 1, err);
    s->never = s->never || rc == LS_OK;
    ls_mutex_unlock(&s->lock);
    return rc;
}

enum ls_rc ls_saved_state_restore(struct ls_saved_state *s, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    ls_mutex_lock(&s->lock);
    if (s->unsafe == 0 && !s->corrupt && !same_state(&s->written, &s->found)) {
        rc = s->found_text != NULL ? ls_file_replace(s->path, s->found_text, s->found_size, err)
                                   : ls_file_unlink(s->path, err);
        s->written = s->found;
        s->write_failed = rc != LS_OK;
    }
    ls_mutex_unlock(&s->lock);
    return rc;
}

enum ls_rc ls_saved_state_mark_unsafe(struct ls_saved_state *s, struct ls_error *err)
{
    return ls_saved_state_mark_ddl(s, &no_position, err);
}

static enum ls_rc mark(struct ls_saved_state *s, const struct ls_gtid *ddl,
                       struct ls_ddl_files files, struct ls_error *err)
{
    enum ls_rc rc;

    ls_mutex_lock(&s->lock);
    s->unsafe++;
    if (files.seqno > s->ddl_files.seqno) {
        s->ddl_files = files;
    }
    /* An SST's mark overrides a DDL's. Of two DDLs the later one counts, because the earlier one
     * has finished. */
    if (s->unsafe == 1 || ls_uuid_is_zero(&ddl->uuid) ||
        (!ls_uuid_is_zero(&s->ddl.uuid) && ddl->seqno > s->ddl.seqno)) {
        s->ddl = *ddl;
    }
    s->state.safe_to_bootstrap = s->state.safe_to_bootstrap && !ls_uuid_is_zero(&s->ddl.uuid);
    rc = write_current(s, !ls_uuid_is_zero(&s->ddl.uuid), err);
    ls_mutex_unlock(&s->lock);
    return rc;
}

enum ls_rc ls_saved_state_mark_ddl(struct ls_saved_state *s, const struct ls_gtid *ddl,
                                   struct ls_error *err)
{
    return mark(s, ddl, (struct ls_ddl_files){}, err);
}

enum ls_rc ls_saved_state_mark_ddl_files(struct ls_saved_state *s, const struct ls_gtid *ddl,
                                         uint64_t hash, struct ls_error *err)
{
    return mark(s, ddl, (struct ls_ddl_files){ddl->seqno, hash}, err);
}

struct ls_ddl_files ls_saved_state_ddl_files(const struct ls_saved_state *s)
{
    return s->found.ddl_files;
}

enum ls_rc ls_saved_state_mark_safe(struct ls_saved_state *s, struct ls_error *err)
{
    enum ls_rc rc;

    ls_mutex_lock(&s->lock);
    LS_ASSERT(s->unsafe > 0);
    bool for_ddl = !ls_uuid_is_zero(&s->ddl.uuid);
    s->unsafe--;
    if (s->unsafe == 0) {
        s->ddl = no_position;
        s->ddl_files = (struct ls_ddl_files){};
    }
    rc = write_current(s, for_ddl, err);
    ls_mutex_unlock(&s->lock);
    return rc;
}

enum ls_rc ls_saved_state_mark_corrupt(struct ls_saved_state *s, struct ls_error *err)
{
    enum ls_rc rc;

    ls_mutex_lock(&s->lock);
    s->corrupt = true;
    s->state.position = no_position;
    s->state.safe_to_bootstrap = false;
    rc = write_current(s, false, err);
    if (rc != LS_OK && ls_file_unlink(s->path, NULL) == LS_OK) {
        rc = ls_file_sync_dir(s->dir, err); /* without the file, the node has no position either */
    }
    ls_mutex_unlock(&s->lock);
    return rc;
}

void ls_saved_state_mark_replaced(struct ls_saved_state *s)
{
    ls_mutex_lock(&s->lock);
    s->corrupt = false;
    ls_mutex_unlock(&s->lock);
}

struct ls_start_data ls_grastate_evidence(const struct ls_saved_state_found *found)
{
    const struct ls_grastate *g = &found->state;

    return (struct ls_start_data){
        .saved = found->missing ? (found->never ? LS_SAVED_NEVER : LS_SAVED_MISSING)
                                : (found->ours ? LS_SAVED_OURS : LS_SAVED_OTHER),
        .named = !ls_uuid_is_zero(&g->position.uuid),
        .unsafe = !g->safe_to_bootstrap,
        .clean = g->position.seqno >= 0,
        .stored = no_position,
    };
}

bool ls_grastate_sst_interrupted(const char *data_dir)
{
    char path[PATH_MAX];
    int n = snprintf(path, sizeof(path), "%s/sst_in_progress", data_dir);

    return n > 0 && (size_t)n < sizeof(path) && ls_file_exists(path);
}
