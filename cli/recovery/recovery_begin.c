#include "cli/recovery/recovery_begin.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/scoped.h"
#include "cli/backup/recovery_attestations.h"
#include "cli/recovery/recovery_annex.h"
#include "cli/recovery/recovery_members.h"
#include "consensus/consensus.h"
#include "input/json_access.h"
#include "ledger/state/erasures.h"
#include "ledger/state/level.h"
#include "ledger/state/stored.h"
#include "proto/block.h"
#include "server/checkpoint/checkpoint_work.h"
#include "storage/dir.h"
#include "storage/logstore.h"
#include "storage/tree.h"

struct begin {
    const struct recovery_file *document;
    struct recovery_source *source;
    const struct recovery_place *place;
    char data[SCRATCH_PATH_SIZE]; /* the new directory, until it has its name */
    struct entry *conf;           /* who takes part in the new log */
    struct manifest *manifest;    /* of the checkpoint that the log begins behind */
};

/* ---- the block ---- */

/* The source may be a directory that was made from the same document. */
static err already_begun(const struct begin *b, bool *ret, struct errtext *reterr)
{
    const struct ledger_epoch epoch = ledger_epoch(b->source->ledger);
    SCOPED(arena) a = arena_empty(BLOCK_ARENA_MAX + ARENA_SLACK);
    SCOPED(buf) wire = buf_empty(BLOCK_BYTES_MAX);
    struct block *block = NULL;
    *ret = false;
    if (epoch.height == 0 ||
        epoch.height + recovery_followups_blocks(&b->document->followups) !=
            b->source->head.height ||
        epoch.number != b->document->recovery.epoch) {
        return err_ok();
    }
    err e = stored_block(b->source->kv, epoch.height, &wire, reterr);
    e = failed(e) ? e : block_decode(buf_bytes(&wire), &a, &block, reterr);
    *ret = !failed(e) && bytes_equal(block->envelopes[0], b->document->wire);
    return e;
}

/* Says more than the ledger does of a source that is not the base. */
static err base_check(const struct begin *b, struct errtext *reterr)
{
    const struct recovery *r = &b->document->recovery;
    const struct ledger_head *head = &b->source->head;
    if (memcmp(ledger_id(b->source->ledger), b->document->envelope.body.ledger_id, 32) != 0) {
        return err_fail(reterr, ERR_DENIED, "%s is for another ledger than %s", b->document->path,
                        b->source->name);
    }
    if (head->height != r->height || memcmp(head->block_hash, r->base, sizeof(r->base)) != 0) {
        return err_fail(reterr, ERR_DENIED,
                        "%s goes on from block %" PRIu64 ", and %s ends at %s%" PRIu64
                        ": take the source that it was made from, a copy of it, or what `recovery "
                        "start` made of it",
                        b->document->path, r->height, b->source->name,
                        head->height == r->height ? "another block " : "block ", head->height);
    }
    return err_ok();
}

/* The signers were warned, or not, by what the annex says of the hosts. */
static err members_check(const struct begin *b, struct errtext *reterr)
{
    json_auto_t *annex = recovery_annex_parse(b->document->annex);
    json_auto_t *actual = recovery_members_new(b->source->ledger);
    const json_t *told = json_object_get(annex, "members");
    const bool same = told == NULL || json_equal(told, actual);
    return same ? err_ok()
                : err_fail(reterr, ERR_DENIED,
                           "%s lists other hosts or keys than the ledger has; propose again",
                           b->document->path);
}

