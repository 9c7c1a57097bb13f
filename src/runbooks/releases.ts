/** The releases of a user's services, and the digests by which a gate tells one build from another. */

import { hash } from 'node:crypto';
import type { Subject } from '../engine/subject.ts';
import { CODE_PART, MODULES_PART } from '../plan/attested-keys.ts';
import type { RunPlan } from '../plan/plan.ts';
import { UserError } from '../plan/user-error.ts';
import type { Image } from '../programs/node/realm/image.ts';
import { checkForm } from '../system/definition/form.ts';
import { nodeHostsOf } from '../system/definition/hosts.ts';
import { withImage } from '../system/definition/pods.ts';
import type { AnyProgram, Release, SystemDefinition } from '../system/definition/programs.ts';
import { isEntry, PROGRAM } from '../system/definition/programs-form.ts';
import { SETUP_HOST, stepsOf } from '../system/definition/startup.ts';
import type { Compiled } from '../system/programs/compiled.ts';
import { pathOf } from '../system/programs/images.ts';
import type { ProgramsSubject } from '../system/run/programs-subject.ts';
import { firstReleaseOf, type Layout, type Prepared } from './layout.ts';
import { modulesDigestOf } from './modules.ts';

/** A single file in the place of a command or an image keeps the arguments. */
function programOf({ defined: first }: Compiled, release: Release): AnyProgram {
  const { entry: _, command, ...shared } = first;
  if (!isEntry(release)) {
    const replacesStart = release.entry ?? release.command ?? (first.image === undefined ? release.image : undefined);
    const base =
      first.pod !== undefined ? withImage(first, release.image ?? first.image!) : replacesStart ? shared : first;
    return { ...base, ...release, env: { ...first.env, ...release.env } };
  }
  if (first.image !== undefined) return withImage(first, release);
  if (command === undefined) return { ...first, entry: release };
  return { ...first, command: [release instanceof URL ? pathOf(release) : release, ...command.slice(1)] };
}

export async function releasesOf(
  definition: SystemDefinition,
  programs: Prepared['programs'],
  compiled: (program: AnyProgram) => Promise<Compiled>,
): Promise<Prepared['releases']> {
  const { services, operations = {} } = definition;
  const nodes = nodeHostsOf(definition).map((host) => Object.keys(services)[host]);
  const releases = new Map<string, Map<string, Compiled>>();
  for (const host of Object.keys(services)) {
    const [first] = programs.get(host)!;
    if (first === undefined) continue;
    const byTag = new Map([[firstReleaseOf(definition, host), first]]);
    const given = { ...(nodes.includes(host) && operations.releases), ...operations.services?.[host]?.releases };
    for (const [tag, release] of Object.entries(given)) {
      const program = programOf(first, release);
      checkForm(`defineSystem: the release ${tag} of ${host}`, PROGRAM, program);
      byTag.set(tag, await compiled(program));
    }
    releases.set(host, byTag);
  }
  return releases;
}

/** The layout in which every service that has the release of the plan's settings begins with it. */
export function withFirstRelease(layout: Layout, { settings, system }: RunPlan): Layout {
  const release = String(settings?.['release'] ?? '');
  if (release === '') return layout;
  if (!layout.setup.services.some(({ releases }) => releases.includes(release)))
    throw new UserError(`${system} has no release ${release}`, 'add it to operations.releases');
  const services = layout.setup.services.map((each) => (each.releases.includes(release) ? { ...each, release } : each));
  return { ...layout, setup: { ...layout.setup, services } };
}

/** The same for the run of a generated plan, before it starts. */
export function onItsRelease(subject: Subject, { releases }: Prepared, { settings, system }: RunPlan): Subject {
  const tag = String(settings?.['release'] ?? '');
  if (tag === '') return subject;
  const hosts = [...releases].filter(([, byTag]) => byTag.has(tag));
  if (hosts.length === 0) throw new UserError(`${system} has no release ${tag}`, 'add it to operations.releases');
  const { world, installations } = subject as ProgramsSubject;
  for (const [host, byTag] of hosts) {
    const { image, args = [], env = {} } = byTag.get(tag)!;
    Object.assign(installations[world.machine(host)!.id]!.units[0]!, { image, args, env });
  }
  return subject;
}

