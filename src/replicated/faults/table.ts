import type { FaultKind } from '../../faults/kind.ts';
import { MESSAGE_KINDS } from './at-send.ts';
import { CONNECTION_KINDS } from './connections.ts';
import { FIREWALL } from './firewall.ts';
import { LOAD_KINDS } from './load.ts';
import { INCIDENT_KINDS } from './of-incidents.ts';
import { POWER_AT_RISK } from './power-at-risk.ts';
import { REPLACEMENT } from './replacement.ts';
import { ROUND_KIND } from './round.ts';
import { STALE_READER } from './stale-reader.ts';
import { SUSTAINED_LOAD } from './sustained-load.ts';
import { TIMEOUT } from './timeouts.ts';

/** The kinds of faults that only a system with a workload has. Its config adds one for each action (`actions.ts`). */
export const CLUSTER_KINDS: readonly FaultKind[] = [
  ...LOAD_KINDS,
  STALE_READER,
  SUSTAINED_LOAD,
  TIMEOUT,
  ROUND_KIND,
  POWER_AT_RISK,
  FIREWALL,
  ...MESSAGE_KINDS,
  ...CONNECTION_KINDS,
  ...INCIDENT_KINDS,
  REPLACEMENT,
];
