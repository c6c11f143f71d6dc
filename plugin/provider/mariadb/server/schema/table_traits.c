/* A set-associative table of atomic words. A slot's check is its key's hash XOR its values, so a
 * reader that meets half of a write finds no match. */
#include "plugin/provider/mariadb/server/schema/table_traits.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/simple_write.h"

#include <stdatomic.h>
#include <string.h>

#define SETS 4096
#define WAYS 4
#define TEXT_WORDS (sizeof(struct ls_weighted_columns) / sizeof(uint64_t))
#define WORDS (6 + TEXT_WORDS)
#define SPREAD UINT64_C(0x9e3779b97f4a7c15) /* so that changes of two words do not cancel out */

static struct slot {
    _Atomic uint64_t check, words[WORDS];
    _Atomic uint64_t generation; /* only for choosing the slot to replace */
} slots[SETS][WAYS];

static _Atomic uint64_t statements;

struct answer {
    struct ls_key_shape shape;
    uint64_t name, searched;
    uint32_t has;
    bool is_converted, has_simple_defaults;
    uint64_t unique_parts;
    uint8_t index_count; /* of the table */
    struct ls_id_column id;
    struct ls_weighted_columns texts;
};

static uint64_t bit(bool set, int number)
{
    return set ? UINT64_C(1) << number : 0;
}

static void pack(const struct answer *a, uint64_t words[WORDS])
{
    const struct ls_key_shape *s = &a->shape;

    words[0] = s->head | (uint64_t)s->tail << 16 | (uint64_t)s->spaces << 32 |
               (uint64_t)s->trim << 48 | bit(s->unique, 56) | bit(s->absent, 57) |
               bit(s->hashed, 58) | bit(a->id.is_unique, 59) | bit(a->id.is_in_index, 60) |
               bit(a->is_converted, 61) | bit(a->has_simple_defaults, 62);
    words[1] = s->opaque;
    words[2] = a->name;
    words[3] = a->has | (uint64_t)a->index_count << 32 | (uint64_t)a->id.type << 40 |
               (uint64_t)a->id.offset << 48;
    words[4] = a->searched;
    words[5] = a->unique_parts;
    memcpy(&words[WORDS - TEXT_WORDS], &a->texts, sizeof(a->texts));
}

static struct answer unpack(const uint64_t words[WORDS])
{
    const uint64_t w = words[0];
    struct ls_weighted_columns texts;

    memcpy(&texts, &words[WORDS - TEXT_WORDS], sizeof(texts));
    return (struct answer){.texts = texts,
                           .shape = {.head = (uint16_t)w,
                                     .tail = (uint16_t)(w >> 16),
                                     .spaces = (uint16_t)(w >> 32),
                                     .trim = (uint8_t)(w >> 48),
                                     .unique = (w >> 56 & 1) != 0,
                                     .absent = (w >> 57 & 1) != 0,
                                     .hashed = (w >> 58 & 1) != 0,
                                     .opaque = words[1]},
                           .name = words[2],
                           .searched = words[4],
                           .has = (uint32_t)words[3],
                           .is_converted = (w >> 61 & 1) != 0,
                           .has_simple_defaults = (w >> 62 & 1) != 0,
                           .unique_parts = words[5],
                           .index_count = (uint8_t)(words[3] >> 32),
                           .id = {.type = (uint8_t)(words[3] >> 40),
                                  .offset = (uint16_t)(words[3] >> 48),
                                  .is_unique = (w >> 59 & 1) != 0,
                                  .is_in_index = (w >> 60 & 1) != 0}};
}

static uint64_t mix(const uint64_t words[WORDS])
{
    uint64_t sum = 0;

    for (size_t i = 0; i < WORDS; i++) {
        sum = (sum ^ sum >> 32 ^ words[i]) * SPREAD;
    }
    return sum;
}

static bool find(struct ls_hash128 hash, struct answer *out)
{
    const struct slot *set = slots[hash.hi % SETS];
    uint64_t words[WORDS];

    for (size_t i = 0; i < WAYS; i++) {
        for (size_t k = 0; k < WORDS; k++) {
            words[k] = atomic_load_explicit(&set[i].words[k], memory_order_relaxed);
        }
        if ((atomic_load_explicit(&set[i].check, memory_order_relaxed) ^ mix(words)) == hash.lo) {
            *out = unpack(words);
            return true;
        }
    }
    return false;
}

static void keep(struct ls_hash128 hash, uint64_t generation, const struct answer *answer)
{
    struct slot *set = slots[hash.hi % SETS], *slot = &set[hash.lo % WAYS];
    uint64_t words[WORDS];

    pack(answer, words);
    for (size_t i = WAYS; i-- > 0;) {
        if (atomic_load(&set[i].generation) != generation) {
            slot = &set[i];
        }
    }
    atomic_store(&slot->generation, generation);
    for (size_t k = 0; k < WORDS; k++) {
        atomic_store(&slot->words[k], words[k]);
    }
    atomic_store(&slot->check, hash.lo ^ mix(words));
}

