/* The parts of a .frm file that are read here; integers are little endian:
 *
 *   header   64 bytes: at 0 the magic, at 4 the size of the extra data, at 6 the indexes' offset
 *   extra    items of a kind, a length and bytes; then the offset of the form (4 bytes)
 *   indexes  their number (4 bytes with that of the parts), 2 bytes; for each index 8 bytes, and 9
 *            for each of its parts; then their names, each between two bytes 0xff
 *   defaults a row; it follows the space for the indexes, whose size is at 47 of the header
 *   form     288 bytes: at 258 the number of columns, at 260 the size of the screens that follow
 *   columns  17 bytes each; then their names, whose size is at 268 of the form
 *   labels   for each distinct ENUM or SET a separator, each label followed by it, and a 0; their
 *            size is at 274 of the form, and that of the comments behind them at 284
 *   formulas their size is at 286: 16 bytes, then for each its kind (1), its column (2), the size
 *            of its text (2) and of its name (1), the name and the text */
#include "plugin/provider/mariadb/formats/frm.h"

#include "plugin/server/constants.h"
#include "plugin/sql/functions.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/cursor.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define MAGIC 0x01fe
#define VERSION_AT 2
#define ENGINE_AT 3
#define AVERAGE_ROW_LENGTH_AT 34
#define CHOICES_AT 39 /* two bits for each table option */
#define SEQUENCE_BITS 0x30
#define SEQUENCE_YES 0x20
#define RELEASE_AT 51
#define PARTITIONS_ENGINE_AT 61
#define FORM_COLUMNS_AT 258
#define FORM_NAMES_SIZE_AT 268
#define FORM_LABELS_SIZE_AT 274
#define FORM_COMMENTS_SIZE_AT 284
#define FORM_FORMULAS_SIZE_AT 286
#define COLUMN_SIZE 17
#define COLUMN_NAME_SIZE 256
#define COLUMN_TYPE_AT 13
#define COLUMN_OFFSET_AT 5 /* from 1 */
#define COLUMN_ROLE_AT 10
#define HISTORY_BY_SIZE "PARTITION BY SYSTEM_TIME LIMIT "
#define PART_SIZE 9
#define MANY_INDEXES 0x80
#define INDEX_NOT_UNIQUE LS_HA_NOSAME
#define NAME_MARK 0xff
#define DOC_ID_COLUMN "FTS_DOC_ID"
#define PACKED_TWO_BYTES 252
#define INDEXES_AT 6
#define INDEXES_SIZE_AT 47
#define COLUMN_FLAGS_AT 8
#define COLUMN_LABELS_AT 12

struct columns {
    const uint8_t *bytes;
    size_t count;
    struct ls_reader plugin_types; /* for each such column its number, and its type's name */
    struct ls_reader names, labels, formulas;
    unsigned row_end;
    uint32_t traits; /* those that follow from the extra data and the columns */
};

static struct ls_reader reader_at(const void *bytes, size_t size, size_t offset)
{
    struct ls_reader r = ls_reader_init(bytes, size);

    (void)ls_get_view(&r, offset);
    return r;
}

/* False at the end. */
static bool next_extra(struct ls_reader *r, unsigned *kind, struct ls_reader *item)
{
    if (ls_reader_left(r) == 0) {
        return false;
    }
    *kind = ls_get_u8(r);
    size_t len = ls_get_u8(r);
    len = len != 0 ? len : ls_get_u16(r);
    const uint8_t *bytes = ls_get_view(r, len);
    *item = ls_reader_init(bytes, bytes != NULL ? len : 0);
    return !r->failed;
}

static bool is_by_transaction(const struct columns *columns, struct ls_reader period)
{
    const size_t row_start = ls_get_u16(&period);

    return !period.failed && row_start < columns->count &&
           columns->bytes[row_start * COLUMN_SIZE + COLUMN_TYPE_AT] == LS_TYPE_LONGLONG;
}

static void read_extras(struct ls_reader r, struct columns *out)
{
    struct ls_reader item;
    unsigned kind;

    while (next_extra(&r, &kind, &item)) {
        if (kind == LS_EXTRA2_FIELD_DATA_TYPE_INFO) {
            out->plugin_types = item;
        } else if (kind == LS_EXTRA2_PERIOD_FOR_SYSTEM_TIME) {
            out->traits |= LS_TRAIT_VERSIONED;
            out->traits |= is_by_transaction(out, item) ? LS_TRAIT_BY_TRANSACTION : 0;
            out->row_end = ls_get_u32(&item) >> 16;
        } else if (kind == LS_EXTRA2_APPLICATION_TIME_PERIOD ||
                   kind == LS_EXTRA2_PERIOD_WITHOUT_OVERLAPS) {
            out->traits |= LS_TRAIT_PERIOD;
        } else if (kind > LS_EXTRA2_PERIOD_WITHOUT_OVERLAPS ||
                   (kind > LS_EXTRA2_INDEX_FLAGS && kind < LS_EXTRA2_ENGINE_TABLEOPTS)) {
            out->traits |= LS_TRAIT_UNKNOWN;
        }
    }
    out->traits |= r.failed ? LS_TRAIT_UNKNOWN : 0;
}

