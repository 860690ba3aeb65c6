#include "apps/formats/bank/camt_xml.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/formats/bank/statement.h"
#include "base/mem.h"
#include "rules/model/civil.h"

enum { NAME_CHARS_MAX = 31 };
#define NOTHING bytes_of(NULL, 0)

/* An amount as it is read: its parts come one by one. */
struct amount {
    int64_t cents;
    int sign; /* 0: not said */
    bool there;
};

struct balance {
    char kind[8];
    struct amount amount;
    int32_t day;
    bool dated;
};

struct detail {
    struct camt_payment payment;
    struct amount own, booked, instructed, total_charges;
    char bank_ref[CAMT_BANK_REF_SIZE];
    char ibans[2][SEPA_ID_SIZE], names[2][SEPA_NAME_SIZE]; /* debtor, creditor */
};

struct entry {
    struct camt_entry entry;
    struct camt_payment shared; /* what it says of all its payments */
    struct amount amount, total_charges;
    char status[8];
    bool dated, vague;      /* vague: a detail has no amount in euros */
    int64_t charges[2];     /* said of the entry, and of its details */
    struct camt_payment of; /* the batch that the present details are of */
};

struct camt_xml {
    struct camt *camt;
    struct xml *xml;
    const char *name, *kind;
    char path[(XML_DEPTH_MAX + 1) * (NAME_CHARS_MAX + 1)];
    char message[CAMT_BANK_REF_SIZE];
    bool euros; /* the present element names no other currency */
    bool own, opened, closed, sound;
    struct camt_statement statement;
    struct balance balance;
    struct entry entry;
    struct detail detail;
    struct status_reader status;
};

/* ---- values ---- */

static void fault(struct camt_xml *r, struct bytes detail, const char *text)
{
    xml_find_place(r->xml);
    struct place at = {.file = r->name, .line = r->xml->line, .column = r->xml->column};
    find_fault(r->camt->findings, &at, detail, "%s", text);
    r->sound = false;
}

static bool is(const char *path, const char *one)
{
    return strcmp(path, one) == 0;
}

/* What follows the beginning, or NULL. */
static const char *below(const char *path, const char *beginning)
{
    size_t size = strlen(beginning);
    return strncmp(path, beginning, size) == 0 ? path + size : NULL;
}

static bool says(struct bytes text, const char *word)
{
    return bytes_equal(text, bytes_text(word));
}

static void keep_iban(char to[SEPA_ID_SIZE], struct bytes text)
{
    char typed[2 * SEPA_ID_SIZE];
    KEEP(typed, text);
    iban_compact(typed, to);
}

static bool read_cents(const struct camt_xml *r, struct bytes text, struct amount *ret)
{
    ret->there = r->euros && statement_cents(text, &ret->cents);
    if (!ret->there) {
        ret->cents = 0;
    }
    return ret->there;
}

/* Amt and CdtDbtInd of a balance or an entry. */
static void take_amount(struct camt_xml *r, const char *path, struct bytes text, struct amount *to)
{
    if (is(path, "Amt") && !read_cents(r, text, to)) {
        fault(r, text, r->euros ? "an amount to the cent is expected, as 12.50" : "not in euros");
    } else if (is(path, "CdtDbtInd")) {
        to->sign = says(text, "CRDT") - says(text, "DBIT");
    }
}

/* Of a time, the day that the bank wrote. */
static bool read_day(struct camt_xml *r, struct bytes text, int32_t *ret)
{
    if (text.size < 10 || civil_day_parse(bytes_of(text.data, 10), ret) != NUM_OK) {
        fault(r, text, "a day is expected, as 2026-07-01");
        return false;
    }
    return true;
}

static void stop_unless(struct camt_xml *r, bool added)
{
    if (!added) {
        r->sound = false;
        xml_stop(r->xml);
    }
}

static void add_payment(struct camt_xml *r, const struct camt_payment *p)
{
    stop_unless(r, statement_add_payment(r->camt, &r->statement.at, p));
}

/* ---- entries ---- */

