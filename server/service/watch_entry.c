#include "server/service/watch_entry.h"

#include <string.h>

#include "rules/host/named_effects.h"
#include "rules/model/json_split.h"
#include "server/parts.h"

/* Returns NULL for a governance action, or if no version was in force. */
static const struct rules_program *program_of(const struct watch_entry *entry,
                                              const struct ledger *l)
{
    struct ledger_contract contract;
    return entry->contract_version != 0 &&
                   ledger_contract_find(l, entry->contract, entry->contract_version, &contract)
               ? contract.program
               : NULL;
}

/* The members of the arguments' JSON object that the read policy opens; empty if there are none. */
static struct bytes readable_args(const struct principal *who, const struct access_event *event,
                                  struct bytes json, struct arena *a)
{
    struct bytes rest = bytes_of(json.data + 1, json.size - 2);
    struct buf kept;
    buf_init(&kept, json.size);
    for (struct bytes m = json_next_item(&rest); m.size > 0; m = json_next_item(&rest)) {
        const uint8_t *name = m.data + 1;
        const uint8_t *quote = memchr(name, '"', m.size - 1);
        if (access_may_read_argument(who, event, bytes_of(name, (size_t)(quote - name)),
                                     ACCESS_RECORDS)) {
            buf_put_u8(&kept, kept.size == 0 ? '{' : ',');
            buf_put_bytes(&kept, m);
        }
    }
    buf_put_text(&kept, kept.size == 0 ? "" : "}");
    const struct bytes copy = arena_copy(a, buf_bytes(&kept));
    buf_done(&kept);
    return copy;
}

void watch_entry_add_request(struct watch_entry *entry, const struct principal *who,
                             const struct origin *origin, struct arena *a)
{
    const struct body *body = &origin->envelope->body;
    const struct rules_program *program = program_of(entry, who->node->ledger);
    entry->erased = origin->stub != NULL;
    if (entry->erased) {
        return;
    }
    entry->request_filtered = !access_may_read_trace(who, entry->contract, entry->action) &&
                              !principal_reads_as(who, body->on_behalf);
    if (!entry->request_filtered) {
        entry->party = arena_copy(a, body->on_behalf);
        entry->request_id = arena_copy(a, bytes_of(body->request_id, sizeof body->request_id));
    } else if (entry->end != END_ACCEPTED) {
        return; /* A policy opens nothing of an attempt. */
    }
    const struct access_event event = {entry->contract, entry->action,
                                       body->events[entry->event_index].args, body->on_behalf};
    struct buf args;
    buf_init(&args, WATCH_ARGS_BYTES_MAX);
    if (program != NULL && rules_args_to_json(program, entry->action, event.args, &args) &&
        !args.overflow) {
        entry->args = entry->request_filtered ? readable_args(who, &event, buf_bytes(&args), a)
                                              : arena_copy(a, buf_bytes(&args));
    }
    buf_done(&args);
    access_note_text(who, ACCESS_RECORDS, entry->contract, entry->action, entry->party);
    access_note_trace(who, ACCESS_RECORDS, entry->contract, entry->action, entry->args);
}

void watch_entry_add_names(struct watch_entry *entry, const struct ledger *l, struct arena *a)
{
    struct buf named;
    buf_init(&named, WATCH_NAMED_BYTES_MAX);
    rules_named_effects(program_of(entry, l), entry->effects, &named);
    if (!named.overflow) {
        entry->named_effects = arena_copy(a, buf_bytes(&named));
    }
    buf_done(&named);
    entry->outcome_json = entry->outcome;
}

size_t watch_entry_size(const struct watch_entry *entry)
{
    return entry->outcome.size + entry->effects.size + entry->args.size +
           entry->named_effects.size + entry->outcome_json.size;
}
