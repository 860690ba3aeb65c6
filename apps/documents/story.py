"""A town certifies building permits, and anybody checks them without an account."""
import datetime
import shutil
from pathlib import Path

from apps.common.demo import Story, main
from apps.common.public_checks import enable_checks

REGISTER = "actes.lac"
AUTHORITIES = ["conseil.lac", "tribunal.lac"]
ISSUER, TYPE = "urbanisme.lac", "Permis de construire"


def certify(story: Story, name: str, text: str, *options: str) -> Path:
    path = story.write(f"permits/{name}.txt", f"{TYPE} : {text}\n")
    story.run("document", "certify", REGISTER, path, *options, party=ISSUER)
    return path


def issue_permits(story: Story) -> None:
    story.facts["permits"] = story.folder / "permits"
    story.facts["permits"].mkdir()
    story.step(f"Certify permits; files and certificates to check are in {story.facts['permits']}")
    first = ["--type", TYPE, f"--from={story.today() - datetime.timedelta(days=30)}",
             f"--expires={story.today().year + 4}-01-01"]
    old = certify(story, "superseded", "garage de 20 m²", "--id=PC-101", *first)
    new = certify(story, "valid", "garage de 24 m²", f"--replaces={old}.certificate")
    altered = story.write("permits/altered.txt", f"{TYPE} : garage de 42 m²\n")
    shutil.copy(f"{new}.certificate", f"{altered}.certificate")
    certify(story, "revoked", "piscine", "--id=PC-102", *first)
    story.submit(AUTHORITIES[1], REGISTER, "change", id="PC-102", no=1, what="revoke",
                 from_day=story.today(), reason="court")
    story.write("permits/ledger.policy", story.run("ledger", "get-policy", party=ISSUER))


def set_up(story: Story) -> None:
    story.found("Europe/Paris")
    story.register(*AUTHORITIES, ISSUER)
    story.deploy("mandates")
    story.deploy("documents")
    story.submit(AUTHORITIES, REGISTER, "entitle", type=TYPE, who=ISSUER, since=story.today(),
                 until=story.today() + datetime.timedelta(days=365),
                 name="Ville de Saint-Lac, service de l’urbanisme")
    enable_checks(story, "check_documents", REGISTER, AUTHORITIES)
    issue_permits(story)
    story.invite("issuer", ISSUER, hint="certifies any file as a building permit")
    story.link("anybody", "#/check/document", "social",
               hint=f"checks a permit and its certificate from {story.facts['permits']}")


if __name__ == "__main__":
    main(set_up, __doc__)
