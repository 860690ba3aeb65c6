#include "apps/formats/bank/csv.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "apps/formats/bank/balances.h"
#include "apps/formats/bank/columns.h"
#include "apps/formats/bank/returns.h"
#include "apps/formats/bank/sepa.h"
#include "apps/formats/bank/statement.h"
#include "apps/formats/table/moment.h"
#include "apps/formats/table/number.h"
#include "apps/formats/table/workbook.h"

enum { DAY_S = 86400 };

static const char CREDITS[] = "c cr crdt credit h haben eingang gutschrift bij in";
static const char DEBITS[] = "d dr dbit debit s soll ausgang belastung af out";
static const char PENDING[] =
    "pending pdng vorgemerkt offen attente venir behandeling declined "
    "reverted failed cancelled rejected abgelehnt refuse geweigerd "
    "canceled denied ausstehend storniert annule annulee refusee geannuleerd "
    "processing progress scheduled reserved cours bearbeitung reserviert verwerking afwachting "
    "gereserveerd rejete rejetee";
static const char BOOKED[] =
    "book booked completed complete executed posted settled cleared paid processed success ok "
    "gebucht ausgefuhrt abgeschlossen comptabilise comptabilisee execute executee effectue "
    "effectuee termine terminee valide validee geboekt uitgevoerd verwerkt voltooid geaccepteerd";
static const char NEGATIONS[] = "not nicht non pas niet";
static const char BALANCES[] =
    "anfangssaldo endsaldo kontostand saldo solde balance beginsaldo eindsaldo";

struct reader {
    struct camt *camt;
    struct columns *columns;
    struct columns trial;
    struct table table;
    struct camt_statement statement;
    size_t rows_tried;
    uint64_t first_line; /* of the entries; 0: no header was found */
    bool headerless;
    struct signs signs;
    bool orders[3];            /* by enum meter_dates: some date shows it */
    bool has_negative;         /* some amount has a sign */
    bool debit_signs[2];       /* some debit is written without, or with, a minus sign */
    bool has_own;              /* some row is of the account */
    char doubted[HEADING_MAX]; /* the last unknown status that was reported */
    struct balances balances;
};

/* ---- cells ---- */

static struct cell cell_of(const struct reader *r, const struct row *row, enum bank_field field)
{
    const struct cell empty = {.text = bytes_text("")};
    const size_t at = r->columns->at[field];
    return at == 0 || at > row->count || number_blank(row->cells[at - 1].text) ? empty
                                                                               : row->cells[at - 1];
}

static bool is_one_of(struct bytes text, const char *words)
{
    char folded[HEADING_MAX];
    return words_have(words, words_fold(text, folded));
}

static bool has_one_of(struct bytes text, const char *words)
{
    char folded[HEADING_MAX];
    words_fold(text, folded);
    for (char *rest = folded; rest != NULL;) {
        if (words_have(words, strsep(&rest, " "))) {
            return true;
        }
    }
    return false;
}

/* Removes the mark from either end. */
static bool strip(struct bytes *text, const char *mark)
{
    const size_t size = strlen(mark);
    const char *data = (const char *)text->data;
    const bool first = text->size >= size && strncasecmp(data, mark, size) == 0;
    if (!first && (text->size < size || strncasecmp(data + text->size - size, mark, size) != 0)) {
        return false;
    }
    *text = bytes_of(data + (first ? size : 0), text->size - size);
    return true;
}

