import { z } from 'zod';
import { DRIFT_PPM_MAX } from '../sim/clock.ts';
import { callable, milliseconds } from '../system/definition/form.ts';

const texts = z.record(z.string(), z.string());
const port = z.int().min(1).max(65_535);
const tag = z.string().regex(/^\w[\w.-]*$/, 'expected a tag such as v1.4.2');
const name = z.string().regex(/^[a-z][a-z0-9.@-]*$/, 'expected lower-case letters, digits, dots and dashes');
const labels = z.record(z.string().regex(/^[A-Za-z_]\w*$/), z.string());
const RELEASE_KEYS = { entry: true, command: true, image: true, entrypoint: true, env: true, args: true } as const;

const span = z.int().min(1).max(3_600_000);
const TOLERANCES = z
  .strictObject({
    outageMs: span,
    recoveryMs: span,
    driftPpm: z.int().min(1).max(DRIFT_PPM_MAX),
    clockJumpMs: z.int().min(1).max(604_800_000),
  })
  .partial();

const RECOVERY = z
  .record(z.string(), z.string().trim().min(1), {
    error: ({ code }) =>
      code === 'invalid_type' ? "expected steps by their ids, such as { recover: 'RUNBOOK.md#recover' }" : undefined,
  })
  .refine((steps) => Object.keys(steps).length > 0, 'expected at least one step')
  .refine(
    (steps) => Object.keys(steps).every((id) => /^[a-z][a-z0-9-]*$/.test(id)),
    'expected ids of lower-case letters, digits and dashes, with a letter first',
  );

/** The form of `operations`. `entry` and `program` are the forms of a file and of a program. */
export function operationsForm(entry: z.ZodType, program: z.ZodObject): z.ZodType {
  const orFile = (form: z.ZodType) =>
    z.preprocess((value) => (entry.safeParse(value).success ? { entry: value } : value), form);
  const endpoint = z.strictObject({ port, path: z.string().startsWith('/'), job: z.string().min(1), labels }).partial();
  const positive = z.int().min(1).optional();
  const probe = z.strictObject({
    port,
    path: z.string().startsWith('/'),
    initialDelaySeconds: z.int().min(0).optional(),
    periodSeconds: positive,
    timeoutSeconds: positive,
    failureThreshold: positive,
  });
  const container = z.strictObject({
    image: z.string().regex(/^([\w.:-]+\/)*[\w.-]+$/, 'expected an image without its tag'),
    volume: z.boolean(),
    name,
    workload: z.enum(['Deployment', 'StatefulSet']),
    podManagementPolicy: z.enum(['OrderedReady', 'Parallel']),
    configMap: name,
    readiness: probe,
    liveness: probe,
  });
  const releases = z.record(tag, orFile(z.strictObject(program.shape).pick(RELEASE_KEYS).partial()));
  const service = z.strictObject({
    name,
    metrics: z.preprocess((value) => (typeof value === 'number' ? { port: value } : value), endpoint),
    release: tag,
    releases,
    replicas: z.int().min(1).max(8),
    container: container.partial(),
    env: texts,
  });
  return z
    .strictObject({
      platform: z.enum(['systemd', 'docker', 'kubernetes']),
      namespace: name,
      appLabel: z.string().regex(/^\w[\w./-]*$/, 'expected the key of a label'),
      oneHost: z.boolean(),
      tolerates: TOLERANCES,
      recovery: RECOVERY,
      tools: z.array(z.string().min(1)),
      release: tag,
      releases,
      rules: z.preprocess((value) => [value].flat(), z.array(entry)),
      services: z.record(z.string(), service.partial()),
      env: z.record(z.string().regex(/^[A-Za-z_]\w*$/), z.string()),
      values: texts,
      files: z.record(z.string().min(1), z.union([z.string(), z.instanceof(URL)])),
      stubs: z.record(z.string().regex(/^\w[\w.+-]*$/), z.string()),
      load: z.record(name, orFile(program)),
      pauseMs: milliseconds.min(1),
      atEnd: callable,
    })
    .partial();
}
