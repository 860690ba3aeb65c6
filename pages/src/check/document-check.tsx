/** Checks a file against its certificate. Gateways get only the salted hash. */

import { useState } from "preact/hooks";
import { isCertificate, readCertificate, sealOf } from "../documents/certificate";
import type { State } from "../documents/register";
import { type Confirmed, checkedContracts, DOCUMENT, poll, type Tally } from "../proofs/quorum";
import { Files } from "../shell/controls";
import * as format from "../shell/format";
import { hex } from "../shell/hex";
import { Card, Facts } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { site } from "../shell/site";
import { t, UserError } from "../shell/words";
import { addDays } from "../values/days";
import { Confirmations, Undecided, Verdict } from "./verdict";

async function judge(first: File, second: File): Promise<Tally | { is: "altered" }> {
  const [file, proof] = (await isCertificate(second)) ? [first, second] : [second, first];
  if (!(await isCertificate(proof))) {
    throw new UserError(t("check.document.no_certificate", { name: second.name }));
  }
  if (await isCertificate(file)) throw new UserError(t("check.document.no_file"));
  const { salt, ledger, contract, seal } = await readCertificate(proof);
  if (hex(await sealOf(salt, file)) !== seal) return { is: "altered" };
  const isOurs = ledger === site().profile.ledger_id;
  if (!isOurs || !(await checkedContracts(DOCUMENT)).includes(contract)) {
    throw new UserError(t("check.document.elsewhere"));
  }
  return poll({ ...DOCUMENT, contract, options: { seal }, sub: seal });
}

function Status({ tally }: { tally: Confirmed }) {
  const { type, no, issuer, issuer_name, recorded, until, since, by } = tally.claims;
  const state = tally.claims.state as State;
  const who = t(by === "court" ? "check.document.court" : "check.document.issuer");
  const items: [string, string][] = [
    [t("documents.issuer"), `${issuer_name ?? issuer}`],
    [t("documents.type"), `${type}`],
    [t("documents.version"), `${no}`],
    [t("documents.recorded"), format.day(`${recorded}`)],
  ];
  if (until) items.push([t("documents.last_day"), format.day(addDays(`${until}`, -1))]);
  return (
    <>
      <Verdict tone={state === "valid" ? "good" : "bad"} title={t(`documents.${state}`)}>
        {t(`check.document.${state}`, { day: format.day(`${since}`), who })}
      </Verdict>
      <Facts items={items} />
      <Confirmations of={tally} />
    </>
  );
}

function Result({ file, certificate }: { file: File; certificate: File }) {
  const [round, setRound] = useState(0);
  const load = useLoad(() => judge(file, certificate), [file, certificate, round]);
  return (
    <Loaded load={load} waiting={t("check.asking")}>
      {(result) => {
        if (result.is === "confirmed") return <Status tally={result} />;
        if (result.is === "undecided") return <Undecided again={() => setRound(round + 1)} />;
        return (
          <Verdict tone="bad" title={t(`check.document.${result.is}`)}>
            {t(`check.document.${result.is}.help`)}
          </Verdict>
        );
      }}
    </Loaded>
  );
}

export function DocumentCheck() {
  const [[file, certificate], setFiles] = useState<(File | undefined)[]>([]);
  /** Both may be dropped at once, in either place. */
  const take = (place: 0 | 1) => (files: File[]) =>
    setFiles(files.length === 2 ? files : [file, certificate].with(place, files[0]));
  if (!file || !certificate) {
    return (
      <Card>
        <Files label={t("documents.file")} onFiles={take(0)} multiple />
        <Files
          label={t("documents.certificate")}
          hint={t("check.document.hint")}
          onFiles={take(1)}
          multiple
        />
      </Card>
    );
  }
  return (
    <Card>
      <p class="hint" translate={false}>
        {format.list([file.name, certificate.name])}
      </p>
      <Result file={file} certificate={certificate} />
      <div class="buttons">
        <button type="button" class="primary" onClick={() => setFiles([])}>
          {t("check.document.next")}
        </button>
      </div>
    </Card>
  );
}
