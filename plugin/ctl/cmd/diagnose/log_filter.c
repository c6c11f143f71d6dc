/* A format is kept with TEXT, DECIMAL or HEX in place of each conversion. */
#include "plugin/ctl/cmd/diagnose/log_filter.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"

#include <ctype.h>
#include <regex.h>
#include <string.h>

#define TEXT '\1'
#define DECIMAL '\2'
#define HEX '\3'
/* The bytes of a format's own. Fewer could match a row by chance, above all behind a TEXT. */
#define WORDS_MIN 8
#define LOOSE_WORDS_MIN 16
constexpr size_t LEAD_SIZE = 4; /* of a message, by which its format is found within a string */
#define FILLS_MAX 24
#define DEPTH_MAX 3
#define STEPS_MAX 200 /* of the search for one format's fills */

#define HEAD                                                                                       \
    "^([0-9]{4}-[0-9]{2}-[0-9]{2}|[0-9]{6}) +[0-9:]{7,8} +([0-9]+ )?\\[(Note|Warning|ERROR)\\] "   \
    "(WSREP: |InnoDB: )?"
#define FRAME "^[-+./:?_[:alnum:]]+\\([][ &()*+,.:<>_~[:alnum:]]*\\) ?\\[0x[0-9a-f]+\\]$"

struct format {
    char *pattern;
    size_t words;
    bool is_own;
};

struct ls_log_filter {
    struct format *formats; /* the most words first */
    size_t count, capacity;
    json_t *names;
    struct ls_ctl_buf strings; /* the provider's, each with its NUL */
    regex_t head, frame;
};

struct ls_log_filter *ls_log_filter_new(void)
{
    struct ls_log_filter *f = ls_alloc(sizeof(*f));
    const bool is_valid =
        regcomp(&f->head, HEAD, REG_EXTENDED) == 0 && regcomp(&f->frame, FRAME, REG_EXTENDED) == 0;

    LS_ASSERT(is_valid);
    f->names = json_object();
    return f;
}

void ls_log_filter_free(struct ls_log_filter **filter)
{
    struct ls_log_filter *f = *filter;

    for (size_t i = 0; i < f->count; i++) {
        free(f->formats[i].pattern);
    }
    free(f->formats);
    json_decref(f->names);
    ls_ctl_buf_free(&f->strings);
    regfree(&f->head);
    regfree(&f->frame);
    free(f);
}

/* ---- learning ---- */

void ls_log_filter_add_name(struct ls_log_filter *f, const char *name)
{
    (void)json_object_set_new(f->names, name, json_true());
}

static char kind_of(char conversion)
{
    return (char)(strchr("diufg", conversion) != NULL ? DECIMAL
                  : strchr("xXp", conversion) != NULL ? HEX
                                                      : TEXT);
}

/* The pattern is NULL if the text is no format that can be used, and otherwise for free(). */
static struct format format_of(const char *text, bool is_own)
{
    LS_AUTO char *pattern = ls_alloc(strlen(text) + 1);
    size_t len = 0, words = 0, fills = 0;

    for (text += strncmp(text, "WSREP: ", 7) == 0 ? 7 : 0; *text != '\0'; text++) {
        if (*text != '%' || text[1] == '%') {
            text += *text == '%';
            pattern[len++] = *text;
            words++;
            continue;
        }
        text += 1 + strspn(text + 1, "-+#0123456789.*`hlzjt");
        if (*text == '\0' || ++fills > FILLS_MAX) {
            return (struct format){};
        }
        if (len == 0 || pattern[len - 1] != TEXT) { /* where a text ends is not known */
            pattern[len++] = kind_of(*text);
        }
    }
    if (words >= WORDS_MIN && strchr(pattern, ' ') != NULL &&
        (pattern[0] != TEXT || (is_own && words >= LOOSE_WORDS_MIN))) {
        return (struct format){ls_strdup(pattern), words, is_own};
    }
    return (struct format){};
}

