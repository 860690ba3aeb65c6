/* Targets: the explanation of any result line, in each language; naming its effects. */
#include "law.h"

#include <string.h>

#include "base/require.h"
#include "rules/explain/explain.h"
#include "rules/host/named_effects.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct rules_program *p;
    if (p == NULL) {
        p = law_of(rules_registry_default(), law_everything, sizeof law_everything - 1);
        require(p != NULL);
    }
    for (int language = RULES_ENGLISH; language < RULES_LANGUAGES; language++) {
        struct buf out;
        buf_init(&out, (size_t)64 << 20);
        (void)!failed(
            rules_explain_line(p, bytes_of(data, size), (enum rules_language)language, &out, NULL));
        buf_done(&out);
    }
    const uint8_t *effects = size == 0 ? NULL : memchr(data, '[', size);
    if (effects != NULL) {
        struct buf named;
        buf_init(&named, (size_t)1 << 20);
        rules_named_effects(p, bytes_of(effects, size - (size_t)(effects - data)), &named);
        buf_done(&named);
    }
    return 0;
}
