/* See store.h. */
#include "plugin/ctl/archive/store/store.h"

#include "plugin/ctl/archive/bucket/bucket.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/os/date.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define RECORD "backup.json"
#define JSON_BYTES_MAX (1 << 28)
#define OUTPUT_BYTES_SHOWN 1500
constexpr int64_t SECOND_US = 1'000'000;

static void note_setting(const struct ls_ctl_setting *s, void *ctx)
{
    char **dir = ctx;

    if (strcmp(s->group, "lockstepctl") == 0 && strcmp(s->name, "archive-dir") == 0) {
        free(*dir);
        *dir = s->value != NULL && s->value[0] != '\0' ? ls_ctl_format("%s", s->value) : NULL;
    }
}

/* For free(); NULL if it is empty. */
static char *normalize(const char *store)
{
    char *name = store == NULL || store[0] == '\0' ? NULL
                 : ls_bucket_is_url(store)         ? ls_ctl_format("%s", store)
                                                   : ls_service_absolute(store);

    for (size_t size = name != NULL ? strlen(name) : 0;
         size > 1 && name[size - 1] == '/' && strchr(":/", name[size - 2]) == NULL;) {
        name[--size] = '\0';
    }
    return name;
}

char *ls_store_configured(void)
{
    LS_AUTO char *given = NULL;

    (void)ls_ctl_option_files_read(note_setting, &given, NULL);
    return normalize(given);
}

bool ls_store_is_configured(const char *store)
{
    LS_AUTO char *name = ls_store_configured();

    return name != NULL && strcmp(name, store) == 0;
}

const char *ls_store_path(const char *store)
{
    const char *path =
        strncasecmp(store, "file://", strlen("file://")) == 0 ? store + strlen("file://") : store;

    return path[0] == '/' ? path : NULL;
}

bool ls_store_is_inside(const char *store, const char *dir)
{
    const char *path = ls_store_path(store);

    if (path == NULL) {
        return false;
    }
    LS_AUTO char *parent = ls_ctl_format("%.*s/.", (int)(strrchr(path, '/') - path), path);
    return ls_file_is_below(parent, dir) || ls_file_is_same(parent, dir) ||
           ls_file_is_same(path, dir);
}

enum ls_ctl_exit ls_store_choose(const struct ls_ctl_list *arguments, char **store)
{
    *store = arguments->count > 0 ? normalize(arguments->items[0]) : ls_store_configured();
    if (*store != NULL) {
        return LS_CTL_OK;
    }
    return ls_ctl_fail(
        LS_CTL_USAGE,
        "Name a directory, or set archive-dir in the option files' [lockstepctl] group");
}

enum ls_rc ls_store_read_json(const char *dir, const char *name, json_t **out, struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", dir, name), *text = NULL;
    size_t size;

    LS_TRY(ls_file_read_small(path, JSON_BYTES_MAX, &text, &size, err));
    *out = json_loadb(text, size, 0, NULL);
    return *out != NULL ? LS_OK : ls_error_set(err, LS_E_CORRUPT, "%s is corrupt", path);
}

json_t *ls_store_archiver_state(const char *store)
{
    json_t *state = NULL;

    (void)ls_store_read_json(store, "log/state.json", &state, NULL);
    return state;
}

enum ls_rc ls_store_write_json(const char *dir, const char *name, const json_t *value,
                               struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", dir, name);
    LS_AUTO char *text = json_dumps(value, JSON_INDENT(2));

    return text != NULL ? ls_file_replace(path, text, strlen(text), err)
                        : ls_error_set(err, LS_E_NOMEM, "no memory for %s", path);
}

static bool parse_chain(const char *text, struct ls_hash128 *out)
{
    char *end;

    out->hi = strtoull(text, &end, 16);
    if (*end != '-') {
        return false;
    }
    out->lo = strtoull(end + 1, &end, 16);
    return *end == '\0';
}

bool ls_backup_read_position(struct ls_backup *b)
{
    const json_t *r = b->record;

    b->pos.seqno = ls_ctl_json_number(r, "seqno", -1);
    b->pos.index = (uint64_t)ls_ctl_json_number(r, "index", 0);
    b->log_after = ls_ctl_json_number(r, "log_after", 0);
    b->exact_from = ls_ctl_json_number(r, "exact_from", b->pos.seqno);
    b->finished_s = ls_ctl_json_number(r, "finished", -1);
    return ls_ctl_json_number(r, "version", 0) == LS_BACKUP_VERSION && b->pos.seqno >= 0 &&
           b->finished_s >= 0 && parse_chain(ls_ctl_json_get(r, "chain"), &b->pos.chain);
}

