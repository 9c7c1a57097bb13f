import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { activeConfig } from '../../campaign/active-config.ts';
import { Accepted } from '../../campaign/known-failures/accepted.ts';
import { type KeptEntry, readCorpus, usualCorpus } from '../../campaign/known-failures/corpus.ts';
import { allSystems, FIRST_SYSTEM_ID, plantedBugs, systemIds } from '../../cluster/registry/registry.ts';
import { readText } from '../../plan/input/text.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import { replicatedSystem } from '../../scenarios/format/own-defaults.ts';
import type { ScenarioEntry, ScenarioSource } from '../../scenarios/selection/scenario-source.ts';
import { refuseBroken } from '../../scenarios/selection/select.ts';
import type { ReportContext } from '../report/context.ts';
import { type Attestation, sha256 } from './attestation.ts';
import type { GateConfig } from './config.ts';
import type { GatePolicy } from './policy/policy.ts';
import { type PolicyNames, readPolicy } from './policy/read-policy.ts';
import { searchedSystems } from './runs.ts';
import type { Upgrade } from './upgrade-plans.ts';

/** What a gate is asked to do, read and checked. */
export interface GateInputs {
  readonly policy: GatePolicy;
  readonly cited: Attestation['policy'];
  readonly config: GateConfig | null;
  readonly upgrade: Upgrade | null;
  readonly source: ScenarioSource;
  readonly acceptedFile: Accepted;
  readonly corpus: readonly KeptEntry[];
}

/** Reads the policy and the configuration. Throws errors of the user with the place of each mistake. */
export async function readGateInputs(
  { policy: file, configFrom }: { readonly policy: string; readonly configFrom: string | null },
  { source, entries }: ReportContext,
): Promise<GateInputs> {
  const text = readText(file, 'policy');
  const policy = readPolicy(text, file, policyNames([...entries.values()]));
  if (policy.scenarios?.systems !== undefined) refuseBroken(source);
  if (configFrom !== null && searchedSystems(policy)[0]?.id !== FIRST_SYSTEM_ID) {
    throw new UserError(
      `--config-from reads a configuration of ${FIRST_SYSTEM_ID}, for which ${file} generates no plans`,
      'leave it out',
    );
  }
  const config =
    configFrom === null
      ? null
      : (await import('./config.ts')).readGateConfig(readText(configFrom, 'configuration'), configFrom);
  const acceptedFile = await Accepted.read(activeConfig()?.file);
  return {
    policy,
    cited: {
      file,
      name: policy.name,
      sha256: sha256(text),
      ...(policy.durability === 'none' && { durability: 'none' as const }),
    },
    config,
    source,
    acceptedFile,
    corpus: corpusOf(policy, file),
    upgrade: upgradeOf(policy),
  };
}

function corpusOf({ corpus }: GatePolicy, file: string): KeptEntry[] {
  if (corpus === false || (corpus === undefined && activeConfig() === undefined)) return [];
  if (corpus !== undefined && !existsSync(corpus))
    throw new UserError(
      `${file}: corpus: there is no folder ${corpus}`,
      'name it from the working folder, or remove the key',
    );
  const folder = corpus ?? usualCorpus();
  const entries = entriesIn(folder, file);
  // After a system has been renamed, its stored failures would never be retested again.
  const stray = entries.find(({ entry }) => !systemIds().includes(entry.plan.system));
  if (stray === undefined) return entries;
  throw (
    activeConfig()?.problem ??
    new UserError(
      `${join(folder, stray.name)}: plan: system: the config has no system ${stray.entry.plan.system}`,
      `if you have renamed the system, change "system" and "scenario" in that file; or name another folder under corpus in ${file}`,
    )
  );
}

function entriesIn(folder: string, file: string): KeptEntry[] {
  try {
    return readCorpus(folder, true);
  } catch (error) {
    if (!isUserError(error)) throw error;
    throw new UserError(error.message, `if that folder is not firedrill's, write "corpus: false" in ${file}`);
  }
}

function upgradeOf({ upgrade }: GatePolicy): Upgrade | null {
  if (upgrade === undefined) return null;
  const system = replicatedSystem(upgrade.system)!;
  return { ...upgrade, system, to: upgrade.to ?? system.own!.replicated!.release };
}

/** What a policy may name, where these are the scenarios. */
export function policyNames(all: readonly ScenarioEntry[]): PolicyNames {
  return {
    systems: [...new Set(all.map(({ system }) => system))],
    written: all.filter(({ variants }) => !variants.includes('swarm')),
    scenarios: all.map(({ id }) => id),
    // These two load every system, so they are read only for a policy that names marks or mutants.
    get marks() {
      const listed = allSystems().flatMap(({ marks = [] }) => marks.map(({ mark }) => mark));
      return [...new Set([...listed, ...all.flatMap(({ mustReach }) => mustReach)])];
    },
    get mutants() {
      return plantedBugs().map(({ id }) => id);
    },
    severities: [...new Set(all.map(({ severity }) => severity))].filter((severity) => severity !== ''),
  };
}
