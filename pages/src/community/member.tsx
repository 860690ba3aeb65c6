/** An energy community's part of a person's page. */
import "./community.css";
import type { ComponentChildren } from "preact";
import { Loaded, useLive } from "../shell/load";
import type { Office } from "../view/offices";
import { AccountCard, AccountFigures } from "./member-account";
import { MemberEnergy } from "./member-energy";
import { MemberInvoices } from "./member-invoices";
import { MembershipCard, Meters } from "./member-meters";
import { accountOf, type Membership, membershipOf } from "./member-record";

type Props = { office: Office; party: string };

function partOf(show: (member: Membership) => ComponentChildren) {
  return ({ office, party }: Props) => {
    const load = useLive(() => membershipOf(office.schema, party), [office.contract, party]);
    return <Loaded load={load}>{(member) => member && show(member)}</Loaded>;
  };
}

function Figures(member: Membership) {
  const load = useLive(() => accountOf(member), [member.of.name, member.party]);
  return <Loaded load={load}>{(account) => <AccountFigures account={account} />}</Loaded>;
}

export const MEMBER_PART = {
  appliesTo: async ({ office, party }: Props) => !!(await membershipOf(office.schema, party)),
  isProof: true,
  Figures: partOf((member) => <Figures {...member} />),
  Main: partOf((member) => (
    <>
      {member.of.isSeller && <AccountCard {...member} />}
      {member.meters.length > 0 && <Meters {...member} />}
      <MemberInvoices {...member} />
    </>
  )),
  Side: partOf(
    (member) =>
      member.meters.length > 0 && (
        <>
          <MembershipCard {...member} />
          <MemberEnergy {...member} />
        </>
      ),
  ),
};
