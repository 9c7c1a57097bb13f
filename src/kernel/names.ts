/** What the network knows beside the names and addresses of its hosts. */

export interface NameRecord {
  /** Empty if the name does not exist now. */
  readonly addresses: readonly string[];
  /** The host whose faults of the name service hit this name, or -1. */
  readonly host: number;
  /** For queries of the type SRV. */
  readonly targets?: readonly { readonly name: string; readonly port: number }[];
}

export interface Names {
  /** Undefined where the name means what it usually does. `from` is the host that asks. */
  lookUp(name: string, from: number): NameRecord | undefined;
  /** For reverse lookups. */
  nameOf(host: number): string | undefined;
  /** Where a connection to the address of a load balancer goes, or its errno. Undefined for other addresses. */
  balance(address: string, port: number): { readonly host: number; readonly port: number } | string | undefined;
}
