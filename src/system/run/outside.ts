import { extname } from 'node:path';
import { z } from 'zod';
import type { Engine } from '../../engine/engine.ts';
import { sharedBootOf } from '../../engine/shared-boot.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { SHORT_PAGES } from '../../plan/requests.ts';
import { UserError } from '../../plan/user-error.ts';
import type { ServerFaults } from '../../programs/servers/faults.ts';
import { faultsOf, type Protocol } from '../../programs/servers/outside/faults.ts';
import { FrontKernel } from '../../programs/servers/outside/front.ts';
import type { AroundOutside } from '../../programs/servers/outside/hits.ts';
import { OutsideRun } from '../../programs/servers/outside/run.ts';
import type { Installation, Kernel } from '../../programs/supervisor/kernel.ts';
import type { RunContext } from '../../programs/supervisor/unit.ts';
import type { World } from '../../sim/world.ts';
import { checkForm } from '../definition/form.ts';
import { partsOf } from '../definition/hosts.ts';
import type { OutsideApi, OutsideServer, SystemDefinition } from '../definition/programs.ts';
import { ENTRY, isEntry, PROGRAM } from '../definition/programs-form.ts';
import type { Suffering } from '../planner/server-choices.ts';
import { hosted } from '../programs/hosted.ts';
import type { Disturbances } from './disturbances.ts';

/** The program that serves a handler. */
const SERVE = new URL(`../../programs/servers/outside/serve${extname(import.meta.url)}`, import.meta.url);

export const isOutsideServer = (part: unknown): part is OutsideServer =>
  Object(part).command !== undefined || Object(part).image !== undefined;

const partOf = (part: unknown) => (isEntry(part) ? { entry: part } : part) as OutsideApi | OutsideServer;

const PORT = z.int().min(1).max(65_535);
const NO_PORTS = 'expected the ports on which it serves the nodes, such as [9000]';
const without = z.array(z.string()).optional();

const API = z.strictObject(
  {
    entry: ENTRY,
    env: z.record(z.string(), z.string()).optional(),
    ports: z.array(PORT).optional(),
    protocol: z.enum(['s3', 'http']).optional(),
    without,
  },
  // A handler runs inside the simulation, so it cannot be a function of the test's own file.
  {
    error: ({ code }) =>
      code === 'invalid_type'
        ? "expected a file that exports the handler, such as new URL('./api.ts', import.meta.url), or a server with a `command` or an `image`"
        : undefined,
  },
);

const UNFIT = z.never('a server under `outside` is never stopped, upgraded or copied').optional();
const SERVER = PROGRAM.safeExtend({
  ports: z.array(PORT, NO_PORTS).min(1, NO_PORTS),
  protocol: z.enum(['s3', 'http', 'tcp']).optional(),
  without,
  ...{ restart: UNFIT, restartMs: UNFIT, upgradeTo: UNFIT, instances: UNFIT, pod: UNFIT },
});

function checkOutside(outside: unknown): void {
  checkForm('defineSystem', z.object({ outside: z.record(z.string(), z.unknown()) }), { outside });
  const forms = Object.entries(Object(outside)).map(([name, part]) => [
    name,
    isOutsideServer(part) ? SERVER : z.preprocess(partOf, API),
  ]);
  checkForm('defineSystem', z.object({ outside: z.object(Object.fromEntries(forms)) }), { outside });
}

interface OutsideHost extends Suffering {
  readonly part: OutsideApi | OutsideServer;
  readonly protocol: Protocol;
  readonly hasShortPages: boolean;
}

function hostOf(name: string, host: number, part: OutsideHost['part'], hasWorkload: boolean): OutsideHost {
  const { protocol = isOutsideServer(part) ? 'tcp' : hasWorkload ? 'http' : 'api', without: off = [] } = part;
  const all = faultsOf(protocol);
  const kinds = [...all.map(({ kind }) => kind), ...(protocol === 's3' ? [SHORT_PAGES.name] : [])];
  const unknown = off.find((kind) => !kinds.includes(kind));
  if (unknown !== undefined)
    throw new UserError(
      `defineSystem: outside.${name}.without: ${name} has no fault ${unknown}`,
      `use one of ${kinds.join(', ')}`,
    );
  const faults = all.map((fault) => (off.some((kind) => kind === fault.kind) ? { ...fault, isOptIn: true } : fault));
  const hasShortPages = protocol === 's3' && !off.includes(SHORT_PAGES.name);
  return { host, name, part, protocol, hasShortPages, server: { faults, usesDisk: false } };
}

