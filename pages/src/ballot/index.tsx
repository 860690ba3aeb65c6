/** Secret ballots, without an account: #/vote/CONTRACT/ELECTION/CODE. */
import "./ballot.css";
import { useEffect, useState } from "preact/hooks";
import { currentPath, href } from "../shell/address";
import { Field, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Notice, Page } from "../shell/layout";
import { Loaded, useLoad, Waiting } from "../shell/load";
import { PauseNotice } from "../shell/pause-notice";
import { pauseOf } from "../shell/pauses";
import { Problem } from "../shell/problem";
import { AtPublicAddress } from "../shell/public";
import { site } from "../shell/site";
import { t } from "../shell/words";
import { Booth } from "./booth";
import {
  type Election,
  hasResult,
  identify,
  listElections,
  loadElection,
  type Voter,
} from "./election";
import { Result } from "./result";

function Elections() {
  const offered = site().desk.includes("ballot-status");
  const load = useLoad(async () => (offered ? listElections() : []), []);
  return (
    <Page title={t("ballot.title")}>
      <Loaded load={load}>
        {(all) => (
          <ul class="ballot-list">
            {all.length === 0 && <li>{t("ballot.empty")}</li>}
            {all.map(({ contract, id, title, phase }) => (
              <li key={`${contract}/${id}`} class="ballot-text">
                <a href={href("vote", contract, id)}>{title}</a> {t(`ballot.phase.${phase}`)}
              </li>
            ))}
          </ul>
        )}
      </Loaded>
    </Page>
  );
}

function Entrance({ election, scanned }: { election: Election; scanned: string }) {
  const [typed, setTyped] = useState(scanned);
  const [entered, setEntered] = useState<Voter>();
  const load = useLoad(async () => (scanned ? identify(election, scanned) : undefined), []);
  const voter = entered ?? load.value;
  if (voter) return <Booth election={election} identified={voter} />;
  if (load.state === "loading") return <Waiting />;
  return (
    <Card title={t(election.phase === "open" ? "ballot.enter" : "ballot.check")}>
      {load.state === "failed" && typed === scanned && <Problem error={load.error} />}
      <Form
        label={t("ballot.continue")}
        run={async () => setEntered(await identify(election, typed))}
      >
        <Field
          label={t("ballot.code")}
          hint={t("ballot.code.help")}
          value={typed}
          onValue={setTyped}
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          required
        />
      </Form>
    </Card>
  );
}

function Overview({ election, scanned }: { election: Election; scanned: string }) {
  const { phase, reason } = election;
  const [opens = "", closes = ""] = [election.opens, election.closes].map((time) =>
    format.time(new Date(time)),
  );
  const pause = pauseOf(election.paused_since_s ?? 0, election.grace_end_s ?? 0);
  return (
    <>
      {pause && !hasResult(election) && <PauseNotice service={election.title} pause={pause} />}
      <p class="lead">
        {t(`ballot.phase.${phase}`)}{" "}
        {["setup", "upcoming", "open"].includes(phase) && t("ballot.hours", { opens, closes })}
      </p>
      {reason && <Notice tone="warn">{reason}</Notice>}
      {hasResult(election) && <Result election={election} />}
      {(hasResult(election) || ["open", "closing", "closed"].includes(phase)) && (
        <Entrance election={election} scanned={scanned} />
      )}
      <p class="hint">{t("ballot.limits")}</p>
    </>
  );
}

function OneElection({ contract, id, code }: { contract: string; id: string; code: string }) {
  const [scan, setScan] = useState({ code });
  useEffect(() => {
    // The address may be shared or bookmarked, so the code stays only in memory.
    const hideCode = () => history.replaceState(null, "", href("vote", contract, id));
    function scanAgain(): void {
      if (!location.hash.startsWith(`${href("vote", contract, id)}/`)) return;
      setScan({ code: currentPath()[3] ?? "" });
      hideCode();
    }
    hideCode();
    addEventListener("hashchange", scanAgain);
    return () => removeEventListener("hashchange", scanAgain);
  }, []);
  const load = useLoad(() => loadElection(contract, id), [scan]);
  return (
    <Page title={load.value?.title ?? t("ballot.title")}>
      <Loaded load={load}>
        {(election) => <Overview election={election} scanned={scan.code} />}
      </Loaded>
    </Page>
  );
}

export function Vote({ path: [contract, id, code = ""] }: { path: string[] }) {
  if (site().staff) {
    return (
      <Page title={t("ballot.title")}>
        <AtPublicAddress />
      </Page>
    );
  }
  if (contract === undefined || id === undefined) return <Elections />;
  return <OneElection key={`${contract}/${id}`} contract={contract} id={id} code={code} />;
}