/* Returns the column's number from 1, or 0. The names begin with their separator. */
static size_t find_column(const struct columns *columns, const char *name)
{
    struct ls_reader r = columns->names;
    const int separator = ls_get_u8(&r);
    const size_t len = strlen(name);

    for (size_t number = 1; number <= columns->count && ls_reader_left(&r) > 0; number++) {
        const uint8_t *end = memchr(r.pos, separator, ls_reader_left(&r));
        if (end == NULL) {
            break;
        }
        const size_t its_len = (size_t)(end - r.pos);
        const char *its_name = (const char *)ls_get_view(&r, its_len + 1);
        if (its_len == len && strncasecmp(its_name, name, len) == 0) {
            return number;
        }
    }
    return 0;
}

/* Whether the column has a formula of at most this kind. number: from 0. If the list is corrupt,
 * every column may have one. */
static bool has_formula(const struct columns *columns, size_t number, unsigned last_kind)
{
    struct ls_reader r = columns->formulas;

    while (!r.failed && ls_reader_left(&r) > 0) {
        const unsigned kind = ls_get_u8(&r);
        const size_t column = ls_get_u16(&r), text = ls_get_u16(&r);
        (void)ls_get_view(&r, text + ls_get_u8(&r));
        if (kind <= last_kind && column == number) {
            return true;
        }
    }
    return r.failed;
}

static bool has_stored_column(const struct columns *columns)
{
    struct ls_reader r = columns->formulas;

    while (!r.failed && ls_reader_left(&r) > 0) {
        if (ls_get_u8(&r) == LS_VCOL_GENERATED_STORED) {
            return true;
        }
        (void)ls_get_u16(&r); /* the column */
        const size_t text = ls_get_u16(&r);
        (void)ls_get_view(&r, text + ls_get_u8(&r));
    }
    return false;
}

static void mark_column(struct ls_frm *out, size_t column)
{
    if (column < LS_COLUMNS_MAX) {
        out->generated[column / 8] |= (uint8_t)(1U << column % 8);
    }
}

/* The hidden columns of the keys USING HASH come last, and have no formula in the file. */
static void mark_generated(const struct columns *columns, struct ls_frm *out)
{
    struct ls_reader r = columns->formulas;

    while (!r.failed && ls_reader_left(&r) > 0) {
        const unsigned kind = ls_get_u8(&r);
        const size_t column = ls_get_u16(&r), text = ls_get_u16(&r);
        (void)ls_get_view(&r, text + ls_get_u8(&r));
        if (!r.failed && kind <= LS_VCOL_GENERATED_STORED) {
            mark_column(out, column);
        }
    }
    for (size_t i = 1; i <= out->hash_keys && i <= columns->count; i++) {
        mark_column(out, columns->count - i);
    }
}

static bool is_timestamp(const struct columns *columns, size_t number)
{
    const uint8_t type = columns->bytes[number * COLUMN_SIZE + COLUMN_TYPE_AT];

    return type == LS_MYSQL_TYPE_TIMESTAMP || type == LS_MYSQL_TYPE_TIMESTAMP2;
}

static bool has_date(const struct columns *columns, size_t number)
{
    const uint8_t type = columns->bytes[number * COLUMN_SIZE + COLUMN_TYPE_AT];

    return is_timestamp(columns, number) || type == LS_MYSQL_TYPE_NEWDATE ||
           type == LS_MYSQL_TYPE_DATETIME || type == LS_MYSQL_TYPE_DATETIME2;
}

static bool has_before(const char *start, const char *at, const char *words)
{
    const size_t len = strlen(words);

    return (size_t)(at - start) >= len && memcmp(at - len, words, len) == 0;
}

static bool has_at(const char *at, const char *end, const char *words)
{
    const size_t len = strlen(words);

    return (size_t)(end - at) >= len && memcmp(at, words, len) == 0;
}

/* Whether the name between these backticks is the whole operand of IS [NOT] NULL. */
static bool is_tested_for_null(const char *start, const char *end, const char *open,
                               const char *close)
{
    const bool may_be_bound = memmem(start, (size_t)(open - start), "between", 7) != NULL;

    return (has_at(close, end, "` is null") || has_at(close, end, "` is not null")) &&
           (open == start || has_before(start, open, "(") || has_before(start, open, ",") ||
            has_before(start, open, " when ") || has_before(start, open, " or ") ||
            (has_before(start, open, " and ") && !may_be_bound));
}

/* Finds the next column whose value a formula reads, from *at on. Returns its number from 1, or 0
 * at the end. The server writes each name in backticks. */
