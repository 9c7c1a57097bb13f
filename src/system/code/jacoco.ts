/** Fetches coverage from JaCoCo's agent in a JVM. By itself the agent writes only at an orderly exit, which runs seldom have. */

import { globSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { keepJacocoData } from '../../campaign/code-coverage/reached.ts';
import type { Commands } from '../../programs/linux/surroundings.ts';
import type { Process } from '../../programs/linux/tasks/tasks.ts';
import { MS } from '../../sim/time.ts';
import { type Jvm, JvmClasses } from './jvm-classes.ts';

const CLI = /^(jacococli|.*jacoco\.cli.*nodeps)\.jar$/;
const AGENT = /-javaagent:(\S*jacoco[^\s=]*)=(\S*output=tcpserver\S*)/;
const MAIN = / (?:-jar (\S+)|(?:(?:-m|--module) \S+\/)?((?:[a-z_]\w*\.)*[A-Z][\w$]*))(?= |$)/;
const DEFAULT_PORT = 6_300;
const EVERY_US = 500 * MS;
/**
 * The header of JaCoCo's format, and the command to send all data. A reset would lose what other threads reach while the
 * agent writes. The answer ends with CMDOK.
 */
const DUMP = Uint8Array.of(0x01, 0xc0, 0xc0, 0x10, 0x07, 0x40, 1, 0);
const CMDOK = 0x20;

/** The latest JVM with the agent that each program has started. A script often runs a tool before its server. */
const latest = new WeakMap<Commands['opened'], Jvm>();
const known = new Map<string, JvmClasses>();

function poll(process: Process, port: number): void {
  const { job } = process;
  const { sockets, agenda } = job.surroundings;
  agenda.after(EVERY_US, () => {
    if (process.hasEnded || !job.isAlive) return;
    const parts: Uint8Array[] = [];
    const next = (): void => {
      connection.close();
      poll(process, port);
    };
    const connection = sockets.connect(
      job,
      { address: '127.0.0.1', port },
      {
        onOpen() {
          connection.write(DUMP);
          connection.end();
        },
        onData: (bytes) => void parts.push(bytes),
        onEnd() {
          const answer = Buffer.concat(parts);
          if (!process.hasEnded && answer.at(-1) === CMDOK) keepJacocoData(process, answer.subarray(0, -1));
          next();
        },
        onError: next,
        onDrain() {},
      },
    );
  });
}

/** The agent is asked whether or not coverage is collected, so that a failure replays either way. */
export function watchJacoco(process: Process): void {
  const { executable, argv, env, folder, job } = process;
  const [, agent, options = ''] = (executable.endsWith('/java') && AGENT.exec([...argv, ...env].join(' '))) || [];
  if (agent === undefined) return;
  const {
    port = DEFAULT_PORT,
    includes,
    excludes,
  } = Object.fromEntries(options.split(',').map((each) => each.split('=')));
  const [, jar, main = 'java'] = MAIN.exec(argv.join(' ')) ?? [];
  const { tree, container } = job;
  const placeOf = (path: string): string =>
    container?.options.tree.resolve(resolve(folder, path)) ?? resolve(folder, path);
  const real = (path: string): string => tree.entry(placeOf(path))?.real ?? (container ? '' : placeOf(path));
  const shown = container ? placeOf : real;
  const beside = dirname(shown(agent));
  const cli = (container ? tree.names(beside) : globSync('*.jar', { cwd: beside }).sort()).find((name) =>
    CLI.test(name),
  );
  latest.set(tree.opened, {
    // The classes are read outside the simulation, where the JVM of an image cannot run.
    java: container ? 'java' : real(executable),
    agent: real(agent),
    cli: cli && (container ? real(join(beside, cli)) : join(beside, cli)),
    shown: { agent: shown(agent), main: jar ? shown(jar) : main },
    main: jar ? real(jar) : main,
    packages: job.launch.packages,
    includes,
    excludes,
  });
  job.surroundings.sockets.agentPorts.add(Number(port));
  poll(process, Number(port));
}

/** Programs that start their JVMs alike share their classes, although each may have opened other files. */
export function classesOf(program: Commands, all: readonly Commands[]): JvmClasses[] {
  const jvm = latest.get(program.opened);
  if (jvm === undefined) return [];
  const alike = all.filter((each) => JSON.stringify(latest.get(each.opened)) === JSON.stringify(jvm));
  const opened = new Set(alike.flatMap((each) => [...each.opened.values()]));
  const files = [...opened].filter((file) => /\.(jar|class)$/.test(file) && file !== jvm.agent);
  const key = JSON.stringify([jvm, files]);
  if (!known.has(key)) known.set(key, new JvmClasses(jvm, files));
  return [known.get(key)!];
}