/* The number without currency and sign: "-12,50 EUR", "12,50-", "(12.50)", "12,50 S". */
static struct bytes bare_number(struct bytes text, bool *ret_negative)
{
    static const char *const MARKS[] = {"EUR", "€", " ", "\u00a0", "\u202f", "+", "'"};
    bool positive = false;
    *ret_negative = false;
    for (size_t before = 0; before != text.size;) {
        before = text.size;
        for (size_t i = 0; i < sizeof MARKS / sizeof *MARKS; i++) {
            (void)strip(&text, MARKS[i]);
        }
        if (!positive && !*ret_negative) {
            positive = strip(&text, "H") || strip(&text, "CR");
            *ret_negative =
                !positive &&
                (strip(&text, "-") || strip(&text, "\u2212") || strip(&text, "\u2013") ||
                 strip(&text, " S") || strip(&text, "DR") ||
                 (text.size > 2 && text.data[0] == '(' && strip(&text, ")") && strip(&text, "(")));
        }
    }
    return text;
}

static bool parse_cents(const struct signs *file, struct cell cell, int64_t *ret)
{
    struct decimal d;
    struct signs own = {0};
    bool negative = false;
    bool rounded = false;
    const struct bytes text = bare_number(cell.text, &negative);
    number_count_separators(&own, text);
    const bool unclear = !cell.number && own.unclear[0] + own.unclear[1] > 0; /* 1.250 */
    if (unclear && (file->decimal[0] > 0) == (file->decimal[1] > 0)) {
        return false;
    }
    const bool cents_comma = text.size > 3 && memchr(text.data + text.size - 3, ',', 2) != NULL;
    const bool comma =
        unclear ? file->decimal[1] > 0 : cents_comma || own.decimal[1] + own.groups[0] > 0;
    if (!(cell.number ? decimal_parse(text, &d) : number_parse(text, comma ? ',' : '.', &d)) ||
        d.negative || !decimal_to_mwh(cell.number ? decimal_of_sheet(d) : d, 100, ret, &rounded) ||
        rounded || *ret > STATEMENT_CENTS_MAX) {
        return false;
    }
    if (negative) {
        *ret = -*ret;
    }
    return true;
}

bool csv_cents(struct bytes text, int64_t *ret)
{
    return parse_cents(&(struct signs){0}, (struct cell){.text = text}, ret);
}

/* Of a time, the day that the bank wrote. */
static bool parse_day(const struct reader *r, struct cell cell, int32_t *ret)
{
    struct moment m;
    const bool slashes = cell.text.size > 0 && memchr(cell.text.data, '/', cell.text.size) != NULL;
    if (cell.text.size > 10 && cell.text.data[4] == '-' && !isdigit(cell.text.data[10])) {
        cell.text.size = 10;
    }
    if (!moment_parse(&cell, slashes ? r->columns->dates_found : METER_DATES_DMY, r->table.date1904,
                      &m) ||
        !m.date || m.absolute || m.s < 0) {
        return false;
    }
    *ret = (int32_t)(m.s / DAY_S);
    return true;
}

/* ---- the header ---- */

static bool has_digit(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (isdigit(text.data[i])) {
            return true;
        }
    }
    return false;
}

/* Keeps the header, or else the widest row, from which the user can choose the columns. */
static bool try_header(void *ctx, const struct row *row)
{
    struct reader *r = ctx;
    bool found = columns_find(&r->trial, row->cells, row->count);
    found = found && row->cells[r->trial.at[BANK_DATE] - 1].text.size > 0;
    if (found || r->trial.heading_count > r->columns->heading_count) {
        *r->columns = r->trial;
        r->statement.at.line = row->line;
    }
    if (found) {
        const struct bytes date = cell_of(r, row, BANK_DATE).text;
        r->headerless = date.size > 0 && isdigit(date.data[0]);
        r->first_line = row->line + !r->headerless;
    }
    return !found && ++r->rows_tried <= CSV_TITLE_ROWS_MAX;
}

static bool find_header(struct reader *r, struct table t)
{
    struct findings ignored = {0}; /* the separator may be wrong */
    r->table = t;
    r->rows_tried = r->first_line = 0;
    table_each(&t, &ignored, try_header, r);
    findings_done(&ignored);
    return r->first_line > 0;
}

