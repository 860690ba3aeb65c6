#include "cli/backup/backup_epoch.h"

#include <unistd.h>

#include "cli/backup/signed_snapshot.h"
#include "storage/kv.h"
#include "storage/tempdir.h"

static bool has_state(const char *dir)
{
    char path[SCRATCH_PATH_SIZE];
    return !failed(tempdir_join(path, dir, "state/CURRENT", NULL)) && access(path, F_OK) == 0;
}

err backup_epoch_read(const char *dir, struct ledger_epoch *ret, struct errtext *reterr)
{
    char path[SCRATCH_PATH_SIZE];
    struct kv_options options = {.read_only = true};
    struct kv *kv = NULL;
    if (!has_state(dir)) {
        *ret = (struct ledger_epoch){.number = 1};
        return err_ok();
    }
    TRY(tempdir_join(path, dir, "state", reterr));
    ledger_kv_families(&options);
    TRY(kv_open(path, &options, &kv, reterr));
    const err e = recovery_epoch_read(kv, ret, reterr);
    kv_close(kv);
    return e;
}

err backup_epoch_fit_cache(const char *backup, const char *work, bool *ret_cleared,
                           struct errtext *reterr)
{
    struct ledger_epoch wanted;
    struct ledger_epoch cached;
    struct errtext why;
    *ret_cleared = false;
    /* The replay reports a state that cannot be read. */
    if (!has_state(work) || failed(backup_epoch_read(work, &cached, &why)) ||
        failed(backup_epoch_read(backup, &wanted, &why)) || cached.number == wanted.number) {
        return err_ok();
    }
    if (cached.number > wanted.number) {
        return err_fail(reterr, ERR_INVALID,
                        "%s holds epoch %u, and this backup is from before that recovery; give "
                        "another --from, or none",
                        work, cached.number);
    }
    TRY(signed_snapshot_clear(work, reterr));
    *ret_cleared = true;
    return err_ok();
}
