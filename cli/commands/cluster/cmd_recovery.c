/* concordat recovery plan, propose: what is left of a ledger when most of its disks are lost, and
 * how to go on from there. */
#include "base/lab.h"
#include "cli/commands/commands.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "cli/backup/recovery_compare.h"
#include "cli/backup/recovery_loss.h"
#include "cli/common/show.h"
#include "cli/recovery/recovery_annex.h"
#include "cli/recovery/recovery_cas.h"
#include "cli/recovery/recovery_file.h"
#include "cli/recovery/recovery_height.h"
#include "cli/recovery/recovery_hosts.h"
#include "cli/recovery/recovery_members.h"
#include "input/json_access.h"
#include "storage/dir.h"

#define FUTURE_NS (NS_PER_S * 3600) /* more than the clocks of two machines plausibly differ */

struct plan {
    const struct given *given;
    struct recovery_height asked;
    struct recovery_source *sources;
    size_t count;
    const struct recovery_source *best; /* NULL: none can be read */
    const struct recovery_source *base; /* what a recovery continues: best, or rewound */
    struct recovery_source rewound;
    const struct recovery_source *than; /* --than, or rewound; NULL: none */
    json_t *annex;
    uint64_t *lacks; /* records that the best one has and this one has not */
    json_t *lost;    /* with --json; else NULL */
    uint64_t lost_count;
    json_t *receipts;
    bool doubtful; /* exit code 1 */
    struct errtext why;
};

static const char *const KIND_NAMES[] = {"node", "state database", "exported directory", "backup"};

/* ---- choosing ---- */

static int other_ledger(const struct recovery_source *a, const struct recovery_source *b)
{
    char one[2 * 32 + 1];
    char other[2 * 32 + 1];
    hex_encode(bytes_of(ledger_id(a->ledger), 32), one);
    hex_encode(bytes_of(ledger_id(b->ledger), 32), other);
    return complain(EXIT_USAGE,
                    "%s is of the ledger %s, and %s of %s: name the sources of one ledger", a->name,
                    one, b->name, other);
}

static int choose(struct plan *p)
{
    const struct recovery_source *first = NULL;
    for (size_t i = 0; i < p->count; i++) {
        const struct recovery_source *s = &p->sources[i];
        p->doubtful = p->doubtful || s->why.text[0] != '\0';
        if (first == NULL && s->readable) {
            first = s;
        }
        if (s->readable && memcmp(ledger_id(s->ledger), ledger_id(first->ledger), 32) != 0) {
            return other_ledger(first, s);
        }
    }
    err e = recovery_source_furthest(p->sources, p->count, &p->best, &p->why);
    return failed(e) ? complain_err(e, &p->why) : EXIT_DONE;
}

static err base_choose(struct plan *p, const char *scratch)
{
    const struct recovery_rewind r = {
        .sources = p->sources, .count = p->count, .best = p->best, .scratch = scratch};
    uint64_t height = 0;
    TRY(recovery_height_find(&p->asked, &r, &height, &p->why));
    p->base = p->best;
    if (height != p->best->head.height) {
        TRY(recovery_height_open(p->given, r, height, &p->rewound, &p->why));
        p->base = p->than = &p->rewound;
    }
    TRY(recovery_annex_new(p->base->ledger, &p->annex, &p->why));
    json_int_t logs = 0;
    for (size_t i = 0; i < p->count; i++) {
        logs += p->sources[i].readable && p->sources[i].has_log;
    }
    json_object_set_new(p->annex, "members", recovery_members_new(p->base->ledger));
    json_set_int(p->annex, "logs", logs);
    return err_ok();
}

static bool goes_back(const struct plan *p)
{
    return p->base != p->best;
}

/* ---- receipts ---- */

static err receipts_check(struct plan *p)
{
    const struct recovery_source *in = p->than != NULL ? p->than : p->best;
    const char *file = NULL;
    for (size_t i = 0; (file = given_each(p->given, "receipt", i)) != NULL; i++) {
        struct compared_receipt r;
        TRY(recovery_compare_receipt(in, file, &r, &p->why));
        json_array_append_new(p->receipts,
                              json_pack("{s:o,s:I,s:b,s:b}", "file", show_text(bytes_text(file)),
                                        "position", (json_int_t)r.position, "kept", (int)r.kept,
                                        "fetch_again", r.kept && r.head_lost));
        p->doubtful = p->doubtful || !r.kept;
    }
    return err_ok();
}

