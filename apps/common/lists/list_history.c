#include "apps/common/lists/list_history.h"

#include "cli/common/record_scan.h"

struct history_reader {
    struct list_import *import;
    const struct law_parties *parties;
    struct list_history *history;
};

static void add_entry(void *ctx, const struct watch_entry *entry)
{
    struct history_reader *r = ctx;
    const bool accepted = entry->end == END_ACCEPTED;
    r->history->hidden |= accepted && entry->request_filtered;
    r->history->erased |= accepted && entry->erased;
    for (size_t i = 0; i < r->parties->count; i++) {
        if (bytes_equal(entry->party, r->parties->names[i]) &&
            (accepted || map_get(&r->history->requests, entry->request_id) == NULL)) {
            struct past_request *past = arena_new(&r->import->arena, 1, sizeof *past);
            *past = (struct past_request){accepted, entry->time_ns};
            (void)map_put(&r->history->requests, entry->request_id, past);
        }
    }
}

err list_history_read(struct list_import *m, const struct law_parties *parties,
                      struct list_history *ret)
{
    struct history_reader r = {.import = m, .parties = parties, .history = ret};
    struct record_scan scan = {.on_record = add_entry, .ctx = &r};
    const struct watch_request q = {.contract = bytes_text(m->law->name),
                                    .actions = &m->event,
                                    .action_count = 1,
                                    .requests = true,
                                    .skip_pruned = true};
    *ret = (struct list_history){.hidden = false};
    map_init(&ret->requests, 0, 0);
    const err e = record_scan_run(m->session, q, &scan);
    ret->hidden |= scan.hidden;
    ret->pruned = scan.pruned;
    return e;
}
