/** Tests often skip the entry file. Only a boot in the simulation then shows its port, and the prefix that it adds to all paths. */

import { readFileSync } from 'node:fs';
import { BEFORE_REMEDY, isUserError, UserError } from '../../plan/user-error.ts';
import { MS, SECOND } from '../../sim/time.ts';
import { earlyEndOf } from '../races/journeys/failure.ts';
import type { JourneyRun } from '../races/journeys/run.ts';
import type { JourneySubject } from '../races/journeys/subject.ts';
import type { Exchange, Recording } from './recording.ts';
import type { Draft } from './selection.ts';
import type { Launch } from './service.ts';
import type { Trial } from './trial.ts';

const BOOT_US_MAX = 60 * SECOND;
const LOG_LINES = 8;

/** Sets the entry file, the variables and the base of the trial to the first that boot. Returns what was changed, in words. */
export async function settle(
  trial: Trial,
  launches: readonly Launch[],
  draft: Draft,
  recording: Recording,
): Promise<string[]> {
  const given = trial.env['PORT'] === '0' ? { ...trial.env, PORT: '3000' } : trial.env;
  // Many entry files do not listen under test.
  const envs = [given, ...(given['NODE_ENV'] === 'test' ? [{ ...given, NODE_ENV: 'development' }] : [])];
  const problems: string[] = [];
  for (const env of envs) {
    for (const { entry, args } of launches) {
      Object.assign(trial, { env, args, changes: { ...trial.changes, entry } });
      try {
        const material = trial.materialOf([draft]);
        const system = await trial.load({ material, kept: new Map() });
        const journey = trial.journeyNamed(material.journeys[0]!.name);
        trial.base = await system.drive((run, subject) => baseOf(run, subject, trial, recording), journey);
        return env === given
          ? []
          : ['NODE_ENV is development in the config, because the service does not listen with test.'];
      } catch (error) {
        if (!isUserError(error)) throw error;
        problems.push(error.message.replace(new RegExp(`${BEFORE_REMEDY}$`), ''));
      }
    }
  }
  throw new UserError(problems[0]!, 'name another entry file with --entry, or correct the config');
}

function baseOf(run: JourneyRun, subject: JourneySubject, trial: Trial, { exchanges }: Recording): string {
  const { entry, hosts, service } = trial.changes;
  const { engine } = run;
  const host = subject.evidence.machine(hosts.api).id;
  const ports = (): readonly number[] => subject['programHosts']().ports(host);
  while (engine.running && ports().length === 0 && engine.world.nowUs < BOOT_US_MAX)
    engine.advance(engine.world.nowUs + 100 * MS);
  if (engine.running) engine.advance(engine.world.nowUs + SECOND);
  if (subject.evidence.mistake !== null) throw subject.evidence.mistake;
  if (!engine.running || ports().length === 0) {
    const printed = subject.evidence
      .logs(host)
      .slice(-LOG_LINES)
      .map((line) => `\n  it printed: ${line.slice(0, 200)}`);
    const ending = earlyEndOf(subject);
    throw new UserError(`${entry} does not listen in the simulation${ending && `: ${ending}`}${printed.join('')}`, '');
  }
  const recorded = ports().find((port) => exchanges.some((each) => each.port === port && each.isWrite));
  const prefixes = service.launch === undefined ? prefixesOf(entry, trial.env) : [''];
  const bases = (recorded === undefined ? ports() : [recorded]).flatMap((port) =>
    prefixes.map((prefix) => `http://localhost:${port}${prefix}`),
  );
  if (bases.length === 1) return bases[0]!;
  // Out of their order these may be rejected, but not with 404.
  const probes = [...new Map(exchanges.filter(({ status }) => status < 400).map((each) => [each.route, each])).values()]
    .sort(
      (left, right) =>
        Number(left.route.includes(':id')) - Number(right.route.includes(':id')) ||
        Number(right.isWrite) - Number(left.isWrite),
    )
    .slice(0, 2);
  const knows = (base: string, { method, url, headers: all, body }: Exchange): boolean => {
    const headers = all.filter(([name]) => /^(content-type|accept|authorization|cookie|x-.*)$/.test(name));
    const request = { method, url: base + url, headers, body: Buffer.from(body, 'base64'), followsRedirects: false };
    const { status } = run.ask(request);
    // A request that makes the service crash has reached its route too.
    return status === 0 ? !engine.running : status !== 404;
  };
  return bases.find((base) => probes.some((probe) => knows(base, probe))) ?? bases[0]!;
}

function prefixesOf(entry: string, env: Readonly<Record<string, string>>): string[] {
  const stated = [
    ...readFileSync(entry, 'utf8').matchAll(/(?:prefix|\.use|\.route|basePath)\W+['"`]\/?([a-z][\w/-]*)['"`]/gi),
  ].map(([, prefix]) => prefix!);
  const configured = Object.entries(env).flatMap(([name, value]) =>
    /PREFIX|BASE_?PATH/.test(name) && /^[\w/-]+$/.test(value) ? [value.replace(/^\/|\/$/g, '')] : [],
  );
  const paths = [...stated, ...configured, 'api'].flatMap((prefix) => [`/${prefix}`, `/${prefix}/v1`]);
  return [...new Set(['', ...paths, '/v1'])].slice(0, 16);
}
