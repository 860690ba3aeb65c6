# shellcheck shell=bash
# The starting point of every operator guide: a running ledger of three institutions, founded as in
# docs/how-to/operate/go-live.md. Each has a folder as its machine, with only its own keys.
# Functions stand in for sudo and systemd; systemd_node.py tests the real units.
MACHINES=$PWD
ALL=(ville energie social)

on() {
    mkdir -p "$MACHINES/$1"/{etc/concordat,var/lib/concordat,var/tmp,mnt}
    cd "$MACHINES/$1" || return
    export HOME=$PWD CONCORDAT_PROFILE=$PWD/founding/profile.json
}

# Repeats ville's last block at the other institutions.
others_too() {
    local name
    for name in energie social; do
        on $name
        # shellcheck disable=SC2153  # tests/lib/guide.py sets it
        eval "${BLOCK//ville/$name}"
    done
    on ville
}

sudo() {
    if [ "$1" = -u ]; then shift 2; fi
    "$@"
}

systemctl() {
    local config=$HOME/etc/concordat/node.yaml
    case "$*" in
    "start concordat-node" | "enable --now concordat-node"*)
        concordatd --config "$config" >>"$HOME/node.log" 2>&1 &
        echo $! >"$HOME/node.pid"
        ;;
    "stop concordat-node" | "disable --now concordat-node")
        kill "$(cat "$HOME/node.pid")"
        wait "$(cat "$HOME/node.pid")"
        ;;
    "restart concordat-node")
        systemctl stop concordat-node
        systemctl start concordat-node
        ;;
    "reload concordat-node") concordatd --config "$config" --reload ;;
    "start concordat-backup")
        concordat backup new "$HOME/var/lib/concordat-backup" --config "$config" \
            --profile "$HOME/etc/concordat/profile.json"
        concordat backup verify "$HOME/var/lib/concordat-backup"
        ;;
    *) return 1 ;;
    esac
}

lose_disk() {
    kill -KILL "$(cat "$MACHINES/$1/node.pid")"
    wait "$(cat "$MACHINES/$1/node.pid")" || true
    rm -r "${MACHINES:?}/$1"/var/lib/concordat/*
}

# A second vote makes a majority for the proposal of that number.
approve() { concordat proposal vote "$1" yes --profile "$MACHINES/energie/founding/profile.json"; }

healthy() { eventually concordat status --node ville; }

alarm() { { concordat status --json || true; } | grep "\"$1\""; }

update_peer() {
    concordat node update "$1" --peer "$2" --key ville=founding/institution/governance.key \
        --key energie=../energie/founding/institution/governance.key
}

set_node() { sed -i -e "\$a\\  $1: $2" -e "/^  $1:/d" founding/settings.yaml; }

# The real command writes the folder; copying and restarting stand in for its part on the server.
concordat-configure() {
    "$ROOT/deploy/concordat-configure" "$@" || return
    cp founding/node/* etc/concordat/
    if [ -e node.pid ] && kill -0 "$(cat node.pid)" 2>/dev/null; then
        kill "$(cat node.pid)"
        tail --pid "$(cat node.pid)" -s 0.05 -f /dev/null
    fi
    systemctl start concordat-node
}

refused() { if "$@"; then return 1; fi; }

pay() {
    concordat submit transfer.roquefort pay --as pmo.roquefort --arg debtor=lea --arg creditor=tom \
        --arg 'amount=1.00 EUR' --receipt "$HOME/payment.receipt" "$@"
}

# Records a payment while all clocks are a year ahead.
stamp_in_future() {
    local name
    for name in "${ALL[@]}"; do on "$name" && systemctl stop concordat-node; done
    printf '%-20s' $((366 * 86400)) >"$MACHINES/clock"
    local -x CLOCK=$MACHINES/clock LD_PRELOAD
    LD_PRELOAD=$(dirname "$(command -v concordat)")/../tests/faulty/wrong_clock.so
    for name in "${ALL[@]}"; do on "$name" && systemctl start concordat-node; done
    on ville
    pay --node ville
}

# Steps 1 and 2 of "Start new nodes" in disaster-recovery.md.
new_node_keys() {
    local name config nodes=()
    for name in "${ALL[@]}"; do
        on "$name"
        concordat node keygen "$name" --institution-dir founding/institution --dir "$name" \
            --host 127.0.0.1
        config=etc/concordat/node.yaml
        nodes+=("{\"institution\": \"$name\", \"name\": \"$name\",
            \"peer\": \"127.0.0.1:$(grep -oP '^listen_peer:.*:\K\d+' $config)\",
            \"client\": \"127.0.0.1:$(grep -oP '^listen_client:.*:\K\d+' $config)\",
            \"certificate\": \"../$name/$name/node.crt\",
            \"head_key\": \"../$name/$name/head.key.pub\"}")
    done
    on ville
    (IFS=, && echo "{\"nodes\": [${nodes[*]}]}" >nodes.json)
}

# Its steps 4 to 7.
finish_recovery() {
    local name
    concordat recovery sign recovery.request --key founding/institution/governance.key \
        --key ../energie/founding/institution/governance.key
    for name in "${ALL[@]}"; do
        on "$name"
        concordat recovery start ../ville/recovery.request mnt/survivor --data var/lib/concordat/2
        set_node data "$HOME/var/lib/concordat/2"
        cp "$name"/* founding/node/
        rm -f founding/node/nodes.txt
        concordat-configure
    done
    on ville
    healthy
}

# Takes the client port and the peer port of each institution.
found() {
    local name party=(--party pmo.roquefort --party tom)
    for name in "${ALL[@]}"; do
        on "$name"
        concordat founding keygen "$name" --origin concordat.example/roquefort --host 127.0.0.1 \
            --client-port "$1" --peer-port "$2" --officer anna "${party[@]}" --no-passphrase
        party=()
        shift 2
    done
    concordat founding join ../*/founding/*-founder.json --zone Europe/Paris \
        --contract "$ROOT/contracts/transfer.rules"
    for name in "${ALL[@]}"; do
        on "$name"
        concordat founding sign ../social/genesis.bin --yes
    done
    for name in "${ALL[@]}"; do
        on "$name"
        concordat founding finish ../*/*.sig --data "$HOME/var/lib/concordat"
        "$ROOT/deploy/concordat-configure"
        printf '%s\n' 'server: none' 'backups: none' 'node:' '  metrics: ~' >founding/settings.yaml
        set_node data "$HOME/var/lib/concordat"
        concordat-configure --offline
    done
    on ville
    healthy
    pay --node ville
}
