/* What both `--add bank` and `--add retention` write once a source has both modules. */
#ifndef CLI_AUTHORING_ADD_BANK_RETENTION_H
#define CLI_AUTHORING_ADD_BANK_RETENTION_H

#include "base/buf.h"

struct bank_choice {
    const char *debt; /* the account family */
    bool collects, writes_off;
    unsigned clause;
};

/* Whether the module `bank_retention` says how long that table's rows stay. */
bool bank_retention_covers(const struct bank_choice *bank, struct bytes table);

/* Its `include`, after what it needs. */
void bank_retention_put(const struct bank_choice *bank, struct buf *out);

/* Prints what the author must know about it. */
void bank_retention_advise(void);

#endif
