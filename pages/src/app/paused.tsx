/** Above every screen: the pauses of the services that it belongs to. */
import { currentPath, href } from "../shell/address";
import { useLive } from "../shell/load";
import { PauseNotice } from "../shell/pause-notice";
import { loadPauses } from "../shell/pauses";
import { contractLabel, contractTitle, isKindOf } from "../shell/presentation";
import { contractsSignedByVisitor } from "../shell/roles";
import type { Menu, Service } from "../shell/task";
import { visit } from "../shell/visit";
import { AREAS } from "./areas";

/** Their screens lead to all of the visitor's services. */
const OVERVIEWS = ["", "forms", "sign", "person"];

async function loadPaused() {
  const pauses = await loadPauses();
  if (pauses.size === 0) return [];
  const [schemas, signed] = await Promise.all([visit().schemas(), contractsSignedByVisitor()]);
  return schemas.flatMap((schema) => {
    const name = schema.contract?.name ?? "";
    const pause = pauses.get(name);
    return pause ? [{ name, schema, pause, isSigner: signed.includes(schema) }] : [];
  });
}

function isOnScreen(contract: string, isSigner: boolean, services: Service[]): boolean {
  const [area = "", named] = currentPath();
  if (named === contract) return true;
  if (named && ["cases", "forms"].includes(area)) return false;
  const isOverview = OVERVIEWS.includes(area);
  const usesIt = ({ name, uses = [] }: (typeof AREAS)[number]) =>
    uses.some((kind) => isKindOf(kind, contract)) &&
    (name === area || (isOverview && services.some((one) => one.href === href(name))));
  const offersIt = ({ href: link, contracts = [] }: Service) =>
    contracts.includes(contract) && (isOverview || link === href(area));
  return (isOverview && isSigner) || AREAS.some(usesIt) || services.some(offersIt);
}

/** Staff with a token have no services, and see every pause where they vote. */
const COUNCIL = ["", "staff", "council"];

export function PausedServices({ menu }: { menu: Menu }) {
  const isShown = visit().signer || COUNCIL.includes(currentPath()[0] ?? "");
  return isShown ? <Pauses menu={menu} /> : null;
}

function Pauses({ menu }: { menu: Menu }) {
  const services = [...menu.records, ...menu.services];
  const paused = useLive(loadPaused, []).value ?? [];
  return (
    <>
      {paused
        .filter(({ name, isSigner }) => !visit().signer || isOnScreen(name, isSigner, services))
        .map(({ name, schema, pause }) => (
          <PauseNotice
            key={name}
            service={contractLabel(name, "title") ?? (contractTitle(schema) || name)}
            pause={pause}
            isForCouncil={!visit().signer}
          />
        ))}
    </>
  );
}
