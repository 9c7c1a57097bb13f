/** The kubelet's probes of a user's services. They are real requests, sent from the monitor's host. */
import type { Steps } from '../../../platform/host/tool.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { Probe } from '../../../system/definition/containers.ts';
import { exchange } from '../http.ts';
import { inBackground, Link } from '../link.ts';
import { machineAt, type Service, type Site, serviceOn } from '../site.ts';

/** Kubernetes' default `terminationGracePeriodSeconds`. */
const GRACE_US: Us = 30 * SECOND;

/** One probe of one container. */
interface Worker {
  readonly life: number;
  dueUs: Us;
  passes: boolean;
  failures: number;
  /** When a failed liveness probe ends its grace period. */
  killUs?: Us;
}

export class Prober {
  /** The port on which a service was first seen listening. */
  readonly ports = new Map<Service, number>();
  private readonly site: Site;
  private readonly onUnhealthy: (machine: Machine) => void;
  private readonly workers = new Map<string, Worker>();

  constructor(site: Site, onUnhealthy: (machine: Machine) => void) {
    this.site = site;
    this.onUnhealthy = onUnhealthy;
  }

  /** Without a probe a container is ready while it runs, whether or not it listens or answers. */
  isReady(machine: Machine): boolean {
    const service = serviceOn(this.site, machine)!;
    const [port] = this.site.kernel(machine)?.sockets.ports ?? [];
    if (port !== undefined && !this.ports.has(service)) this.ports.set(service, port);
    const { readiness } = service.container;
    // The first pods of a run stand for pods that have been ready for long.
    return readiness === undefined || this.work('readiness', machine, readiness, machine.startedUs === 0).passes;
  }

  /** A container that has failed its probe gets SIGTERM, and counts as dead when it has outlasted its grace period. */
  isAlive(machine: Machine): boolean {
    const { liveness } = serviceOn(this.site, machine)!.container;
    if (liveness === undefined) return true;
    const { nowUs } = this.site.engine.world;
    const worker = this.work('liveness', machine, liveness, true);
    if (!worker.passes && worker.killUs === undefined) {
      worker.killUs = nowUs + GRACE_US;
      this.onUnhealthy(machine);
      if (!machine.paused) this.site.terminate(machine);
    }
    return nowUs < (worker.killUs ?? Infinity);
  }

  /** Sends the next request when it is due. One success passes, and `failureThreshold` failures in a row fail. */
  private work(kind: string, machine: Machine, probe: Probe, passesAtFirst: boolean): Worker {
    const { engine } = this.site;
    const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = probe;
    const { id, incarnation: life, startedUs } = machine;
    const key = `${id} ${kind}`;
    if (this.workers.get(key)?.life !== life)
      this.workers.set(key, {
        life,
        dueUs: startedUs + initialDelaySeconds * SECOND,
        passes: passesAtFirst,
        failures: 0,
      });
    const worker = this.workers.get(key)!;
    if (engine.world.nowUs < worker.dueUs) return worker;
    worker.dueUs = engine.world.nowUs + periodSeconds * SECOND;
    const count = (passed: boolean): void => {
      worker.failures = passed ? 0 : worker.failures + 1;
      worker.passes = passed || (worker.passes && worker.failures < failureThreshold);
    };
    inBackground(engine, this.ask(machine, probe, count));
    return worker;
  }

  private *ask(machine: Machine, probe: Probe, done: (passed: boolean) => void): Steps<void> {
    const { site } = this;
    const { port, path, timeoutSeconds = 1 } = probe;
    const endUs = site.engine.world.nowUs + timeoutSeconds * SECOND;
    const link = yield* Link.open(site, machineAt(site, site.monitor), machine, port, endUs);
    const request = {
      method: 'GET',
      path,
      query: '',
      headers: [],
      body: '',
      authority: `${machine.name}:${port}`,
      agent: 'kube-probe/1.34',
      isSecure: false,
    };
    const answer = typeof link === 'string' ? null : yield* exchange(link, request, endUs);
    done(answer !== null && answer.code >= 200 && answer.code < 400);
  }
}
