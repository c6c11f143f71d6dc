/* The functions of MariaDB 10.11 to 12.3. The cluster test sql_functions fails if a server has one
 * that is missing here; prevent_functions and alter_defaults check the traits by their effect. */
#include "plugin/sql/functions.h"

#include <string.h>
#include <strings.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static const struct ls_sql_function functions[] = {
    {"ENCRYPT", LS_FN_RANDOM},
    {"RANDOM_BYTES", LS_FN_RANDOM},
    {"SYS_GUID", LS_FN_RANDOM},
    {"UUID", LS_FN_RANDOM},
    {"UUID_SHORT", LS_FN_RANDOM},
    {"UUID_V4", LS_FN_RANDOM},
    {"UUID_V7", LS_FN_RANDOM},
    {"SYSDATE", LS_FN_RANDOM | LS_FN_KEYWORD | LS_FN_BARE_IN_ORACLE},
    {"RAND", LS_FN_SEEDED},
    {"CONNECTION_ID", LS_FN_SESSION},
    {"FOUND_ROWS", LS_FN_SESSION},
    {"LAST_INSERT_ID", LS_FN_SESSION},
    {"ROW_COUNT", LS_FN_SESSION},
    {"CURRENT_ROLE", LS_FN_SESSION | LS_FN_KEYWORD | LS_FN_BARE},
    {"CURRENT_USER", LS_FN_SESSION | LS_FN_KEYWORD | LS_FN_BARE},
    {"SESSION_USER", LS_FN_SESSION | LS_FN_KEYWORD},
    {"SYSTEM_USER", LS_FN_SESSION | LS_FN_KEYWORD},
    {"USER", LS_FN_SESSION | LS_FN_KEYWORD},
    {"BINLOG_GTID_POS", LS_FN_HOST},
    {"DES_DECRYPT", LS_FN_HOST},
    {"DES_ENCRYPT", LS_FN_HOST},
    {"GET_LOCK", LS_FN_HOST},
    {"IS_FREE_LOCK", LS_FN_HOST},
    {"IS_USED_LOCK", LS_FN_HOST},
    {"LOAD_FILE", LS_FN_HOST},
    {"MASTER_GTID_WAIT", LS_FN_HOST},
    {"MASTER_POS_WAIT", LS_FN_HOST},
    {"RELEASE_ALL_LOCKS", LS_FN_HOST},
    {"RELEASE_LOCK", LS_FN_HOST},
    {"VERSION", LS_FN_HOST},
    {"WSREP_LAST_SEEN_GTID", LS_FN_HOST},
    {"WSREP_LAST_WRITTEN_GTID", LS_FN_HOST},
    {"WSREP_SYNC_WAIT_UPTO_GTID", LS_FN_HOST},
    {"LASTVAL", LS_FN_SEQUENCE | LS_FN_KEYWORD},
    {"NEXTVAL", LS_FN_SEQUENCE | LS_FN_KEYWORD},
    {"SETVAL", LS_FN_SEQUENCE | LS_FN_KEYWORD},
    {"CURDATE", LS_FN_TIME | LS_FN_ZONE | LS_FN_KEYWORD},
    {"CURTIME", LS_FN_TIME | LS_FN_ZONE | LS_FN_KEYWORD},
    {"NOW", LS_FN_TIME | LS_FN_ZONE | LS_FN_KEYWORD},
    {"CURRENT_DATE", LS_FN_TIME | LS_FN_ZONE | LS_FN_KEYWORD | LS_FN_BARE},
    {"CURRENT_TIME", LS_FN_TIME | LS_FN_ZONE | LS_FN_KEYWORD | LS_FN_BARE},
    {"CURRENT_TIMESTAMP", LS_FN_TIME | LS_FN_ZONE | LS_FN_KEYWORD | LS_FN_BARE},
    {"LOCALTIME", LS_FN_TIME | LS_FN_ZONE | LS_FN_KEYWORD | LS_FN_BARE},
    {"LOCALTIMESTAMP", LS_FN_TIME | LS_FN_ZONE | LS_FN_KEYWORD | LS_FN_BARE},
    {"UNIX_TIMESTAMP", LS_FN_TIME},
    {"TO_DATE", LS_FN_TIME | LS_FN_ZONE | LS_FN_SETTING}, /* today's date fills what is missing */
    {"UTC_DATE", LS_FN_TIME | LS_FN_KEYWORD | LS_FN_BARE},
    {"UTC_TIMESTAMP", LS_FN_TIME | LS_FN_KEYWORD | LS_FN_BARE},
    {"UTC_TIME", LS_FN_TIME | LS_FN_TIME_OF_DAY | LS_FN_KEYWORD | LS_FN_BARE},
    {"CONVERT_TZ", LS_FN_ZONE},
    {"FROM_UNIXTIME", LS_FN_ZONE},
    {"MAKETIME", LS_FN_TIME_OF_DAY},
    {"SEC_TO_TIME", LS_FN_TIME_OF_DAY},
    {"TIME", LS_FN_TIME_OF_DAY},
    {"TIMEDIFF", LS_FN_TIME_OF_DAY},
    {"DATE_FORMAT", LS_FN_SETTING},
    {"DAYNAME", LS_FN_SETTING},
    {"FORMAT", LS_FN_SETTING},
    {"MONTHNAME", LS_FN_SETTING},
    {"REGEXP_INSTR", LS_FN_SETTING},
    {"REGEXP_REPLACE", LS_FN_SETTING},
    {"REGEXP_SUBSTR", LS_FN_SETTING},
    {"STR_TO_DATE", LS_FN_SETTING},
    {"TIME_FORMAT", LS_FN_SETTING},
    {"TO_CHAR", LS_FN_SETTING},
    {"WEEK", LS_FN_SETTING},
    {"AES_DECRYPT", LS_FN_CONTEXT},
    {"AES_ENCRYPT", LS_FN_CONTEXT},
    {"CURRENT_PATH", LS_FN_CONTEXT | LS_FN_KEYWORD | LS_FN_BARE},
    {"DATABASE", LS_FN_CONTEXT},
    {"KDF", LS_FN_CONTEXT},
    {"PASSWORD", LS_FN_CONTEXT},
    {"SCHEMA", LS_FN_CONTEXT},
    {"SCHEMAS", LS_FN_CONTEXT},
    {"COMPRESS", LS_FN_IMPLEMENTATION},
    {"ROWNUM", LS_FN_IMPLEMENTATION},
};

