/**
 * The defaults of a definition and of its workload. A run and the planner fill them in as they take a definition, and the
 * code behind them has the type {@link Resolved}.
 */
import type { Workload } from './cluster.ts';
import { type Definition, USUAL_FAULTS } from './definition.ts';

type Filled<Keys, Key extends keyof Keys> = { readonly [Each in Key]-?: NonNullable<Keys[Each]> };

export type ResolvedWorkload = Workload<unknown> &
  Filled<Workload<unknown>, 'clients' | 'inFlight' | 'everyMs' | 'timeoutMs' | 'burstMax' | 'valueBytesMax'>;

export type Resolved<Given extends Definition<unknown> = Definition<unknown>> = Given &
  Filled<
    Definition<unknown>,
    'faults' | 'strikes' | 'faultMsMax' | 'durationMs' | 'bootMs' | 'settleMs' | 'timeoutMs'
  > & {
    readonly workload?: ResolvedWorkload;
    /** The definition without defaults. Digests cover this one, and it shows whether the user gave a key. */
    readonly given: Given;
  };

export function resolvedWorkload(given: Workload<unknown>): ResolvedWorkload {
  const { clients = 3, inFlight = 1, everyMs = 250, timeoutMs = 2_000, valueBytesMax = 0 } = given;
  // Without `fill` each write is recorded and read back, which an adapter may not be built for.
  const { burstMax = given.fill ? 10_000 : 200 } = given;
  return { ...given, clients, inFlight, everyMs, timeoutMs, burstMax, valueBytesMax };
}

/** The type rejects a resolved definition, whose defaults would pass for the user's own values. */
export function resolved<Given extends Definition<unknown>>(
  given: Given & { readonly given?: never },
): Resolved<Given> {
  const { workload, clients = {} } = given;
  const endsWithClients = workload === undefined && Object.keys(clients).length > 0;
  return {
    ...given,
    faults: given.faults ?? USUAL_FAULTS,
    strikes: given.strikes ?? [],
    faultMsMax: given.faultMsMax ?? 8_000,
    durationMs: given.durationMs ?? (endsWithClients ? 0 : 10_000),
    bootMs: given.bootMs ?? 0,
    settleMs: given.settleMs ?? 0,
    timeoutMs: given.timeoutMs ?? (workload === undefined ? 600_000 : 60_000),
    ...(workload && { workload: resolvedWorkload(workload) }),
    given,
  } as Resolved<Given>;
}
