import type { Engine } from '../../../engine/engine.ts';
import { launch } from '../../../platform/host/kubernetes/controllers.ts';
import type { Kubernetes } from '../../../platform/host/kubernetes/kubernetes.ts';
import type { Template, Workload } from '../../../platform/host/kubernetes/objects.ts';
import { isRolledOut } from '../../../platform/host/kubernetes/rollout.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';
import type { App } from '../layout.ts';

/** What keeps the platform's processes running, and says where they are. */
export interface Deployment {
  start(engine: Engine): void;
  /** The hosts that are to run an app now. */
  hostsOf(app: App): readonly Machine[];
  /** Those that a service stands for, and those among them that get its connections. */
  selected(service: App): readonly Machine[];
  endpoints(service: App, caller?: Machine): readonly Machine[];
  templateOn(machine: Machine): Template | undefined;
  /** Changes what an app is made of, and restarts it. */
  rollOut(app: App, change: (template: Template) => Template): void;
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
    rollOut(app, change) {
      const workload = cluster.workload(app) as Workload;
      cluster.revise(workload, { ...change(workload.template) });
    },
    pending() {
      const late = cluster.workloads.find(
        (each) => !isRolledOut(each) || each.pods.some(({ machine }) => machine?.isUp === false),
      );
      return late === undefined ? '' : `the pods of ${late.name} are not all up to date and ready`;
    },
  };
}
