/* Reports the rows and balances that an evaluation reads. A dry run depends on them even if it
 * shows none, so they go to the access log; an explanation omits what comes from hidden ones. */
#ifndef LEDGER_APPLY_READ_OBSERVER_H
#define LEDGER_APPLY_READ_OBSERVER_H

#include "ledger/ledger.h"
#include "rules/rules.h"

enum ledger_read_kind {
    LEDGER_READ_BALANCE,
    LEDGER_READ_ROW,
    LEDGER_READ_MISSING, /* no row has the key */
    LEDGER_READ_RANGE,   /* rows were sought under a prefix; those found are reported too */
    LEDGER_READ_COUNT,   /* rows under a prefix were counted for the table's limit */
};

struct ledger_read {
    enum ledger_read_kind kind;
    struct bytes key, row; /* as stored; valid during the call */
};

struct read_observer {
    struct rules_store store; /* the wrapped store; it must have `owner` */
    void (*on_read)(void *ctx, const struct ledger_read *read);
    void *ctx;
};

/* A store that answers as the wrapped one does. The observer must outlive it. */
struct rules_store read_observer_store(struct read_observer *observer);

/* Evaluates a recorded decision again under the observer, whose store it sets. If this node has not
 * kept the inputs, as for most rejections, the current state is tried. Returns false if that does
 * not give the recorded trace, so that the reads are unknown. The arena is scratch space. */
bool ledger_explain_reads(const struct ledger *l, const struct ledger_explanation *explanation,
                          struct read_observer *observer, struct arena *a);

#endif
