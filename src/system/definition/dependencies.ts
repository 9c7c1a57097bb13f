/** Checks what services and jobs that run from images say about each other. */
import { fixedAddressOf } from './addresses.ts';
import { hasImage, type ImageOptions } from './image-programs.ts';
import type { SystemDefinition } from './programs.ts';

function containersIn(hosts: object | undefined): Map<string, ImageOptions> {
  const programs = Object.entries(hosts ?? {}).map(([name, part]) => [name, [part].flat().find(hasImage)] as const);
  return new Map(programs.flatMap(([name, program]) => (program ? [[name, program]] : [])));
}

/** Whether faults must wait until containers are up. An image may bring a health check that the definition does not show. */
export function awaitsContainers({ services, journeys, episodes, shareBoots, workload }: SystemDefinition): boolean {
  const containers = [...containersIn(services).values()];
  if (containers.some((each) => each.dependsOn || each.healthCheck?.length || 'pod' in each)) return true;
  return containers.length > 0 && !(journeys || (episodes && !workload) || shareBoots);
}

function inCycle(containers: ReadonlyMap<string, ImageOptions>): string[] {
  const waiting = new Map(containers);
  for (let before = -1; before !== waiting.size;) {
    before = waiting.size;
    for (const [name, { dependsOn }] of waiting)
      if (!Object.keys(dependsOn ?? {}).some((other) => waiting.has(other))) waiting.delete(name);
  }
  return [...waiting.keys()];
}

export function* dependencyMistakes({
  services,
  jobs = {},
  clients,
  auditors,
  setup,
}: SystemDefinition): Generator<string> {
  const containers = containersIn({ ...services, ...jobs });
  for (const [name, part] of Object.entries({ ...services, ...clients }))
    if (Array.isArray(part) && part.length > 1 && part.some(hasImage))
      yield `${name}: a program with an image must be the only one on its host`;
  for (const [name, { dependsOn, healthCheck }] of containersIn({ ...clients, ...auditors, setup }))
    if (dependsOn || healthCheck?.length) yield `${name}: only services and jobs can have dependsOn and healthCheck`;
  for (const [name, program] of containersIn({ ...clients, ...auditors, setup }))
    if ('pod' in program) yield `${name}: only services and jobs can be pods`;
  const hosts = Object.entries({ ...services, ...clients, ...auditors, ...jobs });
  for (const [address, same] of Map.groupBy(hosts, ([, part]) => fixedAddressOf(part)))
    if (address !== undefined && same.length > 1)
      yield `${same.map(([name]) => name).join(' and ')} have the same address ${address}`;
  for (const name of Object.keys(jobs)) if (Object.hasOwn(auditors ?? {}, name)) yield `two hosts are called ${name}`;
  for (const [name, { dependsOn }] of containers) {
    for (const [other, condition] of Object.entries(dependsOn ?? {})) {
      if (Object.hasOwn(jobs, other)) continue;
      if (!Object.hasOwn(services, other)) yield `${name} depends on ${other}, which is neither a service nor a job`;
      else if (condition === 'completed')
        yield `${name} waits until ${other} has completed, so list ${other} under jobs`;
    }
  }
  const stuck = inCycle(containers);
  if (stuck.length > 0) yield `${stuck.join(', ')} can never start, because their dependencies form a cycle`;
}
