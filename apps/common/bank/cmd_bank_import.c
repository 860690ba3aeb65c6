/* concordat bank import: statements of the bank are booked through the contract's events. */
#include "apps/common/commands.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/bank/bank_mapping.h"
#include "apps/common/bank/bank_options.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"
#include "formats/bank/csv.h"

static const struct option OPTIONS[] = {
    BANK_PEOPLE_OPTIONS,
    {"fees", "WHO", "party that pays the bank's fees", false},
    {"assign", "REF=WHO", "assign or reassign a payment to a party, bill, order or batch", true},
    {"split", "REF=WHO:AMOUNT", "one share of a payment; the shares must add up to it", true},
    {"distinct", "REF", "book a possible duplicate as a separate payment", true},
    {"skip", "REF", "skip a duplicate or unrelated payment; 'fees' skips all fees", true},
    {"column", "FIELD=HEADING",
     "a table's column, by heading or number; fields include\ndate, amount, credit, debit, name, "
     "iban and text",
     true},
    {"dates", "dmy|mdy", "order of day and month in a table's dates with slashes", false},
    {"mapping", "FILE", "read the columns and the date order from this file", false},
    {"save-mapping", "FILE", "confirm the columns and save them for --mapping", false},
    {"dry-run", NULL, "show what would be booked without recording it", false},
    UNSIGNED_OPTION,
    BANK_SIGNER_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct importing {
    struct bank_tables books;
    struct camt camt;
    struct columns columns;
    const struct camt_statement *last; /* the latest, preferably with balances */
    struct match match;
    struct bank_tables_event *events; /* one for each step */
    bool dry;
    json_t *booked, *left, *strays; /* the report */
    int64_t ledger_cents;           /* booked on the days of the statements */
    int64_t ledger_balance;         /* booked up to their last day */
};

/* ---- what people have decided ---- */

static struct match_word *word_for(struct match *m, const char *ref)
{
    size_t at = 0;
    while (at < m->word_count && strcmp(m->words[at].ref, ref) != 0) {
        at++;
    }
    m->word_count += at == m->word_count;
    m->words[at].ref = ref;
    return &m->words[at];
}

static err take_share(struct importing *u, const char *text)
{
    struct bank_tables *b = &u->books;
    const char *equals = strrchr(text, '=');
    const char *colon = equals == NULL ? NULL : strrchr(equals, ':');
    int64_t cents = 0;
    if (colon == NULL || !csv_cents(bytes_text(colon + 1), &cents) || cents <= 0) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "--split %s: expected REF=WHO:AMOUNT, with a positive amount such as 12.50",
                        text);
    }
    const char *ref = arena_text(&b->arena, bytes_of(text, (size_t)(equals - text)));
    const char *who = arena_text(&b->arena, bytes_of(equals + 1, (size_t)(colon - equals - 1)));
    struct match_word *w = word_for(&u->match, ref);
    if (w->shares == NULL) {
        w->shares = arena_new(&b->arena, MATCH_SHARES_MAX, sizeof *w->shares);
    }
    for (size_t i = 0; i < w->share_count; i++) {
        if (strcmp(w->shares[i].who, who) == 0) {
            return err_fail(&b->session.why, ERR_INVALID, "'%s' is given twice", who);
        }
    }
    if (w->share_count == MATCH_SHARES_MAX) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "--split %s: a payment can have up to %d shares", ref, MATCH_SHARES_MAX);
    }
    w->shares[w->share_count++] = (struct match_share){who, cents};
    return err_ok();
}

static err take_words(struct importing *u)
{
    struct bank_tables *b = &u->books;
    const struct given *g = b->session.given;
    struct match *m = &u->match;
    const char *text;
    m->words = arena_new(&b->arena, g->value_count + 1, sizeof *m->words);
    for (size_t i = 0; (text = given_each(g, "split", i)) != NULL; i++) {
        TRY(take_share(u, text));
    }
    for (size_t i = 0; (text = given_each(g, "assign", i)) != NULL; i++) {
        const char *equals = strrchr(text, '=');
        if (equals == NULL || equals == text || equals[1] == '\0') {
            return err_fail(&b->session.why, ERR_INVALID, "--assign %s: REF=WHO is expected", text);
        }
        m->words[m->word_count++] = (struct match_word){
            .ref = arena_text(&b->arena, bytes_of(text, (size_t)(equals - text))),
            .to = equals + 1};
    }
    for (size_t i = 0; (text = given_each(g, "distinct", i)) != NULL; i++) {
        word_for(m, text)->distinct = true;
    }
    for (size_t i = 0; (text = given_each(g, "skip", i)) != NULL; i++) {
        if (strcmp(text, "fees") == 0) {
            m->skips_fees = true;
        } else {
            m->words[m->word_count++] = (struct match_word){.ref = text};
        }
    }
    return err_ok();
}

