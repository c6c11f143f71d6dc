/* Reads and checks the arbitrator's command line and configuration file. */
#include "plugin/arbitrator/command.h"

#include "gcomm/core/config.h"
#include "lockstep_version.h"
#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/service/config.h"

#include <argp.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DEFAULT_GROUP "my_test_cluster"
#define DEFAULT_NAME "garb"
constexpr size_t GROUP_MAX_BYTES = 255;
constexpr size_t SST_MAX_BYTES = 4096;

const char *argp_program_version = "Lockstep arbitrator " LS_VERSION_LONG;

static const struct argp_option options[] = {
    {"address", 'a', "URL", 0, "Cluster address, gcomm://host[:port],... (required)", 0},
    {"group", 'g', "NAME", 0, "Cluster name, as in wsrep_cluster_name (default: " DEFAULT_GROUP ")",
     0},
    {"name", 'n', "NAME", 0, "Node name of the arbitrator (default: " DEFAULT_NAME ")", 0},
    {"options", 'o', "LIST", 0, "Provider options, as in wsrep_provider_options; may be repeated",
     0},
    {"log", 'l', "FILE", 0, "Log file, reopened on SIGHUP (default: stderr; syslog with --daemon)",
     0},
    {"workdir", 'w', "DIR", 0,
     "Directory for the vote and the write-set log (default: $STATE_DIRECTORY/<group>, else "
     "/var/lib/lockstep/<group>)",
     0},
    {"daemon", 'd', NULL, 0, "Run in the background", 0},
    {"cfg", 'c', "FILE", 0,
     "Configuration file with \"option = value\" lines; the command line overrides it", 0},
    {"sst", 's', "REQUEST", 0,
     "Request an SST (method:address), for example a backup; wait for it to finish, then exit", 0},
    {"donor", 'D', "NAMES", 0, "Donors for --sst in order of preference, separated by commas", 0},
    {"version", 'v', NULL, 0, "Print the version and exit", 0},
    {"help", 'h', NULL, 0, "Print this help and exit", 0},
    {0},
};

static char **text_of(struct ls_arbitrator_command *c, int key)
{
    switch (key) {
    case 'a':
        return &c->address;
    case 'g':
        return &c->group;
    case 'n':
        return &c->name;
    case 'o':
        return &c->options;
    case 'l':
        return &c->log;
    case 'w':
        return &c->workdir;
    case 'c':
        return &c->cfg;
    case 's':
        return &c->sst;
    case 'D':
        return &c->donor;
    default:
        return NULL;
    }
}

static void keep(char **at, const char *value)
{
    free(*at);
    *at = ls_strdup(value);
}

/* Every list of provider options counts: a dropped one could hold the TLS keys. */
static void append_options(char **at, const char *more)
{
    char *joined = NULL;
    int len = asprintf(&joined, "%s;%s", *at, more);

    LS_ASSERT(len >= 0);
    free(*at);
    *at = joined;
}

