#include "apps/common/letters/letters.h"

#include <stdlib.h>

#include "apps/common/letters/details.h"
#include "apps/common/letters/letter_queue.h"
#include "apps/common/people/contacts.h"
#include "apps/formats/bank/sepa.h"
#include "clients/core/rows.h"

err letters_write(struct letters *l, const struct letter_kind *kind)
{
    l->queue = letter_queue_new(
        &(struct letter_queue_options){.run = &l->issuing,
                                       .output = l->output,
                                       .why = &l->issuing.request.law->session->why,
                                       .unit = "letters",
                                       .frees_plans = true});
    const err e = letter_queue_finish(l->queue, kind->write(l));
    l->queue = NULL;
    return e;
}

bool letters_wanted(const struct letters *l, const char *party)
{
    return option_selects(&l->to, party);
}

static bool has_address(const struct contact *c)
{
    return c->street[0] != '\0' || c->city[0] != '\0';
}

err letters_read(struct letters *l, struct table_scan scan)
{
    struct rows rows;
    scan.program = l->law.programs[0];
    return rows_for_each(&l->session, &scan, l->local, &rows);
}

static bool is_addressed(const struct contact *c)
{
    return strcmp(c->name, c->party) != 0 && has_address(c);
}

static bool is_listed(const struct letters *l, const char *party)
{
    return l->issuing.list.found && people_find(&l->issuing.list.people, party) != NULL;
}

static struct contact listed_contact(struct letters *l, const char *party)
{
    const struct contact contact = contacts_find(&l->issuing.list.people, party, &l->arena);
    return contact_clean(&l->arena, &contact);
}

/* Only the archived letter tells which third parties it names. */
static void save_names(struct letters *l)
{
    json_t *archived = json_object_get(l->plan.archived.listed, "names");
    const struct details names =
        details_part((struct details){l->plan.details.listed, false}, "names");
    for (void *at = json_object_iter(archived); at != NULL;
         at = json_object_iter_next(archived, at)) {
        const char *party = json_object_iter_key(at);
        const char *name = is_listed(l, party) ? listed_contact(l, party).name
                                               : json_string_value(json_object_iter_value(at));
        details_text(names, party, &name);
    }
}

/* A stored format. */
const char *letters_payments_text(const struct dues_case *c, struct arena *a)
{
    const char *text = "open";
    for (size_t i = 0; i < c->count; i++) {
        const struct payment *p = &c->payments[i];
        if (p->method == PAYMENT_UNKNOWN) {
            return NULL;
        }
        text = arena_printf(a, "%s; %lld %d %d", text, (long long)p->cents, p->day, (int)p->method);
    }
    return text;
}

bool letters_announces_debit(const char *text, const struct payment *order, struct arena *a)
{
    const char *amount = arena_printf(a, "; %lld ", (long long)order->cents);
    for (const char *at = strstr(text, amount); at != NULL; at = strstr(at + 1, amount)) {
        char *method = NULL;
        const long day = strtol(at + strlen(amount), &method, 10); /* NO_DAY is before any */
        if (strtol(method, NULL, 10) == PAYMENT_DEBIT &&
            (order->day == NO_DAY || day <= order->day)) {
            return true;
        }
    }
    return false;
}

bool letters_announces_missed_debit(const char *text, int32_t last_debit,
                                    const struct dues_means *means, int32_t today)
{
    for (const char *at = strchr(text, ';'); at != NULL; at = strchr(at + 1, ';')) {
        char *end = NULL;
        (void)strtoll(at + 1, &end, 10);
        const int32_t day = (int32_t)strtol(end, &end, 10);
        const bool is_unordered = day == NO_DAY || day > last_debit;
        if (strtol(end, NULL, 10) == PAYMENT_DEBIT && is_unordered &&
            dues_debit_is_too_late(day, means, today)) {
            return true;
        }
    }
    return false;
}

/* Each payment of the text ends in its method. */
bool letters_has_method(const char *text, enum payment_method method, struct arena *a)
{
    return text != NULL &&
           strstr(arena_printf(a, "%s;", text), arena_printf(a, " %d;", (int)method)) != NULL;
}

