/* Waits for the end of the command's session, and looks at the table; see change_table.h.
 *
 * lockstep-change.dat is a u64, the hash of the table's file at BEGIN, and then that record. */
#include "plugin/provider/ddl/change_table.h"

#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/definitions.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FILE_NAME "lockstep-change.dat"
#define FILE_MAX (sizeof(uint64_t) + LS_CHANGE_RECORD_MAX)
#define NAME_SIZE 256
#define POLL_US 100000
#define FREE_LOOKS 10 /* lets `alter --cancel` take the lock from the session that it ends */

struct subject {
    const char *data_dir;
    char db[NAME_SIZE], table[NAME_SIZE];
    uint64_t before; /* 0: unknown */
    bool sees_locks;
    bool restarted; /* no session of this process can be admitted */
};

struct ls_table_watch {
    ls_mutex lock;
    ls_cond changed;
    struct subject subject;
    unsigned round; /* counts the changes; a thread works for one */
    unsigned free_looks;
    bool done;
    enum ls_change_table result;
    ls_thread thread;
    bool has_thread, thread_ended;
    unsigned thread_round;
};

/* 0: the file is missing or cannot be read. */
static uint64_t hash_file(const struct subject *s)
{
    const wsrep_buf_t parts[] = {{s->db, strlen(s->db)}, {s->table, strlen(s->table)}};
    struct ls_definitions d;
    size_t size;
    void *note = ls_note_make(&(wsrep_key_t){parts, 2}, 1, 0, &size);

    ls_definitions_read(s->data_dir, note, size, &d);
    free(note);
    return d.first_exists ? ls_definitions_fingerprint(&d) : 0;
}

enum ls_change_table ls_table_watch_look(struct ls_table_watch *w)
{
    ls_mutex_lock(&w->lock);
    struct subject s = w->subject;
    ls_mutex_unlock(&w->lock);
    uint64_t now = s.before != 0 ? hash_file(&s) : 0;

    return now == 0          ? LS_CHANGE_TABLE_UNKNOWN
           : now == s.before ? LS_CHANGE_TABLE_OLD
                             : LS_CHANGE_TABLE_NEW;
}

static void find_session(void *found, const struct ls_table_lock *lock)
{
    *(bool *)found =
        *(bool *)found || (lock->name != NULL && strcmp(lock->name, LS_CHANGE_LOCK) == 0);
}

/* False: the change has ended first. */
static bool await_free_lock(struct ls_table_watch *w)
{
    bool current = true, is_free = false;

    while (current && !is_free) {
        bool found = false;
        ls_table_locks_each(find_session, &found);
        ls_mutex_lock(&w->lock);
        current = w->round == w->thread_round;
        if (current) {
            w->free_looks = found ? 0 : w->free_looks + 1;
            is_free = w->free_looks >= FREE_LOOKS;
        }
        if (current && !is_free) {
            (void)ls_cond_wait_until(&w->changed, &w->lock, ls_clock_us() + POLL_US);
        }
        ls_mutex_unlock(&w->lock);
    }
    return current;
}

static bool await_session(struct ls_table_watch *w)
{
    struct ls_own_connection c;
    bool gone = ls_table_locks_attach(&c) && await_free_lock(w);

    ls_own_connection_detach(&c);
    return gone;
}

static void *run(void *arg)
{
    struct ls_table_watch *w = arg;

    ls_mutex_lock(&w->lock);
    bool restarted = w->subject.restarted, sees_locks = w->subject.sees_locks;
    ls_mutex_unlock(&w->lock);
    bool gone = restarted || (sees_locks && await_session(w));
    enum ls_change_table result = gone ? ls_table_watch_look(w) : LS_CHANGE_TABLE_UNKNOWN;
    ls_mutex_lock(&w->lock);
    if (w->round == w->thread_round) {
        w->result = result;
        w->done = true;
    }
    w->thread_ended = true;
    ls_mutex_unlock(&w->lock);
    return NULL;
}