/* Codes of ISO's list of bank transactions; NCHG, NCOM and NRTI begin those of German banks. */
static void take_code(const char *path, struct bytes text, struct camt_payment *p)
{
    if (is(path, "BkTxCd/Domn/Fmly/Cd")) {
        p->ordered |= says(text, "IDDT") || says(text, "ICDT");
    } else if (is(path, "BkTxCd/Domn/Fmly/SubFmlyCd")) {
        p->fee |= says(text, "CHRG") || says(text, "FEES") || says(text, "COMM");
        p->returned |= says(text, "UPDD") || says(text, "PRDD") || says(text, "RRTN");
    } else if (is(path, "BkTxCd/Prtry/Cd")) {
        p->fee |= bytes_has_prefix(text, bytes_text("NCHG")) ||
                  bytes_has_prefix(text, bytes_text("NCOM"));
        p->returned |= bytes_has_prefix(text, bytes_text("NRTI"));
    }
}

static void take_charge(struct camt_xml *r, const char *path, struct bytes text, int64_t *sum)
{
    struct amount a;
    if ((is(path, "Chrgs/Amt") || is(path, "Chrgs/Rcrd/Amt")) && read_cents(r, text, &a) &&
        *sum <= STATEMENT_CENTS_MAX) {
        *sum += a.cents;
    }
}

static void take_party(struct detail *d, const char *path, struct bytes text)
{
    static const char *const ROLES[] = {"RltdPties/Dbtr", "RltdPties/Cdtr"};
    for (size_t i = 0; i < 2; i++) {
        const char *rest = below(path, ROLES[i]);
        if (rest != NULL && is(rest, "Acct/Id/IBAN")) {
            keep_iban(d->ibans[i], text);
        } else if (rest != NULL && (is(rest, "/Nm") || is(rest, "/Pty/Nm"))) {
            KEEP(d->names[i], text);
        }
    }
}

static void take_detail(struct camt_xml *r, const char *path, struct bytes text)
{
    struct detail *d = &r->detail;
    struct camt_payment *p = &d->payment;
    if (is(path, "Refs/EndToEndId")) {
        KEEP(p->end_to_end, text);
    } else if (is(path, "Refs/MndtId")) {
        KEEP(p->mandate, text);
    } else if (is(path, "Refs/PmtInfId")) {
        KEEP(p->batch, text);
    } else if (is(path, "Refs/MsgId")) {
        KEEP(p->message, text);
    } else if (is(path, "Refs/AcctSvcrRef")) {
        KEEP(d->bank_ref, text);
    } else if (is(path, "Amt")) {
        (void)read_cents(r, text, &d->own);
    } else if (is(path, "CdtDbtInd")) {
        take_amount(r, path, text, &d->own);
    } else if (is(path, "AmtDtls/TxAmt/Amt")) {
        (void)read_cents(r, text, &d->booked);
    } else if (is(path, "AmtDtls/InstdAmt/Amt")) {
        (void)read_cents(r, text, &d->instructed);
    } else if (is(path, "Chrgs/TtlChrgsAndTaxAmt")) {
        (void)read_cents(r, text, &d->total_charges);
    } else if (is(path, "RmtInf/Ustrd") || is(path, "RmtInf/Strd/CdtrRefInf/Ref")) {
        statement_append(p->text, sizeof p->text, text);
    } else if (is(path, "AddtlTxInf") && p->text[0] == '\0') {
        KEEP(p->text, text);
    } else if (is(path, "RtrInf/Rsn/Cd") || is(path, "RtrInf/Rsn/Prtry")) {
        KEEP(p->reason, text);
        p->returned = true;
    }
    take_party(d, path, text);
    take_code(path, text, p);
    take_charge(r, path, text, &p->charges);
    take_charge(r, path, text, &r->entry.charges[1]);
}

