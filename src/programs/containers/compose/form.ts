/** The form of a Compose file whose scalars have all become texts. Each short syntax is turned into the long one. */
import { homedir } from 'node:os';
import { posix, resolve } from 'node:path';
import { z } from 'zod';
import { entriesOf, wordsOf } from './texts.ts';

const TEXT = z.string();
const FLAG = z.stringbool();
const table = <Value extends z.ZodType>(value: Value) => z.record(TEXT, value);
const listOf = <Item extends z.ZodType>(item: Item) => z.preprocess((given) => [given ?? []].flat(), z.array(item));
/** The keys that are not listed stay, so that they can be refused by name. */
const keys = <Shape extends z.ZodRawShape>(shape: Shape) => z.looseObject(shape).partial();
const orEmpty = <Form extends z.ZodType>(form: Form) => z.preprocess((given) => given ?? {}, form);
const orText = <Form extends z.ZodType>(expand: (text: string) => unknown, form: Form) =>
  z.preprocess((given) => (typeof given === 'string' ? expand(given) : given), form);
const orNames = <Value extends z.ZodType>(value: Value) =>
  z.preprocess(
    (given) => (Array.isArray(given) ? Object.fromEntries(given.map((name) => [name, {}])) : given),
    table(orEmpty(value)),
  );

const COMMAND = orText(
  (line) => wordsOf(line) ?? line,
  z.array(TEXT, 'expected a list of words, or a command line whose quotes are closed').nullable(),
);
const ENVIRONMENT = z.preprocess(
  (given) => (typeof given === 'string' ? given : Object.fromEntries(entriesOf(given))),
  table(TEXT.nullish()),
);
const CONDITION = z.enum(['service_started', 'service_healthy', 'service_completed_successfully']);
const GRANT = orText((source) => ({ source }), z.looseObject({ source: TEXT, target: TEXT.optional() }));
const COUNT = TEXT.regex(/^\d+$/, 'expected a number');

function longVolume(text: string): object {
  const [source = '', target, flags = ''] = text.split(':');
  if (target === undefined) return { type: 'volume', target: source };
  const has = (flag: string): string => String(flags.split(',').includes(flag));
  const type = /^[./~]/.test(source) ? 'bind' : 'volume';
  return { type, source, target, read_only: has('ro'), volume: { nocopy: has('nocopy') } };
}

const pathFrom = (folder: string, path: string): string => resolve(folder, path.replace(/^~(?=\/|$)/, homedir));

function serviceForm(folder: string) {
  const path = TEXT.transform((given) => pathFrom(folder, given));
  const volume = keys({ source: TEXT, read_only: FLAG, volume: keys({ nocopy: FLAG, subpath: TEXT }) })
    .extend({ type: TEXT, target: TEXT.transform((target) => posix.resolve('/', target)) })
    .transform((given) => ({
      ...given,
      source: given.type === 'bind' ? pathFrom(folder, given.source ?? '') : given.source,
      isAbsolute: given.type === 'bind' && /^[/~]/.test(given.source ?? ''),
    }));
  return keys({
    image: TEXT,
    command: COMMAND,
    entrypoint: COMMAND,
    environment: ENVIRONMENT,
    env_file: listOf(
      orText((given) => ({ path: given }), keys({ required: FLAG, format: z.literal('raw') }).extend({ path })),
    ),
    extends: orText((service) => ({ service }), z.object({ service: TEXT, file: path.optional() })),
    user: TEXT,
    working_dir: TEXT,
    hostname: TEXT,
    container_name: TEXT,
    networks: orNames(keys({ aliases: listOf(TEXT), ipv4_address: z.ipv4() })),
    links: listOf(TEXT),
    depends_on: orNames(z.looseObject({ condition: CONDITION.default('service_started'), required: FLAG.optional() })),
    healthcheck: keys({
      test: orText((line) => ['CMD-SHELL', line], z.tuple([z.enum(['CMD', 'CMD-SHELL', 'NONE'])], TEXT)),
      disable: FLAG,
    }),
    volumes: listOf(orText(longVolume, volume)),
    tmpfs: listOf(TEXT),
    configs: listOf(GRANT),
    secrets: listOf(GRANT),
    restart: TEXT.regex(
      /^(no|false|always|unless-stopped|on-failure(:\d+)?)?$/,
      'expected a restart policy such as always',
    ),
    init: FLAG,
    read_only: FLAG,
    stop_signal: TEXT,
    profiles: listOf(TEXT),
    scale: COUNT,
    deploy: keys({
      replicas: COUNT,
      restart_policy: keys({ condition: z.enum(['none', 'on-failure', 'any', 'always', 'unless-stopped']) }),
    }),
  });
}

/** Relative paths begin at `folder`. */
export function fileForm(folder: string) {
  const file = TEXT.transform((given) => pathFrom(folder, given));
  const contents = orEmpty(table(orEmpty(keys({ file, content: TEXT, environment: TEXT }))));
  return keys({
    name: TEXT,
    services: orEmpty(z.record(TEXT.regex(/^[a-z0-9][\w.-]*$/i), orEmpty(serviceForm(folder)))),
    volumes: orEmpty(table(orEmpty(keys({ name: TEXT })))),
    networks: orEmpty(table(orEmpty(keys({})))),
    configs: contents,
    secrets: contents,
  });
}

export type ComposeFile = z.output<ReturnType<typeof fileForm>>;
export type Service = z.output<ReturnType<typeof serviceForm>>;
export type ServiceVolume = NonNullable<Service['volumes']>[number];
