/* The gateway's part of `concordat doctor`. */
#ifndef GATEWAY_DOCTOR_H
#define GATEWAY_DOCTOR_H

/* Prints one JSON object: "findings" (clients/core/diagnosis.h) and, if the configuration is
 * valid, what the doctor needs to try the running gateway. Returns the exit code. */
int doctor_print_findings(const char *config);

#endif