/* A return keeps the roles of its original, so the other side is who has not our account. */
static void end_detail(struct camt_xml *r)
{
    struct detail *d = &r->detail;
    struct camt_payment *p = &d->payment;
    const struct amount *a = d->own.there ? &d->own : d->booked.there ? &d->booked : &d->instructed;
    int sign = d->own.sign != 0 ? d->own.sign : r->entry.amount.sign;
    size_t other = (sign > 0) != (p->returned || r->entry.shared.returned) ? 0 : 1;
    const bool ours[2] = {is(d->ibans[0], r->camt->iban), is(d->ibans[1], r->camt->iban)};
    if (ours[other] ||
        (d->ibans[other][0] == '\0' && d->ibans[1 - other][0] != '\0' && !ours[1 - other])) {
        other = 1 - other;
    }
    memcpy(p->iban, d->ibans[other], sizeof p->iban);
    memcpy(p->name, d->names[other], sizeof p->name);
    if (p->batch[0] == '\0' && p->message[0] == '\0') {
        memcpy(p->batch, r->entry.of.batch, sizeof p->batch);
        memcpy(p->message, r->entry.of.message, sizeof p->message);
    }
    p->cents = sign * a->cents;
    p->instructed = d->instructed.there ? d->instructed.cents : a->cents;
    if (d->total_charges.there) {
        p->charges = d->total_charges.cents;
    }
    r->entry.vague |= !a->there;
    add_payment(r, p);
}

static void take_entry(struct camt_xml *r, const char *path, struct bytes text)
{
    struct entry *e = &r->entry;
    if (is(path, "Sts") || is(path, "Sts/Cd") || is(path, "Sts/Prtry")) {
        statement_append(e->status, sizeof e->status, text);
    } else if (is(path, "BookgDt/Dt") || is(path, "BookgDt/DtTm") ||
               (!e->dated && (is(path, "ValDt/Dt") || is(path, "ValDt/DtTm")))) {
        e->dated = read_day(r, text, &e->entry.day);
    } else if (is(path, "AcctSvcrRef")) {
        KEEP(e->entry.bank_ref, text);
    } else if (is(path, "RvslInd")) {
        e->shared.returned |= says(text, "true") || says(text, "1");
    } else if (is(path, "Chrgs/TtlChrgsAndTaxAmt")) {
        (void)read_cents(r, text, &e->total_charges);
    } else if (is(path, "AddtlNtryInf")) {
        KEEP(e->shared.text, text);
    } else if (is(path, "NtryDtls/Btch/PmtInfId")) {
        KEEP(e->of.batch, text);
    } else if (is(path, "NtryDtls/Btch/MsgId")) {
        KEEP(e->of.message, text);
    } else if (is(path, "NtryDtls/Btch")) {
        e->shared.ordered = true;
    } else if (is(path, "NtryDtls/TxDtls")) {
        end_detail(r);
    }
    take_amount(r, path, text, &e->amount);
    take_code(path, text, &e->shared);
    take_charge(r, path, text, &e->charges[0]);
}

/* Makes the payments add up to the entry. Details that do not are as good as none. */
static void settle_payments(struct camt_xml *r)
{
    struct camt *c = r->camt;
    struct entry *e = &r->entry;
    size_t count = c->payment_count - e->entry.first;
    int64_t rest = e->entry.cents;
    for (size_t i = e->entry.first; i < c->payment_count; i++) {
        struct camt_payment *p = &c->payments[i];
        rest -= p->cents;
        p->returned |= e->shared.returned;
        p->fee |= e->shared.fee;
        p->ordered |= e->shared.ordered;
        if (p->text[0] == '\0') {
            memcpy(p->text, e->shared.text, sizeof p->text);
        }
    }
    e->shared.charges = e->total_charges.there ? e->total_charges.cents : e->charges[0];
    if (count == 1) {
        struct camt_payment *only = &c->payments[e->entry.first];
        only->cents = e->entry.cents;
        if (only->charges == 0) {
            only->charges = e->shared.charges;
        }
        if (e->entry.bank_ref[0] == '\0') {
            memcpy(e->entry.bank_ref, r->detail.bank_ref, sizeof e->entry.bank_ref);
        }
    } else if (count > 1 && !e->vague && rest < 0 &&
               (-rest == e->charges[0] || -rest == e->charges[1])) {
        add_payment(r, &(struct camt_payment){.cents = rest, .fee = true});
    } else if (count == 0 || e->vague || rest != 0) {
        c->payment_count = e->entry.first;
        e->shared.cents = e->entry.cents;
        memcpy(e->shared.batch, e->of.batch, sizeof e->of.batch);
        memcpy(e->shared.message, e->of.message, sizeof e->of.message);
        add_payment(r, &e->shared);
    }
    e->entry.count = c->payment_count - e->entry.first;
}