/* A contract may take money for any name, so a mistyped one is stopped here. */
static err check_known(struct bank_tables *b, const char *who, bool or_order)
{
    bool known = who == NULL || (or_order && bank_tables_batch(b, who) != NULL);
    for (size_t i = 0; i < b->order_count && or_order && !known; i++) {
        known = strcmp(b->orders[i].id, who) == 0;
    }
    for (size_t i = 0; i < b->known_count && !known; i++) {
        known = strcmp(b->known[i], who) == 0;
    }
    return known
               ? err_ok()
               : err_fail(&b->session.why, ERR_INVALID,
                          "neither the list nor the contract knows '%s'; nothing was booked", who);
}

/* Two formats may have different references for one payment. */
static bool words_conflict(const struct match_word *a, const struct match_word *b)
{
    if (a->alias == NULL || b->alias == NULL || strcmp(a->alias, b->alias) != 0) {
        return false;
    }
    return a->to == NULL || b->to == NULL ? a->to != b->to : strcmp(a->to, b->to) != 0;
}

static err check_words(struct importing *u)
{
    const struct match *m = &u->match;
    for (size_t at = 0; at < m->word_count; at++) {
        const struct match_word *w = &m->words[at];
        TRY(check_known(&u->books, w->to, true));
        for (size_t i = 0; i < w->share_count; i++) {
            TRY(check_known(&u->books, w->shares[i].who, false));
        }
        if (!w->used) {
            return err_fail(&u->books.session.why, ERR_INVALID,
                            "no payment of these statements has the reference '%s'; nothing was "
                            "booked",
                            w->ref);
        }
        for (const struct match_word *other = m->words; other < w; other++) {
            if (strcmp(other->ref, w->ref) == 0) {
                return err_fail(&u->books.session.why, ERR_INVALID, "'%s' is given twice", w->ref);
            }
            if (words_conflict(other, w)) {
                return err_fail(&u->books.session.why, ERR_INVALID,
                                "'%s' and '%s' are the same payment; decide on only one of them",
                                other->ref, w->ref);
            }
        }
    }
    return check_known(&u->books, m->fees, false);
}

/* ---- booking ---- */

static struct bank_tables_event event_of(struct bank_tables *b, const struct match_step *s)
{
    const struct match_booking *k = &s->booking;
    struct bank_tables_event e = {.with_next = s->with_next};
    if (s->of != NULL) {
        e.action = "bank_returned";
        e.args = json_pack("{s:s,s:s,s:s}", "ref", k->ref, "of", s->of, "booked",
                           bank_tables_day(b, k->day));
        return e;
    }
    e.action = k->cents > 0 ? "bank_received" : "bank_paid";
    e.args = json_pack("{s:s,s:s,s:s,s:s,s:s*}", "ref", k->ref, "who", k->who, "amount",
                       bank_tables_amount(b, llabs(k->cents)), "booked", bank_tables_day(b, k->day),
                       "batch", s->part);
    return e;
}

static err book(struct importing *u)
{
    struct bank_tables *b = &u->books;
    struct match *m = &u->match;
    TRY(bank_tables_read_orders(b));
    TRY(bank_tables_read_bookings(b));
    TRY(bank_tables_read_known(b));
    TRY(take_words(u));
    m->camt = &u->camt;
    m->orders = b->orders;
    m->order_count = b->order_count;
    m->bookings = b->bookings;
    m->booking_count = b->booking_count;
    m->holders = b->holders.list;
    m->holder_count = b->holders.source.people.count;
    m->known = b->known;
    m->known_count = b->known_count;
    m->holders_pay = b->schema.who_is_party;
    m->fees = given_value(b->session.given, "fees");
    match_run(m);
    TRY(check_words(u));
    TRY(bank_mapping_confirm(
        b, &u->columns, m->step_count > 0 && (!u->dry || given_has(b->session.given, "unsigned"))));
    u->events = arena_new(&b->arena, m->step_count + 1, sizeof *u->events);
    if (!given_has(b->session.given, "unsigned") && (u->dry || m->step_count == 0)) {
        return err_ok();
    }
    for (size_t i = 0; i < m->step_count; i++) {
        u->events[i] = event_of(b, &m->steps[i]);
    }
    TRY(bank_tables_send(b, u->events, m->step_count));
    return bank_tables_read_bookings(b); /* the sums are the ledger's, not those that we meant */
}

