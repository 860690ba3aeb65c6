/** The commands' JSON has money in cents. */
import { Amount } from "concordat";
import * as format from "../shell/format";

export const euros = (cents: number) => format.amount(new Amount(BigInt(cents), 2, "EUR"));
