/* Leads from the lines of a loaded text back to the author's files.
 *
 * Loaded texts travel as plain bytes, and some are replaced on the way, for example by an earlier
 * version. So a map is made when it is needed, by expanding the file again, and it applies only if
 * that gives the same text. Otherwise each line is its own origin. */
#ifndef CLI_COMMON_SOURCE_MAP_H
#define CLI_COMMON_SOURCE_MAP_H

#include "cli/common/source.h"

/* It must not be moved while it is open. */
struct source_map {
    struct arena arena;
    struct source_file loaded;
    struct expansion expansion;
    bool is_expanded; /* the text is the expansion of the file */
};

/* The path and the text must outlive the map. */
void source_map_open(struct source_map *map, struct source_file loaded, enum source_kind kind);
void source_map_close(struct source_map *map);

/* Column 0 stands for the line's first token. */
struct source_place source_map_locate(const struct source_map *map, uint32_t line, uint32_t column);

/* Each of these makes a map of its own. */
bool source_is_expanded(struct source_file loaded, enum source_kind kind);
void source_report_diag(struct source_file loaded, enum source_kind kind, struct rules_diag *diag);
void source_report_test(struct source_file loaded, enum source_kind kind,
                        const struct rules_test_result *failure);

/* If the text is the file's expansion, says that this is what the ledger gets. */
void source_report_expansion(struct source_file loaded, enum source_kind kind);

#endif