/* These depend on their arguments alone. Some words are types of CAST. */
static const char pure[] =
    "abs|acos|add_months|adddate|addtime|area|asbinary|ascii|asin|astext|aswkb|aswkt|atan|atan2|"
    "avg|benchmark|bin|binary|bit_and|bit_count|bit_length|bit_or|bit_xor|boundary|buffer|cast|"
    "ceil|ceiling|centroid|char|char_length|character_length|charset|chr|coalesce|coercibility|"
    "collation|concat|concat_operator_oracle|concat_ws|contains|conv|convert|convexhull|cos|cot|"
    "count|coveredby|crc32|crc32c|crosses|cume_dist|date_add|date_sub|datediff|datetime|"
    "dayofmonth|dayofweek|dayofyear|decimal|decode|decode_histogram|decode_oracle|degrees|"
    "dense_rank|dimension|disjoint|double|elt|encode|endpoint|envelope|equals|exp|export_set|"
    "exteriorring|extract|extractvalue|field|find_in_set|first_value|floor|format_bytes|"
    "format_pico_time|from_base64|from_days|geohash|get_format|glength|greatest|group_concat|hex|"
    "hour|if|ifnull|inet6_aton|inet6_ntoa|inet_aton|inet_ntoa|insert|instr|interiorringn|"
    "intersects|interval|isclosed|isempty|isnull|isring|issimple|isvalid|lag|last_day|last_value|"
    "latfromgeohash|lcase|lead|least|left|length|lengthb|ln|locate|log|log10|log2|longfromgeohash|"
    "lower|lpad|lpad_oracle|ltrim|ltrim_oracle|make_set|makedate|max|md5|median|microsecond|mid|"
    "min|minute|mod|month|months_between|name_const|natural_sort_key|nth_value|ntile|nullif|"
    "numgeometries|numinteriorrings|numpoints|nvl|nvl2|oct|octet_length|old_password|ord|overlaps|"
    "percent_rank|percentile_cont|percentile_disc|period_add|period_diff|pi|position|pow|power|"
    "quarter|quote|radians|rank|repeat|replace|replace_oracle|reverse|right|round|rpad|"
    "rpad_oracle|rtrim|rtrim_oracle|second|sformat|sha|sha1|sha2|sign|simplify|sin|sleep|soundex|"
    "space|sqrt|srid|startpoint|std|stddev|stddev_pop|stddev_samp|strcmp|subdate|substr|"
    "substr_oracle|substring|substring_index|subtime|sum|tan|time_to_sec|timestamp|timestampdiff|"
    "to_base64|to_days|to_number|to_seconds|touches|trim|trim_oracle|trunc|truncate|ucase|"
    "uncompress|uncompressed_length|unhex|updatexml|upper|validate|var_pop|var_samp|variance|"
    "weekday|weekofyear|weight_string|within|x|y|year|yearweek";

