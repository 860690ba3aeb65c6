/* Identifies the missing row behind the fault `row`. It is shown to users, and is not part of the
 * outcome, effects or trace. */
#include "base/require.h"
#include "rules/eval/eval.h"
#include "rules/model/canon.h"

enum { KEY_SHOWN_MAX = 128 };

void machine_miss(struct machine *m, const struct table *t, const struct value *keys, bool at_most)
{
    require(t->key_count > 0);
    struct buf text;
    struct buf key;
    buf_init_in(&text, m->arena, RULES_NAME_MAX + RULES_KEYS_MAX * (KEY_SHOWN_MAX + 8));
    buf_init_in(&key, m->arena, KEY_SHOWN_MAX);
    buf_put_bytes(&text, t->name);
    for (uint32_t i = 0; i < t->key_count; i++) {
        buf_put_text(&text, i == 0 ? "[" : ", ");
        buf_put_text(&text, at_most && i + 1 == t->key_count ? "<= " : "");
        buf_clear(&key);
        canon_put_value(&key, m->p->env.registry, t->row->fields[i].type, keys[i]);
        if (key.overflow) {
            buf_put_text(&text, "…");
        } else {
            const size_t quote = key.data[0] == '"' && t->row->fields[i].type->kind != TYPE_STRING;
            buf_put(&text, key.data + quote, key.size - 2 * quote);
        }
    }
    buf_put_text(&text, "]");
    m->missing = buf_bytes(&text);
    machine_fault(m, RULES_FAULT_ROW);
}