function settingsOf(name: string, { command, args, env, given, image }: Compiled): [string, string] {
  const container = image.commands?.container;
  const files = given.map(([path, content]) => [path, hash('sha256', content)]);
  const settings = hash(
    'sha256',
    JSON.stringify([command, args ?? [], env ?? {}, files, ...(container ? [container.settings] : [])]),
  );
  return [`the arguments, variables and files of ${name}`, `sha256:${settings}`];
}

function partsOf(name: string, program: Compiled): [string, string][] {
  const { image, command } = program;
  const parts = {
    ...(command === undefined && {
      [CODE_PART + name]: `sha256:${image.code.digest()}`,
      [MODULES_PART + name]: `sha256:${modulesDigestOf(image)}`,
    }),
    ...image.commands?.files(),
  };
  return [settingsOf(name, program), ...Object.entries(parts)];
}

function imageDigest(name: string, image: Image | null): [string, string][] {
  const { digest, companions = {} } = image?.commands?.container ?? {};
  const others = Object.entries(companions).map(([each, own]): [string, string] => [
    `image of ${each} in ${name}`,
    own,
  ]);
  return digest === undefined ? [] : [[`image of ${name}`, digest], ...others];
}

/** The digests of the container images on all hosts in a release. */
function imageDigestsIn({ programs, releases }: Prepared, tag: string): [string, string][] {
  return [...programs].flatMap(([host, own]) =>
    own.flatMap((program, at) => {
      const { image, upgrade } = (at === 0 && releases.get(host)?.get(tag)) || program;
      const name = at === 0 ? host : `program ${at + 1} on ${host}`;
      return [...imageDigest(name, image), ...imageDigest(`${name} after its upgrade`, upgrade)];
    }),
  );
}

/** For bundles: the digests of all container images that a plan may run. */
export function imageDigestsOf(prepared: Prepared): Record<string, string> {
  const first = Object.fromEntries(imageDigestsIn(prepared, ''));
  const tags = new Set([...prepared.releases.values()].flatMap((byTag) => [...byTag.keys()]));
  const others = [...tags].flatMap((tag) =>
    imageDigestsIn(prepared, tag)
      .filter(([name, digest]) => first[name] !== digest)
      .map(([name, digest]) => [`${name} in the release ${tag}`, digest]),
  );
  return { ...first, ...Object.fromEntries(others) };
}

/** What the services are made of in a release, as far as runs in this process have loaded it. */
export function digestsOf(prepared: Prepared, tag: string): Record<string, string> {
  const { definition, programs, releases } = prepared;
  const parts = [...releases].flatMap(([host, byTag]) => {
    const main = byTag.get(tag) ?? byTag.get(firstReleaseOf(definition, host))!;
    const others = programs.get(host)!.slice(1);
    return [partsOf(host, main), ...others.map((each, at) => partsOf(`program ${at + 2} on ${host}`, each))].flat();
  });
  for (const [name, digest] of imageDigestsIn(prepared, tag)) parts.push([`the ${name}`, digest]);
  for (const job of Object.keys(definition.jobs ?? {}))
    parts.push(settingsOf(`the job ${job}`, programs.get(job)![0]!));
  // The steps and the values of `settings` configure the services as much as their own arguments do.
  for (const [at, [key]] of stepsOf(definition).entries())
    parts.push(settingsOf(`step ${at + 1} (${key})`, programs.get(SETUP_HOST)![at]!));
  for (const [name, values] of Object.entries(definition.settings ?? {}))
    parts.push([`the setting ${name}`, `sha256:${hash('sha256', JSON.stringify(values))}`]);
  return Object.fromEntries(parts.sort());
}
