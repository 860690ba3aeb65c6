/** The case view: pages for any contract, from the view in its presentation file. */
import "./cases.css";
import { href } from "../shell/address";
import { Notice, Nowhere, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { t } from "../shell/words";
import { allCases, type Case } from "../view/cases";
import { errorsOf } from "../view/check";
import { ActionPage, ContractPage, RowPage } from "./screens";

export function Errors({ of }: { of: Case }) {
  const file = `${of.file}.ui.json`;
  return (
    <Page title={of.title()}>
      <Loaded load={useLoad(() => errorsOf(of.schema), [of])}>
        {(errors) => (
          <Notice tone={errors.length > 0 ? "bad" : "good"}>
            <p>{t(errors.length > 0 ? "cases.invalid" : "cases.valid", { file })}</p>
            {errors.map((error) => (
              <p key={error} lang="en">
                <code>{error}</code>
              </p>
            ))}
          </Notice>
        )}
      </Loaded>
    </Page>
  );
}

function screenOf(all: Case[], [contract = "", ...path]: string[]) {
  const of = all.find((one) => one.contract === contract);
  if (of === undefined) return <Nowhere />;
  if (of.isBroken || path.join() === "check") return <Errors key={contract} of={of} />;
  const Screen = path.length < 2 ? ContractPage : path.length % 2 === 0 ? RowPage : ActionPage;
  return <Screen key={href(contract, ...path)} of={of} path={path} />;
}

export function Cases({ path }: { path: string[] }) {
  return (
    <div class="cases">
      <Loaded load={useLoad(allCases, [])}>{(all) => screenOf(all, path)}</Loaded>
    </div>
  );
}
