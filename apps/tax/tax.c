/* Tax notices and reminders. */
#include "apps/tax/letter_kinds.h"

#include "apps/common/letters/letters.h"
#include "apps/common/people/contacts.h"
#include "apps/formats/bank/sepa.h"
#include "apps/tax/tax_roll.h"

static const char *kind_of(const struct document *d, const struct tax_bill *b)
{
    return strcmp(b->kind, "land") == 0    ? document_phrase(d, PHRASE_TAX_LAND)
           : strcmp(b->kind, "waste") == 0 ? document_phrase(d, PHRASE_TAX_WASTE)
           : strcmp(b->kind, "stay") == 0  ? document_phrase(d, PHRASE_TAX_STAY)
                                           : b->kind;
}

/* Archives store this text: a change would reissue all their letters. */
static const char *state_of(struct arena *a, const struct tax_bill *b)
{
    const char *state = arena_printf(
        a, "relieved=%lld fees=%lld penalties=%lld open=%lld debited=%lld objected=%d answered=%d",
        (long long)b->relieved, (long long)b->fees, (long long)b->penalties, (long long)b->open,
        (long long)b->being_debited, b->objected, b->answered);
    for (const struct tax_instalment *i = b->instalments; i != NULL; i = i->next) {
        state = arena_printf(a, "%s %d=%lld", state, i->due, (long long)i->amount);
    }
    for (const struct tax_correction *c = b->corrections; c != NULL; c = c->next) {
        state = arena_printf(a, "%s corrected=%d", state, c->day);
    }
    return b->written_off == 0
               ? state
               : arena_printf(a, "%s written_off=%lld", state, (long long)b->written_off);
}

/* `reminded` is the last instalment of a reminder, or NULL for a notice. */
static struct letter letter_of(struct arena *a, const struct tax_bill *b,
                               const struct tax_instalment *reminded)
{
    const char *facts = arena_printf(a, "year=%lld amount=%lld issued=%d", (long long)b->year,
                                     (long long)b->amount, b->issued);
    struct letter letter = {
        .id = {"notice", b->id, b->payer, facts}, .state = state_of(a, b), .asks_payment = true};
    if (reminded != NULL) {
        letter.id.kind = "reminder";
        letter.id.number = arena_printf(a, "%s-%lld", b->id, (long long)reminded->no);
    }
    return letter;
}

static err begin(struct letters *l, const struct tax_bill *b, const struct tax_instalment *reminded)
{
    struct document *d = &l->document;
    const enum phrase title = reminded == NULL ? PHRASE_TAX_NOTICE : PHRASE_TAX_REMINDER;
    const struct letter letter = letter_of(&l->arena, b, reminded);
    TRY(letters_begin(l, &letter));
    const char *year = locale_digits(d->locale.arena, b->year, 0, 0);
    document_title(d, PHRASE_WITH(d, title, kind_of(d, b), year));
    document_fact(d, document_phrase(d, PHRASE_TAX_NUMBER), b->id);
    if (b->issued != NO_DAY && b->issued != letters_date(l)) {
        document_fact(d, document_phrase(d, PHRASE_TAX_ISSUED), locale_date(&d->locale, b->issued));
    }
    document_fact(d, document_phrase(d, PHRASE_TAX_OBJECT), b->object);
    return err_ok();
}

/* Leaves out a zero, unless it is a total. */
static void put_amount(struct document *d, enum document_style style, enum phrase label,
                       int64_t cents)
{
    if (cents != 0 || style == STYLE_STRONG) {
        DOCUMENT_ROW(d, style, document_phrase(d, label), locale_money(&d->locale, cents));
    }
}

static void put_changes(struct document *d, const struct tax_bill *b)
{
    const int64_t paid = b->amount - b->relieved + b->fees + b->penalties - b->open;
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_AMOUNT, b->amount);
    put_amount(d, STYLE_NORMAL, b->corrections == NULL ? PHRASE_TAX_RELIEF : PHRASE_TAX_CORRECTION,
               -b->relieved);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_FEES, b->fees);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_PENALTIES, b->penalties);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_PAID, -paid);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_DEBITED, -b->being_debited);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_WRITTEN_OFF, -b->written_off);
}

static int64_t left_to_pay(const struct tax_bill *b)
{
    return b->open - b->being_debited - b->written_off;
}

/* What is unpaid up to this instalment, as in the contract's clause 20; NULL: of the whole bill. */
static int64_t due_through(const struct tax_bill *b, const struct tax_instalment *last)
{
    int64_t cents = b->open - b->being_debited;
    for (const struct tax_instalment *i = last == NULL ? NULL : last->next; i != NULL;
         i = i->next) {
        cents -= i->amount;
    }
    cents = cents < left_to_pay(b) ? cents : left_to_pay(b);
    return cents > 0 ? cents : 0;
}

