/** The objects of some manifests, checked against their forms. Everything that is refused is reported at once. */

import type { z } from 'zod';
import { type Diagnostic, InputError, MISTAKES_MAX, type Path } from '../../../plan/input/diagnostics.ts';
import type { Manifest } from './documents.ts';
import { formsFor, type PolicySpec, type ServiceSpec, type WorkloadSpec } from './form.ts';
import { ignoring, OUT_OF_SCOPE, tablesFor } from './keys.ts';
import { Omissions } from './omissions.ts';
import type { Claim } from './pod-form.ts';

const WORKLOADS = ['StatefulSet', 'Deployment', 'Job'];
/** These concern the cluster around the pods, the way in from outside, or monitoring. */
// biome-ignore format: a table
const WITHOUT_EFFECT = [
  'Namespace', 'ServiceAccount', 'Role', 'ClusterRole', 'PodDisruptionBudget', 'PriorityClass', 'PodSecurityPolicy', 'StorageClass',
  'PersistentVolume', 'Ingress', 'IngressClass', 'HTTPRoute', 'GRPCRoute', 'TCPRoute', 'Route', 'ServiceMonitor', 'PodMonitor', 'PrometheusRule',
];
const BINDINGS = ['RoleBinding', 'ClusterRoleBinding'];
// biome-ignore format: a table
const KINDS = [...WORKLOADS, ...WITHOUT_EFFECT, ...BINDINGS, 'Service', 'ConfigMap', 'Secret', 'PersistentVolumeClaim', 'NetworkPolicy'];
const IGNORED = 'listed under `ignore`';
const LEFT_OUT = 'listed under `without`';
const FIX_VALUE =
  'set it in a file under `values`, or save the output of helm template once, and give kubernetes() that file';
const BUILT_IN_GROUP = /^(v1|(apps|batch|autoscaling|policy|extensions|(?!apiextensions)[\w.]+\.k8s\.io)\/.*)$/;

export interface Workload extends Manifest {
  readonly spec: WorkloadSpec;
}

export interface Service extends Manifest {
  readonly spec: ServiceSpec;
}

export interface Policy extends Manifest {
  readonly spec: PolicySpec;
}

/** The entries of a config map or a secret. */
export type Entries = Readonly<Record<string, Buffer>>;

export const titleOf = ({ kind, name }: Manifest): string => `${kind}/${name}`;

export const annotationOf = ({ value }: Manifest, key: string): string =>
  String(Object(Object(value['metadata']).annotations)[key] ?? '');

/** Helm creates the objects of tests, and of the hooks of upgrades and removals, only on those occasions. */
export const isInstalled = (manifest: Manifest): boolean => /^$|-install/.test(annotationOf(manifest, 'helm.sh/hook'));

export function reject(manifest: Manifest, path: Path, problem: string, remedy: string): never {
  throw new InputError([manifest.at(path, problem, remedy)]);
}

/** Charts repeat a key in every container, so each refusal is reported once, with the number of its other places. */
function withoutRepeats(found: readonly Diagnostic[]): Diagnostic[] {
  const groups = Map.groupBy(found, ({ problem, remedy, path }) =>
    remedy.includes('`ignore`') ? problem + remedy : path + problem,
  );
  return [...groups.values()].map(([first, ...others]) =>
    others.length === 0 ? first! : { ...first!, problem: `${first!.problem} (likewise in ${others.length} more)` },
  );
}

export class KubernetesProject {
  readonly workloads: Workload[] = [];
  readonly services: Service[] = [];
  /** By `KIND NAMESPACE NAME`. */
  readonly entries = new Map<string, Entries>();
  readonly claims = new Map<string, Claim>();
  readonly policies: Policy[] = [];
  readonly omissions = new Omissions();
  readonly ignore: readonly string[];
  private readonly manifests: readonly Manifest[];
  private readonly found: Diagnostic[] = [];

  /** `without` names workloads, objects as `KIND/NAME`, and containers as `WORKLOAD/CONTAINER`. */
  constructor(all: readonly Manifest[], without: readonly string[], ignore: readonly string[]) {
    this.ignore = ignore;
    let current: Manifest;
    const forms = formsFor(tablesFor(ignore, (word, value) => this.noteIgnored(current, word, value)));
    const isLeftOut = (each: Manifest): boolean =>
      without.includes(titleOf(each)) || (without.includes(each.name) && containersIn(each).length > 0);
    this.manifests = all.filter((each) => isInstalled(each) && !isLeftOut(each));
    for (current of all) {
      if (isLeftOut(current)) this.omissions.addObject(current, LEFT_OUT);
      else if (isInstalled(current)) this.take(current, forms, without);
      if (current.kind === 'Job' && annotationOf(current, 'helm.sh/hook').includes('-upgrade') && !isLeftOut(current))
        this.omissions.addObject(current, "an upgrade runs none of Helm's hooks");
    }
    if (this.found.length > 0) throw new InputError(withoutRepeats(this.found).slice(0, MISTAKES_MAX));
  }

