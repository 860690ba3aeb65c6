/* The provenance of a proposed contract (docs/reference/contract-settings.md), for voters. */
#ifndef CLI_GOVERNANCE_PROVENANCE_SHOW_H
#define CLI_GOVERNANCE_PROVENANCE_SHOW_H

#include <jansson.h>

#include "cli/common/i18n.h"
#include "cli/template/settings.h"

/* A new object; the policy may be empty. */
json_t *provenance_json(struct bytes contract, struct bytes policy);

/* Prints that object. Returns whether the provenance is verified. */
bool provenance_print(const json_t *provenance, const struct reader *r);

/* The same in short English lines on standard error, below a line that names the contract. */
void provenance_complain(const json_t *provenance);

/* A new array of {"key", "value"}, with "comment" where there is one. */
json_t *provenance_settings_json(const struct template_settings *settings, struct arena *a);

/* [{"key", "value", "condition"}] */
struct violation;
json_t *provenance_violations_json(const struct violation *first);

#endif
