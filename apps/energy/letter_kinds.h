/* What the energy application adds to `concordat letter write`. */
#ifndef APPS_ENERGY_LETTER_KINDS_H
#define APPS_ENERGY_LETTER_KINDS_H

#include "apps/energy/books/statement.h" /* LETTER_STATEMENT */

#endif
