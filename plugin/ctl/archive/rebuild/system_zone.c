/* See system_zone.h. */
#include "plugin/ctl/archive/rebuild/system_zone.h"

#include "wsrep/os/file.h"

#define DAY_S 86400
#define OFFSETS_MAX 256 /* different ones in a zone file */
#define OFFSET_AT(t) "(TIMESTAMPDIFF(SECOND, '1970-01-01', FROM_UNIXTIME(" t ")) - (" t "))"

/* Finds the days of a TIMESTAMP's range in which the offset changes, and halves each of them down
 * to the second. Beyond that range the offset is NULL. */
static json_t *measure(struct ls_ctl_node *n)
{
    json_t *zone, *row;
    json_auto_t *rows =
        ls_ctl_rows(n,
                    "SET STATEMENT time_zone = 'SYSTEM', max_recursive_iterations = 1000, "
                    "sql_big_selects = 1,"
                    " sql_mode = '' FOR WITH RECURSIVE"
                    " byte (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM byte WHERE n < 255),"
                    " days (t) AS (SELECT (a.n * 256 + b.n) * %d + 1 FROM byte a, byte b),"
                    " spans (t, size) AS (SELECT t, 131072 FROM days WHERE %s <> " OFFSET_AT(
                        "t + %d") " UNION ALL SELECT IF(%s = %s, t + size DIV 2, t), size DIV "
                                  "2 FROM spans WHERE size > 1)"
                                  " SELECT t, %s AS seconds FROM (SELECT t + 1 AS t FROM spans "
                                  "WHERE size = 1 UNION SELECT 1) changes ORDER BY t",
                    DAY_S, OFFSET_AT("t"), DAY_S, DAY_S, OFFSET_AT("t"),
                    OFFSET_AT("t + size DIV 2"), OFFSET_AT("t"));
    size_t i;

    zone = rows != NULL ? json_array() : NULL;
    json_array_foreach(rows, i, row)
    {
        json_array_append_new(zone, json_pack("[I, I]", (json_int_t)ls_ctl_json_number(row, "t", 0),
                                              (json_int_t)ls_ctl_json_number(row, "seconds", 0)));
    }
    return zone;
}

enum ls_rc ls_zone_record(struct ls_ctl_node *n, json_t *record, struct ls_error *err)
{
    return json_object_set_new(record, "zone", measure(n)) == 0
               ? LS_OK
               : ls_error_set(err, LS_E_IO, "cannot read the server's time zone: %.400s", n->error);
}

enum ls_rc ls_zone_check(const json_t *record, struct ls_ctl_node *n, struct ls_error *err)
{
    const json_t *wanted = json_object_get(record, "zone");

    if (wanted == NULL) {
        return LS_OK;
    }
    json_auto_t *found = json_object();
    enum ls_rc rc = ls_zone_record(n, found, err);
    if (rc == LS_OK && !json_equal(wanted, json_object_get(found, "zone"))) {
        rc = ls_error_set(err, LS_E_IO, "mariadbd has not taken the cluster's time zone from TZ");
    }
    return rc;
}

/* ---- the file: TZif version 2, RFC 8536 ---- */

static void add_number(struct ls_ctl_buf *b, uint64_t value, unsigned bytes)
{
    while (bytes-- > 0) {
        ls_ctl_buf_bytes(b, &(uint8_t){(uint8_t)(value >> (8 * bytes))}, 1);
    }
}

static uint64_t part_of(const json_t *zone, size_t change, size_t part)
{
    return (uint64_t)json_integer_value(json_array_get(json_array_get(zone, change), part));
}

/* A header and its data, with the first `count` changes. */
static void add_block(struct ls_ctl_buf *b, const json_t *zone, size_t count, unsigned time_bytes)
{
    static const char start[32] = "TZif2", name[] = "LOCAL";
    uint64_t offsets[OFFSETS_MAX];
    LS_AUTO_BUF struct ls_ctl_buf places = {0};
    size_t known = 0;

    for (size_t i = 0; i < count; i++) {
        size_t place = 0;

        while (place < known && offsets[place] != part_of(zone, i, 1)) {
            place++;
        }
        if (place == known && known < OFFSETS_MAX) {
            offsets[known++] = part_of(zone, i, 1);
        }
        add_number(&places, place, 1);
    }
    ls_ctl_buf_bytes(b, start, sizeof(start)); /* it counts no indicators and no leap seconds */
    add_number(b, count, 4);
    add_number(b, known, 4);
    add_number(b, sizeof(name), 4);
    for (size_t i = 0; i < count; i++) {
        add_number(b, part_of(zone, i, 0), time_bytes);
    }
    ls_ctl_buf_bytes(b, ls_ctl_buf_text(&places), places.size);
    for (size_t i = 0; i < known; i++) {
        add_number(b, offsets[i], 4);
        add_number(b, 0, 2); /* standard time, with the one name */
    }
    ls_ctl_buf_bytes(b, name, sizeof(name));
}

enum ls_rc ls_zone_write(const json_t *record, const char *dir, char **setting,
                         struct ls_error *err)
{
    const json_t *zone = json_object_get(record, "zone");
    struct ls_ctl_buf file = {0};

    *setting = NULL;
    if (zone == NULL) {
        return LS_OK;
    }
    LS_AUTO char *path = ls_ctl_format("%s/zone", dir);
    add_block(&file, zone, 1, 4); /* for version 1; readers skip it */
    add_block(&file, zone, json_array_size(zone), 8);
    ls_ctl_buf_add(&file, "\n\n"); /* no rule for later times */
    enum ls_rc rc = ls_file_replace(path, file.text, file.size, err);
    *setting = ls_ctl_format("TZ=:%s", path);
    ls_ctl_buf_free(&file);
    return rc;
}
