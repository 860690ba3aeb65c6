/* concordat care export caseload: a funder's cases, as a file that `care import caseload` enters
 * into another scheme, which pays from a day on.
 *
 * Every budget keeps its period and amount, and states its earlier days as paid. So the other
 * scheme refuses those days, whatever list the funder imports there later. A budget that was left
 * out or shortened would return with such a list, and pay them again. */
#include "apps/care/commands.h"

#include <stdio.h>
#include <unistd.h>

#include "apps/care/caseload/fact.h"
#include "apps/care/caseload/numbering.h"
#include "apps/care/caseload/recorded.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "cli/common/sender.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "clients/core/rows.h"
#include "crypto/keyfile.h"
#include "input/csv_cell.h"
#include "input/json_access.h"

enum { EXPORT_BYTES_MAX = 1 << 30 };

static const struct option OPTIONS[] = {
    {"from", "DATE", "the first day that the other scheme pays for; required", false},
    {"as", "PARTY", "the funder; default: the profile's party", false},
    {"end-budgets", NULL,
     "end the budgets that run on that day, so that only the other scheme\npays; required if there "
     "are any",
     false},
    {"dry-run", NULL, "show the totals without writing the file or ending a budget", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* The columns that it writes. */
static const char *const HEADINGS[CASE_COLUMNS] = {
    [CASE_CLIENT] = "Client number",
    [CASE_REPRESENTATIVE] = "Representative number",
    [CASE_RELATION] = "Relation",
    [CASE_MANDATE_FIRST] = "Representative first day",
    [CASE_MANDATE_LAST] = "Representative last day",
    [CASE_CAREGIVER] = "Caregiver number",
    [CASE_BUDGET] = "Budget number",
    [CASE_LAW] = "Law",
    [CASE_BUDGET_FIRST] = "Budget first day",
    [CASE_BUDGET_LAST] = "Budget last day",
    [CASE_AMOUNT] = "Budget amount (EUR)",
    [CASE_SPENT] = "Already spent (EUR)",
    [CASE_PAID_THROUGH] = "Paid through",
    [CASE_ANY_PERIOD] = "Any period",
    [CASE_SHORT] = "If short",
    [CASE_LATE] = "If late",
    [CASE_EXCESS] = "Excess hours",
    [CASE_REVIEW_ABOVE] = "Review above (EUR)",
    [CASE_AGREEMENT] = "Agreement number",
    [CASE_KIND] = "Formal/informal",
    [CASE_ONE_PERSON] = "One person",
    [CASE_RATE] = "Hourly rate (EUR)",
    [CASE_CARE] = "Kinds of care",
    [CASE_MINUTES] = "Minutes per month",
    [CASE_AGREEMENT_FIRST] = "Agreement first day",
    [CASE_AGREEMENT_LAST] = "Agreement last day",
    [CASE_TOP_UP] = "Top-up",
    [CASE_DIED] = "Date of death",
};

struct exporting {
    struct session session;
    struct scheme scheme;
    struct recorded recorded;
    struct numbering numbering;
    struct arena arena;
    struct buf csv;
    json_t *endings; /* the arguments of the `amend` events that end the budgets in this scheme */
    const char *path;
    int32_t from;
    int32_t unpaid_from; /* no day from it on is paid or held */
    json_t *clients;     /* the set of the written budgets' holders */
    json_t *served;      /* those of the running ones: whether she has a written agreement */
    json_t *left_out;    /* texts */
    size_t budgets, agreements, representatives;
    size_t running; /* budgets with days from `from` on */
    int64_t left_cents;
    bool has_granted; /* the ledger names this party as the funder of a written budget */
};

/* ---- cells ---- */

static void put_row(struct exporting *x, const char *const cells[CASE_COLUMNS])
{
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        if (HEADINGS[c] != NULL) {
            buf_put_text(&x->csv, c == CASE_CLIENT ? "" : ",");
            csv_put_text(&x->arena, cells[c] == NULL ? "" : cells[c], &x->csv);
        }
    }
    buf_put_text(&x->csv, "\r\n");
}

/* Parties keep their names, so that the payer's people list still fits. */
static const char *in_full(struct exporting *x, const json_t *row, const char *field)
{
    return arena_printf(&x->arena, "id:%s", json_get_text(row, field));
}

static const char *without_unit(struct exporting *x, const char *amount)
{
    return arena_text(&x->arena, bytes_of(amount, strcspn(amount, " ")));
}

static const char *yes_or_no(const json_t *row, const char *field)
{
    return json_get_bool(row, field) ? "yes" : "no";
}

static const char *euros(struct exporting *x, int64_t cents)
{
    return without_unit(x, case_cents_text(&x->arena, cents, "EUR"));
}

static const char *kinds_of_care(struct exporting *x, const json_t *kinds)
{
    const char *text = "";
    for (size_t i = 0; i < json_array_size(kinds); i++) {
        text = arena_printf(&x->arena, "%s%s%s", text, i == 0 ? "" : ", ",
                            json_string_value(json_array_get(kinds, i)));
    }
    return text;
}

static void leave_out(struct exporting *x, const char *what, const char *name, const char *why)
{
    json_array_append_new(x->left_out, json_sprintf("%s %s: %s", what, name, why));
}

/* ---- rows ---- */

static bool is_own_budget(const struct exporting *x, const json_t *budget)
{
    const json_t *awarded = json_object_get(budget, "awarded");
    return json_object_get(budget, "granted") != NULL &&
           (awarded == NULL || numbering_has(&x->numbering, json_get_text(awarded, "funder")));
}

/* A period cannot be empty, so a budget that has no earlier day loses its amount instead. */
static void put_ending(struct exporting *x, const json_t *b)
{
    const bool has_earlier_days = recorded_day(b, "from") < x->from;
    const int64_t cents = has_earlier_days ? -json_get_int(b, "granted") : 0;
    const int32_t before = has_earlier_days ? x->from : recorded_day(b, "before");
    json_array_append_new(x->endings, json_pack("{s:s,s:s,s:s}", "id", json_get_text(b, "id"),
                                                "amount", case_cents_text(&x->arena, cents, "EUR"),
                                                "before", case_day_text(&x->arena, before)));
}

static void put_budget(struct exporting *x, const json_t *b)
{
    const char *holder = json_get_text(b, "holder");
    const int64_t granted = -json_get_int(b, "granted");
    const int64_t left = json_get_int(b, "avail");
    if (!is_own_budget(x, b) || granted == 0) {
        return;
    }
    const int32_t before = recorded_day(b, "before");
    const bool is_running = before > x->from;
    const int32_t paid_through = (is_running ? x->from : before) - 1;
    const char *const cells[CASE_COLUMNS] = {
        [CASE_CLIENT] = in_full(x, b, "holder"),
        [CASE_DIED] = json_get_text(json_object_get(x->recorded.deaths, holder), "day"),
        [CASE_BUDGET] = in_full(x, b, "id"),
        [CASE_LAW] = json_get_text(b, "law"),
        [CASE_BUDGET_FIRST] = json_get_text(b, "from"),
        [CASE_BUDGET_LAST] = case_day_text(&x->arena, before - 1),
        [CASE_AMOUNT] = euros(x, granted),
        [CASE_SPENT] = euros(x, granted - left), /* with what is held for review */
        [CASE_PAID_THROUGH] =
            paid_through < recorded_day(b, "from") ? NULL : case_day_text(&x->arena, paid_through),
        [CASE_ANY_PERIOD] = yes_or_no(b, "any_period"),
        [CASE_SHORT] = json_get_text(b, "short"),
        [CASE_LATE] = json_get_text(b, "late"),
        [CASE_EXCESS] = json_get_text(b, "hours"),
        [CASE_REVIEW_ABOVE] = without_unit(x, json_get_text(b, "review_above")),
    };
    put_row(x, cells);
    json_object_set_new(x->clients, holder, json_true());
    x->has_granted |= json_object_get(b, "awarded") != NULL;
    x->budgets++;
    x->left_cents += left;
    if (is_running) {
        put_ending(x, b); /* also if nothing is left, since a correction can refill it */
        json_object_set_new(x->served, holder, json_false());
        x->running++;
    }
}

/* `newest` has the holder, and `last` is the wording's last day. */
static void put_wording(struct exporting *x, const json_t *newest, const json_t *w, int32_t last)
{
    const json_t *minutes = json_object_get(w, "minutes");
    const bool is_formal = strcmp(json_get_text(w, "kind"), "formal") == 0;
    const char *const cells[CASE_COLUMNS] = {
        [CASE_CLIENT] = in_full(x, newest, "holder"),
        [CASE_AGREEMENT] = in_full(x, newest, "id"),
        [CASE_CAREGIVER] = in_full(x, w, "caregiver"),
        [CASE_KIND] = json_get_text(w, "kind"),
        [CASE_ONE_PERSON] = is_formal ? yes_or_no(w, "person") : NULL,
        [CASE_RATE] = without_unit(x, json_get_text(w, "rate")),
        [CASE_CARE] = kinds_of_care(x, json_object_get(w, "functions")),
        [CASE_MINUTES] =
            json_integer_value(minutes) == 0
                ? NULL
                : arena_printf(&x->arena, "%lld", (long long)json_integer_value(minutes)),
        [CASE_AGREEMENT_FIRST] = json_get_text(w, "since"),
        [CASE_AGREEMENT_LAST] = last == CIVIL_DAY_MAX ? NULL : case_day_text(&x->arena, last),
        [CASE_TOP_UP] = yes_or_no(w, "top_up"),
    };
    put_row(x, cells);
}

static void put_agreement(struct exporting *x, const json_t *wordings)
{
    const size_t count = json_array_size(wordings);
    const json_t *newest = json_array_get(wordings, count - 1);
    bool is_written = false;
    if (json_object_get(x->served, json_get_text(newest, "holder")) == NULL) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        const json_t *w = json_array_get(wordings, i);
        const int32_t until = recorded_day(w, "until");
        const int32_t replaced = recorded_day(json_array_get(wordings, i + 1), "since");
        const int32_t last = i + 1 < count && replaced <= until ? replaced - 1 : until;
        if (last >= x->from && last >= recorded_day(w, "since")) {
            put_wording(x, newest, w, last);
            is_written = true;
        }
    }
    if (is_written) {
        json_object_set_new(x->served, json_get_text(newest, "holder"), json_true());
        x->agreements++;
    }
}

