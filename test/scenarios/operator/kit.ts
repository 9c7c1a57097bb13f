import type { HostFiles } from '../../../src/engine/reach.ts';
import {
  type CommandTable,
  failed,
  type OperatorCommand,
  ok,
  readingInput,
  refused,
} from '../../../src/platform/host/command.ts';
import { parseFlags } from '../../../src/platform/host/flags.ts';
import { untilItEnds } from '../../../src/platform/host/misuse.ts';
import { type ScriptResult, Shells } from '../../../src/scenarios/operator/shells.ts';

/** 2026-02-06T10:00:00Z, as the plan's default. */
const START_MS = 1_770_372_000_000;

/** A world of three hosts, a bastion and a clock that only waits move. */
class FakeWorld {
  nowUs = 0;
  readonly up = new Set(['bastion', 'replica-0', 'replica-1', 'replica-2']);
  readonly healthyAtUs = new Map<number, number>();
  readonly wallOffsetMs = new Map<string, number>();
  readonly modelFiles = new Map<string, string>();
  readonly seen: string[] = [];
}

const status: OperatorCommand<FakeWorld> = function* (argv, _stdin, ctx) {
  const flags = parseFlags(
    {
      command: 'kctl status',
      about: 'Prints a replica.',
      flags: [
        { name: 'replica-id', kind: 'integer', help: 'which one', required: true },
        { name: 'wait', kind: 'switch', help: 'until it is normal' },
        { name: 'watch', kind: 'switch', help: 'for ever' },
      ],
    },
    argv,
  );
  const id = flags.integer('replica-id') ?? 0;
  const { fleet } = ctx;
  const healthy = (): boolean => fleet.nowUs >= (fleet.healthyAtUs.get(id) ?? 0);
  if (flags.has('watch')) {
    for (;;) {
      ctx.print(`${healthy() ? 'normal' : 'recovering'}\n`);
      yield { kind: 'sleep', us: 1_000_000 };
    }
  }
  if (flags.has('wait')) {
    const came = yield { kind: 'until', poll: healthy, everyUs: 100_000, timeoutUs: 30_000_000 };
    if (!came) return failed(1, 'not healthy in time\n');
  }
  return ok(`{"id": ${id}, "status": "${healthy() ? 'normal' : 'recovering'}", "from": "${ctx.onHost}"}\n`);
};

const read: OperatorCommand<FakeWorld> = function* (argv, stdin, ctx) {
  yield { kind: 'sleep', us: 10 };
  return ok(
    `${ctx.readFile(argv[0] ?? '') ?? 'none'}|${stdin}|${ctx.env.get('WHO') ?? ''}|${new Date(ctx.nowMs()).toISOString()}\n`,
  );
};

const broken: OperatorCommand<FakeWorld> = function* () {
  yield { kind: 'sleep', us: 1 };
  throw new Error('a bug of ours');
};

const wipe: OperatorCommand<FakeWorld> = function* () {
  yield { kind: 'sleep', us: 1 };
  return refused(1, 'wipe: refused: the last copy\n');
};

const enter: OperatorCommand<FakeWorld> = function* ([host = '', ...argv]) {
  yield { kind: 'sleep', us: 1 };
  return { ...ok(''), exec: { host, argv } };
};

const TABLE: CommandTable<FakeWorld> = {
  commands: new Map<string, OperatorCommand<FakeWorld>>([
    ['kctl', (...given) => untilItEnds(() => status(...given))],
    ['look', readingInput(read)],
    ['wipe', wipe],
    ['enter', enter],
    ['broken', broken],
  ]),
};

function filesOf(world: FakeWorld): HostFiles {
  const key = (host: string, path: string): string => `${host}:${path}`;
  return {
    roots: () => ['/var/lib/kimberlite', '/var/log/kimberlite', '/etc/kimberlite'],
    dataDisk: {
      owner: 'kimberlite',
      *remove(host, paths) {
        yield { kind: 'sleep', us: 1000 };
        world.seen.push(`${host}: rm ${paths.join(' ')}`);
        return paths.some((path) => path.endsWith('/log')) ? 'the last copy' : '';
      },
      *copy(host, paths, to) {
        yield { kind: 'sleep', us: 1000 };
        world.seen.push(`${host}: copy ${paths.join(' ')} to ${to}`);
      },
    },
    read: (host, path) => world.modelFiles.get(key(host, path)) ?? null,
    list: (host, path) => {
      const names = [...world.modelFiles.keys()]
        .filter((each) => each.startsWith(key(host, `${path}/`)))
        .map((each) => each.slice(key(host, path).length + 1).split('/')[0] ?? '');
      return names.length > 0 || /^\/(var|etc)\/.*kimberlite$/.test(path) ? [...new Set(names)].sort() : null;
    },
    write: (host, path, text) => {
      world.modelFiles.set(key(host, path), text);
      return '';
    },
  };
}

export interface Rig {
  readonly world: FakeWorld;
  readonly shells: Shells<FakeWorld>;
}

export const HOUR_US = 3_600_000_000;

export function rig(seed = 7): Rig {
  const world = new FakeWorld();
  const shells = new Shells<FakeWorld>(
    {
      table: TABLE,
      fleet: world,
      files: filesOf(world),
      resolveHost: (name) => /^(bastion|replica-\d)(\.kimberlite\.prod)?$/.exec(name)?.[1] ?? null,
      canReach: (_from, to) => world.up.has(to),
    },
    {
      nowUs: () => world.nowUs,
      wallMs: (host) => START_MS + Math.floor(world.nowUs / 1000) + (world.wallOffsetMs.get(host) ?? 0),
      bootedUs: (host) => (world.up.has(host) ? 0 : null),
      advance: (untilUs) => {
        world.nowUs = untilUs;
        return true;
      },
    },
    seed,
  );
  return { world, shells };
}

export function sh(script: string, setUp: (rig: Rig) => void = () => {}, timeoutUs = HOUR_US) {
  const made = rig();
  setUp(made);
  return { ...(made.shells.run(script, 'bastion', timeoutUs) as ScriptResult), world: made.world };
}
