/** A rule of iptables' filter table. An empty text and port 0 match everything. */
export interface FirewallRule {
  readonly chain: 'INPUT' | 'OUTPUT';
  readonly source: string;
  readonly destination: string;
  /** The TCP port that a connection goes to. */
  readonly port: number;
  readonly target: 'ACCEPT' | 'DROP';
}

/** The rules of one host. The tools obey them; the system lets its own messages do so in `replace`. */
export interface Firewall {
  readonly rules: readonly FirewallRule[];
  replace(rules: readonly FirewallRule[]): void;
}

/** The first rule that matches decides, and both chains accept what none does. */
export function isDropped(rules: readonly FirewallRule[], packet: Omit<FirewallRule, 'target'>): boolean {
  const fields = ['chain', 'source', 'destination', 'port'] as const;
  return (
    rules.find((rule) => fields.every((field) => !rule[field] || rule[field] === packet[field]))?.target === 'DROP'
  );
}
