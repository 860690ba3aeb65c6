/* A month of an energy community as people read it: what the ledger has recorded is put together
 * into documents and into one bill for each party. Nothing here asks a ledger or sets an amount:
 * each is computed again only to be compared.
 *
 *   bill_init > bill_add_... > bill_compose > html.h, sheets.h > bill_done
 *
 * Glossary
 *   line      one thing that a seller charges a payer: the whole month's, as of one revision
 *   document  the lines of one seller, payer and revision, with a number of the seller's series
 *   chain     the documents of one seller and payer; each charges the difference to the one before
 *   member    any party with a bill: consumer, producer, organiser, buyer of the surplus
 *
 * Units are those of input/figures.h. Texts live in the month's arena. */
#ifndef APPS_ENERGY_BILL_BILL_H
#define APPS_ENERGY_BILL_BILL_H

#include "base/arena.h"
#include "base/map.h"
#include "input/figures.h"
#include "rules/explain/explain.h"
#include "rules/model/num.h"

enum { BILL_DAYS_MAX = 31, BILL_ACCOUNTS_MAX = 2, BILL_RATES_MAX = 64 };
enum { BILL_COST_DECIMALS = 11, BILL_TAX_DECIMALS = 8 };

/* From the manager's list; "" where it says nothing. */
struct bill_person {
    const char *name, *address; /* lines of the address end with a line feed, but the last */
    const char *country, *vat, *registration, *iban;
    const char *note; /* for the documents that it issues */
    bool has_language;
    enum rules_language language;
    const char *mandate, *creditor; /* for SEPA direct debits; may be NULL */
};

struct bill_clause {
    const char *number, *title;
};

/* ---- documents ---- */

struct bill_key {
    const char *payer, *seller;
    int64_t chain; /* tells chains of the same two parties apart */
    int64_t revision;
};

enum bill_kind { BILL_LOCAL, BILL_FEE, BILL_EXCISE, BILL_SURPLUS };

struct bill_line {
    struct bill_key key;
    enum bill_kind kind;
    const char *source;          /* the producer whose energy a fee is for; NULL: none */
    int64_t energy, price, rate; /* each may be FIGURE_UNKNOWN */
    bool fixed, reverse;         /* an amount for the month; the buyer owes the VAT */
    int64_t net, tax;
    int64_t with_net, with_tax;       /* of another line, if the VAT of both is rounded as one */
    const struct bill_clause *clause; /* NULL: not known */
    size_t order;                     /* private */
};

/* What the ledger says of a document as a whole. */
struct bill_issue {
    struct bill_key key;
    int64_t number, cites; /* 0: none */
    const char *cites_of;  /* in whose series; NULL: the seller's */
    int64_t joint;         /* number of a document of several sellers that it is part of, or 0 */
    int32_t issued, due;   /* or NO_DAY */
    int64_t gross;         /* below zero: a credit; FIGURE_UNKNOWN: what its lines give */
    int64_t earlier;       /* of its lines, what was charged before the ledger kept documents */
    int64_t substitutes;   /* for readings, in the whole community */
};

enum bill_title { BILL_INVOICE, BILL_CREDIT_NOTE, BILL_DEBIT_NOTE, BILL_CORRECTION };

/* What an invoice must say (Directive 2006/112/EC, article 226; the register number in France). */
enum bill_mention {
    BILL_NUMBER,
    BILL_PRICES,
    BILL_SELLER_NAME,
    BILL_SELLER_ADDRESS,
    BILL_SELLER_VAT,
    BILL_SELLER_REGISTRATION,
    BILL_EXEMPTION,
    BILL_BUYER_NAME,
    BILL_BUYER_ADDRESS,
    BILL_BUYER_VAT,
    BILL_MENTIONS,
};

