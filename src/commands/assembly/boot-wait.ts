/** What a slow boot is busy with: each node's last line, and the system calls and folders that take the time. */

import { posix } from 'node:path';
import { readableLine } from '../../plan/log-line.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { durationText } from '../../report/duration.ts';
import { countText, cut } from '../../report/explain/words.ts';
import { MS, SECOND } from '../../sim/time.ts';
import type { ProgramsSubject } from '../../system/run/programs-subject.ts';

/** Describing a call costs several times as much as making it, so only the first calls of each period are looked at. */
const SAMPLE_CALLS = 2_000;
const [KINDS_SHOWN, SHARE_MIN, LINE_MAX] = [3, 0.05, 160];
/** The lines of `--strace`: the thread, the call with its arguments, and after the result any error. */
const CALL = /^\[\d+\] (\w+)\((.*)\) += (?:-1 (E\w+))?/;
/** A path is the first argument or follows a descriptor. Any later text is data. */
const PATH = /^(?:AT_FDCWD[^,]*, |\d+[^,]*, (?="))?"([^"]*)"/;
const DESCRIPTOR = /^\d+<(\/[^>]*)>/;
const WITH_DATA = /^(p?read|p?write|send|recv|getdents)/;

/** The deepest folder that has all of these paths. */
function sharedFolder(paths: readonly string[]): string {
  let folder = posix.dirname(paths[0]!);
  const hasAll = (): boolean => paths.every((path) => path.startsWith(`${folder}/`));
  while (folder !== posix.dirname(folder) && !hasAll()) folder = posix.dirname(folder);
  return folder;
}

function placeText(paths: readonly string[]): string {
  const distinct = [...new Set(paths)];
  if (distinct.length <= 1) return distinct.map((path) => ` on ${path}`).join();
  const folders = new Set(distinct.map((path) => posix.dirname(path))).size;
  const where = `${folders === 1 ? 'in' : `in ${folders} folders below`} ${sharedFolder(distinct)}`;
  return ` on ${countText(distinct.length, 'path')} ${where}, such as ${distinct.at(-1)}`;
}

/** The commonest kinds of calls among lines of `--strace`. Most calls cost about the same, so their count stands for their time. */
function busiestCalls(lines: readonly { readonly host: string; readonly line: string }[]): string[] {
  const calls = lines.flatMap(({ host, line }) => {
    const [, name, args = '', error] = CALL.exec(line) ?? [];
    if (name === undefined) return [];
    const path = (WITH_DATA.test(name) ? undefined : PATH.exec(args)?.[1]) || DESCRIPTOR.exec(args)?.[1];
    return [{ host, kind: error === undefined ? name : `${name} with ${error}`, path }];
  });
  const kinds = [...Map.groupBy(calls, ({ kind }) => kind)].sort(([, one], [, other]) => other.length - one.length);
  return kinds
    .slice(0, KINDS_SHOWN)
    .filter(([, same]) => same.length >= SHARE_MIN * calls.length)
    .map(([kind, same]) => {
      const hosts = [...new Set(same.map(({ host }) => host))].sort().join(', ');
      const share = `${Math.round((100 * same.length) / calls.length)} % of ${countText(calls.length, 'recent call')}`;
      return masked(`${share}: ${kind} by ${hosts}${placeText(same.flatMap(({ path }) => path ?? []))}`);
    });
}

/** Each call of the returned function describes the time since the one before. Watching the calls changes nothing in a run. */
export function watchBoot(subject: ProgramsSubject): () => string[] {
  const { world, servers, evidence } = subject;
  let sample: { host: string; line: string }[] = [];
  let before = { ms: performance.now(), us: world.nowUs };
  return () => {
    const now = { ms: performance.now(), us: world.nowUs };
    const [limitUs, slowness] = [subject.restUsMax, ((now.ms - before.ms) * MS) / (now.us - before.us)];
    const speed = `a simulated second now takes ${durationText(Math.round(slowness * SECOND))}`;
    const wait = `waiting for the whole timeout of ${durationText(limitUs)} would take ${durationText(Math.round(slowness * limitUs))}`;
    const lines = [
      ...servers.map((id) => {
        const last = evidence.logs(id).at(-1);
        const words = last === undefined ? 'has printed nothing' : `last printed: ${masked(readableLine(last))}`;
        return cut(`${world.machines[id]!.name} ${words}`, LINE_MAX);
      }),
      ...busiestCalls(sample),
      ...(slowness < Infinity ? [`${speed}, so ${wait}`] : []),
    ];
    before = now;
    sample = [];
    world.onSystemCall = (host, line) => {
      if (sample.push({ host: world.machines[host]!.name, line }) >= SAMPLE_CALLS) world.onSystemCall = null;
    };
    return lines;
  };
}
