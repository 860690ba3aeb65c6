/** One site for several ledgers (docs/internals/web-ui.md). Each path runs its own pages. */
// With all of the first load, so that the bundler makes one shared chunk.
import "../app/app";
import { site } from "../shell/site";
import type { WholeSite } from "../shell/whole-site";
import { askOthers } from "./accounts";
import { answerParent } from "./answer";
import { unnamedSigner } from "./derive";
import { forwardCode, forwardKeyFile, takeForwardedCode } from "./forward";
import { leadToHome, SiteHome } from "./home";
import { leaveOthers, signOutS, watchIdleness } from "./leave";
import { AddToPasskey, Elsewhere, Hosts, Missing, OnlyHere } from "./notices";
import { carryOver, hasJustSignedIn, signInEverywhere } from "./passkey";
import { firstLedger, nameOf } from "./paths";
import { useSamePerson } from "./same-person";
import { otherServices } from "./summary";

export const WHOLE_SITE: WholeSite = {
  async begin() {
    // Safari opens a passkey prompt only soon after a press, so this must not wait until then.
    firstLedger().catch(() => undefined);
    await watchIdleness();
    await leadToHome();
  },
  answerParent,
  ownName: () => nameOf(site().place.path),
  firstLedger: async () => (await firstLedger()).id,
  signOutS,
  askOthers,
  unnamedSigner,
  signIn: signInEverywhere,
  hasJustSignedIn,
  carryOver,
  forwardKeyFile,
  forwardCode,
  takeForwardedCode,
  leaveOthers,
  useSamePerson,
  otherServices,
  Home: SiteHome,
  Missing,
  OnlyHere,
  AddToPasskey,
  Elsewhere,
  Hosts,
};