/* ---- telling ---- */

static void on_loss(void *ctx, const struct recovery_loss *loss)
{
    struct plan *p = ctx;
    char time[SHOW_TIME_SIZE];
    char id[2 * 16 + 1];
    p->lost_count++;
    if (p->lost != NULL) {
        json_array_append_new(
            p->lost,
            json_pack("{s:o,s:o,s:o,s:I,s:o,s:o,s:I,s:b,s:b}", "party", show_text(loss->party),
                      "request_id", show_hex(bytes_of(loss->request_id, 16)), "time",
                      show_time_json(loss->time_ns), "height", (json_int_t)loss->height, "contract",
                      show_text(loss->contract), "action", show_text(loss->action), "events",
                      (json_int_t)loss->event_count, "committed", (int)loss->committed, "erased",
                      (int)loss->erased));
        return;
    }
    show_time(loss->time_ns, time);
    hex_encode(bytes_of(loss->request_id, 16), id);
    printf("  %s  %s  %.*s: %.*s %.*s%s%s\n", time, id, (int)loss->party.size,
           (const char *)loss->party.data, (int)loss->contract.size,
           (const char *)loss->contract.data, (int)loss->action.size,
           (const char *)loss->action.data, loss->erased ? " (erased)" : "",
           loss->committed ? "" : " (log only)");
}

static json_t *source_json(const struct plan *p, size_t i)
{
    const struct recovery_source *s = &p->sources[i];
    json_t *j =
        json_pack("{s:o,s:s,s:b,s:b}", "source", show_text(bytes_text(s->name)), "kind",
                  KIND_NAMES[s->kind], "readable", (int)s->readable, "best", (int)(s == p->best));
    if (s->why.text[0] != '\0') {
        json_object_set_new(j, "why", show_text(bytes_text(s->why.text)));
    }
    if (s->base != NULL) {
        json_object_set_new(j, "state_from", show_text(bytes_text(s->base)));
    }
    if (s->readable) {
        json_auto_t *more = json_pack(
            "{s:o,s:o,s:I,s:I,s:I,s:I,s:I,s:I,s:I}", "term",
            s->has_log ? json_integer((json_int_t)s->term) : json_null(), "index",
            s->has_log ? json_integer((json_int_t)s->index) : json_null(), "height",
            (json_int_t)s->head.height, "records", (json_int_t)s->head.position, "cosigned",
            (json_int_t)s->cosigned, "only_applied", (json_int_t)(s->applied - s->cosigned),
            "only_in_log", (json_int_t)(s->head.position - s->applied), "lacks",
            (json_int_t)p->lacks[i], "exportable", (json_int_t)s->kept_head);
        json_object_update(j, more);
    }
    return j;
}

/* Takes the reference of the document that is proposed; NULL: none. */
static void tell_json(struct plan *p, json_t *proposed)
{
    json_t *sources = json_array();
    for (size_t i = 0; i < p->count; i++) {
        json_array_append_new(sources, source_json(p, i));
    }
    json_t *j = json_pack("{s:b,s:o,s:o,s:o,s:o,s:O}", "ok", (int)!p->doubtful, "origin",
                          show_text(ledger_origin(p->best->ledger)), "ledger_id",
                          show_hex(bytes_of(ledger_id(p->best->ledger), 32)), "best",
                          show_text(bytes_text(p->best->name)), "sources", sources, "receipts",
                          p->receipts);
    json_set_int(j, "height", (json_int_t)p->base->head.height);
    json_set_int(j, "records", (json_int_t)p->base->head.position);
    json_object_set(j, "annex", p->annex);
    if (given_has(p->given, "than")) {
        json_object_set_new(j, "than", show_text(bytes_text(p->than->name)));
    }
    if (p->than != NULL) {
        json_object_set(j, "lost", p->lost);
    }
    if (proposed != NULL) {
        json_object_set_new(j, "proposed", proposed);
    }
    show_json_line(j);
}

