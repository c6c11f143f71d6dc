/* Every provider option with its type, default and range. */
#include "gcomm/options/option_table.h"

#include "gcomm/core/config.h"
#include "wsrep/base/disabled.h"

#include <math.h>
#include <string.h>

/* One row per option: name, type, flags, initial value, range, choices.
 *
 * DYN, and what is refused on a running node, follow a live Galera 26.4.23. The options that later
 * versions add are accepted, and not shown. UNUSED marks an option that tunes a mechanism that
 * Lockstep does not have: its value is checked and shown, and has no effect. LAX and UNSETTABLE
 * mark options with which Galera starts although the value is invalid here: that is a warning, and
 * the default stays. */
#define DYN LS_OPT_DYNAMIC
#define UNUSED LS_OPT_UNUSED
#define HIDDEN LS_OPT_HIDDEN
#define QUIET LS_OPT_QUIET
#define LAX LS_OPT_LAX
#define UNSETTABLE LS_OPT_UNSETTABLE
#define TRIGGER (LS_OPT_TRIGGER | LS_OPT_DYNAMIC)

#define ANY 0, 0, NULL
#define RANGE(min, max) min, max, NULL
#define AT_LEAST(min) min, INFINITY, NULL
#define ONE_OF(choices) 0, 0, choices
#define SOME_TIME AT_LEAST(0.001)
#define SOME_OR_NO_TIME ANY
#define INT_MAX_AS_DOUBLE 2147483647.0

