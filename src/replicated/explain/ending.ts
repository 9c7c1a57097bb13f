/** How a node has ended: its status or signal, and the last call that failed before that. */
import { type Link, RANK } from '../../engine/chain.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { TraceEvent } from '../../sim/events.ts';
import { SECOND } from '../../sim/time.ts';
import { callLink } from './calls.ts';
import type { Scene } from './scene.ts';

export interface Exit {
  readonly host: number;
  readonly startedUs: number;
  readonly toUs: number;
  /** The node's error. */
  readonly words: string;
  /** It has failed at its start, before it has talked to anybody. */
  readonly isLocal: boolean;
}

interface Ending {
  /** Such as "exit code 1" or "SIGABRT". It is '' if the process goes on without one of its threads. */
  readonly status: string;
  readonly failedCall?: Link;
  /** The call and its error, if the node has given up on that call, and the call was about no file. */
  readonly gaveUpOn?: string;
}

/** A call that has failed earlier is only among the details. */
const RECENT_US = SECOND;
/** A program that goes on after one of these has only asked whether a file is there. */
const ANSWERS = ['ENOENT', 'EEXIST'];

function statusOf(scene: Scene, { host, toUs }: Exit): string {
  const [exit] = scene.on(host, toUs, toUs + RECENT_US, 'exit', 'error-exit');
  const { code = readFacts(scene.run.finding.args).code, signal = '' } = exit?.event ?? {};
  return signal || (code === undefined ? '' : `exit code ${code}`);
}

/** Runtimes try calls that fail every time, as Go does when it opens a file. A node has gone on after such a failure. */
function isUsual(scene: Scene, { call, errno, file, reason }: EventOf<'failed-call'>, beforeUs: number): boolean {
  const same = scene.all('failed-call').filter(({ event }) => event.call === call && event.errno === errno);
  const wentOn = ({ host, atUs }: Placed<object>): boolean =>
    scene.on(host, atUs, Math.min(atUs + RECENT_US, beforeUs), 'write').length > 0;
  return file === '' && reason === '' && same.some(wentOn);
}

export function endingOf(scene: Scene, exit: Exit): Ending {
  const { host, startedUs, toUs, words } = exit;
  const status = statusOf(scene, exit);
  const isIdle = (event: TraceEvent): boolean =>
    event.type === 'failed-call' && words !== '' && !words.includes(event.call) && isUsual(scene, event, toUs);
  const last = scene
    .on(host, startedUs, toUs, 'failed-call', 'failure', 'file-call', 'network-error')
    .findLast(({ event }) => event.errno !== undefined && !isIdle(event));
  if (last === undefined) return { status };
  const { event, place, atUs } = last;
  const goesOn = scene.on(host, atUs, toUs, 'lookup', 'write', 'send', 'answer').some((each) => each.place > place);
  const isOver = toUs - atUs > RECENT_US || (goesOn && ANSWERS.includes(event.errno ?? ''));
  if (isOver) return { status, failedCall: callLink(scene, last, RANK.aside) };
  const link = callLink(scene, last, RANK.evidence);
  if (event.type !== 'failed-call') return { status, failedCall: link };
  const isReason = !goesOn && event.file === '' && (words === '' || event.reason !== '' || words.includes(event.call));
  return {
    status,
    failedCall: { ...link, isWhole: true, ...(isReason && { afterFaultOn: host }) },
    ...(isReason && { gaveUpOn: `${event.call} had failed with ${event.errno}` }),
  };
}
