/* concordat-gateway: HTTP and JSON in front of one node. */
#include <getopt.h>
#include <signal.h>

#include "base/version.h"
#include "crypto/secret.h"
#include "gateway/gateway.h"

static const char HELP[] =
    "usage: concordat-gateway --config FILE [--check]\n"
    "\n"
    "Serves the calls of one node of a Concordat ledger as HTTP and JSON\n"
    "\n"
    "Each call is `POST /concordat.v1.SERVICE/METHOD`, as the Connect protocol has it; Watch also\n"
    "comes as server-sent events. `GET /openapi.json` describes all calls, `GET /health` says\n"
    "whether the node answers. The node decides who sees what: a call bears a person's session,\n"
    "or a token that the file ties to a client certificate.\n"
    "\n"
    "`GET /` gives the pages for households, a community's manager, the council and operators.\n"
    "For them `POST /desk/JOB` runs one of a few fixed commands, with the caller's rights.\n"
    "\n"
    "SIGTERM and SIGINT end streams, let other calls finish for five seconds, and stop it. SIGHUP\n"
    "reads the pages, and its own certificate and key, again.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE  the gateway's YAML file\n"
    "      --check        only say whether it would start: configuration, certificates, keys and\n"
    "                     tokens; it neither listens nor asks the node\n"
    "      --example-config\n"
    "                     print such a file with all keys, their meaning and their defaults\n"
    "  -h, --help         this text\n"
    "  -V, --version      the version\n"
    "\n"
    "examples:\n"
    "  concordat-gateway --example-config > gateway.yaml\n"
    "  concordat-gateway --config gateway.yaml --check\n"
    "  concordat-gateway --config /etc/concordat-gateway/gateway.yaml\n"
    "\n"
    "exit codes: 0 stopped as asked, 1 cannot start, 2 wrong use\n";

static int run(const char *path, bool check)
{
    struct settings settings;
    struct gateway gateway;
    struct errtext why = {""};
    err e = settings_load(path, &settings, &why);
    if (!failed(e)) {
        log_set_level(settings.log_level);
        e = gateway_open(&gateway, &settings, &why);
        if (!failed(e) && !check) {
            log_info("concordat-gateway %s starts with %s", version_text(), path);
            e = gateway_run(&gateway, &why);
        }
        gateway_close(&gateway);
    }
    settings_done(&settings);
    if (failed(e)) {
        log_error("%s", why.text);
    } else if (check) {
        printf("%s: everything is in order\n", path);
    }
    return failed(e) ? 1 : 0;
}

int main(int argc, char **argv)
{
    static const struct option options[] = {
        {"config", required_argument, NULL, 'c'},   {"check", no_argument, NULL, 'k'},
        {"example-config", no_argument, NULL, 'e'}, {"help", no_argument, NULL, 'h'},
        {"version", no_argument, NULL, 'V'},        {NULL, 0, NULL, 0},
    };
    const char *path = NULL;
    bool check = false;
    for (int o; (o = getopt_long(argc, argv, "c:hV", options, NULL)) != -1;) {
        switch (o) {
        case 'c':
            path = optarg;
            break;
        case 'k':
            check = true;
            break;
        case 'e':
            settings_print_example(stdout);
            return 0;
        case 'h':
            fputs(HELP, stdout);
            return 0;
        case 'V':
            printf("concordat-gateway %s\n", version_text());
            return 0;
        default:
            fputs("concordat-gateway: see --help\n", stderr);
            return 2;
        }
    }
    if (path == NULL || optind != argc) {
        fputs("concordat-gateway: needs --config FILE and nothing else; see --help\n", stderr);
        return 2;
    }
    signal(SIGPIPE, SIG_IGN);
    signal(SIGHUP, SIG_IGN); /* until it serves */
    log_start();
    secret_start();
    return run(path, check);
}
