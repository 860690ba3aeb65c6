#include "cli/backup/backup_rotate.h"

#include <stdio.h>
#include <stdlib.h>

/* What the newer backups have shown, on the way from the newest to the oldest. */
struct seen {
    size_t count;
    uint32_t epoch; /* of the previous one */
    uint64_t epoch_height;
    struct {
        bool is;
        uint32_t epoch;
        uint64_t epoch_height, purged_height;
    } verified; /* the newest such */
};

/* Heights after a recovery cannot be compared with those of the history that it abandoned. */
static bool holds_erased(const struct backup *b, const struct seen *seen)
{
    const uint64_t purged = seen->verified.purged_height;
    const bool erased_since_recovery =
        backup_precedes(b, seen->verified.epoch) && purged >= seen->verified.epoch_height;
    return erased_since_recovery ? b->purged_height != purged : b->purged_height < purged;
}

/* A backup of the first epoch that ends below the recovery block has nothing that was abandoned. */
static bool ends_abandoned_history(const struct backup *b, const struct seen *seen)
{
    return backup_precedes(b, seen->epoch) && (b->epoch > 1 || b->height >= seen->epoch_height);
}

static bool is_surplus(const struct backup *b, const struct rotation *r, const struct seen *seen)
{
    const bool has_more =
        r->stale != NULL && b->height > r->stale->height && !backup_precedes(b, r->stale->epoch);
    return r->keep > 0 && seen->count >= r->keep && !has_more;
}

static err rotate_one(const char *dir, const struct rotation *r, struct seen *seen, size_t *erased,
                      struct errtext *reterr)
{
    struct backup b;
    struct backup_check check;
    const bool readable = !failed(backup_read(dir, &b, NULL));
    backup_check_read(dir, &check);
    const bool abandoned = readable && ends_abandoned_history(&b, seen);
    const bool surplus = is_surplus(&b, r, seen);
    const bool must_go = readable && holds_erased(&b, seen);
    err e = err_ok();
    if (check.proved && !seen->verified.is) {
        seen->verified.is = true;
        seen->verified.epoch = b.epoch;
        seen->verified.epoch_height = b.epoch_height;
        seen->verified.purged_height = b.purged_height;
    } else if (must_go || (surplus && !abandoned)) {
        e = backup_remove(dir, reterr);
        *erased += must_go;
    }
    if (!failed(e) && abandoned && (must_go || surplus)) {
        r->on_abandoned(&b, must_go);
    }
    /* A damaged backup is no copy of its history, so the one before it is kept too. */
    if (readable && (!abandoned || !check.is || check.proved)) {
        seen->epoch = b.epoch;
        seen->epoch_height = b.epoch_height;
    }
    seen->count++;
    backup_done(&b);
    return e;
}

err backups_rotate(const char *folder, const struct rotation *r, size_t *ret_erased,
                   struct errtext *reterr)
{
    struct backup_names names;
    struct seen seen = {.count = 0};
    *ret_erased = 0;
    TRY(backups_list(folder, &names, reterr));
    err e = err_ok();
    for (size_t i = names.count; i > 0 && !failed(e); i--) {
        char dir[BACKUP_PATH_MAX];
        snprintf(dir, sizeof dir, "%s/%s", folder, names.list[i - 1]);
        e = rotate_one(dir, r, &seen, ret_erased, reterr);
    }
    free(names.list);
    return e;
}
