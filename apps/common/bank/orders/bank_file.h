/* A batch's file in the archive, with the details from which it can be rendered again. */
#ifndef APPS_COMMON_BANK_ORDERS_BANK_FILE_H
#define APPS_COMMON_BANK_ORDERS_BANK_FILE_H

#include "apps/common/archive/archive.h"
#include "apps/common/bank/tables/bank_tables.h"
#include "apps/formats/bank/pain.h"

#define BANK_FILE_KIND "bank"
enum { BANK_FILE_BYTES_MAX = 1 << 30 };

struct bank_payment {
    struct pain_payment pain;
    const char *who;
    bool released; /* the office ordered it despite a hold */
    /* The ids of the orders whose holds it ends; none in files of release 0.4, which ended all. */
    const char *const *releases;
    size_t release_count;
};

/* Apart from `entry` and `by_id`, it lives in the arena of the tables. */
struct bank_file {
    const struct bank_tables_batch *batch;
    const char *signer; /* of its orders: the issuer, or a predecessor */
    struct archive_entry entry;
    /* Empty unless the entry was found, or the caller fills them for bank_file_issue. */
    enum pain_edition edition;
    const char *text; /* the part of the remittance text that all payments share */
    const struct sepa_holder *own;
    struct bank_payment *payments;
    size_t count;
    struct map by_id;
};

/* See archive_find. Anybody but the issuer finds nothing, except to judge her own orders
 * (bank_visible.h). The caller frees *ret either way. */
err bank_file_find(struct bank_tables *b, struct archive *archive,
                   const struct bank_tables_batch *batch, struct bank_file *ret) ERR_MUST_USE;

/* The payment with the order's id, party and amount in a file that was found, or NULL. */
const struct bank_payment *bank_file_payment(const struct bank_file *file,
                                             const struct match_order *order);

/* Gives a new file's own account the address from the list, if its transfers need one. False if
 * they do, and the list has none. */
bool bank_file_add_payer_address(struct bank_tables *b, struct bank_file *file);

/* Renders a new file into *ret and, for the issuer, archives it. */
err bank_file_issue(struct bank_tables *b, struct archive *archive, struct bank_file *file,
                    struct buf *ret) ERR_MUST_USE;

/* Appends the XML. */
void bank_file_render(const struct bank_file *file, struct buf *out);

/* Accepts an all-zero struct. */
void bank_file_done(struct bank_file *file);

#endif
