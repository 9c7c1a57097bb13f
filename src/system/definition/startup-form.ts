/** Checks the keys that bring a system up, and turns them into hosts and addresses. */
import { z } from 'zod';
import { UserError } from '../../plan/user-error.ts';
import { addressesOf, fixedAddressOf } from './addresses.ts';
import { awaitsContainers, dependencyMistakes } from './dependencies.ts';
import { checkForm } from './form.ts';
import type { SystemDefinition } from './programs.ts';
import { isEntry, PROGRAM } from './programs-form.ts';
import { hasStartup, isReadiness, SETUP_HOST, stepsOf } from './startup.ts';

/** No text lies deeper in a definition. It is not validated yet, and may have a cycle. */
const DEPTH_MAX = 8;
const STEP = z.preprocess((step) => (isEntry(step) ? { entry: step } : step), PROGRAM);
const CONDITION = z
  .strictObject({ port: z.int().min(1).max(65_535), line: z.instanceof(RegExp) })
  .partial()
  .refine(({ port, line }) => port !== undefined || line !== undefined, 'expected a port or a line');

/** The form of `ready` depends on its kind, so {@link withStartup} checks it. */
export const STARTUP_KEYS = {
  setup: z.preprocess((steps) => [steps].flat(), z.array(STEP).min(1)),
  afterStart: STEP,
  jobs: z.record(
    z.string(),
    PROGRAM.refine(({ image }) => image !== undefined, 'expected an `image`'),
  ),
  ready: z.unknown(),
  saveDisks: z.boolean(),
};

function* mistakesOf(definition: SystemDefinition): Generator<string> {
  const { services, clients, auditors, workload, ready = 'first-write', setup, saveDisks } = definition;
  if (saveDisks && setup === undefined && ready === 'first-write')
    yield 'saveDisks needs `setup`, or a `ready` that holds before the first write';
  yield* dependencyMistakes(definition);
  if (!hasStartup(definition) && !awaitsContainers(definition)) return;
  if (definition.ready === 'first-write' && workload === undefined) yield "ready: 'first-write' needs a `workload`";
  if (!isReadiness(ready) && (typeof ready === 'string' ? !ready.includes('.') : typeof ready !== 'object'))
    yield "ready: expected 'first-write', { port }, { line }, a function or a program";
  if (
    stepsOf(definition).length > 0 &&
    Object.hasOwn({ ...services, ...clients, ...auditors, ...definition.jobs }, SETUP_HOST)
  )
    yield `the host name ${SETUP_HOST} is needed for the programs of setup, afterStart and ready`;
  const cause =
    (setup ?? definition.afterStart ?? definition.ready)
      ? 'setup, afterStart or ready'
      : 'jobs, dependsOn or healthCheck';
  for (const key of ['journeys', ...(definition.workload ? [] : ['episodes']), 'shareBoots'])
    if (Reflect.get(definition, key)) yield `${key} cannot be combined with ${cause}`;
}

/** Replaces `{ip:NAME}` in every text. A part without one keeps its identity. `named` gains the hosts that others name so. */
function withAddresses(
  part: unknown,
  services: ReadonlyMap<string, string>,
  path: readonly string[],
  named: Set<string>,
): unknown {
  if (typeof part === 'string')
    return part.replace(/\{ip:([a-z][a-z0-9.-]*)\}/g, (whole, name: string) => {
      if (!path.includes(name)) named.add(name);
      if (services.has(name)) return services.get(name)!;
      // A file may hold code, in which this is an object.
      if (path.includes('files')) return whole;
      throw new UserError(
        `defineSystem: ${path.join('.')}: ${whole} names no service`,
        `name one of ${[...services.keys()].join(', ')}`,
      );
    });
  const isPlain = Array.isArray(part) || Object.prototype.toString.call(part) === '[object Object]';
  if (!isPlain || path.length > DEPTH_MAX) return part;
  const changes = Object.entries(part as object).flatMap(([key, value]) => {
    const replaced = withAddresses(value, services, [...path, key], named);
    return Object.is(replaced, value) ? [] : [[key, replaced]];
  });
  return changes.length === 0 ? part : Object.assign(Array.isArray(part) ? [] : {}, part, Object.fromEntries(changes));
}

/** A pod whose address the definition gives to another program must stay there. */
function withKeptAddresses(definition: SystemDefinition, named: ReadonlySet<string>): SystemDefinition {
  const kept = Object.entries(definition.services).flatMap(([name, part]) => {
    const { pod, address } = Object(part);
    if (pod?.context === undefined || (address === undefined && !named.has(name))) return [];
    return [[name, { ...Object(part), pod: { ...pod, context: { ...pod.context, keepsAddress: true } } }]];
  });
  return kept.length === 0
    ? definition
    : { ...definition, services: { ...definition.services, ...Object.fromEntries(kept) } };
}

/** The hosts of steps and jobs are listed among the auditors, because no fault is aimed at those and no scenario repeats them. */
export function withStartup(given: SystemDefinition): SystemDefinition {
  if (!given?.services) return given;
  const parts = [given.services, given.clients, given.auditors, given.jobs].flatMap((hosts) =>
    Object.values(hosts ?? {}),
  );
  const addresses = addressesOf(parts.map(fixedAddressOf));
  const services = new Map(Object.keys(given.services).map((name, host) => [name, addresses[host]!]));
  const named = new Set<string>();
  const definition = withKeptAddresses(withAddresses(given, services, [], named) as SystemDefinition, named);
  const { ready, auditors } = definition;
  const ofReady = typeof ready === 'object' && { ready: isReadiness(ready) ? CONDITION : STEP };
  const keys = z.looseObject({ ...STARTUP_KEYS, ...ofReady }).partial();
  const form = keys.superRefine((_, context) => {
    for (const mistake of mistakesOf(definition)) context.addIssue(mistake);
  });
  checkForm('defineSystem', form, definition);
  if (!hasStartup(definition) && !awaitsContainers(definition)) return definition;
  const steps = stepsOf(definition).map(([, step]) => step);
  const added = { ...definition.jobs, ...(steps.length > 0 && { [SETUP_HOST]: steps }) };
  return {
    ...definition,
    // A scenario's definition no longer shows the programs, so this key tells it that containers must come up.
    ...(!hasStartup(definition) && { jobs: {} }),
    ...(definition.workload === undefined && { episodes: 1, shareBoots: false }),
    ...(Object.keys(added).length > 0 && { auditors: { ...auditors, ...added } }),
  };
}
