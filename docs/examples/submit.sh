#!/bin/sh
# Signs a payment of contracts/transfer.rules and submits it through a gateway, with protoc, openssl
# and curl. The request stays in ./request.json: run it again, and the answer is the same payment.
#
#   GATEWAY=URL TOKEN=FILE LEDGER_ID=HEX KEY=pmo.roquefort.key sh submit.sh
set -eu
: "${GATEWAY:?its URL}" "${TOKEN:?a file}" "${LEDGER_ID:?as in the profile}" "${KEY:?a file}"
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

encode() {
    protoc -I "${PROTO:-/usr/share/concordat/proto}" --encode="$1" \
        concordat/v1/ledger.proto concordat/v1/rules.proto
}
# Bytes as the text format of protoc writes them.
quote() { od -An -v -tx1 "$@" | tr -d '\n' | sed 's/ /\\x/g'; }
sha256() { openssl dgst -sha256 -binary "$@"; }

if [ ! -s request.json ]; then
    encode concordat.rules.v1.Args >"$work/args" <<END
args { name: "debtor"   value { text: "lea" } }
args { name: "creditor" value { text: "mill" } }
args { name: "amount"   value { amount { count: 1250 decimals: 2 unit: "EUR" } } }
END
    encode concordat.v1.Body >"$work/body" <<END
ledger_id: "$(echo "$LEDGER_ID" | sed 's/../\\x&/g')"
request_id: "$(openssl rand 16 | quote)"
salt: "$(openssl rand 32 | quote)"
on_behalf: "pmo.roquefort"
events { contract: "transfer.roquefort" action: "pay" args: "$(quote "$work/args")" }
END
    { echo concordat/request/v1; sha256 "$work/body"; } >"$work/signed"
    openssl pkeyutl -sign -rawin -inkey "$KEY" -in "$work/signed" -out "$work/signature"
    encode concordat.v1.Envelope >"$work/envelope" <<END
body: "$(quote "$work/body")"
signatures {
  key_id: "$(openssl pkey -in "$KEY" -pubout -outform DER | tail -c 32 | sha256 | quote)"
  signature: "$(quote "$work/signature")"
}
END
    echo "{\"envelope\": \"$(base64 -w0 "$work/envelope")\"}" >request.json
fi

# By way of standard input the token shows in no list of processes.
echo "authorization: Bearer $(cat "$TOKEN")" |
    curl -sS --fail-with-body -H @- --json @request.json "$GATEWAY/concordat.v1.Ledger/Submit"
