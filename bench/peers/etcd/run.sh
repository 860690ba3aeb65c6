#!/usr/bin/env bash
# Measures three etcd nodes with mutual TLS and fsync. Each round gets a new cluster.
set -euo pipefail
out=$(realpath "${1:?usage: run.sh OUT.jsonl [ROUNDS [SECONDS [TRANSFERS]]]}")
rounds=${2:-3} seconds=${3:-30} transfers=${4:-0}
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d "$out.XXXXXX")
endpoints=https://127.0.0.1:12379,https://127.0.0.1:22379,https://127.0.0.1:32379
cluster=n1=https://127.0.0.1:12380,n2=https://127.0.0.1:22380,n3=https://127.0.0.1:32380
client=(--endpoints "$endpoints" --cacert ca.crt --cert client.crt --key client.key)
pids=()

start() {
    for i in 1 2 3; do
        local peer=https://127.0.0.1:${i}2380 url=https://127.0.0.1:${i}2379
        etcd --name "n$i" --data-dir "data/n$i" --initial-cluster "$cluster" \
            --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
            --listen-client-urls "$url" --advertise-client-urls "$url" \
            --{,peer-}{cert-file=server.crt,key-file=server.key} \
            --{,peer-}{trusted-ca-file=ca.crt,client-cert-auth} \
            --max-txn-ops 4096 --quota-backend-bytes $((8 << 30)) \
            --auto-compaction-mode periodic --auto-compaction-retention 30s \
            --logger zap --log-level error "$@" >"n$i.log" 2>&1 &
        pids+=($!)
    done
    for _ in {1..120}; do
        ETCDCTL_API=3 etcdctl "${client[@]}" endpoint health >health.log 2>&1 && return
        sleep 0.5
    done
    echo "etcd: the cluster did not start" >&2
    tail -n 5 ./*.log >&2
    return 1
}

stop() {
    kill -KILL "${pids[@]}" 2>/dev/null || true
    wait 2>/dev/null
    rm -rf "$work/data"
    pids=()
}

load() {
    timeout $((seconds + 120)) ./loadgen "${client[@]}" -duration "${seconds}s" "$@" | tee -a "$out"
}

trap 'stop; rm -rf "$work"' EXIT
cd "$work"
"$here/../certs.sh" .
cp "$here/loadgen.go" .
export GO111MODULE=off GOPATH=/usr/share/gocode
if [ -d $GOPATH/src/go.etcd.io/etcd/client/v3 ]; then # etcd 3.5 moved its client
    sed -i 's|etcd/clientv3"|etcd/client/v3"|' loadgen.go
fi
go build -o loadgen loadgen.go

printf '{"version": "%s"}\n' "$(etcd --version | sed -n 1p)" >"$out"
for _ in $(seq "$rounds"); do
    # By default a node keeps 100,000 log entries in memory, which would be the whole fill.
    start --snapshot-count 1000
    ./loadgen "${client[@]}" -workload txn -puts 1000 -clients 4 -fill $((transfers * 5 / 2))
    kill -KILL "${pids[@]}"
    wait 2>/dev/null
    pids=()
    start
    load -workload put -clients 1
    load -workload put -clients 64
    load -workload lread-leader -clients 64
    load -workload txn -puts 128 -clients 16
    load -workload txn -puts 1000 -clients 4
    stop
done