static void end_entry(struct camt_xml *r)
{
    struct camt *c = r->camt;
    struct entry *e = &r->entry;
    bool pending = is(e->status, "PDNG") || is(e->status, "INFO") || is(e->status, "FUTR");
    e->entry.cents = e->amount.sign * e->amount.cents;
    r->statement.pending += pending;
    if (!pending && r->sound &&
        (!is(e->status, "BOOK") || !e->amount.there || e->amount.sign == 0 || !e->dated)) {
        fault(r, NOTHING, "this entry lacks its amount, direction, status or day");
    }
    if (pending || !r->sound || e->entry.cents == 0) {
        c->payment_count = e->entry.first;
        return;
    }
    settle_payments(r);
    if (r->sound) {
        stop_unless(r, statement_add_entry(c, &r->statement.at, &e->entry));
    }
}

/* ---- statements ---- */

static void take_balance(struct camt_xml *r, const char *path, struct bytes text)
{
    struct balance *b = &r->balance;
    if (is(path, "Tp/CdOrPrtry/Cd")) {
        KEEP(b->kind, text);
    } else if (is(path, "Dt/Dt") || is(path, "Dt/DtTm")) {
        b->dated = read_day(r, text, &b->day);
    }
    take_amount(r, path, text, &b->amount);
}

/* Pages of a long statement begin and end with interim balances (ITBD). */
static void end_balance(struct camt_xml *r)
{
    const struct balance *b = &r->balance;
    struct camt_statement *s = &r->statement;
    bool interim = is(b->kind, "ITBD");
    if (!b->amount.there || b->amount.sign == 0 || !b->dated) {
        return;
    }
    if (is(b->kind, "OPBD") || ((is(b->kind, "PRCD") || interim) && !r->opened)) {
        s->opening = b->amount.sign * b->amount.cents;
        s->opening_day = b->day;
        r->opened = true;
    } else if (is(b->kind, "CLBD") || (interim && !r->closed)) {
        s->closing = b->amount.sign * b->amount.cents;
        s->closing_day = b->day;
        r->closed = true;
    }
}

static void end_statement(struct camt_xml *r)
{
    struct camt_statement *s = &r->statement;
    s->has_balances = r->sound && r->opened && r->closed;
    s->partial = !s->has_balances;
    if (r->sound && !s->has_balances && s->format == CAMT_053) {
        statement_lacks_balance(r->camt, s, r->opened);
    }
    stop_unless(r, statement_add(r->camt, *s));
}

static void take_statement(struct camt_xml *r, const char *path, struct bytes text)
{
    const char *rest;
    char iban[SEPA_ID_SIZE];
    if (is(path, "/Id")) {
        KEEP(r->statement.id, text);
    } else if (is(path, "/Acct/Id/IBAN") || is(path, "/Acct/Id/Othr/Id")) {
        keep_iban(iban, text);
        r->own = is(iban, r->camt->iban);
        if (!r->own) {
            memcpy(r->camt->other, iban, sizeof iban);
        }
    } else if (!r->own) {
        return;
    } else if ((rest = below(path, "/Ntry/NtryDtls/TxDtls/")) != NULL) {
        take_detail(r, rest, text);
    } else if ((rest = below(path, "/Ntry/")) != NULL) {
        take_entry(r, rest, text);
    } else if ((rest = below(path, "/Bal/")) != NULL) {
        take_balance(r, rest, text);
    } else if (is(path, "/Ntry")) {
        end_entry(r);
    } else if (is(path, "/Bal")) {
        end_balance(r);
    } else if (is(path, "")) {
        end_statement(r);
    }
}

/* ---- the document ---- */

static const char *kind_of(const char *message)
{
    static const char *const KINDS[][2] = {
        {"BkToCstmrStmt", NULL},
        {"BkToCstmrAcctRpt", NULL},
        {"BkToCstmrDbtCdtNtfctn", NULL},
        {"CstmrPmtStsRpt", NULL},
        {"CstmrDrctDbtInitn", "an order (pain.008), which goes to the bank"},
        {"CstmrCdtTrfInitn", "an order (pain.001), which goes to the bank"},
    };
    for (size_t i = 0; i < sizeof KINDS / sizeof *KINDS; i++) {
        if (is(message, KINDS[i][0])) {
            return KINDS[i][1];
        }
    }
    return "XML, but no statement; ask the bank for camt.053";
}

