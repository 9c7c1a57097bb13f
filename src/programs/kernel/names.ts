/** What the network knows beside the names and addresses of its hosts. */

export interface NameRecord {
  /** Empty if the name does not exist now. */
  readonly addresses: readonly string[];
  /** The host whose faults of the name service hit this name, or -1. */
  readonly host: number;
  /** For queries of the type SRV. */
  readonly targets?: readonly { readonly name: string; readonly port: number }[];
}

/** The first packet of a connection, or a datagram. `from` and `to` are hosts. */
export interface Approach {
  readonly protocol: 'TCP' | 'UDP';
  readonly from: number;
  readonly fromPort: number;
  readonly to: number;
  readonly toPort: number;
  readonly address: string;
}

/** Why packets get no answer: nobody has their address any more, or a firewall drops them. */
export type Silence = 'vacant' | 'filtered';

/** What changes about a network when its hosts are pods. */
export interface PodNetwork {
  /** The last host that had an address which is vacant now. */
  formerHostAt(address: string): number | undefined;
  silenceOf(approach: Approach): Silence | undefined;
  reachesNameServer(host: number): boolean;
  /** A text of the definition, with the address and the uid of the pod that the host has now. */
  renewed(host: number, text: string): string;
}

export interface Names {
  readonly pods?: PodNetwork | undefined;
  /** Undefined where the name means what it usually does. `from` is the host that asks. */
  lookUp(name: string, from: number): NameRecord | undefined;
  /** For reverse lookups. */
  nameOf(host: number): string | undefined;
  /** Where a connection to the address of a load balancer goes, or its errno. Undefined for other addresses. */
  balance(
    address: string,
    port: number,
    from: number,
  ): { readonly host: number; readonly port: number } | string | undefined;
}
