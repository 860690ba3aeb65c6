/* concordat doctor: tries each part of an installation, and names what to do about it. */
#include "cli/commands/commands.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "apps/common/directory/folder.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/doctor/doctor.h"
#include "clients/core/addresses.h"

enum { ARENA_BYTES_MAX = 256 << 20 };

static const struct option OPTIONS[] = {
    {"node-config", "FILE", "default: /etc/concordat/node.yaml", false},
    {"gateway-config", "FILE", "default: /etc/concordat-gateway/gateway.yaml", false},
    {"mail-config", "FILE", "default: /etc/concordat-mail/mail.yaml", false},
    {NULL, NULL, NULL, false},
};

static const struct service {
    const char *option, *packaged;
    void (*check)(struct doctor *d, const char *config);
} SERVICES[] = {
    {"node-config", "/etc/concordat/node.yaml", doctor_check_node},
    {"gateway-config", "/etc/concordat-gateway/gateway.yaml", doctor_check_gateway},
    {"mail-config", "/etc/concordat-mail/mail.yaml", doctor_check_mail},
};
enum { SERVICE_COUNT = sizeof SERVICES / sizeof *SERVICES };

/* A file that she may not look for counts, so that its check says why it cannot be read. */
static bool may_exist(const char *path)
{
    return access(path, F_OK) == 0 || errno == EACCES;
}

/* NULL: this service is not checked. */
static const char *config_of(const struct given *g, const struct service *service)
{
    for (size_t i = 0; i < SERVICE_COUNT; i++) {
        if (given_has(g, SERVICES[i].option)) {
            return given_value(g, service->option);
        }
    }
    return may_exist(service->packaged) ? service->packaged : NULL;
}

/* A profile in the folder of node.yaml; or NULL. */
static const char *node_profile(struct doctor *d, const char *node_config, const char *name)
{
    const char *slash = node_config == NULL ? NULL : strrchr(node_config, '/');
    const int size = slash == NULL ? 0 : (int)(slash + 1 - node_config);
    const char *path = arena_printf(&d->arena, "%.*s%s", size, size > 0 ? node_config : "", name);
    return node_config != NULL && access(path, F_OK) == 0 ? path : NULL;
}

static const char *own_directory(struct doctor *d, const struct profile *p)
{
    char path[PATH_MAX];
    return folder_default_directory(p, path) && may_exist(path)
               ? arena_text(&d->arena, bytes_text(path))
               : NULL;
}

static void check_ledger(const struct given *g, struct doctor *d)
{
    const struct diagnosis part = doctor_part(d, "profile");
    const char *of_backup = node_profile(d, config_of(g, &SERVICES[0]), "profile.json");
    d->lists_profile = node_profile(d, config_of(g, &SERVICES[0]), "lists/profile.json");
    const struct profile_host host = {0};
    struct profile p;
    struct errtext why;
    if (!profile_available(g) && of_backup == NULL) {
        diagnosis_add(part, DIAGNOSIS_SKIPPED, "give --profile FILE", "the ledger was not asked");
        doctor_find_removal(d, config_of(g, &SERVICES[0]), NULL);
        return;
    }
    if (failed(profile_available(g) ? profile_load(g, &p, &why)
                                    : profile_read(of_backup, &host, &p, &why))) {
        diagnosis_add(part, DIAGNOSIS_PROBLEM, "correct the profile", "%s", why.text);
        doctor_find_removal(d, config_of(g, &SERVICES[0]), NULL);
        return;
    }
    d->profile = arena_text(&d->arena, bytes_text(p.path));
    d->own_directory = profile_available(g) ? own_directory(d, &p) : NULL;
    addresses_find(&p, NULL);
    doctor_find_removal(d, config_of(g, &SERVICES[0]), &p);
    doctor_check_ledger(d, &p);
    profile_done(&p);
    if (of_backup != NULL && profile_available(g) && !d->is_removed &&
        !failed(profile_read(of_backup, &host, &p, &why))) {
        const struct diagnosis backups = doctor_part(d, "backups");
        if (p.cert != NULL && diagnosis_certificate(backups, p.cert, DIAGNOSIS_RENEW)) {
            (void)diagnosis_credential(backups, &p);
        }
        profile_done(&p);
    }
}

static size_t count_level(const json_t *findings, enum diagnosis_level level)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(findings); i++) {
        count += diagnosis_is(json_array_get(findings, i), level);
    }
    return count;
}

/* The worst come last, where a terminal shows them. */
static void print_findings(const json_t *findings)
{
    show_plain_output();
    for (enum diagnosis_level level = DIAGNOSIS_OK; level <= DIAGNOSIS_PROBLEM; level++) {
        for (size_t i = 0; i < json_array_size(findings); i++) {
            const json_t *f = json_array_get(findings, i);
            if (!diagnosis_is(f, level)) {
                continue;
            }
            printf("%-8s %-12s %s\n", diagnosis_text(f, "level"), diagnosis_text(f, "part"),
                   diagnosis_text(f, "text"));
            if (level != DIAGNOSIS_OK) {
                printf("%21s remedy: %s\n", "", diagnosis_text(f, "remedy"));
            }
        }
    }
    printf("\nproblems: %zu; protections that are off: %zu; checks skipped: %zu\n",
           count_level(findings, DIAGNOSIS_PROBLEM), count_level(findings, DIAGNOSIS_OFF),
           count_level(findings, DIAGNOSIS_SKIPPED));
}

static int run(const struct given *g)
{
    struct doctor d = {.findings = json_array()};
    bool has_subject = profile_available(g);
    for (size_t i = 0; i < SERVICE_COUNT; i++) {
        has_subject = has_subject || config_of(g, &SERVICES[i]) != NULL;
    }
    if (!has_subject) {
        json_decref(d.findings);
        return complain(EXIT_USAGE, "this machine has no installation; give --profile, "
                                    "--node-config, --gateway-config or --mail-config");
    }
    arena_init(&d.arena, ARENA_BYTES_MAX);
    check_ledger(g, &d);
    for (size_t i = 0; i < SERVICE_COUNT; i++) {
        const char *config = config_of(g, &SERVICES[i]);
        if (config != NULL) {
            SERVICES[i].check(&d, config);
        }
    }
    doctor_check_own_directory(&d);
    const bool good = count_level(d.findings, DIAGNOSIS_PROBLEM) == 0;
    if (g->json) {
        show_json_line(json_pack("{sb sO}", "good", good, "findings", d.findings));
    } else {
        print_findings(d.findings);
    }
    json_decref(d.findings);
    arena_done(&d.arena);
    return good ? EXIT_DONE : EXIT_REFUSED;
}

const struct command DOCTOR = {
    "doctor",
    "",
    0,
    0,
    "Try each part of an installation, and name the remedies\n\n"
    "Checks credentials, nodes, clock, gateway, proxy, sign-up, backups, lists and\n"
    "mail, and lists the protections that are off. Run it as root on the server. It\n"
    "checks the installed services, or only those whose files you name. Without a\n"
    "gateway, it checks the profile's directory. The exit code is 1 if there is a\n"
    "problem.",
    OPTIONS,
    "  concordat doctor\n"
    "  concordat doctor --gateway-config gateway.yaml --profile founding/profile.json --json\n",
    run};
