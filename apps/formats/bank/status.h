/* Payment status reports (pain.002.001.03 and later), in which a bank answers a file of orders.
 *
 * A report is a list of items in the order of the document. Each may have a status and a reason:
 *
 *   group     OrgnlGrpInfAndSts   the file; it begins a report
 *     batch   OrgnlPmtInfAndSts   a payment block of that file
 *       line  TxInfAndSts         one order
 *
 * The reader only copies what the bank wrote. status_match.h decides what it means. */
#ifndef APPS_FORMATS_BANK_STATUS_H
#define APPS_FORMATS_BANK_STATUS_H

#include "apps/formats/bank/sepa.h"
#include "base/bytes.h"

enum status_level { STATUS_GROUP, STATUS_BATCH, STATUS_LINE };

/* For amounts and counts. An amount in another currency is invalid too. */
enum { STATUS_UNSTATED = -1, STATUS_INVALID = -2 };

struct status_item {
    enum status_level level;
    const char *file;
    char id[SEPA_ID_SIZE];     /* of the message, the payment block or the order */
    char status[SEPA_ID_SIZE]; /* such as "RJCT" */
    char reason[SEPA_ID_SIZE]; /* an ISO code such as "AC04" */
    char text[SEPA_TEXT_SIZE]; /* the bank's explanation, or its own code */
    char name[SEPA_NAME_SIZE]; /* of a line's payee */
    const char *duplicate;     /* a code such as "DU01" in any of its reasons or texts, or NULL */
    int64_t created_ms;        /* of a group: the report's Unix time; 0 if it has none */
    int64_t cents;             /* a line's amount, or the control sum */
    int64_t count;             /* of orders */
    int64_t rejected_count;    /* of orders, by the bank's own count; 0 if it gives none */
};

enum status_meaning {
    STATUS_NONE,
    STATUS_ACCEPTED,
    STATUS_PENDING,
    STATUS_PARTIAL,
    STATUS_REJECTED,
    STATUS_MISMATCH, /* verification of payee could not confirm a name */
    STATUS_UNKNOWN,
};

enum status_meaning status_meaning(const char *status);

/* Whether the status says that the money has moved. */
bool status_is_settled(const char *status);

/* The state of the reader within a report; all zero at first. */
struct status_reader {
    size_t group, batch; /* indexes of the current items */
    char tally_status[SEPA_ID_SIZE];
    int64_t tally;
};

struct camt;

/* `path` is that of an element below CstmrPmtStsRpt, such as "/GrpHdr/MsgId", or "" for that
 * element itself. status_begin returns false, with a fault, beyond CAMT_ITEMS_MAX; the reader must
 * then stop. `file` outlives c. */
bool status_begin(struct camt *c, struct status_reader *r, const char *file, const char *path);
void status_end(struct camt *c, struct status_reader *r, const char *path, struct bytes text,
                bool euros);

#endif
