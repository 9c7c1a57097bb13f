import { extname } from 'node:path';
import { z } from 'zod';
import { UserError } from '../../plan/user-error.ts';
import type { ServerFaults } from '../../programs/servers/faults.ts';
import { OUTSIDE_FAULTS } from '../../programs/servers/outside/faults.ts';
import { OutsideRun } from '../../programs/servers/outside/run.ts';
import type { World } from '../../sim/world.ts';
import { checkForm } from '../definition/form.ts';
import { partsOf } from '../definition/hosts.ts';
import type { OutsideApi, SystemDefinition } from '../definition/programs.ts';
import { ENTRY, isEntry } from '../definition/programs-form.ts';
import type { Suffering } from '../planner/server-choices.ts';
import { hosted } from '../programs/hosted.ts';

/** The program that serves a handler. */
const SERVE = new URL(`../../programs/servers/outside/serve${extname(import.meta.url)}`, import.meta.url);

const apiOf = (part: unknown) => (isEntry(part) ? { entry: part } : part) as OutsideApi;

const API = z.strictObject(
  {
    entry: ENTRY,
    env: z.record(z.string(), z.string()).optional(),
    ports: z.array(z.int().min(1).max(65_535)).optional(),
  },
  // A handler runs inside the simulation, so it cannot be a function of the test's own file.
  {
    error: ({ code }) =>
      code === 'invalid_type'
        ? "expected a file that exports the handler, such as new URL('./api.ts', import.meta.url)"
        : undefined,
  },
);
const FORM = z.object({ outside: z.record(z.string(), z.preprocess(apiOf, API)) });

/** The outside APIs of a system. Their hosts are numbered after all others, where no general fault is aimed. */
export class OutsideHosts {
  /** The definition with each API's file as the program of a further auditor. */
  readonly definition: SystemDefinition;
  readonly hosts: readonly Suffering[];
  private readonly apis: ReadonlyMap<string, OutsideApi>;

  constructor({ outside = {}, ...rest }: SystemDefinition) {
    checkForm('defineSystem', FORM, { outside });
    const others = partsOf(rest).map(([name]) => name);
    const twice = others.find((name) => Object.hasOwn(outside, name));
    if (twice !== undefined) throw new UserError(`defineSystem: two hosts are called ${twice}`, 'rename one of them');
    this.apis = new Map(Object.entries(outside).map(([name, part]) => [name, apiOf(part)]));
    const programs = [...this.apis].map(([name, { entry, env = {} }]) => [name, { entry, env }]);
    this.definition = { ...rest, auditors: { ...rest.auditors, ...Object.fromEntries(programs) } };
    const server = { faults: OUTSIDE_FAULTS, usesDisk: false };
    this.hosts = [...this.apis.keys()].map((name, index) => ({ host: others.length + index, name, server }));
  }

  /** The programs of all hosts. An outside host runs firedrill's server, which imports the user's file. */
  served<Compiled extends Parameters<typeof hosted>[0]>(programs: readonly Compiled[][]): Compiled[][] {
    return programs.map((own, host) => {
      const api = this.apis.get(this.hosts.find((each) => each.host === host)?.name ?? '');
      if (api === undefined) return own;
      const ports = [...new Set(api.ports)].filter((port) => port !== 80 && port !== 443);
      return [hosted(own[0]!, SERVE, ports.map(String))];
    });
  }

  /** The APIs of one run, by host. */
  beginRun(world: World, faults: ServerFaults, abandon: (error: UserError) => void): Map<number, OutsideRun> {
    return new Map(this.hosts.map(({ host }) => [host, new OutsideRun(world, host, faults, abandon)]));
  }
}
