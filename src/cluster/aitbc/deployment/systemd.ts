import type { Engine } from '../../../engine/engine.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { Template, WorkloadSpec } from '../../../platform/host/kubernetes/objects.ts';
import type { Amounts } from '../../../platform/host/runtime.ts';
import { restartLines, UnitFile } from '../../../platform/host/unit-file.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { App } from '../layout.ts';
import type { Deployment } from './deployment.ts';

const MEASURE_US: Us = 15 * SECOND;

const UNITS: ReadonlyMap<string, string> = new Map([
  ['coordinator', 'aitbc-coordinator-api'],
  ['blockchain-node', 'aitbc-blockchain-node'],
  ['postgresql-replica', 'postgresql'],
]);

export const unitNameOf = (app: string): string => UNITS.get(app) ?? app;

interface Installation {
  readonly unit: UnitFile;
  /** The checkout. */
  shipped: Template;
  running: Template;
}

/** A unit on each host, and no load balancer that would notice a dead one. */
export class Systemd implements Deployment {
  private readonly byApp = new Map<string, readonly Machine[]>();
  readonly installations = new Map<Machine, Installation>();
  private readonly usage: (machine: Machine) => Amounts;

  constructor(workloads: readonly WorkloadSpec[], usage: Systemd['usage'], { cluster }: RunPlan) {
    this.usage = usage;
    for (const { app, hosts, replicas, template } of workloads) {
      // The quota is that of the project's units.
      const lines = [...restartLines(cluster), 'CPUQuota=50%', `MemoryMax=${template.limits.bytes}`];
      this.byApp.set(app, hosts.slice(0, replicas));
      for (const [nth, machine] of hosts.entries()) {
        machine.enabled = nth < replicas;
        const unit = new UnitFile(machine, unitNameOf(app), lines, [
          'CPUQuota',
          'MemoryMax',
          'Environment',
          'EnvironmentFile',
        ]);
        this.installations.set(machine, { unit, shipped: template, running: template });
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

  /** Limits belong to the control group and hold at once; code and variables wait for the next start. */
  templateOn(machine: Machine): Template | undefined {
    const installation = this.installations.get(machine);
    if (installation === undefined) return undefined;
    const { CPUQuota, MemoryMax } = installation.unit.settings;
    return { ...installation.running, limits: { milliCpu: 10 * CPUQuota, bytes: MemoryMax } };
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

  onStart(machine: Machine): void {
    const installation = this.installations.get(machine);
    if (installation === undefined) return;
    const { shipped, unit } = installation;
    installation.running = { ...shipped, env: new Map([...shipped.env, ...unit.environment()]) };
  }

  private enforceMemory(): void {
    for (const [machine, { unit }] of this.installations) {
      if (!machine.isUp || this.usage(machine).bytes <= unit.settings.MemoryMax) continue;
      machine.logLine('kernel', 'error', 'Memory cgroup out of memory: Killed process (server)');
      machine.reached('unit-oom-killed');
      machine.stop('oom-kill');
    }
  }
}
