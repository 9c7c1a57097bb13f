/** Ties an attestation to the binaries, code and settings that ran. */

import { isDeepStrictEqual } from 'node:util';
import { addedSystems } from '../../cluster/registry/registry.ts';
import type { FilesRead, System } from '../../engine/system.ts';
import { CHANGED, isKey } from '../../plan/attested-keys.ts';
import type { RunResult } from '../../plan/result.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Engine } from '../runner/engine.ts';
import { type Build, sha256 } from './attestation.ts';
import { trackedDigest } from './tracked-files.ts';
import { releasePlan, type Upgrade } from './upgrade-plans.ts';

/** Only a run shows which libraries and scripts a program loads. The first release has had one when its system was prepared. */
export async function runOfRelease(
  { id, own }: System,
  release: string,
  engine: Engine,
): Promise<RunResult | undefined> {
  if (release === '' || release === own!.replicated?.release) return undefined;
  return (await (await engine.runPlan())(releasePlan(id, release, 'start', [], 0), { recording: false })).result;
}

/** To be called after `runOfRelease`. */
export function buildOf({ id, own }: System, role: Build['role'], release: string): Build {
  return hashed({
    system: id,
    role,
    release,
    parts: own!.digests(release),
    files: own!.filesRead(release),
    hasModules: true,
  });
}

/** Workers meet the files in any order, and equal builds must have equal hashes. */
function hashed(build: Omit<Build, 'sha256'>): Build {
  const sorted = Object.entries(build.files!).map(([host, own]) => [
    host,
    Object.fromEntries(Object.entries(own).sort()),
  ]);
  const files: FilesRead = Object.fromEntries(sorted);
  return { ...build, files, sha256: sha256(JSON.stringify([build.parts, files])) };
}

/** The builds of a gate. Each candidate gains the files that its runs read, such as a tool that only a recovery starts. */
export class Builds {
  private readonly builds: readonly Build[];

  constructor(builds: readonly Build[]) {
    this.builds = builds;
  }

  candidateOf(id: string): Build | undefined {
    return this.builds.find(({ system, role }) => system === id && role === 'candidate');
  }

  /** Returns the paths that were known with other contents, unless one side has seen them change. */
  add(id: string, read: FilesRead = {}): string[] {
    const changed: string[] = [];
    for (const [host, digests] of Object.entries(read)) {
      const known = (this.candidateOf(id)!.files![host] ??= {});
      for (const [path, digest] of Object.entries(digests)) {
        if ((known[path] ??= digest) === digest) continue;
        if (known[path] !== CHANGED && digest !== CHANGED) changed.push(path);
        known[path] = CHANGED;
      }
    }
    return changed;
  }

  of(systems: ReadonlySet<string>): Build[] {
    // The search for races has run in this process.
    for (const { id, own } of addedSystems()) this.add(id, own?.filesRead(this.candidateOf(id)!.release));
    return this.builds.filter(({ system }) => systems.has(system)).map(hashed);
  }
}

export function changedIn(builds: readonly Build[]): string[] {
  const all = builds.flatMap(({ files = {} }) => Object.values(files).flatMap((own) => Object.entries(own)));
  return [...new Set(all.flatMap(([path, digest]) => (digest === CHANGED ? path : [])))];
}

export function noticesOf(systems: ReadonlySet<string>): string[] {
  return [...new Set(addedSystems().flatMap(({ id, own }) => (own && systems.has(id) ? own.notices : [])))];
}

const programsOf = ({ parts }: Build): [string, string][] => Object.entries(parts).filter(([name]) => !isKey(name));

/** To be called before other runs in this process, which may load further files. */
export async function buildsOf(upgrade: Upgrade | null, engine: Engine): Promise<Builds> {
  const builds: Build[] = [];
  const tracked = addedSystems().length === 0 ? undefined : trackedDigest();
  const afterRun = async (system: System, role: Build['role'], release: string): Promise<Build> => {
    await runOfRelease(system, release, engine);
    return { ...buildOf(system, role, release), ...(tracked && { tracked }) };
  };
  for (const system of addedSystems().filter(({ own }) => own !== undefined))
    builds.push(await afterRun(system, 'candidate', system === upgrade?.system ? upgrade.to : ''));
  if (upgrade === null) return new Builds(builds);
  const { system, from, to } = upgrade;
  const last = await afterRun(system, 'last', from);
  if (builds.some((each) => each.system === system.id && isDeepStrictEqual(programsOf(each), programsOf(last))))
    throw new UserError(`the releases ${from} and ${to} are the same build`, 'correct operations.releases');
  return new Builds([...builds, last]);
}
