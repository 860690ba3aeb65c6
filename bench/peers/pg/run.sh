#!/usr/bin/env bash
# Measures a PostgreSQL primary and two standbys with quorum commit, mutual TLS and fsync.
# The server is that of the first pg_config in PATH.
set -euo pipefail
out=$(realpath "${1:?usage: run.sh OUT.jsonl [ROUNDS [SECONDS [TRANSFERS [bare|indexed]]]]}")
rounds=${2:-3} seconds=${3:-30} transfers=${4:-0} schema=${5:-bare}
if [ "$schema" != bare ] && [ "$schema" != indexed ]; then
    echo "pg: the schema is 'bare' or 'indexed', not '$schema'" >&2
    exit 2
fi
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d "$out.XXXXXX")
PATH=$(pg_config --bindir):$PATH
owner=() # PostgreSQL refuses to run as root

stop() {
    for data in standby1 standby2 primary; do
        [ ! -e $data/postmaster.pid ] || "${owner[@]}" pg_ctl -s -D $data -m immediate stop
    done
    rm -rf "$work"
}

start() {
    "${owner[@]}" pg_ctl -s -D "$1" -l "$1.log" -o "-p $2" start || { cat "$1.log" >&2; return 1; }
}

cd "$work"
trap stop EXIT
"$here/../certs.sh" .
if [ "$(id -u)" = 0 ]; then
    owner=(runuser -u postgres -- env "PATH=$PATH")
    chown -R postgres .
fi
export PGHOST=127.0.0.1 PGPORT=25432 PGUSER=client PGDATABASE=postgres PGSSLMODE=verify-full
export PGSSLROOTCERT=$work/ca.crt PGSSLCERT=$work/client.crt PGSSLKEY=$work/client.key

"${owner[@]}" initdb -D primary -U client -A reject -E UTF8 --locale=C >/dev/null
printf 'hostssl %s client 127.0.0.1/32 cert\n' all replication >primary/pg_hba.conf
cat >>primary/postgresql.conf <<CONF
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
ssl = on
ssl_cert_file = '$work/server.crt'
ssl_key_file = '$work/server.key'
ssl_ca_file = '$work/ca.crt'
ssl_min_protocol_version = 'TLSv1.3'
synchronous_standby_names = 'ANY 1 (*)'
shared_buffers = 2GB
max_wal_size = 16GB
wal_keep_size = 2GB
checkpoint_timeout = 15min
CONF
start primary $PGPORT
for i in 1 2; do
    "${owner[@]}" pg_basebackup -D standby$i --write-recovery-conf --checkpoint fast
    start standby$i $((PGPORT + i))
done
timeout 120 psql -Xq -v ON_ERROR_STOP=1 -f "$here/schema.sql" # commits wait for a standby
[ "$schema" = bare ] || psql -Xq -v ON_ERROR_STOP=1 -f "$here/indexes.sql"

printf '{"version": "%s"}\n' "$(postgres --version)" >"$out"
for _ in $(seq "$rounds"); do
    python3 "$here/load.py" "$seconds" "$transfers" primary standby1 standby2 | tee -a "$out"
    transfers=0
done
if [ "$(psql -XAtc 'SELECT sum(balance) FROM accounts')" != 0 ]; then
    echo "pg: the balances do not sum to zero" >&2
    exit 1
fi