static bool copy_name(char out[LS_IDENTIFIER_SIZE], struct ls_piece name)
{
    if (name.len == 0 || name.len >= LS_IDENTIFIER_SIZE) {
        return false;
    }
    memcpy(out, name.data, name.len);
    out[name.len] = '\0';
    return true;
}

static bool read_file(struct ls_piece schema, struct ls_piece table, uint8_t index_number,
                      struct answer *out)
{
    char schema_name[LS_IDENTIFIER_SIZE], table_name[LS_IDENTIFIER_SIZE], path[LS_FRM_PATH_SIZE];
    struct ls_frm frm;
    uint64_t stamp;

    if (!copy_name(schema_name, schema) || !copy_name(table_name, table) ||
        !ls_frm_path(schema_name, table_name, path) ||
        !ls_frm_read_stamped(path, index_number, &frm, &stamp)) {
        return false;
    }
    ls_changed_tables_note_stamp(path, stamp);
    *out = (struct answer){.shape.absent = true,
                           .name = ls_foreign_keys_name(path),
                           .has = frm.traits,
                           .is_converted = frm.average_row_length == LS_ENGINES_LABEL_NUMBER,
                           .has_simple_defaults = (frm.of_defaults & ~LS_SIMPLE_WRITE_TRAITS) == 0,
                           .searched = frm.searched,
                           .index_count = (uint8_t)frm.index_count,
                           .id = frm.id,
                           .texts = frm.texts};
    if (frm.has_index) {
        out->shape = ls_key_shape_of(&frm.index);
        out->unique_parts =
            frm.index.unique && !frm.index.hashed ? (UINT64_C(1) << frm.index.part_count) - 1 : 0;
    }
    return true;
}

static bool look_up(struct ls_piece schema, struct ls_piece table, uint8_t index_number,
                    struct answer *out)
{
    if (ls_symbols.opened_files == NULL) {
        return false;
    }
    /* Before the file is read, so that a change during the read invalidates the entry. */
    uint64_t generation =
        __atomic_load_n(ls_symbols.opened_files, __ATOMIC_ACQUIRE) + atomic_load(&statements);
    struct ls_hash128 first = ls_hash128_seeded(schema.data, schema.len, generation);
    first = ls_hash128_seeded(table.data, table.len, first.lo);
    struct ls_hash128 hash = {.lo = first.lo + index_number, .hi = first.hi + index_number};
    struct answer of_first;

    if (find(hash, out)) {
        return true;
    }
    /* Digests begin with any of 256 bytes, which the entry of the first index answers for. */
    if (find(first, out) && index_number >= out->index_count) {
        out->shape = (struct ls_key_shape){.absent = true};
        out->unique_parts = 0;
        return true;
    }
    if (!read_file(schema, table, index_number, out)) {
        return false;
    }
    keep(hash, generation, out);
    if (index_number > 0 && index_number >= out->index_count &&
        read_file(schema, table, 0, &of_first)) {
        keep(first, generation, &of_first);
    }
    return true;
}

bool ls_table_traits_get_index(struct ls_piece schema, struct ls_piece table, uint8_t index_number,
                               struct ls_table_traits *traits, struct ls_key_shape *shape)
{
    struct answer answer;

    if (!look_up(schema, table, index_number, &answer)) {
        *traits = (struct ls_table_traits){.has = LS_TRAIT_UNKNOWN};
        return false;
    }
    *traits = (struct ls_table_traits){.name = answer.name,
                                       .has = answer.has,
                                       .is_converted = answer.is_converted,
                                       .has_simple_defaults = answer.has_simple_defaults,
                                       .searched = answer.searched,
                                       .texts = answer.texts};
    *shape = answer.shape;
    return true;
}

bool ls_table_traits_get_id(struct ls_piece schema, struct ls_piece table, uint8_t index_number,
                            struct ls_id_column *id)
{
    struct answer answer;
    const bool found = look_up(schema, table, index_number, &answer);

    *id = found ? answer.id : (struct ls_id_column){};
    return found;
}

uint64_t ls_table_traits_unique_parts(struct ls_piece schema, struct ls_piece table,
                                      uint8_t index_number)
{
    struct answer answer;

    return look_up(schema, table, index_number, &answer) ? answer.unique_parts : 0;
}

struct ls_table_traits ls_table_traits_get(struct ls_piece schema, struct ls_piece table)
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    if (ls_table_traits_get_index(schema, table, 0, &traits, &shape)) {
        traits.links = ls_foreign_keys_of(traits.name);
    }
    return traits;
}

void ls_table_traits_forget(void)
{
    const enum ls_command command = ls_session_command();

    atomic_fetch_add(&statements, 1);
    if (command != LS_COMMAND_TRUNCATE && command != LS_COMMAND_ROWS) {
        ls_changed_tables_note_ddl();
    }
}