/* The mark passes to later versions, because the first that has it may never be sent. */
static void save_ended_debit(struct letters *l, const char *archived, const char *text)
{
    struct arena *a = &l->arena;
    const bool was_marked = json_object_get(l->plan.archived.state, "debit_ended") != NULL;
    if (letters_has_method(text, PAYMENT_TRANSFER, a) &&
        (was_marked ||
         (letters_has_method(archived, PAYMENT_DEBIT, a) && strcmp(archived, text) != 0))) {
        json_object_set_new(l->plan.details.state, "debit_ended", json_true());
    }
}

/* A letter from before they were stored gets no new version for that alone, nor does any for a
 * reader who lacks the list. */
static void save_payments(struct letters *l, const struct dues_case *c)
{
    const struct issuing_plan *plan = &l->plan;
    const char *text = letters_payments_text(c, &l->arena);
    const char *archived = NULL;
    details_text((struct details){plan->archived.state, true}, "payments", &archived);
    if (text == NULL ||
        (archived == NULL && json_equal(plan->details.state, plan->archived.state))) {
        text = archived;
    }
    details_text((struct details){plan->details.state, false}, "payments", &text);
    if (!dues_replaces_debit(c)) { /* its payment says so itself, and her mandate stays in use */
        save_ended_debit(l, archived, text);
    }
}

static const char *without_part(const char *state, const char *name, struct arena *a)
{
    const char *part = strstr(state, name);
    if (part == NULL) {
        return state;
    }
    return arena_printf(a, "%.*s%s", (int)(part - state), state, part + 1 + strcspn(part + 1, " "));
}

/* The archived state if the letter would read the same, so that nobody gets it twice. */
static const char *state_to_save(struct letters *l, const struct letter *letter)
{
    const struct details stored = {l->plan.archived.state, true};
    const char *state = NULL;
    const char *payments = NULL;
    details_text(stored, "ledger", &state);
    details_text(stored, "payments", &payments);
    if (letter->unprinted == NULL || state == NULL || payments == NULL) {
        return letter->state;
    }
    const char *current = letters_payments_text(letter->dues, &l->arena);
    const bool reads_the_same =
        current != NULL && strcmp(current, payments) == 0 &&
        strcmp(without_part(state, letter->unprinted, &l->arena),
               without_part(letter->state, letter->unprinted, &l->arena)) == 0;
    return reads_the_same ? state : letter->state;
}

/* Today's details. Whoever has left the list keeps her archived ones. */
static err save_details(struct letters *l, const struct letter *letter)
{
    struct issuing_plan *plan = &l->plan;
    const struct details listed = {plan->details.listed, false};
    const struct details archived = {plan->archived.listed, true};
    struct contact sender = listed_contact(l, l->issuing.issuer);
    struct contact recipient = listed_contact(l, letter->id.who);
    const char *state = state_to_save(l, letter);
    int32_t date = l->date;
    char iban[SEPA_ID_SIZE];
    plan->follows_state = state != NULL;
    details_text((struct details){plan->details.state, false}, "ledger", &state);
    if (letter->dues != NULL) {
        save_payments(l, letter->dues);
    }
    if (archived.object != NULL && !is_listed(l, letter->id.who)) {
        details_contact(archived, "recipient", &recipient);
        recipient = contact_clean(&l->arena, &recipient);
    }
    if (archived.object != NULL && !l->date_given &&
        (!plan->follows_state || json_equal(plan->details.state, plan->archived.state))) {
        details_day(archived, "date", &date);
    }
    if (letter->asks_payment) {
        TRY(issuing_check_mandate(&l->issuing, plan, date, &recipient));
    } else if (issuing_is_unconfirmed(&l->issuing, l->issuing.issuer)) {
        sender.iban = sender.bic = ""; /* the footer would state them */
    }
    details_contact(listed, "sender", &sender);
    details_contact(listed, "recipient", &recipient);
    details_day(listed, "date", &date);
    save_names(l);
    plan->payee = letter->asks_payment ? l->issuing.issuer : NULL;
    plan->complete = is_addressed(&sender) && is_addressed(&recipient) &&
                     (!letter->asks_payment || iban_parse(sender.iban, iban) == NULL);
    return err_ok();
}

