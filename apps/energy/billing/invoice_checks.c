#include "apps/energy/billing/invoice_checks.h"

#include "apps/energy/invoice/exemption.h"
#include "apps/energy/invoice/profile.h"
#include "apps/formats/bank/sepa.h"
#include "apps/formats/text/name_list.h"
#include "base/map.h"
#include "cli/common/command.h"
#include "input/plain_text.h"

enum { TEXT_BYTES_MAX = 1 << 30 };

/* These follow the values of enum bill_mention. */
enum { WRONG_SUM = BILL_MENTIONS, NO_COUNTRY, BAD_IBAN, BAD_CREDITOR, PROBLEMS };

struct parties {
    struct map seen;
    struct name_list names;
};

struct checks {
    invoice_reporter *report;
    struct parties with[PROBLEMS];
    struct parties mixed_notes; /* only a warning, because the note is judged by its words */
    struct parties lost_numbers;
    struct arena names, scratch;
};

static void add_party(struct checks *c, struct parties *p, const struct contact *who)
{
    if (map_put(&p->seen, bytes_text(who->party), p) == NULL) {
        name_list_add(&p->names, who->party, &c->names);
    }
}

static void note(struct checks *c, uint32_t problem, const struct contact *who)
{
    add_party(c, &c->with[problem], who);
}

static void check_contacts(struct checks *c, const struct invoice *in)
{
    const struct contact community = contact_clean(&c->scratch, invoice_issuer(in));
    const struct contact member = contact_clean(&c->scratch, invoice_recipient(in));
    char id[SEPA_ID_SIZE];
    if (invoice_country(&c->scratch, in, &community)[0] == '\0') {
        note(c, NO_COUNTRY, &community);
    } else if (invoice_country(&c->scratch, in, &member)[0] == '\0') {
        note(c, NO_COUNTRY, &member);
    } else if (invoice_country(&c->scratch, in, &in->seller)[0] == '\0') {
        note(c, NO_COUNTRY, &in->seller);
    }
    if (iban_parse(community.iban, id) != NULL) {
        note(c, BAD_IBAN, &community);
    }
    if ((member.iban[0] != '\0' || member.mandate[0] != '\0') &&
        iban_parse(member.iban, id) != NULL) {
        note(c, BAD_IBAN, &member);
    }
    if (member.mandate[0] != '\0' && sepa_creditor(community.creditor, id) != NULL) {
        note(c, BAD_CREDITOR, &community);
    }
}

static void check_invoice(struct checks *c, const struct invoice *in, bool has_people)
{
    if (!invoice_adds_up(&c->scratch, in)) {
        note(c, WRONG_SUM, invoice_recipient(in));
    }
    if (!has_people) {
        return;
    }
    const uint32_t missing = invoice_missing(&c->scratch, in);
    for (uint32_t mention = 0; mention < BILL_MENTIONS; mention++) {
        const bool of_buyer = mention >= BILL_BUYER_NAME;
        if ((missing >> mention & 1) != 0) {
            note(c, mention, of_buyer ? &in->buyer : &in->seller);
        }
    }
    check_contacts(c, in);
}

static void print_missing(const struct checks *c, enum bill_mention mention, const char *parties)
{
    static const char *const REMEDIES[BILL_MENTIONS] = {
        [BILL_SELLER_NAME] = "column 'name'",
        [BILL_SELLER_ADDRESS] = "column 'address' or 'street'",
        [BILL_SELLER_VAT] = "column 'vat'",
        [BILL_SELLER_REGISTRATION] = "column 'register'",
        [BILL_EXEMPTION] = "column 'note'",
        [BILL_BUYER_NAME] = "column 'name'; after an erasure, store the list with --readmit",
        [BILL_BUYER_ADDRESS] = "column 'address' or 'street'",
        [BILL_BUYER_VAT] = "column 'vat'"};
    c->report("missing for a lawful invoice: %s (%s): %s",
              bill_text_mention(&(struct locale){RULES_ENGLISH, NULL}, mention), REMEDIES[mention],
              parties);
}

static void report_problem(struct checks *c, uint32_t problem)
{
    const char *names = name_list_text(&c->with[problem].names, &c->names);
    if (problem < BILL_MENTIONS) {
        print_missing(c, (enum bill_mention)problem, names);
    } else if (problem == WRONG_SUM) {
        report_error("%s: %s", names,
                     locale_word(&(struct locale){RULES_ENGLISH, NULL}, SAY_WRONG));
    } else if (problem == NO_COUNTRY) {
        c->report("no e-invoice without a code such as AT in the column 'country': %s", names);
    } else if (problem == BAD_IBAN) {
        c->report("payment instructions need a valid IBAN in the column 'iban': %s", names);
    } else {
        c->report("direct debits need a valid identifier in the column 'creditor': %s", names);
    }
}

static void checks_init(struct checks *c)
{
    *c = (struct checks){0};
    arena_init(&c->names, TEXT_BYTES_MAX);
    arena_init(&c->scratch, TEXT_BYTES_MAX);
    map_init(&c->mixed_notes.seen, 0, 0);
    map_init(&c->lost_numbers.seen, 0, 0);
    for (uint32_t problem = 0; problem < PROBLEMS; problem++) {
        map_init(&c->with[problem].seen, 0, 0);
    }
}