static void tell_source(const struct plan *p, size_t i, int width)
{
    const struct recovery_source *s = &p->sources[i];
    char term[24] = "-";
    char index[24] = "-";
    if (s->has_log) {
        snprintf(term, sizeof(term), "%" PRIu64, s->term);
        snprintf(index, sizeof(index), "%" PRIu64, s->index);
    }
    if (s->readable) {
        printf("%-*s %6s %9s %9" PRIu64 " %9" PRIu64 " %9" PRIu64 " %9" PRIu64 " %9" PRIu64
               " %9" PRIu64 "%s\n",
               width, s->name, term, index, s->head.height, s->head.position, s->cosigned,
               s->applied - s->cosigned, s->head.position - s->applied, p->lacks[i],
               s == p->best ? "  <- furthest" : "");
    }
    if (s->why.text[0] != '\0') {
        printf("! %s: %s\n", s->name, s->why.text);
    }
}

static void tell_table(const struct plan *p)
{
    const struct bytes origin = ledger_origin(p->best->ledger);
    int width = 6;
    char id[2 * 32 + 1];
    for (size_t i = 0; i < p->count; i++) {
        int length = (int)strnlen(p->sources[i].name, 60);
        if (length > width) {
            width = length;
        }
    }
    hex_encode(bytes_of(ledger_id(p->best->ledger), 32), id);
    printf("%.*s, ledger %s\n\n", (int)origin.size, (const char *)origin.data, id);
    printf("%-*s %6s %9s %9s %9s %9s %9s %9s %9s\n", width, "SOURCE", "TERM", "INDEX", "HEIGHT",
           "RECORDS", "COSIGNED", "APPLIED", "LOG ONLY", "LACKS");
    for (size_t i = 0; i < p->count; i++) {
        tell_source(p, i, width);
    }
    printf(
        "\nRECORDS are COSIGNED by a majority of the institutions, or only APPLIED, so committed,"
        "\nor in the LOG ONLY: perhaps never committed, and perhaps answered all the same.\n");
}

static void tell_receipts(const struct plan *p)
{
    size_t i = 0;
    json_t *r = NULL;
    json_array_foreach(p->receipts, i, r)
    {
        printf("%sreceipt %s: record %lld is %s %s\n", i == 0 ? "\n" : "",
               json_get_text_or_null(r, "file"), (long long)json_get_int(r, "position"),
               json_get_bool(r, "kept") ? "kept in" : "NOT in",
               goes_back(p)      ? "the blocks that are kept"
               : p->than != NULL ? p->than->name
                                 : p->best->name);
        if (json_get_bool(r, "fetch_again")) {
            puts("  Its tree head is lost, so the new trust policy will reject this file. Fetch "
                 "the receipt again after the recovery.");
        }
    }
}

static void tell_base(const struct plan *p)
{
    char time[SHOW_TIME_SIZE];
    show_time(p->base->head.time_ns, time);
    printf("\nA recovery continues at height %" PRIu64 ", %s, with %" PRIu64 " records.\n",
           p->base->head.height, time, p->base->head.position);
    recovery_annex_print(p->annex);
}

/* The recovered ledger would keep that time, and its timers would stand still until then. */
static void warn_future(const struct plan *p)
{
    const struct clock clock = clock_system();
    const uint64_t now_ns = clock_wall_ns(&clock);
    char stamped[SHOW_TIME_SIZE];
    char now[SHOW_TIME_SIZE];
    if (p->base->head.time_ns > now_ns + FUTURE_NS) {
        show_time(p->base->head.time_ns, stamped);
        show_time(now_ns, now);
        report_warning("block %" PRIu64 " is stamped %s, which is in the future. To give "
                       "up the blocks since the jump, pass --before %s",
                       p->base->head.height, stamped, now);
    }
}

static void tell_next(const struct plan *p)
{
    const char *name = p->best->base != NULL ? p->best->base : p->best->name;
    const char *how_to_stop = lab_is_origin(ledger_origin(p->best->ledger))
                                  ? "deploy/lab stop NODE --dir DIR"
                                  : "systemctl disable --now concordat-node (of a further ledger: "
                                    "concordat-node@INSTANCE)";
    printf(
        "\nWhat now:\n"
        "  1. Stop the nodes of this ledger that are left, for good, and keep all disks as they\n"
        "     are, also broken ones:\n"
        "     %s\n"
        "  2. Check what is left: concordat ledger audit %s\n",
        how_to_stop, name);
    if (p->best->base != NULL) {
        printf("     Pass both %s and %s to the next commands.\n", p->best->name, name);
    } else if (p->best->kind == RECOVERY_SOURCE_EXPORT) {
        printf("     and read it: open %s/index.html in a browser\n", name);
    } else if (p->best->kept_head > 0) {
        printf("     and read its first %" PRIu64 " records: concordat ledger export DIR %s\n",
               p->best->kept_head, name);
    } else {
        printf(
            "     `concordat ledger export` cannot write it: its state keeps no cosigned head.\n");
    }
    if (p->best->kept_head < p->best->cosigned) {
        printf("     Other sources prove that %" PRIu64
               " records are cosigned. An audit or export of\n"
               "     this one counts only the %" PRIu64 " whose signatures it keeps itself.\n",
               p->best->cosigned, p->best->kept_head);
    }
    printf("  3. Go on with new nodes: concordat recovery propose --help\n");
    if (goes_back(p)) {
        printf("     Pass the same sources, and --height %" PRIu64 ".\n", p->base->head.height);
    }
}