static const char *in_fours(struct arena *a, const char *text)
{
    const char *groups = "";
    for (size_t i = 0; i < strlen(text); i += 4) {
        groups = arena_printf(a, "%s%s%.4s", groups, i == 0 ? "" : " ", text + i);
    }
    return groups;
}

static void put_payment(struct document *d, const struct tax_bill *b, struct payment p, bool debit)
{
    char reference[SEPA_ID_SIZE];
    p.reference = sepa_reference(b->id, reference) ? in_fours(d->locale.arena, reference) : b->id;
    if (debit) {
        p.due = sepa_business_day(p.due);
        payment_put_debit(d, &p);
    } else {
        payment_put_transfer(d, &p);
    }
}

static void put_calculation(struct document *d, const struct tax_bill *b)
{
    const struct locale *locale = &d->locale;
    if (b->supplements != NULL) {
        document_text(d, STYLE_NORMAL,
                      PHRASE_WITH(d, PHRASE_TAX_SUPPLEMENT, b->supplements, b->reason));
    }
    document_table(d, "lr");
    if (b->base_day != NO_DAY) {
        DOCUMENT_ROW(d, STYLE_NORMAL,
                     PHRASE_WITH(d, PHRASE_TAX_BASE, locale_date(locale, b->base_day)),
                     locale_money(locale, b->base));
        put_amount(d, STYLE_NORMAL, PHRASE_TAX_ALLOWANCE, -b->allowance);
        DOCUMENT_ROW(d, STYLE_NORMAL, document_phrase(d, PHRASE_TAX_RATE),
                     arena_printf(locale->arena, "× %s", locale_rate(locale, b->rate)));
    }
    put_changes(d, b);
    put_amount(d, STYLE_STRONG, PHRASE_TAX_OPEN, left_to_pay(b));
    if (b->written_off > 0) {
        document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_TAX_NOT_COLLECTED));
    }
}

static void put_corrections(struct document *d, const struct tax_bill *b)
{
    const struct locale *locale = &d->locale;
    bool lowered = false;
    for (const struct tax_correction *c = b->corrections; c != NULL; c = c->next) {
        lowered |= c->of_tax && c->after < c->before;
        const char *text =
            PHRASE_WITH(d, c->of_tax ? PHRASE_TAX_CORRECTED : PHRASE_TAX_WAIVER_CORRECTED,
                        locale_day(locale, c->day), locale_money(locale, c->before),
                        locale_money(locale, c->after), c->reason);
        document_text(d, STYLE_NORMAL, text);
        if (c->of_tax) {
            document_text(d, STYLE_NORMAL,
                          PHRASE_WITH(d, PHRASE_TAX_RECALCULATED, locale_money(locale, c->base),
                                      locale_money(locale, c->allowance),
                                      locale_rate(locale, c->rate),
                                      locale_money(locale, c->relief)));
        }
        if (c->supplement != NULL && strcmp(c->supplement, b->id) != 0) {
            document_text(d, STYLE_NORMAL, PHRASE_WITH(d, PHRASE_TAX_BILLED_APART, c->supplement));
        }
    }
    if (lowered && b->open <= b->being_debited) {
        document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_TAX_EXCESS));
    }
}

static void put_schedule(struct document *d, const struct tax_bill *b)
{
    int64_t earlier = 0;
    document_table(d, "lr");
    DOCUMENT_ROW(d, STYLE_HEADING, document_phrase(d, PHRASE_TAX_INSTALMENT),
                 document_phrase(d, PHRASE_TAX_OPEN));
    for (const struct tax_instalment *i = b->instalments; i != NULL; i = i->next) {
        const int64_t cents = due_through(b, i) - earlier;
        if (cents > 0) {
            DOCUMENT_ROW(d, STYLE_NORMAL, locale_day(&d->locale, i->due),
                         locale_money(&d->locale, cents));
        }
        earlier += cents;
    }
}

static void put_next_payment(struct document *d, const struct tax_bill *b, int32_t today)
{
    const struct tax_instalment *i = b->instalments;
    while (i != NULL && (due_through(b, i) == 0 || (i->next != NULL && i->next->due < today))) {
        i = i->next;
    }
    if (i == NULL) {
        return;
    }
    const bool overdue = i->due < today;
    put_payment(d, b,
                (struct payment){.cents = due_through(b, i), .due = overdue ? NO_DAY : i->due},
                !overdue && payment_has_mandate(d));
    if (b->instalments->next != NULL) {
        put_schedule(d, b);
    }
}

