/* The comment at the top of a rendered contract. Anyone can write one: see provenance.h. */
#ifndef CLI_TEMPLATE_HEADER_H
#define CLI_TEMPLATE_HEADER_H

#include "cli/template/template.h"

struct template_header {
    char name[TEMPLATE_NAME_MAX + 1];
    char hash[2 * RULES_HASH_SIZE + 1];
    int64_t version;
    size_t size; /* in the contract that it was read from */
    bool delivered;
    bool edited; /* the checksum does not match, or the settings are unreadable */
    struct template_settings settings;
};

/* Returns the header followed by `body`. Fails with LIMIT. */
err template_header_add(const struct contract_template *t, const struct template_settings *settings,
                        struct bytes body, struct bytes *ret, struct errtext *reterr) ERR_MUST_USE;

/* The same for a header that was read, with a new checksum. */
err template_header_write(const struct template_header *h, struct bytes body, struct arena *a,
                          struct bytes *ret, struct errtext *reterr) ERR_MUST_USE;

/* False if the contract has none. */
bool template_header_read(struct bytes contract, struct arena *a, struct template_header *ret);

#endif
