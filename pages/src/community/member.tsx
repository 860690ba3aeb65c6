/** An energy community's part of a person's page. */
import "./community.css";
import type { ComponentChildren } from "preact";
import { Loaded, useLive } from "../shell/load";
import { type Office, offices } from "../view/offices";
import type { RecordAction } from "./actions";
import { AccountFigures, AdjustmentsCard, actionsOf } from "./member-account";
import { MemberEnergy } from "./member-energy";
import { invoicesOf } from "./member-invoices";
import { MembershipCard, Meters, membershipActions } from "./member-meters";
import { accountOf, type Membership, membershipOf } from "./member-record";

type Props = { office: Office; party: string };

/** `label` names the community, if she is in several that the visitor manages. */
async function labelled({ office, party }: Props) {
  const served = await offices();
  const all = await Promise.all(served.map(({ schema }) => membershipOf(schema, party)));
  const hers = all.filter((one) => one !== undefined);
  const member = hers.find(({ of }) => of.name === office.contract);
  return { member, label: hers.length > 1 ? `${office.title()} (${office.contract})` : undefined };
}

function partOf(show: (member: Membership, label?: string) => ComponentChildren) {
  return (props: Props) => {
    const load = useLive(() => labelled(props), [props.office.contract, props.party]);
    return <Loaded load={load}>{({ member, label }) => member && show(member, label)}</Loaded>;
  };
}

function cardsOf(show: (member: Membership) => ComponentChildren) {
  return partOf((member, label) => {
    const cards = show(member);
    return (
      cards && (
        <div data-community={member.of.name}>
          {label && <h2>{label}</h2>}
          {cards}
        </div>
      )
    );
  });
}

function Figures({ member, note }: { member: Membership; note: string | undefined }) {
  const load = useLive(() => accountOf(member), [member.of.name, member.party]);
  return <Loaded load={load}>{(account) => <AccountFigures {...{ account, note }} />}</Loaded>;
}

async function actions({ office, party }: Props): Promise<RecordAction[]> {
  const member = await membershipOf(office.schema, party);
  if (!member) return [];
  const [account, ofMeters] = await Promise.all([
    accountOf(member),
    member.meters.length > 0 ? membershipActions(member) : [],
  ]);
  return [...actionsOf(member, account), ...ofMeters].filter((action) => !!action);
}

async function invoices({ office, party }: Props, most: number) {
  const member = await membershipOf(office.schema, party);
  return member ? invoicesOf(member, most) : [];
}

export const MEMBER_PART = {
  appliesTo: async ({ office, party }: Props) => !!(await membershipOf(office.schema, party)),
  isProof: true,
  actions,
  invoices,
  Figures: partOf((member, label) => <Figures member={member} note={label} />),
  Main: cardsOf((member) => (
    <>
      {member.meters.length > 0 && <Meters {...member} />}
      <AdjustmentsCard {...member} />
    </>
  )),
  Side: cardsOf(
    (member) =>
      member.meters.length > 0 && (
        <>
          <MembershipCard {...member} />
          <MemberEnergy {...member} />
        </>
      ),
  ),
};
