/** The kubelet's probes of a user's services. They are real requests, sent from the monitor's host. */
import type { Steps } from '../../../platform/host/tool.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import { exchange } from '../http.ts';
import { inBackground, Link } from '../link.ts';
import { machineAt, type Probe, type Service, type Site, serviceOn } from '../site.ts';

/** Kubernetes' default `timeoutSeconds`. The period is shorter than its default, so that a new pod is soon ready. */
const TIMEOUT_US: Us = SECOND;
const PERIOD_US: Us = 5 * SECOND;

export class Prober {
  /** The port on which a service was first seen listening. */
  readonly ports = new Map<Service, number>();
  private readonly site: Site;
  private readonly latest = new Map<string, { readonly life: number; readonly atUs: Us; passed: boolean }>();

  constructor(site: Site) {
    this.site = site;
  }

  /** Without a probe, a service that has ever listened is ready while it does, and any other while it runs. */
  isReady(machine: Machine): boolean {
    const service = serviceOn(this.site, machine)!;
    const [port] = this.site.kernel(machine)?.sockets.ports ?? [];
    if (port !== undefined && !this.ports.has(service)) this.ports.set(service, port);
    const { readiness } = service.container;
    return readiness === undefined ? port !== undefined || !this.ports.has(service) : this.passes(machine, readiness);
  }

  isAlive(machine: Machine): boolean {
    const { liveness } = serviceOn(this.site, machine)!.container;
    return liveness === undefined || this.passes(machine, liveness);
  }

  /** The result of the last request that has ended. The next one is sent when it is due. */
  private passes(machine: Machine, probe: Probe): boolean {
    const { engine } = this.site;
    const { nowUs } = engine.world;
    const key = `${machine.id} ${probe.port}${probe.path}`;
    const last = this.latest.get(key);
    const isOwn = last?.life === machine.incarnation;
    if (isOwn && nowUs - last.atUs < PERIOD_US) return last.passed;
    const next = { life: machine.incarnation, atUs: nowUs, passed: isOwn && last.passed };
    this.latest.set(key, next);
    inBackground(
      engine,
      this.ask(machine, probe, (passed) => Object.assign(next, { passed })),
    );
    return next.passed;
  }

  private *ask(machine: Machine, { port, path }: Probe, done: (passed: boolean) => void): Steps<void> {
    const { site } = this;
    const endUs = site.engine.world.nowUs + TIMEOUT_US;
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