static void put_mandate(struct exporting *x, const json_t *m)
{
    const char *type = json_get_text(m, "type");
    if (strcmp(json_get_text(m, "state"), "active") != 0 || recorded_day(m, "until") < x->from) {
        return;
    }
    /* An import attests without limit, and would widen these. */
    if (strcmp(type, "own") == 0 || strcmp(type, "passed_on") == 0 ||
        strcmp(json_get_text(m, "scope"), "approve") != 0 || json_object_get(m, "limit") != NULL ||
        json_get_bool(m, "suspended")) {
        leave_out(x, "mandate", json_get_text(m, "id"),
                  "it is private, limited or suspended, so its issuer must give it again");
        return;
    }
    const char *const cells[CASE_COLUMNS] = {
        [CASE_CLIENT] = in_full(x, m, "holder"),
        [CASE_REPRESENTATIVE] = in_full(x, m, "agent"),
        [CASE_RELATION] = type,
        [CASE_MANDATE_FIRST] = json_get_text(m, "from"),
        [CASE_MANDATE_LAST] = json_get_text(m, "until"),
    };
    put_row(x, cells);
    x->representatives++;
}

static void put_cases(struct exporting *x)
{
    const char *name;
    const json_t *one;
    buf_put_text(&x->csv, "\xef\xbb\xbf");
    put_row(x, HEADINGS);
    json_object_foreach(x->recorded.budgets, name, one)
    {
        put_budget(x, one);
    }
    json_object_foreach(x->recorded.agreements, name, one)
    {
        put_agreement(x, json_object_get(one, "wordings"));
    }
    json_object_foreach(x->served, name, one)
    {
        const json_t *mandates = json_object_get(x->recorded.mandates, name);
        for (size_t i = 0; i < json_array_size(mandates); i++) {
            put_mandate(x, json_array_get(mandates, i));
        }
        if (json_is_false(one)) {
            leave_out(x, "agreements of", name, "she has none that runs and this profile reads");
        }
    }
}

