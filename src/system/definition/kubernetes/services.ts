/** The services of manifests, as the pods that they select know them. */
import type { KubernetesProject, Service } from '../../../programs/containers/kubernetes/project.ts';
import { linksTo, type PodFacts } from '../../../programs/containers/kubernetes/variables.ts';
import { API_ADDRESS, type PodService } from '../pods.ts';
import { given, portIn } from './containers.ts';

/** Undefined for a headless service. The number follows from the name, so that the order of the documents does not count. */
function clusterIpOf({ services }: KubernetesProject, service: Service): string | undefined {
  const { clusterIP } = service.spec;
  if (clusterIP) return clusterIP === 'None' ? undefined : clusterIP;
  const keyOf = ({ namespace, name }: Service): string => `${namespace} ${name}`;
  const place = services.filter((each) => keyOf(each) < keyOf(service)).length;
  return `10.96.${1 + Math.floor(place / 250)}.${1 + (place % 250)}`;
}

export function clusterIpsIn(project: KubernetesProject): Record<string, string> {
  const all = project.services.map((each) => [
    `${each.name}.${each.namespace}.svc.cluster.local`,
    clusterIpOf(project, each),
  ]);
  return Object.fromEntries(all.filter(([, address]) => address !== undefined).sort());
}

export function linksIn(project: KubernetesProject, namespace: string, toAll: boolean): Record<string, string> {
  const own = project.services.filter((each) => toAll && each.namespace === namespace);
  const links = own.flatMap((service) => {
    const address = clusterIpOf(project, service);
    return address === undefined ? [] : Object.entries(linksTo(service.name, address, service.spec.ports));
  });
  return { ...linksTo('kubernetes', API_ADDRESS, [{ name: 'https', port: 443 }]), ...Object.fromEntries(links.sort()) };
}

export function servicesOf({ project, workload, labels }: PodFacts): PodService[] {
  const { containers, initContainers } = workload.spec.template.spec;
  const selecting = project.services.filter(({ namespace, spec }) => {
    const wanted = Object.entries(spec.selector);
    return (
      namespace === workload.namespace && wanted.length > 0 && wanted.every(([key, value]) => labels[key] === value)
    );
  });
  return selecting
    .sort((one, other) => (one.name < other.name ? -1 : 1))
    .map((service) => {
      const ports = service.spec.ports.flatMap(({ name, port, targetPort: asked, protocol: written }) => {
        const protocol = written || 'TCP';
        const targetPort = portIn(
          [...containers, ...initContainers],
          asked && asked !== '0' ? asked : `${port}`,
          protocol,
        );
        if (targetPort === undefined) return [];
        return { ...given({ name, port, targetPort }), ...(protocol !== 'TCP' && { protocol }) };
      });
      const publishesUnready = service.spec.publishNotReadyAddresses;
      return { ...given({ name: service.name, address: clusterIpOf(project, service), publishesUnready }), ports };
    });
}