static void add_format(struct ls_log_filter *f, const char *text, bool is_own)
{
    const struct format format = format_of(text, is_own);

    if (format.pattern == NULL) {
        return;
    }
    if (f->count == f->capacity) {
        f->capacity = 2 * f->capacity + 1024;
        f->formats = ls_resize_array(f->formats, f->capacity, sizeof(*f->formats));
    }
    f->formats[f->count++] = format;
}

static int most_words_first(const void *a, const void *b)
{
    const size_t x = ((const struct format *)a)->words, y = ((const struct format *)b)->words;

    return x > y ? -1 : x < y;
}

void ls_log_filter_learn(struct ls_log_filter *f, const char *bytes, size_t size, bool is_own)
{
    char text[2048];
    size_t len = 0;

    for (size_t i = 0; i < size; i++) {
        if (bytes[i] >= ' ' && bytes[i] <= '~' && len + 1 < sizeof(text)) {
            text[len++] = bytes[i];
            continue;
        }
        text[len] = '\0';
        if (len >= WORDS_MIN && (bytes[i] == '\0' || bytes[i] == '\n')) {
            add_format(f, text, is_own);
        }
        if (len >= 2 && bytes[i] == '\0' && is_own) {
            ls_ctl_buf_bytes(&f->strings, text, len + 1);
        }
        len = 0;
    }
    if (f->count > 0) {
        qsort(f->formats, f->count, sizeof(*f->formats), most_words_first);
    }
}

/* ---- matching ---- */

static bool is_name(const struct ls_log_filter *f, const char *text, size_t len)
{
    LS_AUTO char *name = ls_ctl_format("%.*s", (int)len, text);

    return len > 0 && json_object_get(f->names, name) != NULL;
}

/* Whether it is a name, "INDEX (NAME)", "NAME:SEQNO", or a string of the provider. The linker
 * stores a string as the end of another where it can. A number alone may be a key. */
static bool is_known(const struct ls_log_filter *f, const char *text)
{
    const size_t len = strlen(text), index = strspn(text, "0123456789.-");
    const char *colon = strrchr(text, ':');

    if (index == len) {
        return len == 0;
    }
    if (strncmp(text + index, " (", 2) == 0 && text[len - 1] == ')' &&
        is_name(f, text + index + 2, len - index - 3)) {
        return true;
    }
    if (colon != NULL && colon[1 + strspn(colon + 1, "0123456789-")] == '\0' &&
        is_name(f, text, (size_t)(colon - text))) {
        return true;
    }
    return is_name(f, text, len) ||
           memmem(ls_ctl_buf_text(&f->strings), f->strings.size, text, len + 1) != NULL;
}

struct match {
    const char *ends[FILLS_MAX]; /* of each fill */
    int steps;
};

static size_t number_size(const char *pattern, const char *text)
{
    const char kind = pattern[0];
    const size_t blanks = strspn(text, " ");
    const size_t digits =
        strspn(text + blanks, kind == HEX ? "0123456789abcdefABCDEFx" : "0123456789-");
    const char *rest = text + blanks + digits;
    const size_t fraction =
        kind == DECIMAL && pattern[1] != '.' && rest[0] == '.' ? strspn(rest + 1, "0123456789") : 0;

    return digits > 0 ? blanks + digits + fraction + (fraction > 0) : 0;
}

/* Whether the text begins as the pattern says. A TEXT is as short as possible, unless it is last.
 */
/* NOLINTNEXTLINE(misc-no-recursion): once for each fill */
static bool matches(const char *pattern, const char *text, size_t fill, struct match *m)
{
    for (; *pattern > HEX; pattern++, text++) {
        if (*pattern != *text) {
            return false;
        }
    }
    if (*pattern == '\0') {
        return true;
    }
    if (*pattern != TEXT) {
        m->ends[fill] = text + number_size(pattern, text);
        return m->ends[fill] > text && matches(pattern + 1, m->ends[fill], fill + 1, m);
    }
    for (const char *end = text; (end = strchr(end, pattern[1])) != NULL && m->steps++ < STEPS_MAX;
         end++) {
        m->ends[fill] = end;
        if (matches(pattern + 1, end, fill + 1, m)) {
            return true;
        }
    }
    return false;
}

