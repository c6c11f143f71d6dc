/* The list of conversions that a copy may make; see exact_conversions.h. */
#include "plugin/ctl/cmd/alter/exact_conversions.h"

#include "plugin/ctl/cmd/alter/defaults.h"
#include "plugin/ctl/schema/chunks.h"

#include <string.h>

#define INTEGERS "tinyint smallint mediumint int bigint"
#define TEXTS "tinytext text mediumtext longtext"
#define BLOBS "tinyblob blob mediumblob longblob"
#define UTF8MB4_BYTES 4

static bool keeps_number(const struct ls_table_column *from, const struct ls_table_column *to)
{
    if (strcmp(to->type, "decimal") == 0) {
        return ls_is_among(from->type, INTEGERS " decimal") && to->scale >= from->scale;
    }
    return ls_is_among(from->type, INTEGERS) && ls_is_among(to->type, INTEGERS);
}

/* CHAR and VARCHAR limit characters, and the TEXT types bytes. No value exceeds LONGTEXT. */
static bool keeps_text(const struct ls_table_column *from, const struct ls_table_column *to)
{
    bool same = strcmp(from->charset, to->charset) == 0;

    if (!ls_is_among(from->type, "char varchar " TEXTS) ||
        !(same ||
          (ls_is_among(from->charset, "latin1 utf8mb3") && strcmp(to->charset, "utf8mb4") == 0))) {
        return false;
    }
    if (ls_is_among(to->type, TEXTS)) {
        return strcmp(to->type, "longtext") == 0 ||
               to->bytes >= (same ? from->bytes : from->characters * UTF8MB4_BYTES);
    }
    return (strcmp(to->type, "varchar") == 0 || strcmp(to->type, from->type) == 0) &&
           to->characters >= from->characters;
}

static bool keeps_bytes(const struct ls_table_column *from, const struct ls_table_column *to)
{
    return ls_is_among(from->type, "varbinary " BLOBS) &&
           ls_is_among(to->type, "varbinary " BLOBS) && to->bytes >= from->bytes;
}

enum ls_alter_conversion ls_alter_conversion(const struct ls_table_column *c)
{
    const struct ls_table_column *from = c->source;

    if (strcmp(c->full_type, from->full_type) == 0 && strcmp(c->collation, from->collation) == 0) {
        return LS_ALTER_SAME;
    }
    if (keeps_number(from, c)) {
        return LS_ALTER_NUMBER;
    }
    return keeps_text(from, c) || keeps_bytes(from, c) ? LS_ALTER_STRING : LS_ALTER_OTHER;
}

static const char *inexact_if_new(const struct ls_table_column *c)
{
    bool json = strcmp(c->type, "longtext") == 0 && strcmp(c->collation, "utf8mb4_bin") == 0;

    if (!c->nullable && !c->generated && c->default_value[0] == '\0' &&
        (json || ls_is_among(c->type, LS_CTL_SHAPES))) {
        return "only ALTER TABLE can leave it empty";
    }
    if (ls_alter_takes_time(c)) {
        return "a copy would give each chunk another time";
    }
    return ls_alter_takes_session(c) ? "its default would follow the session of each writer" : NULL;
}

const char *ls_alter_inexact(const struct ls_table_column *c)
{
    const struct ls_table_column *from = c->source;

    if (c->is_auto_increment && (from == NULL || !from->is_auto_increment)) {
        return "a copy would leave gaps in its AUTO_INCREMENT values";
    }
    if (c->is_timestamp && c->default_value[0] == '\'' && ls_alter_takes_zone(c)) {
        return "other nodes may read its default in another time zone";
    }
    if (ls_alter_stores_session(c)) {
        return "a copy would compute its values with other settings than their writers had";
    }
    if (from == NULL) {
        return inexact_if_new(c);
    }
    if (c->is_timestamp && from->nullable && !c->nullable) {
        return "a copy would replace NULL with the time of each chunk";
    }
    return ls_alter_conversion(c) == LS_ALTER_OTHER
               ? "a copy and ALTER TABLE may convert its values differently"
               : NULL;
}

bool ls_alter_prints_inexactly(const struct ls_table_column *c)
{
    bool has_value = c->default_value[0] != '\0' && !ls_is_among(c->default_value, "NULL 0 ''");

    return strchr(c->full_type, '?') != NULL || strchr(c->default_value, '?') != NULL ||
           strcmp(c->charset, "binary") == 0 ||
           (has_value && ls_is_among(c->type, "float binary varbinary " BLOBS));
}