/** What the outside hosts need of the subject of a run. */
interface Subject {
  readonly engine: Engine;
  readonly world: World;
  readonly realServers: { readonly faults: ServerFaults };
  readonly evidence: { abandon(error: UserError): void };
  readonly crashes: { readonly disturbances: Disturbances };
  readonly bootUs: number;
}

/** The outside hosts of a system. They are numbered after all others, where no general fault is aimed. */
export class OutsideHosts {
  /** The definition with each server, and each stand-in's file, as the program of a further auditor. */
  readonly definition: SystemDefinition;
  readonly hosts: readonly OutsideHost[];

  constructor({ outside = {}, ...rest }: SystemDefinition) {
    checkOutside(outside);
    const others = partsOf(rest).map(([name]) => name);
    const twice = others.find((name) => Object.hasOwn(outside, name));
    if (twice !== undefined) throw new UserError(`defineSystem: two hosts are called ${twice}`, 'rename one of them');
    this.hosts = Object.entries(outside).map(([name, part], index) =>
      hostOf(name, others.length + index, partOf(part), rest.workload !== undefined),
    );
    const programs = this.hosts.map(
      ({ name, part: { ports: _ports, protocol: _protocol, without: _without, ...program } }) => [
        name,
        { env: {}, ...program },
      ],
    );
    this.definition = {
      ...rest,
      auditors: { ...rest.auditors, ...Object.fromEntries(programs) },
      // The saved disks of the services would lack what the setup has put into an outside host.
      ...((rest.setup ?? rest.ready ?? rest.saveDisks) !== undefined && { saveDisks: false }),
    };
  }

  /** The programs of all hosts. The host of a stand-in runs firedrill's server, which imports the user's file. */
  served<Compiled extends Parameters<typeof hosted>[0]>(programs: readonly Compiled[][]): Compiled[][] {
    return programs.map((own, host) => {
      const part = this.hosts.find((each) => each.host === host)?.part;
      if (part === undefined || isOutsideServer(part)) return own;
      const ports = [...new Set(part.ports)].filter((port) => port !== 80 && port !== 443);
      return [hosted(own[0]!, SERVE, ports.map(String))];
    });
  }

  withShortPages(plan: RunPlan): RunPlan {
    if (this.definition.faults?.length === 0 || !this.hosts.some(({ hasShortPages }) => hasShortPages)) return plan;
    return { ...plan, settings: { [SHORT_PAGES.setting]: 1, ...plan.settings } };
  }

  /** The outside hosts of one run, by their numbers. */
  beginRun(subject: Subject): Map<number, OutsideRun> {
    const { engine, world, realServers, evidence } = subject;
    const around: AroundOutside = {
      world,
      faults: realServers.faults,
      nemesis: () => engine.nemesis,
      isBooting: () => world.nowUs < subject.bootUs,
      // A snapshot of a shared boot goes on with many plans, so their settings count only after it.
      shortensPages: (host) =>
        world.nowUs > (sharedBootOf(engine.plan)?.untilUs ?? -1) &&
        engine.plan.settings?.[SHORT_PAGES.setting] === 1 &&
        this.hosts.some((each) => each.host === host && each.hasShortPages),
      onHit: (...hit) => subject.crashes.disturbances.outside.noteHit(...hit, world.nowUs),
      reject: (name, problem, remedy) =>
        evidence.abandon(new UserError(`outside ${name}: ${problem} (seed ${world.seed >>> 0})`, remedy)),
    };
    return new Map(this.hosts.map(({ host, protocol }) => [host, new OutsideRun(around, host, protocol)]));
  }

  /** The kernel of a host with a real server, and undefined for that of a stand-in. */
  front(world: World, run: OutsideRun, installation: Installation, around: RunContext): Kernel | undefined {
    const { part } = this.hosts.find(({ host }) => host === run.machine.id)!;
    if (!isOutsideServer(part)) return undefined;
    return new FrontKernel(world, run.machine, installation, around, { run, ports: [...new Set(part.ports)] });
  }
}
