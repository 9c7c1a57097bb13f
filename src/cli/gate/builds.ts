/** Ties an attestation to the binaries, code and settings that ran. */
import { activeConfig } from '../../campaign/active-config.ts';
import { releasePlan, type Upgrade } from '../../campaign/gate/upgrade-plans.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import { UserError } from '../../plan/user-error.ts';
import { plainText } from '../../report/plain-text.ts';
import type { Engine } from '../engine.ts';
import { EXIT } from '../exit-codes.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { type Build, readAttestation, sha256 } from './attestation.ts';

/** Only a run shows which libraries and scripts a program loads. The first release has had one when its system was prepared. */
async function buildOf({ id, own }: System, role: Build['role'], release: string, engine: Engine): Promise<Build> {
  if (release !== '' && release !== own!.replicated?.release)
    await (await engine.runPlan())(releasePlan(id, release, 'start', [], 0), { recording: false });
  const parts = own!.digests(release);
  return { system: id, role, release, sha256: sha256(JSON.stringify(parts)), parts };
}

/** To be called before other runs in this process, which may load further files. */
export async function buildsOf(upgrade: Upgrade | null, engine: Engine): Promise<Build[]> {
  const builds: Build[] = [];
  for (const system of addedSystems().filter(({ own }) => own !== undefined))
    builds.push(await buildOf(system, 'candidate', system === upgrade?.system ? upgrade.to : '', engine));
  if (upgrade === null) return builds;
  const { system, from, to } = upgrade;
  const last = await buildOf(system, 'last', from, engine);
  if (builds.some((each) => each.system === system.id && each.sha256 === last.sha256))
    throw new UserError(`the releases ${from} and ${to} are the same build`, 'correct operations.releases');
  return [...builds, last];
}

async function differencesFrom({ system: id, release, parts }: Build, engine: Engine): Promise<string[]> {
  const system = addedSystems().find((each) => each.id === id && each.own !== undefined);
  if (system === undefined)
    throw activeConfig()?.problem ?? new UserError(`there is no system ${id}`, 'name its config with --config');
  const { parts: now } = await buildOf(system, 'candidate', release, engine);
  return Object.keys({ ...parts, ...now })
    .filter((name) => parts[name] !== now[name])
    .map((name) => `${id}: ${name}: ${name in parts ? (name in now ? 'changed' : 'no longer used') : 'new'}`);
}

/** `gate --verify`: whether an attestation is that of a gate that passed on the build which the config names now. */
export async function verify(file: string, json: boolean, out: CommandOutput, engine: Engine): Promise<number> {
  const { verdict, builds = [] } = readAttestation(file);
  if (builds.length === 0)
    throw new UserError(`${file} records no build`, 'run the gate again, on a system of Node or Linux programs');
  const problems = verdict === 'passed' ? [] : ['its gate did not pass'];
  for (const build of builds) if (build.role === 'candidate') problems.push(...(await differencesFrom(build, engine)));
  const holds = problems.length === 0;
  const lines = [`${file} ${holds ? 'holds' : 'does NOT hold'} for this build`, ...problems].map((line) =>
    plainText(line),
  );
  out.stdout(`${json ? JSON.stringify({ version: 1, holds, problems }, null, 2) : lines.join('\n  ')}\n`);
  return holds ? EXIT.expected : EXIT.unexpected;
}
