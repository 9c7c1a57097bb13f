import { checkLinearizability } from '../../../engine/histories/search/linearizability.ts';
import { NEVER_RETURNED, type SequentialModel } from '../../../engine/histories/sequential-model.ts';
import type { Report } from '../../../engine/property.ts';
import type { Item } from '../cluster.ts';
import type { Call, Result } from '../observe.ts';

const STEPS_MAX = 2_000_000;

/** `lease` names the call that gave the key its time to live; 0: it has none. */
type State = { readonly value: string; readonly version: number; readonly lease: number } | null;

/** `restore` sets a key as a backup had it. `expire` may strike at any time after its lease: when is INV-TTL's matter. */
interface Input extends Pick<Call, 'key' | 'value' | 'version'> {
  readonly op: Call['op'] | 'restore' | 'expire';
  readonly lease: number;
}

export interface Recorded {
  readonly client: number;
  readonly input: Input;
  readonly callSeq: number;
  output: Result | undefined;
  returnSeq: number;
}

function next(state: State, { op, value, version, lease }: Input): State {
  switch (op) {
    case 'get':
      return state;
    case 'put':
      return { value, version: (state?.version ?? 0) + 1, lease };
    case 'cas':
      return state?.version === version ? { value, version: version + 1, lease } : state;
    case 'delete':
      return null;
    case 'set-ttl':
      return state && { ...state, lease };
    case 'restore':
      return { value, version, lease };
    case 'expire':
      return state?.lease === lease ? null : state;
  }
}

/** The general `kv` model knows neither versions nor expiry. Every answer here tells what the key holds afterwards. */
const MODEL: SequentialModel<State, Input, Result> = {
  init: () => null,
  step(before, input, output) {
    const state = next(before, input);
    if (output === undefined) return { ok: true, state };
    const { code, item } = output;
    const isCodeRight = input.op !== 'cas' || (code === 200) === (state !== before);
    return { ok: isCodeRight && item?.value === state?.value && item?.version === state?.version, state };
  },
  stateKey: (state) => (state === null ? '' : `${state.version} ${state.lease} ${state.value}`),
  partition: ({ key }) => key,
  observes: ({ op }, output) => op === 'get' || output?.code === 409,
  twinKey: ({ op }, output) => (op === 'delete' && output === undefined ? op : undefined),
};

/**
 * INV-LIN, over all calls but stale reads. They are taken down where a server accepts and answers them: within what the
 * client saw, so that a legal order here is one there, and with an operator's among them.
 */
export class Linearizable {
  isUndecided = false;
  private readonly report: Report;
  private readonly calls = new Map<number, Recorded>();
  /** The values of the writes that were committed, or reached the store of a single node, and the sequence number of each. */
  private readonly written: string[] = [];
  private readonly writtenSeqs: number[] = [];
  /** By value: the place in `written` of the write that found it expired. */
  private readonly expired = new Map<string, number>();
  private seq = 0;

  constructor(report: Report) {
    this.report = report;
  }

  /** Whether a call whose outcome nobody knows may have turned `held` into `found`. Any call may remove what has expired. */
  mayHaveLeft(key: string, held: Item | undefined, found: Item | undefined): boolean {
    const open = [...this.calls.values()].filter(({ input, output }) => input.key === key && output === undefined);
    return open.some(({ input: { op, value, lease } }) => {
      if (found === undefined) return op === 'delete' || lease !== 0 || held?.expiresUs !== 0;
      return found.value === (op === 'set-ttl' ? held?.value : value);
    });
  }

  onCall(client: number, { op, key, value, version, ttlUs, isStale }: Call): number {
    return isStale ? 0 : this.begin(client, { op, key, value, version, lease: ttlUs > 0 ? this.seq + 1 : 0 });
  }

  onAnswer(number: number, result: Result): void {
    const call = this.calls.get(number);
    if (call === undefined || result.code === 500) return;
    if (result.code === 503) this.calls.delete(number);
    call.output = result;
    call.returnSeq = ++this.seq;
  }

  onWritten(value: string): void {
    this.written.push(value);
    this.writtenSeqs.push(this.seq);
  }

  onExpired(value: string): void {
    this.expired.set(value, this.written.length);
  }

  /** Judges the history so far, and begins another with these items. */
  restart(items: ReadonlyMap<string, Item>): void {
    this.judge();
    this.calls.clear();
    for (const [key, item] of items) {
      const number = this.begin(0, { ...item, op: 'restore', key, lease: item.expiresUs === 0 ? 0 : this.seq + 1 });
      this.onAnswer(number, { code: 200, item, source: 'none' });
    }
  }

  /** With an expiry for each time to live, and without reads that nobody saw. */
  history(): Recorded[] {
    const history = [...this.calls.values()].filter(({ input, output }) => input.op !== 'get' || output !== undefined);
    for (const { client, input, callSeq } of history.filter((call) => call.input.lease !== 0)) {
      history.push({
        client,
        input: { ...input, op: 'expire' },
        callSeq,
        output: undefined,
        returnSeq: NEVER_RETURNED,
      });
    }
    return history;
  }

  judge(): void {
    const history = this.history();
    const limits = { stepsMax: STEPS_MAX + 10 * history.length };
    const isOpen = history.some(({ output }) => output === undefined);
    if (isOpen && checkLinearizability(MODEL, this.likely(history), limits).verdict === 'linearizable') return;
    const result = checkLinearizability(MODEL, history, limits);
    this.isUndecided ||= result.verdict === 'unknown';
    if (result.verdict !== 'illegal') return;
    const { input, output } = history[result.blocked]!;
    const args = {
      key: input.key,
      op: input.op,
      answered: shown(output?.item),
      held: shown(result.state ?? undefined),
    };
    this.report('INV-LIN', 'no-order', args);
  }

  /**
   * Dozens of concurrent writes make the search explode. Here each takes effect when it was committed, and one without an
   * answer otherwise never. An order of this history is one of the real history. It may accept, but never rejects (R14).
   */
  private likely(history: readonly Recorded[]): Recorded[] {
    const places = new Map(this.written.map((value, at) => [value, at]));
    return history.flatMap((call) => {
      const { input, output, callSeq, returnSeq } = call;
      if (input.value === '' || input.op === 'restore') return call;
      const at = (input.op === 'expire' ? this.expired : places).get(input.value);
      if (at === undefined) return output === undefined ? [] : call;
      const seq = this.writtenSeqs[at]! + (at + 1) / (this.written.length + 1);
      return seq > callSeq && seq < returnSeq ? { ...call, callSeq: seq, returnSeq: seq } : call;
    });
  }

  private begin(client: number, input: Input): number {
    this.calls.set(++this.seq, { client, input, callSeq: this.seq, output: undefined, returnSeq: NEVER_RETURNED });
    return this.seq;
  }
}

/** Clients fill their values up with dots. */
export function unpadded(value: string): string {
  return value.slice(0, 40).replace(/\.+$/, '');
}

/** Value and version. */
export function shown(item: Pick<Item, 'value' | 'version'> | undefined): string {
  return item === undefined ? 'nothing' : `${unpadded(item.value)}#${item.version}`;
}
