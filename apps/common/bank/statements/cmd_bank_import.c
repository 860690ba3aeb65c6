/* concordat bank import: the bank's statements and status reports are booked
 * through the contract's events. */
#include "apps/common/commands.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/common/bank/statements/bank_failed_debits.h"
#include "apps/common/bank/statements/bank_files.h"
#include "apps/common/bank/statements/bank_mapping.h"
#include "apps/common/bank/statements/bank_origins.h"
#include "apps/common/bank/statements/bank_repeated.h"
#include "apps/common/bank/statements/bank_report.h"
#include "apps/common/bank/tables/bank_advances.h"
#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/bank/tables/bank_options.h"
#include "apps/formats/bank/csv.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static const struct option OPTIONS[] = {
    DIRECTORY_OPTION,
    {"own", "PARTY|IBAN",
     "the statements' account, or the party whose row has it; default:\nthe signer's, or one that "
     "her stored row had before",
     false},
    {"with", "CONTRACT", "another contract that uses this bank account", true},
    {"fees", "WHO", "party that pays the bank's fees, or @fees for the office", false},
    {"assign", "REF=WHO", "assign or reassign a payment to a party, bill, order or batch", true},
    {"split", "REF=WHO:AMOUNT", "one share of a payment; the shares must add up to it", true},
    {"distinct", "REF", "book a possible duplicate as a separate payment", true},
    {"skip", "REF",
     "skip a duplicate or unrelated payment, also in later imports;\n'fees' skips all fees of this "
     "one",
     true},
    {"undo", "REF", "take a booked payment out again; later imports skip it", true},
    {"column", "FIELD=HEADING",
     "a table's column, by heading or number; fields include\ndate, amount, credit, debit, name, "
     "iban and text",
     true},
    {"dates", "dmy|mdy", "order of day and month in a table's dates with slashes", false},
    {"mapping", "FILE", "read the columns and the date order from this file", false},
    {"save-mapping", "FILE", "confirm the columns and save them for --mapping", false},
    {"dry-run", NULL, "show what would be booked without recording it", false},
    UNSIGNED_OPTION("out"),
    {"no-keep", NULL, "with --out, keep nothing in the directory", false},
    BANK_SIGNER_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct importing {
    struct bank_account account;
    struct bank_tables *books; /* of the first contract */
    struct camt camt;
    struct columns columns;
    struct bank_mapping mapping;
    struct match match;
    struct bank_kept kept;
    struct bank_status status;
    struct bank_tables_event *events; /* the withdrawals, then one for each step */
    bool dry;
    bool keeps_nothing;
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
    struct bank_tables *b = u->books;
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
    if (w->share_count == MATCH_SHARES_MAX) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "--split %s: a payment can have up to %d shares", ref, MATCH_SHARES_MAX);
    }
    w->shares[w->share_count++] = (struct match_share){who, cents};
    return err_ok();
}

