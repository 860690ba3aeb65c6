/** A screen of this area, with the sections that concern the visitor. */
import type { ComponentChildren } from "preact";
import { currentPath, href } from "../shell/address";
import { Page, Tabs } from "../shell/layout";
import { t } from "../shell/words";
import type { Holdings } from "./holdings";
import { isAmongMembers } from "./payment";

export function Screen(props: { held: Holdings; title: string; children: ComponentChildren }) {
  const { meters, accounts, billers, ways } = props.held;
  const offered = {
    energy: meters,
    account: accounts,
    bills: billers,
    shops: ways.filter(isAmongMembers),
    pay: ways,
    receipts: accounts,
  };
  const [, current = ""] = currentPath();
  const sections = (Object.keys(offered) as (keyof typeof offered)[])
    .filter((name) => offered[name].length > 0)
    .map((name) => ({ href: href("my", name), label: t(`my.${name}`), current: name === current }));
  const overview = { href: href("my"), label: t("my.overview"), current: current === "" };
  return (
    <Page title={props.title}>
      <Tabs tabs={[overview, ...sections]} />
      {props.children}
    </Page>
  );
}
