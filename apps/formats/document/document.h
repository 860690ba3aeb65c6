/* A business letter on A4, independent of its file format.
 *
 *   document_init > document_fact, document_text, document_table, ... > html.h, pdf.h, mail.h
 *
 *   logo, sender's name           sender's address
 *   recipient (envelope window)   facts
 *   title
 *   blocks, over as many pages as they need
 *   sender's legal details        page number
 *   the letterhead's address
 *
 * Every text is plain UTF-8, never markup; a line feed starts a new line. Texts are copied into the
 * arena without control characters, and NULL counts as "". */
#ifndef APPS_FORMATS_DOCUMENT_DOCUMENT_H
#define APPS_FORMATS_DOCUMENT_DOCUMENT_H

#include "apps/formats/document/contact.h"
#include "apps/formats/document/document_catalog.h"
#include "apps/formats/document/letterhead.h"
#include "apps/formats/text/locale.h"

enum { DOCUMENT_COLUMNS_MAX = 8 }; /* more do not fit across a page */

/* The rows of words.tsv. */
enum phrase { PHRASE_ROWS(CATALOG_ENUM) PHRASE_COUNT };

enum document_style {
    STYLE_NORMAL,
    STYLE_STRONG, /* in a table: a total */
    STYLE_SMALL,
    STYLE_HEADING, /* in a table: the header, repeated on every page */
    STYLE_NOTICE,  /* a warning */
    STYLE_CODE,    /* something to be typed: large and monospaced */
};

struct document_row {
    struct document_row *next;
    enum document_style style;
    size_t count;
    const char *cells[DOCUMENT_COLUMNS_MAX];
};

struct document_rows {
    struct document_row *first, *last;
};

/* `size` rows of `size` modules; 1 is dark. Size 0: no code. */
struct document_qr {
    int size;
    const uint8_t *modules;
};

enum { DOCUMENT_QR_MARGIN = 4 }; /* the quiet zone of ISO/IEC 18004, in modules */

enum document_block_kind { DOCUMENT_TEXT, DOCUMENT_TABLE, DOCUMENT_PANEL, DOCUMENT_FIGURES };

struct document_block {
    struct document_block *next;
    enum document_block_kind kind;
    struct document_rows rows;
    const char *columns;   /* of a table */
    struct document_qr qr; /* of a panel */
    const char *caption;   /* of the QR code */
};

struct document {
    struct locale locale; /* for locale_money, locale_date and the like */
    const char *language, *title;
    struct contact sender, recipient;
    const char *sender_lines, *return_address, *window, *footer; /* derived from the contacts */
    bool window_right;                                           /* as in French envelopes */
    /* What it shows, and what the issuer's other documents show. Neither is NULL. */
    const struct letterhead *letterhead, *issuers_letterhead;
    struct document_rows facts;
    struct document_block *first, *last;
    struct bytes factur_x;     /* XML to embed in the PDF, or empty */
    const char *factur_x_date; /* YYYYMMDD */
    struct bytes pdf;          /* the file as it was issued, or empty */
    bool numbered;             /* an earlier file of it may have been sent */
    bool enclosed;       /* it goes in the e-mail of the next document, to the same recipient */
    int64_t first_cents; /* of the first payment that it states, or 0 */
    bool first_by_transfer;
    bool no_payment; /* see document_withhold_payment */
};

/* Uses the recipient's language if one is set, else the locale's. Everything is allocated in the
 * locale's arena. */
void document_init(struct document *d, const struct locale *locale, const struct contact *sender,
                   const struct contact *recipient);

/* The letterhead outlives the document. One that is written `on_behalf` of somebody else, such as a
 * producer's invoice, stays plain, or it would look like the issuer's own. */
void document_set_letterhead(struct document *d, const struct letterhead *l, bool on_behalf);

/* For a copy without reliable bank details: a notice replaces the payment instructions. */
void document_withhold_payment(struct document *d);

/* Also the subject of an e-mail. */
void document_title(struct document *d, const char *title);

/* A line beside the address, such as a date or number. An empty value adds nothing. */
void document_fact(struct document *d, const char *label, const char *value);

/* A paragraph or heading. An empty text adds nothing. */
void document_text(struct document *d, enum document_style style, const char *text);

/* Starts a table. `columns` has one letter per column: 'l' for text, 'r' for numbers. In a row with
 * fewer cells, the first cell spans the missing columns. A cell's further lines are small print. */
void document_table(struct document *d, const char *columns);

/* Starts a shaded box that stays on one page. Each row is a sentence, or a label and a value.
 * `qr` is shown beside them as a QR code, unless it is NULL or too long for one. */
void document_panel(struct document *d, const char *qr, const char *caption);

/* Starts up to four key figures, side by side. Each row is a label and a value. */
void document_figures(struct document *d);

/* Adds a row to the table, panel or figures started last. */
void document_row(struct document *d, enum document_style style, const char *const *cells,
                  size_t count);
#define DOCUMENT_ROW(d, style, ...)                                                                \
    document_row(d, style, (const char *const[]){__VA_ARGS__},                                     \
                 sizeof((const char *const[]){__VA_ARGS__}) / sizeof(const char *))

/* A phrase in the document's language; PHRASE_WITH puts the Nth text in place of each {N}. */
const char *document_phrase(const struct document *d, enum phrase p);
const char *document_phrase_with(const struct document *d, enum phrase p, const char *const *with);
#define PHRASE_WITH(d, p, ...) document_phrase_with(d, p, (const char *const[]){__VA_ARGS__, NULL})

#endif
