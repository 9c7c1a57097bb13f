import type { FaultPlan } from '../../../plan/plan.ts';
import { UserError } from '../../../plan/user-error.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { World } from '../../../sim/world.ts';
import { hostAmong } from '../../kernel/packet.ts';
import type { ServerFaults } from '../faults.ts';
import { AFTER, BEFORE, OUTSIDE_FAULTS } from './faults.ts';
import type { Instruction, OutsideRequest, Question } from './protocol.ts';

type Entry = { -readonly [Key in keyof OutsideRequest]: OutsideRequest[Key] };

const BODY_SHOWN_MAX = 60;

/** An outside API in one run: it decides about faults, and keeps the requests that took effect. */
export class OutsideRun {
  /** In the order in which the handler was called. */
  readonly requests: Entry[] = [];
  readonly machine: Machine;
  /** Set in a trial of the search for races. It hears each request that has been done, and may have its connection reset. */
  losesAnswer: ((request: OutsideRequest) => boolean) | undefined;
  private readonly world: World;
  private readonly faults: ServerFaults;
  private readonly abandon: (error: UserError) => void;
  private readonly arrived: Entry[] = [];
  /** Faults that hit further requests, by point and class. */
  private readonly streaks = new Map<string, { fault: FaultPlan; left: number }>();

  constructor(world: World, host: number, faults: ServerFaults, abandon: (error: UserError) => void) {
    this.world = world;
    this.machine = world.machines[host]!;
    this.faults = faults;
    this.abandon = abandon;
    faults.targets.set(host, { faults: OUTSIDE_FAULTS, inject: () => false, heal() {} });
  }

  answer(question: Question): Instruction {
    if (question.step === 'arrives') return this.arrive(question);
    if (question.step === 'no-handler')
      return this.reject(
        'its file exports no handler',
        'export default a function from Request to Response, an object with `fetch`, or a list of MSW handlers',
      );
    const entry = this.arrived[question.id]!;
    if (question.step === 'unhandled')
      return this.reject(`no handler answers ${entry.method} ${entry.url} from ${entry.client}`, 'add one to its file');
    if (question.step === 'begins') this.requests.push(Object.assign(entry, { atUs: this.world.nowUs }));
    else if (question.step === 'ends') entry.response = { status: entry.response!.status, body: question.body };
    else {
      entry.response = { status: question.status, body: '' };
      const instruction: Instruction = this.losesAnswer?.(entry) ? { connection: 'reset' } : this.pass(AFTER, entry);
      this.note(entry, `${question.status}${consequenceOf(instruction)}`);
      return instruction;
    }
    return {};
  }

  private arrive({ from, method, url, headers, body }: Question & { step: 'arrives' }): Instruction {
    const client =
      this.world.machines[hostAmong(this.world.machines, from.replace('::ffff:', ''), this.machine.id)]?.name ?? '';
    const path = new URL(url).pathname;
    const entry: Entry = { method, url, path, headers, body, client, atUs: 0, response: null, fault: null };
    const instruction = this.pass(BEFORE, entry);
    if (instruction.status !== undefined) this.note(entry, `${instruction.status}, and nothing is done`);
    else if (instruction.delayMs !== undefined) this.note(entry, `waits for ${instruction.delayMs} ms`);
    return { ...instruction, id: this.arrived.push(entry) - 1 };
  }

  private pass(point: string, entry: Entry): Instruction {
    const what = classOf(entry);
    const key = `${point} ${what}`;
    const begun = this.faults.pass(this.machine.id, point, what, this.world.machine(entry.client)?.id ?? -1);
    if (begun !== undefined) this.streaks.set(key, { fault: begun, left: Number(begun.params['times'] ?? 1) });
    const streak = this.streaks.get(key);
    if (streak === undefined || streak.left-- <= 0) return {};
    const { kind, params } = streak.fault;
    entry.fault = kind;
    return OUTSIDE_FAULTS.find((each) => each.kind === kind)!.instruction(params);
  }

  private note({ client, method, url, headers, body }: Entry, outcome: string): void {
    if (!this.world.trace.recording) return;
    const { pathname, search } = new URL(url);
    const key = headers['idempotency-key'];
    const parts = [method, pathname + search, bodyText(body), key === undefined ? '' : `(idempotency key ${key})`];
    this.machine.traceLine(this.machine.name, `${client}: ${parts.filter(Boolean).join(' ')} -> ${outcome}`);
  }

  private reject(problem: string, remedy: string): Instruction {
    this.abandon(new UserError(`outside ${this.machine.name}: ${problem} (seed ${this.world.seed >>> 0})`, remedy));
    return {};
  }
}

/** The method and the path without its ids, as in `POST /v1/charges/*`. */
function classOf({ method, path }: Entry): string {
  const segments = path.split('/').slice(0, 5);
  return `${method} ${segments.map((each) => (/^(v\d+|[a-z._-]{0,30})$/i.test(each) ? each : '*')).join('/')}`;
}

function bodyText(body: string): string {
  const line = body.replace(/\s+/g, ' ').trim();
  if (/[\p{Cc}\uFFFD]/u.test(line)) return '(binary data)';
  return line.length > BODY_SHOWN_MAX ? `${line.slice(0, BODY_SHOWN_MAX)}...` : line;
}

function consequenceOf({ delayMs, status, connection }: Instruction): string {
  if (delayMs !== undefined) return `, ${delayMs} ms late`;
  if (status !== undefined) return `, but the client gets ${status}`;
  if (connection === undefined) return '';
  return connection === 'reset' ? ', but the connection is reset' : ', but the answer is never sent';
}
