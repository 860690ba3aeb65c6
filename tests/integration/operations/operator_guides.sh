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
        concordat backup "$HOME/var/lib/concordat-backup" --config "$config" \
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
approve() { concordat vote "$1" yes --profile "$MACHINES/energie/founding/profile.json"; }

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

# Takes the client port and the peer port of each institution.
found() {
    local name party=(--party pmo.roquefort)
    for name in "${ALL[@]}"; do
        on "$name"
        concordat found keys "$name" --origin concordat.example/roquefort --host 127.0.0.1 \
            --client-port "$1" --peer-port "$2" --officer anna "${party[@]}" --no-passphrase
        party=()
        shift 2
    done
    concordat found join ../*/founding/*-founder.json --zone Europe/Paris \
        --contract "$ROOT/contracts/transfer.rules"
    for name in "${ALL[@]}"; do
        on "$name"
        concordat found sign ../social/genesis.bin --yes
    done
    for name in "${ALL[@]}"; do
        on "$name"
        concordat found finish ../*/*.sig --data "$HOME/var/lib/concordat"
        "$ROOT/deploy/concordat-configure"
        printf '%s\n' 'server: none' 'backups: none' 'node:' '  metrics: ~' >founding/settings.yaml
        set_node data "$HOME/var/lib/concordat"
        concordat-configure --offline
    done
    on ville
    healthy
    pay --node ville
}
