/** Ties an attestation to the binaries, code and settings that ran. */

import { isDeepStrictEqual } from 'node:util';
import { activeConfig } from '../campaign/active-config.ts';
import { addedSystems } from '../cluster/registry/registry.ts';
import type { FilesRead, System } from '../engine/system.ts';
import { CHANGED, isLookup, KEY_PART, LOOKED_FOR, MISSING, NOT_SIMULATED, POD_PART } from '../plan/attested-keys.ts';
import { EXIT } from '../plan/exit-codes.ts';
import { isLoader } from '../plan/real-files.ts';
import { maskedData } from '../plan/secrets/masking.ts';
import { UserError } from '../plan/user-error.ts';
import { plainText } from '../report/plain-text.ts';
import type { TextOutput } from '../report/text-output.ts';
import type { Engine } from '../runner/engine.ts';
import { type Build, readAttestation, sha256 } from './attestation.ts';
import { releasePlan, type Upgrade } from './upgrade-plans.ts';

/** Only a run shows which libraries and scripts a program loads. The first release has had one when its system was prepared. */
async function buildOf({ id, own }: System, role: Build['role'], release: string, engine: Engine): Promise<Build> {
  if (release !== '' && release !== own!.replicated?.release)
    await (await engine.runPlan())(releasePlan(id, release, 'start', [], 0), { recording: false });
  return hashed({
    system: id,
    role,
    release,
    parts: own!.digests(release),
    files: own!.filesRead(release),
    hasLookups: true,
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

const isOfPods = (name: string): boolean => name.startsWith(POD_PART) || name.startsWith(NOT_SIMULATED);
/** An earlier release recorded the key `pod`, and nothing of its context. */
const lacksPods = (names: readonly string[]): boolean =>
  names.some((name) => isKey(name) && name.endsWith('.pod')) && !names.some(isOfPods);
const isKey = (name: string): boolean => name.startsWith(KEY_PART);
const programsOf = ({ parts }: Build): [string, string][] => Object.entries(parts).filter(([name]) => !isKey(name));

/** To be called before other runs in this process, which may load further files. */
export async function buildsOf(upgrade: Upgrade | null, engine: Engine): Promise<Builds> {
  const builds: Build[] = [];
  for (const system of addedSystems().filter(({ own }) => own !== undefined))
    builds.push(await buildOf(system, 'candidate', system === upgrade?.system ? upgrade.to : '', engine));
  if (upgrade === null) return new Builds(builds);
  const { system, from, to } = upgrade;
  const last = await buildOf(system, 'last', from, engine);
  if (builds.some((each) => each.system === system.id && isDeepStrictEqual(programsOf(each), programsOf(last))))
    throw new UserError(`the releases ${from} and ${to} are the same build`, 'correct operations.releases');
  return new Builds([...builds, last]);
}

async function differencesFrom({ system: id, release, parts, files }: Build, engine: Engine): Promise<string[]> {
  const system = addedSystems().find((each) => each.id === id && each.own !== undefined);
  if (system === undefined)
    throw activeConfig()?.problem ?? new UserError(`there is no system ${id}`, 'name its config with --config');
  // The attestation is masked, and a Secret may hold a word that is also the name of an object.
  const now = maskedData(await buildOf(system, 'candidate', release, engine));
  const hasKeys = Object.keys(parts).some(isKey);
  // A program makes a further lookup only after some other difference, or else the attestation has no lookups at all.
  const isUnrecorded = (path: string): boolean => isLookup(path) || (!hasKeys && !(path in parts) && isLoader(path));
  const ofFiles = Object.entries(system.own!.filesRead(release, files)).flatMap(([host, digests]) =>
    Object.entries(digests).flatMap(([path, atPath]) => {
      // No file has a path in which a secret has been masked.
      const digest = now.files![host]?.[path] ?? atPath;
      // An earlier release recorded one digest for each path, and only for Linux services.
      const was = files === undefined ? (parts[path] ?? digest) : files[host]?.[path];
      const change = was === undefined || was === MISSING ? 'new' : digest === MISSING ? digest : 'changed';
      return was === digest || (was === undefined && isUnrecorded(path))
        ? []
        : [{ host, path, text: `${path} on ${host}: ${change}` }];
    }),
  );
  const ofParts = Object.keys({ ...parts, ...now.parts })
    .filter((name) => !(isOfPods(name) && lacksPods(Object.keys(parts))))
    .filter(
      (name) => parts[name] !== now.parts[name] && !isUnrecorded(name) && !ofFiles.some(({ path }) => path === name),
    )
    .map((name) => `${name}: ${name in parts ? (name in now.parts ? 'changed' : 'no longer used') : 'new'}`);
  // One run may only have looked for a file that another has read.
  const distinct = ofFiles.filter(
    ({ host, path }) => !ofFiles.some((read) => read.host === host && read.path + LOOKED_FOR === path),
  );
  const ofPrograms = [...distinct.map(({ text }) => text), ...ofParts.filter((text) => !isKey(text))];
  // A changed program mostly has a changed key too. An earlier release recorded no keys.
  const areKeysTold = ofPrograms.length === 0 && hasKeys;
  return (areKeysTold ? ofParts : ofPrograms).map((text) => `${id}: ${text}`);
}

/** `gate --verify`: whether an attestation is that of a gate that passed on the build which the config names now. */
export async function verify(file: string, json: boolean, out: TextOutput, engine: Engine): Promise<number> {
  const { verdict, builds = [], code = [] } = readAttestation(file);
  if (builds.length === 0)
    throw new UserError(`${file} records no build`, 'run the gate again, on a system of Node or Linux programs');
  const problems = verdict === 'passed' ? [] : ['its gate did not pass'];
  for (const build of builds) if (build.role === 'candidate') problems.push(...(await differencesFrom(build, engine)));
  const holds = problems.length === 0;
  const covered = [...new Set(builds.map(({ system }) => system))];
  const notCovered = addedSystems().flatMap(({ id }) => (covered.includes(id) ? [] : [id]));
  const why = (id: string): string =>
    code.some(({ system }) => system === id) ? 'whose build it does not record' : 'which its gate never tested';
  const lines = [
    `${file} ${holds ? 'holds' : 'does NOT hold'} for this build of ${covered.join(', ')}`,
    ...problems,
    ...(builds.every(({ parts }) => Object.keys(parts).some(isKey) && !lacksPods(Object.keys(parts)))
      ? []
      : ['it is of an earlier release, which did not record all keys of the definition']),
    ...(builds.every(({ hasLookups }) => hasLookups)
      ? []
      : ['it is of an earlier release, which did not record the files that programs outside images only looked for']),
    ...notCovered.map((id) => `it says nothing about ${id}, ${why(id)}`),
  ].map((line) => plainText(line));
  out.stdout(
    `${json ? JSON.stringify({ version: 1, holds, problems, covered, notCovered }, null, 2) : lines.join('\n  ')}\n`,
  );
  return holds ? EXIT.expected : EXIT.unexpected;
}