static enum ls_rc read_record(struct ls_backup *b, struct ls_error *err)
{
    LS_TRY(ls_store_read_json(b->dir, RECORD, &b->record, err));
    if (!ls_backup_read_position(b)) {
        return ls_error_set(err, LS_E_CORRUPT, "%s/" RECORD " is corrupt, or of a newer release",
                            b->dir);
    }
    return LS_OK;
}

void ls_backup_write_position(const struct ls_backup *b)
{
    LS_AUTO char *chain =
        ls_ctl_format("%016" PRIx64 "-%016" PRIx64, b->pos.chain.hi, b->pos.chain.lo);

    json_object_update_new(
        b->record, json_pack("{s:i, s:I, s:I, s:s, s:I, s:I, s:I}", "version", LS_BACKUP_VERSION,
                             "seqno", (json_int_t)b->pos.seqno, "index", (json_int_t)b->pos.index,
                             "chain", chain, "log_after", (json_int_t)b->log_after, "exact_from",
                             (json_int_t)b->exact_from, "finished", (json_int_t)b->finished_s));
    json_object_set_new(b->record, "order", json_integer(b->order));
}

static int digits_at(const char *text, size_t count)
{
    int number = 0;

    for (size_t i = 0; i < count; i++) {
        number = number * 10 + (text[i] - '0');
    }
    return number;
}

int64_t ls_backup_name_time(const char *name)
{
    static const char digits[] = "0123456789";
    int64_t time_s;

    if (strspn(name, digits) != 8 || name[8] != 'T' || strspn(name + 9, digits) != 6 ||
        name[15] != 'Z') {
        return -1;
    }
    struct ls_date d = {.year = digits_at(name, 4),
                        .month = digits_at(name + 4, 2),
                        .day = digits_at(name + 6, 2),
                        .hour = digits_at(name + 9, 2),
                        .minute = digits_at(name + 11, 2),
                        .second = digits_at(name + 13, 2)};
    return ls_date_to_unix(&d, &time_s) ? time_s : -1;
}

int64_t ls_backup_log_start(const struct ls_backup *b)
{
    return b->log_after < b->pos.seqno ? b->log_after : b->pos.seqno;
}

size_t ls_backup_first_part(const struct ls_backup *b, const struct ls_log_files *log)
{
    size_t by_seqno = ls_log_files_find_seqno(log, b->log_after);
    size_t by_index = ls_log_files_find_index(log, b->pos.index);

    return by_seqno < by_index ? by_seqno : by_index;
}

enum ls_rc ls_backup_finish(const struct ls_backup *b, struct ls_error *err)
{
    ls_backup_write_position(b);
    LS_TRY(ls_file_sync_all(b->dir, err));
    return ls_store_write_json(b->dir, RECORD, b->record, err);
}

bool ls_name_ends_with(const char *name, const char *end)
{
    return strlen(name) >= strlen(end) && strcmp(name + strlen(name) - strlen(end), end) == 0;
}

static void free_backup(struct ls_backup *b)
{
    free(b->name);
    free(b->dir);
    free(b->damage);
    json_decref(b->record);
}

static int compare_backups(const void *one, const void *other)
{
    const struct ls_backup *a = one, *b = other;

    return a->order != b->order ? (a->order > b->order) - (a->order < b->order)
                                : strcmp(a->name, b->name);
}

void ls_backups_sort(struct ls_backups *list)
{
    for (size_t i = 0; i < list->count; i++) {
        struct ls_backup *b = &list->items[i];

        b->order = ls_ctl_json_number(b->record, "order", ls_backup_name_time(b->name));
    }
    qsort(list->items, list->count, sizeof(*list->items), compare_backups);
}

static bool has_name_of(const struct ls_backups *list, int64_t began_s)
{
    bool has = false;

    for (size_t i = 0; i < list->count; i++) {
        has |= ls_backup_name_time(list->items[i].name) == began_s;
    }
    return has;
}

