/* Writes a stream of documents to files. They hold personal data, so they get mode 0600. */
#ifndef APPS_COMMON_LETTERS_DOCUMENT_OUTPUT_H
#define APPS_COMMON_LETTERS_DOCUMENT_OUTPUT_H

#include <jansson.h>

#include "apps/formats/document/render.h"
#include "base/err.h"

/* A PDF is built in memory. Further documents go to NAME-2.pdf, NAME-3.pdf and so on. */
enum { OUTPUT_VOLUME_MAX = 1000, OUTPUT_INPUTS_MAX = 2 };

/* Each may be NULL. */
struct output_paths {
    const char *folder;                    /* one PDF per document */
    const char *pdf, *html;                /* all documents, for printing */
    const char *mail;                      /* a folder with one e-mail per document, or its PDF */
    const char *inputs[OUTPUT_INPUTS_MAX]; /* files that must not be overwritten */
};

struct document_output;

/* Checks the paths, but changes no file before the first document. Later errors also go to `why`.
 * The caller frees *ret, also after a failure. INVALID, IO. */
err output_open(const struct output_paths *paths, struct document_output **ret,
                struct errtext *why) ERR_MUST_USE;

struct given;

/* For documents without an issuer in a contract: the letterhead beside the people list `people`,
 * which may be NULL, or else the institution's. The output owns it. */
const struct letterhead *output_load_letterhead(struct document_output *o, const struct given *g,
                                                const char *people);

/* `stem` is from output_stem. Fails with INVALID if e-mail needs the sender's address. Fails with
 * EXISTS if the stem was used before. Can also fail with IO. */
err output_add(struct document_output *o, const struct document *d, const char *stem) ERR_MUST_USE;

/* For a caller that renders all files itself. Whether it needs one for each document that lacks
 * `pdf`, and one for every OUTPUT_VOLUME_MAX documents: */
bool output_has_separate_files(const struct document_output *o);
bool output_has_volumes(const struct document_output *o);

/* As output_add, but leaves the volumes to output_save_volume. `own` is NULL unless needed. */
err output_add_rendered(struct document_output *o, const struct document *d, const char *stem,
                        const struct rendered *own) ERR_MUST_USE;
err output_save_volume(struct document_output *o, struct render_task task,
                       const struct rendered *volume) ERR_MUST_USE;

/* Completes the files, and prints warnings on standard error. IO. */
err output_finish(struct document_output *o) ERR_MUST_USE;

/* The number of documents added. */
size_t output_count(const struct document_output *o);

/* The files and folders written, as an array that the output owns. */
json_t *output_files(const struct document_output *o);

/* Prints "written: PATH" for each of them. */
void output_print(const struct document_output *o);

/* Accepts NULL. */
void output_free(struct document_output *o);

/* A portable file name: other characters than letters, digits and "._-" are percent-encoded. */
const char *output_stem(struct arena *a, const char *name);

/* Creates a folder unless it is NULL or exists. IO. */
err output_make_folder(const char *path, struct errtext *reterr) ERR_MUST_USE;

/* Renames a file with other content to PATH.oldN, and warns: it may have been sent. IO. */
err output_keep_previous(const char *path, struct bytes content,
                         struct errtext *reterr) ERR_MUST_USE;

/* Writes a whole file and clears the buffer. Fails with INVALID if the file is `input`. Can also
 * fail with LIMIT or IO. */
err output_save(const char *path, struct buf *content, const char *input,
                struct errtext *reterr) ERR_MUST_USE;

#endif
