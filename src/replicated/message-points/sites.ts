/**
 * Names the site of a send. In many systems one loop sends everything, so the functions alone would give a single site.
 * The name therefore also has the roles of both ends, the rough size, and the position among the messages of a connection.
 */

import { SEND } from '../../plan/site-words.ts';
import type { SendInProgress } from '../../programs/kernel/send-watcher.ts';
import type { Thread } from '../../programs/linux/tasks/tasks.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { WHOLE_NAMES } from '../../system/code/stacks.ts';
import { type Site, Sites } from '../../system/faults/crash-points/sites.ts';

/** Later messages are not told apart. */
const ORDINALS = ['1st', '2nd', '3rd', '4th'];
const SIZES = ['16 B', '64 B', '256 B', '1 KiB', '4 KiB', '16 KiB'];
/** Heartbeats and votes are smaller, so the first small message behind a larger one is often the end of a catch-up. */
const LARGE_BYTES = 1_024;
/** Followers are silent towards each other until they need votes. */
const SILENCE_US: Us = SECOND;

/** What a run knows about a host at the moment of a send. */
export interface End {
  /** Such as `the leader` or `a client`. */
  readonly role: string;
  readonly startedUs: Us;
  /** The operation that a client waits for. */
  readonly operation?: object | undefined;
}

export interface Circumstances {
  readonly from: End;
  readonly to: End;
  /** The number of the leaders that the run has seen. */
  readonly elections: number;
  readonly nowUs: Us;
}

/** One direction of a connection, or the datagrams from one host to another. */
interface Channel {
  since: string;
  count: number;
  sentUs: Us;
  elections: number;
  operation: object | undefined;
}

export interface SendSite extends Site {
  /** Its words without the functions, as in `under 64 B from the leader to a follower`. */
  readonly message: string;
  /** How often the run has sent from these functions. */
  readonly passesOfCode: number;
}

function sizeOf(bytes: number): string {
  const size = SIZES.find((_, at) => bytes < 16 << (2 * at));
  return size === undefined ? `${SIZES.at(-1)} or more` : `under ${size}`;
}

export class SendSites {
  private readonly sites = new Sites([], WHOLE_NAMES);
  private readonly channels = new WeakMap<object, Channel>();
  private readonly passesOfCode = new Map<string, number>();
  /** By sender and receiver. */
  private readonly pairs = new Map<string, { sentUs: Us; followsLarge: boolean }>();

  of(send: SendInProgress, now: Circumstances, thread: Thread | undefined): SendSite | undefined {
    const position = this.positionOf(send, now);
    const message = `${sizeOf(send.bytes)} from ${now.from.role} to ${now.to.role}${position && `, ${position}`}`;
    const site = this.sites.ofSend(`${SEND} ${message}`, thread);
    if (site === undefined) return undefined;
    const code = site.functions.join(' ');
    const passesOfCode = (this.passesOfCode.get(code) ?? 0) + 1;
    this.passesOfCode.set(code, passesOfCode);
    return { ...site, message, passesOfCode };
  }

  private pairOf(from: number, to: number) {
    const key = `${from} ${to}`;
    if (!this.pairs.has(key)) this.pairs.set(key, { sentUs: -1, followsLarge: false });
    return this.pairs.get(key)!;
  }

  private positionOf(send: SendInProgress, now: Circumstances): string {
    const { nowUs, elections } = now;
    const pair = this.pairOf(send.host, send.peer);
    const key = send.connection ?? pair;
    const operation = now.from.operation ?? now.to.operation;
    const channel = this.channels.get(key) ?? { since: '', count: 0, sentUs: -1, elections, operation: undefined };
    const since = this.beginningOf(send, now, channel);
    Object.assign(channel, { sentUs: nowUs, elections, operation }, since !== '' && { since, count: 0 });
    this.channels.set(key, channel);
    pair.sentUs = nowUs;
    pair.followsLarge = send.bytes >= LARGE_BYTES;
    if (pair.followsLarge) this.pairOf(send.peer, send.host).followsLarge = true;
    const ordinal = ORDINALS[channel.count++];
    return ordinal === undefined || channel.since === '' ? '' : `the ${ordinal} ${channel.since}`;
  }

  /** The event from which this message is the first, or ''. */
  private beginningOf(send: SendInProgress, { from, to, elections, nowUs }: Circumstances, channel: Channel): string {
    const operation = from.operation ?? to.operation;
    if (operation !== undefined) return operation !== channel.operation || send.isFirst ? 'of an operation' : '';
    const pair = this.pairOf(send.host, send.peer);
    const startedUs = Math.max(from.startedUs, to.startedUs);
    if (send.isFirst) return pair.sentUs < startedUs ? 'since a start' : 'since a connect';
    if (send.connection === undefined && channel.sentUs < startedUs) return 'since a start';
    if (elections !== channel.elections) return 'since an election';
    if (pair.followsLarge && send.bytes < LARGE_BYTES) return 'since a large one';
    return nowUs - channel.sentUs >= SILENCE_US ? 'since a silence' : '';
  }
}
