/* Splits canonical JSON without parsing it. Unlike json.h, hosts may include this. */
#ifndef RULES_MODEL_JSON_SPLIT_H
#define RULES_MODEL_JSON_SPLIT_H

#include "base/bytes.h"

/* Takes the next item off the front of a canonical list whose opening bracket has been removed. */
struct bytes json_next_item(struct bytes *rest);

#endif
