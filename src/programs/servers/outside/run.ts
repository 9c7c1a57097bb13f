import type { FaultPlan } from '../../../plan/plan.ts';
import { CONFLICT } from '../../../plan/requests.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import { hostAmong } from '../../kernel/packet.ts';
import { PartialDeletion } from './batch-deletion.ts';
import { classOf, identityOf, objectsOf, withErrorBody } from './classes.ts';
import { PARTIAL_DELETION, type Protocol } from './faults.ts';
import { type AroundOutside, Hits } from './hits.ts';
import { type Holdable, Holds } from './holds.ts';
import { Pages, type Rewritten } from './pages.ts';
import type { Instruction, OutsideRequest, Question } from './protocol.ts';
import { consequenceOf, eventOf, lineOf, Namings } from './words.ts';

type Entry = { -readonly [Key in keyof OutsideRequest]: OutsideRequest[Key] };

/** A request from its arrival until its answer has left. */
interface Exchange extends Holdable {
  readonly entry: Entry;
  readonly arrivedUs: Us;
  /** The faults that have hit it, and the one behind whose held write it has waited. */
  readonly faults: FaultPlan[];
  behind?: FaultPlan | undefined;
  deletion?: PartialDeletion;
}

/** The first version of a list may have no query at all. */
const BUCKET_PATH = /^\/[^/]+\/?$/;

/** An outside host in one run: it decides about faults, and keeps the requests that took effect. */
export class OutsideRun {
  /** In the order in which the handler or the server got them. */
  readonly requests: Entry[] = [];
  readonly machine: Machine;
  readonly protocol: Protocol;
  readonly hits: Hits;
  /** Set in a trial of the search for races. It hears each request that has been done, and may have its connection reset. */
  losesAnswer: ((request: OutsideRequest) => boolean) | undefined;
  private readonly around: AroundOutside;
  private readonly holds: Holds;
  private readonly namings = new Namings();
  private readonly arrived: Exchange[] = [];
  /** The changes that have arrived, and that nobody has answered yet. */
  private readonly changing = new Set<Exchange>();
  private readonly pages: Pages;
  /** After a 409 for the completion of an upload, S3 demands a new upload. */
  private readonly lostUploads = new Set<string>();

  constructor(around: AroundOutside, host: number, protocol: Protocol) {
    this.around = around;
    this.machine = around.world.machines[host]!;
    this.protocol = protocol;
    this.hits = new Hits(around, this.machine, protocol);
    this.holds = new Holds(around);
    this.pages = new Pages(around.world.seed);
  }

  answer(question: Question): Instruction {
    if (question.step === 'arrives') return this.arrive(question);
    if (question.step === 'no-handler')
      return this.reject(
        'its file exports no handler',
        'export default a function from Request to Response, an object with `fetch`, or a list of MSW handlers',
      );
    const exchange = this.arrived[question.id]!;
    const { entry } = exchange;
    if (question.step === 'unhandled')
      return this.reject(`no handler answers ${entry.method} ${entry.url} from ${entry.client}`, 'add one to its file');
    if (question.step === 'waits') return this.holds.isHeld(exchange) ? { isHeld: true } : {};
    if (question.step === 'answers') return this.leave(exchange, question);
    if (question.step === 'begins') this.requests.push(Object.assign(entry, { atUs: this.around.world.nowUs }));
    else if (question.step === 'ends') entry.response = { status: entry.response!.status, body: question.body };
    else for (const fault of exchange.faults.splice(0)) this.hits.finish(fault);
    return {};
  }

  /** The number of the host that has this address, or -1. */
  hostAt(address: string): number {
    return hostAmong(this.around.world.machines, address.replace('::ffff:', ''), this.machine.id);
  }

  reject(problem: string, remedy: string): Instruction {
    this.around.reject(this.machine.name, problem, remedy);
    return {};
  }

