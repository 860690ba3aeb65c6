/* The time zone in which a contract counts its days. */
#ifndef RULES_TOOLS_CONTRACT_ZONE_H
#define RULES_TOOLS_CONTRACT_ZONE_H

#include "rules/model/civil.h"
#include "rules/rules.h"

/* The first zone that the text names; UTC if none. */
struct civil_zone contract_zone(const struct rules_program *p);

/* As the text spells it; empty if none. */
struct bytes contract_zone_name(const struct rules_program *p);

#endif
