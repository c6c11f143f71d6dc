/* See barrier.h. */
#include "plugin/records/barrier.h"

#include <string.h>

struct cursor {
    const char *at, *end;
};

static bool take(struct cursor *c, const char *text)
{
    size_t len = strlen(text);
    bool has = (size_t)(c->end - c->at) >= len && memcmp(c->at, text, len) == 0;

    c->at += has ? len : 0;
    return has;
}

static size_t take_digits(struct cursor *c)
{
    const char *start = c->at;

    while (c->at < c->end &&
           ((*c->at >= '0' && *c->at <= '9') || (*c->at >= 'a' && *c->at <= 'f'))) {
        c->at++;
    }
    return (size_t)(c->at - start);
}

bool ls_barrier_read(const char *text, size_t len, struct ls_barrier *out)
{
    struct cursor c = {text, text + len};

    *out = (struct ls_barrier){};
    if (take(&c, "DROP TABLE IF EXISTS `lockstepctl`.`" LS_BARRIER_REPAIR_TABLE)) {
        out->kind = LS_BARRIER_REPAIR;
    } else if (take(&c, LS_BARRIER_ROWS_BEGIN)) {
        out->kind = LS_BARRIER_ROWS;
    } else if (!take(&c, "DROP TABLE IF EXISTS `lockstepctl`.`verify_barrier_")) {
        return false;
    }
    const char *id = c.at;
    if (take_digits(&c) != LS_BARRIER_ID_DIGITS || !take(&c, "`")) {
        return false;
    }
    memcpy(out->id, id, LS_BARRIER_ID_DIGITS);
    if (out->kind != LS_BARRIER_ROWS) {
        return c.at == c.end;
    }
    if (!take(&c, LS_BARRIER_COMMENT_BEGIN)) {
        return false;
    }
    out->digits = c.at;
    out->digit_count = take_digits(&c);
    return take(&c, LS_BARRIER_COMMENT_END) && c.at == c.end;
}

bool ls_barrier_is(const char *text, size_t len)
{
    struct ls_barrier ignored;

    return ls_barrier_read(text, len, &ignored);
}