/* ---- days that are paid ---- */

static void note_paid(struct exporting *x, const char *budget, int32_t before)
{
    if (before > x->unpaid_from && is_own_budget(x, json_object_get(x->recorded.budgets, budget))) {
        x->unpaid_from = before;
    }
}

static void take_claim(void *ctx, struct table_row *row)
{
    if (field_money(row, "taken") + field_money(row, "own") > 0 &&
        strcmp(field_text(row, "status"), "withdrawn") != 0) {
        note_paid(ctx, field_text(row, "budget"), field_day(row, "before"));
    }
}

static err check_unpaid(struct exporting *x)
{
    const char *id;
    const json_t *budget;
    struct rows rows;
    const struct table_scan claims = {.program = x->scheme.parts[SCHEME_CARE].programs[0],
                                      .table = "claim",
                                      .view = ROWS_OPTIONAL,
                                      .on_row = take_claim,
                                      .ctx = x};
    x->unpaid_from = x->from;
    TRY(rows_for_each(&x->session, &claims, false, &rows));
    json_object_foreach(x->recorded.budgets, id, budget)
    {
        const json_t *opening = json_object_get(budget, "opening");
        if (opening != NULL) {
            note_paid(x, id, recorded_day(opening, "paid_through") + 1);
        }
    }
    return x->unpaid_from == x->from
               ? err_ok()
               : err_fail(&x->session.why, ERR_INVALID,
                          "--from: later days are paid or claimed here, and would be paid twice; "
                          "give %s or later",
                          case_day_text(&x->arena, x->unpaid_from));
}

