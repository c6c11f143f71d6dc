/* The options of a running provider: Galera's names and Lockstep's own, over wsrep/base/options.
 *
 * Every function may be called from any thread. The hook runs on the thread that sets an option,
 * with no lock of this module held that the getters need. */
#ifndef LS_OPTIONS_PROVIDER_OPTIONS_H
#define LS_OPTIONS_PROVIDER_OPTIONS_H

#include "gcomm/core/config.h"
#include "gcomm/core/engine_policy.h"
#include "wsrep/base/error.h"
#include "wsrep/base/options.h"
#include "wsrep/base/uuid.h"

#include <stdint.h>

#define LS_SETTING_HOST_SIZE 256
#define LS_SETTING_ADDR_SIZE 300
#define LS_SETTING_PATH_SIZE 1024

enum ls_sst_transport_setting {
    LS_SST_TRANSPORT_AUTO,
    LS_SST_TRANSPORT_GROUP,
    LS_SST_TRANSPORT_SCRIPT,
};

enum ls_patches_setting {
    LS_SERVER_PATCHES_AUTO,
    LS_SERVER_PATCHES_YES,
    LS_SERVER_PATCHES_NO,
};

/* The typed values of what Lockstep uses, all read at one moment. */
struct ls_provider_settings {
    char base_dir[LS_SETTING_PATH_SIZE];
    char gcache_dir[LS_SETTING_PATH_SIZE]; /* where the log lives */
    char base_host[LS_SETTING_HOST_SIZE];  /* "" when unknown */
    uint16_t base_port;
    uint16_t peer_port;  /* of the hosts that the cluster address names without one */
    bool listen_default; /* gmcast.listen_addr names no host */
    char listen_addr[LS_SETTING_ADDR_SIZE]; /* "tcp://host:port" or "ssl://host:port" */
    char advertise[LS_SETTING_ADDR_SIZE];   /* "host:port" for the peers; "" when unknown */
    bool tls;                               /* requested; the files are not checked yet */
    bool tls_dynamic, tls_transition;
    bool compress; /* socket.compression */
    char tls_key[LS_SETTING_PATH_SIZE];
    char tls_cert[LS_SETTING_PATH_SIZE];
    char tls_ca[LS_SETTING_PATH_SIZE]; /* "": none, here and below */
    char tls_cipher[LS_SETTING_PATH_SIZE];
    char tls_password_file[LS_SETTING_PATH_SIZE];
    uint8_t weight;
    uint16_t format;
    uint32_t bootstrap_expect;
    bool transparent_given, transparent; /* cluster.transparent at the start */
    enum ls_engine_policy other_engines; /* cluster.other_engines at the start */
    uint8_t segment;
    bool stateless;
    bool replica;            /* node.role=replica */
    char site[LS_SITE_SIZE]; /* node.site, from ls_site_parse() */
    char moved_to[LS_SETTING_ADDR_SIZE];

    int64_t gcache_size;
    bool gcache_size_given; /* by the user, at the start */
    int64_t log_retention_us;
    bool log_retention_given;
    uint8_t log_disk_share;                  /* percent */
    char log_key_file[LS_SETTING_PATH_SIZE]; /* "": none */
    bool log_encrypt;
    bool log_sync_majority;     /* log.sync, else none */
    struct ls_gtid log_discard; /* zero uuid: not set */
    bool read_lease;            /* read.mode=lease */
    bool read_auto;             /* read.mode=auto */
    bool managed;               /* cluster.managed */
    bool commit_batching, commit_early;
    enum ls_patches_setting server_patches;
    bool redo_hook;
    bool ack_all; /* ack.level=all */
    int64_t ddl_build_min_size;
    bool ddl_build_ahead;
    bool ddl_reports_unsafe; /* ddl.unsafe=report */
    bool ack_applied;        /* ack.level=applied */

