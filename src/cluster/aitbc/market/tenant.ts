import type { Us } from '../../../sim/time.ts';
import { failureOf } from '../../infrastructure/runtime/failure.ts';
import type { Method } from '../../infrastructure/runtime/packet.ts';
import { sleep, type Task } from '../../infrastructure/runtime/tasks.ts';
import { ACCOUNTS, FUNDS, TRANSFER } from '../chain/block.ts';
import { ApiClient, REQUEST_TIMEOUT_US } from './api-client.ts';
import { CANCEL, LOG_IN, OFFERS, RESERVE, SESSION_US, SUBMIT } from './protocol.ts';

const DRAW = { think: 0, cancel: 1, from: 2, to: 3, amount: 4 } as const;

/** A customer: submits jobs and cancels a few, reads offers, reserves a GPU and pays on the chain, in turn. */
export class Tenant extends ApiClient {
  private session = '';
  private renewUs: Us = 0;
  private lastJob = '';

  probe(): void {
    this.spawn(this.operation(this.submit()));
  }

  protected override *main(): Task {
    const { thinkUsMin, thinkUsMax, operationsMax } = this.load.workload;
    for (let turn = this.host.id; ; turn++) {
      yield* sleep(Math.max(1, this.draw(DRAW.think, thinkUsMin, thinkUsMax)));
      if (!this.load.isActive || (operationsMax > 0 && this.acknowledged >= operationsMax)) return;
      if (this.host.monotonicUs() >= this.renewUs) yield* this.operation(this.logIn());
      yield* this.operation(this.next(turn % 6));
    }
  }

  private *next(turn: number): Task {
    if (turn === 0) yield* this.submit();
    else if (turn === 2) yield* this.transfer();
    else if (turn === 4) yield* this.reserve();
    else if (turn === 1 && this.load.cancels && this.draw(DRAW.cancel, 0, 3) === 0)
      yield* this.signed(CANCEL, { job: this.lastJob });
    else yield* this.signed(OFFERS, {});
  }

  private *logIn(): Task {
    this.session = '';
    this.session = yield* this.ask(LOG_IN, null);
    this.renewUs = this.host.monotonicUs() + SESSION_US / 2;
  }

  private *submit(): Task {
    const intent = this.operationId();
    this.lastJob = yield* this.insist(() => this.signed(SUBMIT, { intent }));
    this.around.tell({ kind: 'job-accepted', job: this.lastJob });
  }

  private *reserve(): Task {
    const { host } = this;
    const startUs = host.monotonicUs();
    if (yield* this.signed(RESERVE, {}))
      this.around.tell({ kind: 'reserved', tenant: host.id, tookUs: host.monotonicUs() - startUs });
  }

  private *transfer(): Task {
    const [from, to] = [this.draw(DRAW.from, 0, ACCOUNTS - 1), this.draw(DRAW.to, 0, ACCOUNTS - 1)];
    const transfer = { id: this.operationId(), from, to, amount: this.draw(DRAW.amount, 1, FUNDS) };
    yield* this.call(this.around.route('blockchain-node', this.host.id), TRANSFER, transfer, REQUEST_TIMEOUT_US);
    this.around.tell({ kind: 'transfer-accepted', transfer: transfer.id });
  }

  private *signed<Rest, Answer>(about: Method<Rest & { readonly session: string }, Answer>, rest: Rest): Task<Answer> {
    const session = this.host.monotonicUs() < this.renewUs ? this.session : '';
    try {
      return yield* this.ask(about, { session, ...rest });
    } catch (thrown) {
      if (failureOf(thrown).code === '401') {
        this.around.tell({ kind: 'session-refused', session });
        this.renewUs = 0;
      }
      throw thrown;
    }
  }

  private operationId(): string {
    return `${this.host.id}.${this.host.incarnation}.${this.begun}`;
  }
}
