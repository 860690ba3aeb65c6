#!/bin/sh
# Runs as a gateway's job, and prints the name of each attempt that is not denied.
attempt() {
    name=$1
    shift
    "$@" 2>&1 >/dev/null | grep -q 'Permission denied\|cross-device\|not permitted' || echo "$name"
}

etc=$(sed 's,.*"cert":"\([^"]*\)/.*,\1,' "$CONCORDAT_PROFILE")
cat a && echo upload
grep -q CERTIFICATE "$etc/client.crt" && echo own-certificate
for secret in registrar.key credential.key token; do
    attempt "$secret" cat "$etc/$secret"
done
attempt hard-link ln "$etc/registrar.key" out/hard
attempt symbolic-link ln -s "$etc/registrar.key" out/symbolic
attempt other-jobs ls ../..
# Under the delivered unit, the gateway's entry is not even visible.
[ ! -e "/proc/$PPID/mem" ] || attempt gateway-memory head -c 1 "/proc/$PPID/mem"
