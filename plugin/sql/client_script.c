/* See client_script.h. The content of an executable comment counts as code, as in the client. */
#include "plugin/sql/client_script.h"

#include <string.h>
#include <strings.h>

#define BOM "\xef\xbb\xbf"
#define DELIMITER "delimiter"
#define BLANKS " \t\r\n"

static bool begins(const char *at, size_t left, const char *word)
{
    return left >= strlen(word) && strncasecmp(at, word, strlen(word)) == 0;
}

static bool is_blank(char c)
{
    return c == ' ' || (c >= '\t' && c <= '\r');
}

static bool begins_command(const char *at, size_t left, const char *word)
{
    return begins(at, left, word) && left > strlen(word) &&
           (at[strlen(word)] == ' ' || at[strlen(word)] == '\t');
}

static size_t keep(struct ls_client_script *s, const char *at, size_t size)
{
    const size_t kept = size < LS_SCRIPT_KEPT_MAX - s->len ? size : LS_SCRIPT_KEPT_MAX - s->len;

    memcpy(s->text + s->len, at, kept);
    s->len += kept;
    s->text[s->len] = '\0';
    s->size += size;
    return size;
}

static void forget_statement(struct ls_client_script *s)
{
    s->is_complete = s->ends_with_line = s->sets_delimiter = false;
    s->size = s->len = 0;
}

static void end_statement(struct ls_client_script *s)
{
    if (!s->sets_delimiter) {
        s->is_complete = s->size > 0;
        return;
    }
    const char *word = s->text + strlen(DELIMITER);

    word += strspn(word, BLANKS "'\"`");
    const size_t size = strcspn(word, BLANKS "'\"`");
    if (size > 0 && size < sizeof(s->delimiter)) {
        memcpy(s->delimiter, word, size);
        s->delimiter[size] = '\0';
    }
    forget_statement(s);
}

/* Two dashes need no blank before a statement. No server executes version 999999, in which a dump
 * gives a command to the client. */
static enum ls_script_place comment_at(const struct ls_client_script *s, const char *at,
                                       size_t left)
{
    if (*at == '#' || (begins(at, left, "--") && (s->size == 0 || left == 2 || is_blank(at[2])))) {
        return LS_SCRIPT_LINE;
    }
    const size_t mark = begins(at, left, "/*!") ? 3 : begins(at, left, "/*M!") ? 4 : 0;
    return begins(at, left, "/*") && (mark == 0 || begins(at + mark, left - mark, "999999"))
               ? LS_SCRIPT_BLOCK
               : LS_SCRIPT_CODE;
}

static void begin_statement(struct ls_client_script *s, const char *at, size_t left)
{
    s->first_line = s->newlines + 1;
    s->sets_delimiter = begins_command(at, left, DELIMITER);
    s->ends_with_line = s->sets_delimiter || begins_command(at, left, "use") ||
                        begins_command(at, left, "source") || *at == '\\';
}

static size_t read_code(struct ls_client_script *s, const char *at, size_t left)
{
    const char *delimiter = s->delimiter[0] != '\0' ? s->delimiter : ";";

    if (*at == '\n' && s->ends_with_line) {
        end_statement(s);
        return 1;
    }
    if (s->sets_delimiter) {
        return keep(s, at, 1);
    }
    if (*at == *delimiter && begins(at, left, delimiter)) {
        end_statement(s);
        return strlen(delimiter);
    }
    if (*at == '#' || *at == '-' || *at == '/') {
        s->place = comment_at(s, at, left);
    }
    if (s->place != LS_SCRIPT_CODE) {
        (void)keep(s, " ", s->size > 0);
        return s->place == LS_SCRIPT_BLOCK ? 2 : 1;
    }
    if (s->size == 0 && (is_blank(*at) || begins(at, left, BOM))) {
        return is_blank(*at) ? 1 : strlen(BOM);
    }
    if (s->size == 0) {
        begin_statement(s, at, left);
    }
    if (*at == '\'' || *at == '"' || *at == '`') {
        s->place = LS_SCRIPT_QUOTE;
        s->quote = *at;
    }
    return keep(s, at, 1);
}

/* Takes a run of ordinary bytes at once, since most of a dump is in quotes. */
static size_t read_quoted(struct ls_client_script *s, const char *at, size_t left)
{
    size_t size = 0;

    while (size < left && at[size] != s->quote && at[size] != '\\' && at[size] != '\n') {
        size++;
    }
    if (size > 0) {
        return keep(s, at, size);
    }
    if (*at == s->quote) {
        s->place = LS_SCRIPT_CODE;
    }
    const bool escapes = *at == '\\' && s->quote != '`' && !s->plain_backslash;
    return keep(s, at, escapes && left > 1 && at[1] != '\n' ? 2 : 1);
}

static size_t read_comment(struct ls_client_script *s, const char *at, size_t left)
{
    if (s->place == LS_SCRIPT_LINE ? *at != '\n' : !begins(at, left, "*/")) {
        return 1;
    }
    const size_t size = s->place == LS_SCRIPT_LINE ? 0 : 2; /* a line's end is code */
    s->place = LS_SCRIPT_CODE;
    return size;
}

size_t ls_client_script_feed(struct ls_client_script *s, const char *at, size_t len, bool is_last)
{
    const size_t reserve = is_last ? 0 : LS_SCRIPT_LOOKAHEAD;
    size_t taken = 0;

    if (s->is_complete) {
        forget_statement(s);
    }
    while (len - taken > reserve && !s->is_complete) {
        const char *next = at + taken;
        const size_t size = s->place == LS_SCRIPT_CODE    ? read_code(s, next, len - taken)
                            : s->place == LS_SCRIPT_QUOTE ? read_quoted(s, next, len - taken)
                                                          : read_comment(s, next, len - taken);

        s->newlines += size > 0 && *next == '\n';
        taken += size;
    }
    if (is_last && taken == len && s->ends_with_line && !s->is_complete) {
        end_statement(s);
    }
    return taken;
}