    enum ls_sst_transport_setting sst_transport;
    int64_t sst_timeout_us;
    bool rejoin_by_ist, rejoin_by_sst; /* rejoin.method */
    int64_t rejoin_apply_rate, rejoin_copy_rate;

    uint32_t fc_limit;
    uint32_t fc_backlog_limit;
    double fc_factor;
    int64_t fc_time_limit_us; /* 0: none */
    bool fc_single_primary;
    /* While this file exists, another node should lead; "": none. */
    int64_t writer_stall_us;
    char disabled_file[LS_SETTING_PATH_SIZE];

    int64_t suspect_us;
    int64_t inactive_us;
    int64_t keepalive_us;
    int64_t peer_timeout_us;
    int64_t tiebreaker_wait_us;
    bool wait_arbitrator;
    bool wait_prim;
    int64_t wait_prim_timeout_us;
    bool wait_prim_timeout_given; /* by the user */
    bool ignore_quorum;
    bool ignore_sb;

    int64_t max_ws_size;
    int64_t causal_read_timeout_us;
    uint32_t vote_policy;
    int64_t vote_upto;
    bool apply_groups;
    bool cert_log_conflicts;
    bool cert_optimistic_pa;
    bool debug;
};

struct ls_provider_options;

/* Creates the options with their defaults. data_dir and node_address ("host[:port]", "" or NULL)
 * are the server's: they give base_dir, gcache.dir, base_host and base_port their defaults. */
enum ls_rc ls_provider_options_create(const char *data_dir, const char *node_address,
                                      struct ls_provider_options **out, struct ls_error *err);
void ls_provider_options_destroy(struct ls_provider_options *po);

/* Loads the text of wsrep_provider_options, at init. Every option may be set. All unknown names are
 * logged; the error names the first. */
enum ls_rc ls_provider_options_load(struct ls_provider_options *po, const char *text,
                                    struct ls_error *err);

/* Loads the options of the cluster address (cluster_url.h) likewise, at connect. An unknown name is
 * only a warning, because Galera does not check them either. */
enum ls_rc ls_provider_options_load_url(struct ls_provider_options *po, const char *text,
                                        struct ls_error *err);

/* Sets options on a running node: all of them, or none when one is unknown, has a wrong value or
 * cannot be changed now. Where the hook refuses one, those before it stay. */
enum ls_rc ls_provider_options_set(struct ls_provider_options *po, const char *text,
                                   struct ls_error *err);

/* Called for every option that ls_provider_options_set() changed, with the new value already in
 * force, and for triggers (such as pc.bootstrap, gmcast.isolate and socket.ssl_reload). A failure
 * restores the old value, and is returned to the caller. At most one call runs at a time. Set the
 * hook before other threads can set options. */
typedef enum ls_rc (*ls_option_hook)(void *ctx, const char *name, const char *value,
                                     struct ls_error *err);
void ls_provider_options_set_hook(struct ls_provider_options *po, ls_option_hook hook, void *ctx);

/* Returns all options as one string, for free(), or NULL if there is no memory. */
char *ls_provider_options_format(struct ls_provider_options *po);

/* Gets the present values as settings. */
void ls_provider_options_get(struct ls_provider_options *po, struct ls_provider_settings *out);

/* Writes one option's value as text. Returns false if it has no value or there is no such
 * option. */
bool ls_provider_options_text(struct ls_provider_options *po, const char *name, char *out,
                              size_t size);

/* Calls fn for each option with its value (NULL: none), in the order of names; fn returns false to
 * stop. The strings are valid in the call only, and fn must not call into this module. */
void ls_provider_options_each(struct ls_provider_options *po,
                              bool (*fn)(void *ctx, const struct ls_option_def *def,
                                         const char *value),
                              void *ctx);

/* Checks what the table's type and range do not show of a value, such as an address. */
enum ls_rc ls_provider_options_check_value(const char *name, const char *value,
                                           struct ls_error *err);

#endif
