import { SECOND, type Us } from '../../sim/time.ts';
import type { PodProbe } from '../definition/pods.ts';
import type { Attempt } from './actions.ts';

/** A stopped process answers nothing. */
const SILENCE: Attempt = { outcome: () => undefined, cancel() {} };

/** The time within which a healthy container has passed this probe. */
export function passingUs(probe: PodProbe | undefined): Us {
  if (probe === undefined) return 0;
  const { initialDelaySeconds = 0, periodSeconds = 10, successThreshold = 1 } = probe;
  return (initialDelaySeconds + successThreshold * periodSeconds) * SECOND;
}

/** A run does not wait for the first result of a liveness probe that begins after more than a minute. */
export const awaitedUs = (liveness: PodProbe | undefined): Us =>
  (liveness?.initialDelaySeconds ?? 0) > 60 ? 0 : passingUs(liveness);

/** One probe in one life of a container. It follows pkg/kubelet/prober/worker.go of Kubernetes. */
export class Probe {
  /** Undefined until a threshold has been reached. */
  passes: boolean | undefined;
  /** What went wrong in the latest attempt; '' if nothing did. */
  failure = '';
  readonly spec: PodProbe;
  private alike = 0;
  private dueUs: Us;
  private attempt: (Attempt & { readonly endUs: Us }) | undefined;

  /** The kubelet first sees a container about a second after its start. */
  constructor(spec: PodProbe, startedUs: Us) {
    this.spec = spec;
    this.dueUs = startedUs + Math.max(1, spec.initialDelaySeconds ?? 0) * SECOND;
  }

  /** `begin` is undefined while the programs of the host are stopped. */
  poll(nowUs: Us, begin: ((spec: PodProbe) => Attempt) | undefined): void {
    const { periodSeconds = 10, timeoutSeconds = 1 } = this.spec;
    const { attempt } = this;
    if (attempt === undefined) {
      if (nowUs < this.dueUs) return;
      this.dueUs = nowUs + periodSeconds * SECOND;
      this.attempt = { ...(begin?.(this.spec) ?? SILENCE), endUs: nowUs + timeoutSeconds * SECOND };
      return;
    }
    const outcome = attempt.outcome();
    if (outcome === undefined && nowUs < attempt.endUs) return;
    this.cancel();
    this.count(outcome ?? `has had no answer within ${timeoutSeconds} s`);
  }

  cancel(): void {
    this.attempt?.cancel();
    this.attempt = undefined;
  }

  private count(failure: string): void {
    const { failureThreshold = 3, successThreshold = 1 } = this.spec;
    const passed = failure === '';
    this.alike = passed === (this.failure === '') ? this.alike + 1 : 1;
    this.failure = failure;
    if (this.alike >= (passed ? successThreshold : failureThreshold)) this.passes = passed;
  }
}
