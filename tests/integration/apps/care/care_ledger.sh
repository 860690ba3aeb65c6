# shellcheck shell=bash
# The surroundings of docs/how-to/operate/care-ledger.md. Background jobs replace the servers, which
# tests/platforms/go_live.py has.
. "$ROOT/tests/integration/operations/operator_guides.sh"
found "${PORTS[@]:0:6}" >/dev/null
for name in ville social; do
    on $name
    echo "url: http://127.0.0.1:${PORTS[6]}" >>founding/settings.yaml
done
cp genesis.bin ../ville

# Delivers what the last person had to send, and goes to another one's machine.
at() {
    local file other profile=${CONCORDAT_PROFILE#"$PWD"}
    for file in care/*-founder.json genesis.bin "${PWD##*/}.sig" scheme.request; do
        for other in "${ALL[@]}"; do
            if [ -e "$file" ] && [ "$PWD" != "$MACHINES/$other" ]; then cp "$file" "../$other"; fi
        done
    done
    on "$1"
    CONCORDAT_PROFILE=$PWD$profile
}

# shellcheck disable=SC2153  # tests/lib/guide.py sets it
also() { for name; do at "$name" && eval "$BLOCK"; done; }

concordat-configure() {
    "$ROOT/deploy/concordat-configure" "$@"
    if [ "${2-}" = --instance ]; then
        sed -Ei 's/^node:$/&\n  metrics: ~/; s,^(  \w+): /mnt/.*,\1: none,' care/settings.yaml
        return
    fi
    for node in node node2; do
        if [ ! -e $node.care ]; then
            concordatd --config care/$node/node.yaml >>$node.care.log 2>&1 &
            echo $! >$node.care
        fi
    done
    grep -x 'site_paths: \[/care/\]' founding/gateway/gateway.yaml
    if [ -e ../social/node.care ]; then eventually concordat status care; fi
}

# Prints the exit code and each ledger's state.
states() {
    concordat status --all --json >states.json || echo -n "$? "
    python3 -c 'import json
print(*(one["state"] for one in json.load(open("states.json"))["ledgers"]))'
}

# Takes the node's subfolder, the other node's, and the number of the proposal.
restore() {
    local kept lost
    kept=$(cat "care/$2/head.key.pub") lost=$(cat "care/$1/head.key.pub")
    kill -KILL "$(cat "$1.care")"
    wait "$(cat "$1.care")" || true
    rm -r "$1.care" "care/$1/data"
    eventually concordat vote "$3" yes --profile ../social/care/profile.json &
    concordat-configure care --replace-node --wait 60
    [ "$(cat "care/$2/head.key.pub")" = "$kept" ]
    [ "$(cat "care/$1/head.key.pub")" != "$lost" ]
}

restore_each() {
    { "$ROOT/deploy/concordat-configure" care --replace-node 2>&1 || true; } | grep 'neither is lost'
    restore node2 node 1
    restore node node2 2
    for node in ville ville2; do
        concordat row list roquefort.registers doubt --node $node | grep test-4711
    done
}

stop_care() {
    [ "$(states)" = "good good" ]
    cat ../*/node*.care | xargs kill -KILL
    [ "$(states)" = "3 unreachable good" ]
    concordat status care missing founding >"$OUTPUT" || [ $? = 3 ]
    expect 'ledger concordat.example/roquefort, good .* concordat.example/care unreachable'
    expect '- unreachable missing .* concordat.example/roquefort good founding/profile.json'
}
