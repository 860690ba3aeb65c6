#include "cli/backup/recovery_attestations.h"

#include "base/scoped.h"
#include "cli/audit/heads.h"
#include "cli/backup/catalog.h"
#include "ledger/trust/attestations.h"
#include "storage/smallfile.h"

static void offer_heads(struct attestations *a, const struct ledger *l, struct source *from)
{
    struct heads heads = {0};
    struct errtext why;
    const err e = heads_read(from, &heads, &why);
    (void)e; /* those before the damage are still useful */
    for (size_t i = 0; i < heads.count; i++) {
        attestations_offer(a, l, heads.notes[i]);
    }
    heads_done(&heads);
}

/* Exports, and the files of older releases, have only tree heads. */
static void offer_directory(struct attestations *a, const struct ledger *l, const char *dir)
{
    const struct fileops files = fileops_reading();
    struct attestations found;
    struct source *kept = NULL;
    struct errtext why;
    SCOPED(buf) newest = buf_empty(NOTE_BYTES_MAX);
    uint64_t size = 0;
    if (!failed(attestations_read(&files, dir, &found, &why))) {
        for (size_t i = 0; i < found.count; i++) {
            attestations_offer(a, l, found.list[i].note);
        }
        attestations_done(&found);
    }
    if (!failed(source_kept(dir, NULL, true, &kept, &why))) {
        offer_heads(a, l, kept);
    }
    kept->close(kept);
    if (!failed(source_cosigned_read(dir, &newest, &size, &why)) && newest.size > 0) {
        attestations_offer(a, l, buf_bytes(&newest));
    }
}

err recovery_attestations_write(const struct recovery_source *s, const char *data,
                                struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    struct attestations all = {0};
    SCOPED(buf) wire = buf_empty(ATTESTATIONS_BYTES_MAX);
    const struct recovery_source *from = s->rewound_from != NULL ? s->rewound_from : s;
    offer_directory(&all, s->ledger, from->dir);
    if (from->base != NULL) {
        char backup[BACKUP_PATH_MAX];
        const bool found = !failed(backups_newest(from->base, backup, NULL));
        offer_directory(&all, s->ledger, found ? backup : from->base);
    }
    attestations_search(&all, s->ledger, from->kv);
    if (from->source != NULL) { /* a replayed state has no tree heads of its own */
        offer_heads(&all, s->ledger, from->source);
    }
    attestations_encode(&all, &wire);
    const err e = smallfile_write(&files, data, ATTESTATIONS_FILE, buf_bytes(&wire), reterr);
    attestations_done(&all);
    return e;
}