static size_t next_operand(const struct columns *columns, struct ls_piece formula, const char **at)
{
    const char *start = formula.data, *end = start + formula.len, *open, *close;

    while ((open = memchr(*at, '`', (size_t)(end - *at))) != NULL &&
           (close = memchr(open + 1, '`', (size_t)(end - open - 1))) != NULL) {
        char name[COLUMN_NAME_SIZE] = "";

        if (close - open <= COLUMN_NAME_SIZE) {
            memcpy(name, open + 1, (size_t)(close - open - 1));
        }
        *at = close;
        const size_t number = find_column(columns, name);
        if (number != 0 && !is_tested_for_null(start, end, open, close)) {
            return number;
        }
    }
    return 0;
}

/* The server writes a formula with its functions in lower case. */
static bool reads_zone(const struct columns *columns, const char *text, size_t len)
{
    static const char *const functions[] = {"unix_timestamp(", "from_unixtime("};
    const char *at = text;

    for (size_t i = 0; i < sizeof(functions) / sizeof(functions[0]); i++) {
        if (memmem(text, len, functions[i], strlen(functions[i])) != NULL) {
            return true;
        }
    }
    for (size_t number; (number = next_operand(columns, (struct ls_piece){text, len}, &at)) != 0;) {
        if (is_timestamp(columns, number - 1)) {
            return true;
        }
    }
    return false;
}

/* Each function, cast and operator of dates has one of these in its name. */
static bool computes_with_dates(struct ls_piece formula)
{
    static const char *const parts[] = {"date", "time",     "year",    "quarter", "month",
                                        "week", "day",      "hour",    "minute",  "second",
                                        "_tz",  "interval", "to_char", "trunc"};

    for (struct ls_lexer s = ls_lexer_begin(&(struct ls_sql_text){formula.data, formula.len, 0});
         s.size > 0; ls_lexer_next(&s)) {
        for (size_t i = 0; islower((unsigned char)*s.at) && i < sizeof(parts) / sizeof(parts[0]);
             i++) {
            if (memmem(s.at, s.size, parts[i], strlen(parts[i])) != NULL) {
                return true;
            }
        }
    }
    return false;
}

/* Adds the columns with a date that the formula of this column reads to *dated. */
static uint32_t traits_of_dates(const struct columns *columns, size_t column,
                                struct ls_piece formula, uint64_t *dated)
{
    const char *at = formula.data;
    bool reads_date = false, reads_other = false;

    for (size_t number; (number = next_operand(columns, formula, &at)) != 0;) {
        if (has_date(columns, number - 1)) {
            *dated |= ls_set_of_number(number - 1);
            reads_date = true;
        } else {
            reads_other = true;
        }
    }
    const bool parses =
        reads_other && (reads_date || has_date(columns, column) || computes_with_dates(formula));
    return (reads_date ? LS_TRAIT_DATED_COLUMN : 0) | (parses ? LS_TRAIT_PARSING_COLUMN : 0);
}

/* A function that is not known to be pure may read any setting. */
uint32_t ls_frm_settings_read_by(const char *text, size_t len)
{
    uint32_t traits = 0;

    for (struct ls_lexer s = ls_lexer_begin(&(struct ls_sql_text){text, len, 0}); s.size > 0;
         ls_lexer_next(&s)) {
        if (ls_lexer_is_mark(&s, '/')) {
            traits |= LS_TRAIT_DIVIDING_COLUMN;
        } else if (ls_lexer_is(&s, "USING|CHARSET") || *s.at == '_') { /* as in _latin1'a' */
            traits |= LS_TRAIT_COLLATING_COLUMN;
        } else if (ls_lexer_is(&s, "REGEXP|RLIKE") ||
                   (ls_sql_call_at(&s).traits & ~(unsigned)LS_FN_ZONE) != 0) {
            traits |= LS_TRAIT_SETTING_COLUMN;
        }
    }
    return traits;
}

/* Returns what the generated columns may read of a session. */
static uint32_t traits_of_formulas(const struct columns *columns, uint64_t *dated)
{
    struct ls_reader r = columns->formulas;
    uint32_t traits = 0;

    while (!r.failed && ls_reader_left(&r) > 0) {
        const unsigned kind = ls_get_u8(&r);
        const size_t column = ls_get_u16(&r), len = ls_get_u16(&r);
        (void)ls_get_view(&r, ls_get_u8(&r)); /* its name */
        const char *text = (const char *)ls_get_view(&r, len);

        if (!r.failed && kind <= LS_VCOL_GENERATED_STORED && column < columns->count) {
            const bool is_zoned = is_timestamp(columns, column) || reads_zone(columns, text, len);

            traits |= ls_frm_settings_read_by(text, len) | (is_zoned ? LS_TRAIT_ZONED_COLUMN : 0);
            traits |= traits_of_dates(columns, column, (struct ls_piece){text, len}, dated);
        }
    }
    return traits;
}

static size_t size_at(const void *bytes, size_t size, size_t offset)
{
    struct ls_reader r = reader_at(bytes, size, offset);

    return ls_get_u16(&r);
}

