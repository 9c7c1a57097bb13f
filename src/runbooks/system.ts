/** Lets scenarios name a system of programs. What their runs need is loaded when the first one is built. */

import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { System } from '../engine/system.ts';
import type { FaultKind } from '../faults/kind.ts';
import { readText } from '../plan/input/text.ts';
import type { RunPlan } from '../plan/plan.ts';
import { isUserError, UserError } from '../plan/user-error.ts';
import { binariesOf } from '../system/code/own-binary.ts';
import { DISK_ERRORS, USUAL_FAULTS } from '../system/definition/definition.ts';
import { startMsOf } from '../system/definition/form.ts';
import { keyDigestsOf } from '../system/definition/identity.ts';
import { loadAtOnce } from '../system/definition/load-at-once.ts';
import { podDigestsOf, podNoticesOf } from '../system/definition/pod-notices.ts';
import type { AnyProgram, SystemDefinition } from '../system/definition/programs.ts';
import { programsOf } from '../system/definition/programs-form.ts';
import { chosenOf } from '../system/definition/settings.ts';
import { podSettings } from '../system/planner/pod-plans.ts';
import type { Compiled } from '../system/programs/compiled.ts';
import { diskSettings } from '../system/programs/file-system.ts';
import { pathOf } from '../system/programs/images.ts';
import type { Replication } from '../system/run/replication.ts';
import { fileReaderOf, imagesOf } from './files-read.ts';
import { checkOperations, type Layout, layoutOf, type Prepared, valuesOf } from './layout.ts';
import { FILE_FAULT, POSTGRES_FAULT, REDIS_FAULT, RELEASE_FAULT } from './oncall/fault-kinds.ts';
import { digestsOf, imageDigestsOf, onItsRelease, releasesOf, withFirstRelease } from './releases.ts';
import type { ScenarioSubject } from './subject.ts';

const loadSubject = (): typeof ScenarioSubject =>
  loadAtOnce<{ ScenarioSubject: typeof ScenarioSubject }>(new URL('./subject.ts', import.meta.url)).ScenarioSubject;

/** What a system with a workload adds to its scenarios. */
export interface Incidents {
  /** The names of general faults that only these scenarios may use. */
  readonly generalFaults: readonly string[];
  invariants(definition: SystemDefinition): Record<string, string>;
  describe(prepared: Prepared, seen: System['seen']): Pick<NonNullable<System['own']>, 'replicated'>;
  loadSubject(): typeof ScenarioSubject;
}

/** What preparing the system has made, and its ways to make more. */
export interface Made extends Pick<Prepared, 'programs' | 'servers' | 'embedded' | 'beginChecks'> {
  readonly replication: Replication;
  readonly incidents: Incidents | undefined;
  compiled(program: AnyProgram): Promise<Compiled>;
}

async function preparedOf(definition: SystemDefinition, made: Made): Promise<Prepared> {
  const { servers, embedded, beginChecks, compiled } = made;
  const { load = {}, tools = [] } = definition.operations ?? {};
  const programs = new Map(made.programs);
  for (const [name, part] of Object.entries(load)) programs.set(name, [await compiled(programsOf(part)[0]!)]);
  const releases = await releasesOf(definition, programs, compiled);
  const keepProblem = (error: unknown): UserError => {
    if (!isUserError(error)) throw error;
    return error as UserError;
  };
  const real = tools.length === 0 ? undefined : await compiled({ command: [tools[0]!], tools }).catch(keepProblem);
  return { definition, programs, releases, servers, embedded, beginChecks, tools: real };
}

function faultsOf(
  system: System,
  { servers }: Prepared,
  incidents: Incidents | undefined,
): { faults: FaultKind[]; faultKinds: string[] } {
  const has = (kind: string): boolean => servers.some(({ definedBy }) => definedBy === kind);
  const faults = [
    ...(system.faults ?? []),
    RELEASE_FAULT,
    FILE_FAULT,
    ...(has('postgres') ? [POSTGRES_FAULT] : []),
    ...(has('redis') ? [REDIS_FAULT] : []),
  ];
  const general = [...USUAL_FAULTS, ...DISK_ERRORS, 'operator.mistake', ...(incidents?.generalFaults ?? [])];
  return { faults, faultKinds: [...general, ...faults.map(({ kind }) => kind)] };
}

