/* concordatd: runs one node. */
#include <getopt.h>
#include <malloc.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <signal.h>
#include <unistd.h>

#include "base/log.h"
#include "base/version.h"
#include "crypto/secret.h"
#include "server/checkpoint/migration.h"
#include "server/config/config.h"
#include "server/config/fd_limit.h"
#include "server/monitor/systemd.h"
#include "server/node.h"
#include "server/reload.h"

static const char HELP[] =
    "usage: concordatd --config FILE [--check | --reload | --remake LEVEL]\n\n"
    "Run a node of a Concordat ledger\n\n"
    "SIGTERM and SIGINT drain requests, transfer leadership and stop the node. SIGHUP\n"
    "reloads the configuration, the certificate and its key. The node notifies\n"
    "systemd when it is ready for clients (Type=notify).\n\n"
    "options:\n"
    "  -c, --config FILE  configuration file (YAML)\n"
    "      --check        validate the configuration, genesis, signatures,\n"
    "                     certificate and keys without opening the data directory\n"
    "      --reload       make the running node reload this file, its certificate and\n"
    "                     key, and wait for the result; a failure changes nothing\n"
    "      --remake LEVEL\n"
    "                     migrate a copy of the state to the newest storage format of\n"
    "                     that feature level. A node does this automatically when its\n"
    "                     ledger reaches the level, then switches to the result,\n"
    "                     which older releases cannot open\n"
    "      --example-config\n"
    "                     print a configuration with all keys and their defaults\n"
    "  -h, --help         show this help\n"
    "  -V, --version      show the version\n\n"
    "examples:\n"
    "  concordatd --config /etc/concordat/node.yaml\n"
    "  concordatd --config node.yaml --check\n"
    "  concordatd --config node.yaml --reload\n\n"
    "exit codes: 0 clean shutdown, 1 cannot start or fatal error, 2 usage error,\n"
    "3 excluded from the ledger: do not restart (RestartPreventExitStatus=3)\n";

/* Until the node has opened everything nothing is under way, and a crash would do as well. */
static void stop_at_once(int number)
{
    _exit(0);
}

enum deed { RUN, CHECK, RELOAD, REMAKE };

/* *ret_node is the caller's to close, whatever happened. */
static err run_node(struct config *config, struct node **ret_node, struct errtext *reterr)
{
    notify_work_begin();
    err e = node_open(config, ret_node, reterr);
    notify_work_end();
    return failed(e) ? e : node_run(*ret_node, reterr);
}

static void close_node(struct node *n)
{
    notify_stopping();
    notify_work_begin();
    node_close(n);
    notify_work_end();
}

static int run(const char *path, enum deed deed, uint32_t level)
{
    struct config config;
    struct node *n = NULL;
    struct errtext text = {""};
    err e = config_load(path, &config, &text);
    if (!failed(e)) {
        log_set_level(config.log_level);
        if (deed == RUN) {
            log_info("concordatd %s starts with %s", version_text(), path);
        }
        e = deed == RELOAD ? err_ok() : fd_limit_apply(&config, &text);
    }
    if (!failed(e) && deed == RUN) {
        e = run_node(&config, &n, &text);
    } else if (!failed(e) && deed == REMAKE) {
        e = migration_run_worker(&config, level, &text);
    } else if (!failed(e)) {
        e = deed == CHECK ? node_check(&config, &text) : reload_ask(&config, &text);
    }
    bool removed = n != NULL && err_is(e, ERR_DENIED);
    if (failed(e)) {
        log_error("%s", text.text);
        notify_status(text.text);
    } else if (deed == REMAKE) {
        log_info("the state is migrated; the node switches to it when it runs");
    } else if (deed != RUN) {
        printf("%s: %s\n", path, deed == CHECK ? "everything is in order" : text.text);
    }
    close_node(n);
    config_done(&config);
    return removed ? 3 : failed(e) ? 1 : 0;
}

int main(int argc, char **argv)
{
    static const struct option options[] = {
        {"config", required_argument, NULL, 'c'}, {"check", no_argument, NULL, 'k'},
        {"reload", no_argument, NULL, 'r'},       {"remake", required_argument, NULL, 'm'},
        {"help", no_argument, NULL, 'h'},         {"example-config", no_argument, NULL, 'e'},
        {"version", no_argument, NULL, 'V'},      {NULL, 0, NULL, 0},
    };
    const char *path = NULL;
    enum deed deed = RUN;
    uint32_t level = 0; /* of the ledger */
    for (int o; (o = getopt_long(argc, argv, "c:hV", options, NULL)) != -1;) {
        switch (o) {
        case 'c':
            path = optarg;
            break;
        case 'k':
            deed = CHECK;
            break;
        case 'r':
            deed = RELOAD;
            break;
        case 'm':
            deed = REMAKE;
            level = (uint32_t)strtoul(optarg, NULL, 10);
            break;
        case 'e':
            config_print_example(stdout);
            return 0;
        case 'h':
            fputs(HELP, stdout);
            return 0;
        case 'V':
            printf("concordatd %s\n", version_text());
            return 0;
        default:
            fputs("concordatd: see --help\n", stderr);
            return 2;
        }
    }
    if (deed == REMAKE && level == 0) {
        fputs("concordatd: --remake needs the ledger's level, as `concordat status` says\n",
              stderr);
        return 2;
    }
    if (path == NULL || optind != argc) {
        fputs("concordatd: needs --config FILE and nothing else; see --help\n", stderr);
        return 2;
    }
    signal(SIGPIPE, SIG_IGN);
    signal(SIGHUP, SIG_IGN); /* until a certificate was read there is none to read again */
    log_start();
    secret_start();
    /* glibc keeps what threads free for each of them: a tenth of a node's memory after hours of
     * flushes and merges. Two shares do, and cost no time that can be measured. */
    (void)mallopt(M_ARENA_MAX, 2);
    if (deed == RUN) {
        signal(SIGTERM, stop_at_once);
        signal(SIGINT, stop_at_once);
        notify_start();
    }
    return run(path, deed, level);
}
