/* concordat doctor: tries each part of an installation, and names what to do about it. */
#include "cli/commands/commands.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/lab.h"
#include "base/scoped.h"
#include "cli/common/applications.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/doctor/doctor.h"
#include "cli/doctor/instances.h"
#include "cli/doctor/verdict.h"
#include "clients/core/addresses.h"
#include "input/json_access.h"

enum { ARENA_BYTES_MAX = 256 << 20 };

static const struct option OPTIONS[] = {
    {"instance", "NAME", "check this further ledger of the machine", false},
    {"all", NULL, "check all ledgers that are installed here", false},
    {"node-config", "FILE", "default: /etc/concordat/node.yaml", false},
    {"gateway-config", "FILE", "default: /etc/concordat-gateway/gateway.yaml", false},
    {"mail-config", "FILE", "default: /etc/concordat-mail/mail.yaml", false},
    {NULL, NULL, NULL, false},
};

static const struct service {
    const char *option, *dir, *file;
    void (*check)(struct doctor *d, const char *config);
} SERVICES[] = {
    {"node-config", INSTANCE_NODE_DIR, "node.yaml", doctor_check_node},
    {"gateway-config", INSTANCE_GATEWAY_DIR, "gateway.yaml", doctor_check_gateway},
    {"mail-config", INSTANCE_MAIL_DIR, "mail.yaml", doctor_check_mail},
};
enum { SERVICE_COUNT = sizeof SERVICES / sizeof *SERVICES };

/* A file that she may not look for counts, so that its check says why it cannot be read. */
static bool may_exist(const char *path)
{
    return access(path, F_OK) == 0 || errno == EACCES;
}

static bool names_files(const struct given *g)
{
    bool names = false;
    for (size_t i = 0; i < SERVICE_COUNT; i++) {
        names = names || given_has(g, SERVICES[i].option);
    }
    return names;
}

/* NULL: this service is not checked. */
static const char *config_of(const struct given *g, struct doctor *d, const struct service *service)
{
    return names_files(g) ? given_value(g, service->option)
                          : instance_file(&d->arena, service->dir, d->instance, service->file);
}

/* The instance whose units use that file; NULL if it lies elsewhere. */
static const char *installed_as(struct doctor *d, const struct service *service, const char *config)
{
    const struct instances all = instances_find(&d->arena);
    for (size_t i = 0; i < all.count; i++) {
        const char *file = instance_file(&d->arena, service->dir, all.names[i], service->file);
        if (file != NULL && strcmp(file, config) == 0) {
            return all.names[i];
        }
    }
    return NULL;
}

/* The user's default profile is that of one ledger only. */
static bool uses_own_profile(const struct given *g, const struct doctor *d)
{
    return d->instance[0] == '\0' && !given_has(g, "all") ? profile_available(g)
                                                          : given_value(g, "profile") != NULL;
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
    if (d->applications == NULL) {
        return NULL;
    }
    const char *path = d->applications->profile_directory(d, p);
    return path != NULL && may_exist(path) ? path : NULL;
}

static void check_ledger(const struct given *g, struct doctor *d)
{
    const struct diagnosis part = doctor_part(d, "profile");
    const char *node_config = config_of(g, d, &SERVICES[0]);
    const bool is_own = uses_own_profile(g, d);
    const char *of_backup = node_profile(d, node_config, "profile.json");
    d->lists_profile = node_profile(d, node_config, "lists/profile.json");
    struct profile p;
    struct errtext why;
    if (!is_own && of_backup == NULL) {
        diagnosis_add(part, DIAGNOSIS_SKIPPED, "give --profile FILE", "the ledger was not asked");
        doctor_find_removal(d, node_config, NULL);
        return;
    }
    if (failed(is_own ? profile_load(g, &p, &why) : profile_load_file(of_backup, &p, &why))) {
        diagnosis_add(part, DIAGNOSIS_PROBLEM, "correct the profile", "%s", why.text);
        doctor_find_removal(d, node_config, NULL);
        return;
    }
    d->profile = arena_text(&d->arena, bytes_text(p.path));
    d->is_lab = lab_is_origin(bytes_text(p.origin));
    d->own_directory = is_own ? own_directory(d, &p) : NULL;
    addresses_find(&p, NULL);
    doctor_find_removal(d, node_config, &p);
    doctor_check_ledger(d, &p);
    profile_done(&p);
    if (of_backup != NULL && is_own && !d->is_removed &&
        !failed(profile_load_file(of_backup, &p, &why))) {
        const struct diagnosis backups = doctor_part(d, "backups");
        if (p.cert != NULL && diagnosis_certificate(backups, p.cert, DIAGNOSIS_RENEW)) {
            (void)diagnosis_credential(backups, &p);
        }
        profile_done(&p);
    }
}

/* An alarm that shares its cause with the finding before it. */
static bool is_part(const json_t *finding)
{
    return json_object_get(finding, "part_of") != NULL;
}