void ls_backups_name_next(const struct ls_backups *list, struct ls_backup *b)
{
    int64_t last = list->count > 0 ? list->items[list->count - 1].order : 0;
    int64_t began_s = ls_moment_now();

    while (has_name_of(list, began_s)) {
        ls_ctl_sleep(SECOND_US);
        began_s++;
    }
    struct ls_date d = ls_date_utc(began_s);
    b->name = ls_ctl_format("%04d%02d%02dT%02d%02d%02dZ", d.year, d.month, d.day, d.hour, d.minute,
                            d.second);
    b->order = began_s > last ? began_s : last + 1;
}

enum ls_rc ls_backups_list(const char *store, bool unusable_too, struct ls_backups *out,
                           struct ls_error *err)
{
    LS_AUTO char *dir = ls_ctl_format("%s/backups", store);
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    enum ls_rc rc = ls_file_list_dir(dir, "", "Z", &list, err);
    bool has_objects = false;

    *out = (struct ls_backups){.items = ls_alloc((list.count + 1) * sizeof(*out->items))};
    if (rc == LS_E_NOTFOUND) {
        rc = ls_error_set(err, LS_E_IO,
                          "%s has no backups. Mount its disk, or run 'lockstepctl backup'", store);
    }
    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        struct ls_backup *b = &out->items[out->count];
        struct ls_error why;
        bool is_dir = true;

        *b = (struct ls_backup){.name = ls_ctl_format("%s", list.names[i]),
                                .dir = ls_ctl_format("%s/%s", dir, list.names[i])};
        (void)ls_file_is_dir(b->dir, &is_dir, NULL);
        if (!is_dir || (b->name[0] != '2' && ls_backup_name_time(b->name) < 0)) {
            has_objects |= ls_backup_name_time(b->name) >= 0;
            free_backup(b);
            continue;
        }
        if (read_record(b, &why) != LS_OK && why.code != LS_E_NOTFOUND) {
            json_decref(b->record);
            b->record = NULL;
            b->damage = ls_ctl_format("%s", why.text);
        }
        if (b->record != NULL || unusable_too) {
            out->count++;
        } else {
            free_backup(b);
        }
    }
    if (has_objects && out->count == 0) {
        rc = ls_error_set(err, LS_E_INVAL, "%s is an archive of objects. Name it as file://%s",
                          store, store);
    }
    ls_backups_sort(out);
    return rc;
}

bool ls_backups_warn(const struct ls_backups *list)
{
    bool newest = false;

    for (size_t i = 0; i < list->count; i++) {
        const struct ls_backup *b = &list->items[i];

        if (b->damage != NULL) {
            ls_ctl_warn("Backup %s cannot be used: %s", b->name, b->damage);
        }
        newest = b->damage != NULL || (newest && b->record == NULL);
    }
    return newest;
}

void ls_backups_free(struct ls_backups *list)
{
    for (size_t i = 0; i < list->count; i++) {
        free_backup(&list->items[i]);
    }
    free(list->items);
    *list = (struct ls_backups){};
}

static enum ls_rc add_size(void *ctx, const struct ls_folder_entry *e, struct ls_error *err)
{
    *(int64_t *)ctx += e->is_dir ? 0 : (int64_t)e->size;
    return LS_OK;
}

int64_t ls_backup_size(const char *dir)
{
    int64_t size = 0;

    (void)ls_folder_walk(dir, add_size, &size, NULL);
    return size;
}

static enum ls_rc refuse_entry(void *ctx, const struct ls_folder_entry *e, struct ls_error *err)
{
    return strcmp(e->relative, LS_FOLDER_LOST) == 0 ? LS_OK : LS_E_EXISTS;
}

enum ls_rc ls_store_make_folder(const char *path, const char *datadir, struct ls_error *err)
{
    enum ls_rc rc = ls_tree_make_dir(path, LS_TREE_PRIVATE, err);

    if (rc == LS_OK ||
        (rc == LS_E_EXISTS && ls_folder_walk(path, refuse_entry, NULL, NULL) == LS_OK)) {
        (void)ls_folder_give(path, datadir, NULL);
    }
    return rc == LS_E_EXISTS ? LS_OK : rc;
}

enum ls_rc ls_store_lock(const char *store, const char *part, int *fd, struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s/lock", store, part);
    enum ls_rc rc = ls_file_open(path, LS_FILE_WRITE | LS_FILE_CREATE, fd, err);

    if (rc == LS_OK && (rc = ls_file_lock(*fd, path, err)) != LS_OK) {
        ls_file_close(*fd);
        *fd = -1;
    }
    if (rc == LS_E_BUSY) {
        (void)ls_error_set(err, rc, "another lockstepctl is writing to %s/%s", store, part);
    }
    return rc;
}