  /** For the kinds that have no form. A namespace is itself in none. */
  objectNamed(kind: string, name: string, namespace?: string): Manifest['value'] | undefined {
    return this.manifests.find(
      (each) => each.kind === kind && each.name === name && each.namespace === (namespace ?? each.namespace),
    )?.value;
  }

  noteIgnored(manifest: Manifest, word: string, value: unknown): void {
    this.omissions.addPart(manifest, word, IGNORED, value);
  }

  private take(manifest: Manifest, forms: ReturnType<typeof formsFor>, without: readonly string[]): void {
    const { kind, namespace, name } = manifest;
    const key = `${kind} ${namespace} ${name}`;
    for (const container of containersIn(manifest))
      if (without.includes(`${name}/${container.name}`))
        this.omissions.addPart(manifest, `the container ${container.name}`, LEFT_OUT, container);
    if (!BUILT_IN_GROUP.test(String(manifest.value['apiVersion'] ?? 'v1'))) this.refuseKind(manifest, true);
    else if (WORKLOADS.includes(kind))
      this.read(withoutContainers(manifest, without), forms.workload(kind), ({ spec }) =>
        this.workloads.push({ ...manifest, spec }),
      );
    else if (kind === 'Service')
      this.read(manifest, forms.Service, ({ spec }) => this.services.push({ ...manifest, spec }));
    else if (kind === 'ConfigMap' || kind === 'Secret')
      this.read(manifest, forms[kind], (data) => this.entries.set(key, data));
    else if (kind === 'PersistentVolumeClaim') this.read(manifest, forms[kind], (claim) => this.claims.set(key, claim));
    else if (kind === 'NetworkPolicy' && !this.ignore.includes(kind))
      this.read(manifest, forms[kind], ({ spec }) => this.policies.push({ ...manifest, spec }));
    else if (BINDINGS.includes(kind)) this.omissions.addObject(manifest, "no pod can reach Kubernetes' API");
    else this.refuseKind(manifest, false);
  }

  private read<Value>(manifest: Manifest, form: z.ZodType<Value>, take: (value: Value) => void): void {
    for (const path of manifest.random?.slice(0, MISTAKES_MAX) ?? [])
      this.found.push(
        manifest.at(path, 'the chart gives this another value each time, and there is no stand-in for it', FIX_VALUE),
      );
    const { data, error } = form.safeParse(manifest.value);
    if (data !== undefined) take(data);
    for (const issue of error?.issues.slice(0, MISTAKES_MAX - this.found.length) ?? []) {
      const remedy =
        Object(issue).params?.remedy ?? 'correct it, and check the file with kubectl apply --dry-run=server';
      this.found.push(manifest.at(issue.path, issue.message, remedy));
    }
  }

  private refuseKind(manifest: Manifest, isCustom: boolean): void {
    const { kind } = manifest;
    if (WITHOUT_EFFECT.includes(kind)) return;
    if (this.ignore.includes(kind)) this.omissions.addObject(manifest, IGNORED);
    else if (this.found.length < MISTAKES_MAX) this.found.push(manifest.at(['kind'], ...refusalOf(kind, isCustom)));
  }
}

function refusalOf(kind: string, isCustom: boolean): [problem: string, remedy: string] {
  const meant = KINDS.find((each) => each !== kind && each.toLowerCase() === kind.trim().toLowerCase());
  if (meant !== undefined) return [`Kubernetes has no kind ${kind}`, `write ${meant}`];
  if (kind.endsWith('WebhookConfiguration'))
    return [
      'no webhook is called, so the pods run as the manifests describe them',
      `turn it off in the chart's values, or list the workload that serves it under \`without\`, and ${ignoring(kind)}`,
    ];
  if (!isCustom) return [`the kind ${kind} is not simulated`, `remove it, or run without it: ${ignoring(kind)}`];
  return [
    `${kind} needs an operator, and ${OUT_OF_SCOPE}`,
    `add the objects that the operator makes, as kubectl get -o yaml shows them, and run without it: ${ignoring(kind)}`,
  ];
}

const podSpecOf = ({ value }: Manifest) => Object(Object(Object(value['spec']).template).spec);

/** Of a workload that may not be valid. */
export function containersIn(manifest: Manifest): { readonly name?: unknown; readonly image?: unknown }[] {
  const { initContainers = [], containers = [] } = podSpecOf(manifest);
  return [containers, initContainers].flat().map(Object);
}

/** The places of later containers move, so an error in one of them may point at its neighbour. */
function withoutContainers(manifest: Manifest, without: readonly string[]): Manifest {
  const value = structuredClone(manifest.value);
  const spec = podSpecOf({ ...manifest, value });
  for (const key of ['containers', 'initContainers'])
    if (Array.isArray(spec[key]))
      spec[key] = spec[key].filter((each: unknown) => !without.includes(`${manifest.name}/${Object(each).name}`));
  return { ...manifest, value };
}
