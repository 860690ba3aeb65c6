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
        (long long)b->relieved, (long long)b->fees, (long long)b->penalties,
        (long long)b->debt.open, (long long)b->debt.being_debited, b->objected, b->answered);
    for (const struct dues_instalment *i = b->debt.instalments; i != NULL; i = i->next) {
        state = arena_printf(a, "%s %d=%lld", state, i->due, (long long)i->amount);
    }
    for (const struct tax_correction *c = b->corrections; c != NULL; c = c->next) {
        state = arena_printf(a, "%s corrected=%d", state, c->day);
    }
    if (b->debt.moved > 0) {
        state = arena_printf(a, "%s moved=%lld on=%d", state, (long long)b->debt.moved,
                             b->debt.moved_on);
    }
    return b->debt.written_off == 0
               ? state
               : arena_printf(a, "%s written_off=%lld", state, (long long)b->debt.written_off);
}

/* `reminded` is the last instalment of a reminder, or NULL for a notice. */
static struct letter letter_of(struct arena *a, const struct tax_bill *b,
                               const struct dues_instalment *reminded)
{
    const char *facts = arena_printf(a, "year=%lld amount=%lld issued=%d", (long long)b->year,
                                     (long long)b->amount, b->issued);
    struct letter letter = {.id = {"notice", b->debt.id, b->debt.payer, facts},
                            .state = state_of(a, b),
                            .asks_payment = true};
    if (reminded == NULL) {
        letter.unprinted = " debited=";
    } else {
        letter.id.kind = "reminder";
        letter.id.number = arena_printf(a, "%s-%lld", b->debt.id, (long long)reminded->no);
    }
    return letter;
}

static err begin(struct letters *l, const struct tax_bill *b,
                 const struct dues_instalment *reminded, struct dues_case *ret)
{
    struct document *d = &l->document;
    const enum phrase title = reminded == NULL ? PHRASE_TAX_NOTICE : PHRASE_TAX_REMINDER;
    struct letter letter = letter_of(&l->arena, b, reminded);
    TRY(dues_of_bill(issuing_dues(&l->issuing, l->date), &b->debt, &l->arena, ret));
    letter.dues = ret;
    TRY(letters_begin(l, &letter));
    const char *year = locale_digits(d->locale.arena, b->year, 0, 0);
    document_title(d, PHRASE_WITH(d, title, kind_of(d, b), year));
    document_fact(d, document_phrase(d, PHRASE_TAX_NUMBER), b->debt.id);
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

static int64_t left_to_pay(const struct dues_case *dues)
{
    return dues->open > 0 ? dues->open : 0;
}

static void put_changes(struct document *d, const struct tax_bill *b, const struct dues_case *dues)
{
    const int64_t paid = b->amount - b->relieved + b->fees + b->penalties - b->debt.open;
    const int64_t surplus = b->received > paid ? b->received - paid : 0;
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_AMOUNT, b->amount);
    put_amount(d, STYLE_NORMAL, b->corrections == NULL ? PHRASE_TAX_RELIEF : PHRASE_TAX_CORRECTION,
               -b->relieved);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_FEES, b->fees);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_PENALTIES, b->penalties);
    put_amount(d, STYLE_NORMAL, paid + surplus < 0 ? PHRASE_TAX_OWED_AGAIN : PHRASE_TAX_PAID,
               -paid - surplus);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_SURPLUS, surplus);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_WRITTEN_OFF, -b->debt.written_off);
    put_amount(d, STYLE_NORMAL, PHRASE_CARRIED_CREDIT,
               left_to_pay(dues) - (b->debt.open - b->debt.written_off));
}

static void put_calculation(struct document *d, const struct tax_bill *b,
                            const struct dues_case *dues)
{
    const struct locale *locale = &d->locale;
    if (b->supplements != NULL) {
        document_text(d, STYLE_NORMAL,
                      PHRASE_WITH(d, PHRASE_TAX_SUPPLEMENT, b->supplements, b->reason->text));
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
    put_changes(d, b, dues);
    put_amount(d, STYLE_STRONG, PHRASE_TAX_OPEN, left_to_pay(dues));
    if (b->debt.written_off > 0) {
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
                        locale_money(locale, c->after), c->reason->text);
        document_text(d, STYLE_NORMAL, text);
        if (c->of_tax) {
            document_text(d, STYLE_NORMAL,
                          PHRASE_WITH(d, PHRASE_TAX_RECALCULATED, locale_money(locale, c->base),
                                      locale_money(locale, c->allowance),
                                      locale_rate(locale, c->rate),
                                      locale_money(locale, c->relief)));
        }
        if (c->supplement != NULL && strcmp(c->supplement, b->debt.id) != 0) {
            document_text(d, STYLE_NORMAL, PHRASE_WITH(d, PHRASE_TAX_BILLED_APART, c->supplement));
        }
    }
    if (lowered && b->debt.open <= b->debt.being_debited) {
        document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_TAX_EXCESS));
    }
}