/* Finds the formulas of the columns. `r` must be at the labels. */
static void find_formulas(const uint8_t *bytes, size_t size, size_t form, struct ls_reader r,
                          struct columns *out)
{
    const size_t len = size_at(bytes, size, form + FORM_FORMULAS_SIZE_AT);

    (void)ls_get_view(&r, size_at(bytes, size, form + FORM_LABELS_SIZE_AT) +
                              size_at(bytes, size, form + FORM_COMMENTS_SIZE_AT));
    const uint8_t *formulas = ls_get_view(&r, len);
    if (r.failed || (len > 0 && bytes[VERSION_AT] < LS_FRM_VER_EXPRESSSIONS)) {
        out->traits |= LS_TRAIT_UNKNOWN;
    } else if (len > 0) {
        out->formulas = reader_at(formulas, len, LS_FRM_VCOL_NEW_BASE_SIZE);
    }
}

static size_t get_packed(struct ls_reader *r)
{
    size_t n = ls_get_u8(r);

    return n == PACKED_TWO_BYTES ? ls_get_u16(r) : n;
}

/* UUID, INET4 and INET6 pass for CHAR in the list of columns. number: from 0. */
static bool has_plugin_type(const struct columns *columns, size_t number)
{
    struct ls_reader r = columns->plugin_types;

    while (!r.failed && ls_reader_left(&r) > 0) {
        if (get_packed(&r) == number) {
            return true;
        }
        (void)ls_get_view(&r, get_packed(&r));
    }
    return false;
}

static bool find_columns(const void *bytes, size_t size, size_t extra_size, struct columns *out)
{
    struct ls_reader r = reader_at(bytes, size, LS_FRM_HEADER_SIZE);
    const uint8_t *extra = ls_get_view(&r, extra_size);
    size_t form = ls_get_u32(&r);
    struct ls_reader counts = reader_at(bytes, size, form + FORM_COLUMNS_AT);

    out->count = ls_get_u16(&counts);
    struct ls_reader list =
        reader_at(bytes, size, form + LS_FRM_FORMINFO_SIZE + ls_get_u16(&counts));
    out->bytes = ls_get_view(&list, out->count * COLUMN_SIZE);
    if (r.failed || counts.failed || list.failed) {
        return false;
    }
    const size_t names_size = size_at(bytes, size, form + FORM_NAMES_SIZE_AT);
    const uint8_t *names = ls_get_view(&list, names_size);
    out->names = ls_reader_init(bytes, 0);
    out->plugin_types = out->formulas = out->names;
    if (names != NULL) {
        out->names = ls_reader_init(names, names_size);
    }
    out->labels = list;
    find_formulas(bytes, size, form, list, out);
    read_extras(ls_reader_init(extra, extra_size), out);
    out->traits |= find_column(out, DOC_ID_COLUMN) != 0 ? LS_TRAIT_OWN_DOC_ID : 0;
    return true;
}

/* Returns the length of the next list, without its 0. */
static size_t skip_labels(struct ls_reader *r)
{
    unsigned separator = ls_get_u8(r), previous = separator;
    size_t len = 1;

    for (unsigned c = ls_get_u8(r); !r->failed && (c != 0 || previous != separator);
         c = ls_get_u8(r)) {
        previous = c;
        len++;
    }
    return len;
}

/* list: from 1; 0 is none. */
static void copy_labels(const struct columns *columns, unsigned list, struct ls_index *index,
                        struct ls_index_part *part)
{
    struct ls_reader r = columns->labels, start = r;
    size_t len = 0;

    for (unsigned i = 0; i < list; i++) {
        start = r;
        len = skip_labels(&r);
    }
    if (len > 0 && !r.failed && len <= sizeof(index->labels) - index->labels_used) {
        memcpy(index->labels + index->labels_used, ls_get_view(&start, len), len);
        part->labels_at = (uint16_t)index->labels_used;
        part->labels_len = (uint16_t)len;
        index->labels_used += len;
    }
}

/* Describes the column with this number, which is counted from 1. */
static void describe_column(const struct columns *columns, size_t number, struct ls_index_part *out)
{
    const uint8_t *column = columns->bytes + (number - 1) * COLUMN_SIZE;
    unsigned flags = column[8] | (unsigned)column[9] << 8;
    out->column = (uint16_t)number;
    out->width = (uint16_t)(column[3] | column[4] << 8);
    out->type = column[COLUMN_TYPE_AT];
    if (out->type == LS_TYPE_CHAR && has_plugin_type(columns, number - 1)) {
        out->type = LS_TYPE_OF_PLUGIN;
    }
    out->collation = (uint16_t)(column[14] | column[11] << 8);
    out->scale = (flags >> LS_FIELDFLAG_DEC_SHIFT) & LS_FIELDFLAG_MAX_DEC;
    out->is_signed = (flags & LS_FIELDFLAG_DECIMAL) != 0;
    out->nullable = (flags & LS_FIELDFLAG_MAYBE_NULL) != 0;
    out->generated = has_formula(columns, number - 1, LS_VCOL_GENERATED_STORED);
    out->is_virtual = has_formula(columns, number - 1, LS_VCOL_GENERATED_VIRTUAL);
}

