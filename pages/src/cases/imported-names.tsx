/** A list that admits people also gives the office their names. */
import { Storing } from "../jobs/storing";
import { desk } from "../shell/desk";
import { Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { atThisGateway, hasDirectory, type Person } from "../shell/names";
import { admissionDeclaredBy } from "../shell/presentation";
import { t } from "../shell/words";
import { type Action, type DeclaredAdmission, LIST_IMPORT } from "../view/format";

export function admitsPeople(contract: string, { job, signs = [] }: Action): boolean {
  const { event } = (admissionDeclaredBy(contract) ?? {}) as DeclaredAdmission;
  return hasDirectory() && job === LIST_IMPORT && event !== undefined && signs.includes(event);
}

async function hasNames(contract: string, file: File): Promise<boolean> {
  const order = { options: { contract }, files: [{ role: "list", file }] };
  const { output } = await desk("directory-check", order, atThisGateway());
  const { people = [] }: { people?: Person[] } = JSON.parse(output || "{}");
  return people.some(({ name }) => name);
}

/** They are added to the stored list once nobody is left to admit. */
export function ImportedNames(props: { contract: string; file: File; areAdmitted: boolean }) {
  const { contract, file, areAdmitted } = props;
  return (
    <Loaded load={useLoad(() => hasNames(contract, file), [file])}>
      {(found) =>
        found ? (
          areAdmitted && <Storing {...{ contract, file }} merges isSecondStep onStored={() => {}} />
        ) : (
          <Notice tone="warn">{t("adding.nameless")}</Notice>
        )
      }
    </Loaded>
  );
}
