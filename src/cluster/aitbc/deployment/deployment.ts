import type { Engine } from '../../../engine/engine.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';
import { launch } from '../../services/kubernetes/controllers.ts';
import type { Kubernetes } from '../../services/kubernetes/kubernetes.ts';
import type { Template, WorkloadSpec } from '../../services/kubernetes/objects.ts';
import { isRolledOut } from '../../services/kubernetes/rollout.ts';
import type { App } from '../layout.ts';

/** What keeps the platform's processes running, and says where they are. */
export interface Deployment {
  start(engine: Engine): void;
  /** The hosts that are to run an app now. */
  hostsOf(app: App): readonly Machine[];
  /** Those that a service stands for, and those among them that get its connections. */
  selected(service: App): readonly Machine[];
  endpoints(service: App): readonly Machine[];
  templateOn(machine: Machine): Template | undefined;
  /** What does not run as it is meant to; '' when all does. */
  pending(): string;
}

export function onKubernetes(cluster: Kubernetes): Deployment {
  const hostsOf = (app: string): Machine[] =>
    (cluster.workload(app)?.pods ?? []).map(({ machine }) => machine).filter((machine) => machine !== null);
  return {
    start: (engine) => engine.repeat(SECOND, launch(cluster)),
    hostsOf,
    selected: (service) => hostsOf(cluster.services.find(({ name }) => name === service)?.app ?? ''),
    endpoints: (service) => cluster.endpoints(service),
    templateOn: (machine) => cluster.podOn(machine)?.template,
    pending() {
      const late = cluster.workloads.find(
        (each) => !isRolledOut(each) || each.pods.some(({ machine }) => machine?.isUp === false),
      );
      return late === undefined ? '' : `the pods of ${late.name} are not all up to date and ready`;
    },
  };
}

/** A unit on each host, and no load balancer that would notice a dead one. */
export function onSystemd(workloads: readonly WorkloadSpec[]): Deployment {
  const byApp = new Map(workloads.map(({ app, hosts, replicas }) => [app, hosts.slice(0, replicas)]));
  const all = [...byApp.values()].flat();
  const hostsOf = (app: App): readonly Machine[] => byApp.get(app) ?? [];
  return {
    start({ plan }) {
      for (const { hosts } of workloads) for (const machine of hosts) machine.enabled = all.includes(machine);
      for (const machine of all) {
        machine.supervisor.policy = plan.cluster.restart;
        machine.supervisor.delayUs = plan.cluster.restartDelayUs;
        machine.start();
      }
    },
    hostsOf,
    selected: hostsOf,
    endpoints: hostsOf,
    templateOn: (machine) => workloads.find(({ hosts }) => hosts.includes(machine))?.template,
    pending() {
      const down = all.find(({ isUp, enabled }) => enabled && !isUp);
      return down === undefined ? '' : `the unit on ${down.name} does not run`;
    },
  };
}
