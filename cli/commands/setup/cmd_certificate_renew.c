/* concordat certificate renew: all certificates in an institution's folders. */
#include "cli/commands/commands.h"

#include <errno.h>
#include <fts.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/clock.h"
#include "cli/common/show.h"
#include "cli/genesis/certificates.h"
#include "cli/genesis/current_ca.h"

enum { ARENA_BYTES_MAX = 64 << 20 };

static const struct option OPTIONS[] = {
    {"institution-dir", "DIR",
     "the CA that signs; default: the one in the first DIR that has\nissued node/node.crt", false},
    {"days", "N", "validity in days; default: 825", false},
    {"dry-run", NULL, "only list the certificates and when they expire", false},
    {NULL, NULL, NULL, false},
};

struct renewal {
    const struct given *given;
    struct issuer issuer;
    struct arena arena;
    uint64_t days;
    size_t found, failures;
};

static const char *first_dir(const struct given *g)
{
    return g->argument_count > 0 ? g->arguments[0] : "founding";
}

static void ignore_file(const char *what, const char *path)
{
}

static void print_certificate(const struct renewal *r, const char *path,
                              const struct cert_facts *facts, const char *result)
{
    const char *kind = identity_kind_name(facts->identity.kind);
    char expires[SHOW_TIME_SIZE];
    show_time((uint64_t)facts->not_after_s * NS_PER_S, expires);
    if (r->given->json) {
        show_json_line(json_pack("{so ss ss ss ss}", "file", show_text(bytes_text(path)), "kind",
                                 kind, "name", facts->identity.name, "expires", expires, "result",
                                 result));
        return;
    }
    if (r->found == 1) {
        printf("%-8s %-16s %-10s  %-8s %s\n", "KIND", "NAME", "EXPIRES", "RESULT", "FILE");
    }
    printf("%-8s %-16s %.10s  %-8s %s\n", kind, facts->identity.name, expires, result, path);
}

/* False: it is no certificate of this institution's node, client or officer. */
static bool read_own(const struct renewal *r, const char *path, struct cert_facts *ret)
{
    struct errtext why;
    if (failed(certificate_facts(path, ret, &why))) {
        return false;
    }
    return ret->has_identity && strcmp(ret->identity.origin, r->issuer.origin) == 0 &&
           strcmp(ret->identity.institution, r->issuer.institution) == 0;
}

static err renew(struct renewal *r, const FTSENT *file, const struct identity *holder,
                 struct errtext *reterr)
{
    const char *kind = identity_kind_name(holder->kind);
    if (strcmp(file->fts_name, arena_printf(&r->arena, "%s.crt", kind)) != 0) {
        return err_fail(reterr, ERR_INVALID, "name it %s.crt, with its key beside it as %s.key",
                        kind, kind);
    }
    const int dir_size = file->fts_pathlen - file->fts_namelen;
    const struct certificate_order order = {
        .keygen = &(struct keygen){.on_file = ignore_file},
        .kind = holder->kind,
        .name = holder->name,
        .dir = arena_printf(&r->arena, "%.*s.", dir_size, file->fts_path),
        .days = r->days,
        .renew = true};
    return certificate_make(&order, &r->issuer, reterr);
}

static bool is_own_certificate(const struct renewal *r, const FTSENT *file, struct cert_facts *ret)
{
    const char *suffix = strrchr(file->fts_name, '.');
    return suffix != NULL && strcmp(suffix, ".crt") == 0 && read_own(r, file->fts_path, ret);
}

static void visit(struct renewal *r, const FTSENT *file)
{
    struct cert_facts facts;
    struct errtext why;
    if (!is_own_certificate(r, file, &facts)) {
        return;
    }
    r->found++;
    if (given_has(r->given, "dry-run")) {
        print_certificate(r, file->fts_path, &facts, "-");
    } else if (failed(renew(r, file, &facts.identity, &why))) {
        print_certificate(r, file->fts_path, &facts, "failed");
        complain(EXIT_REFUSED, "%s: %s", file->fts_path, why.text);
        r->failures++;
    } else if (read_own(r, file->fts_path, &facts)) {
        print_certificate(r, file->fts_path, &facts, "renewed");
    }
}