const settingsOf = (seed: number, definition: SystemDefinition): NonNullable<RunPlan['settings']> => ({
  ...diskSettings(seed, definition),
  ...podSettings(seed, definition),
});

export async function withScenarios(system: System, definition: SystemDefinition, made: Made): Promise<System> {
  checkOperations(definition);
  const prepared = await preparedOf(definition, made);
  let known: Layout | undefined;
  const layout = (): Layout => (known ??= layoutOf(prepared));
  const operated = (): Partial<RunPlan['cluster']> => {
    const count = (wanted: string): number => layout().hosts.filter(({ role }) => role === wanted).length;
    return { operated: true, replicaCount: count('replica'), clientCount: count('client'), ...chosenOf(definition) };
  };
  const rules = [definition.operations?.rules ?? []].flat().map((entry) => {
    const file = relative('.', pathOf(entry));
    return { file, text: readText(file, 'rule') };
  });
  const { incidents, replication } = made;
  const { faults, faultKinds } = faultsOf(system, prepared, incidents);
  return {
    ...system,
    ...(definition.operations && { digest: `${system.digest}.${digestOf(prepared, rules)}` }),
    ...(system.environment && { environment: { ...system.environment, ...imageDigestsOf(prepared) } }),
    own: {
      cluster: operated,
      settings: (seed) => settingsOf(seed, definition),
      faultKinds,
      rules,
      values: valuesOf(definition),
      digests: (tag) => ({
        ...digestsOf(prepared, tag),
        ...keyDigestsOf(prepared.definition, tag),
        ...podDigestsOf(definition),
      }),
      notices: podNoticesOf(definition),
      filesRead: fileReaderOf(prepared),
      binariesIn: (tag) =>
        binariesOf(imagesOf(prepared, tag, Object.keys(definition.services)).map(([, image]) => image)),
      releases: [...new Set([...prepared.releases.values()].flatMap((byTag) => [...byTag.keys()]))],
      startWallMs: startMsOf(definition),
      ...incidents?.describe(prepared, system.seen),
    },
    ...(incidents && { invariants: () => incidents.invariants(definition) }),
    settings: { ...system.settings, release: '' },
    profiles: ['intended'],
    ignores: ['cluster', 'load', 'deployment', 'hosts', 'batching', 'compaction', 'recovered.release'],
    faults,
    hosts: (plan) => (plan.cluster.operated ? layout().hosts : system.hosts(plan)),
    build(engine, options) {
      const { cluster } = engine.plan;
      if (cluster.operated === undefined) return onItsRelease(system.build(engine, options), prepared, engine.plan);
      const { replicaCount, clientCount } = operated();
      if (cluster.replicaCount !== replicaCount || cluster.clientCount !== clientCount) {
        throw new UserError(
          `the plan was made for other hosts than ${system.id} has now`,
          'run its scenario again, or go back to the definition that made it',
        );
      }
      if (engine.plan.operator !== null && isUserError(prepared.tools)) throw prepared.tools;
      const Run = incidents?.loadSubject() ?? loadSubject();
      return new Run(engine, options, prepared, withFirstRelease(layout(), engine.plan)).replicatedBy(replication);
    },
  };
}

/** A bundle that ends otherwise after a change of the rules or of `operations` is no sign of nondeterminism. */
function digestOf({ definition, releases }: Prepared, rules: readonly { readonly text: string }[]): string {
  const programs = [...releases.values()].flatMap((byTag) => [...byTag.values()]);
  const contentOf = (_: string, value: unknown): unknown => {
    if (typeof value === 'function') return String(value);
    if (typeof value !== 'string' || !value.startsWith('file:')) return value;
    // An image is too large to read, and has a digest of its own.
    if (programs.some(({ defined }) => String(defined.image) === value)) return '';
    const path = fileURLToPath(value);
    return statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path, 'latin1') : '';
  };
  const binaries = programs.flatMap(({ image }) => (image.commands ? [image.digest] : []));
  const text = JSON.stringify([definition.operations, rules.map((each) => each.text), ...binaries], contentOf);
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}
