/* Reads the documents of any contract that has the tables doc_head and doc_line
 * (docs/reference/documents.md). */
#ifndef APPS_COMMON_LETTERS_DOC_TABLES_H
#define APPS_COMMON_LETTERS_DOC_TABLES_H

#include "apps/common/letters/labels.h"
#include "cli/common/law.h"
#include "cli/common/option_values.h"

enum { DOC_QUANTITY_DECIMALS = 6 };

/* Units are those of figures.h. Absent texts are NULL, and absent days 0. */
struct doc_line {
    const char *item, *text;
    /* The unit of quantity and price, as contracts spell it. It is "" for pieces, and NULL if the
     * line has no quantity. */
    const char *unit;
    int64_t quantity; /* in millionths */
    int64_t price, net, rate;
    bool has_price, has_net;
    struct doc_line *next;
};

struct doc_head {
    const char *number, *who, *kind, *cites, *reference;
    int32_t issued, due, first, last;
    int64_t net, tax, paid;
    bool has_net;
    const char *fields; /* all of them, as a JSON object */
    struct doc_line *lines;
    size_t line_count;
    struct doc_head *next;
};

struct doc_query {
    const char *kind;   /* NULL selects invoices and credit notes */
    const char *number; /* NULL selects any number */
    /* Selects documents with first <= day < end. A document's day is its field `last`, or else its
     * date of issue. */
    int32_t first, end;
    const struct option_values *recipients;
    bool local;
};

#define DOC_READERS_HINT                                                                           \
    "`contract show --rights` lists who reads all of doc_head, and a read policy can add the "     \
    "issuer"

struct doc_list {
    struct doc_head *first; /* in the order of their numbers */
    size_t count;
    bool has_letters; /* the table has other kinds than invoices and credit notes */
    bool partial;     /* the reader does not see all documents */
};

bool doc_tables_exist(const struct law *law);

/* Whether the contract can have such documents, as far as its types tell. */
bool doc_tables_have_kind(const struct law *law, const char *kind);

/* How a field of doc_head is printed. DOC_FIELD_NONE means that the field does not exist, or is a
 * list or record. */
enum doc_field {
    DOC_FIELD_NONE,
    DOC_FIELD_PLAIN,
    DOC_FIELD_CHOICE,
    DOC_FIELD_DATE,
    DOC_FIELD_AMOUNT
};
enum doc_field doc_field_of(const struct law *law, const char *name);

/* The header's role `issuer`, or else its first; "" if it has none. In the arena. */
const char *doc_issuer_role(const struct law *law, struct arena *a);

/* Reads the documents that match the query into the arena. Fails with INVALID if a table or row
 * does not fit the interface. Can also fail with DENIED or TIMEOUT. */
err doc_tables_read(struct law *law, const struct doc_query *query, struct arena *a,
                    struct doc_list *ret) ERR_MUST_USE;

/* Returns the line's text, or else the label item.ITEM, or NULL if it has neither. */
const char *doc_line_name(const struct doc_line *line, const struct labels *labels,
                          const struct locale *locale);

#endif