/* Below Stmt, Rpt or Ntfctn, wherever a bank's envelope has put that; NULL: not there. */
static const char *in_statement(const char *path, enum camt_format *ret)
{
    static const char *const ROOTS[] = {[CAMT_053] = "/BkToCstmrStmt/Stmt",
                                        [CAMT_052] = "/BkToCstmrAcctRpt/Rpt",
                                        [CAMT_054] = "/BkToCstmrDbtCdtNtfctn/Ntfctn"};
    for (size_t i = 0; i < sizeof ROOTS / sizeof *ROOTS; i++) {
        const char *at = strstr(path, ROOTS[i]);
        if (at != NULL) {
            *ret = (enum camt_format)i;
            return at + strlen(ROOTS[i]);
        }
    }
    return NULL;
}

/* Below CstmrPmtStsRpt; NULL: not there. */
static const char *in_report(const char *path)
{
    const char *at = strstr(path, "/CstmrPmtStsRpt");
    const char *rest = at == NULL ? NULL : at + strlen("/CstmrPmtStsRpt");
    return rest != NULL && (*rest == '\0' || *rest == '/') ? rest : NULL;
}

static void on_begin(struct xml *x, const char *name, const char **attributes)
{
    struct camt_xml *r = x->ctx;
    const char *currency = xml_attribute(attributes, "Ccy");
    size_t size = strlen(r->path);
    snprintf(r->path + size, sizeof r->path - size, "/%.*s", NAME_CHARS_MAX, name);
    r->euros = currency == NULL || is(currency, "EUR");
    if (r->kind != NULL && (x->depth == 2 || kind_of(name) == NULL)) {
        r->kind = kind_of(name);
    }
    enum camt_format format = CAMT_053;
    const char *path = in_statement(r->path, &format);
    if (in_report(r->path) != NULL) {
        stop_unless(r, status_begin(r->camt, &r->status, r->name, in_report(r->path)));
        return;
    }
    if (path == NULL) {
        return;
    }
    if (is(path, "")) {
        xml_find_place(x);
        r->statement = (struct camt_statement){.at = {.file = r->name, .line = x->line},
                                               .first = r->camt->entry_count,
                                               .format = format};
        KEEP(r->statement.message, bytes_text(r->message));
        r->own = r->opened = r->closed = false;
        r->sound = true;
    } else if (is(path, "/Bal")) {
        r->balance = (struct balance){0};
    } else if (is(path, "/Ntry")) {
        r->entry = (struct entry){.entry.first = r->camt->payment_count};
    } else if (is(path, "/Ntry/NtryDtls")) {
        r->entry.of = (struct camt_payment){0};
    } else if (is(path, "/Ntry/NtryDtls/TxDtls")) {
        r->detail = (struct detail){0};
    }
}

static void on_end(struct xml *x, const char *name, struct bytes text)
{
    struct camt_xml *r = x->ctx;
    enum camt_format format = CAMT_053;
    const char *path = in_statement(r->path, &format);
    if (in_report(r->path) != NULL) {
        if (!x->stopped) {
            status_end(r->camt, &r->status, in_report(r->path), statement_trim(text), r->euros);
        }
    } else if (path != NULL) {
        take_statement(r, path, statement_trim(text));
    } else if (is(name, "MsgId") || is(name, "CreDtTm")) {
        statement_append(r->message, sizeof r->message, statement_trim(text));
    }
    *strrchr(r->path, '/') = '\0';
}

struct camt_xml *camt_xml_new(struct camt *c, const char *name, struct xml *x)
{
    struct camt_xml *r = mem_new(1, sizeof *r);
    r->camt = c;
    r->xml = x;
    r->name = name;
    r->kind = kind_of("");
    *x = (struct xml){.on_begin = on_begin, .on_end = on_end, .ctx = r};
    return r;
}

const char *camt_xml_end(struct camt_xml *r)
{
    const char *kind = r->kind;
    free(r);
    return kind;
}