  private arrive({ from, method, url, headers, body }: Question & { step: 'arrives' }): Instruction {
    const { machines, nowUs } = this.around.world;
    const sender = this.hostAt(from);
    const [client, path] = [machines[sender]?.name ?? '', new URL(url).pathname];
    const entry: Entry = { method, url, path, headers, body, client, atUs: 0, response: null, fault: null };
    const kind = classOf(entry, this.protocol);
    const objects = objectsOf(entry, kind.operation);
    const identity = identityOf(entry, kind);
    const exchange: Exchange = { entry, sender, kind, identity, objects, arrivedUs: nowUs, faults: [] };
    const id = this.arrived.push(exchange) - 1;
    const upload = new URL(url).searchParams.get('uploadId');
    if (upload !== null && this.lostUploads.has(upload) && kind.operation !== 'AbortMultipartUpload') {
      this.note(exchange, '404, because its upload has had a 409', { isOver: true });
      this.around.onHit?.(sender, this.machine.id, true);
      return { ...withErrorBody({ status: 404 }, this.protocol), id };
    }
    exchange.behind = this.holds.join(exchange);
    const fault = exchange.behind ? undefined : this.hits.before(exchange, this.isOverlapping(exchange));
    const instruction: Instruction = exchange.behind ? { isHeld: true } : this.suffer(exchange, fault);
    if (fault?.kind === CONFLICT && upload !== null) this.lostUploads.add(upload);
    if (fault !== undefined && instruction.isHeld) this.holds.begin(exchange, fault);
    const refusal = instruction.status ?? (instruction.connection && 'the connection is reset');
    if (refusal !== undefined) this.note(exchange, `${refusal}, and nothing is done`, { isOver: true });
    else if (instruction.delayMs !== undefined) this.note(exchange, `waits for ${instruction.delayMs} ms`);
    else if (instruction.isHeld) this.note(exchange, 'is held');
    if (refusal === undefined && kind.sort !== 'read') this.changing.add(exchange);
    return { ...instruction, ...this.paging(exchange), id };
  }

  private isOverlapping({ kind, objects: [object] }: Exchange): boolean {
    return kind.sort === 'conditional write' && [...this.changing].some(({ objects }) => objects.includes(object!));
  }

  private paging({ entry, kind }: Exchange): Instruction {
    const mayBeList = kind.operation === 'ListObjects' || (entry.method === 'GET' && BUCKET_PATH.test(entry.path));
    if (!mayBeList || !this.around.shortensPages(this.machine.id)) return {};
    return { needsBody: true, instead: this.pages.insteadOf(entry) };
  }

  private leave(exchange: Exchange, { status, etag, body }: Question & { step: 'answers' }): Instruction {
    const { entry } = exchange;
    entry.response = { status, body: '' };
    this.changing.delete(exchange);
    if (this.protocol !== 'api') this.holds.onAnswer(exchange, status);
    const rewritten = body === undefined ? undefined : this.rewrite(exchange, status, body);
    const instruction: Instruction = this.losesAnswer?.(entry)
      ? { connection: 'reset' }
      : this.suffer(exchange, this.hits.after(exchange));
    this.note(exchange, `${status}${rewritten?.words ?? ''}${consequenceOf(instruction)}`, {
      isOver: true,
      etag,
      isShortPage: rewritten?.isShortPage === true,
    });
    return { ...instruction, ...(rewritten && { rewritten: rewritten.body }) };
  }

  private rewrite({ entry, sender, deletion }: Exchange, status: number, body: string): Rewritten | undefined {
    if (deletion !== undefined) return deletion.result(status === 200 ? body : undefined);
    return status === 200 ? this.pages.rewrite(entry, sender, body) : undefined;
  }

  private suffer(exchange: Exchange, fault: FaultPlan | undefined): Instruction {
    if (fault === undefined) return {};
    exchange.entry.fault = fault.kind;
    exchange.faults.push(fault);
    return fault.kind === PARTIAL_DELETION ? this.deleteInPart(exchange) : this.hits.instructionOf(fault);
  }

  private deleteInPart(exchange: Exchange): Instruction {
    const { entry, kind } = exchange;
    const deletion = new PartialDeletion(entry, this.around.world.seed);
    if (deletion.rest === undefined) return { status: 200, type: 'application/xml', body: deletion.result().body };
    Object.assign(entry, deletion.rest);
    Object.assign(exchange, { deletion, objects: objectsOf(entry, kind.operation) });
    return { instead: deletion.rest, needsBody: true };
  }

  private note(exchange: Exchange, outcome: string, { isOver = false, etag = '', isShortPage = false } = {}): void {
    const { entry, kind, arrivedUs, behind } = exchange;
    if (!this.around.world.trace.recording) return;
    const hasWritten = isOver && kind.isWrite && entry.response !== null && entry.response.status < 300;
    const names = hasWritten ? this.namings.of(entry) : [];
    const facts = {
      sentUs: arrivedUs,
      outcome,
      etag,
      names,
      fault: entry.fault ?? behind?.kind ?? '',
      ...(isShortPage && { isShortPage }),
    };
    const event = isOver && this.protocol !== 'api' ? eventOf(entry, kind, facts) : undefined;
    this.machine.traceLine(this.machine.name, lineOf(entry, this.protocol, outcome), event);
  }
}
