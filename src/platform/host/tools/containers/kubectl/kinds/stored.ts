/** Objects that the API only keeps, and those that follow from others. Config maps and secrets can give pods variables. */
import { ascending } from '../../../../columns.ts';
import { type Document, merged, namesOf, valueAt } from '../../../../documents.ts';
import type { Kubernetes } from '../../../../kubernetes/kubernetes.ts';
import type { Workload } from '../../../../kubernetes/objects.ts';
import { isActive } from '../../../../kubernetes/rollout.ts';
import { type Call, fail } from '../../../../tool.ts';
import type { Kind, Resource } from '../api.ts';
import { age, head, metadataOf } from './fields.ts';

/** The kind, its plural and its short name. `*` marks those that are in no namespace. */
const STORED = `ConfigMap,configmaps,cm Secret,secrets Namespace*,namespaces,ns Ingress,ingresses,ing Job,jobs
  DaemonSet,daemonsets,ds PodDisruptionBudget,poddisruptionbudgets,pdb ResourceQuota,resourcequotas,quota
  LimitRange,limitranges,limits ServiceAccount,serviceaccounts,sa Role,roles RoleBinding,rolebindings
  StorageClass*,storageclasses,sc PriorityClass*,priorityclasses,pc IngressClass*,ingressclasses
  ClusterRole*,clusterroles ClusterRoleBinding*,clusterrolebindings CustomResourceDefinition*,customresourcedefinitions,crd,crds`;
const BASE64 = /^(?:[A-Za-z\d+/]{4})*(?:[A-Za-z\d+/]{2}[A-Za-z\d+/=]=)?$/;
/** These would start pods, which the model cannot. */
const RUNS_PODS = /^(?:Job|DaemonSet)$/;

export function storedKinds(call: Call, cluster: Kubernetes): Kind[] {
  return STORED.split(/\s+/).map((row): Kind => {
    const [marked = '', plural = '', ...short] = row.split(',');
    const kind = marked.replace('*', '');
    const hasData = kind === 'ConfigMap' || kind === 'Secret';
    const namespace = kind === marked ? cluster.naming.namespace : undefined;
    const store = (document: unknown): void => {
      const data = valueAt(document, 'data') ?? {};
      if (kind === 'Secret' && !namesOf(data).every((key) => BASE64.test(`${valueAt(data, key)}`)))
        fail(1, 'Error from server (BadRequest): illegal base64 data');
      if (!hasData) call.mayDiffer?.(`a ${kind}, which is kept and has no effect here,`);
      cluster.store(merged(document, { kind, metadata: { namespace } }) as Document);
    };
    const resourceOf = ({ name, document, createdUs }: Kubernetes['stored'][number]): Resource => ({
      name,
      document: merged(head(call, kind, { name, createdUs, ...(namespace && { namespace }) }), document) as Document,
      cells: [name, ...(hasData ? [`${namesOf(document['data'] ?? {}).length}`] : []), age(call, createdUs)],
      patch(patch) {
        store(merged(document, patch));
        return JSON.stringify(merged(document, patch)) !== JSON.stringify(document);
      },
      remove() {
        cluster.stored = cluster.stored.filter((each) => each.document !== document);
        return () => true;
      },
    });
    return {
      names: [kind.toLowerCase(), plural, ...short],
      titles: ['NAME', ...(hasData ? ['DATA'] : []), 'AGE'],
      wideTitles: [],
      ...(namespace === undefined && { isGlobal: true }),
      list: () => cluster.stored.filter(({ document }) => document['kind'] === kind).map(resourceOf),
      ...(RUNS_PODS.test(kind) ? {} : { apply: (_name, manifest) => store(manifest) }),
    };
  });
}

/** One for each revision of a deployment. */
export function replicaSetsOf(call: Call, { naming }: Kubernetes, workload: Workload): Resource[] {
  const sets = workload.revisions.map(({ number, template }) => {
    const pods = workload.pods.filter((pod) => isActive(pod) && pod.template === template);
    const name = pods[0]?.name.replace(/-\w+$/, '') ?? `${workload.name}-revision${number}`;
    const [replicas, readyReplicas] = [pods.length, pods.filter(({ ready }) => ready).length];
    const own = head(call, 'ReplicaSet', metadataOf(naming, name, workload.app));
    return {
      name,
      document: { ...own, spec: { replicas }, status: { readyReplicas, replicas } },
      cells: [name, `${replicas}`, `${replicas}`, `${readyReplicas}`, age(call, 0)],
    };
  });
  return sets.sort((left, right) => ascending(left.name, right.name));
}

export function volumeOf(call: Call, { name: claim, document }: Resource): Resource {
  const [name, storage] = [valueAt(document, 'spec', 'volumeName'), valueAt(document, 'status', 'capacity', 'storage')];
  const namespace = valueAt(document, 'metadata', 'namespace');
  const spec = { capacity: { storage }, claimRef: { name: claim, namespace }, storageClassName: 'gp3' };
  return {
    name: `${name}`,
    document: { ...head(call, 'PersistentVolume', { name: `${name}` }), spec, status: { phase: 'Bound' } },
    cells: [`${name}`, `${storage}`, 'Bound', `${namespace}/${claim}`, 'gp3', age(call, 0)],
  };
}
