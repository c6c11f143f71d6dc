/* Reads the release from the descriptor of a built-in storage engine. If the list of those cannot
 * be used, it reads the text of the version among the program's constants. */
#include "plugin/provider/mariadb/server/abi/series.h"

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include "wsrep/os/program.h"

#include <stdlib.h>
#include <string.h>

#define VERSION_END                                                                                \
    "-MariaDB" /* with its NUL, this ends MYSQL_SERVER_VERSION and no other text                   \
                */

static unsigned release;
static const struct ls_series *row;
static bool permits_nearest;

/* Returns 101119 for a text that begins with "10.11.19", and 0 for one without three numbers. */
static unsigned parse_release(const char *at)
{
    unsigned parsed = 0;

    for (int part = 0; part < 3; part++) {
        char *end;
        const unsigned long number = strtoul(at, &end, 10);

        if (end == at || number > 99 || (part < 2 && *end != '.')) {
            return 0;
        }
        parsed = parsed * 100 + (unsigned)number;
        at = end + 1;
    }
    return parsed;
}

/* A plugin's type and descriptor are its first fields in every version of the plugin interface. */
static unsigned release_of_engines(void)
{
    for (const void *const *at = ls_symbols.mandatory_plugins; at != NULL && *at != NULL; at++) {
        const struct ls_server_declaration *plugin = *at;

        if (plugin->type == LS_MYSQL_STORAGE_ENGINE_PLUGIN && plugin->info != NULL) {
            return *(const unsigned *)plugin->info >> LS_ENGINE_VERSION_SHIFT;
        }
    }
    return 0;
}

struct search {
    unsigned release;
    bool is_ambiguous;
};

static void search_constants(void *ctx, const char *bytes, size_t size)
{
    struct search *s = ctx;
    const char *end = bytes;

    while ((end = memmem(end, size - (size_t)(end - bytes), VERSION_END, sizeof(VERSION_END))) !=
           NULL) {
        const char *start = end;

        while (start > bytes && start[-1] != '\0' && strchr("0123456789.-", start[-1]) != NULL) {
            start--;
        }
        const unsigned found = parse_release(start);
        if (found != 0) {
            s->is_ambiguous |= s->release != 0 && s->release != found;
            s->release = found;
        }
        end += sizeof(VERSION_END);
    }
}

static unsigned release_of_program(void)
{
    struct search s = {};

    ls_program_each_constant_part(search_constants, &s);
    return s.is_ambiguous ? 0 : s.release;
}

void ls_series_permit_nearest(bool permits)
{
    permits_nearest = permits;
}

/* Returns the last row that is not newer than the server, or else the first. */
static const struct ls_series *last_row(void)
{
    const struct ls_series *last = &ls_series_table[0];

    for (size_t i = 1; i < sizeof(ls_series_table) / sizeof(ls_series_table[0]); i++) {
        if (ls_series_table[i].number <= release / 100) {
            last = &ls_series_table[i];
        }
    }
    return last;
}

/* Returns a copy of the last row before this series, without what no check of a hook shows. */
static const struct ls_series *nearest_row(void)
{
    static struct ls_series nearest;

    nearest = *last_row();
    nearest.number = release / 100;
    nearest.oldest_tested = nearest.newest_tested = 0;
    nearest.completes_virtual_columns = false;
    return &nearest;
}

void ls_series_identify(void)
{
    release = release_of_engines();
    if (release == 0) {
        release = release_of_program();
    }
    row = last_row()->number == release / 100 ? last_row() : NULL;
    if (row == NULL && permits_nearest && release != 0) {
        row = nearest_row();
    }
}

const struct ls_series *ls_series(void)
{
    return row;
}

unsigned ls_series_release(void)
{
    return release;
}

size_t ls_series_block_size(const void *block)
{
    return ((const size_t *)block)[(row != NULL ? row : last_row())->block_size_word];
}

void *ls_series_binlog_engine(void)
{
    if (row == NULL) {
        return NULL;
    }
    if (row->has_participants) {
        return ls_symbols.binlog_11;
    }
    return ls_symbols.binlog != NULL ? *ls_symbols.binlog : NULL;
}

/* The server adds "-log" while it has a log on. */
static bool is_from_packager(const char *announced)
{
    const char *end = strstr(announced, VERSION_END);

    if (row->packager != NULL) {
        return strstr(announced, row->packager) != NULL;
    }
    return end != NULL && (strcmp(end, VERSION_END) == 0 || strcmp(end, VERSION_END "-log") == 0);
}

bool ls_series_build_is_tested(void)
{
    const char *announced = ls_symbols.version;
    const bool names_packager = announced != NULL && parse_release(announced) == release;

    return row != NULL && release >= row->oldest_tested && release <= row->newest_tested &&
           (!names_packager || is_from_packager(announced));
}

bool ls_series_build_is_known(void)
{
#ifdef __x86_64__
    return ls_series_build_is_tested() && row->packager != NULL && ls_symbols.version != NULL &&
           strstr(ls_symbols.version, row->packager) != NULL;
#else
    return false;
#endif
}

/* HA_EXTRA_BEGIN_ALTER_IGNORE_COPY has taken the number of the copy's end, in some release before
 * the tested ones. Where it is in doubt it counts as the end, after which the rest runs in the
 * order. */
enum ls_copy_step ls_series_copy_step(int operation)
{
    const bool has_ignore = row != NULL && row->oldest_tested != 0 && release >= row->oldest_tested;

    if (operation == LS_HA_EXTRA_BEGIN_COPY ||
        (has_ignore && operation == LS_HA_EXTRA_BEGIN_ALTER_IGNORE_COPY)) {
        return LS_COPY_BEGINS;
    }
    return operation > LS_HA_EXTRA_BEGIN_COPY ? LS_COPY_ENDS : LS_COPY_NO_STEP;
}

bool ls_series_ends_versions_in_2106(unsigned of_release)
{
    return of_release >= 110500 && sizeof(long) == sizeof(long long);
}

bool ls_series_routines_have_path(unsigned of_release)
{
    return of_release >= 120300;
}

bool ls_series_fixes_utf8(void)
{
    return release != 0 && release < 100600;
}

bool ls_series_abort_locks_victim(void)
{
    return release < 101105 || (release >= 110000 && release < 110003) ||
           (release >= 110100 && release < 110102);
}