static bool check_header(struct reader *r)
{
    const struct columns *c = r->columns;
    struct findings *f = r->camt->findings;
    const struct place *at = &r->statement.at;
    bool valid = true;
    for (enum bank_field i = 0; i < BANK_FIELDS; i++) {
        if (c->given[i] != NULL && c->given[i][0] != '\0' && c->at[i] == 0) {
            find_fault(f, at, bytes_text(c->given[i]),
                       "the table has no such column; choose another with --column %s=HEADING",
                       columns_field_name(i));
            findings_suggest(f, "column", NULL);
            valid = false;
        } else if (c->ambiguous[i]) {
            find_fault(f, at, bytes_text(c->headings[c->at[i] - 1]),
                       "several columns have this heading; choose one with --column %s=NUMBER",
                       columns_field_name(i));
            findings_suggest(f, "column", NULL);
            valid = false;
        }
    }
    if (valid && r->first_line == 0) {
        find_fault(f, at, bytes_of(NULL, 0),
                   "not camt or MT940, and no columns for date and amount were recognized; for a "
                   "table, give --column date=HEADING --column amount=HEADING, or their numbers");
        findings_suggest(f, "column", NULL);
    }
    return valid && r->first_line > 0;
}

/* ---- rows ---- */

/* The decimal sign and the order of day and month hold for the whole file. */
static bool survey_row(void *ctx, const struct row *row)
{
    struct reader *r = ctx;
    if (row->line < r->first_line) {
        return true;
    }
    for (enum bank_field f = BANK_AMOUNT; f <= BANK_DEBIT; f++) {
        const struct cell cell = cell_of(r, row, f);
        bool negative = false;
        const struct bytes text = bare_number(cell.text, &negative);
        if (!cell.number) {
            number_count_separators(&r->signs, text);
        }
        r->has_negative |= negative;
    }
    r->orders[moment_order(cell_of(r, row, BANK_DATE).text)] = true;
    return ++r->rows_tried <= CAMT_ITEMS_MAX;
}

/* Totals, balances, notes and repeated headers. */
static bool is_remark(const struct reader *r, const struct row *row, bool dated)
{
    char folded[HEADING_MAX];
    size_t filled = 0;
    bool labelled = false;
    for (size_t i = 0; i < row->count; i++) {
        const struct bytes text = row->cells[i].text;
        filled += text.size > 0;
        labelled =
            labelled || (dated ? is_one_of(text, "anfangssaldo endsaldo")
                               : has_one_of(text, BALANCES) || words_sum(words_fold(text, folded)));
    }
    const struct bytes date = cell_of(r, row, BANK_DATE).text;
    if (dated || (date.size > 0 && isdigit(date.data[0]) && filled > 1)) {
        return dated && labelled && cell_of(r, row, BANK_NAME).text.size == 0;
    }
    return labelled || !(has_digit(cell_of(r, row, BANK_AMOUNT).text) ||
                         has_digit(cell_of(r, row, BANK_CREDIT).text) ||
                         has_digit(cell_of(r, row, BANK_DEBIT).text));
}

/* Banks write debits with or without a minus sign. In a file with both, one marks reversals. */
static int64_t as_debit(struct reader *r, const struct place *at, int64_t cents)
{
    if (cents != 0 && r->debit_signs[cents > 0]) {
        find_fault(r->camt->findings, at, bytes_of(NULL, 0),
                   "debits appear with and without a minus sign; enter reversals as credits");
    } else if (cents != 0) {
        r->debit_signs[cents < 0] = true;
    }
    return cents > 0 ? -cents : cents;
}