/* ---- the sums ---- */

static json_t *booking_json(struct bank_tables *b, const struct match_booking *k)
{
    return json_pack("{s:s,s:s,s:s,s:s*}", "ref", k->ref, "day", bank_tables_day(b, k->day),
                     "amount", bank_tables_amount(b, k->cents), "who", k->who);
}

static json_t *tell_left(struct importing *u, const struct match_booking *k,
                         const struct camt_payment *p, const char *why)
{
    json_t *j = booking_json(&u->books, k);
    json_object_set_new(j, "name", show_text(bytes_text(p->name)));
    json_object_set_new(j, "iban", show_text(bytes_text(p->iban)));
    json_object_set_new(j, "text", show_text(bytes_text(p->text)));
    json_object_set_new(j, "why", show_text(bytes_text(why)));
    json_array_append_new(u->left, j);
    return j;
}

static void tell_step(struct importing *u, const struct match_step *s)
{
    const char *what = s->with_next && s->of != NULL ? "undone"
                       : s->of != NULL               ? "returned"
                       : s->batch != NULL            ? s->booking.cents > 0 ? "collected" : "paid"
                       : s->booking.cents > 0        ? "received"
                                                     : "charged";
    json_t *j = booking_json(&u->books, &s->booking);
    json_object_set_new(j, "what", json_string(what));
    if (s->batch != NULL) {
        json_object_set_new(j, "batch", json_string(s->batch));
    }
    if (s->of != NULL && s->payment->reason[0] != '\0') {
        json_object_set_new(j, "reason", show_text(bytes_text(s->payment->reason)));
    }
    json_array_append_new(u->booked, j);
}

static bool is_covered(const struct camt *c, int32_t day)
{
    for (size_t at = 0; at < c->statement_count; at++) {
        if (camt_covers(c, &c->statements[at], day)) {
            return true;
        }
    }
    return false;
}

static void count_booking(struct importing *u, const struct match_booking *k)
{
    const struct camt *c = &u->camt;
    bool explained = match_explains(&u->match, k->ref);
    if (explained || k->day <= u->last->closing_day) {
        u->ledger_balance += k->cents;
    }
    if (explained || is_covered(c, k->day)) {
        u->ledger_cents += k->cents;
    }
    if (!explained && !k->undone && is_covered(c, k->day)) {
        json_array_append_new(u->strays, booking_json(&u->books, k));
    }
}

/* `balanced`: the ledger has the bank's closing balance, so no payment is missing. */
static json_t *report_assumed(const struct match *m, bool balanced)
{
    struct findings findings = {0};
    json_t *refs = json_array();
    for (size_t i = 0; i < m->assumed_count && !balanced; i++) {
        json_array_append_new(refs, json_string(m->assumed[i]));
        find_notice(&findings, NULL, bytes_text(m->assumed[i]),
                    "counted once; if the file is filtered or covers part of a day, these may be "
                    "further payments: import the whole day at once");
    }
    (void)findings_report(&findings);
    return refs;
}

