#include "cli/common/source_map.h"

#include <sys/stat.h>

#include "cli/common/law.h"
#include "cli/common/source_notes.h"
#include "cli/common/source_print.h"
#include "crypto/sha256.h"
#include "rules/model/compile.h"
#include "rules/modules/notice.h"

/* A variant with optional lines (optional_variants.h) has blanks in place of some bytes. */
static bool has_same_positions(struct bytes expansion, struct bytes loaded)
{
    bool same = expansion.size == loaded.size;
    for (size_t i = 0; same && i < loaded.size; i++) {
        same = loaded.data[i] == expansion.data[i] ||
               (loaded.data[i] == ' ' && expansion.data[i] != '\n');
    }
    return same;
}

void source_map_open(struct source_map *map, struct source_file loaded, enum source_kind kind)
{
    struct source_file file;
    struct expand_error error;
    struct notice notice;
    struct stat status;
    *map = (struct source_map){.loaded = loaded};
    arena_init(&map->arena, EXPAND_ARENA_MAX);
    map->is_expanded =
        notice_read(loaded.text, sha256, &notice) && stat(loaded.path, &status) == 0 &&
        S_ISREG(status.st_mode) &&
        !failed(source_file_read(loaded.path, kind, &map->arena, &file, &error.why)) &&
        !failed(source_expand(file, &map->arena, &map->expansion, &error)) &&
        map->expansion.is_generated && has_same_positions(map->expansion.text, loaded.text);
}

void source_map_close(struct source_map *map)
{
    arena_done(&map->arena);
}

struct source_place source_map_locate(const struct source_map *map, uint32_t line, uint32_t column)
{
    return map->is_expanded
               ? expansion_locate(&map->expansion, line, column)
               : (struct source_place){.file = &map->loaded, .line = line, .column = column};
}

bool source_is_expanded(struct source_file loaded, enum source_kind kind)
{
    struct source_map map;
    source_map_open(&map, loaded, kind);
    source_map_close(&map);
    return map.is_expanded;
}

void source_report_diag(struct source_file loaded, enum source_kind kind, struct rules_diag *diag)
{
    struct source_map map;
    source_map_open(&map, loaded, kind);
    if (map.is_expanded) {
        source_print_diag(&map.expansion, diag);
    } else {
        law_print_diag(diag, loaded.path);
    }
    source_map_close(&map);
}

void source_report_test(struct source_file loaded, enum source_kind kind,
                        const struct rules_test_result *failure)
{
    struct source_map map;
    source_map_open(&map, loaded, kind);
    const struct source_place place = source_map_locate(&map, failure->line, 0);
    complain(EXIT_REFUSED, "%s:%u: test \"%.*s\": %s", place.file->path, place.line,
             BYTES_ARG(failure->name), failure->message);
    if (map.is_expanded || kind == SOURCE_TESTS) {
        source_print_line(place, stderr);
    }
    source_map_close(&map);
}

void source_report_expansion(struct source_file loaded, enum source_kind kind)
{
    if (source_is_expanded(loaded, kind)) {
        report_note("the ledger gets the expansion of %s, as `concordat contract expand` "
                    "prints it; its SHA-256 is %s",
                    loaded.path, notice_entry_of(bytes_text(""), loaded.text, sha256).hash);
    }
}
