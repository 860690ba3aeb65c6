/* Attestations: signed notes that must outlive their signers and cannot be recomputed from blocks.
 *
 *   link      for each trust list change, a tree head that covers it and that the previous list
 *             accepts. Links form the chain of trust from the genesis to the current keys
 *   erasure   for each erased request, its certificate with the confirmations collected so far
 *
 * The state determines which ones should exist, and every offered note is verified against it, so
 * notes may come from anywhere. The file (docs/reference/formats/attestations.md) is separate from
 * the state and therefore survives snapshot installs, repairs and crashes. Use this module only on
 * the event loop. */
#ifndef LEDGER_TRUST_ATTESTATIONS_H
#define LEDGER_TRUST_ATTESTATIONS_H

#include "ledger/ledger.h"
#include "storage/fileops.h"

#define ATTESTATIONS_FILE "attestations"

enum {
    ATTESTATIONS_BYTES_MAX = 64 << 20,         /* the file is held in memory */
    ATTESTATIONS_ERASURE_BYTES_MAX = 48 << 20, /* about 60,000 erasures; the rest is for links */
};

enum attestation_kind { ATTESTATION_LINK = 1, ATTESTATION_ERASURE = 2 };

struct attestation {
    enum attestation_kind kind;
    uint64_t key;       /* link: height of the change; erasure: position of the first record */
    uint32_t missing;   /* 0: complete; all ones: no note; else as in confirmations.h */
    struct bytes note;  /* owned */
    uint64_t head_size; /* link: the note's tree size */
    /* Not stored; 0 until the state has reached the change or the decision. */
    uint64_t size;   /* link: the smallest tree size that covers the change */
    uint64_t height; /* erasure: of the decision */
    bool confirmed;  /* erasure: for the owner, who has offered its own confirmation */
};

/* Starts as all zeros. */
struct attestations {
    struct attestation *list; /* ascending by kind and key, so links come first */
    size_t count, link_count;
    size_t bytes;                              /* of the encoded entries */
    uint64_t trust_list_height, erased_height; /* the list has entries up to these */
    bool changed;                              /* a note was stored; the owner clears this */
    bool full;                                 /* a valid note did not fit */
};

void attestations_done(struct attestations *a);

/* Returns NULL if there is no such entry. The pointer is valid until the next call that takes a
 * ledger. */
struct attestation *attestations_find(const struct attestations *a, enum attestation_kind kind,
                                      uint64_t key);

/* Adds empty entries for the ledger's new changes and erasures. After a read error, the next call
 * tries again. */
void attestations_follow(struct attestations *a, const struct ledger *l);

/* Stores what an untrusted note validly adds, and ignores everything else. */
void attestations_offer(struct attestations *a, const struct ledger *l, struct bytes wire);

/* Looks for missing links among the untrusted tree heads of a state database. */
void attestations_search(struct attestations *a, const struct ledger *l, struct kv *kv);

/* Whether a link is missing among the latest `count` ones. */
bool attestations_lack_link(const struct attestations *a, size_t count);

/* The tree size that a note claims; 0 if it is not a tree head. */
uint64_t attestations_head_size(struct bytes wire);

/* Appends the file's content; ret allows ATTESTATIONS_BYTES_MAX. */
void attestations_encode(const struct attestations *a, struct buf *ret);

/* Decodes a file without verifying its notes. On failure ret is empty. Fails with CORRUPT or
 * UNSUPPORTED. */
err attestations_decode(struct bytes wire, struct attestations *ret,
                        struct errtext *reterr) ERR_MUST_USE;

/* The same for the file in a directory; a missing file is empty. It can also fail with LIMIT or
 * IO. */
err attestations_read(const struct fileops *files, const char *dir, struct attestations *ret,
                      struct errtext *reterr) ERR_MUST_USE;

#endif