static err document_apply(const struct begin *b, struct errtext *reterr)
{
    struct ledger *l = b->source->ledger;
    const struct ledger_result *result = NULL;
    SCOPED(buf) block = buf_empty(BLOCK_BYTES_MAX);
    bool begun = false;
    TRY(already_begun(b, &begun, reterr));
    if (begun) {
        return err_ok();
    }
    TRY(base_check(b, reterr));
    TRY(members_check(b, reterr));
    if (b->document->envelope.signature_count == 0) {
        return err_fail(reterr, ERR_DENIED, "%s: nobody has signed it yet", b->document->path);
    }
    recovery_block(l, b->document->wire, &block);
    const struct ledger_input input = {.raft_index = b->source->head.height + 1,
                                       .block = buf_bytes(&block)};
    err e = ledger_block_apply(l, &input, &result, reterr);
    e = failed(e) ? e : recovery_followups_apply(&b->document->followups, l, reterr);
    return failed(e) ? err_wrapf(reterr, e, "%s does not count", b->document->path) : e;
}

/* Objections to a proposal may be lost, and it could take effect as soon as the nodes start. */
static err proposals_check(const struct begin *b, struct errtext *reterr)
{
    json_auto_t *left = NULL;
    TRY(recovery_annex_new(b->source->ledger, &left, reterr));
    const json_t *open = json_array_get(json_object_get(left, "ended_proposals"), 0);
    if (open == NULL) {
        return err_ok();
    }
    return err_fail(reterr, ERR_DENIED,
                    "%s leaves proposal %lld (%s) open; propose again with this release and "
                    "--epoch %u",
                    b->document->path, (long long)json_get_int(open, "number"),
                    json_get_text(open, "action"), b->document->recovery.epoch + 1);
}

/* The timers of a contract that runs again could fire as soon as the nodes start. */
static err pauses_check(const struct begin *b, struct errtext *reterr)
{
    if (b->source->rewound_from == NULL || ledger_level(b->source->ledger) < LEVEL_5) {
        return err_ok();
    }
    json_auto_t *running = recovery_annex_stopped(b->source);
    if (json_array_size(running) == 0) {
        return err_ok();
    }
    return err_fail(reterr, ERR_DENIED,
                    "%s does not pause %s, which was stopped in the blocks given up; propose again "
                    "from %s with --epoch %u",
                    b->document->path, json_string_value(json_array_get(running, 0)),
                    b->source->rewound_from->name, b->document->recovery.epoch + 1);
}

/* No audit would accept a ledger with an erased request and no decision to erase it. */
static err stubs_check(const struct begin *b, struct errtext *reterr)
{
    uint64_t height = 0;
    TRY(ledger_stub_undecided(b->source->ledger, &height, reterr));
    return height == 0 ? err_ok()
                       : err_fail(reterr, ERR_DENIED,
                                  "%s has erased a request of block %" PRIu64
                                  ", and %s does not; use the source that it was made from",
                                  b->source->name, height, b->document->path);
}

/* ---- the new directory ---- */

static err state_put(struct begin *b, const struct checkpoint_paths *p, struct errtext *reterr)
{
    const struct checkpoint_path state = checkpoint_path(p, "state", NULL);
    atomic_bool marked = false;
    size_t count = 0;
    uint64_t ids[NODES_MAX];
    SCOPED(buf) conf = buf_empty(CHECKPOINT_CONF_BYTES_MAX);
    const struct ledger_node *nodes = ledger_nodes(b->source->ledger, &count);
    for (size_t i = 0; i < count; i++) {
        ids[i] = nodes[i].id;
    }
    err e = consensus_found(ids, (uint32_t)count, &conf);
    b->conf = failed(e) ? NULL : entry_new(1, ENTRY_CHANGE, buf_bytes(&conf));
    if (failed(e)) {
        return err_fail(reterr, e.code, "%zu nodes cannot begin a log", count);
    }
    const bool computed = b->source->replay != NULL;
    TRY(kv_checkpoint(b->source->kv, state.text, &marked, reterr));
    recovery_source_close(b->source);
    return computed ? err_ok() : work_adopt(state.text, reterr);
}