static bool read_part(struct ls_reader *r, const struct columns *columns, struct ls_index *index,
                      struct ls_index_part *out)
{
    size_t number = ls_get_u16(r) & LS_FIELD_NR_MASK; /* from 1 */

    (void)ls_get_view(r, 5); /* offset in the row, flags, type */
    out->bytes = ls_get_u16(r);
    if (r->failed || number == 0 || number > columns->count) {
        return false;
    }
    describe_column(columns, number, out);
    copy_labels(columns, columns->bytes[(number - 1) * COLUMN_SIZE + 12], index, out);
    return true;
}

/* Adds to *traits what follows from the index. */
static bool read_index(struct ls_reader *r, const struct columns *columns, struct ls_index *index,
                       uint32_t *traits)
{
    unsigned flags = ls_get_u16(r);

    (void)ls_get_u16(r); /* length */
    size_t parts = ls_get_u8(r);
    unsigned algorithm = ls_get_u8(r);
    (void)ls_get_u16(r); /* block size */
    bool ok = parts > 0 && parts <= LS_INDEX_PARTS_MAX;
    index->hashed = algorithm == LS_HA_KEY_ALG_LONG_HASH;
    index->unique = (flags & INDEX_NOT_UNIQUE) == 0;
    index->part_count = parts;
    index->labels_used = 0;
    for (size_t i = 0; ok && i < parts; i++) {
        index->parts[i] = (struct ls_index_part){};
        ok = read_part(r, columns, index, &index->parts[i]);
    }
    if (algorithm == LS_HA_KEY_ALG_RTREE || (flags & LS_HA_SPATIAL) != 0) {
        *traits |= LS_TRAIT_SPATIAL;
    }
    if (algorithm == LS_HA_KEY_ALG_FULLTEXT || (flags & LS_HA_FULLTEXT) != 0) {
        *traits |= LS_TRAIT_FULLTEXT;
    }
    *traits |= algorithm > LS_HA_KEY_ALG_LONG_HASH ? LS_TRAIT_UNKNOWN : 0;
    *traits |= ok ? ls_traits_of_index(index) : 0;
    return ok;
}

static bool read_name(struct ls_reader *r, unsigned number, char out[LS_IDENTIFIER_SIZE])
{
    unsigned marks = 0;
    size_t len = 0;

    while (!r->failed && marks <= number + 1) {
        uint8_t c = ls_get_u8(r);
        if (c == NAME_MARK) {
            marks++;
        } else if (marks == number + 1 && len < LS_IDENTIFIER_SIZE - 1) {
            out[len++] = (char)(c < ' ' ? '?' : c);
        }
    }
    out[len] = '\0';
    return !r->failed;
}

bool ls_frm_is_of_other_engine(const void *bytes, size_t size)
{
    struct ls_reader header = ls_reader_init(bytes, size);
    const uint8_t *at = bytes;

    return size >= LS_FRM_HEADER_SIZE && ls_get_u16(&header) == MAGIC &&
           at[at[ENGINE_AT] == LS_DB_TYPE_PARTITION_DB ? PARTITIONS_ENGINE_AT : ENGINE_AT] !=
               LS_DB_TYPE_INNODB;
}

/* Leaves *indexes at the first one. */
static bool read_head(const void *bytes, size_t size, struct columns *columns,
                      struct ls_reader *indexes, unsigned *index_count)
{
    struct ls_reader header = ls_reader_init(bytes, size);

    if (size < LS_FRM_HEADER_SIZE || ls_get_u16(&header) != MAGIC) {
        return false;
    }
    (void)ls_get_u16(&header); /* version, engine */
    if (!find_columns(bytes, size, ls_get_u16(&header), columns)) {
        return false;
    }
    *indexes = reader_at(bytes, size, ls_get_u16(&header));
    const unsigned low = ls_get_u8(indexes), high = ls_get_u8(indexes);
    *index_count = (low & MANY_INDEXES) != 0 ? high << 7 | (low - MANY_INDEXES) : low;
    (void)ls_get_u32(indexes);
    return !indexes->failed && *index_count <= LS_INDEXES_MAX;
}

/* traits: those that follow from this index. */
static void note_columns(const struct ls_index *index, uint32_t traits, struct ls_frm *out)
{
    const bool is_virtual =
        (ls_traits_of_index(index) & (LS_TRAIT_HASH_KEY | LS_TRAIT_VIRTUAL_INDEX)) != 0;

    out->traits |= traits;
    out->has_unique = out->has_unique || index->unique;
    out->virtual_indexes += is_virtual;
    out->hash_keys += (ls_traits_of_index(index) & LS_TRAIT_HASH_KEY) != 0;
    out->traits |= ls_weighted_columns_add(&out->texts, index) ? 0 : LS_TRAIT_INEXACT_KEY;
    for (size_t i = 0; !index->hashed && i < index->part_count; i++) {
        const struct ls_index_part *part = &index->parts[i];
        out->indexed |= part->is_virtual ? 0 : ls_set_of_number(part->column - 1U);
        if ((traits & LS_TRAIT_FULLTEXT) != 0) { /* a row event can lack a generated column */
            out->searched |= part->generated ? LS_SET_ALL : ls_set_of_number(part->column - 1U);
        }
    }
}

