/* Names a public key, and the lines in a CA file that trust or revoke one (rule 52). OpenSSL skips
 * such lines, as it does all text outside a certificate. */
#ifndef LS_BASE_KEY_ID_H
#define LS_BASE_KEY_ID_H

#include <stddef.h>
#include <stdint.h>

/* The start of the key's SHA-256. The last bit is set instead if it is a CA's key. Zero: none. */
struct ls_key_id {
    uint8_t b[16];
};

bool ls_key_id_is_zero(const struct ls_key_id *k);
bool ls_key_id_is_ca(const struct ls_key_id *k);
/* The same key, whether or not it is used as a CA's. A zero id equals none. */
bool ls_key_id_same(const struct ls_key_id *a, const struct ls_key_id *b);

/* In hex; "" for zero. Use as ls_key_id_text(&k).text. */
struct ls_key_id_text {
    char text[33];
};
struct ls_key_id_text ls_key_id_text(const struct ls_key_id *k);
bool ls_key_id_parse(const char *text, size_t size, struct ls_key_id *out);

#define LS_KEY_LIST_MAX 512

struct ls_key_list {
    uint32_t count;
    struct ls_key_id keys[LS_KEY_LIST_MAX];
};
bool ls_key_list_has(const struct ls_key_list *l, const struct ls_key_id *k);
/* Adds a key that is neither zero nor there. A full list drops its oldest. */
void ls_key_list_add(struct ls_key_list *l, const struct ls_key_id *k);

#define LS_KEY_LINE_TRUSTED "trusted-key:"
#define LS_KEY_LINE_REVOKED "revoked-key:"
#define LS_KEY_LINE_NEXT "next-key:"

struct ls_key_lines {
    struct ls_key_list trusted, revoked;
    struct ls_key_id next; /* the node announces it in place of its own, before it uses it */
};
/* Returns 0, or the number of the first such line that is invalid. Skips all other text. */
unsigned ls_key_lines_parse(const char *text, struct ls_key_lines *out);

#endif