const struct ls_option_def ls_provider_option_defs[] = {
    {"base_dir", LS_OPT_STRING, DYN | UNSETTABLE, NULL, ANY},
    {"base_host", LS_OPT_STRING, DYN, NULL, ANY},
    {"base_port", LS_OPT_INT, DYN | UNSETTABLE, "4567", RANGE(1, 65535)},

    {"cert.log_conflicts", LS_OPT_BOOL, DYN, "no", ANY},
    {"cert.optimistic_pa", LS_OPT_BOOL, DYN, "yes", ANY},
    {"cert.max_length", LS_OPT_INT, HIDDEN | UNUSED | UNSETTABLE, "16384",
     RANGE(1, INT_MAX_AS_DOUBLE)},
    {"cert.length_check", LS_OPT_INT, HIDDEN | UNUSED | UNSETTABLE, "127",
     RANGE(0, INT_MAX_AS_DOUBLE)},

    {"debug", LS_OPT_BOOL, DYN, "no", ANY},

    {"evs.auto_evict", LS_OPT_INT, DYN | UNUSED | UNSETTABLE, "0", RANGE(0, INT_MAX_AS_DOUBLE)},
    {"evs.causal_keepalive_period", LS_OPT_PERIOD, DYN | UNUSED | LAX, "PT1S", SOME_TIME},
    {"evs.debug_log_mask", LS_OPT_INT, DYN | UNUSED | LAX, "0x1", RANGE(0, INT_MAX_AS_DOUBLE)},
    {"evs.delay_margin", LS_OPT_PERIOD, DYN | UNUSED, "PT1S", SOME_OR_NO_TIME},
    {"evs.delayed_keep_period", LS_OPT_PERIOD, DYN | UNUSED, "PT30S", SOME_OR_NO_TIME},
    {"evs.evict", LS_OPT_STRING, TRIGGER | LAX, NULL, ANY},
    {"evs.inactive_check_period", LS_OPT_PERIOD, UNUSED | UNSETTABLE, "PT0.5S", SOME_TIME},
    {"evs.inactive_timeout", LS_OPT_PERIOD, DYN, "PT15S", SOME_TIME},
    {"evs.info_log_mask", LS_OPT_INT, DYN | UNUSED | LAX, "0", RANGE(0, INT_MAX_AS_DOUBLE)},
    {"evs.install_timeout", LS_OPT_PERIOD, DYN | UNUSED, "PT7.5S", SOME_TIME},
    {"evs.join_retrans_period", LS_OPT_PERIOD, DYN | UNUSED, "PT1S", SOME_TIME},
    {"evs.keepalive_period", LS_OPT_PERIOD, DYN, "PT1S", SOME_TIME},
    {"evs.max_install_timeouts", LS_OPT_INT, DYN | UNUSED, "3", RANGE(0, INT_MAX_AS_DOUBLE)},
    {"evs.send_window", LS_OPT_INT, DYN | UNUSED, "4", RANGE(1, INT_MAX_AS_DOUBLE)},
    {"evs.stats_report_period", LS_OPT_PERIOD, DYN | UNUSED, "PT1M", SOME_TIME},
    {"evs.suspect_timeout", LS_OPT_PERIOD, DYN, "PT5S", SOME_TIME},
    {"evs.use_aggregate", LS_OPT_BOOL, DYN | UNUSED, "true", ANY},
    {"evs.user_send_window", LS_OPT_INT, DYN | UNUSED, "2", RANGE(1, INT_MAX_AS_DOUBLE)},
    {"evs.version", LS_OPT_INT, DYN | UNUSED, "1", RANGE(0, 1)},
    {"evs.view_forget_timeout", LS_OPT_PERIOD, UNUSED, "P1D", SOME_TIME},

    {"gcache.dir", LS_OPT_STRING, 0, NULL, ANY},
    {"gcache.name", LS_OPT_STRING, UNUSED, "galera.cache", ANY},
    {"gcache.keep_pages_size", LS_OPT_SIZE, DYN | UNUSED | UNSETTABLE, "0", ANY},
    {"gcache.keep_plaintext_size", LS_OPT_SIZE, DYN | QUIET | UNUSED, "128M", ANY},
    {"gcache.mem_size", LS_OPT_SIZE, DYN | UNUSED | UNSETTABLE, "0", ANY},
    {"gcache.page_size", LS_OPT_SIZE, DYN | UNUSED | UNSETTABLE, "128M", ANY},
    {"gcache.recover", LS_OPT_BOOL, UNUSED, "yes", ANY},
    {"gcache.size", LS_OPT_SIZE, 0, "128M", ANY},
    {"gcache.debug", LS_OPT_INT, HIDDEN | UNUSED, "0", ANY},

    {"gcomm.thread_prio", LS_OPT_STRING, UNUSED, "", ANY},

    {"gcs.check_appl_proto", LS_OPT_BOOL, QUIET | UNUSED, "yes", ANY},
    {"gcs.fc_debug", LS_OPT_INT, DYN | UNUSED, "0", AT_LEAST(0)},
    {"gcs.fc_factor", LS_OPT_DOUBLE, DYN | UNSETTABLE, "1.0", RANGE(0, 1)},
    {"gcs.fc_limit", LS_OPT_SIZE, DYN, "16", ANY},
    {"gcs.fc_master_slave", LS_OPT_BOOL, 0, "no", ANY},
    {"gcs.fc_single_primary", LS_OPT_BOOL, 0, "no", ANY},
    {"gcs.max_packet_size", LS_OPT_SIZE, UNUSED, "64500", ANY},
    {"gcs.max_throttle", LS_OPT_DOUBLE, DYN | UNUSED | LAX, "0.25", RANGE(0, 0.999999)},
    {"gcs.recv_q_hard_limit", LS_OPT_SIZE, DYN | UNUSED | UNSETTABLE, "9223372036854775807", ANY},
    {"gcs.recv_q_soft_limit", LS_OPT_DOUBLE, DYN | UNUSED | LAX, "0.25", RANGE(0, 0.999999)},
    {"gcs.stateless", LS_OPT_BOOL, QUIET, "no", ANY},
    {"gcs.sync_donor", LS_OPT_BOOL, DYN | UNUSED, "no", ANY},
    {"gcs.vote_policy", LS_OPT_INT, QUIET | UNSETTABLE, "0", AT_LEAST(0)},

    {"gmcast.group", LS_OPT_STRING, UNUSED, NULL, ANY},
    {"gmcast.isolate", LS_OPT_INT, TRIGGER | LAX, NULL, RANGE(0, 2)},
    {"gmcast.listen_addr", LS_OPT_STRING, 0, NULL, ANY},
    {"gmcast.mcast_addr", LS_OPT_STRING, UNUSED, "", ANY},
    {"gmcast.mcast_port", LS_OPT_INT, UNUSED | LAX, NULL, RANGE(1, 65535)},
    {"gmcast.mcast_ttl", LS_OPT_INT, UNUSED, "1", RANGE(1, 255)},
    {"gmcast.mira", LS_OPT_INT, TRIGGER | UNUSED | UNSETTABLE, NULL, RANGE(0, INT_MAX_AS_DOUBLE)},
    {"gmcast.peer_addr", LS_OPT_STRING, TRIGGER | LAX, NULL, ANY},
    {"gmcast.peer_timeout", LS_OPT_PERIOD, UNSETTABLE, "PT3S", SOME_TIME},
    {"gmcast.segment", LS_OPT_INT, 0, "0", RANGE(0, 255)},
    {"gmcast.time_wait", LS_OPT_PERIOD, UNUSED, "PT5S", SOME_OR_NO_TIME},
    {"gmcast.version", LS_OPT_INT, UNUSED, "0", RANGE(0, 127)},

    {"ist.keep_keys", LS_OPT_BOOL, HIDDEN | UNUSED | LAX, "yes", ANY},
    {"ist.recv_addr", LS_OPT_STRING, UNUSED | LAX, NULL, ANY},
    {"ist.recv_bind", LS_OPT_STRING, UNUSED, NULL, ANY},

    {"pc.announce_timeout", LS_OPT_PERIOD, UNUSED, "PT3S", SOME_OR_NO_TIME},
    {"pc.bootstrap", LS_OPT_BOOL, TRIGGER | LAX, NULL, ANY},
    {"pc.checksum", LS_OPT_BOOL, UNUSED, "false", ANY},
    {"pc.ignore_quorum", LS_OPT_BOOL, DYN, "false", ANY},
    {"pc.ignore_sb", LS_OPT_BOOL, DYN, "false", ANY},
    {"pc.linger", LS_OPT_PERIOD, UNUSED, "PT20S", SOME_OR_NO_TIME},
    {"pc.npvo", LS_OPT_BOOL, UNUSED, "false", ANY},
    {"pc.recovery", LS_OPT_BOOL, UNUSED, "true", ANY},
    {"pc.version", LS_OPT_INT, UNUSED | LAX, "0", RANGE(0, 127)},
    {"pc.wait_prim", LS_OPT_BOOL, 0, "true", ANY},
    {"pc.wait_prim_timeout", LS_OPT_PERIOD, 0, "PT30S", SOME_OR_NO_TIME},
    {"pc.weight", LS_OPT_INT, DYN, "1", RANGE(0, 255)},

    {"protonet.backend", LS_OPT_ENUM, UNUSED, "asio", ONE_OF("asio")},
    {"protonet.version", LS_OPT_INT, UNUSED | UNSETTABLE, "0", RANGE(0, 0.5)},

    {"repl.causal_read_timeout", LS_OPT_PERIOD, DYN | UNSETTABLE, "PT30S", SOME_OR_NO_TIME},
    {"repl.commit_order", LS_OPT_INT, UNUSED, "3", RANGE(0, 3)},
    {"repl.key_format", LS_OPT_ENUM, DYN | UNUSED | LAX, "FLAT8",
     ONE_OF("FLAT8|FLAT8A|FLAT16|FLAT16A")},
    {"repl.max_ws_size", LS_OPT_SIZE, DYN | UNSETTABLE, "2147483647", RANGE(0, INT_MAX_AS_DOUBLE)},
    {"repl.proto_max", LS_OPT_INT, DYN | UNUSED | LAX, "11", RANGE(0, 255)},

    {"socket.checksum", LS_OPT_INT, UNUSED | LAX, "2", RANGE(0, 2)},
    {"socket.dynamic", LS_OPT_BOOL, QUIET, "no", ANY},
    {"socket.non_blocking", LS_OPT_BOOL, HIDDEN | UNUSED | LAX, "no", ANY},
    {"socket.recv_buf_size", LS_OPT_STRING, DYN | UNUSED | LAX, "auto", ANY},
    {"socket.send_buf_size", LS_OPT_STRING, UNUSED | LAX, "auto", ANY},
    {"socket.ssl", LS_OPT_BOOL, 0, NULL, ANY},
    {"socket.ssl_ca", LS_OPT_STRING, 0, NULL, ANY},
    {"socket.ssl_cert", LS_OPT_STRING, 0, NULL, ANY},
    {"socket.ssl_cipher", LS_OPT_STRING, 0, NULL, ANY},
    {"socket.ssl_compression", LS_OPT_BOOL, UNUSED | LAX, NULL, ANY},
    {"socket.ssl_key", LS_OPT_STRING, 0, NULL, ANY},
    {"socket.ssl_password_file", LS_OPT_STRING, 0, NULL, ANY},
    {"socket.ssl_reload", LS_OPT_BOOL, TRIGGER | LAX, NULL, ANY},

    /* Our own: shown only once set, since the server's suites compare the string. */
    {"log.sync", LS_OPT_ENUM, DYN | QUIET, "majority", ONE_OF("majority|none")},
    {"log.retention", LS_OPT_PERIOD, DYN | QUIET, "P1D", RANGE(0, 315360000)},
    {"log.disk_share", LS_OPT_INT, DYN | QUIET, "20", RANGE(0, 90)},
    {"log.key_file", LS_OPT_STRING, DYN | QUIET, "", ANY},
    {"log.encrypt", LS_OPT_BOOL, DYN | QUIET, "yes", ANY},
    {"log.key_reload", LS_OPT_BOOL, TRIGGER, NULL, ANY},
    {"log.discard", LS_OPT_STRING, QUIET, "", ANY},
    {"recovery.vote_upto", LS_OPT_INT, QUIET, "0", AT_LEAST(0)},
    {"fc.time_limit", LS_OPT_PERIOD, DYN | QUIET, "PT5S", RANGE(0, 3600)},
    {"fc.backlog_limit", LS_OPT_INT, DYN | QUIET, "1000000", RANGE(0, INT32_MAX)},
    {"socket.compression", LS_OPT_BOOL, QUIET, "yes", ANY},
    {"socket.transition", LS_OPT_BOOL, QUIET, "no", ANY},
    {"writer.disabled_file", LS_OPT_STRING, QUIET, LS_DISABLED_FILE, ANY},
    {"writer.stall_timeout", LS_OPT_PERIOD, DYN | QUIET, "PT3S", RANGE(1, 86400)},
    {"cluster.format", LS_OPT_INT, QUIET, "11", RANGE(10, 11)},
    {"cluster.bootstrap_expect", LS_OPT_INT, QUIET, "0", RANGE(0, LS_MAX_MEMBERS)},
    {"cluster.wait_arbitrator", LS_OPT_BOOL, QUIET, "yes", ANY},
    {"cluster.raise_format", LS_OPT_INT, TRIGGER, NULL, RANGE(10, 11)},
    {"cluster.fence", LS_OPT_STRING, DYN | QUIET, "off", ANY},
    {"cluster.site", LS_OPT_STRING, TRIGGER, NULL, ANY},
    {"cluster.take_over", LS_OPT_STRING, TRIGGER, NULL, ANY},
    {"cluster.forget", LS_OPT_STRING, TRIGGER, NULL, ANY},
    {"cluster.remove", LS_OPT_STRING, TRIGGER, NULL, ANY},
    {"cluster.writer", LS_OPT_STRING, TRIGGER, NULL, ANY},
    {"cluster.turn", LS_OPT_STRING, TRIGGER, NULL, ANY},
    {"cluster.role", LS_OPT_STRING, TRIGGER, NULL, ANY},
    /* No value is kept: scripts that set again what they have read would change the cluster. */
    {"cluster.transparent", LS_OPT_STRING, TRIGGER, NULL, ANY},
    {"cluster.other_engines", LS_OPT_STRING, TRIGGER, NULL, ANY},
    {"apply.groups", LS_OPT_BOOL, DYN | QUIET, "yes", ANY},
    {"ddl.dismiss", LS_OPT_INT, TRIGGER, NULL, AT_LEAST(1)},
    {"ddl.build_ahead", LS_OPT_BOOL, DYN | QUIET, "yes", ANY},
    {"ddl.build_min_size", LS_OPT_SIZE, DYN | QUIET, "16M", AT_LEAST(0)},
    {"ddl.cancel", LS_OPT_INT, TRIGGER, NULL, AT_LEAST(1)},
    {"ddl.unsafe", LS_OPT_ENUM, DYN | QUIET, "refuse", ONE_OF("refuse|report")},
    {"cert.check_foreign_keys", LS_OPT_BOOL, TRIGGER, NULL, ANY},
    {"job.status", LS_OPT_STRING, TRIGGER, NULL, ANY},
    {"cluster.guarantees", LS_OPT_ENUM, QUIET, "full", ONE_OF("full|galera")},
    {"node.role", LS_OPT_ENUM, QUIET, "voter", ONE_OF("voter|replica")},
    {"node.moved_to", LS_OPT_STRING, QUIET, "", ANY},
    {"pc.tiebreaker_wait", LS_OPT_PERIOD, QUIET, "PT30S", RANGE(0, 86400)},
    {"node.site", LS_OPT_STRING, QUIET, "default", ANY},
    {"read.mode", LS_OPT_ENUM, QUIET, "auto", ONE_OF("auto|quorum|lease")},
    {"sst.transport", LS_OPT_ENUM, QUIET, "auto", ONE_OF("auto|group|script")},
    {"sst.timeout", LS_OPT_PERIOD, DYN | QUIET, "PT1M", AT_LEAST(1)},
    {"rejoin.method", LS_OPT_ENUM, QUIET, "auto", ONE_OF("auto|ist|sst")},
    {"rejoin.apply_rate", LS_OPT_INT, QUIET, "100000", AT_LEAST(1)},
    {"rejoin.copy_rate", LS_OPT_SIZE, QUIET, "0", AT_LEAST(0)},
    {"cluster.managed", LS_OPT_BOOL, QUIET, "yes", ANY},
    {"server.patches", LS_OPT_ENUM, QUIET, "auto", ONE_OF("auto|yes|no")},
    {"redo.hook", LS_OPT_BOOL, QUIET, "yes", ANY},
    {"commit.batching", LS_OPT_BOOL, DYN | QUIET, "yes", ANY},
    {"commit.early", LS_OPT_BOOL, QUIET, "no", ANY},
    {"ack.level", LS_OPT_ENUM, DYN | QUIET, "majority", ONE_OF("majority|all|applied")},
};

static_assert(LS_RECORD_FORMAT_LOWEST == 10 && LS_RECORD_FORMAT == 11, "the options cluster.*");

const size_t ls_provider_option_count =
    sizeof(ls_provider_option_defs) / sizeof(ls_provider_option_defs[0]);

const struct ls_option_def *ls_provider_option_find(const char *name)
{
    for (size_t i = 0; i < ls_provider_option_count; i++) {
        if (strcmp(ls_provider_option_defs[i].name, name) == 0) {
            return &ls_provider_option_defs[i];
        }
    }
    return NULL;
}

/* Our own rows are the last ones, from log.sync on. */
bool ls_provider_option_is_own(const char *name)
{
    bool own = false;

    for (size_t i = 0; i < ls_provider_option_count; i++) {
        own = own || strcmp(ls_provider_option_defs[i].name, "log.sync") == 0;
        if (strcmp(ls_provider_option_defs[i].name, name) == 0) {
            return own;
        }
    }
    return false;
}
