/** Pairs each `:invoke` of a process with the `:ok`, `:fail` or `:info` that completes it, whatever the model is. */

import { type Edn, ednText, type Place } from './edn.ts';
import { fault, type HistoryFault, quote } from './history-record.ts';

export interface JepsenEvent extends Place {
  readonly process: Edn;
  readonly type: string;
  readonly f: string;
  readonly value: Edn;
  /** Porcupine's histories name the key beside the value. */
  readonly key: Edn | undefined;
}

export interface Call {
  readonly process: number;
  readonly invoke: JepsenEvent;
  completion: JepsenEvent | undefined;
  /** The places of the two among the events of clients, from 1. */
  readonly invokedAt: number;
  completedAt: number;
}

const TYPES = [':invoke', ':ok', ':fail', ':info'] as const;

export class Calls {
  readonly all: Call[] = [];
  events = 0;
  /** Whether line numbers can serve as real time: not if two events share a line. */
  oneToALine = true;
  private lastLine = 0;
  private readonly open = new Map<number, Call>();

  add(event: JepsenEvent): HistoryFault | undefined {
    const { process, type, f } = event;
    if (process === ':nemesis' || (typeof process === 'string' && process[0] === ':' && type === ':info'))
      return undefined;
    this.events += 1;
    if (typeof process !== 'number' || process < 0) {
      return fault(`process ${quote(ednText(process))} is not a number`, 'give processes as 0, 1, 2, ...');
    }
    if (!TYPES.some((each) => each === type))
      return fault(`unknown :type ${type}`, `a :type is one of ${TYPES.join(', ')}`);
    if (event.line === this.lastLine) this.oneToALine = false;
    this.lastLine = event.line;
    const pending = this.open.get(process);
    if (type === ':invoke') {
      const call = { process, invoke: event, completion: undefined, invokedAt: this.events, completedAt: 0 };
      this.open.set(process, call);
      this.all.push(call);
      if (pending === undefined) return undefined;
      return fault(
        `process ${process} has not finished the ${pending.invoke.f} of line ${pending.invoke.line}`,
        'a process runs one operation at a time: add the missing completion, or use another process number',
      );
    }
    this.open.delete(process);
    if (pending?.invoke.f !== f) {
      const has =
        pending === undefined ? 'no open operation' : `an open ${pending.invoke.f} (line ${pending.invoke.line})`;
      return fault(
        `${type} of a ${f}, but process ${process} has ${has}`,
        `add the ':invoke ${f}' that this one completes, or remove it`,
      );
    }
    pending.completion = event;
    pending.completedAt = this.events;
    return undefined;
  }
}
