/** The shared contract that holds the hashes of registered lists and issued documents. */
import { gather } from "../shell/load";
import { visit } from "../shell/visit";

export const REGISTRY = "registry.directory";

export interface Registration {
  owner: string;
  list_of: string;
  loading: boolean;
  checker?: string;
  predecessor?: string;
}

export async function hasRegistry(): Promise<boolean> {
  return (await visit().schemas()).some(({ contract }) => contract?.name === REGISTRY);
}

/** Empty on a ledger without the contract. */
export async function registryRows<Row>(table: string, keys: string[] = []): Promise<Row[]> {
  return (await hasRegistry()) ? gather(visit().ledger.rows<Row>(REGISTRY, table, keys)) : [];
}
