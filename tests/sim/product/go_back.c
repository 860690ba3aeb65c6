#include "tests/sim/product/go_back.h"

#include <string.h>

#include "base/require.h"
#include "cli/backup/recovery_rewind.h"
#include "cli/recovery/recovery_annex.h"
#include "ledger/state/brakes.h"
#include "ledger/state/history.h"
#include "ledger/state/timers.h"
#include "tests/sim/product/fixture.h"
#include "tests/sim/product/swarm_book.h"

enum { OWN_FOLDERS = 1000 }; /* the numbers of its folders begin above those of the recovery */

static uint64_t count_timers(const struct recovery_source *s)
{
    uint64_t waiting = 0;
    require(!failed(timers_waiting_stored(s->kv, bytes_text(SWARM_CONTRACT), &waiting, NULL)));
    return waiting;
}

/* Any block of this epoch but the last; 0: there is none. The hash of the last one chooses it, so
 * that a rehearsal does not change the rest of a seed's history. */
static uint64_t choose_height(const struct recovery_source *source)
{
    const uint64_t first = ledger_epoch(source->ledger).height + 1;
    uint64_t random = 0;
    memcpy(&random, source->head.block_hash, sizeof random);
    return source->head.height > first ? first + (random % (source->head.height - first)) : 0;
}

/* As `concordat recovery propose --height` does. False: that height cannot be tried. */
static bool propose(struct plan *p, const struct recovery_source *source, uint64_t height,
                    struct recovery_source *ret_base)
{
    const struct recovery_rewind rewind = {
        .sources = source, .count = 1, .best = source, .scratch = desk_folder(p), .silent = true};
    const bool is_pruned = ledger_history(source->ledger)->deleted.height > 0;
    struct errtext why = {""};
    /* The snapshot that an earlier recovery made names the node's live store in seam_kv.c. */
    if (is_pruned && ledger_epoch(source->ledger).number > 1) {
        return false;
    }
    err e = recovery_rewind(&rewind, height, ret_base, &why);
    if (err_is(e, ERR_INVALID) && is_pruned) {
        return false;
    }
    if (failed(e) || failed(recovery_annex_new(ret_base->ledger, &p->annex, &why))) {
        violation(p->world, "block %llu cannot be rebuilt: %s", (unsigned long long)height,
                  why.text);
    }
    e = recovery_annex_abandon(p->annex, ret_base, NULL, &why);
    if (err_is(e, ERR_INVALID)) {
        trace(p->world, "going back is refused: %s", why.text);
        return false;
    }
    if (failed(e)) {
        violation(p->world, "the blocks given up cannot be listed: %s", why.text);
    }
    p->key_count = signing_keys_of(ret_base->ledger, p->keys);
    p->forms.height = height;
    memcpy(p->forms.base, ret_base->head.block_hash, sizeof p->forms.base);
    p->document = desk_sign(p, &p->forms, (p->key_count / 2) + 1);
    return true;
}

static void check_new_node(struct plan *p, const char *data, uint64_t waiting_before)
{
    struct world *w = p->world;
    const unsigned long long height = p->forms.height;
    const bool stopped = swarm_book_stopped_between(w->swarm_book, height, p->head.height);
    struct recovery_source begun = {0};
    recovery_source_open(&begun, data, desk_folder(p), 0, true);
    if (!begun.readable) {
        violation(w, "a node that has gone back cannot be read: %s", begun.why.text);
    }
    const bool paused = ledger_brake(begun.ledger, bytes_text(SWARM_CONTRACT)).paused;
    const uint64_t waiting = count_timers(&begun);
    if (stopped && !paused && waiting > 0) {
        violation(w, "going back to block %llu lets %llu timers of a stopped contract fire", height,
                  (unsigned long long)waiting);
    }
    if (paused && !stopped) {
        violation(w, "going back to block %llu pauses a contract that nobody stopped", height);
    }
    if (waiting != waiting_before) {
        violation(w, "going back to block %llu leaves %llu of %llu timers", height,
                  (unsigned long long)waiting, (unsigned long long)waiting_before);
    }
    w->counts.went_back++;
    w->counts.went_back_stopped += stopped && waiting > 0;
    recovery_source_close(&begun);
}

static void rehearse(struct machine *desk, void *arg)
{
    struct plan *p = arg;
    struct recovery_source source = {0};
    struct recovery_source base = {0};
    recovery_source_open(&source, p->names[p->best], desk_folder(p), 0, true);
    require(source.readable);
    const uint64_t height = choose_height(&source);
    if (height > 0 && propose(p, &source, height, &base)) {
        const struct recovery_place place = {
            .data = "/desk/gone-back", .scratch = desk_folder(p), .silent = true};
        const uint64_t waiting = count_timers(&base);
        struct errtext why = {""};
        if (failed(recovery_begin(&p->document, &base, &place, &p->begun, &why))) {
            violation(desk->world, "no node can go back to block %llu: %s",
                      (unsigned long long)height, why.text);
        }
        check_new_node(p, place.data, waiting);
    }
    recovery_source_close(&base);
    recovery_source_close(&source);
}

void go_back_rehearse(const struct plan *p)
{
    if (p->world->swarm_book == NULL) {
        return;
    }
    struct plan own = *p;
    own.annex = NULL;
    own.copies += OWN_FOLDERS;
    arena_init(&own.arena, (size_t)64 * ENVELOPE_ARENA_MAX);
    machine_call(own.desk, rehearse, &own);
    json_decref(own.annex);
    arena_done(&own.arena);
}
