/* Finds the functions and variables in a default, as the server prints it; see defaults.h. */
#include "plugin/ctl/cmd/alter/defaults.h"

#include "plugin/sql/token.h"

#include <stdio.h>
#include <string.h>

enum {
    UNREPEATABLE = 1,
    TIME = 2,
    FRACTION = 4,
    SESSION = 8, /* the account, or a setting other than the time zone */
    ZONE = 16,
    CLOCK = 32, /* a TIME value, which becomes a date by the local one */
};

/* Every function that MariaDB 10.11 and 11.8 accept in a default is here, in `families`, or
 * unrepeatable; the test alter_defaults asks the server for them. Some words are types of CAST. */
static const struct {
    const char *names;
    unsigned traits;
} functions[] = {
    {"abs acos addtime ascii asin atan bin binary bit_count bit_length cast ceiling char "
     "char_length charset coalesce coercibility collation concat concat_operator_oracle concat_ws "
     "conv convert cos cot crc32 crc32c datetime dayofmonth dayofweek dayofyear decimal decode "
     "decode_histogram decode_oracle degrees double elt encode exp export_set extract extractvalue "
     "field find_in_set floor format_bytes format_pico_time from_base64 from_days "
     "geometrycollection get_format greatest hex hour if ifnull inet6_aton inet6_ntoa inet_aton "
     "inet_ntoa insert interval last_day last_value lcase least left linestring ln locate log "
     "log10 log2 lpad lpad_oracle ltrim ltrim_oracle make_set makedate md5 microsecond "
     "minute month multilinestring multipoint multipolygon natural_sort_key nullif nvl2 "
     "octet_length old_password ord period_add period_diff pi point polygon pow quarter quote "
     "radians repeat replace replace_oracle reverse right round rpad rpad_oracle rtrim "
     "rtrim_oracle second sformat sha sha2 sign sin soundex space sqrt srid strcmp "
     "substr substr_oracle substring_index subtime tan time_to_sec timestamp "
     "timestampdiff to_base64 to_days to_seconds trim trim_oracle truncate ucase uncompress "
     "uncompressed_length unhex updatexml weekday weight_string year yearweek",
     0},
    {"maketime sec_to_time time timediff", CLOCK},
    {"utc_time", TIME | CLOCK},
    {"unix_timestamp utc_date utc_timestamp", TIME},
    {"curdate current_timestamp curtime localtimestamp", TIME | ZONE},
    {"convert_tz from_unixtime", ZONE},
    {"date_format dayname format monthname regexp_instr regexp_replace regexp_substr str_to_date "
     "time_format to_char week",
     SESSION},
    {"aes_decrypt aes_encrypt connection_id current_role current_user database kdf last_insert_id "
     "password session_user user",
     SESSION | UNREPEATABLE},
};

/* The functions with these prefixes depend on their arguments alone. */
static const char *const families[] = {"column_", "is_ipv", "json_", "mbr", "st_", "VEC_"};

static bool begins_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* `arguments` is the text after the opening parenthesis. */
static unsigned traits_of_call(const char *name, const char *arguments)
{
    bool has_arguments = *arguments != ')';

    if (strcmp(name, "unix_timestamp") == 0 && has_arguments) {
        return ZONE; /* it only converts its argument */
    }
    if (strcmp(name, "extract") == 0 && begins_with(arguments, "week ")) {
        return SESSION;
    }
    for (size_t i = 0; i < sizeof(functions) / sizeof(functions[0]); i++) {
        if (ls_is_among(name, functions[i].names)) {
            bool precise = (functions[i].traits & TIME) != 0 && has_arguments;
            return functions[i].traits | (precise ? FRACTION : 0);
        }
    }
    for (size_t i = 0; i < sizeof(families) / sizeof(families[0]); i++) {
        if (begins_with(name, families[i])) {
            return 0;
        }
    }
    return UNREPEATABLE;
}

