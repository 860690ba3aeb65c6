#include "apps/formats/bank/pain.h"

#include <stdio.h>

#include "base/require.h"
#include "rules/model/civil.h"

/* No text needs an escape: the SEPA character set has neither < nor &. */
struct writer {
    const struct pain_batch *batch;
    struct buf *out;
    int depth;
};

static void begin(struct writer *w, const char *name)
{
    buf_printf(w->out, "%*s<%s>\n", 2 * w->depth++, "", name);
}

static void end(struct writer *w, const char *name)
{
    buf_printf(w->out, "%*s</%s>\n", 2 * --w->depth, "", name);
}

/* "Id/IBAN" is one element in the other, on one line. */
static void put(struct writer *w, const char *path, const char *text)
{
    require(text[0] != '\0');
    require(strpbrk(text, "<&") == NULL);
    buf_printf(w->out, "%*s<", 2 * w->depth, "");
    for (const char *c = path; *c != '\0'; c++) {
        buf_put_bytes(w->out, *c == '/' ? bytes_text("><") : bytes_of(c, 1));
    }
    buf_printf(w->out, ">%s", text);
    for (size_t to = strlen(path), from = to; to > 0; from--) {
        if (from == 0 || path[from - 1] == '/') {
            buf_printf(w->out, "</%.*s>", (int)(to - from), path + from);
            to = from == 0 ? 0 : from - 1;
        }
    }
    buf_put_u8(w->out, '\n');
}

static void put_day(struct writer *w, const char *path, int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    civil_day_print(day, text);
    put(w, path, text);
}

static void put_amount(struct writer *w, int64_t cents)
{
    char text[SEPA_AMOUNT_SIZE];
    require(cents > 0);
    require(cents <= SEPA_CENTS_MAX);
    buf_printf(w->out, "%*s<InstdAmt Ccy=\"EUR\">%s</InstdAmt>\n", 2 * w->depth, "",
               sepa_amount(cents, text));
}

static void put_totals(struct writer *w)
{
    char text[SEPA_AMOUNT_SIZE];
    int64_t sum = 0;
    for (size_t i = 0; i < w->batch->count; i++) {
        sum += w->batch->payments[i].cents;
    }
    snprintf(text, sizeof text, "%zu", w->batch->count);
    put(w, "NbOfTxs", text);
    put(w, "CtrlSum", sepa_amount(sum, text));
}

static void put_address(struct writer *w, const struct sepa_holder *h)
{
    bool lines = w->batch->edition == PAIN_2009;
    char town[SEPA_NAME_SIZE];
    snprintf(town, sizeof town, "%s%s%s", h->postcode, h->postcode[0] == '\0' ? "" : " ", h->city);
    const char *const PARTS[][2] = {
        {"StrtNm", lines ? "" : h->street},  {"PstCd", lines ? "" : h->postcode},
        {"TwnNm", lines ? "" : h->city},     {"Ctry", h->country},
        {"AdrLine", lines ? h->street : ""}, {"AdrLine", lines ? town : ""}};
    begin(w, "PstlAdr");
    for (size_t i = 0; i < sizeof PARTS / sizeof *PARTS; i++) {
        if (PARTS[i][1][0] != '\0') {
            put(w, PARTS[i][0], PARTS[i][1]);
        }
    }
    end(w, "PstlAdr");
}

static bool shows_address(const struct pain_batch *b, const char *role, const struct sepa_holder *h)
{
    const bool is_creditor = role[0] == 'C';
    if (h->city[0] == '\0' || h->country[0] == '\0') {
        return false;
    }
    if (b->collects) {
        return !is_creditor; /* Austrian banks take no address of who collects */
    }
    return is_creditor || pain_needs_payer_address(b);
}

/* role: "Dbtr" or "Cdtr". */
static void put_holder(struct writer *w, const char *role, const struct sepa_holder *h)
{
    char path[32];
    begin(w, role);
    put(w, "Nm", h->name);
    if (shows_address(w->batch, role, h)) {
        put_address(w, h);
    }
    end(w, role);
    snprintf(path, sizeof path, "%sAcct/Id/IBAN", role);
    put(w, path, h->iban);
}

static void put_agent(struct writer *w, const char *role, const struct sepa_holder *h)
{
    char path[48];
    const char *name = w->batch->edition == PAIN_2009 ? "BIC" : "BICFI";
    snprintf(path, sizeof path, "%sAgt/FinInstnId/%s", role, h->bic[0] == '\0' ? "Othr/Id" : name);
    put(w, path, h->bic[0] == '\0' ? "NOTPROVIDED" : h->bic);
}

static void put_text(struct writer *w, const char *text)
{
    char plain[SEPA_TEXT_SIZE];
    sepa_text(text, plain, sizeof plain);
    if (plain[0] != '\0') {
        put(w, "RmtInf/Ustrd", plain);
    }
}

static void put_inline(struct writer *w, const char *open, const char *text, const char *close)
{
    if (text != NULL) {
        require(text[0] != '\0');
        require(strpbrk(text, "<&") == NULL);
        buf_printf(w->out, "%s%s%s", open, text, close);
    }
}