/* ---- the command ---- */

static err check_endings(void *ctx, const struct submit_reply *reply)
{
    struct exporting *x = ctx;
    for (size_t i = 0; i < reply->outcome_count; i++) {
        if (reply->outcomes[i].end != END_ACCEPTED) {
            return err_fail(&x->session.why, ERR_DENIED,
                            "a budget could not be ended (%.*s), so %s is not written; correct "
                            "that, and repeat the command",
                            BYTES_ARG(outcome_reason(&reply->outcomes[i])), x->path);
        }
    }
    return err_ok();
}

/* An interrupted export has ended some budgets, so only its draft has their periods. */
static err write_draft(struct exporting *x, const char *draft)
{
    struct errtext *why = &x->session.why;
    SCOPED(buf) earlier = buf_empty(EXPORT_BYTES_MAX);
    if (access(draft, F_OK) != 0) {
        return keyfile_write_secret(draft, buf_bytes(&x->csv), why);
    }
    TRY(keyfile_read_public(draft, &earlier, why));
    JSON_EACH (ending, x->endings) {
        const char *cell = arena_printf(&x->arena, "id:%s", json_get_text(ending, "id"));
        if (memmem(buf_bytes(&earlier).data, buf_bytes(&earlier).size, cell, strlen(cell)) ==
            NULL) {
            return err_fail(why, ERR_INVALID,
                            "%s is of an interrupted export, and lacks the budget %s; add its row, "
                            "and repeat the command",
                            draft, json_get_text(ending, "id"));
        }
    }
    return err_ok();
}

/* The other ledger cannot see this one, so the file gets its name only once no budget runs here. */
static err hand_over(struct exporting *x, const char *funder)
{
    const char *draft =
        arena_printf(&x->arena, "%s.%s.part", x->path, case_day_text(&x->arena, x->from));
    SCOPED(sender)
    sender = {.law = &x->scheme.parts[SCHEME_CARE],
              .signer = funder,
              .events_max = SENDER_EVENTS_MAX,
              .on_reply = check_endings,
              .ctx = x};
    if (x->running > 0 && !given_has(x->session.given, "end-budgets")) {
        return err_fail(
            &x->session.why, ERR_DENIED,
            "budgets still run here (%zu), so both schemes would pay for the same days; "
            "nothing was written. Add --end-budgets, or --dry-run to see the totals",
            x->running);
    }
    TRY(x->running > 0 ? sender_load_key(&sender) : err_ok());
    TRY(write_draft(x, draft));
    JSON_EACH (ending, x->endings) {
        TRY(sender_add(&sender, "amend", json_incref(ending)));
    }
    TRY(sender_flush(&sender));
    return rename(draft, x->path) == 0
               ? err_ok()
               : err_fail(&x->session.why, ERR_IO, "cannot rename %s to %s", draft, x->path);
}

