/** What `firedrill boot` tells about each host of a system that has not come up. */

import { readableLine } from '../../plan/log-line.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { isLoopback, type Packet } from '../../programs/kernel/packet.ts';
import { withoutUsage } from '../../programs/linux/usage-text.ts';
import { cut } from '../../report/explain/words.ts';
import type { ProgramsSubject } from './programs-subject.ts';

const ERROR = /^[EF] |(error|exception)\b|\b(err|fatal|panic|fail(ed|ure)|invalid|denied|cannot|unable)\b/i;
const FRAME_OR_BLANK = /^(\t|\s+at |\s*$)/;
const SEARCH_DOMAIN = /(\.svc)?\.cluster\.local$/;
const ERRORS_SHOWN = 3;
const LINE_LENGTH_MAX = 300;

interface FirstExit {
  readonly atUs: number;
  readonly code: number;
  readonly errors: readonly string[];
}

export interface HostDiagnosis {
  readonly host: string;
  readonly isService: boolean;
  /** The addresses and TCP ports on which it listens. */
  readonly listens: readonly string[];
  /** How often its first program has started, and its exit code unless it runs. */
  readonly starts: number;
  readonly exitCode: number | null;
  /** The first time that one of its programs ended with an error, and the errors that it had printed until then. */
  readonly firstExit?: FirstExit | undefined;
  /** Its latest distinct lines that look like errors, or else its last line. */
  readonly lastErrors: readonly string[];
  /** The places at which its latest attempts to connect were refused, with their number. */
  readonly failedConnections: Readonly<Record<string, number>>;
  /** The names for which its latest lookup found no address. */
  readonly unknownNames: readonly string[];
}

function lastErrorsIn(log: readonly string[]): string[] {
  const lines = withoutUsage(log)
    .filter((line) => !FRAME_OR_BLANK.test(line))
    .map((line) => readableLine(line).trim());
  const newestFirst = lines.filter((line) => ERROR.test(line)).reverse();
  const distinct = [...Map.groupBy(newestFirst, (line) => line.replace(/\d+/g, '')).values()].map(([line]) => line!);
  const shown = distinct.length > 0 ? distinct.slice(0, ERRORS_SHOWN).reverse() : lines.slice(-1);
  return shown.map((line) => cut(masked(line), LINE_LENGTH_MAX));
}

/** After a restart, a program often prints only the consequences of its first failure. */
function watchFirstExits(subject: ProgramsSubject): ReadonlyMap<number, FirstExit> {
  const exits = new Map<number, FirstExit>();
  subject.onFailed = (host, code) => {
    if (!exits.has(host))
      exits.set(host, { atUs: subject.world.nowUs, code, errors: lastErrorsIn(subject.evidence.logs(host)) });
  };
  return exits;
}

function watchUnknownNames({ world, faults }: ProgramsSubject): readonly ReadonlySet<string>[] {
  const unknown = world.machines.map(() => new Set<string>());
  faults.onLookup = (host, name, isKnown) => {
    const names = unknown[host]!;
    // A pod first tries a name in each of its search domains.
    const stem = `${name.replace(SEARCH_DOMAIN, '')}.`;
    for (const each of names) if (each.startsWith(stem) && SEARCH_DOMAIN.test(each)) names.delete(each);
    if (isKnown) names.delete(name);
    else names.add(name);
  };
  return unknown;
}

/** Begins to watch a run. The returned function must be called while its programs are still running. */
export function watchHosts(subject: ProgramsSubject): () => HostDiagnosis[] {
  const { world, evidence, installations, servers } = subject;
  const firstExits = watchFirstExits(subject);
  const unknown = watchUnknownNames(subject);
  const { network, machines } = world;
  const refused = machines.map(() => new Map<string, number>());
  const attempts = new Set<string>();
  network.taps.unshift({
    onDeliver() {},
    onSend(from, to, message) {
      const { kind, connection, address, fromPort } = message as Packet;
      if (kind === 'syn') attempts.add(`${from} ${to} ${connection}`);
      if ((kind !== 'accept' && kind !== 'reset') || !attempts.delete(`${to} ${from} ${connection}`)) return;
      const place = fromPort === 0 ? address : `${isLoopback(address) ? address : machines[from]!.name}:${fromPort}`;
      if (kind === 'accept') refused[to]!.delete(place);
      else refused[to]!.set(place, (refused[to]!.get(place) ?? 0) + 1);
    },
  });
  return () =>
    installations.flatMap(({ kernel, units: [unit] }, id) => {
      if (kernel === undefined) return [];
      return {
        host: machines[id]!.name,
        isService: servers.includes(id),
        listens: kernel.sockets.listeningAddresses,
        starts: unit?.lives ?? 1,
        exitCode: unit?.exitCode ?? null,
        firstExit: firstExits.get(id),
        lastErrors: lastErrorsIn(evidence.logs(id)),
        failedConnections: Object.fromEntries(refused[id]!),
        unknownNames: [...unknown[id]!].map((name) => masked(name)),
      };
    });
}
