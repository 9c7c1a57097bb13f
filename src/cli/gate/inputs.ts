import type { GatePolicy } from '../../campaign/gate/policy.ts';
import { type PolicyNames, readPolicy } from '../../campaign/gate/read-policy.ts';
import { ENGINE_MARKS } from '../../campaign/marks.ts';
import { readText } from '../../input/text.ts';
import type { ReportContext } from '../report/context.ts';
import type { ScenarioEntry, ScenarioSource } from '../scenarios/scenario-source.ts';
import { refuseBroken } from '../scenarios/select.ts';
import { type Attestation, sha256 } from './attestation.ts';
import { canaryNames } from './canaries.ts';
import type { GateConfig } from './config.ts';

/** What a gate is asked to do, read and checked. */
export interface GateInputs {
  readonly policy: GatePolicy;
  readonly cited: Attestation['policy'];
  readonly config: GateConfig | null;
  readonly source: ScenarioSource;
}

/** Reads the policy and the configuration. Throws errors of the user with the place of each mistake. */
export async function readGateInputs(
  { policy: file, configFrom }: { readonly policy: string; readonly configFrom: string | null },
  { source, entries }: ReportContext,
): Promise<GateInputs> {
  const text = readText(file, 'policy');
  const policy = readPolicy(text, file, policyNames([...entries.values()]));
  if (policy.rehearsals?.systems !== undefined) refuseBroken(source);
  const config =
    configFrom === null
      ? null
      : (await import('./config.ts')).readGateConfig(readText(configFrom, 'configuration'), configFrom);
  return { policy, cited: { file, name: policy.name, sha256: sha256(text) }, config, source };
}

/** What a policy may name, where these are the scenarios. */
export function policyNames(all: readonly ScenarioEntry[]): PolicyNames {
  return {
    systems: [...new Set(all.map(({ system }) => system))],
    rehearsed: all.filter(({ variants }) => !variants.includes('swarm')),
    scenarios: all.map(({ id }) => id),
    marks: [...new Set([...ENGINE_MARKS.map(({ mark }) => mark), ...all.flatMap(({ mustReach }) => mustReach)])],
    mutants: canaryNames(),
    severities: [...new Set(all.map(({ severity }) => severity))].filter((severity) => severity !== ''),
  };
}