static void note_id(const struct columns *columns, const struct ls_index *index, bool is_asked,
                    struct ls_id_column *out)
{
    const bool is_versioned = (columns->traits & LS_TRAIT_VERSIONED) != 0;
    bool has_id = false, has_other = false;

    for (size_t i = 0; i < index->part_count; i++) {
        const size_t number = index->parts[i].column - 1U;
        const uint8_t *column = columns->bytes + number * COLUMN_SIZE;

        if (column[COLUMN_ROLE_AT] == LS_FIELD_NEXT_NUMBER) {
            has_id = true;
            out->type = column[COLUMN_TYPE_AT];
            out->offset = (uint16_t)(size_at(column, COLUMN_SIZE, COLUMN_OFFSET_AT) - 1);
        } else if (!is_versioned || number != columns->row_end) {
            has_other = true;
        }
    }
    out->is_unique |= has_id && !has_other && index->unique && !index->hashed;
    out->is_in_index |= has_id && is_asked;
}

static bool begins_with_id(const struct columns *columns, const struct ls_index *index)
{
    const size_t number = index->parts[0].column - 1U;

    return columns->bytes[number * COLUMN_SIZE + COLUMN_ROLE_AT] == LS_FIELD_NEXT_NUMBER;
}

static unsigned traits_of_defaults(const struct columns *columns)
{
    struct ls_reader r = columns->formulas;
    unsigned traits = 0;

    while (!r.failed && ls_reader_left(&r) > 0) {
        const unsigned kind = ls_get_u8(&r);
        (void)ls_get_u16(&r); /* the column */
        const size_t len = ls_get_u16(&r);
        (void)ls_get_view(&r, ls_get_u8(&r));
        const char *text = (const char *)ls_get_view(&r, len);

        if (r.failed || kind != LS_VCOL_DEFAULT) {
            continue;
        }
        for (struct ls_lexer s = ls_lexer_begin(&(struct ls_sql_text){text, len, 0}); s.size > 0;
             ls_lexer_next(&s)) {
            traits |= ls_sql_call_at(&s).traits;
        }
    }
    return r.failed ? traits | LS_FN_RANDOM : traits;
}

/* Notes the columns that the server fills by itself. */
static void note_automatic(const struct columns *columns, struct ls_frm *out)
{
    for (size_t i = 0; i < columns->count; i++) {
        const uint8_t *column = columns->bytes + i * COLUMN_SIZE;
        const uint8_t type = column[COLUMN_TYPE_AT], role = column[COLUMN_ROLE_AT];

        if ((type == LS_MYSQL_TYPE_TIMESTAMP || type == LS_MYSQL_TYPE_TIMESTAMP2) &&
            role >= LS_FIELD_TIMESTAMP_DN && role <= LS_FIELD_TIMESTAMP_DNUN) {
            out->stamped |= ls_set_of_number(i);
            out->restamped |= role >= LS_FIELD_TIMESTAMP_UN ? ls_set_of_number(i) : 0;
        }
        if (i == columns->row_end && (columns->traits & LS_TRAIT_VERSIONED) != 0) {
            out->row_end_offset = (uint16_t)(size_at(column, COLUMN_SIZE, COLUMN_OFFSET_AT) - 1);
        }
    }
    out->of_defaults = traits_of_defaults(columns);
    out->has_varying_default = (out->of_defaults & (LS_FN_UNREPEATABLE | LS_FN_SEEDED)) != 0;
}