/* The index of the first payment that is not ordered, or else their number. */
static size_t next_payment(const struct dues_case *dues)
{
    size_t i = 0;
    while (i < dues->count && dues->payments[i].ordered) {
        i++;
    }
    return i;
}

/* The schedule has the later instalments. It has no methods, so a transfer in place of a direct
 * debit is followed by the next debit. */
static void put_payments(struct document *d, const struct tax_bill *b, const struct dues_case *dues)
{
    size_t next = next_payment(dues);
    while (next + 1 < dues->count && dues->payments[next].debited_if_unpaid &&
           dues->payments[next + 1].cents > 0) {
        next++;
    }
    const bool has_schedule = b->debt.instalments != NULL && b->debt.instalments->next != NULL &&
                              next < dues->count && dues->payments[next].cents > 0;
    payment_put(d, dues->payments, has_schedule ? next + 1 : dues->count);
    if (!has_schedule) {
        return;
    }
    int64_t count = 0;
    for (size_t i = 0; i < dues->count; i++) {
        count += dues->payments[i].cents > 0;
    }
    if (count > 1 && !d->no_payment) { /* in the panel, which the e-mail repeats */
        DOCUMENT_ROW(d, STYLE_NORMAL,
                     PHRASE_WITH(d, PHRASE_TAX_PAYMENTS_LEFT,
                                 locale_digits(d->locale.arena, count, 0, 0),
                                 locale_money(&d->locale, left_to_pay(dues))));
    }
    /* A debit's day is a business day, so it may be after the due date. */
    const bool is_debited = !payment_any(dues->payments, dues->count, PAYMENT_TRANSFER) &&
                            payment_any(dues->payments, dues->count, PAYMENT_DEBIT);
    document_table(d, "lr");
    DOCUMENT_ROW(d, STYLE_HEADING,
                 document_phrase(d, is_debited ? PHRASE_TAX_DEBIT_DAY : PHRASE_TAX_INSTALMENT),
                 document_phrase(d, PHRASE_TAX_OPEN));
    for (const struct payment *p = dues->payments; p < dues->payments + dues->count; p++) {
        const int32_t day = p->day != NO_DAY ? p->day : p->due;
        if (p->cents > 0) {
            DOCUMENT_ROW(d, STYLE_NORMAL, day == NO_DAY ? "" : locale_day(&d->locale, day),
                         locale_money(&d->locale, p->cents));
        }
    }
}

static void put_objection(struct document *d, const struct tax_bill *b, int32_t today)
{
    const struct locale *locale = &d->locale;
    const char *text = NULL;
    if (b->answered != NO_DAY) {
        text = PHRASE_WITH(d, b->upheld ? PHRASE_TAX_UPHELD : PHRASE_TAX_REJECTED,
                           locale_day(locale, b->objected), locale_day(locale, b->answered),
                           b->answer->text);
    } else if (b->objected != NO_DAY) {
        text = PHRASE_WITH(d, PHRASE_TAX_OBJECTED, locale_day(locale, b->objected));
    } else if (b->object_by >= today) {
        const char *site = d->letterhead->website;
        text = PHRASE_WITH(d, site[0] == '\0' ? PHRASE_TAX_MAY_OBJECT : PHRASE_TAX_MAY_OBJECT_AT,
                           locale_day(locale, b->object_by), site);
    }
    document_text(d, STYLE_NORMAL, text);
}

/* The new term never ends before the bill's own. */
static void put_moved(struct document *d, const struct tax_bill *b, const struct dues_case *dues)
{
    size_t first = 0;
    while (first < dues->count && dues->payments[first].cents <= 0) { /* a refund under way */
        first++;
    }
    const int32_t due = first < dues->count ? dues->payments[first].due : NO_DAY;
    const int32_t last_day = due > b->debt.replace_by ? due : b->debt.replace_by;
    document_text(d, STYLE_NOTICE,
                  PHRASE_WITH(d, PHRASE_TAX_MOVED, locale_money(&d->locale, b->debt.moved),
                              locale_day(&d->locale, b->debt.moved_on),
                              locale_day(&d->locale, last_day)));
}