char *ls_store_read_tail(const char *path, size_t most)
{
    char *text = ls_alloc(most + 1);
    uint64_t size = 0;
    size_t got;
    LS_AUTO_FD int fd = -1;

    if (ls_file_open(path, LS_FILE_READ, &fd, NULL) == LS_OK &&
        ls_file_size(fd, &size, path, NULL) == LS_OK) {
        (void)ls_file_read_at(fd, text, most, size > most ? size - most : 0, &got, path, NULL);
    }
    return text;
}

void ls_store_show_output(const char *path)
{
    LS_AUTO char *text = ls_store_read_tail(path, OUTPUT_BYTES_SHOWN);
    char *cursor = text, *line;

    for (bool cut = strlen(text) == OUTPUT_BYTES_SHOWN; (line = ls_text_next_line(&cursor)) != NULL;
         cut = false) {
        /* mariabackup prints these parameters, and one may be the key file's password. */
        if (!cut && line[0] != '\0' && strstr(line, "Encryption plugin parameter") == NULL) {
            ls_ctl_warn("| %s", line);
        }
    }
}

/* ---- timelines ---- */

#define TIMELINES_MAX 100000

int ls_timeline_newest(const char *dir)
{
    LS_AUTO char *logs = ls_ctl_format("%s/log", dir);
    char *end;
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    long newest = 0;

    (void)ls_file_list_dir(logs, "", "", &list, NULL);
    for (size_t i = 0; i < list.count; i++) {
        long number = strtol(list.names[i], &end, 10);

        newest = *end == '\0' && number > newest && number < TIMELINES_MAX ? number : newest;
    }
    return (int)newest;
}

char *ls_timeline_dir(const char *dir, int number)
{
    return ls_ctl_format("%s/log/%d", dir, number);
}

int64_t ls_timeline_reported_end(const char *dir, int number)
{
    json_auto_t *state = ls_store_archiver_state(dir);

    return ls_ctl_json_number(state, "timeline", 0) == number
               ? ls_ctl_json_number(state, "seqno", 0)
               : 0;
}

enum ls_rc ls_timeline_check_newest(const char *dir, struct ls_error *err)
{
    json_auto_t *state = ls_store_archiver_state(dir);
    int64_t number = ls_ctl_json_number(state, "timeline", 0);

    return number <= ls_timeline_newest(dir)
               ? LS_OK
               : ls_error_set(err, LS_E_CORRUPT,
                              "the archived log in %s/log/%" PRId64 " is missing", dir, number);
}

enum ls_rc ls_timeline_check_end(const struct ls_history *h, int64_t reported, struct ls_error *err)
{
    /* While an outcome is open, only the scout has come to the end. */
    int64_t end = h->open != 0 ? ls_log_reader_pos(h->scout).seqno : h->seqno;

    if (end < reported) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "the log in %s is corrupt: it ends at seqno %" PRId64
                            ", but was archived up to %" PRId64,
                            h->files.dir, end, reported);
    }
    return LS_OK;
}

enum ls_rc ls_timeline_position(const struct ls_log_files *log, uint64_t index,
                                struct ls_log_pos *out, struct ls_error *err)
{
    struct ls_log_reader *r = ls_log_reader_create(log);

    if (r == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory to read the log");
    }
    enum ls_rc rc = ls_log_reader_seek_index(r, index, err);
    *out = ls_log_reader_pos(r);
    ls_log_reader_destroy(r);
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

enum ls_rc ls_timeline_end(const struct ls_log_files *log, struct ls_log_pos *out,
                           struct ls_error *err)
{
    return ls_timeline_position(log, UINT64_MAX, out, err);
}

enum ls_rc ls_timeline_relate(const struct ls_log_files *log, const struct ls_log_pos *pos,
                              enum ls_relation *out, struct ls_error *err)
{
    struct ls_log_pos found = {};

    *out = LS_RELATION_BEGINS_AFTER;
    if (log->parts[0].index > pos->index) {
        return LS_OK;
    }
    enum ls_rc rc = ls_timeline_position(log, pos->index, &found, err);
    *out = found.index < pos->index                    ? LS_RELATION_ENDS_BEFORE
           : ls_hash128_equal(found.chain, pos->chain) ? LS_RELATION_CONTAINS
                                                       : LS_RELATION_DIFFERS;
    return rc;
}
