/* Statements for tests, put together of string literals. Days are of August 2026. */
#ifndef TESTS_UNIT_APPS_FORMATS_BANK_STATEMENT_H
#define TESTS_UNIT_APPS_FORMATS_BANK_STATEMENT_H

#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "apps/formats/bank/camt.h"
#include "base/require.h"

#define OWN "FR1420041010050500013M02606"
#define ANN "DE89370400440532013000"
#define BOB "NL91ABNA0417164300"
#define ZOE "AT611904300234573201"

#define TAG(name, content) "<" #name ">" content "</" #name ">"
#define AMOUNT(amount) "<Amt Ccy='EUR'>" amount "</Amt>"
#define IN(amount) AMOUNT(amount) TAG(CdtDbtInd, "CRDT")
#define OUT(amount) AMOUNT(amount) TAG(CdtDbtInd, "DBIT")
#define BALANCE(kind, amount, day)                                                                 \
    TAG(Bal, TAG(Tp, TAG(CdOrPrtry, TAG(Cd, kind))) amount TAG(Dt, TAG(Dt, "2026-08-" day)))
#define ACCOUNT(iban) TAG(Id, "S") TAG(Acct, TAG(Id, TAG(IBAN, iban)))
#define STATEMENT(closing, entries)                                                                \
    TAG(Stmt, ACCOUNT(OWN) BALANCE("OPBD", IN("0"), "01") BALANCE("CLBD", closing, "31") entries)
#define DOCUMENT(statements) TAG(Document, TAG(BkToCstmrStmt, statements))
#define ENTRY(amount, day, ref, more)                                                              \
    TAG(Ntry,                                                                                      \
        amount TAG(Sts, "BOOK") TAG(BookgDt, TAG(Dt, "2026-08-" day)) TAG(AcctSvcrRef, ref) more)
#define CODE(family, sub) TAG(BkTxCd, TAG(Domn, TAG(Fmly, TAG(Cd, family) TAG(SubFmlyCd, sub))))
#define DETAILS(details) TAG(NtryDtls, details)
#define DETAIL(content) TAG(TxDtls, content)
#define ONE(content) DETAILS(DETAIL(content))
#define ID(id) TAG(Refs, TAG(EndToEndId, id))
#define MANDATE(id) TAG(Refs, TAG(MndtId, id))
#define BATCH(id) TAG(Btch, TAG(PmtInfId, id))
#define DEBTOR(iban) TAG(RltdPties, TAG(DbtrAcct, TAG(Id, TAG(IBAN, iban))))
#define CREDITOR(iban) TAG(RltdPties, TAG(CdtrAcct, TAG(Id, TAG(IBAN, iban))))
#define TEXT(text) TAG(RmtInf, TAG(Ustrd, text))
#define RETURNED TAG(RtrInf, TAG(Rsn, TAG(Cd, "AM04")))

#define NOTICE(id, entries)                                                                        \
    TAG(Document,                                                                                  \
        TAG(BkToCstmrDbtCdtNtfctn, TAG(GrpHdr, TAG(MsgId, id)) TAG(Ntfctn, ACCOUNT(OWN) entries)))
#define MT940(closing, entries)                                                                    \
    ":20:S\r\n:25:" OWN "\r\n:28C:1\r\n:60F:C260801EUR0,\r\n" entries ":62F:C260831EUR" closing    \
    "\r\n-"
#define CSV(rows) "Buchungstag;Betrag;IBAN;Verwendungszweck\n" rows

/* A status report on the file of that name, and one on its only batch. */
#define REPORT(file, group, batches)                                                               \
    TAG(Document,                                                                                  \
        TAG(CstmrPmtStsRpt, TAG(GrpHdr, TAG(MsgId, "R1"))                                          \
                                TAG(OrgnlGrpInfAndSts, TAG(OrgnlMsgId, file) group) batches))
#define REPORT_AT(time, file, group, batches)                                                      \
    TAG(Document,                                                                                  \
        TAG(CstmrPmtStsRpt, TAG(GrpHdr, TAG(CreDtTm, "2026-08-14T" time))                          \
                                TAG(OrgnlGrpInfAndSts, TAG(OrgnlMsgId, file) group) batches))
#define BLOCK(batch, content) TAG(OrgnlPmtInfAndSts, TAG(OrgnlPmtInfId, batch) content)
#define ORDER_LINE(id, status, more)                                                               \
    TAG(TxInfAndSts, TAG(OrgnlEndToEndId, id) TAG(TxSts, status) more)
#define REASON(code) TAG(StsRsnInf, TAG(Rsn, TAG(Cd, code)))

enum { AUGUST_17 = 20682 };

/* A struct match_order. */
#define OPEN_ORDER(name, number, party, amount)                                                    \
    {.batch = (name),                                                                              \
     .id = name "-" #number,                                                                       \
     .who = (party),                                                                               \
     .holder = (party),                                                                            \
     .no = (number),                                                                               \
     .cents = (amount),                                                                            \
     .due = AUGUST_17}

static inline void read_bytes(struct camt *c, const void *data, size_t size)
{
    char path[64];
    int fd = memfd_create("statement", MFD_CLOEXEC);
    require(fd >= 0);
    ssize_t written = write(fd, data, size);
    require(written == (ssize_t)size);
    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    camt_read(c, path);
    close(fd);
}

#endif
