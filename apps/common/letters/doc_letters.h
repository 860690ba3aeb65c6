/* Letters of any kind that a contract keeps in doc_head. Their words are presentation labels. */
#ifndef APPS_COMMON_LETTERS_DOC_LETTERS_H
#define APPS_COMMON_LETTERS_DOC_LETTERS_H

#include "apps/common/letters/letters.h"

/* Writes those of l->kind. Fails with INVALID if a label is missing, or names an unknown field. */
err doc_letters_write(struct letters *l) ERR_MUST_USE;

#endif
