/* The settings for which a template has no default: its sample's parties, since anybody could
 * register those names, and the rates that it marks "check before use". */
#ifndef CLI_TEMPLATE_REQUIRED_H
#define CLI_TEMPLATE_REQUIRED_H

#include "cli/template/template.h"

/* Whether a default of the template is only an example that must not reach a contract. A role with
 * a stand-in is one, although the settings may omit it. */
bool template_is_sample(const struct contract_template *t, const struct template_setting *preset);

/* The keys of the required settings that are missing, separated by commas; or "". An upgrade needs
 * only those that `previous`, which may be NULL, lacks. */
const char *template_missing_settings(const struct contract_template *t,
                                      const struct template_settings *given,
                                      const struct contract_template *previous);

#endif
