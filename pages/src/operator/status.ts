/** What the page uses of `concordat status --json --history` (docs/reference/status.md). */

export type Health = "good" | "degraded" | "no quorum";

export interface Node {
  id: number;
  name: string;
  institution: string;
  role: "leader" | "voter" | "standby" | "catching up" | "unknown";
  self: boolean;
  connected: boolean;
  term: number;
  height: number;
  lag: number;
  cosigned_size: number;
  last_contact_ms: number | null;
  disk_free_bytes: number;
  sync_p99_us: number;
  certificate_days_left: number | null;
  software_version: string;
  level_known: number | null;
}

/** A node's alarm, or a finding of the command, which has no beginning. */
export interface Problem {
  code: string;
  node: string;
  text: string;
  remedy: string;
  since?: string;
}

export interface Latency {
  from: string;
  requests: number;
  p50_us: number;
  p99_us: number;
}

export interface Directory {
  empty: boolean;
  backup_age_s: number | null;
}

export interface Mail {
  round_age_s: number | null;
  waiting: number | null;
  oldest_age_s: number | null;
  by_post: number | null;
}

export interface Gateway {
  node: string;
  url: string;
  state: "serving" | "isolated" | "unreachable";
  version: string | null;
  certificate_days_left: number | null;
  /** Why it does not tell the visitor about the following two. */
  withheld: string | null;
  directory: Directory | null;
  mail: Mail | null;
}

export interface Installation {
  verdict: Health;
  findings: Problem[];
  gateways: Gateway[];
  backups: { node: string; age_s: number; records: number }[];
  paused: { contract: string; since: string }[] | null;
}

export interface Status {
  installation: Installation;
  origin: string;
  height: number;
  size: number;
  time: string;
  digest: string;
  clock: string;
  voters: number;
  quorum: number;
  voters_reachable: number;
  failures_survived: number;
  leader_id: number;
  receipts: {
    institutions: number;
    needed: number;
    cosigners: number;
    failures_survived: number;
  } | null;
  nodes: Node[];
  alarms: Problem[];
  pending: { node: number; what: string; why: string }[];
  epoch: number;
  epoch_size: number;
  level: number;
  draft: boolean;
  closed_books: boolean;
  strict_reads: boolean;
  void_blocks: number;
  scrub: { last: string | null; findings: number };
  pace: { stall_us: number; heartbeat_late_us: number };
  elections: { time: string; term: number; leader: string }[];
  commit_latency: Latency | null;
  commit_minutes: Latency[];
  hours: { from: string; records: number }[];
}
