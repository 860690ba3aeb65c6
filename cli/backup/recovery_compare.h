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

struct compared_receipt {
    uint64_t position;
    bool kept;      /* the source contains its record */
    bool head_lost; /* its tree head covers records that the source lacks */
};

/* Reads a receipt file and checks whether the source contains its record. */
err recovery_compare_receipt(const struct recovery_source *in, const char *file,
                             struct compared_receipt *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