/* A thread that still runs is not waited for: it may need a mutex that SET GLOBAL holds. */
bool ls_table_watch_result(struct ls_table_watch *w, enum ls_change_table *out)
{
    ls_mutex_lock(&w->lock);
    if (w->has_thread && w->thread_ended) {
        ls_thread_join(w->thread);
        w->has_thread = w->thread_ended = false;
    }
    if (!w->done && !w->has_thread) {
        w->done = w->subject.before == 0;
        w->thread_round = w->round;
        w->has_thread = !w->done && ls_thread_start(&w->thread, "ls-change", run, w);
    }
    bool done = w->done;
    *out = w->result;
    ls_mutex_unlock(&w->lock);
    return done;
}

bool ls_table_watch_admit(struct ls_table_watch *w)
{
    ls_mutex_lock(&w->lock);
    bool in_time = w->free_looks < FREE_LOOKS;
    w->free_looks = in_time ? 0 : w->free_looks;
    ls_mutex_unlock(&w->lock);
    return in_time;
}

static void set_subject(struct ls_table_watch *w, const struct subject *s)
{
    ls_mutex_lock(&w->lock);
    w->subject = *s;
    w->round++;
    w->free_looks = 0;
    w->done = false;
    w->result = LS_CHANGE_TABLE_UNKNOWN;
    ls_cond_broadcast(&w->changed);
    ls_mutex_unlock(&w->lock);
}

static struct subject subject_of(const char *data_dir, const struct ls_change_record *begin)
{
    struct subject s = {.data_dir = data_dir};

    snprintf(s.db, sizeof(s.db), "%.255s", begin->names);
    snprintf(s.table, sizeof(s.table), "%.255s", begin->names + strlen(begin->names) + 1);
    return s;
}

static const char *path_in(const char *dir, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/" FILE_NAME, dir);
    return path;
}

enum ls_rc ls_table_watch_begin(struct ls_table_watch *w, const char *data_dir, const char *dir,
                                const struct ls_change_record *begin, struct ls_error *err)
{
    struct subject s = subject_of(data_dir, begin);
    uint8_t *bytes = ls_alloc_raw(FILE_MAX);

    s.before = hash_file(&s);
    s.sees_locks = ls_table_locks_known();
    set_subject(w, &s);
    struct ls_writer out = ls_writer_init(bytes, FILE_MAX);
    ls_put_u64(&out, s.before);
    (void)ls_change_encode(begin, &out); /* any record fits */
    enum ls_rc rc =
        ls_file_replace(path_in(dir, (char[PATH_MAX]){}), bytes, (size_t)(out.pos - bytes), err);
    free(bytes);
    return rc;
}

bool ls_table_watch_load(struct ls_table_watch *w, const char *data_dir, const char *dir,
                         struct ls_change_record *begin)
{
    char *bytes;
    size_t size;

    if (ls_file_read_small(path_in(dir, (char[PATH_MAX]){}), FILE_MAX, &bytes, &size, NULL) !=
        LS_OK) {
        return false;
    }
    struct ls_reader in = ls_reader_init(bytes, size);
    uint64_t before = ls_get_u64(&in);
    bool ok = !in.failed && ls_change_decode(in.pos, ls_reader_left(&in), begin) && begin->settles;
    if (ok) {
        struct subject s = subject_of(data_dir, begin);
        s.before = before;
        s.restarted = true;
        set_subject(w, &s);
    } else {
        memset(begin, 0, sizeof(*begin));
    }
    free(bytes);
    return ok;
}

enum ls_rc ls_table_watch_end(struct ls_table_watch *w, const char *dir, struct ls_error *err)
{
    set_subject(w, &(struct subject){});
    enum ls_rc rc = ls_file_unlink(path_in(dir, (char[PATH_MAX]){}), err);
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

struct ls_table_watch *ls_table_watch_create(void)
{
    struct ls_table_watch *w = ls_alloc(sizeof(*w));

    ls_mutex_init(&w->lock);
    ls_cond_init(&w->changed);
    return w;
}

void ls_table_watch_destroy(struct ls_table_watch *w)
{
    set_subject(w, &(struct subject){});
    if (w->has_thread) {
        ls_thread_join(w->thread);
    }
    ls_cond_destroy(&w->changed);
    ls_mutex_destroy(&w->lock);
    free(w);
}