/* A checkpoint of the state, which a node that joins later fetches: the log begins behind it. */
static err checkpoint_put(struct begin *b, const struct checkpoint_paths *p, struct errtext *reterr)
{
    const uint64_t index =
        b->document->recovery.height + 1 + recovery_followups_blocks(&b->document->followups);
    const struct consensus_mark mark = {
        .index = index, .term = 1, .conf_index = index, .conf = b->conf};
    const struct work_known nothing = {0};
    TRY(work_clear_new(p, reterr));
    TRY(tree_clone(p->files, checkpoint_path(p, "state", NULL).text,
                   checkpoint_path(p, "checkpoints/new", "state").text, reterr));
    return work_finish(p, &mark, &nothing, &b->manifest, reterr);
}

static err log_begin(const char *path, const struct logstore_job jobs[2], struct errtext *reterr)
{
    const struct logstore_options options = {.no_thread = true};
    struct logstore_recovered fresh;
    struct logstore *log = NULL;
    struct logstore_job hard = jobs[0];
    struct logstore_job install = jobs[1];
    TRY(dir_make(path, reterr));
    err e = logstore_open(path, &options, &log, &fresh, reterr);
    e = failed(e) ? e : logstore_submit(log, &hard);
    e = failed(e) ? e : logstore_submit(log, &install);
    if (!failed(e)) {
        logstore_run(log);
        for (struct logstore_job *job; (job = logstore_completed(log)) != NULL;) {
            if (failed(job->result)) {
                e = err_fail(reterr, job->result.code, "%s: %s", path, logstore_failure(log));
            }
        }
    }
    logstore_close(log);
    return e;
}

static err log_put(const struct begin *b, const struct checkpoint_paths *p, struct errtext *reterr)
{
    const struct checkpoint_id *id = &b->manifest->id;
    SCOPED(buf) record = buf_empty(CHECKPOINT_RECORD_BYTES_MAX);
    SCOPED(buf) raft = buf_empty(CHECKPOINT_ID_BYTES);
    checkpoint_id_encode(id, &raft);
    const struct checkpoint_record begin = {
        .conf_index = id->index, .conf = entry_bytes(b->conf), .id = buf_bytes(&raft)};
    checkpoint_record_encode(&begin, &record);
    const struct logstore_job jobs[] = {{.kind = LOGSTORE_HARD, .term = 1},
                                        {.kind = LOGSTORE_INSTALL,
                                         .snapshot = {.index = id->index,
                                                      .term = 1,
                                                      .log_first = id->index + 1,
                                                      .manifest = buf_bytes(&record)}}};
    return log_begin(checkpoint_path(p, "log", NULL).text, jobs, reterr);
}

static err data_put(struct begin *b, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    const struct checkpoint_paths p = {.files = &files, .data = b->data};
    TRY(tempdir_join(b->data, b->place->scratch, "data", reterr));
    TRY(dir_make(b->data, reterr));
    TRY(recovery_attestations_write(b->source, b->data, reterr));
    TRY(state_put(b, &p, reterr));
    TRY(checkpoint_put(b, &p, reterr));
    TRY(log_put(b, &p, reterr));
    TRY(tree_sync(&files, checkpoint_path(&p, "state", NULL).text, reterr));
    return tree_move(&files, b->data, b->place->data, reterr);
}

err recovery_begin(const struct recovery_file *document, struct recovery_source *source,
                   const struct recovery_place *place, struct checkpoint_id *ret,
                   struct errtext *reterr)
{
    struct begin b = {.document = document, .source = source, .place = place};
    if (!place->trust && source->rewound_from == NULL) {
        TRY(recovery_source_compute(source, place->scratch, place->silent, reterr));
    }
    TRY(document_apply(&b, reterr));
    TRY(proposals_check(&b, reterr));
    TRY(stubs_check(&b, reterr));
    TRY(pauses_check(&b, reterr));
    err e = data_put(&b, reterr);
    if (!failed(e)) {
        *ret = b.manifest->id;
    }
    manifest_free(b.manifest);
    entry_unref(b.conf);
    return e;
}