bool ls_frm_parse(const void *bytes, size_t size, unsigned index_number, struct ls_frm *out)
{
    const uint8_t *header = bytes;
    struct columns columns = {};
    struct ls_index other;
    struct ls_reader r;
    bool has_id_index = false;

    *out = (struct ls_frm){};
    if (!read_head(bytes, size, &columns, &r, &out->index_count)) {
        return false;
    }
    struct ls_reader option = ls_reader_init(header + AVERAGE_ROW_LENGTH_AT, sizeof(uint32_t));
    out->average_row_length = ls_get_u32(&option);
    struct ls_reader release = ls_reader_init(header + RELEASE_AT, sizeof(uint32_t));
    out->release = ls_get_u32(&release);
    out->row_end = columns.row_end;
    note_automatic(&columns, out);
    out->has_history_by_size =
        header[ENGINE_AT] == LS_DB_TYPE_PARTITION_DB &&
        memmem(bytes, size, HISTORY_BY_SIZE, strlen(HISTORY_BY_SIZE)) != NULL;
    out->has_innodb_partitions = header[ENGINE_AT] == LS_DB_TYPE_PARTITION_DB &&
                                 header[PARTITIONS_ENGINE_AT] == LS_DB_TYPE_INNODB;
    const uint8_t engine =
        header[header[ENGINE_AT] == LS_DB_TYPE_PARTITION_DB ? PARTITIONS_ENGINE_AT : ENGINE_AT];
    out->engine = engine;
    out->has_local_row_files =
        engine == LS_DB_TYPE_MYISAM || engine == LS_DB_TYPE_ARIA || engine == LS_DB_TYPE_CSV_DB;
    out->has_no_rollback = out->has_local_row_files || engine == LS_DB_TYPE_HEAP ||
                           engine == LS_DB_TYPE_MRG_MYISAM || engine == LS_DB_TYPE_ARCHIVE_DB;
    out->traits = columns.traits | (ls_frm_is_of_other_engine(bytes, size) ? 0 : LS_TRAIT_INNODB);
    out->traits |= (header[CHOICES_AT] & SEQUENCE_BITS) == SEQUENCE_YES ? LS_TRAIT_SEQUENCE : 0;
    out->traits |= has_stored_column(&columns) ? LS_TRAIT_STORED_COLUMN : 0;
    out->traits |= traits_of_formulas(&columns, &out->dated);
    for (unsigned i = 0; i < out->index_count; i++) {
        struct ls_index *index = i == index_number ? &out->index : &other;
        uint32_t traits = 0;

        if (!read_index(&r, &columns, index, &traits)) {
            return false;
        }
        note_columns(index, traits, out);
        note_id(&columns, index, i == index_number, &out->id);
        const bool is_id_index = !has_id_index && begins_with_id(&columns, index);
        has_id_index |= is_id_index;
        out->has_optional_index |= !index->unique && !index->hashed && !is_id_index;
        out->traits |= i == 0 && ls_index_serves_as_primary(index) ? LS_TRAIT_PRIMARY_KEY : 0;
    }
    mark_generated(&columns, out);
    out->has_index = index_number < out->index_count;
    return !r.failed && (!out->has_index || read_name(&r, index_number, out->index.name));
}

bool ls_frm_link(const void *bytes, size_t size, char *const *names, size_t count,
                 struct ls_fk_link *out)
{
    struct ls_link_parent parent = {};
    struct ls_link_columns referenced = {.count = count};
    struct columns columns = {};
    struct ls_index index;
    struct ls_reader r;

    if (count == 0 || count > LS_INDEX_PARTS_MAX ||
        !read_head(bytes, size, &columns, &r, &parent.index_count)) {
        return false;
    }
    parent.traits = columns.traits;
    parent.row_end =
        (columns.traits & LS_TRAIT_VERSIONED) != 0 ? (uint16_t)(columns.row_end + 1) : 0;
    for (unsigned i = 0; i < parent.index_count; i++) {
        if (!read_index(&r, &columns, &index, &parent.traits)) {
            return false;
        }
        parent.traits |= i == 0 && ls_index_serves_as_primary(&index) ? LS_TRAIT_PRIMARY_KEY : 0;
        parent.indexes[i] = ls_link_columns_of(&index);
    }
    for (size_t i = 0; i < count; i++) {
        const size_t number = find_column(&columns, names[i]);
        if (number == 0) {
            return false;
        }
        referenced.numbers[i] = (uint16_t)number;
        referenced.has_generated |= has_formula(&columns, number - 1, LS_VCOL_GENERATED_STORED);
    }
    *out = ls_fk_link_of(&parent, &referenced);
    return true;
}

bool ls_frm_columns(const void *bytes, size_t size, char *const *names, size_t count,
                    struct ls_index_part *out)
{
    struct columns columns = {};
    struct ls_reader indexes;
    unsigned index_count;
    bool ok = read_head(bytes, size, &columns, &indexes, &index_count);

    for (size_t i = 0; ok && i < count; i++) {
        const size_t number = find_column(&columns, names[i]);

        out[i] = (struct ls_index_part){};
        ok = number != 0;
        if (ok) {
            describe_column(&columns, number, &out[i]);
        }
    }
    return ok;
}

/* number: from 0. The name is empty if the list has none. */
static struct ls_piece name_of_column(const struct columns *columns, size_t number)
{
    struct ls_reader r = columns->names;
    const int separator = ls_get_u8(&r);

    for (size_t i = 0; !r.failed && ls_reader_left(&r) > 0; i++) {
        const uint8_t *end = memchr(r.pos, separator, ls_reader_left(&r));
        if (end == NULL) {
            break;
        }
        const struct ls_piece name = {r.pos, (size_t)(end - r.pos)};
        if (i == number) {
            return name;
        }
        (void)ls_get_view(&r, name.len + 1);
    }
    return (struct ls_piece){"", 0};
}

struct value_test {
    ls_frm_value_test *passes;
    void *ctx;
};