/* Returns the pattern of a message whose format is the end of one of the provider's strings, for
 * free(), or NULL. The linker merges such strings, and puts no NUL behind a printable constant. */
static char *find_in_strings(const struct ls_log_filter *f, const char *text, struct match *m)
{
    const char *at = ls_ctl_buf_text(&f->strings), *end = at + f->strings.size;

    if (strnlen(text, LEAD_SIZE) < LEAD_SIZE) {
        return NULL;
    }
    for (; (at = memmem(at, (size_t)(end - at), text, LEAD_SIZE)) != NULL; at++) {
        char *pattern = format_of(at, true).pattern;

        m->steps = 0;
        if (pattern != NULL && matches(pattern, text, 0, m)) {
            return pattern;
        }
        free(pattern);
    }
    return NULL;
}

/* What stands between quotes is a value, even if it reads like a name. The server's formats serve
 * only for a whole message: some are SQL, and could match a statement with its numbers. */
/* NOLINTNEXTLINE(misc-no-recursion): up to DEPTH_MAX */
static void add_filtered(const struct ls_log_filter *f, const char *text, int depth,
                         struct ls_ctl_buf *out)
{
    const char *found = NULL;
    struct match m;

    if (is_known(f, text)) {
        ls_ctl_buf_add(out, "%s", text);
        return;
    }
    for (size_t i = 0; found == NULL && depth < DEPTH_MAX && i < f->count; i++) {
        m.steps = 0;
        if ((depth == 0 || f->formats[i].is_own) && matches(f->formats[i].pattern, text, 0, &m)) {
            found = f->formats[i].pattern;
        }
    }
    LS_AUTO char *inner = found == NULL && depth == 0 ? find_in_strings(f, text, &m) : NULL;
    found = found != NULL ? found : inner;
    if (found == NULL) {
        ls_ctl_buf_add(out, "?");
        return;
    }
    const char *const *end = m.ends;
    for (const char *p = found; *p != '\0'; p++) {
        const size_t size = *p > HEX ? 1 : (size_t)(*end++ - text);
        LS_AUTO char *fill = *p == TEXT ? ls_ctl_format("%.*s", (int)size, text) : NULL;

        if (fill == NULL) {
            ls_ctl_buf_bytes(out, text, size);
        } else if (p > found && strchr("'\"", p[-1]) != NULL) {
            ls_ctl_buf_add(out, "?");
        } else {
            add_filtered(f, fill, depth + 1, out);
        }
        text += size;
    }
    add_filtered(f, text, depth + 1, out);
}

void ls_log_filter_message(const struct ls_log_filter *f, const char *text, struct ls_ctl_buf *out)
{
    add_filtered(f, text, 0, out);
}

static void add_gap(size_t *left_out, struct ls_ctl_buf *out)
{
    if (*left_out > 0) {
        ls_ctl_buf_add(out, "(%zu line%s left out)\n", *left_out, *left_out == 1 ? "" : "s");
    }
    *left_out = 0;
}

void ls_log_filter_lines(const struct ls_log_filter *f, char *lines, struct ls_ctl_buf *out)
{
    size_t left_out = 0;
    regmatch_t head;

    for (const char *line; (line = ls_text_next_line(&lines)) != NULL;) {
        if (regexec(&f->head, line, 1, &head, 0) != 0 &&
            regexec(&f->frame, line, 1, &head, 0) != 0) {
            left_out++;
            continue;
        }
        add_gap(&left_out, out);
        ls_ctl_buf_bytes(out, line, (size_t)head.rm_eo);
        ls_log_filter_message(f, line + head.rm_eo, out);
        ls_ctl_buf_add(out, "\n");
    }
    add_gap(&left_out, out);
}