static void put_objection(struct document *d, const struct tax_bill *b, int32_t today)
{
    const struct locale *locale = &d->locale;
    const char *text = NULL;
    if (b->answered != NO_DAY) {
        text = PHRASE_WITH(d, b->upheld ? PHRASE_TAX_UPHELD : PHRASE_TAX_REJECTED,
                           locale_day(locale, b->objected), locale_day(locale, b->answered),
                           b->answer);
    } else if (b->objected != NO_DAY) {
        text = PHRASE_WITH(d, PHRASE_TAX_OBJECTED, locale_day(locale, b->objected));
    } else if (b->object_by >= today) {
        text = PHRASE_WITH(d, PHRASE_TAX_MAY_OBJECT, locale_day(locale, b->object_by));
    }
    document_text(d, STYLE_NORMAL, text);
}

static err write_notice(struct letters *l, const struct tax_bill *b)
{
    struct document *d = &l->document;
    TRY(begin(l, b, NULL));
    put_calculation(d, b);
    put_corrections(d, b);
    put_next_payment(d, b, letters_date(l));
    put_objection(d, b, letters_date(l));
    l->total_cents += due_through(b, NULL);
    return letters_end(l, arena_printf(d->locale.arena, "notice-%s", b->id));
}

static bool is_reminded(const struct tax_bill *b, const struct tax_instalment *i)
{
    return i->pay_by != NO_DAY && due_through(b, i) > 0;
}

static int32_t next_deadline(const struct tax_bill *b, int32_t today)
{
    for (const struct tax_instalment *i = b->instalments; i != NULL; i = i->next) {
        if (is_reminded(b, i) && i->pay_by >= today) {
            return i->pay_by;
        }
    }
    return NO_DAY;
}

static err write_reminder(struct letters *l, const struct tax_bill *b)
{
    struct document *d = &l->document;
    const struct tax_instalment *missed = NULL;
    for (const struct tax_instalment *i = b->instalments; i != NULL; i = i->next) {
        missed = is_reminded(b, i) ? i : missed;
    }
    if (missed == NULL) {
        return err_ok();
    }
    TRY(begin(l, b, missed));
    const struct payment p = {.cents = due_through(b, missed),
                              .due = next_deadline(b, letters_date(l))};
    document_text(d, STYLE_NORMAL,
                  PHRASE_WITH(d, PHRASE_TAX_MISSED, locale_day(&d->locale, missed->due)));
    document_table(d, "lr");
    put_changes(d, b);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_LATER, p.cents - due_through(b, NULL));
    put_amount(d, STYLE_STRONG, PHRASE_TAX_OPEN, p.cents);
    put_corrections(d, b);
    put_payment(d, b, p, false);
    document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_TAX_CONSEQUENCES));
    put_objection(d, b, letters_date(l));
    l->total_cents += p.cents;
    return letters_end(l, arena_printf(d->locale.arena, "reminder-%s", b->id));
}

/* Also those that have been paid since. The archive supplies their content. */
static err copy_reminders(struct letters *l, const struct tax_bill *b)
{
    for (const struct tax_instalment *i = b->instalments; i != NULL; i = i->next) {
        const struct letter letter = letter_of(&l->arena, b, i);
        bool archived = false;
        TRY(letters_is_archived(l, &letter.id, &archived));
        if (archived) {
            TRY(letters_begin(l, &letter));
            TRY(letters_end(l, arena_printf(&l->arena, "reminder-%s", letter.id.number)));
        }
    }
    return err_ok();
}

/* A typing error would be on every letter, and only show in the missing QR code. */
static void check_account(struct letters *l)
{
    const char *given = contacts_find(&l->issuing.list.people, l->issuing.issuer, &l->arena).iban;
    char iban[SEPA_ID_SIZE];
    if (given != NULL && given[0] != '\0' && iban_parse(given, iban) != NULL) {
        complain(EXIT_DONE, "payment instructions need a valid IBAN in the column 'iban': %s",
                 l->issuing.issuer);
    }
}

static err write_notices(struct letters *l)
{
    check_account(l);
    return tax_roll_each(l, false, write_notice);
}

static err write_reminders(struct letters *l)
{
    check_account(l);
    return tax_roll_each(l, true, l->issuing.request.originals ? copy_reminders : write_reminder);
}

const struct letter_kind LETTER_TAX_NOTICE = {"tax-notice", "office", write_notices, false};
const struct letter_kind LETTER_TAX_REMINDER = {"tax-reminder", "office", write_reminders, false};
