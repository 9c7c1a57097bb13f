import { z } from 'zod';
import { START_WALL_MS } from '../../plan/plan.ts';
import { THREAD_SLEEP } from '../../plan/sleeps.ts';
import { UserError } from '../../plan/user-error.ts';
import { CLIENT_FAULTS, CONFIG_FAULTS } from './definition.ts';
import { isRole } from './roles.ts';

/** As many as `src/programs/kernel/sockets.ts` tells apart. */
export const HOSTS_MAX = 64;

export const milliseconds = z.int().min(0).max(1_000_000_000);
export const callable = z.custom((value) => typeof value === 'function', 'expected a function');

/** A time without a zone would depend on the machine. */
export const START_TIME = z
  .union(
    [z.date(), z.iso.datetime({ offset: true }), z.iso.date()],
    'expected a Date or a text such as 2026-05-01T09:00:00Z',
  )
  .refine(
    (time) => !(new Date(time).getTime() < 0 || new Date(time).getUTCFullYear() > 2200),
    'expected a time from 1970 to 2200',
  );

/** What the clocks show when a run begins. */
export function startMsOf(definition: object): number {
  return new Date(Reflect.get(definition, 'startTime') ?? START_WALL_MS).getTime();
}

/** Commands print these faults of the standard incidents, and a config knows them by other names. */
const IN_CONFIGS = new Map<unknown, string>([
  ['disk.no-space', 'disk.full'],
  ['disk.full-in-call', 'disk.full'],
  ['host.power-loss-in-write', 'host.power-loss'],
  ['host.crash-in-maintenance', 'process.crash or host.power-loss'],
]);

const hasPauseForSleep = (all: string[]): boolean => !all.includes(THREAD_SLEEP) || all.includes('process.pause');
const SLEEP_NEEDS_PAUSE = `${THREAD_SLEEP} pauses a part of a program, so it needs process.pause; add that, or remove ${THREAD_SLEEP}`;

function faultForm(): z.ZodType<string> {
  return z.custom<string>(
    (kind) => typeof kind === 'string' && (CONFIG_FAULTS.includes(kind) || /^action\.[\w-]+$/.test(kind)),
    {
      error: ({ input }) =>
        IN_CONFIGS.has(input)
          ? `write ${IN_CONFIGS.get(input)} here; ${input} is a form of it that only scenarios and plans name`
          : `expected a fault of one of the system's servers or outside APIs, or one of ${CONFIG_FAULTS.join(', ')}`,
    },
  );
}

/** The form of a definition whose hosts each run a `part`, with `more` keys. */
export function formOf(part: z.ZodType, more: z.ZodRawShape): z.ZodType {
  const hosts = z.record(z.string(), part);
  const fault = faultForm();
  const optional = z.object({
    ...more,
    name: z.string().regex(/^[a-z][a-z0-9-]*$/, 'expected lower-case letters, digits and dashes'),
    clients: hosts,
    auditors: hosts,
    faults: z.array(fault).refine(hasPauseForSleep, SLEEP_NEEDS_PAUSE),
    strikes: z.array(
      z.strictObject({
        fault,
        host: z.string(),
        atMs: milliseconds,
        after: z.enum(['election', 'acknowledgement']).optional(),
        call: z.string().min(1).optional(),
        nth: z.int().min(1).optional(),
        forMs: milliseconds.min(1).optional(),
      }),
    ),
    faultMsMax: milliseconds.min(1),
    durationMs: milliseconds,
    bootMs: milliseconds,
    settleMs: milliseconds,
    timeoutMs: milliseconds,
    requireWork: z.boolean(),
    publishText: z.boolean(),
    atEnd: callable,
  });
  return z
    .strictObject({ ...optional.partial().shape, services: hosts })
    .superRefine(({ services, clients, auditors, strikes = [] }, context) => {
      for (const { fault, host, after, call, nth } of strikes) {
        if (call === undefined ? nth !== undefined : after !== undefined || !Object.hasOwn(services, host))
          context.addIssue(
            'strikes: `nth` needs `call`, and `call` needs the name of a service as `host` and no `after`',
          );
        const isClient = 'clientFaults' in more && Object.hasOwn(clients ?? {}, host);
        if (isRole(host) && !Object.hasOwn(clients ?? {}, host)) continue;
        if (Object.hasOwn(services, host) || (isClient && CLIENT_FAULTS.some((each) => each === fault))) continue;
        context.addIssue(`strikes: ${host} is not a service${isClient ? `, and a client cannot suffer ${fault}` : ''}`);
      }
      const names = [services, clients, auditors].flatMap((each) => Object.keys(each ?? {}));
      if (Object.keys(services).length === 0) context.addIssue('there is no service');
      if (names.length > HOSTS_MAX) context.addIssue(`there are more than ${HOSTS_MAX} hosts`);
      for (const [at, name] of names.entries()) {
        if (names.indexOf(name) < at) context.addIssue(`two hosts are called ${name}`);
        if (!/^(?!localhost$)[a-z][a-z0-9.-]*$/.test(name))
          context.addIssue(`${name} is not a host name of lower-case letters, digits, dots and dashes`);
      }
    });
}

/** `where` begins the error, and names what has the `known` names. */
export function requireKnown(where: string, names: readonly string[], known: readonly string[]): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new UserError(`${where} has no ${unknown}`, `name one of ${[...new Set(known)].join(', ')}`);
}

/** Throws with all mistakes in the argument of the function `what`. */
export function checkForm(what: string, form: z.ZodType, value: unknown): void {
  const lines = form
    .safeParse(value)
    .error?.issues.map(({ path, message }) => [what, path.join('.'), message].filter(Boolean).join(': '));
  if (lines !== undefined)
    throw new UserError(lines.join('\n'), 'docs/reference/api.md lists the keys and what they take');
}