/* So do the functions with these prefixes. */
static const char *const pure_families[] = {
    "column_", "is_ipv", "json_", "mbr",       "st_",        "vec_",      "geom",  "line",
    "mline",   "mpoint", "mpoly", "multiline", "multipoint", "multipoly", "point", "poly"};

static const struct ls_sql_function no_traits = {"", 0};

static struct ls_sql_function look_up(const struct ls_lexer *name)
{
    for (size_t i = 0; i < COUNT(functions); i++) {
        if (strlen(functions[i].name) == name->size && ls_lexer_is(name, functions[i].name)) {
            return functions[i];
        }
    }
    return no_traits;
}

static bool is_pure(const struct ls_lexer *name)
{
    for (size_t i = 0; i < COUNT(pure_families); i++) {
        const size_t size = strlen(pure_families[i]);

        if (name->size >= size && strncasecmp(name->at, pure_families[i], size) == 0) {
            return true;
        }
    }
    return ls_lexer_is(name, pure);
}

bool ls_sql_is_built_in(const struct ls_lexer *name)
{
    return look_up(name).traits != 0 || ls_lexer_is(name, pure);
}

bool ls_sql_is_known_function(const struct ls_lexer *name)
{
    return name->kind == LS_SQL_WORD && (look_up(name).traits != 0 || is_pure(name));
}

/* `s` is at the opening parenthesis. */
static bool has_second_argument(struct ls_lexer s)
{
    const size_t depth = s.depth;

    while (ls_lexer_next(&s) && !(s.depth == depth && ls_lexer_is(&s, ",|)"))) {
    }
    return ls_lexer_is_mark(&s, ',');
}

/* `s` is at a name that a parenthesis follows. */
static struct ls_sql_function read_call(const struct ls_lexer *s)
{
    const struct ls_lexer name = ls_lexer_bare(s), open = ls_lexer_peek(s);
    struct ls_sql_function f = look_up(&name);

    if (ls_lexer_is(&name, "UNIX_TIMESTAMP") && !ls_lexer_is(&open, "( )")) {
        f.traits = LS_FN_ZONE; /* it only converts its argument */
    } else if (ls_lexer_is(&name, "ENCRYPT") && has_second_argument(open)) {
        f.traits = LS_FN_IMPLEMENTATION; /* it needs no random salt */
    } else if (ls_lexer_is(s, "EXTRACT ( WEEK")) {
        f = (struct ls_sql_function){"WEEK", LS_FN_SETTING};
    } else if ((s->kind == LS_SQL_QUOTED && (f.traits & LS_FN_KEYWORD) != 0) ||
               (f.traits == 0 && !open.spaced && !is_pure(&name))) { /* unlike "a IN (" */
        f = (struct ls_sql_function){"", LS_FN_UNKNOWN};
    }
    return f;
}

struct ls_sql_function ls_sql_call_at(const struct ls_lexer *s)
{
    const bool oracle = (s->sql_mode & LS_MODE_ORACLE) != 0;
    const struct ls_lexer name = ls_lexer_bare(s);

    if (ls_lexer_is_mark(s, '@') || (oracle && ls_lexer_is(s, "SQL % ROWCOUNT"))) {
        return (struct ls_sql_function){"a variable", LS_FN_SESSION};
    }
    if (ls_lexer_is(s, "NEXT VALUE FOR|PREVIOUS VALUE FOR") ||
        (oracle && s->qualified && ls_lexer_is(&name, "NEXTVAL|CURRVAL"))) {
        return (struct ls_sql_function){"a sequence", LS_FN_SEQUENCE};
    }
    if (!ls_lexer_is_name(s) || s->qualified || *s->at == '\'') {
        return no_traits;
    }
    struct ls_lexer ahead = ls_lexer_peek(s);
    if (ls_lexer_is_mark(&ahead, '(')) {
        return read_call(s);
    }
    if (ls_lexer_skip(&ahead, ".")) {
        const bool is_built_in = ls_lexer_is(&name, "mariadb_schema|oracle_schema|maxdb_schema");
        return is_built_in && ls_lexer_is(&ahead, "? (") ? read_call(&ahead) : no_traits;
    }
    const struct ls_sql_function f = look_up(s);
    return (f.traits & LS_FN_BARE) != 0 || (oracle && (f.traits & LS_FN_BARE_IN_ORACLE) != 0)
               ? f
               : no_traits;
}