static bool is_inside(const char *real, const char *dir)
{
    char top[PATH_MAX];
    if (realpath(dir, top) == NULL) {
        return false;
    }
    const size_t size = strlen(top);
    return strncmp(real, top, size) == 0 && (real[size] == '/' || real[size] == '\0');
}

static bool is_searched(const struct renewal *r, const char *path)
{
    const struct given *g = r->given;
    char real[PATH_MAX];
    bool found = realpath(path, real) == NULL || is_inside(real, first_dir(g));
    for (size_t i = 1; i < g->argument_count && !found; i++) {
        found = is_inside(real, g->arguments[i]);
    }
    return found;
}

/* A link may lead out of the folders that were named. Nothing is changed there, so each certificate
 * behind it is left out. */
static void report_link(const struct renewal *r, const FTSENT *link)
{
    char *const roots[] = {link->fts_path, NULL};
    FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, NULL);
    if (tree == NULL) {
        report_error("%s: %s", link->fts_path, strerror(errno));
        return;
    }
    for (const FTSENT *file = fts_read(tree); file != NULL; file = fts_read(tree)) {
        struct cert_facts facts;
        if (file->fts_info == FTS_F && is_own_certificate(r, file, &facts) &&
            !is_searched(r, file->fts_path)) {
            report_error("%s is behind a symbolic link, and is not renewed; also name the folder "
                         "in which it is stored",
                         file->fts_path);
        }
    }
    fts_close(tree);
}

static int by_name(const FTSENT **a, const FTSENT **b)
{
    return strcmp((*a)->fts_name, (*b)->fts_name);
}

static void walk(struct renewal *r, const char *dir)
{
    char *const roots[] = {arena_text(&r->arena, bytes_text(dir)), NULL};
    FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, by_name);
    if (tree == NULL) {
        complain(EXIT_REFUSED, "%s: %s", dir, strerror(errno));
        r->failures++;
        return;
    }
    for (const FTSENT *file = fts_read(tree); file != NULL; file = fts_read(tree)) {
        if (file->fts_info == FTS_F) {
            visit(r, file);
        } else if (file->fts_info == FTS_SL) {
            report_link(r, file);
        } else if (file->fts_errno != 0) {
            complain(EXIT_REFUSED, "%s: %s", file->fts_path, strerror(file->fts_errno));
            r->failures++;
        }
    }
    fts_close(tree);
}

static int run(const struct given *g)
{
    struct renewal r = {.given = g, .days = CERTIFICATE_DAYS};
    struct errtext why;
    const char *first = first_dir(g);
    const char *ca = given_value(g, "institution-dir");
    if (!given_number(g, "days", 1, CERTIFICATE_DAYS_MAX, &r.days)) {
        return EXIT_USAGE;
    }
    arena_init(&r.arena, ARENA_BYTES_MAX);
    err e = ca != NULL ? err_ok() : current_ca_find(first, &r.arena, &ca, &why);
    if (!failed(e)) {
        e = (given_has(g, "dry-run") ? issuer_read_names : issuer_read)(ca, &r.issuer, &why);
    }
    for (size_t i = 0; !failed(e) && (i == 0 || i < g->argument_count); i++) {
        walk(&r, i == 0 ? first : g->arguments[i]);
    }
    if (!failed(e) && r.found == 0) {
        e = err_fail(&why, ERR_NOT_FOUND, "%s has no certificate of %s", first,
                     r.issuer.institution);
    }
    issuer_done(&r.issuer);
    arena_done(&r.arena);
    return failed(e) ? complain_err(e, &why) : r.failures > 0 ? EXIT_REFUSED : EXIT_DONE;
}

const struct command CERTIFICATE_RENEW = {
    "certificate renew",
    "[DIR...]",
    0,
    ARGUMENTS_MAX,
    "Renew all of an institution's certificates\n\n"
    "Searches each DIR, by default `founding`, for certificates of nodes, clients and\n"
    "officers. They keep their keys, hosts and parties. Then install them where they\n"
    "are used, and reload those services. A revoked key stays revoked.",
    OPTIONS,
    "  concordat certificate renew --dry-run\n"
    "  concordat certificate renew founding staff\n"
    "  concordat certificate renew --institution-dir founding/ca-2\n",
    run};