static err take_words(struct importing *u)
{
    struct bank_tables *b = u->books;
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
    for (size_t i = 0; (text = given_each(g, "undo", i)) != NULL; i++) {
        m->words[m->word_count++] = (struct match_word){.ref = text, .undo = true};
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

static bool is_order(const struct match *m, const char *name)
{
    for (size_t i = 0; i < m->order_count; i++) {
        if (strcmp(m->orders[i].id, name) == 0 || strcmp(m->orders[i].batch, name) == 0) {
            return true;
        }
    }
    return false;
}

static err resolve_shares(struct importing *u, struct match_word *w)
{
    for (size_t i = 0; i < w->share_count; i++) {
        TRY(bank_account_resolve(&u->account, &w->shares[i].who));
        for (size_t k = 0; k < i; k++) {
            if (strcmp(w->shares[k].who, w->shares[i].who) == 0) {
                return err_fail(&u->books->session.why, ERR_INVALID, "'%s' is given twice",
                                w->shares[i].who);
            }
        }
    }
    return err_ok();
}

static err resolve_names(struct importing *u)
{
    struct match *m = &u->match;
    for (size_t i = 0; i < m->word_count; i++) {
        struct match_word *w = &m->words[i];
        TRY(resolve_shares(u, w));
        if (w->to != NULL && !is_order(m, w->to)) {
            TRY(bank_account_resolve(&u->account, &w->to));
        }
    }
    return m->fees == NULL ? err_ok() : bank_account_resolve_fees(&u->account, &m->fees);
}

/* Two formats may have different references for one payment. */
static bool words_conflict(const struct match_word *a, const struct match_word *b)
{
    if (a->alias == NULL || b->alias == NULL || strcmp(a->alias, b->alias) != 0) {
        return false;
    }
    if (a->undo != b->undo) {
        return true;
    }
    return a->to == NULL || b->to == NULL ? a->to != b->to : strcmp(a->to, b->to) != 0;
}

/* The reference may be that of an entry which an import of more contracts has kept. */
static err fail_unused(struct importing *u, const char *ref)
{
    struct errtext *why = &u->books->session.why;
    json_auto_t *kept = bank_kept_unmatched(&u->kept, &u->match);
    err e =
        err_fail(why, ERR_INVALID,
                 "no payment of these statements has the reference '%s'; nothing was booked", ref);
    JSON_EACH (entry, kept) {
        if (strcmp(json_get_text_or_null(entry, "ref"), ref) == 0) {
            e = err_fail(why, ERR_INVALID,
                         "nothing was booked; the payment '%s' is decided with `%s`", ref,
                         json_get_text_or_null(entry, "command"));
        }
    }
    return e;
}

static err check_words(struct importing *u)
{
    const struct match *m = &u->match;
    for (size_t at = 0; at < m->word_count; at++) {
        const struct match_word *w = &m->words[at];
        if (!w->used) {
            return fail_unused(u, w->ref);
        }
        for (const struct match_word *other = m->words; other < w; other++) {
            if (strcmp(other->ref, w->ref) == 0) {
                return err_fail(&u->books->session.why, ERR_INVALID, "'%s' is given twice", w->ref);
            }
            if (words_conflict(other, w)) {
                return err_fail(&u->books->session.why, ERR_INVALID,
                                "'%s' and '%s' are the same payment; decide on only one of them",
                                other->ref, w->ref);
            }
        }
    }
    return err_ok();
}

/* ---- booking ---- */

static struct bank_tables_event *step_events(const struct importing *u)
{
    return u->events + u->status.event_count;
}

/* A kept entry stays until the ledger is known to have its booking. A withdrawn transfer is kept
 * from the start, so that exports hold its payee even if another program signs and is refused. */
static void keep_unbooked(struct importing *u, bool sent)
{
    const struct match *m = &u->match;
    if (u->account.orders_only || !bank_mapping_is_settled(&u->mapping, &u->columns)) {
        return;
    }
    const char **whys = (const char **)arena_new(&u->books->arena, m->step_count + 1, sizeof *whys);
    for (size_t i = 0; i < m->step_count; i++) {
        if (sent) {
            whys[i] = step_events(u)[i].refusal;
        } else if (match_was_kept(&m->steps[i]) || match_step_is_withdrawn_transfer(&m->steps[i])) {
            whys[i] = BANK_KEPT_BOOKABLE;
        }
    }
    bank_kept_store(&u->kept, m, whys);
}

static err send_events(struct importing *u)
{
    const struct match *m = &u->match;
    bank_status_withdrawals(&u->status, u->events);
    for (size_t i = 0; i < m->step_count; i++) {
        step_events(u)[i] = bank_account_event(&u->account, m, &m->steps[i]);
    }
    TRY(bank_advances_send(u->books, u->events, u->status.event_count + m->step_count));
    bank_repeated_explain(&u->account, m, step_events(u));
    if (!u->dry) {
        keep_unbooked(u, true);
    }
    return bank_account_read_bookings(&u->account); /* the sums are the ledger's, not ours */
}

static bool has_entry(const struct camt *c, const char *ref)
{
    const struct bytes stem = bytes_of(ref, strcspn(ref, "@#"));
    for (size_t i = 0; i < c->entry_count; i++) {
        if (bytes_equal(stem, bytes_text(c->entries[i].ref)) ||
            bytes_equal(stem, bytes_text(c->entries[i].spare))) {
            return true;
        }
    }
    return false;
}

/* With a statement, a reference that it lacks is a typing error. */
static bool corrects_from_ledger(const struct match *m)
{
    bool found = false;
    for (size_t i = 0; i < m->word_count && camt_read_count(m->camt) == 0; i++) {
        found |= match_word_changes(&m->words[i]) && !has_entry(m->camt, m->words[i].ref);
    }
    return found;
}

/* Banks give what arrives in the evening or on a holiday the date of the next business day. */
static void warn_of_future_entries(struct bank_tables *b, const struct match *m)
{
    const int32_t plausible = sepa_business_day(bank_today() + 1);
    int32_t last = plausible;
    for (size_t i = 0; i < m->step_count; i++) {
        if (m->steps[i].booking.day > last) {
            last = m->steps[i].booking.day;
        }
    }
    if (last > plausible) {
        report_warning("entries are dated in the future, up to %s; check that the file is a "
                       "statement and not a forecast, and that day and month are not swapped",
                       bank_tables_day(b, last));
    }
}

static err book(struct importing *u)
{
    struct bank_tables *b = u->books;
    struct match *m = &u->match;
    const bool sends = !u->dry || b->settings.writes_unsigned;
    m->camt = &u->camt;
    TRY(take_words(u));
    m->recalls = corrects_from_ledger(m);
    TRY(bank_account_read(&u->account, m));
    TRY(resolve_names(u));
    if (u->camt.payment_count > 0) {
        bank_files_name_own_accounts(&u->account, m);
    }
    bank_status_apply(&u->account, m, &u->status);
    match_run(m);
    TRY(check_words(u));
    warn_of_future_entries(b, m);
    TRY(bank_mapping_confirm(b, &u->mapping, &u->columns, m->step_count > 0 && sends));
    const size_t count = u->status.event_count + m->step_count;
    u->events = arena_new(&b->arena, count + 1, sizeof *u->events);
    if (sends && !u->keeps_nothing) {
        bank_status_store(&u->status);
        bank_account_store_returns(&u->account, m);
        bank_origins_store(&u->account, m);
        keep_unbooked(u, false);
    }
    return b->settings.writes_unsigned || (!u->dry && count > 0) ? send_events(u) : err_ok();
}

/* Without statements, the party that only orders withdraws what is rejected, and books nothing. */
static err add_kept(struct importing *u, bool account_is_given)
{
    struct bank_account *a = &u->account;
    const bool has_statements = u->camt.statement_count > 0;
    a->orders_only = !has_statements && !bank_tables_may_sign(u->books, "bank_paid");
    if (a->orders_only) {
        u->kept.account = a;
        return err_ok();
    }
    TRY(bank_kept_load(a, &u->kept));
    if (!has_statements && !account_is_given) {
        a->iban = bank_kept_account(&u->kept, a->iban);
    }
    return bank_kept_add(&u->kept, &u->camt, &u->match);
}

static err read_files(struct importing *u)
{
    struct findings findings = {0};
    const bool account_is_given = u->account.iban != NULL;
    u->camt.findings = &findings;
    const bool is_own =
        bank_files_read(&u->account, u->books->session.given, &u->columns, &u->camt);
    const err e = findings.fault_count == 0 ? add_kept(u, account_is_given) : err_ok();
    camt_finish(&u->camt);
    u->camt.findings = NULL;
    if (findings_report(&findings)) {
        return e;
    }
    if (!is_own) {
        complain(EXIT_USAGE,
                 "for the statement of a predecessor's account, add --own PARTY, and "
                 "for another former account, --own IBAN; import each account by itself");
    }
    return err_fail(&u->books->session.why, ERR_INVALID, "nothing was booked");
}

static struct bank_mapping mapping_of(const struct given *g, struct arena *a)
{
    const char **columns = (const char **)arena_new(a, g->value_count + 1, sizeof *columns);
    for (size_t i = 0; i < g->value_count; i++) {
        columns[i] = given_each(g, "column", i);
    }
    return (struct bank_mapping){.path = given_value(g, "mapping"),
                                 .save_path = given_value(g, "save-mapping"),
                                 .columns = columns,
                                 .dates = given_value(g, "dates")};
}

/* Two decisions on one entry can have different references, such as REF and REF#s1, and the
 * contract would accept both. So the second command waits, and then sees the first one's booking.
 * If there is no folder to lock, storing warns of it. */
static void wait_for_other_decisions(struct importing *u, const struct given *g)
{
    struct errtext ignored;
    if (!given_has(g, "dry-run") && (given_has(g, "assign") || given_has(g, "split"))) {
        (void)failed(folder_lock(&u->books->folder, &ignored));
    }
}

static err import(const struct given *g, struct importing *u, int *ret_code)
{
    u->mapping = mapping_of(g, &u->books->arena);
    u->match.fees = given_value(g, "fees");
    TRY(bank_mapping_load(u->books, &u->mapping, &u->columns));
    wait_for_other_decisions(u, g);
    err e = read_files(u);
    e = failed(e) ? e : book(u);
    json_auto_t *mapping = bank_mapping_json(&u->mapping, &u->columns);
    if (!failed(e)) {
        const struct bank_outcome outcome = {.account = &u->account,
                                             .match = &u->match,
                                             .events = step_events(u),
                                             .mapping = mapping,
                                             .dry = u->dry,
                                             .kept = &u->kept,
                                             .status = &u->status,
                                             .has_files = g->argument_count > 1};
        *ret_code = bank_report_print(&outcome) ? EXIT_DONE : EXIT_REFUSED;
        if (!u->dry && !g->json) {
            (void)fflush(stdout);
            bank_failed_debits_advise(&u->status, step_events(u));
        }
    } else if (g->json && mapping != NULL) {
        show_json_line(json_pack("{s:O}", "mapping", mapping));
    }
    return e;
}

static int open_contracts(const struct given *g, struct bank_account *a, char iban[SEPA_ID_SIZE])
{
    struct bank_settings settings = bank_options_settings(g);
    settings.records = true;
    settings.needs_people = true;
    if (settings.own != NULL && isupper((unsigned char)settings.own[0])) { /* no party's name is */
        const char *fault = iban_parse(settings.own, iban);
        if (fault != NULL) {
            return complain(EXIT_USAGE, "--own %s: %s", settings.own, fault);
        }
        a->iban = iban;
        settings.own = NULL;
    }
    if (given_each(g, "with", MATCH_CONTRACTS_MAX - 1) != NULL) {
        return complain(EXIT_USAGE, "--with: up to %d contracts can share an account",
                        MATCH_CONTRACTS_MAX);
    }
    while (settings.contract != NULL) {
        for (size_t i = 0; i < a->count; i++) {
            if (strcmp(a->tables[i].law.name, settings.contract) == 0) {
                return complain(EXIT_USAGE, "'%s' is given twice", settings.contract);
            }
        }
        const int code = bank_options_open(g, settings, &a->tables[a->count]);
        if (code != EXIT_DONE) {
            return code;
        }
        settings.contract = given_each(g, "with", a->count++);
        settings.shares_account = true;
    }
    return EXIT_DONE;
}

static int run(const struct given *g)
{
    if (given_has(g, "no-keep") && !given_has(g, "out")) {
        return complain(EXIT_USAGE, "--no-keep needs --out");
    }
    SCOPED_FREE struct bank_tables *tables = mem_new(MATCH_CONTRACTS_MAX, sizeof *tables);
    struct importing u = {.account = {.tables = tables},
                          .books = tables,
                          .dry = given_has(g, "dry-run") || given_has(g, "out"),
                          .keeps_nothing = given_has(g, "no-keep")};
    char iban[SEPA_ID_SIZE];
    int code = open_contracts(g, &u.account, iban);
    const err e = code == EXIT_DONE ? import(g, &u, &code) : err_ok();
    match_done(&u.match);
    bank_status_done(&u.status);
    bank_kept_done(&u.kept);
    camt_done(&u.camt);
    bank_account_done(&u.account);
    for (size_t i = u.account.count; i-- > 0;) {
        code = bank_tables_close(&tables[i], i == 0 ? e : err_ok(), code);
    }
    return code;
}

const struct command BANK_IMPORT = {
    "bank import",
    "CONTRACT [FILE...]",
    1,
    ARGUMENTS_MAX,
    "Import bank statements and reconcile payments\n\n"
    "A FILE is camt.052, camt.053, camt.054, a status report (pain.002), a ZIP archive\n"
    "of those, MT940, CSV or .xlsx. Entries that are already booked, from any format,\n"
    "are skipped. Orders that a report rejects are withdrawn. Exits with 1 if the\n"
    "bank's totals differ from the ledger's, or a report cannot be applied.\n\n"
    "Unmatched entries and possible duplicates are listed with a remedy, and kept in\n"
    "the directory. Every import matches and lists them again. Without a FILE, it does\n"
    "only that, and exits with 1 if any remain. --assign, --split and --undo then also\n"
    "correct a booked payment.\n\n"
    "If contracts share the account, name the others with --with; WHO can then be\n"
    "CONTRACT/WHO. For the office's own money, WHO is @funding, @treasury or @fees.\n"
    "In a care scheme, @funding:FUNDER books it as that funder's advance.\n\n"
    "A credit undoes a payout only if it has the full amount, or the bank marks it as\n"
    "a return and states the charges. Confirm other returns with --assign REF=ORDER.",
    OPTIONS,
    "  concordat bank import solar.roq august.xml --fees roq.office\n"
    "  concordat bank import solar.roq august.xml \\\n"
    "      --assign 2026081700042=solar.roq.m1 --skip 2026082000007\n"
    "  concordat bank import solar.roq --assign 2026081700042=solar.roq.m1\n"
    "  concordat bank import solar.roq august.csv \\\n"
    "      --column text=Details --save-mapping bank.yaml --dry-run\n"
    "  concordat bank import solar.roq august.sta \\\n"
    "      --split 2026081700042=solar.roq.m1:12.50 --split 2026081700042=solar.roq.m2:30\n"
    "  concordat bank import care.pgb august.xml --with care.recovery \\\n"
    "      --fees @fees --assign 2026080300001=@funding --assign 2026081700042=care.recovery/els\n",
    run};
