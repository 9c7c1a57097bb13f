import type { WorkloadPlan } from '../../plan/plan.ts';
import type { Host, Message, Process } from '../../sim/api.ts';
import { message, PRIMARY, type Tell } from './protocol.ts';

const TIMER = { think: 0, retry: 1 } as const;

/** Adds one, asks again until it is answered, pauses, and adds the next. */
export class Client implements Process {
  /** The count that it waits for; 0: none. */
  request = 0;
  acknowledged = 0;
  private count = 0;
  private readonly host: Host;
  private readonly workload: WorkloadPlan;
  private readonly isActive: () => boolean;
  private readonly tell: Tell;

  constructor(host: Host, workload: WorkloadPlan, isActive: () => boolean, tell: Tell) {
    this.host = host;
    this.workload = workload;
    this.isActive = isActive;
    this.tell = tell;
  }

  add(): void {
    this.request = this.count + 1;
    this.tell({ kind: 'asked' });
    this.ask();
  }

  onStart(): void {
    this.think();
  }

  onMessage(_from: number, { id1: count }: Message): void {
    if (this.request === 0 || count < this.request) return;
    this.count = count;
    this.request = 0;
    this.acknowledged++;
    this.host.cancelTimer(TIMER.retry);
    this.tell({ kind: 'answered', client: this.host.id, count });
    this.think();
  }

  onTimer(timer: number): void {
    const { operationsMax } = this.workload;
    if (timer === TIMER.retry) this.ask();
    else if (this.isActive() && (operationsMax === 0 || this.acknowledged < operationsMax)) this.add();
  }

  onDisk(): void {}

  private think(): void {
    this.host.setTimer(TIMER.think, this.workload.thinkUsMin, this.workload.thinkUsMax, this.count);
  }

  private ask(): void {
    const { host, workload, request } = this;
    host.send(PRIMARY, message('add', host.id, request));
    host.setTimer(TIMER.retry, workload.retryUs, workload.retryUs, request);
  }
}