/* ---- proposing ---- */

static err propose(const struct plan *p, struct arena *a, struct recovery_file *ret,
                   struct errtext *reterr)
{
    const struct ledger *ledger = p->base->ledger;
    const char *path = given_value(p->given, "out");
    const char *institution = given_value(p->given, "institution");
    const char *key = NULL;
    uint64_t epoch = ledger_epoch(p->best->ledger).number + 1; /* an abandoned one stays used */
    struct recovery r = {.height = p->base->head.height};
    struct ledger_party party;
    const char *on_behalf = arena_printf(a, "ledger.%s", institution);
    if (!given_number(p->given, "epoch", epoch, EPOCH_LIMIT, &epoch)) {
        return err_fail(reterr, ERR_INVALID, "--epoch");
    }
    if (p->best->head.height == 0) { /* and Raft offers nobody a snapshot of its first entry */
        return err_fail(reterr, ERR_INVALID,
                        "%s has no block yet, so nothing is lost: bootstrap the ledger again with "
                        "new keys (`concordat genesis new`)",
                        p->best->name);
    }
    if (!ledger_party_find(ledger, bytes_text(on_behalf), &party)) {
        return err_fail(reterr, ERR_INVALID, "--institution %s: the ledger has none of that name",
                        institution);
    }
    r.epoch = (uint32_t)epoch;
    memcpy(r.base, p->base->head.block_hash, sizeof(r.base));
    TRY(recovery_nodes(given_value(p->given, "nodes"), a, &r, reterr));
    TRY(recovery_cas_take(p->given, ledger, a, &r, reterr));
    recovery_hosts_warn_nodes(p->annex, &r);
    TRY(recovery_file_write(path, ledger_id(ledger), on_behalf, &r, p->annex, reterr));
    err e = recovery_file_read(path, a, ret, reterr);
    for (size_t i = 0; !failed(e) && (key = given_each(p->given, "key", i)) != NULL; i++) {
        e = recovery_file_sign(ret, p->annex, key, reterr);
        e = failed(e) ? e : recovery_file_read(path, a, ret, reterr);
    }
    if (failed(e)) {
        (void)unlink(path); /* nobody has it yet */
    }
    return e;
}

static void tell_proposal(const struct plan *p, const struct recovery_file *f)
{
    printf("\n");
    recovery_file_tell(f);
    if (f->annex.size == 0) {
        recovery_annex_print(p->annex);
    }
    printf("\nWhat now:\n"
           "  1. Each institution reads and signs it: concordat recovery sign %s --key KEY\n"
           "  2. With a majority's signatures each makes the data of its new node from the same\n"
           "     source, or a copy of it: concordat recovery start %s %s%s%s --data DIR\n",
           f->path, f->path, p->best->name, p->best->base != NULL ? " " : "",
           p->best->base != NULL ? p->best->base : "");
    if (goes_back(p) && p->count > 1) {
        puts("     Pass the other sources too: the replay may need their snapshots or blocks.");
    }
}

/* ---- the command ---- */

static err losses_tell(struct plan *p)
{
    if (p->than == NULL) {
        return err_ok();
    }
    if (p->lost == NULL && goes_back(p)) {
        printf("\nLost after height %" PRIu64 ":\n", p->base->head.height);
    } else if (p->lost == NULL) {
        printf("\nLost if %s were taken:\n", p->than->name);
    }
    const err e = recovery_loss_each(p->best, p->than, p, on_loss, &p->why);
    if (goes_back(p) && err_is(e, ERR_PRUNED)) {
        report_note("the lost requests cannot be listed: some were pruned");
        return recovery_annex_abandon(p->annex, p->base, NULL, &p->why);
    }
    TRY(e);
    if (p->lost == NULL) {
        printf("  %" PRIu64 " request%s\n", p->lost_count, p->lost_count == 1 ? "" : "s");
    }
    return goes_back(p) ? recovery_annex_abandon(p->annex, p->base, &p->lost_count, &p->why)
                        : err_ok();
}

