/* The part of `party export` that comes from people lists and the archive. */
#include "cli/applications/parts.h"

#include "apps/common/directory/personal_files.h"

static void put_lines(const struct export_lines *out, const char *type, const json_t *lines)
{
    for (size_t i = 0; i < json_array_size(lines); i++) {
        out->put_line(out->ctx, type, json_incref(json_array_get(lines, i)));
    }
}

void export_personal_files(struct session *s, const struct export_lines *out)
{
    struct bank_identity identity = bank_identity_new();
    const struct personal_search search = {.directory = given_value(s->given, "directory"),
                                           .party = s->profile.party,
                                           .identity = &identity,
                                           .with_content = true};
    struct personal_files files = personal_files_collect(s, &search);
    put_lines(out, "list_row", files.rows);
    put_lines(out, "file_row", files.file_rows);
    put_lines(out, "meter_edit", files.meter_edits);
    put_lines(out, "document", files.documents);
    put_lines(out, "bank_entry", files.bank_entries);
    if (json_array_size(files.lists) > 0) {
        out->put_omission(
            out->ctx, "shared_files",
            "Bank files, other people's rows and documents, and the further sheets of a "
            "stored workbook, which may mention you. Ask the institution.");
    }
    if (json_array_size(files.doubtful_entries) > 0) {
        out->put_omission(
            out->ctx, "bank_entries",
            "Unbooked bank entries that may be yours or somebody else's, such as those "
            "from another account with a name like yours. Ask the institution.");
    }
    if (files.incomplete) {
        out->put_omission(
            out->ctx, "directory",
            "Some stored lists or documents, which are unreadable or too large. Ask the "
            "institution.");
    }
    personal_files_done(&files);
    bank_identity_done(&identity);
}

/* ---- the command ---- */
