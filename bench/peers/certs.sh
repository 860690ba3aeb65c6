#!/usr/bin/env bash
# usage: certs.sh DIR
# Writes a P-256 CA and certificates for 127.0.0.1 with the common names "server" and "client".
set -euo pipefail
mkdir -p "$1"
cd "$1"
new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30)
"${new[@]}" -subj /CN=bench-ca -keyout ca.key -out ca.crt
for name in server client; do
    "${new[@]}" -subj "/CN=$name" -keyout "$name.key" -out "$name.crt" -CA ca.crt -CAkey ca.key \
        -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE \
        -addext extendedKeyUsage=serverAuth,clientAuth
done
