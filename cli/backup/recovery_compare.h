/* Compares the sources of a disaster recovery with each other and with receipts. */
#ifndef CLI_BACKUP_RECOVERY_COMPARE_H
#define CLI_BACKUP_RECOVERY_COMPARE_H

#include "cli/backup/recovery_source.h"

/* Raises each source's `applied` and `cosigned` to what the others prove about shared records.
 * Sets `why` in a source that contradicts another. */
err recovery_compare_evidence(struct recovery_source *sources, size_t count,
                              struct errtext *reterr) ERR_MUST_USE;

/* Sets ret[i] to the number of records of `best` that source i lacks, if it is readable. */
err recovery_compare_missing(const struct recovery_source *best,
                             const struct recovery_source *sources, size_t count, uint64_t *ret,
                             struct errtext *reterr) ERR_MUST_USE;

/* Reads a receipt file and checks whether the source contains its record. */
err recovery_compare_receipt(const struct recovery_source *in, const char *file,
                             uint64_t *ret_position, bool *ret_kept,
                             struct errtext *reterr) ERR_MUST_USE;

#endif