static void checks_done(struct checks *c)
{
    for (uint32_t problem = 0; problem < PROBLEMS; problem++) {
        map_done(&c->with[problem].seen);
    }
    map_done(&c->mixed_notes.seen);
    map_done(&c->lost_numbers.seen);
    arena_done(&c->names);
    arena_done(&c->scratch);
}

/* Those who need one remedy. */
struct remedy {
    const char *text;
    struct parties parties;
    struct remedy *next;
};

static void note_gap(struct remedy **list, struct profile_gap gap, struct arena *a)
{
    while (*list != NULL && strcmp((*list)->text, gap.remedy) != 0) {
        list = &(*list)->next;
    }
    if (*list == NULL) {
        *list = arena_new(a, 1, sizeof **list);
        (*list)->text = gap.remedy;
        map_init(&(*list)->parties.seen, 0, 0);
    }
    struct parties *p = &(*list)->parties;
    if (map_put(&p->seen, bytes_text(gap.where), p) == NULL) {
        name_list_add(&p->names, plain_text(a, gap.where), a);
    }
}

void invoice_checks_report_gaps(const struct invoice *all, size_t count)
{
    struct remedy *remedies = NULL;
    struct checks c;
    checks_init(&c);
    for (const struct invoice *in = all; in < all + count; in++) {
        const struct invoice_profile *profile = profile_of_invoice(&c.scratch, in);
        if (profile->gaps != NULL) {
            const struct profile_gaps gaps = profile->gaps(&c.scratch, in);
            for (size_t i = 0; i < gaps.count; i++) {
                note_gap(&remedies, gaps.list[i], &c.names);
            }
        }
        arena_reset(&c.scratch);
    }
    for (struct remedy *r = remedies; r != NULL; r = r->next) {
        report_warning("a platform would reject the e-invoice: %s: %s", r->text,
                       name_list_text(&r->parties.names, &c.names));
        map_done(&r->parties.seen);
    }
    checks_done(&c);
}

bool invoice_checks_pass(const struct invoice *in)
{
    struct checks c;
    bool passes = true;
    checks_init(&c);
    check_invoice(&c, in, true);
    for (uint32_t problem = 0; problem < PROBLEMS; problem++) {
        passes = passes && (problem == NO_COUNTRY || c.with[problem].names.count == 0);
    }
    checks_done(&c);
    return passes;
}

static void note_lost_numbers(struct checks *c, const struct invoice *in)
{
    const struct contact *const parties[] = {&in->seller, &in->buyer, invoice_issuer(in)};
    for (size_t i = 0; i < sizeof parties / sizeof *parties && !in->archived; i++) {
        if (parties[i]->lost_number) {
            add_party(c, &c->lost_numbers, parties[i]);
        }
    }
}

bool invoice_checks_may_send(const struct invoice *in, bool has_people, bool needs_country)
{
    struct checks c;
    checks_init(&c);
    check_invoice(&c, in, true);
    note_lost_numbers(&c, in);
    bool passes = (has_people || in->archived) && !in->no_payment && !in->draft &&
                  c.lost_numbers.names.count == 0;
    for (uint32_t problem = 0; problem < PROBLEMS; problem++) {
        const bool is_spared = problem == NO_COUNTRY && !needs_country;
        passes = passes && (is_spared || c.with[problem].names.count == 0);
    }
    checks_done(&c);
    return passes;
}

void invoice_checks_report(const struct invoice *all, size_t count, bool has_people,
                           invoice_reporter *report)
{
    bool nameless = false;
    struct checks c;
    checks_init(&c);
    c.report = report;
    for (size_t i = 0; i < count; i++) {
        const bool named = has_people || all[i].archived;
        nameless |= !named;
        check_invoice(&c, &all[i], named);
        note_lost_numbers(&c, &all[i]);
        if (exemption_hides_details(&c.scratch, &all[i])) {
            add_party(&c, &c.mixed_notes, &all[i].seller);
        }
        arena_reset(&c.scratch);
    }
    if (c.mixed_notes.names.count > 0) {
        report_warning(
            "a sentence in the column 'note' has a VAT exemption and other details, and is "
            "left out where the exemption does not apply; put a semicolon between them: %s",
            name_list_text(&c.mixed_notes.names, &c.names));
    }
    if (c.lost_numbers.names.count > 0) {
        report("a number that a spreadsheet has rounded, such as a SIRET, is left out; format "
               "its column as text and enter it again: %s",
               name_list_text(&c.lost_numbers.names, &c.names));
    }
    if (nameless) {
        report("missing for a lawful invoice: names and addresses: store the people "
               "list with `concordat directory store`");
    }
    for (uint32_t problem = 0; problem < PROBLEMS; problem++) {
        if (c.with[problem].names.count > 0) {
            report_problem(&c, problem);
        }
    }
    checks_done(&c);
}
