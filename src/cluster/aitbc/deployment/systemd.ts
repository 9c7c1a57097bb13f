import type { Engine } from '../../../engine/engine.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { Template, WorkloadSpec } from '../../host/kubernetes/objects.ts';
import type { Amounts } from '../../host/runtime.ts';
import type { App } from '../layout.ts';
import type { Deployment } from './deployment.ts';

/** The `CPUQuota` of the project's units. */
const QUOTA_MILLI_CPU = 500;
const MEASURE_US: Us = 15 * SECOND;

/** What drop-ins change of a unit. */
export interface Overrides {
  readonly limits: Partial<Amounts>;
  readonly env: ReadonlyMap<string, string>;
}

interface Installation {
  /** The checkout, and the unit as it is shipped. */
  shipped: Template;
  overrides: Overrides;
  running: Template;
}

/** A unit on each host, and no load balancer that would notice a dead one. */
export class Systemd implements Deployment {
  private readonly byApp = new Map<string, readonly Machine[]>();
  private readonly installations = new Map<Machine, Installation>();
  private readonly usage: (machine: Machine) => Amounts;

  constructor(workloads: readonly WorkloadSpec[], usage: Systemd['usage']) {
    this.usage = usage;
    for (const { app, hosts, replicas, template } of workloads) {
      const shipped = { ...template, limits: { ...template.limits, milliCpu: QUOTA_MILLI_CPU } };
      this.byApp.set(app, hosts.slice(0, replicas));
      for (const [nth, machine] of hosts.entries()) {
        machine.enabled = nth < replicas;
        this.installations.set(machine, { shipped, overrides: { limits: {}, env: new Map() }, running: shipped });
      }
    }
  }

  start(engine: Engine): void {
    for (const machine of [...this.byApp.values()].flat()) {
      machine.supervisor.policy = engine.plan.cluster.restart;
      machine.supervisor.delayUs = engine.plan.cluster.restartDelayUs;
      machine.start();
    }
    engine.repeat(MEASURE_US, () => {
      this.enforceMemory();
      return MEASURE_US;
    });
  }

  hostsOf(app: App): readonly Machine[] {
    return this.byApp.get(app) ?? [];
  }

  selected(service: App): readonly Machine[] {
    if (service !== 'postgresql') return this.hostsOf(service);
    return [...new Set(this.hostsOf('coordinator').flatMap((machine) => this.endpoints(service, machine)))];
  }

  /** No service stands between a coordinator and its database: `DATABASE_URL` names the host. */
  endpoints(service: App, caller?: Machine): readonly Machine[] {
    if (caller === undefined) return this.selected(service);
    const url = service === 'postgresql' ? this.templateOn(caller)?.env.get('DATABASE_URL') : undefined;
    if (url === undefined) return this.hostsOf(service);
    const host = /\/\/(?:.*@)?([\w-]+)/.exec(url)?.[1] ?? '';
    return this.byApp.get(host) ?? [...this.installations.keys()].filter(({ name }) => name === host);
  }

  templateOn(machine: Machine): Template | undefined {
    return this.installations.get(machine)?.running;
  }

  rollOut(app: App, change: (template: Template) => Template): void {
    for (const machine of this.hostsOf(app)) {
      const installation = this.installationOn(machine);
      installation.shipped = change(installation.shipped);
      machine.stop('stop');
      machine.start();
    }
  }

  pending(): string {
    for (const { name, isUp, enabled } of this.installations.keys())
      if (enabled && !isUp) return `the unit on ${name} does not run`;
    return '';
  }

  installationOn(machine: Machine): Installation {
    return this.installations.get(machine) as Installation;
  }

  /** Limits belong to the control group and hold at once; code and variables wait for the next start. */
  reload(machine: Machine, overrides: Overrides): void {
    const installation = this.installationOn(machine);
    installation.overrides = overrides;
    installation.running = { ...installation.running, limits: { ...installation.shipped.limits, ...overrides.limits } };
  }

  onStart(machine: Machine): void {
    const installation = this.installations.get(machine);
    if (installation === undefined) return;
    const { shipped, overrides, running } = installation;
    installation.running = { ...running, image: shipped.image, env: new Map([...shipped.env, ...overrides.env]) };
  }

  private enforceMemory(): void {
    for (const [machine, { running }] of this.installations) {
      if (!machine.isUp || this.usage(machine).bytes <= running.limits.bytes) continue;
      machine.logLine('kernel', 'error', 'Memory cgroup out of memory: Killed process (server)');
      machine.reached('unit-oom-killed');
      machine.stop('oom-kill');
    }
  }
}
