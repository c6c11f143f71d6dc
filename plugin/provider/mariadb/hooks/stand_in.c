/* See stand_in.h. The layout of a handlerton differs between series, and is not needed: its
 * functions are the words that point to code. */
#include "plugin/provider/mariadb/hooks/stand_in.h"

#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/records/feed.h"
#include "plugin/server/constants.h"

#include "wsrep/os/protection.h"

#include <stdio.h>
#include <string.h>

constexpr size_t ENGINE_NAME_SIZE = 65;
#define ADVICE                                                                                     \
    "Repeat the command with LOCKSTEP_SERVER_PATCHES=yes in its environment, which patches only "  \
    "the temporary server"
#define LIBRARY "ha_blackhole.so"

typedef void *new_handler(void *engine, void *share, void *memory);

static void *blackhole[LS_HANDLERTON_WORDS_MAX]; /* a handlerton that the server does not know */
static new_handler *new_blackhole;
static thread_local bool refuses, has_refused;

/* The server takes NULL for a lack of memory, and fails the statement. */
static void *new_stand_in(void *engine, void *share, void *memory)
{
    has_refused |= refuses;
    return refuses ? NULL : new_blackhole(engine, share, memory);
}

/* The server must not load BLACKHOLE for us, because that would change how statements end. If one
 * installs and uninstalls it, the library's state has to stay. */
static bool load_blackhole(void)
{
    struct ls_server_declaration *d = ls_symbols_load_plugin(LIBRARY);

    if (d == NULL || d->type != LS_MYSQL_STORAGE_ENGINE_PLUGIN ||
        strcmp(d->name, "BLACKHOLE") != 0 || d->init((void *)blackhole) != 0) {
        return false;
    }
    d->deinit = NULL;
    for (size_t i = 0; i < LS_HANDLERTON_WORDS_MAX; i++) {
        if (ls_protection_is_code(blackhole[i])) { /* `create` is the first that it sets */
            memcpy((void *)&new_blackhole, (const void *)&blackhole[i], sizeof(new_blackhole));
            memcpy((void *)&blackhole[i], (const void *)&(new_handler *){new_stand_in},
                   sizeof(blackhole[i]));
            return true;
        }
    }
    return false;
}

static bool is_local(const struct ls_server_plugin *p)
{
    char quoted[sizeof(LS_FEED_LOCAL_ENGINES)];

    snprintf(quoted, sizeof(quoted), "'%.*s'", (int)p->name.length, p->name.str);
    return strstr(LS_FEED_LOCAL_ENGINES, quoted) != NULL;
}

static size_t words_of(const struct ls_server_plugin *p)
{
    return ls_series_block_size((const void *)p->engine) / sizeof(void *);
}

static const struct ls_server_plugin *engine_at(size_t slot)
{
    const struct ls_server_plugin *p = ls_symbols.engines[slot];

    return p != NULL && p->declaration->type == LS_MYSQL_STORAGE_ENGINE_PLUGIN ? p : NULL;
}

/* Both layouts are as declared if every engine's handlerton has the same, plausible size. */
static bool has_known_layout(const struct ls_server_plugin *p)
{
    for (size_t slot = 0; slot < LS_MAX_HA; slot++) {
        const struct ls_server_plugin *other = engine_at(slot);

        if (other != NULL && (other->engine == NULL || words_of(other) != words_of(p))) {
            return false;
        }
    }
    return words_of(p) >= LS_HANDLERTON_WORDS_MIN && words_of(p) <= LS_HANDLERTON_WORDS_MAX;
}

static enum ls_rc cover(const struct ls_server_plugin *p, struct ls_error *err)
{
    if (p->engine == NULL || !has_known_layout(p)) {
        return ls_error_set(err, LS_E_VERSION,
                            "this server's layout of the storage engine %s is unknown. Restore "
                            "with a tested build of MariaDB",
                            p->declaration->name);
    }
    if (new_blackhole == NULL && !load_blackhole()) {
        return ls_error_set(err, LS_E_IO,
                            "the storage engine %s needs " LIBRARY " as its stand-in. Install "
                            "that plugin of the server",
                            p->declaration->name);
    }
    for (size_t i = 0; i < words_of(p); i++) {
        if (p->engine[i] != blackhole[i] &&
            (ls_protection_is_code(p->engine[i]) || ls_protection_is_code(blackhole[i]))) {
            p->engine[i] = blackhole[i];
        }
    }
    return LS_OK;
}

static void note_engine(void *name, const struct ls_own_row *row)
{
    snprintf(name, ENGINE_NAME_SIZE, "%s", row->values[0] != NULL ? row->values[0] : "?");
}

/* Without patches no engine can get a stand-in, so the server must have none that needs one. */
static enum ls_rc check_all_local(struct ls_error *err)
{
    char name[ENGINE_NAME_SIZE] = "";
    const unsigned error = ls_local_sql_ask(
        "SELECT ENGINE FROM information_schema.ENGINES WHERE SUPPORT IN ('YES', 'DEFAULT') AND "
        "ENGINE NOT IN (" LS_FEED_LOCAL_ENGINES ")",
        LS_PATIENT, note_engine, name);

    if (error != 0) {
        return ls_error_set(err, LS_E_VERSION,
                            "the server's storage engines cannot be listed (error %u). " ADVICE,
                            error);
    }
    return name[0] == '\0'
               ? LS_OK
               : ls_error_set(err, LS_E_VERSION,
                              "the storage engine %s needs a stand-in, which is a patch. " ADVICE,
                              name);
}

enum ls_rc ls_stand_in_cover(struct ls_error *err)
{
    if (!ls_patches_have(LS_FOR_SAFETY)) {
        return check_all_local(err);
    }
    for (size_t slot = 0; slot < LS_MAX_HA; slot++) {
        const struct ls_server_plugin *p = engine_at(slot);

        if (p != NULL && !is_local(p)) {
            LS_TRY(cover(p, err));
        }
    }
    return LS_OK;
}

void ls_stand_in_refuse_begin(void)
{
    refuses = true;
}

bool ls_stand_in_refuse_end(void)
{
    const bool tried = has_refused;

    refuses = has_refused = false;
    return tried;
}