static json_t *make_report(struct importing *u)
{
    struct bank_tables *b = &u->books;
    const struct match *m = &u->match;
    const struct camt_statement *last = u->last;
    bool partial = true; /* notifications have no totals to compare */
    size_t pending = 0;
    for (size_t i = 0; i < u->camt.statement_count; i++) {
        pending += u->camt.statements[i].pending;
        partial &= u->camt.statements[i].partial;
    }
    for (size_t i = 0; i < m->left_count; i++) {
        json_t *j = tell_left(u, &m->left[i].booking, m->left[i].payment, m->left[i].why);
        if (m->left[i].duplicate_of != NULL) {
            json_object_set_new(j, "duplicate_of", json_string(m->left[i].duplicate_of));
        }
        if (m->left[i].cause != NULL) {
            json_object_set_new(j, "cause", json_string(m->left[i].cause));
        }
        if (m->left[i].debit_of != NULL) {
            json_object_set_new(j, "debit_of", json_string(m->left[i].debit_of));
        }
        if (m->left[i].return_of != NULL) {
            json_object_set_new(j, "return_of", json_string(m->left[i].return_of));
        }
    }
    for (size_t i = 0; i < m->step_count; i++) {
        if (u->events[i].refusal != NULL) {
            tell_left(u, &m->steps[i].booking, m->steps[i].payment, u->events[i].refusal);
        } else {
            tell_step(u, &m->steps[i]);
        }
        if (u->dry) {
            count_booking(u, &m->steps[i].booking);
        }
    }
    for (size_t i = 0; i < b->booking_count; i++) {
        count_booking(u, &b->bookings[i]);
    }
    /* If all that was ever booked is the balance, other statements of these days had the rest. */
    int64_t bank = m->in_cents + m->out_cents;
    bool whole = last->has_balances && u->ledger_balance + m->skipped_cents == last->closing;
    bool equal = json_array_size(u->left) == 0 &&
                 (u->ledger_cents + m->skipped_cents == bank || whole || partial);
    if (equal) {
        json_array_clear(u->strays);
    }
    return json_pack(
        "{s:b,s:I,s:I,s:I,s:O,s:O,s:O,s:{s:s,s:s,s:s,s:s?,s:s?},s:{s:s,s:s},s:s,s:b,s:o*,s:o}",
        "dry_run", u->dry, "statements", (json_int_t)u->camt.statement_count, "there",
        (json_int_t)m->there, "pending", (json_int_t)pending, "booked", u->booked, "left", u->left,
        "ledger_only", u->strays, "bank", "in", bank_tables_amount(b, m->in_cents), "out",
        bank_tables_amount(b, -m->out_cents), "net", bank_tables_amount(b, bank), "balance",
        last->has_balances ? bank_tables_amount(b, last->closing) : NULL, "day",
        last->has_balances || last->count > 0 ? bank_tables_day(b, last->closing_day) : NULL,
        "ledger", "net", bank_tables_amount(b, u->ledger_cents), "balance",
        bank_tables_amount(b, u->ledger_balance), "skipped",
        bank_tables_amount(b, m->skipped_cents), "equal", equal, "mapping",
        bank_mapping_json(b, &u->columns), "assumed_duplicates", report_assumed(m, whole));
}

/* ---- for people ---- */

static const char *field(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));
    return text == NULL ? "" : text;
}

static void print_lines(const struct importing *u)
{
    size_t i;
    json_t *one;
    json_array_foreach(u->booked, i, one)
    {
        printf("%s %16s  %-9s %-20s %s%s%s\n", field(one, "day"), field(one, "amount"),
               field(one, "what"), field(one, "who"), field(one, "ref"),
               field(one, "reason")[0] == '\0' ? "" : ", reason ", field(one, "reason"));
    }
    json_array_foreach(u->left, i, one)
    {
        printf("%s %16s  NOT BOOKED  %s", field(one, "day"), field(one, "amount"),
               field(one, "ref"));
        const char *const SAID[] = {field(one, "name"), field(one, "iban"), field(one, "text")};
        for (size_t k = 0; k < sizeof SAID / sizeof *SAID; k++) {
            printf("%s%s", SAID[k][0] == '\0' ? "" : ", ", SAID[k]);
        }
        printf("\n    %s\n", field(one, "why"));
    }
    json_array_foreach(u->strays, i, one)
    {
        printf("%s %16s  ONLY IN THE LEDGER  %s, %s\n"
               "    if the bank never had it, the event bank_returned undoes it\n",
               field(one, "day"), field(one, "amount"), field(one, "ref"), field(one, "who"));
    }
}