err letters_begin(struct letters *l, const struct letter *letter)
{
    struct document *d = &l->document;
    struct issuing_plan *plan = &l->plan;
    struct contact sender = {.party = l->issuing.issuer};
    struct contact recipient = {.party = letter->id.who};
    TRY(issuing_find(&l->issuing, &letter->id, plan));
    if (l->issuing.request.originals && plan->entry.state != ARCHIVE_FOUND) {
        return err_fail(&l->session.why, ERR_NOT_FOUND,
                        "--original: the archive has no %s %s; select only issued letters",
                        letter->id.kind, letter->id.number);
    }
    TRY(save_details(l, letter));
    TRY(issuing_decide(&l->issuing, plan));
    details_contact((struct details){plan->details.listed, true}, "sender", &sender);
    details_contact((struct details){plan->details.listed, true}, "recipient", &recipient);
    document_init(d, &(struct locale){plan->language, &l->arena}, &sender, &recipient);
    document_set_letterhead(d, l->issuing.letterhead, false);
    if (plan->no_payment) {
        document_withhold_payment(d);
    }
    document_fact(d, locale_word(&d->locale, LABEL_DATE), locale_date(&d->locale, letters_date(l)));
    if (plan->replaced_on != 0) {
        document_text(d, STYLE_NOTICE,
                      SAID(&d->locale, LABEL_REISSUED, locale_day(&d->locale, plan->replaced_on)));
    }
    if (json_object_get(plan->details.state, "debit_ended") != NULL) {
        document_text(d, STYLE_NOTICE, document_phrase(d, PHRASE_DEBIT_ENDED));
    }
    return err_ok();
}

err letters_is_archived(struct letters *l, const struct archive_id *id, bool *ret)
{
    struct issuing_plan plan;
    const err e = issuing_find(&l->issuing, id, &plan);
    *ret = plan.entry.state == ARCHIVE_FOUND;
    issuing_plan_done(&plan);
    return e;
}

int32_t letters_date(const struct letters *l)
{
    int32_t date = 0;
    details_day((struct details){l->plan.details.listed, true}, "date", &date);
    return date;
}

const char *letters_name(struct letters *l, const char *party)
{
    json_t *names = json_object_get(l->plan.details.listed, "names");
    const char *name = listed_contact(l, party).name;
    details_text((struct details){names, json_is_string(json_object_get(names, party))}, party,
                 &name);
    return name;
}

int32_t letters_keep_day(struct letters *l, const char *name, int32_t day)
{
    json_t *state = l->plan.details.state;
    details_day((struct details){state, json_object_get(state, name) != NULL}, name, &day);
    return day;
}

/* Names each party once, and as many as fit. */
static void note_unaddressed(struct letters *l, const char *party)
{
    static const char MORE[] = ", …";
    char *names = l->first_unaddressed;
    const size_t size = strlen(names);
    const size_t room = sizeof l->first_unaddressed - size;
    const char *padded = arena_printf(&l->arena, " %s,", names);
    l->unaddressed++;
    if (strstr(padded, arena_printf(&l->arena, " %s,", party)) != NULL ||
        strstr(names, MORE) != NULL) {
        return;
    }
    const bool fits = size == 0 || strlen(", ") + strlen(party) + sizeof MORE <= room;
    snprintf(names + size, room, "%s%s", size > 0 && fits ? ", " : "", fits ? party : MORE);
}

static void keep_text(struct arena *a, const char **text)
{
    *text = arena_text(a, bytes_text(*text));
}

/* Moves the letter and its plan into its arena, which the queue takes over. */
static err enqueue(struct letters *l, const char *name)
{
    struct arena *a = &l->arena;
    const struct queued_letter letter = {.documents = arena_new(a, 1, sizeof(struct document)),
                                         .count = 1,
                                         .stem = output_stem(a, name),
                                         .plan = arena_new(a, 1, sizeof(struct issuing_plan))};
    *letter.documents = l->document;
    *letter.plan = l->plan;
    l->plan = (struct issuing_plan){.action = ISSUING_COPY};
    keep_text(a, &letter.plan->id.kind);
    keep_text(a, &letter.plan->id.number);
    keep_text(a, &letter.plan->id.who);
    keep_text(a, &letter.plan->id.facts);
    return letter_queue_add(l->queue, &letter);
}

err letters_end(struct letters *l, const char *name)
{
    struct document *d = &l->document;
    const struct contact *lacking = has_address(&d->sender) ? &d->recipient : &d->sender;
    if (!has_address(lacking)) {
        note_unaddressed(l, lacking->party);
    }
    document_text(d, STYLE_SMALL, d->sender.note);
    return enqueue(l, name);
}