static void report(const struct exporting *x, const char *funder, const char *left)
{
    const char *from = given_value(x->session.given, "from");
    if (x->session.given->json) {
        show_json_line(json_pack(
            "{so sI sI sI sI sI ss sO}", "file", show_text(bytes_text(x->path)), "clients",
            (json_int_t)json_object_size(x->clients), "budgets", (json_int_t)x->budgets, "running",
            (json_int_t)x->running, "agreements", (json_int_t)x->agreements, "representatives",
            (json_int_t)x->representatives, "left", left, "left_out", x->left_out));
        return;
    }
    const bool is_dry = given_has(x->session.given, "dry-run");
    printf("%s %s: %zu clients, %zu budgets with %s left, %zu agreements, %zu representatives\n",
           is_dry ? "Would write" : "Wrote", x->path, json_object_size(x->clients), x->budgets,
           left, x->agreements, x->representatives);
    for (size_t i = 0; i < json_array_size(x->left_out); i++) {
        printf("Left out: %s\n", json_string_value(json_array_get(x->left_out, i)));
    }
    if (x->running == 0) {
        printf("No budget of %s runs on or after %s, so none has to be ended.\n"
               "This covers the budgets that this profile may read.\n",
               funder, from);
        return;
    }
    printf("%s the budgets that ran on %s or later: %zu\n", is_dry ? "Would end" : "Ended", from,
           x->running);
    printf("Raise 'Already spent' by what earlier days will still cost here, and add the "
           "representatives\nthat another issuer has attested. Import the file on %s or later.\n",
           from);
}

static err export_cases(struct exporting *x, const struct given *g)
{
    struct session *s = &x->session;
    const char *funder =
        given_has(g, "as") ? given_value(g, "as") : profile_only_party(&s->profile);
    if (funder == NULL) {
        return err_fail(&s->why, ERR_INVALID, "whose caseload is it? Give --as FUNDER");
    }
    x->path = g->arguments[0];
    if (access(x->path, F_OK) == 0) {
        return err_fail(&s->why, ERR_INVALID, "%s exists; name a new file", x->path);
    }
    TRY(scheme_load(s, g->contract, &x->scheme));
    TRY(numbering_read(&x->scheme.parts[SCHEME_CARE], funder, &x->arena, &x->numbering));
    TRY(recorded_read(&x->scheme, &x->recorded));
    TRY(recorded_read_left(&x->scheme, &x->recorded));
    TRY(check_unpaid(x));
    put_cases(x);
    if (x->budgets == 0) {
        return err_fail(&s->why, ERR_NOT_FOUND,
                        "%s has no budget here, or this profile may not read its budgets; check "
                        "--as and --profile",
                        funder);
    }
    const char *reader = profile_only_party(&s->profile);
    if (x->running > 0 && (!x->has_granted || (reader != NULL && strcmp(reader, funder) != 0))) {
        leave_out(x, "representatives that are hidden from", reader != NULL ? reader : funder,
                  "an officer does not read them; export with the funder's own profile");
    }
    if (x->csv.overflow) {
        return err_fail(&s->why, ERR_LIMIT, "%s would exceed 1 GiB", x->path);
    }
    TRY(given_has(g, "dry-run") ? err_ok() : hand_over(x, funder));
    report(x, funder, case_cents_text(&x->arena, x->left_cents, "EUR"));
    return err_ok();
}

static int run(const struct given *g)
{
    struct exporting x = {0};
    if (civil_day_parse(session_text(given_value(g, "from")), &x.from) != NUM_OK) {
        return complain(EXIT_USAGE, "care export caseload needs --from, a date such as 2028-01-01");
    }
    const int code = session_open(g, &x.session);
    if (code != EXIT_DONE) {
        return code;
    }
    arena_init(&x.arena, EXPORT_BYTES_MAX);
    buf_init(&x.csv, EXPORT_BYTES_MAX);
    x.endings = json_array();
    x.clients = json_object();
    x.served = json_object();
    x.left_out = json_array();
    const err e = export_cases(&x, g);
    json_decref(x.clients);
    json_decref(x.served);
    json_decref(x.left_out);
    buf_done(&x.csv);
    json_decref(x.endings);
    arena_done(&x.arena);
    recorded_done(&x.recorded);
    scheme_done(&x.scheme);
    return session_finish(&x.session, e, EXIT_DONE);
}

const struct command CARE_EXPORT_CASELOAD = {
    "care export caseload",
    "CONTRACT FILE",
    1,
    1,
    "Write a funder's cases for another scheme\n\n"
    "FILE is CSV for `care import caseload`, with all budgets, and the agreements and\n"
    "representatives that run on the day of --from or later. Each budget states what it has\n"
    "spent, and its days before --from as paid, so the other scheme refuses them. Import FILE on\n"
    "that day or later. Parties keep their names; the file has no names of people, addresses\n"
    "or accounts.\n\n"
    "Budgets that still run would be paid by both schemes, so FILE is then written only with\n"
    "--end-budgets. That ends them here on the day before, and keeps their amounts.",
    OPTIONS,
    "  concordat care export caseload city.care caseload.csv --from 2028-01-01 --end-budgets\n",
    run};