struct bill_document {
    struct bill_issue issue;
    enum bill_title title;
    struct bill_member *payer, *seller;
    /* As the document names them: the members' own, or those of the archive. */
    const struct bill_person *payer_details, *seller_details, *organiser_details;
    int32_t replaced_on;                /* the day of a reissue, or 0 */
    const char *series;                 /* as on its invoice; NULL: CONTRACT/SELLER */
    const char *terms[RULES_LANGUAGES]; /* of payment, as on its invoice; may be NULL or "" */
    bool newly_issued, no_payment;
    const struct bill_line *lines, *undone; /* undone: those of the revision before */
    size_t line_count, undone_count;
    int64_t energy, net, tax; /* of the lines less the undone ones; energy without that of fees */
    int64_t excise;           /* of net */
    uint32_t missing;         /* a bit for each enum bill_mention */
    bool wrong;               /* an amount of the ledger is not what its own figures give */
};

/* The lines of a document at one rate of VAT. */
struct bill_rate {
    int64_t rate, net, tax;
    bool reverse;
};

/* ---- members ---- */

enum bill_side { BILL_USED, BILL_MADE, BILL_SIDES };

struct bill_day {
    bool read;             /* false: no reading at all */
    int64_t energy, local; /* local: what came from the community, or went to it */
    int64_t substitutes;   /* quarter-hours that rest on a substitute for a reading */
    int64_t gaps;          /* quarter-hours without a reading */
};

struct bill_energy {
    struct bill_day days[BILL_DAYS_MAX];
    struct bill_day sum;
    int32_t whole_days;     /* with all their readings */
    int64_t shared, billed; /* local energy of the month: as it stands, and in the documents */
    int64_t unbilled;       /* of `shared`, what no document has */
    bool changed;           /* a document is out of date */
    bool uncompared;        /* whether one is cannot be told */
};

enum bill_cause {
    BILL_BILLED,
    BILL_RECEIVED,
    BILL_PAID_OUT,
    BILL_RETURNED,
    BILL_SET_OFF,
    BILL_WRITTEN_OFF, /* also taken back, or borne by the organiser */
    BILL_OTHER,
    BILL_THIS_MONTH, /* of BILL_BILLED, what bill_compose finds to be this month's documents */
};

/* What one record of the ledger did to an account. */
struct bill_move {
    uint64_t position;
    int32_t day;
    enum bill_cause cause;
    const struct bill_clause *clause;
    int64_t amount; /* above zero: in the member's favour */
    struct bill_move *next;
};

/* From the first day of the month until today. */
struct bill_account {
    const char *name;    /* "wallet[c01]" */
    bool debts, credits; /* takes what the member buys, what it sells */
    int64_t opening, balance;
    struct bill_move *moves;
};

enum bill_remark {
    BILL_WRONG,
    BILL_OPEN,
    BILL_CHANGED,            /* readings were corrected */
    BILL_REPRICED,           /* a price was corrected */
    BILL_UNBILLED,           /* energy */
    BILL_UNCOMPARED,         /* the reader does not see the shared energy */
    BILL_SUBSTITUTES,        /* quarter-hours */
    BILL_SUBSTITUTES_AROUND, /* readings, in the whole community */
    BILL_GAPS,               /* days with all readings, days of the month */
    BILL_FEW_DAYS,           /* local energy in the days, and in the month */
    BILL_NO_DAYS,
    BILL_REMARKS,
};

struct bill_notice {
    enum bill_remark remark;
    int64_t first, second; /* as said there */
};

/* A direct debit that is ordered but not booked yet. */
struct bill_debit {
    int32_t due;
    int64_t amount;
    struct bill_debit *next;
};

/* An invoice or debit note of another month. */
struct bill_charge {
    int32_t period, issued;
    int64_t gross;
    struct bill_charge *next;
};

