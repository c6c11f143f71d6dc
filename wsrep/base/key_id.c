/* See key_id.h. */
#include "wsrep/base/key_id.h"

#include "wsrep/base/text.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#define LAST 15
#define BLANKS " \t\r"

bool ls_key_id_is_zero(const struct ls_key_id *k)
{
    static const struct ls_key_id zero;

    return memcmp(k, &zero, sizeof(zero)) == 0;
}

bool ls_key_id_is_ca(const struct ls_key_id *k)
{
    return (k->b[LAST] & 1) != 0;
}

bool ls_key_id_same(const struct ls_key_id *a, const struct ls_key_id *b)
{
    return memcmp(a->b, b->b, LAST) == 0 && (a->b[LAST] | 1) == (b->b[LAST] | 1) &&
           !ls_key_id_is_zero(a) && !ls_key_id_is_zero(b);
}

struct ls_key_id_text ls_key_id_text(const struct ls_key_id *k)
{
    struct ls_key_id_text out = {""};

    for (size_t i = 0; i < sizeof(k->b) && !ls_key_id_is_zero(k); i++) {
        (void)snprintf(out.text + 2 * i, 3, "%02x", k->b[i]);
    }
    return out;
}

bool ls_key_id_parse(const char *text, size_t size, struct ls_key_id *out)
{
    if (size == 2 * sizeof(out->b) && ls_text_from_hex(text, out->b, sizeof(out->b))) {
        return true;
    }
    *out = (struct ls_key_id){};
    return false;
}

bool ls_key_list_has(const struct ls_key_list *l, const struct ls_key_id *k)
{
    for (uint32_t i = 0; i < l->count; i++) {
        if (ls_key_id_same(&l->keys[i], k)) {
            return true;
        }
    }
    return false;
}

void ls_key_list_add(struct ls_key_list *l, const struct ls_key_id *k)
{
    if (ls_key_id_is_zero(k) || ls_key_list_has(l, k)) {
        return;
    }
    if (l->count == LS_KEY_LIST_MAX) {
        memmove(l->keys, l->keys + 1, --l->count * sizeof(l->keys[0]));
    }
    l->keys[l->count++] = *k;
}

/* *key stays zero if the line is of another kind. */
static bool read_line(const char *line, const char *kind, struct ls_key_id *key)
{
    *key = (struct ls_key_id){};
    if (strncasecmp(line, kind, strlen(kind)) != 0) {
        return true;
    }
    line += strlen(kind);
    line += strspn(line, BLANKS);
    return ls_key_id_parse(line, strcspn(line, BLANKS "\n"), key);
}

unsigned ls_key_lines_parse(const char *text, struct ls_key_lines *out)
{
    struct ls_key_id trusted, revoked, next;

    memset(out, 0, sizeof(*out));
    text += ls_text_mark_size(text, SIZE_MAX);
    for (unsigned number = 1; *text != '\0'; number++) {
        text += strspn(text, BLANKS);
        if (!read_line(text, LS_KEY_LINE_TRUSTED, &trusted) ||
            !read_line(text, LS_KEY_LINE_REVOKED, &revoked) ||
            !read_line(text, LS_KEY_LINE_NEXT, &next)) {
            return number;
        }
        ls_key_list_add(&out->trusted, &trusted);
        ls_key_list_add(&out->revoked, &revoked);
        out->next = ls_key_id_is_zero(&next) ? out->next : next;
        text += strcspn(text, "\n");
        text += *text == '\n';
    }
    return 0;
}
