#include "cli/commands/cluster/status_ledgers.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/scoped.h"
#include "cli/commands/cluster/status.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/doctor/instances.h"
#include "clients/core/diagnosis.h"
#include "input/json_access.h"

enum { ARENA_BYTES_MAX = 16 << 20 };

struct profiles {
    const char **paths;
    size_t count;
};

static struct profiles named_profiles(const struct given *g, struct arena *a)
{
    const struct profiles named = {arena_new(a, g->argument_count, sizeof *named.paths),
                                   g->argument_count};
    for (size_t i = 0; i < named.count; i++) {
        const char *path = g->arguments[i];
        struct stat facts;
        named.paths[i] = stat(path, &facts) == 0 && S_ISDIR(facts.st_mode)
                             ? arena_printf(a, "%s%sprofile.json", path,
                                            path[strlen(path) - 1] == '/' ? "" : "/")
                             : path;
    }
    return named;
}

/* Those of the backup jobs. A ledger without one is reported, not left out. */
static struct profiles installed_profiles(struct arena *a)
{
    const struct instances installed = instances_find(a);
    const struct profiles found = {arena_new(a, installed.count + 1, sizeof *found.paths),
                                   installed.count};
    for (size_t i = 0; i < found.count; i++) {
        found.paths[i] = arena_printf(a, "%s/profile.json",
                                      instance_name(a, INSTANCE_NODE_DIR, installed.names[i]));
    }
    return found;
}

static struct profiles subfolder_profiles(struct arena *a)
{
    glob_t files = {0};
    const size_t count = glob("*/profile.json", 0, NULL, &files) == 0 ? files.gl_pathc : 0;
    const struct profiles found = {arena_new(a, count + 1, sizeof *found.paths), count};
    for (size_t i = 0; i < count; i++) {
        found.paths[i] = arena_printf(a, "%s", files.gl_pathv[i]);
    }
    globfree(&files);
    return found;
}

/* Adds a member of `ledgers` (docs/reference/status.md), and returns its exit code. */
static int add_ledger(const struct given *g, const char *path, ledger_reporter *report,
                      json_t *ledgers)
{
    struct ledger_report r = {.code = EXIT_UNKNOWN};
    struct profile p;
    json_t *origin = json_null();
    bool not_hosted = false;
    r.error = profile_load_file(path, &p, &r.why);
    if (!failed(r.error)) {
        origin = show_text(bytes_text(p.origin));
        report(g, &p, &r);
        not_hosted = err_is(r.error, ERR_DENIED) && diagnosis_is_non_hosting(&p);
        profile_done(&p);
    }
    const bool answers = !failed(r.error);
    const char *otherwise = not_hosted ? "not hosted" : "unreachable";
    if (answers && !g->json) {
        putchar('\n');
    }
    json_array_append_new(
        ledgers,
        json_pack("{so so ss so so?}", "profile", show_text(bytes_text(path)), "origin", origin,
                  "state", answers ? status_health_name(r.health) : otherwise, "error",
                  answers ? json_null() : show_text(bytes_text(r.why.text)), "status", r.json));
    return not_hosted ? EXIT_DONE : r.code;
}

static void print_summary(const json_t *ledgers)
{
    show_plain_output();
    printf("%-32s %-12s %s\n", "LEDGER", "STATE", "PROFILE");
    JSON_EACH (one, ledgers) {
        const char *origin = diagnosis_text(one, "origin");
        printf("%-32s %-12s %s\n", origin[0] != '\0' ? origin : "-", diagnosis_text(one, "state"),
               diagnosis_text(one, "profile"));
        if (diagnosis_text(one, "error")[0] != '\0') {
            printf("    %s\n", diagnosis_text(one, "error"));
        }
    }
}

static int show_all(const struct given *g, struct profiles profiles, ledger_reporter *report)
{
    json_auto_t *ledgers = json_array();
    int worst = EXIT_DONE;
    for (size_t i = 0; i < profiles.count; i++) {
        const int code = add_ledger(g, profiles.paths[i], report, ledgers);
        if (code > worst) {
            worst = code;
        }
    }
    if (g->json) {
        show_json_line(json_pack("{sO}", "ledgers", ledgers));
    } else {
        print_summary(ledgers);
    }
    return worst;
}

int status_of_ledgers(const struct given *g, ledger_reporter *report)
{
    const bool all = given_has(g, "all");
    if ((all && g->argument_count > 0) || given_value(g, "profile") != NULL ||
        given_value(g, "node") != NULL) {
        return complain(EXIT_USAGE, "give either --all, or folders, or --profile and --node");
    }
    SCOPED(arena) a = arena_empty(ARENA_BYTES_MAX);
    struct profiles profiles = all ? installed_profiles(&a) : named_profiles(g, &a);
    if (profiles.count <= 0) {
        profiles = subfolder_profiles(&a);
    }
    const int code = profiles.count > 0
                         ? show_all(g, profiles, report)
                         : complain(EXIT_UNKNOWN, "--all: no ledger is installed here, and no "
                                                  "subfolder has a profile.json; name the folders");
    return code;
}