static err next_tell(struct plan *p)
{
    SCOPED(arena) a = arena_empty(RECOVERY_FILE_ARENA_MAX);
    struct recovery_file f = {.path = NULL};
    const bool proposes = given_has(p->given, "out");
    err e = proposes ? propose(p, &a, &f, &p->why) : err_ok();
    if (!failed(e) && p->given->json) {
        tell_json(p, proposes ? recovery_file_json(&f) : NULL);
    } else if (!failed(e)) {
        tell_receipts(p);
        if (proposes) {
            tell_proposal(p, &f);
        } else {
            tell_base(p);
            tell_next(p);
        }
    }
    return e;
}

static int plan_tell(struct plan *p)
{
    err e = recovery_compare_evidence(p->sources, p->count, &p->why);
    for (size_t i = 0; i < p->count; i++) {
        p->doubtful = p->doubtful || p->sources[i].why.text[0] != '\0';
    }
    e = failed(e) ? e : recovery_compare_missing(p->best, p->sources, p->count, p->lacks, &p->why);
    e = failed(e) ? e : receipts_check(p);
    if (!failed(e) && !p->given->json) {
        show_plain_output();
        tell_table(p);
    }
    e = failed(e) ? e : losses_tell(p);
    e = failed(e) ? e : next_tell(p);
    if (failed(e)) {
        return complain_err(e, &p->why);
    }
    warn_future(p);
    recovery_hosts_warn_sources(p->annex);
    return p->doubtful ? EXIT_REFUSED : EXIT_DONE;
}

static int plan_make(struct plan *p, const char *scratch)
{
    const char *than = given_value(p->given, "than");
    for (size_t i = 0; i < p->count; i++) {
        recovery_source_open(&p->sources[i], p->given->arguments[i], scratch, i, p->given->json);
        if (than != NULL && strcmp(than, p->given->arguments[i]) == 0) {
            p->than = &p->sources[i];
        }
    }
    recovery_source_combine(p->sources, p->count, p->given->json);
    int code = choose(p);
    if (code != EXIT_DONE) {
        return code;
    }
    if (p->best == NULL || (p->than != NULL && !p->than->readable)) {
        for (size_t i = 0; i < p->count; i++) {
            if (!p->sources[i].readable) {
                code = complain_err(p->sources[i].failure, &p->sources[i].why);
            }
        }
        return code;
    }
    const err e = base_choose(p, scratch);
    return failed(e) ? complain_err(e, &p->why) : plan_tell(p);
}

static bool than_given(const struct given *g)
{
    const char *than = given_value(g, "than");
    bool found = than == NULL;
    for (size_t i = 0; i < g->argument_count && !found; i++) {
        found = strcmp(than, g->arguments[i]) == 0;
    }
    return found;
}