/* Amounts without signs must not all be read as credits when an unmapped column has the sign. */
static void apply_direction(struct reader *r, const struct row *row, const struct place *at,
                            int64_t *cents)
{
    const struct columns *c = r->columns;
    const size_t column = c->at[BANK_DIRECTION];
    if (column > 0) {
        const struct bytes text =
            column > row->count ? bytes_text("") : row->cells[column - 1].text;
        if (is_one_of(text, DEBITS) || bytes_equal(text, bytes_text("-"))) {
            if (c->at[BANK_DEBIT] <= 0 || *cents >= 0) {
                *cents = as_debit(r, at, *cents);
            }
        } else if (*cents < 0 ||
                   !(is_one_of(text, CREDITS) || bytes_equal(text, bytes_text("+")))) {
            find_fault(r->camt->findings, at, text,
                       "the direction must be credit or debit, and agree with the amount's sign");
        }
    } else if (!r->has_negative && c->at[BANK_AMOUNT] > 0 && c->given[BANK_DIRECTION] == NULL) {
        for (size_t i = 0; i < row->count; i++) {
            if (is_one_of(row->cells[i].text, DEBITS)) {
                find_fault(r->camt->findings, at, row->cells[i].text,
                           "no amount has a sign; if this marks a debit, give --column "
                           "direction=%zu, otherwise --column direction=",
                           i + 1);
                findings_suggest(r->camt->findings, "column", NULL);
            }
        }
    }
}

static int64_t read_amount(struct reader *r, const struct row *row, const struct place *at)
{
    int64_t sum = 0;
    size_t filled = 0;
    size_t nonzero = 0;
    for (enum bank_field f = BANK_AMOUNT; f <= BANK_DEBIT; f++) {
        const struct cell cell = cell_of(r, row, f);
        int64_t cents = 0;
        if (cell.text.size > 0 && !parse_cents(&r->signs, cell, &cents)) {
            find_fault(r->camt->findings, at, cell.text,
                       "an amount in euros with up to two decimals is expected, such as 1250.00");
            return 0;
        }
        filled += cell.text.size > 0;
        nonzero += cents != 0;
        sum += f == BANK_DEBIT ? as_debit(r, at, cents) : cents;
    }
    const bool one_sided = (r->columns->at[BANK_CREDIT] == 0) != (r->columns->at[BANK_DEBIT] == 0);
    if (filled == 0 || nonzero > 1 || (nonzero == 0 && one_sided)) {
        find_fault(r->camt->findings, at, bytes_of(NULL, 0),
                   "this row must have exactly one amount; check the columns for amount, credit "
                   "and debit");
        return 0;
    }
    apply_direction(r, row, at, &sum);
    return sum;
}

/* Tags in these columns stay text, because a name or IBAN would change the row's reference. */
static void read_further_texts(const struct reader *r, const struct row *row,
                               struct camt_payment *p)
{
    const size_t size = strlen(p->text);
    for (size_t i = 0; i < row->count && i < r->columns->heading_count; i++) {
        if (r->columns->has_text[i]) {
            statement_append(p->text, sizeof p->text, statement_trim(row->cells[i].text));
        }
    }
    p->appended = (int64_t)(strlen(p->text) - size);
}

static void read_reason(struct bytes text, struct camt_payment *p)
{
    char upper[sizeof p->text];
    KEEP(upper, text);
    for (char *c = upper; *c != '\0'; c++) {
        *c = (char)toupper((unsigned char)*c);
    }
    const char *reason = return_code_in(bytes_text(upper));
    if (reason != NULL) {
        KEEP(p->reason, bytes_text(reason));
    }
}

/* 0 if the cell has no amount. */
static int64_t unsigned_cents(const struct reader *r, const struct row *row, enum bank_field field)
{
    int64_t cents = 0;
    return parse_cents(&r->signs, cell_of(r, row, field), &cents) ? llabs(cents) : 0;
}

