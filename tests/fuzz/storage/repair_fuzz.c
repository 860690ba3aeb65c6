/* Opens a damaged log with repair enabled. The first byte places the snapshot; each further three
 * change one byte of one file. A log that opens holds the entries that were written. Only the last
 * groups may be missing, because damage there looks like a torn write. */
#include <string.h>

#include "base/require.h"
#include "storage/logstore.h"
#include "tests/unit/storage/simdisk.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { ENTRIES = 60, GROUP = 3, ENTRY_BYTES = 100, SEGMENT_BYTES = 4096, CHANGES_MAX = 4 };

static struct logstore *open_log(struct simdisk *d, struct logstore_recovered *ret)
{
    static struct errtext repaired;
    struct errtext why;
    struct logstore *log = NULL;
    const struct logstore_options o = {.files = simdisk_ops(d),
                                       .segment_bytes = SEGMENT_BYTES,
                                       .no_thread = true,
                                       .ret_repaired = &repaired};
    return failed(logstore_open("log", &o, &log, ret, &why)) ? NULL : log;
}

static void run(struct logstore *log, struct logstore_job job)
{
    const err submitted = logstore_submit(log, &job);
    logstore_run(log);
    const struct logstore_job *done = logstore_completed(log);
    require(!failed(submitted) && done == &job && !failed(job.result));
}

static struct bytes content(uint64_t index)
{
    static uint8_t data[ENTRIES + 1][ENTRY_BYTES];
    require(index <= ENTRIES);
    return bytes_of(memset(data[index], (int)index, ENTRY_BYTES), ENTRY_BYTES);
}

static void write_log(struct simdisk *d, uint64_t covered)
{
    struct logstore_recovered found;
    struct logstore *log = open_log(d, &found);
    run(log, (struct logstore_job){.kind = LOGSTORE_HARD, .term = 1});
    for (uint64_t first = 1; first <= ENTRIES; first += GROUP) {
        const struct logstore_entry entries[GROUP] = {
            {1, 1, content(first)}, {1, 1, content(first + 1)}, {1, 1, content(first + 2)}};
        run(log, (struct logstore_job){.kind = LOGSTORE_ENTRIES,
                                       .first = first,
                                       .entries = entries,
                                       .entries_count = GROUP});
    }
    run(log, (struct logstore_job){.kind = LOGSTORE_SNAPSHOT,
                                   .snapshot = {covered, 1, 1, bytes_text("manifest")}});
    logstore_close(log);
}

static void damage(struct simdisk *d, const uint8_t change[3])
{
    const char *name = simdisk_name(d, change[0] >> 4 & 7);
    size_t size = 0;
    uint8_t *file = name == NULL ? NULL : simdisk_bytes(d, name, &size);
    if (file != NULL && size > 0) {
        file[((size_t)(change[0] & 15) << 8 | change[1]) % size] ^= change[2];
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        return 0;
    }
    const uint64_t covered = 1U + data[0] % ENTRIES;
    struct simdisk d;
    struct logstore_recovered found;
    size_t changes = 0;
    simdisk_init(&d, 1);
    write_log(&d, covered);
    for (; changes < CHANGES_MAX && 3 * changes + 4 <= size; changes++) {
        damage(&d, data + 1 + 3 * changes);
    }
    struct logstore *log = open_log(&d, &found);
    if (log != NULL) {
        struct buf read;
        buf_init(&read, SEGMENT_BYTES);
        require(found.first <= covered + 1 && found.last + GROUP * changes >= ENTRIES);
        for (uint64_t i = found.first; i <= found.last; i++) {
            const err e = logstore_read(log, i, &read, NULL);
            require(!failed(e) && bytes_equal(buf_bytes(&read), content(i)));
        }
        buf_done(&read);
        logstore_close(log);
    }
    simdisk_done(&d);
    return 0;
}
