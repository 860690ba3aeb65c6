"""Residents choose a participatory budget by secret ballot, and anybody recounts it."""
import shutil

from apps.ballot.election import CONTRACT, Election, found
from apps.common.demo import Failure, Story, main

VOTERS = 12
VOTES = ([1, 1, 0, 0, 0], [0, 1, 1, 0, 0], [1, 1, 0, 1, 0], [1, 1, 1, 0, 0], [0, 1, 0, 0, 1],
         [1, 0, 1, 1, 0])


def hold(story: Story, name: str, title: str) -> tuple[Election, list[str]]:
    election = Election(story, name)
    story.step(f"{title}: roll, key ceremony and six ballots; see {election.folder}/letters.pdf")
    election.create(story.files / "projects.csv", f"--title={title}", "--budget=100000 EUR",
                    "--max=3", "--meeting")
    codes = election.enrol(VOTERS, f"--pdf={election.folder}/letters.pdf", f"--url={story.url()}",
                           "--lang=fr", "--from=Ville de Saint-Lac")
    election.follow("keys")
    election.cast([election.encrypt(code, choices) for code, choices in zip(codes, VOTES)])
    return election, codes


def set_up(story: Story) -> None:
    if shutil.which("belenios-tool") is None:
        raise Failure("this story needs belenios-tool 3; `deploy/setup --demo` installs it")
    found(story)
    finished, _ = hold(story, "port", "Budget participatif du Port")
    story.step("Close that vote; two of the three trustees count it")
    finished.close()
    finished.follow("count")
    running, codes = hold(story, "centre", "Budget participatif du Centre")
    story.link("voter", f"#/vote/{CONTRACT}/{running.name}/{codes[-1]}",
               hint="chooses up to three projects and casts a secret ballot")
    story.link("result", f"#/vote/{CONTRACT}/{finished.name}", "social",
               hint="reads the result of the finished vote, at another institution's gateway")


if __name__ == "__main__":
    main(set_up, __doc__)
