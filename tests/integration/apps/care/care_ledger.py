"""Runs the guide to a separate care ledger. Background jobs replace the systemd units, which
systemd_instances.py tests."""
import guide
import harness

SETUP = r"""
keys() {
    concordat found keys "$1" --origin concordat.example/care --host 127.0.0.1 --dir "$1" \
        --officer officer --no-passphrase --client-port "$2" --peer-port "$3" "${@:4}"
    cp "$1/$1-founder.json" .
}
others_create_keys() {
    keys dam "${PORTS[@]:2:2}" --party gemeente.dam
    keys betaal "${PORTS[@]:4:2}" --party betaalkantoor
}
others_sign() {
    for name in dam betaal; do concordat found sign genesis.bin --dir $name --yes >/dev/null; done
}
others_start() {
    for name in dam betaal; do
        concordat found finish ./*.sig --dir $name --listen 127.0.0.1
        concordatd --config $name/node/node.yaml 2>$name.log &
    done
}
concordat-configure() {
    "$ROOT/deploy/concordat-configure" "$@"
    if [ "${2-}" = --instance ]; then
        printf '%s\n' 'server: none' 'instance: care' 'backups: none' 'node: {metrics: ~}' \
            >care/settings.yaml
    else
        concordatd --config care/node/node.yaml >zorg.log 2>&1 &
    fi
}
"""


def main(bench, _args):
    """Care on a ledger of its own."""
    ports = [str(port) for port in harness.lab_module.free_ports(6, 0)]
    guide.run(bench, "how-to/operate/care-ledger.md", [
        (r"\b7201\b", ports[0]), (r"\b7202\b", ports[1]),
        ("ledger.zorg.example", "127.0.0.1 --no-passphrase"),
        ("founding sign", "founding sign --yes"),
        ("founding finish", "founding finish --listen 127.0.0.1"),
    ], setup=f"PORTS=({' '.join(ports)})\n{SETUP}")


if __name__ == "__main__":
    harness.main(main)