static void take_argument(struct ls_arbitrator_command *c, int key, const char *arg)
{
    const struct argp_option *option = options;
    char **at = text_of(c, key);
    char *copy = NULL;
    const char *value;

    while (option->key != key) {
        option++;
    }
    /* garbd removes double quotes here, too: unit files and agents pass them on. */
    keep(&copy, arg);
    value = copy[0] == '"' ? ls_text_unquote(copy) : copy;
    if (*at != NULL && key == 'o') {
        append_options(at, value);
    } else {
        if (*at != NULL && strcmp(*at, value) != 0) {
            ls_warn("--%s is given more than once: '%.200s' overrides '%.200s'. Remove one of them",
                    option->name, value, *at);
        }
        keep(at, value);
    }
    free(copy);
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
    struct ls_arbitrator_command *c = state->input;

    if (text_of(c, key) != NULL) {
        take_argument(c, key, arg);
        return 0;
    }
    switch (key) {
    case 'd':
        c->daemon = true;
        return 0;
    case 'v':
        printf("%s\n", argp_program_version);
        exit(0);
    case 'h':
        argp_state_help(state, stdout, ARGP_HELP_STD_HELP);
        return 0;
    case ARGP_KEY_ARG:
        if (c->address != NULL) {
            argp_error(state, "unexpected argument '%s': the cluster address is already given",
                       arg);
        }
        take_argument(c, 'a', arg);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

void ls_arbitrator_command_line(struct ls_arbitrator_command *c, int argc, char **argv)
{
    static const struct argp argp = {
        options,
        parse,
        "[URL]",
        "Lockstep arbitrator: a node that counts for quorum but has no database. It lets a cluster "
        "of two data nodes survive the loss of either.",
        NULL,
        NULL,
        NULL};

    argp_err_exit_status = 1;
    argp_parse(&argp, argc, argv, ARGP_NO_HELP, NULL, c);
}

/* ---- configuration file ---- */

/* The file is read into a command of its own, which then fills the gaps of the command line. */
static enum ls_rc take_setting(void *ctx, const struct ls_service_setting *s, struct ls_error *err)
{
    struct ls_arbitrator_command *file = ctx;
    char **at = text_of(file, s->option->key);
    bool on = true; /* "daemon =" is garbd's way to write it */

    if (s->option->key == 'd') {
        if (s->value[0] != '\0' &&
            ls_service_config_flag(s->option->name, s->value, &on, err) != LS_OK) {
            return LS_E_INVAL;
        }
        if (s->earlier_line != 0 && on != file->daemon) {
            ls_warn("Lines %u and %u of the configuration file disagree on 'daemon': running in "
                    "the background. Remove one of them",
                    s->earlier_line, s->line);
        }
        file->daemon |= on;
        return LS_OK;
    }
    LS_ASSERT(at != NULL); /* the other options without a text are not for the file */
    if (*at == NULL) {
        keep(at, s->value);
    } else if (s->option->key == 'o') {
        append_options(at, s->value);
    } else if (strcmp(*at, s->value) != 0) {
        ls_warn("Line %u of the configuration file sets '%s' again and is ignored: the value "
                "remains '%.200s'. Remove one of the lines",
                s->line, s->option->name, *at);
    }
    return LS_OK;
}

static void merge_file(struct ls_arbitrator_command *c, struct ls_arbitrator_command *file)
{
    c->daemon |= file->daemon;
    /* garbd's default, which its sample files spell out: no SST, a permanent arbitrator. */
    if (file->sst != NULL && strcmp(file->sst, WSREP_STATE_TRANSFER_TRIVIAL) == 0) {
        file->sst[0] = '\0';
    }
    for (const struct argp_option *o = options; o->name != NULL; o++) {
        char **from = text_of(file, o->key), **to = text_of(c, o->key);

        if (from == NULL || to == NULL || *from == NULL) {
            continue;
        }
        if (*to == NULL) {
            keep(to, *from);
        } else if ((*from)[0] != '\0' && strcmp(*to, *from) != 0) {
            ls_logger_write(o->key == 'o' ? LS_LOGGER_WARN : LS_LOGGER_INFO,
                            "--%s overrides the configuration file: '%.300s' is ignored", o->name,
                            *from);
        }
    }
}

/* Reads text, or without one the file c->cfg. */
static enum ls_rc read_config(struct ls_arbitrator_command *c, char *text, struct ls_error *err)
{
    struct ls_arbitrator_command file = {};
    const struct ls_service_config config = {
        .options = options, .not_in_file = "cvh", .take = take_setting, .ctx = &file};
    enum ls_rc rc = text != NULL ? ls_service_config_text(text, &config, err)
                                 : ls_service_config_file(c->cfg, &config, err);

    if (rc == LS_OK) {
        merge_file(c, &file);
    }
    ls_arbitrator_command_free(&file);
    return rc;
}

enum ls_rc ls_arbitrator_config_text(struct ls_arbitrator_command *c, char *text,
                                     struct ls_error *err)
{
    return read_config(c, text, err);
}

enum ls_rc ls_arbitrator_config_file(struct ls_arbitrator_command *c, struct ls_error *err)
{
    return c->cfg == NULL ? LS_OK : read_config(c, NULL, err);
}

/* ---- defaults and checks ---- */

static void drop(char **at)
{
    free(*at);
    *at = NULL;
}

/* An empty value, as a template leaves it, means the default. */
static void fill_defaults(struct ls_arbitrator_command *c)
{
    char **optional[] = {&c->name, &c->log, &c->workdir, &c->sst, &c->donor};

    for (size_t i = 0; i < sizeof(optional) / sizeof(optional[0]); i++) {
        if (*optional[i] != NULL && (*optional[i])[0] == '\0') {
            drop(optional[i]);
        }
    }
    if (c->group == NULL) {
        keep(&c->group, DEFAULT_GROUP);
    }
    if (c->name == NULL) {
        keep(&c->name, DEFAULT_NAME);
    }
    if (c->options == NULL) {
        keep(&c->options, "");
    }
}

static void shorten_name(struct ls_arbitrator_command *c)
{
    char name[LS_NAME_SIZE];

    ls_text_copy(name, sizeof(name), c->name);
    if (strcmp(name, c->name) != 0) {
        ls_warn("The node name is longer than %d bytes: the cluster will show it as '%s'",
                LS_NAME_SIZE - 1, name);
        keep(&c->name, name);
    }
}

enum ls_rc ls_arbitrator_command_check(struct ls_arbitrator_command *c, struct ls_error *err)
{
    if (c->address == NULL || c->address[0] == '\0') {
        return ls_error_set(err, LS_E_INVAL,
                            "the cluster address is missing: give --address gcomm://host1,host2");
    }
    fill_defaults(c);
    if (c->group[0] == '\0' || strlen(c->group) > GROUP_MAX_BYTES) {
        return ls_error_set(err, LS_E_INVAL,
                            "--group must have 1 to %zu bytes: give the wsrep_cluster_name of the "
                            "data nodes",
                            GROUP_MAX_BYTES);
    }
    if (c->sst != NULL && strlen(c->sst) > SST_MAX_BYTES) {
        return ls_error_set(err, LS_E_INVAL, "--sst is longer than %zu bytes: give method:address",
                            SST_MAX_BYTES);
    }
    shorten_name(c);
    if (c->donor != NULL && c->sst == NULL) {
        ls_warn("--donor is ignored without --sst: an arbitrator needs no state transfer");
        drop(&c->donor);
    }
    if (c->sst != NULL && strcmp(c->sst, WSREP_STATE_TRANSFER_TRIVIAL) == 0) {
        ls_warn("With --sst=%s the arbitrator joins without a vote and exits at once. For a "
                "permanent arbitrator, omit --sst",
                c->sst);
    }
    return LS_OK;
}

void ls_arbitrator_command_free(struct ls_arbitrator_command *c)
{
    char *texts[] = {c->address, c->group, c->name, c->options, c->log,
                     c->workdir, c->cfg,   c->sst,  c->donor};

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        free(texts[i]);
    }
    memset(c, 0, sizeof(*c));
}
