/** Where the nodes are reached, as the ledger last told it (clients/core/addresses.h). */
import { type NodeRow, NodeWish } from "../gen/concordat/v1/operator_pb.js";
import { isObject } from "../json.js";
import type { Beside } from "./files.js";
import { parseAddress } from "./grpc.js";
import { GENESIS, isLater, type Revision } from "./revision.js";

export interface Address {
  name: string;
  address: string;
}

const NODES_MAX = 16;

export class Addresses {
  nodes: Address[];
  /** Of the last change of the node table that is known. */
  revision = GENESIS;

  constructor(
    private readonly written: Address[],
    private readonly file: Beside,
  ) {
    this.nodes = written;
    const { epoch, height, nodes, instead_of } = file.read();
    // Once somebody has edited the profile's nodes, they count.
    if (`${instead_of}` === `${written.map(({ address }) => address)}` && Array.isArray(nodes)) {
      if (typeof epoch === "number") this.revision = { epoch, height: Number(height) || 0 };
      this.#take(
        nodes.filter(isObject).map((n) => ({ name: `${n.name}`, address: `${n.address}` })),
      );
    }
  }

  #take(nodes: Address[]): void {
    const usable = nodes.filter(({ address }) => parseAddress(address)).slice(0, NODES_MAX);
    if (usable.length > 0) this.nodes = usable;
  }

  /** `table`: all nodes that there ever were. */
  async learn(table: NodeRow[], revision: Revision): Promise<void> {
    const inForce = table.filter(({ wish }) => wish !== NodeWish.REMOVED);
    const among = (rows: NodeRow[], { address }: Address) =>
      rows.some((r) => r.clientAddress === address);
    // A profile none of whose addresses the ledger knows goes ways of its own, such as a tunnel.
    if (this.nodes.some((node) => among(table, node))) {
      this.#take([
        ...this.nodes.flatMap((node) => {
          const name = inForce.find((row) => among([row], node))?.name;
          if (name === undefined) return [];
          return name === node.name.replace(/^.*\//, "") ? node : { ...node, name };
        }),
        ...inForce
          .filter((row) => !this.nodes.some((node) => among([row], node)))
          .map(({ name, clientAddress }) => ({ name, address: clientAddress })),
        ...this.nodes.filter(
          (node) => !among(table, node) && !inForce.some((r) => r.name === node.name),
        ),
      ]);
    }
    if (isLater(revision, this.revision)) {
      this.revision = revision;
      const addresses = this.written.map(({ address }) => address);
      await this.file.write({ ...revision, instead_of: addresses, nodes: this.nodes });
    }
  }
}