struct bill_member {
    const char *party;
    struct bill_person person;
    bool wanted;   /* it gets a bill; others are only named in one */
    bool repriced; /* the price of one of its documents was corrected since */
    struct bill_energy energy[BILL_SIDES];
    struct bill_account accounts[BILL_ACCOUNTS_MAX];
    size_t account_count;
    int64_t asked;             /* direct debits under way */
    struct bill_debit *debits; /* those whose date the reader may see */
    /* By language, how the rest will be debited; NULL unless it is known that she need not pay. */
    const char *next_debit[RULES_LANGUAGES];
    struct bill_charge *other_charges; /* issued since this month began; read only for invoices */
                                       /* ---- by bill_compose ---- */
    const struct bill_document **bought, **sold; /* by revision and seller; by number */
    size_t bought_count, sold_count;
    int64_t bought_gross, sold_net, sold_tax;
    struct bill_notice notices[2 * BILL_REMARKS];
    size_t notice_count;
};

/* ---- the month ---- */

/* Energy that a seller has to bill, as it stands today. */
struct bill_supply {
    const char *seller, *payer; /* payer NULL: the surplus, whoever buys it */
    int64_t energy;
};

struct bill_month {
    struct arena arena;
    const char *contract;
    struct bill_member *organiser;       /* who bills for all; may be NULL */
    const struct letterhead *letterhead; /* hers, for the page; may be NULL */
    int64_t version;
    int32_t period, day_count, today;
    uint64_t records;             /* of the ledger when it was read */
    bool closed;                  /* known to be; a household learns it from its documents alone */
    struct bill_member **members; /* owned; in order of party after bill_compose */
    struct bill_document *documents; /* owned; by bill_compose */
    size_t member_count, document_count;
    /* private */
    struct map by_party;
    struct bill_line *lines;
    struct bill_issue *issues;
    struct bill_supply *supplies;
    size_t line_count, issue_count, supply_count;
};

/* period: the first day of a month. */
void bill_init(struct bill_month *m, int32_t period);

/* Accepts an all-zero struct. */
void bill_done(struct bill_month *m);

/* The member of that party, made if it is new; the name is copied. */
struct bill_member *bill_member(struct bill_month *m, const char *party);

/* The same, or NULL if there is none. */
struct bill_member *bill_member_find(const struct bill_month *m, const char *party);

/* Each is copied, with its parties, in any order. */
void bill_add_line(struct bill_month *m, const struct bill_line *line);
void bill_add_issue(struct bill_month *m, const struct bill_issue *issue);
void bill_add_supply(struct bill_month *m, const struct bill_supply *supply);

/* A revision that may have neither lines nor an issue, and still takes back the one before. */
void bill_add_revision(struct bill_month *m, const struct bill_key *key);

/* Once, when everything is added and the members have their persons and accounts. */
void bill_compose(struct bill_month *m);

/* The name from the list, else the party. */
const char *bill_name(const struct bill_member *member);

/* Energy times price, and net times rate, not rounded: in BILL_COST_DECIMALS, BILL_TAX_DECIMALS. */
int128 bill_line_cost(const struct bill_line *line);
int128 bill_line_tax(const struct bill_line *line);

/* Whether net and tax are what its figures give, rounded half up; true where they are unknown. */
bool bill_net_holds(const struct bill_line *line);
bool bill_tax_holds(const struct bill_line *line);

/* Net and VAT by rate; returns how many. Rates beyond BILL_RATES_MAX count as an unknown one. */
size_t bill_rates(const struct bill_document *d, struct bill_rate ret[BILL_RATES_MAX]);

/* Local energy in tenths of a per cent of all; FIGURE_UNKNOWN if there is none. */
int64_t bill_share(const struct bill_day *day);

/* Energy to the nearest Wh. */
int64_t bill_whole(int64_t energy);

/* What is not local, such that the three add up when each is shown in whole Wh. */
int64_t bill_rest(const struct bill_day *day);

/* The one price of a document's lines, with excise; FIGURE_UNKNOWN if there is not one. */
int64_t bill_price(const struct bill_document *d);

/* Of its accounts today, those below zero and those above; neither result is negative. */
int64_t bill_owed(const struct bill_member *member);
int64_t bill_credit(const struct bill_member *member);

#endif
