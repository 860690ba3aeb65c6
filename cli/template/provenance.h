/* Verifies where a contract comes from, by rendering its template again and comparing bytes. */
#ifndef CLI_TEMPLATE_PROVENANCE_H
#define CLI_TEMPLATE_PROVENANCE_H

#include "cli/template/conditions.h"

enum provenance_status {
    PROVENANCE_NONE,     /* it names no template */
    PROVENANCE_UNKNOWN,  /* it names one that this release does not deliver */
    PROVENANCE_MODIFIED, /* it differs from what its header describes */
    PROVENANCE_VERIFIED,
};

struct provenance {
    enum provenance_status status;
    bool has_tests;
    struct template_output rendered; /* what its header describes; zero if that is unknown */
    /* Only if verified: */
    const char *template_name, *template_hash;
    int64_t version, template_version;
    struct violation *violations;
};

void template_provenance(struct bytes contract, struct arena *a, struct provenance *ret);

#endif
