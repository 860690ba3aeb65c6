/* Pages of rows and records for a search or a restricted caller: an index's candidates
 * where it helps, otherwise all. Loop thread only. */
#ifndef SERVER_SERVICE_INDEXED_H
#define SERVER_SERVICE_INDEXED_H

#include "server/access/candidates.h"
#include "server/service/row_search.h"

/* Maintains the party index, in turns with long reads. */
void indexed_init(struct node *n);
void indexed_second(struct node *n);

struct indexed_read {
    const struct principal *who;
    struct wanted_records records;
    const struct row_search *search; /* of rows */
    bool scan;                       /* the index has proved useless for this read */
    bool used; /* for the last page, whose end must then not be shown: it may be a hidden match */
};

/* As ledger_query_rows_begin, with a limit. A page may be empty and still have a token. */
err indexed_rows(struct indexed_read *read, const struct ledger_rows_query *query, struct arena *a,
                 struct ledger_rows *ret, struct errtext *reterr) ERR_MUST_USE;

/* As ledger_query_records, with a limit. */
err indexed_records(struct indexed_read *read, const struct ledger_records_query *query,
                    struct arena *a, struct ledger_records *ret,
                    struct errtext *reterr) ERR_MUST_USE;

#endif