static void print_report(const struct importing *u, const json_t *r)
{
    const json_t *bank = json_object_get(r, "bank");
    const json_t *ledger = json_object_get(r, "ledger");
    json_int_t pending = json_integer_value(json_object_get(r, "pending"));
    print_lines(u);
    printf("%zu %s, %zu there already, %zu not booked", json_array_size(u->booked),
           u->dry ? "would be booked" : "booked", u->match.there, json_array_size(u->left));
    if (pending > 0) {
        printf(", %lld pending at the bank", (long long)pending);
    }
    printf("\n%-8s %18s %18s\n", "", "MOVED", field(bank, "day"));
    printf("%-8s %18s %18s\n", "bank", field(bank, "net"), field(bank, "balance"));
    printf("%-8s %18s %18s\n", "ledger", field(ledger, "net"), field(ledger, "balance"));
    if (u->match.skipped_cents != 0) {
        printf("%-8s %18s\n", "skipped", field(r, "skipped"));
    }
    printf("the bank's sums %s%s the ledger's\n", u->dry ? "would" : "are",
           json_is_true(json_object_get(r, "equal")) ? u->dry ? " be" : ""
           : u->dry                                  ? " NOT be"
                                                     : " NOT");
}

static bool read_statements(struct importing *u)
{
    const struct given *g = u->books.session.given;
    struct findings findings = {0};
    camt_init(&u->camt, u->books.own->iban, &findings);
    u->camt.columns = &u->columns;
    for (size_t i = 1; i < g->argument_count; i++) {
        camt_read(&u->camt, g->arguments[i]);
    }
    camt_finish(&u->camt);
    for (size_t i = 0; i < u->camt.statement_count; i++) {
        const struct camt_statement *s = &u->camt.statements[i];
        if (i == 0 || s->has_balances || s->closing_day > u->last->closing_day) {
            u->last = s;
        }
    }
    u->camt.findings = NULL;
    return findings_report(&findings);
}

static int run(const struct given *g)
{
    struct importing u = {.dry = given_has(g, "dry-run") || given_has(g, "unsigned")};
    int code = bank_options_open(g, bank_options_settings(g), &u.books);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = bank_mapping_load(&u.books, &u.columns);
    code =
        failed(e) || read_statements(&u) ? EXIT_DONE : complain(EXIT_USAGE, "nothing was booked");
    e = code == EXIT_DONE && !failed(e) ? book(&u) : e;
    if (code == EXIT_DONE && !failed(e)) {
        u.booked = json_array();
        u.left = json_array();
        u.strays = json_array();
        json_t *report = make_report(&u);
        code = json_is_true(json_object_get(report, "equal")) ? EXIT_DONE : EXIT_REFUSED;
        if (g->json) {
            show_json_line(json_incref(report));
        } else {
            print_report(&u, report);
        }
        json_decref(report);
        json_decref(u.booked);
        json_decref(u.left);
        json_decref(u.strays);
    } else if (g->json && u.columns.heading_count > 0) {
        show_json_line(json_pack("{s:o}", "mapping", bank_mapping_json(&u.books, &u.columns)));
    }
    match_done(&u.match);
    camt_done(&u.camt);
    return bank_tables_close(&u.books, e, code);
}

const struct command BANK_IMPORT = {
    "bank import",
    "CONTRACT STATEMENT...",
    2,
    ARGUMENTS_MAX,
    "Import bank statements and reconcile payments\n\n"
    "A STATEMENT is camt.052, camt.053, camt.054, a ZIP archive of those, MT940, CSV\n"
    "or .xlsx. Entries that are already booked, from any format, are skipped.\n"
    "Unmatched entries and possible duplicates are listed with a remedy. Exits with 1\n"
    "if the bank's totals differ from the ledger's.\n\n"
    "A credit undoes a payout only if it has the full amount, or the bank marks it as\n"
    "a return and states the charges. Confirm other returns with --assign REF=ORDER.",
    OPTIONS,
    "  concordat bank import solar.roquefort august.xml --people people.csv --fees pmo.roquefort\n"
    "  concordat bank import solar.roquefort august.xml --people people.csv \\\n"
    "      --assign 2026081700042=c07 --skip 2026082000007\n"
    "  concordat bank import solar.roquefort august.csv --people people.csv \\\n"
    "      --column text=Details --save-mapping bank.yaml --dry-run\n"
    "  concordat bank import solar.roquefort august.sta --people people.csv \\\n"
    "      --split 2026081700042=c07:12.50 --split 2026081700042=c08:30\n",
    run};
