/* Finds sequences of tokens in SQL text. Blanks and comments do not count. */
#ifndef LS_CTL_SCHEMA_SQL_TOKENS_H
#define LS_CTL_SCHEMA_SQL_TOKENS_H

#include <stdbool.h>
#include <stddef.h>

struct ls_tokens {
    const char *at, *end;
    size_t size;          /* of the token at hand; 0 at the end */
    bool plain_backslash; /* it escapes nothing */
};

struct ls_tokens ls_tokens_of(const char *text, size_t size);
void ls_tokens_advance(struct ls_tokens *s);
/* The next tokens are those of the pattern, in any case. A ? stands for any token. */
bool ls_tokens_is_at(struct ls_tokens s, const char *pattern);
/* Advances to one of the patterns, or to the end, and returns that place. other may be NULL. */
const char *ls_tokens_seek(struct ls_tokens *s, const char *pattern, const char *other);

#endif
