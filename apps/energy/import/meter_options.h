/* The options of commands that read meter files, and what they say. */
#ifndef APPS_ENERGY_IMPORT_METER_OPTIONS_H
#define APPS_ENERGY_IMPORT_METER_OPTIONS_H

#include "apps/energy/meter/meter.h"
#include "apps/energy/meter/points.h"
#include "cli/common/command.h"
#include "cli/common/option_values.h"
#include "input/findings.h"

/* For option tables. */
#define METER_OPTIONS                                                                              \
    {"unit", "UNIT", "unit of columns whose header has none: Wh, kWh, MWh, W, kW or MW", false},   \
        {"zone", "ZONE",                                                                           \
         "time zone of timestamps without an offset: Europe/Paris, UTC,\n"                         \
         "+01:00; default: the format's, then the contract's",                                     \
         false},                                                                                   \
        {"stamped", "start|end", "whether a timestamp marks the start or the end of its interval", \
         false},                                                                                   \
        {"dates", "dmy|mdy", "order of day and month in dates such as 04/11/2025", false},         \
        {"decimal", "point|comma", "decimal separator, for ambiguous numbers such as 1.250",       \
         false},                                                                                   \
        {"meter-id", "ID", "meter ID for a file that has none", false},                            \
        {"points", "FILE",                                                                         \
         "meter mapping with lines ID,POINT, such as 'ES0021...,c01'; never\n"                     \
         "sent to a node",                                                                         \
         false},                                                                                   \
        {"step", "MINUTES", "interval (1, 3, 5, 10, 15, 30 or 60), if the rows do not show it",    \
         false},                                                                                   \
        {"steps", "split",                                                                         \
         "where only every second or fourth slot has a value, divide it\n"                         \
         "evenly among them",                                                                      \
         false},                                                                                   \
        {"allocation-files", "PATTERN", "these of the files have the grid operator's shares",      \
         true},                                                                                    \
        {"rest-files", "PATTERN", "these have what sharing left: residual supply or surplus",      \
         true},                                                                                    \
        {"consumption", "net|gross",                                                               \
         "read a Spanish file's self-consumed energy as shares; gross if its\n"                    \
         "consumption includes that energy",                                                       \
         false},                                                                                   \
    {                                                                                              \
        "plausible", NULL, "confirm that implausible readings are correct", false                  \
    }

struct meter_given {
    struct meter_options options;
    const char *left_out[OPTION_VALUES_MAX + 1]; /* texts are those of the command line */
    struct option_values shared_files, rest_files;
    struct points_list points; /* of --points; options.known shows it */
};

/* The number of the word that an option says, from 1; 0: it is not there. Returns false if it is
 * another word, and an error was printed. */
bool meter_given_word(const struct given *g, const char *option, const char *first,
                      const char *second, int *ret);

/* Reads them all; usual_zone is the caller's. Returns false after printing an error; there is then
 * nothing to free. */
bool meter_given_read(const struct given *g, struct meter_given *ret);

/* Completes it once the contract is known: if --points is a member list, names its meters as
 * member_points_read does. Returns false after printing an error. */
bool meter_given_members(const struct given *g, bool per_meter, struct meter_given *m);

/* Accepts an all-zero struct. */
void meter_given_done(struct meter_given *m);

#endif