static bool all_members(const struct columns *columns, const uint8_t *column, struct ls_piece name,
                        unsigned collation, struct value_test test)
{
    struct ls_frm_value v = {.column = name,
                             .collation = collation,
                             .is_member = true,
                             .is_hex = (size_at(column, COLUMN_SIZE, COLUMN_FLAGS_AT) &
                                        LS_FIELDFLAG_FRM_HEX_ENCODED_TYPELIB) != 0};
    struct ls_reader r = columns->labels;

    for (unsigned i = 1; i < column[COLUMN_LABELS_AT]; i++) {
        (void)skip_labels(&r);
    }
    const int separator = ls_get_u8(&r);
    while (!r.failed && ls_reader_left(&r) > 0 && *r.pos != 0) {
        const uint8_t *end = memchr(r.pos, separator, ls_reader_left(&r));
        if (end == NULL) {
            return false;
        }
        v.bytes = (struct ls_piece){r.pos, (size_t)(end - r.pos)};
        if (!test.passes(test.ctx, &v)) {
            return false;
        }
        (void)ls_get_view(&r, v.bytes.len + 1);
    }
    return !r.failed;
}

/* Whether the column's default passes the test. `row` must be at the defaults. */
static bool passes_default(struct ls_reader row, const uint8_t *column, struct ls_piece name,
                           const struct ls_index_part *part, struct value_test test)
{
    size_t len = part->width;

    (void)ls_get_view(&row, size_at(column, COLUMN_SIZE, COLUMN_OFFSET_AT) - 1);
    if (part->type == LS_TYPE_VARCHAR) {
        len = part->width > UINT8_MAX ? ls_get_u16(&row) : ls_get_u8(&row);
    }
    const struct ls_frm_value v = {
        .bytes = {ls_get_view(&row, len), len}, .column = name, .collation = part->collation};
    return !row.failed && test.passes(test.ctx, &v);
}

static bool all_default_formulas(const struct columns *columns, struct value_test test)
{
    struct ls_reader r = columns->formulas;

    while (!r.failed && ls_reader_left(&r) > 0) {
        const unsigned kind = ls_get_u8(&r);
        const size_t number = ls_get_u16(&r);
        const size_t len = ls_get_u16(&r);
        (void)ls_get_view(&r, ls_get_u8(&r));
        const struct ls_frm_value v = {.bytes = {ls_get_view(&r, len), len},
                                       .column = name_of_column(columns, number),
                                       .collation = LS_COLLATION_UTF8MB4};

        if (!r.failed && kind == LS_VCOL_DEFAULT && !test.passes(test.ctx, &v)) {
            return false;
        }
    }
    return !r.failed;
}

bool ls_frm_all_values(const void *bytes, size_t size, ls_frm_value_test *passes, void *ctx)
{
    const struct value_test test = {passes, ctx};
    struct ls_reader indexes, header = reader_at(bytes, size, INDEXES_SIZE_AT);
    const struct ls_reader row =
        reader_at(bytes, size, size_at(bytes, size, INDEXES_AT) + ls_get_u32(&header));
    struct columns columns = {};
    unsigned index_count;
    bool ok = read_head(bytes, size, &columns, &indexes, &index_count);

    for (size_t i = 0; ok && i < columns.count; i++) {
        const uint8_t *column = columns.bytes + i * COLUMN_SIZE;
        struct ls_index_part part = {};

        describe_column(&columns, i + 1, &part);
        if (part.type == LS_TYPE_ENUM || part.type == LS_TYPE_SET) {
            ok = all_members(&columns, column, name_of_column(&columns, i), part.collation, test);
        } else if (part.type == LS_TYPE_CHAR || part.type == LS_TYPE_VARCHAR) {
            ok = passes_default(row, column, name_of_column(&columns, i), &part, test);
        }
    }
    return ok && all_default_formulas(&columns, test);
}

bool ls_frm_any_column(const void *bytes, size_t size, ls_frm_name_test *test, void *ctx)
{
    struct ls_reader indexes;
    struct columns columns = {};
    unsigned index_count;
    const bool ok = read_head(bytes, size, &columns, &indexes, &index_count);

    for (size_t i = 0; ok && i < columns.count; i++) {
        if (test(ctx, name_of_column(&columns, i))) {
            return true;
        }
    }
    return false;
}

/* The query is the second line. An escape stands only in a literal or in an odd name, so dropping
 * its backslash is exact enough. */
char *ls_frm_view_query(const void *bytes, size_t size)
{
    static const char start[] = "TYPE=VIEW\nquery=";
    const char *text = bytes;
    size_t len = 0;

    if (size < strlen(start) || memcmp(text, start, strlen(start)) != 0) {
        return NULL;
    }
    char *query = ls_alloc(size);
    for (size_t i = strlen(start); i < size && text[i] != '\n'; i++) {
        i += text[i] == '\\' && i + 1 < size;
        query[len++] = text[i];
    }
    return query;
}
