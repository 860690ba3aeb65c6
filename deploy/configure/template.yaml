# The settings of $institution. After each change, run concordat-configure.
# All keys: /usr/share/doc/concordat/docs/reference/settings.md
# A file name in the section `proxy` means a file in the folder `proxy`, and so on.

# Where to install: an SSH destination, as root or with passwordless sudo.
$server
$further# Your gateway's address for residents. Passkeys belong to this host name, so keep it for good.
$url
# Other institutions' gateways, which the web UI uses while yours is down.
$other_gateways
# Apache, with the certificate chain for `url`. Write `proxy: none` to run a proxy of your own.
$proxy
# Who may sign in with an account of the identity provider, and as which parties she reads.
$staff
# Applications that call the HTTP API. Their tokens appear in gateway/tokens.
# tokens:
#   billing: {parties: [pmo.roquefort]}

# Backups of the ledger, and of people lists and issued documents. Use another disk or machine.
$backups
# Any key of gateway.yaml.
$gateway
# Any key of node.yaml.
$node
# Any key of mail.yaml, to send invoices and notices by e-mail.
$mail