/* `name` has its backticks. */
static bool names_timestamp(const struct ls_columns *all, const char *name, size_t size)
{
    bool found = false;

    for (size_t i = 0; !found && i < all->count; i++) {
        LS_AUTO_BUF struct ls_ctl_buf quoted = {0};
        ls_ctl_buf_sql(&quoted, "`%s`", all->at[i].name);
        found =
            all->at[i].is_timestamp && quoted.size == size && memcmp(quoted.text, name, size) == 0;
    }
    return found;
}

static unsigned traits_of_token(const struct ls_table_column *c, const char *at,
                                struct ls_sql_token token)
{
    char word[LS_ALTER_NAME_SIZE];

    switch (token.kind) {
    case LS_SQL_WORD:
        snprintf(word, sizeof(word), "%.*s", (int)token.size, at);
        if (at[token.size] == '(') {
            return traits_of_call(word, at + token.size + 1);
        }
        return strcmp(word, "regexp") == 0 ? SESSION : strcmp(word, "TIME") == 0 ? CLOCK : 0;
    case LS_SQL_QUOTED:
        if (token.unclosed) {
            return UNREPEATABLE;
        }
        return *at == '`' && names_timestamp(c->all, at, token.size) ? ZONE : 0;
    case LS_SQL_MARK:
        return *at == '@' ? SESSION | UNREPEATABLE : *at == '/' ? SESSION : 0;
    case LS_SQL_BLANK:
        return 0;
    default:
        return UNREPEATABLE; /* the server prints no comments, so this text was misread */
    }
}

/* A TIMESTAMP stores the current time as it is. Any other value is read in the session's zone. */
static bool is_local_time(const char *fallback)
{
    const char *now = "current_timestamp(";

    if (begins_with(fallback, now)) {
        const char *rest = fallback + strlen(now);
        return strcmp(rest + strspn(rest, "0123456"), ")") != 0;
    }
    return *fallback != '\0' && strcmp(fallback, "NULL") != 0 &&
           !begins_with(fallback, "'0000-00-00 00:00:00");
}

static unsigned traits_of_text(const struct ls_table_column *c, const char *text)
{
    const char *end = text + strlen(text);
    unsigned traits = 0;

    for (const char *at = text; at < end;) {
        struct ls_sql_token token = ls_sql_token_at(at, end, LS_SQL_BACKSLASH_ESCAPES);
        traits |= traits_of_token(c, at, token);
        at += token.size;
    }
    return traits;
}

static unsigned traits_of(const struct ls_table_column *c)
{
    if (c->source != NULL || c->generated) {
        return 0;
    }
    unsigned traits = traits_of_text(c, c->fallback);
    if ((traits & CLOCK) != 0 && strcmp(c->type, "time") != 0) {
        traits |= ZONE;
    }
    if (c->is_timestamp) {
        traits = is_local_time(c->fallback) ? traits | ZONE : traits & ~(unsigned)ZONE;
    }
    return traits;
}

bool ls_alter_is_unrepeatable(const struct ls_table_column *c)
{
    return (traits_of(c) & UNREPEATABLE) != 0;
}

bool ls_alter_takes_time(const struct ls_table_column *c)
{
    return (traits_of(c) & TIME) != 0;
}

bool ls_alter_takes_fraction(const struct ls_table_column *c)
{
    return (traits_of(c) & FRACTION) != 0;
}

bool ls_alter_has_local_literal(const struct ls_table_column *c)
{
    return c->is_timestamp && c->fallback[0] == '\'' && is_local_time(c->fallback);
}

bool ls_alter_stores_session(const struct ls_table_column *c)
{
    return (traits_of_text(c, c->stored_expression) & (SESSION | ZONE)) != 0;
}

bool ls_alter_takes_zone(const struct ls_table_column *c)
{
    if (c->source == NULL) {
        return (traits_of(c) & ZONE) != 0;
    }
    return ls_alter_has_local_literal(c) &&
           (!c->source->is_timestamp || strcmp(c->fallback, c->source->fallback) != 0);
}

bool ls_alter_takes_session(const struct ls_table_column *c)
{
    return (traits_of(c) & SESSION) != 0 || ls_alter_takes_zone(c);
}
