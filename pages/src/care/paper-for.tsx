/** An officer chooses the agreement of a client's paper claim. */
import { href } from "../shell/address";
import { BackLink } from "../shell/back";
import * as format from "../shell/format";
import { Card, Page } from "../shell/layout";
import { gather } from "../shell/load";
import { Name } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { scheme } from "./contracts";
import { PaperClaim } from "./hours";
import { Asked, type Screen } from "./parts";

type Choice = { id: string; caregiver: string; from: string };

const CHOICES_MAX = 200;

export function PaperClaimFor({ standing, path: [holder = ""] }: Screen) {
  const { care, documents } = scheme();
  const ask = () =>
    gather(
      visit().ledger.rows<Choice>(documents, "agreement", [], { where: { holder } }),
      CHOICES_MAX,
    );
  return (
    <Asked ask={ask}>
      {(all) =>
        all.length === 1 ? (
          <PaperClaim standing={standing} path={all.map(({ id }) => id)} />
        ) : (
          <Page title={t("care.entry")} lead={t("care.entry.whose")}>
            <Card>
              {all.map(({ id, caregiver, from }) => (
                <p key={id}>
                  <a href={href("care", "in", care, "paper", id)}>
                    <Name contract={care} party={caregiver} />
                  </a>{" "}
                  · {format.day(from)}
                </p>
              ))}
            </Card>
            <BackLink href={href("person", holder)} />
          </Page>
        )
      }
    </Asked>
  );
}
