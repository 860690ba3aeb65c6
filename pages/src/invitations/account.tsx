/** On a person's page: whether she has signed up, and the button that invites her. */

import { useState } from "preact/hooks";
import { showPerson } from "../directory/person";
import { confirmPresence } from "../entry/passkey";
import { Action } from "../shell/controls";
import { Badge, Card } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { WhenSeen } from "../shell/when-seen";
import { t } from "../shell/words";
import { type Mailing, mailingTo } from "./issue";
import { Issuing } from "./issuing";
import { issueByRegistrar, ownPrefix, prefixOf, type Standing, standingOf } from "./registrar";

const TONES = { new: "info", invited: "info", expired: "warn", "signed-up": "good" } as const;

const isKnown = (standing: Standing): standing is keyof typeof TONES => standing in TONES;

interface Found {
  contract: string;
  standing: Standing;
  /** Her user name is of another service. */
  isElsewhere?: boolean;
}

/** The first of the visitor's lists through which she can be invited, or else any that has her. */
async function accountOf(contracts: string[], party: string): Promise<Found | undefined> {
  let found: Found | undefined;
  for (const contract of contracts) {
    const standing = await standingOf(contract, party);
    if (standing && isKnown(standing)) return { contract, standing };
    found ??= standing && { contract, standing };
  }
  if (found?.standing !== "outside") return found;
  const own = await ownPrefix(found.contract);
  // A name without a prefix is from the list itself.
  return { ...found, isElsewhere: own !== undefined && ![own, ""].includes(prefixOf(party)) };
}

interface Props {
  /** Those in whose stored list the visitor has her. */
  contracts(): Promise<string[]>;
  party: string;
}

export function Account(props: Props) {
  return (
    <WhenSeen title={t("invite.account")}>
      <AccountCard {...props} />
    </WhenSeen>
  );
}

function AccountCard({ contracts, party }: Props) {
  const load = useLoad(async () => accountOf(await contracts(), party), [party]);
  const [mailing, setMailing] = useState<Mailing>();
  async function invite(contract: string): Promise<void> {
    const { name = "", email, language } = (await showPerson(contract, party))?.fields ?? {};
    const next = mailingTo(contract, { party, name, email, language });
    if (next.registrar) {
      await confirmPresence();
      await issueByRegistrar(next, next.invitations);
    }
    setMailing(next);
  }
  function close(): void {
    setMailing(undefined);
    load.again();
  }
  if (load.state === "ready" && (load.value?.standing ?? "role") === "role") return null;
  return (
    <Card title={t("invite.account")}>
      {mailing ? (
        <Issuing mailing={mailing} onClose={close} isPersonal />
      ) : (
        <Loaded load={load}>
          {(account) =>
            account?.isElsewhere ? (
              <p>{t("invite.elsewhere", { party })}</p>
            ) : (
              account && <State {...account} invite={() => invite(account.contract)} />
            )
          }
        </Loaded>
      )}
    </Card>
  );
}

function State({ standing, invite }: { standing: Standing; invite(): Promise<void> }) {
  const isAgain = standing === "invited" || standing === "expired";
  return (
    <>
      <p>
        {isKnown(standing) ? (
          <Badge tone={TONES[standing]}>{t(`invite.state.${standing}`)}</Badge>
        ) : (
          t("invite.state.unknown")
        )}
      </p>
      {standing === "invited" && <p class="hint">{t("invite.again.hint")}</p>}
      {standing !== "signed-up" && (
        <div class="buttons">
          <Action label={t(isAgain ? "invite.again" : "invite.one")} run={invite} />
        </div>
      )}
    </>
  );
}
