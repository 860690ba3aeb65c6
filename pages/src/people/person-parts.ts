/** The parts of a person's page that a presentation file cannot declare. */
import type { ComponentType } from "preact";
import { FAILED_ORDERS } from "../bank/person";
import type { RecordAction } from "../community/actions";
import { MEMBER_PART } from "../community/member";
import type { Invoice } from "../community/member-invoices";
import type { Office } from "../view/offices";
import { NOT_ADMITTED, ONLINE_ACCOUNT } from "./add-parts";
import { UPCOMING_PAYMENTS } from "./person-dues";

export interface PartProps {
  office: Office;
  party: string;
}

/** It is asked for each office of the visitor, and loads its own data. */
export interface PersonPart {
  appliesTo(props: PartProps): boolean | Promise<boolean>;
  /** It applies only to people whom the office knows, who then have a page for this alone. */
  isProof?: boolean;
  /** `<Figure>`s, after the declared ones. */
  Figures?: ComponentType<PartProps>;
  /** Beside her name, before the declared ones. */
  actions?(props: PartProps): Promise<RecordAction[]>;
  /** The newest `most`, for the list of her documents. */
  invoices?(props: PartProps, most: number): Promise<Invoice[]>;
  /** What needs attention, across the page and below the figures. */
  Top?: ComponentType<PartProps>;
  /** Cards on the left, before the declared sections. */
  Main?: ComponentType<PartProps>;
  /** Cards on the right. */
  Side?: ComponentType<PartProps>;
}

/** In the order in which they are shown. */
export const PERSON_PARTS: PersonPart[] = [
  NOT_ADMITTED,
  FAILED_ORDERS,
  MEMBER_PART,
  UPCOMING_PAYMENTS,
  ONLINE_ACCOUNT,
];
