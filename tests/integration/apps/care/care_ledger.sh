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
        if [ ! -e "$node.care" ]; then
            concordatd --config "care/$node/node.yaml" >>"$node.care.log" 2>&1 &
            echo $! >"$node.care"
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
    eventually concordat proposal vote "$3" yes --profile ../social/care/profile.json &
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
    succeed_social
}

# "Give a host's seat to a successor" in docs/how-to/operate/disaster-recovery.md.
succeed_social() {
    local home node name address nodes=() sources=("$PWD"/care/node{,2}/lost)
    cat ../*/node*.care | xargs kill -KILL
    rm -r ../*/node*.care ../social/care/node{,2}/data
    on heir
    mkdir received
    cp ../ville/care/{profile.json,authorities/*.crt,node/genesis.{bin,sig}} received
    cp -r ../energie/founding . # its first ledger, where it has another name
    echo "url: http://127.0.0.5:${PORTS[6]}" >>founding/settings.yaml
    concordat founding keygen social --origin concordat.example/care --host 127.0.0.5 \
        --second-host 127.0.0.6 --client-port "${PORTS[7]}" --peer-port "${PORTS[8]}" \
        --officer sam --dir care --no-passphrase
    concordat-configure care --instance care --like founding --join received

    on ville
    for node in node node2; do
        mv care/$node/data care/$node/lost
        rm care/$node/nodes.txt
    done
    for address in ville/node/1 ville/node2/2 heir/node/5 heir/node2/6; do
        IFS=/ read -r home node address <<<"$address"
        name=${home/heir/social}
        if [ "$home" = ville ]; then
            concordat node keygen "ville${node#node}" --institution-dir care/institution \
                --dir "new-$node" --host "127.0.0.$address"
            cp "new-$node"/* "care/$node"
        fi
        nodes+=("{\"institution\": \"$name\", \"name\": \"$name${node#node}\",
            \"peer\": \"127.0.0.$address:${PORTS[8]}\", \"client\": \"127.0.0.$address:${PORTS[7]}\",
            \"certificate\": \"../$home/care/$node/node.crt\",
            \"head_key\": \"../$home/care/$node/head.key.pub\"}")
    done
    (IFS=, && echo "{\"nodes\": [${nodes[*]}]}" >nodes.json)
    concordat recovery propose "${sources[@]}" --nodes nodes.json --institution ville \
        --ca social=../heir/care/institution/ca.crt --out recovery.request
    concordat recovery sign recovery.request --key care/institution/governance.key \
        --key ../energie/care/institution/governance.key
    for home in ville heir; do
        on $home
        for node in node node2; do
            concordat recovery start ../ville/recovery.request "${sources[@]}" --data care/$node/data
        done
        concordat-configure care
    done
    eventually concordat status care
    concordat-configure care | grep 'governance key is not valid yet'
    on ville
    concordat-configure care
    cmp care/gateway/social.crt ../heir/care/institution/ca.crt
    concordat row list roquefort.registers doubt --node ville2 --profile care/profile.json |
        grep test-4711
    # In place of `keys_restore`, which takes a week.
    concordat key add ledger.social --key ../heir/care/institution/governance.key.pub --as social \
        --profile "$(predecessors_key)"
    on heir
    concordat-configure care | grep 'register ledger.social.sam'
    concordat key new ida --out ida.key
    concordat party add ida --key ida.key.pub --as social.sam --profile care/officer.json
}

# Prints the name of a profile that signs as the former host.
predecessors_key() {
    sed 's,"ville": "institution,"social": "../../social/care/institution,' care/profile.json \
        >care/predecessor.json
    echo care/predecessor.json
}

non_hosting_is_told() {
    local command
    for command in doctor status 'proposal vote 1 yes'; do
        # shellcheck disable=SC2086  # several words
        concordat $command --profile ../energie/care/profile.json >"$OUTPUT" 2>&1 || true
        cat "$OUTPUT"
        expect 'has no node in this ledger, and so reads nothing.* --out vote.request'
        refused grep renew "$OUTPUT"
    done
}

stop_care() {
    [ "$(states)" = "good good" ]
    concordat status care >"$OUTPUT"
    expect 'systemctl start concordat-backup@care`'
    non_hosting_is_told
    cat ../*/node*.care | xargs kill -KILL
    [ "$(states)" = "3 unreachable good" ]
    concordat status care missing founding >"$OUTPUT" || [ $? = 3 ]
    expect 'ledger concordat.example/roquefort, good .* concordat.example/care unreachable'
    expect '- unreachable missing .* concordat.example/roquefort good founding/profile.json'
}