static size_t count_level(const json_t *findings, enum diagnosis_level level)
{
    size_t count = 0;
    JSON_EACH (f, findings) {
        count += diagnosis_is(f, level) && !is_part(f);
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
            if (!diagnosis_is(f, level) || is_part(f)) {
                continue;
            }
            const char *instance = diagnosis_text(f, "instance");
            printf("%-8s %-12s %s%s%s\n", diagnosis_text(f, "level"), diagnosis_text(f, "part"),
                   instance, instance[0] == '\0' ? "" : ": ", diagnosis_text(f, "text"));
            for (size_t k = i + 1; is_part(json_array_get(findings, k)); k++) {
                printf("%21s with %s\n", "", diagnosis_text(json_array_get(findings, k), "text"));
            }
            if (level != DIAGNOSIS_OK) {
                printf("%21s remedy: %s\n", "", diagnosis_text(f, "remedy"));
            }
        }
    }
    printf("\nproblems: %zu; protections that are off: %zu; checks skipped: %zu\n",
           count_level(findings, DIAGNOSIS_PROBLEM), count_level(findings, DIAGNOSIS_OFF),
           count_level(findings, DIAGNOSIS_SKIPPED));
}

static void check_instance(const struct given *g, const char *instance, json_t *all)
{
    struct doctor d = {
        .applications = applications_of(g), .findings = json_array(), .instance = instance};
    arena_init(&d.arena, ARENA_BYTES_MAX);
    check_ledger(g, &d);
    bool has_service = false;
    for (size_t i = 0; i < SERVICE_COUNT; i++) {
        const char *config = config_of(g, &d, &SERVICES[i]);
        if (config != NULL) {
            d.installed = installed_as(&d, &SERVICES[i], config);
            SERVICES[i].check(&d, config);
            has_service = true;
        }
    }
    if (!d.has_gateway_directory && d.own_directory != NULL) {
        d.applications->check_directory(&d, d.own_directory);
    }
    for (size_t i = 0; instance[0] != '\0' && i < json_array_size(d.findings); i++) {
        json_object_set_new(json_array_get(d.findings, i), "instance",
                            show_text(bytes_text(instance)));
    }
    /* A file that the user names tells its instance by where it lies. */
    const char *named = has_service ? given_value(g, SERVICES[0].option) : d.profile;
    const bool follows_file = instance[0] == '\0' && named != NULL;
    if (d.is_lab) {
        verdict_adapt_to_lab(&d.arena, d.findings, d.profile);
    } else {
        instance_adapt_remedies(&d.arena, d.findings,
                                follows_file ? instance_of_profile(&d.arena, named) : instance);
    }
    json_array_extend(all, d.findings);
    json_decref(d.findings);
    arena_done(&d.arena);
}

static int check_named(const struct given *g, struct instances installed, json_t *findings)
{
    const char *name = given_value(g, "instance");
    for (size_t i = 0; i < installed.count; i++) {
        if (strcmp(installed.names[i], name) == 0) {
            check_instance(g, name, findings);
            return EXIT_DONE;
        }
    }
    return complain(EXIT_USAGE,
                    "--instance: this machine has no " INSTANCE_NODE_DIR
                    "@%s; --all checks those that it has",
                    name);
}

/* Without an option, further ledgers change the exit code only where there is no first one. */
static int check_chosen(const struct given *g, struct instances installed, json_t *findings)
{
    const bool all = given_has(g, "all");
    const bool named = given_value(g, "instance") != NULL;
    const bool has_first = installed.count > 0 && installed.names[0][0] == '\0';
    if (all + named + names_files(g) > 1 || (all && given_value(g, "profile") != NULL)) {
        return complain(EXIT_USAGE, "give only one of --all, --instance and the services' files; "
                                    "--all takes no --profile");
    }
    if (named) {
        return check_named(g, installed, findings);
    }
    if (!all && (has_first || names_files(g) || profile_available(g))) {
        check_instance(g, "", findings);
        for (size_t i = has_first; i < installed.count && !names_files(g); i++) {
            diagnosis_add((struct diagnosis){findings, "instances"}, DIAGNOSIS_SKIPPED,
                          "add --all, or --instance with its name", "the ledger %s was not tried",
                          installed.names[i]);
        }
        return EXIT_DONE;
    }
    for (size_t i = 0; i < installed.count; i++) {
        check_instance(g, installed.names[i], findings);
    }
    return installed.count > 0
               ? EXIT_DONE
               : complain(EXIT_USAGE, "this machine has no installation; give --profile, "
                                      "--node-config, --gateway-config or --mail-config");
}

static int run(const struct given *g)
{
    json_auto_t *findings = json_array();
    SCOPED(arena) a = arena_empty(ARENA_BYTES_MAX);
    const int code = check_chosen(g, instances_find(&a), findings);
    const bool good = count_level(findings, DIAGNOSIS_PROBLEM) == 0;
    if (code == EXIT_DONE && g->json) {
        show_json_line(json_pack("{sb sO}", "good", good, "findings", findings));
    } else if (code == EXIT_DONE) {
        print_findings(findings);
    }
    return code != EXIT_DONE || good ? code : EXIT_REFUSED;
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
    "  concordat doctor --all\n"
    "  concordat doctor --gateway-config gateway.yaml --profile founding/profile.json --json\n",
    run};