static int run_plan(const struct given *g)
{
    char scratch[SCRATCH_PATH_SIZE];
    struct errtext why;
    struct plan p = {.given = g, .count = g->argument_count};
    if (!recovery_height_given(g, &p.asked)) {
        return EXIT_USAGE;
    }
    if (!than_given(g)) {
        return complain(EXIT_USAGE, "--than %s: it is none of the sources that are named",
                        given_value(g, "than"));
    }
    tempdir_hold();
    err e = tempdir_make(NULL, scratch, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    e = tempdir_watch(&why);
    int code = failed(e) ? complain_err(e, &why) : EXIT_DONE;
    p.sources = mem_new(p.count, sizeof(*p.sources));
    p.lacks = mem_new(p.count, sizeof(*p.lacks));
    p.receipts = json_array();
    p.lost = g->json ? json_array() : NULL;
    if (code == EXIT_DONE) {
        code = plan_make(&p, scratch);
    }
    recovery_source_close(&p.rewound);
    for (size_t i = 0; i < p.count; i++) {
        recovery_source_close(&p.sources[i]);
    }
    if (failed(dir_remove(scratch, &why))) {
        complain(code, "%s", why.text);
    }
    json_decref(p.annex);
    json_decref(p.receipts);
    json_decref(p.lost);
    free(p.sources);
    free(p.lacks);
    return code;
}

#define LOSS_OPTIONS                                                                               \
    {"height", "N", "continue at this block, and give up the later ones", false},                  \
        {"before", "TIME", "continue at the last block before this RFC 3339 time", false},         \
        {"before-record", "POSITION", "continue at the last block before this record's", false},   \
        {"from-snapshot", NULL, "replay to that block from a signed snapshot, not from genesis",   \
         false},                                                                                   \
        {"policy", "FILE", "trust policy for that snapshot; default: the chain of trust", false},  \
        {"than", "SOURCE", "list the requests that would be lost by using this source instead",    \
         false},                                                                                   \
    {                                                                                              \
        "receipt", "FILE", "check that the record of this receipt survives", true                  \
    }

static const struct option PLAN_OPTIONS[] = {
    LOSS_OPTIONS,
    {NULL, NULL, NULL, false},
};

const struct command RECOVERY_PLAN = {
    "recovery plan",
    "SOURCE...",
    1,
    ARGUMENTS_MAX,
    "Assess the surviving data for disaster recovery\n\n"
    "SOURCE is the data directory of a stopped or crashed node, a backup, a state\n"
    "database or an export. Sources are not modified: files that must be opened are\n"
    "copied to TMPDIR. The most recent source is the one whose last entry has the\n"
    "highest term and index. It has every acknowledged request that any source has.\n"
    "All checksums are verified. If a state is damaged, its log is applied to the\n"
    "state of another source, such as an earlier backup.\n"
    "Exits with 1 if a source is unreadable or suspect, or a receipt's record is\n"
    "lost.\n\n"
    "With --height, --before or --before-record, the ledger is replayed up to an\n"
    "earlier block, and what would be given up is listed. A pruned ledger needs a\n"
    "source with a signed snapshot at or before that block.",
    PLAN_OPTIONS,
    "  concordat recovery plan /mnt/ville/concordat /mnt/social/concordat ./export-2026\n"
    "  concordat recovery plan /mnt/ville /mnt/social --than /mnt/social --receipt bill.receipt\n"
    "  concordat recovery plan /mnt/ville/concordat --before 2026-07-01T14:30:00+02:00\n",
    run_plan};

static int run_propose(const struct given *g)
{
    static const char *const NEEDED[] = {"nodes", "institution", "out"};
    for (size_t i = 0; i < sizeof(NEEDED) / sizeof(*NEEDED); i++) {
        if (!given_has(g, NEEDED[i])) {
            return complain(EXIT_USAGE, "recovery propose needs --%s", NEEDED[i]);
        }
    }
    if (access(given_value(g, "out"), F_OK) == 0) {
        return complain(EXIT_USAGE, "%s is there already: a document is never overwritten",
                        given_value(g, "out"));
    }
    return run_plan(g);
}

static const struct option PROPOSE_OPTIONS[] = {
    {"nodes", "FILE", "the new nodes, in the format of a genesis description", false},
    {"institution", "NAME", "proposing institution, which must also sign", false},
    {"out", "FILE", "output file for the recovery document", false},
    {"key", "FILE", "sign with this governance key", true},
    {"ca", "INSTITUTION=FILE",
     "replace the institution's CAs, if the source predates their\nrotation; needs feature level 3",
     true},
    {"epoch", "N", "use a later epoch, if the next one already has a document", false},
    LOSS_OPTIONS,
    {NULL, NULL, NULL, false},
};

const struct command RECOVERY_PROPOSE = {
    "recovery propose",
    "SOURCE...",
    1,
    ARGUMENTS_MAX,
    "Write a recovery document that names new nodes\n\n"
    "Recovery starts from the most recent source, as reported by `recovery plan`. The\n"
    "document is valid once a majority of institutions has signed it with their\n"
    "governance keys. All previous nodes are then permanently excluded. --nodes takes\n"
    "a file as for `genesis new` and uses only its `nodes`. Each node needs a new\n"
    "certificate, head key and directory (`node keygen`).\n\n"
    "The recovery ends all proposals that are open for votes, because objections may\n"
    "be lost. With --height it gives up the later blocks, repeats their erasures, and\n"
    "pauses the contracts that they stopped.",
    PROPOSE_OPTIONS,
    "  concordat recovery propose /mnt/ville/concordat --nodes nodes.json --institution ville \\\n"
    "      --out recovery.request\n",
    run_propose};