/* Only the bank writes type and reason, so a payer cannot make a payment a fee or a return. */
static void read_payment(const struct reader *r, const struct row *row, struct camt_payment *p)
{
    const struct bytes type = cell_of(r, row, BANK_TYPE).text;
    const struct bytes reason = cell_of(r, row, BANK_REASON).text;
    char iban[2 * SEPA_ID_SIZE];
    KEEP(iban, cell_of(r, row, BANK_IBAN).text);
    if (iban_parse(iban, p->iban) != NULL || strcmp(p->iban, r->camt->iban) == 0) {
        p->iban[0] = '\0';
    }
    KEEP(p->name, cell_of(r, row, BANK_NAME).text);
    KEEP(p->end_to_end, cell_of(r, row, BANK_END_TO_END).text);
    KEEP(p->mandate, cell_of(r, row, BANK_MANDATE).text);
    KEEP(p->batch, cell_of(r, row, BANK_BATCH).text);
    statement_remittance(p, cell_of(r, row, BANK_TEXT).text);
    read_further_texts(r, row, p);
    p->fee = has_one_of(
        type, "fee fees entgelt entgelte entgeltabschluss abschluss gebuhren frais kosten");
    p->returned =
        has_one_of(type, "return returned rucklastschrift ruecklastschrift "
                         "ruckbelastung rueckbelastung retoure retouren impaye rejet stornering "
                         "ruckuberweisung rueckueberweisung retour ruckbuchung "
                         "rueckbuchung storno terugboeking retourboeking");
    read_reason(type, p);
    read_reason(reason, p);
    p->returned |= return_code_in(reason) != NULL;
    p->ordered = has_one_of(type, "batch sammel sammler sammellastschrift sammeluberweisung "
                                  "lastschrifteinzug verzamelbetaling");
    p->untyped = r->columns->at[BANK_MANDATE] == 0;
    p->charges = unsigned_cents(r, row, BANK_CHARGES);
    p->instructed = unsigned_cents(r, row, BANK_ORIGINAL);
}

static void follow_balance(struct reader *r, const struct row *row, int64_t cents)
{
    int64_t balance = 0;
    const bool is_stated = parse_cents(&r->signs, cell_of(r, row, BANK_BALANCE), &balance);
    balances_add(&r->balances, cents, is_stated ? &balance : NULL);
}

static void check_row(struct reader *r, const struct row *row, const struct place *at, bool dated)
{
    struct findings *f = r->camt->findings;
    const struct bytes date = cell_of(r, row, BANK_DATE).text;
    const struct bytes currency = cell_of(r, row, BANK_CURRENCY).text;
    const size_t width = r->columns->heading_count;
    if (!dated) {
        find_fault(f, at, date, "a day is expected, as 2026-07-01");
    } else if (r->columns->dates_found == METER_DATES_ASK && moment_doubtful(date)) {
        find_fault(f, at, date,
                   "the order of day and month is ambiguous; give --dates dmy or --dates mdy");
        findings_suggest(f, "dates", NULL);
    }
    if (currency.size > 0 && !is_one_of(currency, "eur euro") &&
        !bytes_equal(currency, bytes_text("€"))) {
        find_fault(f, at, currency, "not in euros");
    }
    if (r->table.sheet == NULL && width < COLUMNS_MAX && row->count > width &&
        row->cells[width].text.size > 0) {
        find_fault(
            f, at, row->cells[width].text,
            "this row has more cells than the header; quote cells that contain the separator");
    }
}

static bool is_unbooked(struct bytes status)
{
    return has_one_of(status, PENDING) ||
           (has_one_of(status, BOOKED) && has_one_of(status, NEGATIONS));
}

/* No list has every bank's words, and a pending row that is booked now is booked again later. */
static void check_status(struct reader *r, const struct row *row, const struct place *at)
{
    char folded[HEADING_MAX];
    const struct bytes status = cell_of(r, row, BANK_STATUS).text;
    words_fold(status, folded);
    if (folded[0] != '\0' && !has_one_of(status, BOOKED) && strcmp(folded, r->doubted) != 0) {
        find_fault(r->camt->findings, at, status,
                   "this unknown status may mean that the bank has not booked the row; export only "
                   "booked rows, and give --column status=");
        findings_suggest(r->camt->findings, "column", NULL);
        KEEP(r->doubted, bytes_text(folded));
    }
}

