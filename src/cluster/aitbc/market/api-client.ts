import type { ClientLook } from '../../../engine/look.ts';
import type { WorkloadPlan } from '../../../plan/plan.ts';
import type { Host } from '../../../sim/api.ts';
import { DOMAIN, mix3, scale } from '../../../sim/mix.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import { Failure } from '../../infrastructure/runtime/failure.ts';
import type { Method } from '../../infrastructure/runtime/packet.ts';
import { Service } from '../../infrastructure/runtime/service.ts';
import { attempt, retry, type Task } from '../../infrastructure/runtime/tasks.ts';
import type { PodEnvironment } from '../pod-environment.ts';

/** What the run asks of clients, and hears of them. */
export interface Load {
  readonly workload: WorkloadPlan;
  /** False once clients only finish what they have begun. */
  readonly isActive: boolean;
  /** Whether tenants cancel some of their jobs. */
  readonly cancels: boolean;
  invokes(): void;
  returns(client: number): void;
  /** One attempt at the API has ended. */
  measure(tookUs: Us, hasFailed: boolean): void;
}

export const REQUEST_TIMEOUT_US: Us = 10 * SECOND;
const RETRIES = { attempts: Number.POSITIVE_INFINITY, pauseUs: SECOND, pauseUsMax: 4 * SECOND } as const;

/** What tenants and miners have in common: they come from outside, through the ingress. */
export class ApiClient extends Service implements ClientLook {
  request = 0;
  acknowledged = 0;
  protected readonly around: PodEnvironment;
  protected readonly load: Load;
  protected begun = 0;

  constructor(host: Host, around: PodEnvironment, load: Load) {
    super(host);
    this.around = around;
    this.load = load;
  }

  /** Counts a task as one operation of the run. */
  protected *operation(task: Task): Task {
    this.request = ++this.begun;
    this.load.invokes();
    const outcome = yield* attempt(task);
    this.request = 0;
    if (outcome instanceof Failure) return;
    this.acknowledged++;
    this.load.returns(this.host.id);
  }

  protected *ask<Request, Answer>(about: Method<Request, Answer>, request: Request): Task<Answer> {
    const { host } = this;
    const startUs = host.monotonicUs();
    const answer = yield* attempt(
      this.call(this.around.route('coordinator', host.id), about, request, REQUEST_TIMEOUT_US),
    );
    const tookUs = host.monotonicUs() - startUs;
    this.load.measure(tookUs, answer instanceof Failure);
    if (tookUs > SECOND) host.reached('request-slow');
    if (!(answer instanceof Failure)) return answer;
    host.reached('request-failed');
    throw answer;
  }

  /** Again after 1, 2 and then every 4 seconds. */
  protected insist<Answer>(begin: () => Task<Answer>): Task<Answer> {
    return retry(RETRIES, begin);
  }

  /** Keyed by the operation (R20). */
  protected draw(purpose: number, min: number, max: number): number {
    return scale(mix3(this.around.seed, DOMAIN.clientOperation, this.host.id, this.begun, purpose), min, max);
  }
}
