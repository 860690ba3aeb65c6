#include "cli/governance/release.h"

#include "ledger/state/level.h"

struct release release_of(struct bytes version)
{
    struct release r = {{0}};
    size_t part = 0;
    for (size_t i = 0; i < version.size && part < RELEASE_PARTS; i++) {
        const uint8_t c = version.data[i];
        if (c == '.') {
            part++;
        } else if (c < '0' || c > '9') {
            break;
        } else if (r.parts[part] < UINT32_MAX) {
            r.parts[part] = 10 * r.parts[part] + (uint64_t)(c - '0');
        }
    }
    return r;
}

int release_compare(const struct release *a, const struct release *b)
{
    for (size_t i = 0; i < RELEASE_PARTS; i++) {
        if (a->parts[i] != b->parts[i]) {
            return a->parts[i] < b->parts[i] ? -1 : 1;
        }
    }
    return 0;
}

struct release release_of_node(const struct node_status *n)
{
    const struct release reported = release_of(n->software_version);
    const struct ledger_level_facts *lacking = n->level_known > 1 && n->level_known < LEVEL_KNOWN
                                                   ? ledger_level_facts(n->level_known + 1)
                                                   : NULL;
    if (lacking == NULL) {
        return reported;
    }
    const struct release needed = release_of(bytes_text(lacking->release));
    return release_compare(&reported, &needed) < 0
               ? reported
               : release_of(bytes_text(ledger_level_facts(n->level_known)->release));
}
