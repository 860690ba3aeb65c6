/* concordat-gateway: HTTP and JSON in front of one node. */
#include <getopt.h>
#include <signal.h>

#include "base/version.h"
#include "crypto/secret.h"
#include "gateway/credentials.h"
#include "gateway/doctor.h"
#include "gateway/gateway.h"
#include "gateway/monitor.h"

static const char HELP[] =
    "usage: concordat-gateway --config FILE [--check | --diagnose]\n\n"
    "Serve a Concordat node's API over HTTP and JSON\n\n"
    "Each call is `POST /concordat.v1.SERVICE/METHOD` (Connect protocol). Watch is\n"
    "also available as server-sent events. `GET /openapi.json` describes the API, and\n"
    "`GET /health` reports whether the node responds. The node enforces access\n"
    "control: a call carries a person's session token, or a bearer token that the\n"
    "configuration maps to a client certificate.\n\n"
    "`GET /` serves the web UI for households, community managers, the council and\n"
    "operators. Its job runner, `POST /desk/JOB`, runs one of a fixed set of commands\n"
    "with the caller's permissions.\n\n"
    "SIGTERM and SIGINT close streams, give other calls five seconds to finish, and\n"
    "stop the gateway. SIGHUP reloads the tokens, the web UI and its own certificate.\n\n"
    "options:\n"
    "  -c, --config FILE  configuration file (YAML)\n"
    "      --check        validate the configuration, certificates, keys and tokens\n"
    "                     without listening or contacting the node\n"
    "      --diagnose     try the credentials at the node, and print the findings as\n"
    "                     JSON for `concordat doctor`\n"
    "      --example-config\n"
    "                     print a configuration with all keys and their defaults\n"
    "  -h, --help         show this help\n"
    "  -V, --version      show the version\n\n"
    "examples:\n"
    "  concordat-gateway --example-config > gateway.yaml\n"
    "  concordat-gateway --config gateway.yaml --check\n"
    "  concordat-gateway --config /etc/concordat-gateway/gateway.yaml\n\n"
    "exit codes: 0 clean shutdown, 1 cannot start, 2 usage error\n";

/* A gateway with an expired credential still serves the others, so these are only warnings. */
static void report_check(const struct gateway *g)
{
    struct credentials_check c = {g->settings, &g->network, json_array(), false, NULL};
    credentials_check(&c);
    printf("%s: %s\n", g->settings->path,
           monitor_log_problems(c.findings, NULL) == 0 ? "everything is in order"
                                                       : "it can start, but see the warnings");
    json_decref(c.findings);
}

static int run(const char *path, bool check)
{
    struct settings settings;
    struct gateway gateway;
    struct errtext why = {""};
    err e = gateway_settings_load(path, &settings, &why);
    if (!failed(e)) {
        log_set_level(settings.log_level);
        e = gateway_open(&gateway, &settings, &why);
        if (!failed(e) && !check) {
            log_info("concordat-gateway %s starts with %s", version_text(), path);
            e = gateway_run(&gateway, &why);
        } else if (!failed(e)) {
            report_check(&gateway);
        }
        gateway_close(&gateway);
    }
    settings_done(&settings);
    if (failed(e)) {
        log_error("%s", why.text);
    }
    return failed(e) ? 1 : 0;
}

int main(int argc, char **argv)
{
    static const struct option options[] = {
        {"config", required_argument, NULL, 'c'},
        {"check", no_argument, NULL, 'k'},
        {"example-config", no_argument, NULL, 'e'},
        {"help", no_argument, NULL, 'h'},
        {"version", no_argument, NULL, 'V'},
        {"diagnose", no_argument, NULL, 'd'},
        {NULL, 0, NULL, 0},
    };
    const char *path = NULL;
    bool check = false;
    bool diagnose = false;
    for (int o; (o = getopt_long(argc, argv, "c:hV", options, NULL)) != -1;) {
        switch (o) {
        case 'c':
            path = optarg;
            break;
        case 'k':
            check = true;
            break;
        case 'd':
            diagnose = true;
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
    return diagnose ? doctor_print_findings(path) : run(path, check);
}