static err write_notice(struct letters *l, const struct tax_bill *b)
{
    struct document *d = &l->document;
    struct dues_case dues;
    TRY(begin(l, b, NULL, &dues));
    if (b->relieved > 0 && l->plan.replaced_on != 0) { /* the e-mail has no calculation */
        document_text(
            d, STYLE_NOTICE,
            PHRASE_WITH(d, PHRASE_TAX_RELIEF_COUNTED, locale_money(&d->locale, b->relieved)));
    }
    if (b->debt.moved > 0 && b->debt.replace_by >= letters_date(l) && left_to_pay(&dues) > 0) {
        put_moved(d, b, &dues);
    }
    put_calculation(d, b, &dues);
    put_corrections(d, b);
    put_payments(d, b, &dues);
    put_objection(d, b, letters_date(l));
    l->total_cents += left_to_pay(&dues);
    return letters_end(l, arena_printf(d->locale.arena, "notice-%s", b->debt.id));
}

static bool is_reminded(const struct tax_bill *b, const struct dues_instalment *i)
{
    return i->pay_by != NO_DAY && dues_bill_fallen_due(&b->debt, i->due) > 0;
}

static err write_reminder(struct letters *l, const struct tax_bill *b)
{
    struct document *d = &l->document;
    const struct dues_instalment *missed = NULL;
    for (const struct dues_instalment *i = b->debt.instalments; i != NULL; i = i->next) {
        if (is_reminded(b, i)) {
            missed = i;
        }
    }
    if (missed == NULL) {
        return err_ok();
    }
    struct dues_case dues;
    TRY(begin(l, b, missed, &dues));
    const size_t next = next_payment(&dues);
    const size_t shown = next < dues.count ? next + 1 : next;
    int64_t cents = 0;
    for (struct payment *p = dues.payments; p < dues.payments + shown; p++) {
        cents += p->cents;
        if (p->ordered && p->day < letters_date(l)) { /* still open, so its day was not kept */
            p->day = NO_DAY;
        }
    }
    if (cents <= 0) {
        cents = 0;
    }
    document_text(d, STYLE_NORMAL,
                  PHRASE_WITH(d, PHRASE_TAX_MISSED, locale_day(&d->locale, missed->due)));
    document_table(d, "lr");
    put_changes(d, b, &dues);
    put_amount(d, STYLE_NORMAL, PHRASE_TAX_LATER, cents - left_to_pay(&dues));
    put_amount(d, STYLE_STRONG, PHRASE_TAX_OPEN, cents);
    put_corrections(d, b);
    payment_put(d, dues.payments, shown);
    document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_TAX_CONSEQUENCES));
    put_objection(d, b, letters_date(l));
    l->total_cents += cents;
    return letters_end(l, arena_printf(d->locale.arena, "reminder-%s", b->debt.id));
}

/* Also those that have been paid since. The archive supplies their content. */
static err copy_reminders(struct letters *l, const struct tax_bill *b)
{
    for (const struct dues_instalment *i = b->debt.instalments; i != NULL; i = i->next) {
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
static err check_account(struct letters *l)
{
    const char *given = contacts_find(&l->issuing.list.people, l->issuing.issuer, &l->arena).iban;
    char iban[SEPA_ID_SIZE];
    if (given != NULL && given[0] != '\0' && iban_parse(given, iban) != NULL) {
        return err_fail(&l->session.why, ERR_INVALID,
                        "payment instructions need a valid IBAN in the column 'iban': %s",
                        l->issuing.issuer);
    }
    return err_ok();
}

static err write_notices(struct letters *l)
{
    TRY(check_account(l));
    return tax_roll_each(l, false, write_notice);
}

static err write_reminders(struct letters *l)
{
    TRY(check_account(l));
    return tax_roll_each(l, true, l->issuing.request.originals ? copy_reminders : write_reminder);
}

const struct letter_kind LETTER_TAX_NOTICE = {"tax-notice", "office", write_notices, false};
const struct letter_kind LETTER_TAX_REMINDER = {"tax-reminder", "office", write_reminders, false};
