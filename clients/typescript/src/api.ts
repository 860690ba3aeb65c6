/** What the package exports on every platform. */
export { Amount, type AmountLike } from "./amount.js";
export { type CheckpointStore, storageCheckpoint } from "./checkpoint.js";
export type { Wanted, Where } from "./conditions.js";
export type { Abortable } from "./context.js";
export type { Done, Explanation, Outcome, Simulation } from "./done.js";
export type { Effect } from "./effects.js";
export type { Id } from "./envelope.js";
export {
  BadArgument,
  BadUnit,
  CertificateError,
  ConcordatError,
  Expired,
  NoQuorum,
  NotFound,
  NotProved,
  OthersData,
  OutcomeUnknown,
  Paused,
  ProfileError,
  Refused,
  Rejected,
  ReusedId,
  Unavailable,
  UnknownContract,
  UnknownParty,
} from "./errors.js";
export type { Json } from "./json.js";
export type { Listing } from "./listing.js";
export type { Args, Event, Options } from "./prepare.js";
export type { Profile } from "./profile.js";
export { type ProvedRecord, verifyReceipt } from "./proof/receipt.js";
export type {
  Account,
  ListedAccount,
  Posting,
  Row,
  RowsOptions,
  StatementOptions,
} from "./reads.js";
export { Request, type SendOptions } from "./request.js";
export { type Signer, WebCryptoSigner } from "./signer.js";
export {
  type DateLike,
  Duration,
  type DurationLike,
  offsetMs,
  startOfDay,
  Time,
  type TimeLike,
} from "./time.js";
export type { BytesLike, IntLike, Key, Value } from "./values.js";
export type { Entry, WatchOptions } from "./watch.js";
