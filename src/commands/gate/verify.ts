/** `gate --verify` asks the machine again what the runs of a gate have asked it. */

import { activeConfig } from '../../campaign/active-config.ts';
import { Accepted } from '../../campaign/known-failures/accepted.ts';
import { accepts, failuresOf } from '../../campaign/known-failures/failure-key.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import { CODE_PART, isKey, isLookup, LOOKED_FOR, MISSING, MODULES_PART, RESOLVED } from '../../plan/attested-keys.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { wantFormerNames } from '../../plan/former-names/wanted.ts';
import type { RunResult } from '../../plan/result.ts';
import { masked, maskedData } from '../../plan/secrets/masking.ts';
import { UserError } from '../../plan/user-error.ts';
import { plainText } from '../../report/plain-text.ts';
import type { TextOutput } from '../../report/text-output.ts';
import type { Engine } from '../runner/engine.ts';
import { type Attestation, type Build, readAttestation } from './attestation.ts';
import { buildOf, runOfRelease } from './builds.ts';
import { keepingWrites } from './durability.ts';
import { trackedDifferences } from './tracked-files.ts';

function changeOf(was: string | undefined, now: string, path: string): string {
  if (was === undefined || was === MISSING) return 'new';
  if (now === MISSING) return now;
  return path.endsWith(LOOKED_FOR) || path.endsWith(RESOLVED) ? `changed from ${was} to ${now}` : 'changed';
}

function differencesFrom(build: Build, system: System): string[] {
  const { system: id, release, parts, files } = build;
  // The attestation is masked, and a Secret may hold a word that is also the name of an object.
  const now = maskedData(buildOf(system, 'candidate', release));
  const ofFiles = Object.entries(system.own!.filesRead(release, files)).flatMap(([host, digests]) =>
    Object.entries(digests).flatMap(([path, atPath]) => {
      // No file has a path in which a secret has been masked.
      const digest = now.files![host]?.[path] ?? maskedData(atPath);
      const was = files?.[host]?.[path];
      // A program makes a further lookup only after some other difference.
      const isSame = was === undefined ? isLookup(path) : was === digest;
      return isSame ? [] : [{ host, path, text: `${path} on ${host}: ${changeOf(was, digest, path)}` }];
    }),
  );
  // Other code mostly asks for other modules, which needs no line of its own.
  const isAboutModules = (name: string): boolean => {
    const code = name.replace(MODULES_PART, CODE_PART);
    return code !== name && parts[code] !== now.parts[code];
  };
  const ofParts = Object.keys({ ...parts, ...now.parts })
    .filter((name) => !isAboutModules(name))
    .filter((name) => parts[name] !== now.parts[name] && !isLookup(name) && !ofFiles.some(({ path }) => path === name))
    .map((name) => `${name}: ${name in parts ? (name in now.parts ? 'changed' : 'no longer used') : 'new'}`);
  // A file whose contents have changed needs no second line about its size.
  const distinct = ofFiles.filter(
    ({ host, path }) => !ofFiles.some((read) => read.host === host && read.path + LOOKED_FOR === path),
  );
  const ofPrograms = [...distinct.map(({ text }) => text), ...ofParts.filter((text) => !isKey(text))];
  // A changed program mostly has a changed key too.
  return (ofPrograms.length === 0 ? ofParts : ofPrograms).map((text) => `${id}: ${text}`);
}

/** The run without faults of an attested release, if it has failed. That of the first release was made with the system. */
async function failedRunOf(system: System, release: string, engine: Engine): Promise<RunResult[]> {
  const runPlan = await engine.runPlan();
  const ofRelease = await runOfRelease(system, release, engine);
  const { failure, failedPlans = [] } = system.firstRun ?? {};
  const results = ofRelease ? [ofRelease] : failure ? [failure] : [];
  if (results.length === 0)
    for (const plan of failedPlans) results.push((await runPlan(plan, { recording: false })).result);
  return results.filter(({ verdict }) => verdict === 'failed');
}

/** Its gate has had the same run, so any failure that the gate has not accepted shows a difference. */
async function failedChecksOf(system: System, { release }: Build, attestation: Attestation, engine: Engine) {
  const accepted = await Accepted.read(activeConfig()?.file);
  // A policy of any age may have given the attestation these entries.
  if (attestation.waived.length > 0) wantFormerNames();
  const mayLoseWrites = attestation.policy.durability === 'none';
  const signatures = new Set<string>();
  for (const failed of await failedRunOf(system, release, engine)) {
    const again = mayLoseWrites
      ? (await (await engine.runPlan())(keepingWrites(failed.plan), { recording: false })).result
      : failed;
    for (const failure of again.verdict === 'failed' ? failuresOf(system, again) : []) {
      const isAccepted = attestation.waived.some((entry) => accepts(entry, failure));
      if (!isAccepted && accepted.entryOf(failure) === undefined) signatures.add(failure.key.signature);
    }
  }
  return [...signatures].map((signature) => `${system.id}: the run without faults fails: ${masked(signature)}`);
}

async function problemsOf(build: Build, attestation: Attestation, engine: Engine): Promise<string[]> {
  const system = addedSystems().find((each) => each.id === build.system && each.own !== undefined);
  if (system === undefined)
    throw (
      activeConfig()?.problem ?? new UserError(`there is no system ${build.system}`, 'name its config with --config')
    );
  const failed = await failedChecksOf(system, build, attestation, engine);
  return [...differencesFrom(build, system), ...failed];
}

/** Whether an attestation is that of a gate that passed on the build which the config names now. */
export async function verify(file: string, json: boolean, out: TextOutput, engine: Engine): Promise<number> {
  const attestation = readAttestation(file);
  const { verdict, builds = [], code = [] } = attestation;
  if (builds.length === 0)
    throw new UserError(`${file} records no build`, 'run the gate again, on a system of Node or Linux programs');
  const problems = verdict === 'passed' ? [] : ['its gate did not pass'];
  const isComplete = builds.every(({ hasModules }) => hasModules);
  if (!isComplete) problems.push('it is of 0.5.0 or earlier, which recorded too little of a build; run the gate again');
  for (const build of isComplete ? builds : [])
    if (build.role === 'candidate') problems.push(...(await problemsOf(build, attestation, engine)));
  const { tracked } = builds[0]!;
  if (tracked !== undefined) problems.push(...trackedDifferences(tracked, attestation.commit));
  const holds = problems.length === 0;
  const covered = [...new Set(builds.map(({ system }) => system))];
  const notCovered = addedSystems().flatMap(({ id }) => (covered.includes(id) ? [] : [id]));
  const why = (id: string): string =>
    code.some(({ system }) => system === id) ? 'whose build it does not record' : 'which its gate never tested';
  const lines = [
    `${file} ${holds ? 'holds' : 'does NOT hold'} for this build of ${covered.join(', ')}`,
    ...problems,
    ...(tracked === undefined
      ? ['it has no digest of the files that git tracks, so only those that its runs used were compared']
      : []),
    ...notCovered.map((id) => `it says nothing about ${id}, ${why(id)}`),
  ].map((line) => plainText(line));
  out.stdout(
    `${json ? JSON.stringify({ version: 1, holds, problems, covered, notCovered }, null, 2) : lines.join('\n  ')}\n`,
  );
  return holds ? EXIT.expected : isComplete || verdict !== 'passed' ? EXIT.unexpected : EXIT.inconclusive;
}
