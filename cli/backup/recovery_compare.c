#include "cli/backup/recovery_compare.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/scoped.h"
#include "crypto/checkpoint.h"
#include "crypto/keyfile.h"
#include "crypto/note.h"
#include "crypto/proof.h"
#include "ledger/state/recovery.h"
#include "ledger/state/stored.h"

/* What one source shows to be committed or cosigned is so in every other one that has it. Two that
 * had committed different blocks are of a ledger that was founded twice, or was forked. */
static err evidence_take(struct recovery_source *to, const struct recovery_source *from,
                         struct errtext *reterr)
{
    uint64_t fork = 0;
    uint64_t same = 0;
    TRY(recovery_source_fork(to, from, &fork, reterr));
    TRY(recovery_source_size_at(to, fork, &same, reterr));
    const uint32_t epoch = ledger_epoch(to->ledger).number;
    const uint32_t other = ledger_epoch(from->ledger).number;
    const bool differs = from->applied > same && to->applied > same && to->why.text[0] == '\0';
    if (differs && epoch != other) {
        snprintf(to->why.text, sizeof(to->why.text),
                 "it is of epoch %u, and %.300s of epoch %u: they share %" PRIu64 " records", epoch,
                 from->name, other, same);
    } else if (differs) {
        snprintf(to->why.text, sizeof(to->why.text),
                 "it contradicts %.300s: after %" PRIu64 " records both had committed others; keep "
                 "both as evidence",
                 from->name, same);
    }
    const uint64_t cosigned = from->cosigned < same ? from->cosigned : same;
    const uint64_t applied = from->applied < same ? from->applied : same;
    if (to->cosigned <= cosigned) {
        to->cosigned = cosigned;
    }
    if (to->applied <= applied) {
        to->applied = applied;
    }
    return err_ok();
}

err recovery_compare_evidence(struct recovery_source *sources, size_t count, struct errtext *reterr)
{
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < count && sources[i].readable; k++) {
            if (k != i && sources[k].readable) {
                TRY(evidence_take(&sources[i], &sources[k], reterr));
            }
        }
    }
    return err_ok();
}

err recovery_compare_missing(const struct recovery_source *best,
                             const struct recovery_source *sources, size_t count, uint64_t *ret,
                             struct errtext *reterr)
{
    for (size_t i = 0; i < count; i++) {
        uint64_t fork = 0;
        uint64_t size = 0;
        if (sources[i].readable) {
            TRY(recovery_source_fork(best, &sources[i], &fork, reterr));
            TRY(recovery_source_size_at(best, fork, &size, reterr));
            ret[i] = best->head.position - size;
        }
    }
    return err_ok();
}

static err parse_receipt(struct bytes wire, struct arena *a, struct proof *proof,
                         struct checkpoint *head, struct errtext *reterr)
{
    struct note note;
    TRY(proof_parse(wire, a, proof, reterr));
    TRY(note_parse(proof->note, &note, reterr));
    return checkpoint_parse(note.text, head, reterr);
}

err recovery_compare_receipt(const struct recovery_source *in, const char *file,
                             struct compared_receipt *ret, struct errtext *reterr)
{
    SCOPED(arena) arena = arena_empty(PROOF_BYTES_MAX);
    SCOPED(buf) wire = buf_empty(PROOF_BYTES_MAX);
    SCOPED(buf) value = buf_empty(ROW_BYTES_MAX);
    struct proof proof = {.index = 0};
    struct checkpoint head = {.size = 0};
    struct ledger_record record;
    TRY(keyfile_read_public(file, &wire, reterr));
    err e = parse_receipt(buf_bytes(&wire), &arena, &proof, &head, reterr);
    if (failed(e)) {
        return err_wrapf(reterr, e, "%s is no receipt", file);
    }
    e = stored_record(in->kv, proof.index, &value, &record, reterr);
    *ret = (struct compared_receipt){.position = proof.index,
                                     .kept = !failed(e) && bytes_equal(record.bytes, proof.extra),
                                     .head_lost = head.size > in->head.position};
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}