static bool take_row(void *ctx, const struct row *row)
{
    struct reader *r = ctx;
    const struct place at = {.file = r->statement.at.file, .line = row->line};
    const struct cell date = cell_of(r, row, BANK_DATE);
    const struct bytes account = cell_of(r, row, BANK_ACCOUNT).text;
    struct camt_entry e = {0};
    const bool dated = parse_day(r, date, &e.day);
    if (row->line < r->first_line) {
        return true;
    }
    if (is_unbooked(cell_of(r, row, BANK_STATUS).text) || has_one_of(date.text, PENDING)) {
        r->statement.pending++;
        return true;
    }
    if (is_remark(r, row, dated)) {
        find_note(r->camt->findings, &at, row->cells[0].text, "this row is not a payment; skipped");
        return true;
    }
    if (account.size > 0 && !statement_is_own(r->camt, account)) {
        return true;
    }
    r->has_own = true;
    check_row(r, row, &at, dated);
    check_status(r, row, &at);
    struct camt_payment p = {.cents = read_amount(r, row, &at)};
    read_payment(r, row, &p);
    follow_balance(r, row, p.cents);
    return statement_add_single(r->camt, &at, e, &p);
}

static void read_rows(struct reader *r)
{
    struct camt_statement *s = &r->statement;
    struct columns *c = r->columns;
    struct findings ignored = {0}; /* the second pass reports them */
    table_each(&r->table, &ignored, survey_row, r);
    findings_done(&ignored);
    c->dates_found = c->dates;
    if (c->dates == METER_DATES_ASK && r->orders[METER_DATES_DMY] != r->orders[METER_DATES_MDY]) {
        c->dates_found = r->orders[METER_DATES_DMY] ? METER_DATES_DMY : METER_DATES_MDY;
    }
    for (size_t i = 0; i < c->heading_count && r->headerless; i++) {
        snprintf(c->headings[i], HEADING_MAX, "%zu", i + 1);
    }
    columns_name_source(c, s->source, sizeof s->source);
    table_each(&r->table, r->camt->findings, take_row, r);
    s->has_balances = balances_find_ends(&r->balances, &s->opening, &s->closing);
    if (!balances_agree(&r->balances)) {
        find_fault(r->camt->findings, &s->at, bytes_of(NULL, 0),
                   "the balances do not follow from the amounts, so rows are missing or an amount "
                   "lacks its fee; export the table unfiltered, or download camt.053. If the "
                   "column is not the balance after each row, give --column balance=");
        findings_suggest(r->camt->findings, "column", NULL);
    }
    balances_done(&r->balances);
    if (r->has_own || r->camt->other[0] == '\0') {
        (void)statement_add(r->camt, *s);
    }
}

void csv_read_statement(struct camt *c, struct source *s, const char *name)
{
    struct columns proposed = {0};
    struct reader r = {
        .camt = c,
        .columns = c->columns != NULL ? c->columns : &proposed,
        .statement = {.at.file = name, .format = CAMT_TABLE, .first = c->entry_count}};
    const bool text = !workbook_known(s);
    struct workbook *w = text ? NULL : workbook_open(s, c->findings);
    size_t sheet = 0;
    r.columns->heading_count = 0;
    r.trial = *r.columns;
    for (const char *sign = ";\t,|"; text && *sign != '\0' && r.first_line == 0; sign++) {
        (void)find_header(&r, (struct table){.source = s, .separator = *sign});
    }
    for (; w != NULL && sheet < workbook_sheets(w) && r.first_line == 0; sheet++) {
        (void)find_header(&r, workbook_sheet(w, sheet));
    }
    if ((text || w != NULL) && check_header(&r)) {
        read_rows(&r);
        if (w != NULL && sheet < workbook_sheets(w)) {
            find_warning(c->findings, &r.statement.at, bytes_text(r.table.sheet),
                         "only this sheet was read");
        }
    }
    workbook_free(w);
}
