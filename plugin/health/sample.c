/* A reference-counted snapshot of a server's status variables. */
#include "plugin/health/sample.h"

#include "plugin/health/text.h"
#include "plugin/problems/public.h"
#include "plugin/records/rotation.h"
#include "wsrep/base/options.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define VALUES_MAX 512
#define TEXT_MAX (64 * 1024)

struct ls_health_sample {
    atomic_uint refs;
    size_t count, used;
    bool failed;
    struct {
        const char *name, *value;
    } values[VALUES_MAX];
    char text[TEXT_MAX];
};

struct ls_health_sample *ls_health_sample_create(void)
{
    struct ls_health_sample *s = malloc(sizeof(*s));

    if (s != NULL) {
        atomic_init(&s->refs, 1);
        s->count = s->used = 0;
        s->failed = false;
    }
    return s;
}

struct ls_health_sample *ls_health_sample_ref(struct ls_health_sample *s)
{
    atomic_fetch_add(&s->refs, 1);
    return s;
}

void ls_health_sample_unref(struct ls_health_sample *s)
{
    if (s != NULL && atomic_fetch_sub(&s->refs, 1) == 1) {
        free(s);
    }
}

static const char *keep(struct ls_health_sample *s, const char *text)
{
    size_t size = strlen(text) + 1;
    char *at = s->text + s->used;

    if (size > sizeof(s->text) - s->used) {
        return NULL;
    }
    memcpy(at, text, size);
    ls_health_text_tidy(at);
    s->used += size;
    return at;
}

void ls_health_sample_add(struct ls_health_sample *s, const char *name, const char *value)
{
    const char *kept_name, *kept_value;

    if (s->failed || s->count == VALUES_MAX) {
        return;
    }
    kept_name = keep(s, name);
    kept_value = kept_name != NULL ? keep(s, value) : NULL;
    if (kept_value != NULL) {
        s->values[s->count].name = kept_name;
        s->values[s->count++].value = kept_value;
    }
}

void ls_health_sample_fail(struct ls_health_sample *s, const char *why)
{
    s->failed = true;
    s->count = 0;
    s->used = (size_t)snprintf(s->text, sizeof(s->text), "%s", why);
    ls_health_text_tidy(s->text);
}

/* The errors of the server and of its client library quote each account that they name. */
static void copy_failure(struct ls_health_sample *to, const char *why)
{
    const char *quote = strstr(why, " '");

    to->failed = true;
    snprintf(to->text, sizeof(to->text), "%.*s%s",
             (int)(quote != NULL ? (size_t)(quote - why) : strlen(why)), why,
             quote != NULL ? " " LS_PUBLIC_HIDDEN : "");
}

struct ls_health_sample *ls_health_sample_public(const struct ls_health_sample *s)
{
    struct ls_health_sample *copy = ls_health_sample_create();

    if (copy != NULL && s->failed) {
        copy_failure(copy, s->text);
    }
    for (size_t i = 0; copy != NULL && i < s->count; i++) {
        char *value = ls_public_value(s->values[i].name, s->values[i].value);

        ls_health_sample_add(copy, s->values[i].name, value);
        free(value);
    }
    return copy;
}

const char *ls_health_sample_failure(const struct ls_health_sample *s)
{
    return s->failed ? s->text : NULL;
}

static const char *find(const struct ls_health_sample *s, const char *name)
{
    for (size_t i = 0; i < s->count; i++) {
        if (strcasecmp(s->values[i].name, name) == 0) {
            return s->values[i].value;
        }
    }
    return NULL;
}

const char *ls_health_sample_find(const struct ls_health_sample *s, const char *name)
{
    const char *of_member = ls_rotation_member_value(name, find(s, "wsrep_local_state_comment"));

    return of_member != NULL ? of_member : find(s, name);
}

bool ls_health_sample_is_on(const struct ls_health_sample *s, const char *name)
{
    const char *value = ls_health_sample_find(s, name);
    bool on = false;

    if (value == NULL || value[0] == '\0') {
        return false;
    }
    if (ls_option_parse_bool(value, &on)) {
        return on;
    }
    /* MariaDB 12 has levels (NO_LOCK, NO_LOCK_NO_ADMIN), and each of them refuses writes. */
    return strcmp(name, "read_only") == 0;
}

int64_t ls_health_sample_number(const struct ls_health_sample *s, const char *name, int64_t other)
{
    const char *value = ls_health_sample_find(s, name);
    char *end;
    long long n;

    if (value == NULL) {
        return other;
    }
    errno = 0;
    n = strtoll(value, &end, 10);
    return errno == 0 && end != value && *end == '\0' ? n : other;
}

json_t *ls_health_sample_rows(const struct ls_health_sample *s, const char *prefix)
{
    json_t *rows = json_array();
    char name[100];

    for (unsigned i = 0; i < VALUES_MAX; i++) {
        snprintf(name, sizeof(name), "%s_%02u", prefix, i);
        const char *text = ls_health_sample_find(s, name);
        if (text == NULL) {
            break;
        }
        json_t *row = json_loads(text, 0, NULL);
        if (json_is_object(row)) {
            json_array_append(rows, row);
        }
        json_decref(row);
    }
    return rows;
}
