"""Sets up public checks of cards or documents, as docs/how-to/operate/gateway.md does."""
import datetime
from collections.abc import Sequence

from apps.common.demo import Story, execute


def enable_checks(story: Story, setting: str, contract: str, signers: Sequence[str]) -> None:
    """`setting` is check_mandates or check_documents; `signers` are council and court."""
    story.step(f"Let every gateway answer public checks of {contract}")
    for node in story.profile()["nodes"]:
        institution = node["institution"]
        party = f"{institution}.checker"
        key = story.folder / institution / "gateway/credential.key"
        if not key.exists():
            story.register(party, institution=institution)
            execute("openssl", "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256",
                    "-out", key)
        story.submit(signers, contract, "appoint", task="check", who=party,
                     until=story.today() + datetime.timedelta(days=365))
        story.configure_gateway(institution, public_party=party, credential_key=key,
                                public_party_key=story.folder / "parties" / f"{party}.key",
                                **{setting: [contract]})
