import { z } from 'zod';
import { clusterKeys, STATE_OF_PROGRAMS } from './cluster-form.ts';
import { CLIENT_FAULTS } from './definition.ts';
import { formOf, milliseconds, START_TIME } from './form.ts';
import { checkImageKeys, IMAGE_KEYS } from './image-programs.ts';
import { POD } from './pods.ts';
import type { AnyProgram, Entry } from './programs.ts';
import { isServerPart } from './servers.ts';
import { SETTINGS } from './settings.ts';
import { SQLITE } from './sqlite.ts';

export const isEntry = (value: unknown): value is Entry => typeof value === 'string' || value instanceof URL;

export const programsOf = (part: unknown) =>
  (isServerPart(part) ? [] : [part].flat()).map((each) => (isEntry(each) ? { entry: each } : each) as AnyProgram);

export const ENTRY = z.custom(isEntry, 'expected the URL or path of a file');
const PATTERNS = z.array(z.instanceof(RegExp));
const WORD = z.string().refine((word) => !word.includes('\0'), 'expected a text without a NUL');
const WORDS = z.array(WORD, "expected a list of words, such as ['etcd', '--name', 'n1']");
const NO_EXECUTABLE = 'expected an executable as the first word';
const COMMAND = WORDS.refine(([first]) => Boolean(first), NO_EXECUTABLE);
const ADDRESS = z
  .ipv4()
  .refine((address) => !/^(0|127|22[4-9]|2[3-5]\d)\./.test(address), 'expected the address of a host');
export const DISKS = z.record(
  z.string().regex(/^\/?[^/]/, 'expected a folder other than /'),
  z.strictObject({ bytes: z.int().min(4_096).optional() }),
);
const PROGRAM_KEYS = z.strictObject({
  entry: ENTRY.optional(),
  command: WORDS.optional(),
  ...IMAGE_KEYS,
  pod: POD.optional(),
  address: ADDRESS.optional(),
  disks: DISKS.optional(),
  tools: z.array(z.string().min(1)).optional(),
  mounts: z
    .array(
      z
        .string()
        .regex(/^\/(?!(proc|sys|dev|app)(\/|$))[^/]/, 'expected an absolute path outside /proc, /sys, /dev and /app'),
    )
    .optional(),
  packages: z.array(z.string().min(1)).min(1).optional(),
  cores: z.int().min(1).max(32).optional(),
  ioUring: z.boolean().optional(),
  env: z.record(z.string(), z.string()).optional(),
  args: z.array(z.string()).optional(),
  root: ENTRY.optional(),
  files: z.record(z.string(), z.union([z.string(), z.instanceof(Uint8Array), z.instanceof(URL), z.null()])).optional(),
  localhost: z.record(z.string().regex(/^[1-9]\d{0,4}$/, 'expected a port'), z.string()).optional(),
  sqlite: SQLITE.optional(),
  restart: z.enum(['no', 'on-failure', 'always']).optional(),
  restartMs: milliseconds.min(1).optional(),
  upgradeTo: z.union([ENTRY, COMMAND], 'expected the URL or path of a file, or a command').optional(),
  instances: z.int().min(1).optional(),
});

function requireOneStart(program: z.output<typeof PROGRAM_KEYS>, context: z.RefinementCtx): void {
  const { entry, command, image } = program;
  checkImageKeys(program, context);
  if (image !== undefined) return;
  if (command !== undefined && !command[0])
    context.addIssue({ code: 'custom', path: ['command'], message: NO_EXECUTABLE });
  if ((entry === undefined) !== (command === undefined)) return;
  const message =
    entry === undefined
      ? 'expected the URL or path of a file, or else a `command`'
      : 'a program has either an entry or a `command`';
  context.addIssue({ code: 'custom', path: ['entry'], message });
}

export const PROGRAM = PROGRAM_KEYS.superRefine(requireOneStart);
const ADAPTER = z.preprocess(
  (adapter) => (isEntry(adapter) ? { entry: adapter } : adapter),
  z
    .strictObject(
      {
        ...PROGRAM_KEYS.pick({
          entry: true,
          command: true,
          image: true,
          entrypoint: true,
          user: true,
          workingDir: true,
          volumes: true,
          tools: true,
          mounts: true,
          cores: true,
          ioUring: true,
          env: true,
          root: true,
          files: true,
        }).shape,
        runtime: z.enum(['simulated', 'real']).optional(),
      },
      {
        error: ({ code }) =>
          code === 'invalid_type' ? 'expected the URL or path of a file, { entry } or { command }' : undefined,
      },
    )
    .superRefine(requireOneStart)
    .refine(
      ({ command, image, runtime }) => !((command || image) && runtime),
      '`runtime` is only for an adapter with an `entry`',
    ),
);

const flag = z.boolean().optional();

/** The form of `checks`. A union would not say which key is wrong. */
const CHECKS = z.preprocess(
  (value) => (typeof value === 'boolean' ? {} : value),
  z.strictObject({
    requestsAnswered: flag,
    requestsRecover: flag,
    transactionsEnd: flag,
    connectionsBounded: flag,
    databasesIntact: flag,
    repeatWrites: flag,
    waitMs: z.int().min(1_000).max(1_000_000_000).optional(),
  }),
);

/** A server checks its own options. */
const checked = (part: unknown) => (isServerPart(part) ? [{ entry: part.server }] : programsOf(part));

/** The form of a system of programs, with the keys that other layers add. */
export const programsForm = (added: Readonly<Record<string, z.ZodType>>): z.ZodType =>
  formOf(z.preprocess(checked, z.array(PROGRAM).min(1).max(100)), {
    ...added,
    ...clusterKeys(ADAPTER, STATE_OF_PROGRAMS),
    startTime: START_TIME,
    http: z.enum(['portable', 'node']),
    clientFaults: z.array(z.enum(CLIENT_FAULTS)),
    episodes: z.int().min(1).max(100),
    shareBoots: z.boolean(),
    writeBack: z.boolean(),
    orderedMetadata: z.boolean(),
    fileSystem: z.enum(['ext4', 'xfs', 'posix']),
    checks: CHECKS,
    outside: z.undefined(),
    failOnCrash: z.enum(['any', 'unexpected', 'none']),
    logLines: z.strictObject({ fatal: PATTERNS, harmless: PATTERNS, givesUp: PATTERNS, restart: PATTERNS }).partial(),
    substitutes: z.record(z.string(), ENTRY),
    unsupported: z.enum(['catchable', 'error']),
    settings: SETTINGS,
    strictModules: z.boolean(),
    keep: z.array(z.string().min(1)),
    root: ENTRY,
    exclude: z.array(z.string().min(1)),
  });
