import { SECOND, type Us } from '../../../sim/time.ts';
import { Failure } from '../../infrastructure/runtime/failure.ts';
import { attempt, sleep, type Task } from '../../infrastructure/runtime/tasks.ts';
import { ApiClient } from './api-client.ts';
import { type Claim, DELIVER, POLL } from './protocol.ts';

const POLL_US: Us = 3 * SECOND;
/** More polls than one life of a miner makes. */
const POLLS_MAX = 1_000_000;

/** Polls, runs one job at a time, and delivers its result. It keeps nothing on its disk. */
export class Miner extends ApiClient {
  protected override *main(): Task {
    const { id: miner, incarnation } = this.host;
    yield* sleep(this.draw(0, SECOND, POLL_US));
    for (let claim = incarnation * POLLS_MAX; ; claim++) {
      const job = yield* attempt(this.ask(POLL, { miner, claim }));
      if (job === '') this.around.tell({ kind: 'miner-idle', miner });
      if (job === '' || job instanceof Failure) yield* sleep(POLL_US);
      else yield* this.operation(this.run({ job, miner, claim }));
    }
  }

  private *run(result: Claim & { readonly job: string }): Task {
    const { around } = this;
    const { job, miner } = result;
    around.tell({ kind: 'job-begun', job, miner });
    yield* sleep(this.draw(0, around.settings.jobUs, 2 * around.settings.jobUs));
    let isTaken = yield* attempt(this.ask(DELIVER, result));
    if (isTaken instanceof Failure) {
      if (around.guards.waives('result-retry')) throw isTaken;
      isTaken = yield* this.insist(() => this.ask(DELIVER, result));
      this.host.reached('result-delivered-late');
    }
    around.tell({ kind: 'result-answered', job, isTaken });
  }
}