/* The details are one line, which pain_compare skips. */
static void put_amendment(struct writer *w, const struct pain_amendment *a)
{
    const bool new_creditor = a->creditor != NULL || a->creditor_name != NULL;
    if (!new_creditor && !a->new_account) {
        return;
    }
    put(w, "AmdmntInd", "true");
    buf_printf(w->out, "%*s<AmdmntInfDtls>", 2 * w->depth, "");
    if (new_creditor) {
        buf_put_text(w->out, "<OrgnlCdtrSchmeId>");
        put_inline(w, "<Nm>", a->creditor_name, "</Nm>");
        put_inline(w, "<Id><PrvtId><Othr><Id>", a->creditor,
                   "</Id><SchmeNm><Prtry>SEPA</Prtry></SchmeNm></Othr></PrvtId></Id>");
        buf_put_text(w->out, "</OrgnlCdtrSchmeId>");
    }
    if (a->new_account) {
        buf_put_text(w->out, "<OrgnlDbtrAcct><Id><Othr><Id>SMNDA</Id></Othr></Id></OrgnlDbtrAcct>");
    }
    buf_put_text(w->out, "</AmdmntInfDtls>\n");
}

static void put_debits(struct writer *w)
{
    const struct pain_batch *b = w->batch;
    begin(w, "PmtTpInf");
    put(w, "SvcLvl/Cd", "SEPA");
    put(w, "LclInstrm/Cd", "CORE");
    put(w, "SeqTp", "RCUR"); /* allowed for a mandate's first debit too, since November 2016 */
    end(w, "PmtTpInf");
    put_day(w, "ReqdColltnDt", b->due);
    put_holder(w, "Cdtr", b->own);
    put_agent(w, "Cdtr", b->own);
    put(w, "ChrgBr", "SLEV");
    const char *const SCHEME[] = {"CdtrSchmeId", "Id", "PrvtId", "Othr"};
    for (size_t i = 0; i < 4; i++) {
        begin(w, SCHEME[i]);
    }
    put(w, "Id", b->own->creditor);
    put(w, "SchmeNm/Prtry", "SEPA");
    for (size_t i = 4; i > 0; i--) {
        end(w, SCHEME[i - 1]);
    }
    for (const struct pain_payment *p = b->payments; p < b->payments + b->count; p++) {
        begin(w, "DrctDbtTxInf");
        put(w, "PmtId/EndToEndId", p->id);
        put_amount(w, p->cents);
        begin(w, "DrctDbtTx");
        begin(w, "MndtRltdInf");
        put(w, "MndtId", p->holder->mandate);
        put_day(w, "DtOfSgntr", p->holder->signed_day);
        put_amendment(w, &p->amendment);
        end(w, "MndtRltdInf");
        end(w, "DrctDbtTx");
        put_agent(w, "Dbtr", p->holder);
        put_holder(w, "Dbtr", p->holder);
        put_text(w, p->text);
        end(w, "DrctDbtTxInf");
    }
}

static void put_transfers(struct writer *w)
{
    const struct pain_batch *b = w->batch;
    put(w, "PmtTpInf/SvcLvl/Cd", "SEPA");
    put_day(w, b->edition == PAIN_2009 ? "ReqdExctnDt" : "ReqdExctnDt/Dt", b->due);
    put_holder(w, "Dbtr", b->own);
    put_agent(w, "Dbtr", b->own);
    put(w, "ChrgBr", "SLEV");
    for (const struct pain_payment *p = b->payments; p < b->payments + b->count; p++) {
        begin(w, "CdtTrfTxInf");
        put(w, "PmtId/EndToEndId", p->id);
        begin(w, "Amt");
        put_amount(w, p->cents);
        end(w, "Amt");
        if (p->holder->bic[0] != '\0') {
            put_agent(w, "Cdtr", p->holder);
        }
        put_holder(w, "Cdtr", p->holder);
        put_text(w, p->text);
        end(w, "CdtTrfTxInf");
    }
}

const char *pain_name(enum pain_edition edition, bool collects)
{
    if (edition == PAIN_2009) {
        return collects ? "pain.008.001.02" : "pain.001.001.03";
    }
    return collects ? "pain.008.001.08" : "pain.001.001.09";
}

bool pain_needs_payer_address(const struct pain_batch *b)
{
    bool leaves = !iban_in_eea(b->own->iban);
    for (size_t i = 0; i < b->count && !leaves; i++) {
        leaves = !iban_in_eea(b->payments[i].holder->iban);
    }
    return leaves && !b->collects;
}

void pain_write(const struct pain_batch *b, struct buf *out)
{
    struct writer w = {.batch = b, .out = out, .depth = 1};
    const char *message = b->collects ? "CstmrDrctDbtInitn" : "CstmrCdtTrfInitn";
    char made[CIVIL_TIME_TEXT_MAX];
    require(b->count > 0);
    civil_time_print((struct civil_time){.seconds = b->made_s}, made);
    buf_printf(out,
               "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
               "<Document xmlns=\"urn:iso:std:iso:20022:tech:xsd:%s\">\n",
               pain_name(b->edition, b->collects));
    begin(&w, message);
    begin(&w, "GrpHdr");
    put(&w, "MsgId", b->id);
    put(&w, "CreDtTm", made);
    put_totals(&w);
    put(&w, "InitgPty/Nm", b->own->name);
    end(&w, "GrpHdr");
    begin(&w, "PmtInf");
    put(&w, "PmtInfId", b->id);
    put(&w, "PmtMtd", b->collects ? "DD" : "TRF");
    put(&w, "BtchBookg", "true");
    put_totals(&w);
    if (b->collects) {
        put_debits(&w);
    } else {
        put_transfers(&w);
    }
    end(&w, "PmtInf");
    end(&w, message);
    buf_put_text(out, "</Document>\n");
}
