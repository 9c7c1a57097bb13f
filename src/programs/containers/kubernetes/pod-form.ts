/** The form of a pod's spec. docs/reference/kubernetes.md lists its keys. */
import { z } from 'zod';
import { COUNT, FLAG, INNER_PATH, LABEL, PORT, QUANTITY, type Tables, TEXT } from './keys.ts';

const WORDS = z.array(TEXT, 'expected a list of words');
const MODE = COUNT.refine((mode) => mode <= 0o777, 'expected a mode from 0 to 0777');
const AMOUNTS = z.record(TEXT, QUANTITY).optional();
const FIELD = z.object({ fieldPath: TEXT });
const RESOURCE = z.object({ resource: TEXT, containerName: TEXT.optional(), divisor: QUANTITY.optional() });
const NAMED = z.object({ name: TEXT, optional: FLAG.optional() });
const ITEMS = z.array(z.object({ key: TEXT, path: INNER_PATH, mode: MODE.optional() })).optional();
const FIELD_ITEMS = z
  .array(
    z.object({
      path: INNER_PATH,
      mode: MODE.optional(),
      fieldRef: FIELD.optional(),
      resourceFieldRef: RESOURCE.optional(),
    }),
  )
  .optional();
/** Permissions are recorded and not enforced, so none of these decides anything. */
// biome-ignore format: a table
const CONFINEMENTS = ['seccompProfile', 'seLinuxOptions', 'appArmorProfile', 'windowsOptions'];
/** These choose a node, or concern the cluster around the pod. */
// biome-ignore format: a table
const PLACEMENT = [
  'affinity', 'nodeSelector', 'nodeName', 'tolerations', 'topologySpreadConstraints', 'priority', 'priorityClassName',
  'preemptionPolicy', 'schedulerName', 'imagePullSecrets', 'runtimeClassName', 'os', 'hostUsers',
];

/** A probe or a hook that cannot be simulated is left out whole, so its own name accepts it under `ignore`. */
function actionForms({ keys, refuse, isIgnored }: Tables, word: string) {
  const httpGet = keys({
    port: TEXT,
    path: TEXT.optional(),
    scheme: z.enum(['HTTP', 'HTTPS', ''], 'expected HTTP or HTTPS').optional(),
    host: TEXT.optional(),
    httpHeaders: z.array(z.object({ name: TEXT, value: TEXT.default('') })).optional(),
  });
  const shape = {
    exec: z.object({ command: WORDS.min(1) }).optional(),
    httpGet: httpGet.optional(),
    tcpSocket: keys({ port: TEXT, host: TEXT.optional() }).optional(),
    sleep: z.object({ seconds: COUNT }).optional(),
    grpc: z.unknown().optional(),
  };
  type Action = z.output<z.ZodObject<typeof shape>>;
  const check = (action: Action, context: z.RefinementCtx): void => {
    const reason = unsimulatedIn(action);
    if (reason !== undefined) refuse(context, ...reason, word);
  };
  // Not every server speaks the TLS of the simulated kubelet, so `ignore` can leave these requests out too.
  const kept = <Given extends Action>(action: Given): Given | undefined =>
    unsimulatedIn(action) || (action.httpGet?.scheme === 'HTTPS' && isIgnored(word, action)) ? undefined : action;
  const numbers = z.object({
    initialDelaySeconds: COUNT,
    periodSeconds: COUNT,
    timeoutSeconds: COUNT,
    failureThreshold: COUNT,
    successThreshold: COUNT,
    terminationGracePeriodSeconds: COUNT,
  });
  return {
    hook: keys(shape).superRefine(check).transform(kept).optional(),
    probe: keys({ ...shape, ...numbers.partial().shape })
      .superRefine(check)
      .transform(kept)
      .optional(),
  };
}

interface Request {
  readonly host?: string | undefined;
}

function unsimulatedIn(action: {
  grpc?: unknown;
  httpGet?: Request | undefined;
  tcpSocket?: Request | undefined;
}): [key: string, problem: string] | undefined {
  const { grpc, httpGet, tcpSocket } = action;
  const instead = 'is not simulated, but a command under exec is';
  if (grpc !== undefined) return ['grpc', `grpc ${instead}`];
  return httpGet?.host || tcpSocket?.host
    ? [httpGet ? 'httpGet' : 'tcpSocket', `a request with a host ${instead}`]
    : undefined;
}

function environmentForms({ keys }: Tables) {
  const ofKey = NAMED.extend({ key: TEXT }).optional();
  const valueFrom = keys({
    fieldRef: FIELD.optional(),
    resourceFieldRef: RESOURCE.optional(),
    configMapKeyRef: ofKey,
    secretKeyRef: ofKey,
  });
  return {
    env: z
      .array(
        keys({
          name: TEXT.regex(/^[^=\0]+$/, 'expected a name'),
          value: TEXT.optional(),
          valueFrom: valueFrom.optional(),
        }),
      )
      .default([]),
    envFrom: z
      .array(keys({ prefix: TEXT.default(''), configMapRef: NAMED.optional(), secretRef: NAMED.optional() }))
      .default([]),
  };
}

function containerForm(tables: Tables) {
  const { keys, unlessIgnored } = tables;
  const resources = keys({ requests: AMOUNTS, limits: AMOUNTS });
  const capabilities = keys(
    {},
    {
      withoutEffect: ['drop'],
      usual: { add: /^(CAP_)?(IPC_LOCK|NET_BIND_SERVICE|CHOWN|DAC_OVERRIDE|FOWNER|SETUID|SETGID|KILL)$/ },
    },
  );
  const security = keys(
    {
      runAsUser: COUNT.optional(),
      runAsGroup: COUNT.optional(),
      runAsNonRoot: unlessIgnored('runAsNonRoot', FLAG),
      readOnlyRootFilesystem: FLAG.optional(),
      capabilities: capabilities.optional(),
    },
    {
      withoutEffect: [...CONFINEMENTS, 'allowPrivilegeEscalation', 'procMount'],
      reasons: { privileged: 'a container that only tunes its node belongs under `without`, as WORKLOAD/CONTAINER' },
    },
  );
  const mount = keys(
    {
      name: TEXT,
      mountPath: TEXT.regex(/[^/]/, 'expected a path other than /'),
      readOnly: FLAG.optional(),
      subPath: INNER_PATH.optional(),
      subPathExpr: INNER_PATH.optional(),
    },
    { withoutEffect: ['recursiveReadOnly'], usual: { mountPropagation: /^None$/ } },
  );
  const hooks = { postStart: actionForms(tables, 'postStart').hook, preStop: actionForms(tables, 'preStop').hook };
  return keys(
    {
      name: LABEL,
      image: TEXT.min(1),
      command: WORDS.optional(),
      args: WORDS.optional(),
      workingDir: TEXT.optional(),
      ports: z.array(z.object({ name: TEXT.optional(), containerPort: PORT, protocol: TEXT.optional() })).default([]),
      ...environmentForms(tables),
      resources: resources.optional(),
      volumeMounts: z.array(mount).default([]),
      startupProbe: actionForms(tables, 'startupProbe').probe,
      livenessProbe: actionForms(tables, 'livenessProbe').probe,
      readinessProbe: actionForms(tables, 'readinessProbe').probe,
      lifecycle: keys({ ...hooks, stopSignal: TEXT.optional() }).optional(),
      securityContext: security.optional(),
      restartPolicy: z.literal('Always', 'only Always is simulated for one container').optional(),
    },
    { withoutEffect: ['imagePullPolicy', 'terminationMessagePath', 'terminationMessagePolicy', 'resizePolicy'] },
  );
}

export function claimForm({ keys }: Tables) {
  return keys(
    { resources: z.object({ requests: AMOUNTS }).optional() },
    {
      withoutEffect: ['accessModes', 'storageClassName', 'selector', 'volumeName', 'volumeAttributesClassName'],
      usual: { volumeMode: /^Filesystem$/ },
    },
  );
}

function volumeForm(tables: Tables) {
  const { keys } = tables;
  const defaultMode = MODE.optional();
  const projection = keys({
    configMap: NAMED.extend({ items: ITEMS }).optional(),
    secret: NAMED.extend({ items: ITEMS }).optional(),
    downwardAPI: z.object({ items: FIELD_ITEMS }).optional(),
    serviceAccountToken: tables.unlessIgnored('serviceAccountToken', z.object({ path: INNER_PATH })),
  });
  return keys(
    {
      name: LABEL,
      emptyDir: keys({ medium: z.enum(['', 'Memory']).optional(), sizeLimit: QUANTITY.optional() }).optional(),
      configMap: NAMED.extend({ items: ITEMS, defaultMode }).optional(),
      secret: z.object({ secretName: TEXT, optional: FLAG.optional(), items: ITEMS, defaultMode }).optional(),
      downwardAPI: z.object({ items: FIELD_ITEMS, defaultMode }).optional(),
      projected: z.object({ sources: z.array(projection).default([]), defaultMode }).optional(),
      persistentVolumeClaim: z.object({ claimName: TEXT, readOnly: FLAG.optional() }).optional(),
      ephemeral: z.object({ volumeClaimTemplate: z.object({ spec: claimForm(tables) }) }).optional(),
    },
    { reasons: { hostPath: 'the files of a node must not enter a run, so without it the folder starts empty' } },
  );
}

export function podForm(tables: Tables) {
  const { keys } = tables;
  const container = containerForm(tables);
  const security = keys(
    {
      runAsUser: COUNT.optional(),
      runAsGroup: COUNT.optional(),
      runAsNonRoot: tables.unlessIgnored('runAsNonRoot', FLAG),
      fsGroup: tables.unlessIgnored('fsGroup', COUNT),
      fsGroupChangePolicy: z.enum(['Always', 'OnRootMismatch', '']).optional(),
      supplementalGroups: z.array(COUNT).optional(),
    },
    { withoutEffect: [...CONFINEMENTS, 'supplementalGroupsPolicy', 'seLinuxChangePolicy'] },
  );
  return keys(
    {
      containers: z.array(container, 'expected a list of containers').min(1),
      initContainers: z.array(container).default([]),
      volumes: z.array(volumeForm(tables)).default([]),
      terminationGracePeriodSeconds: COUNT.optional(),
      shareProcessNamespace: FLAG.optional(),
      enableServiceLinks: FLAG.default(true),
      hostname: LABEL.or(z.literal('')).optional(),
      subdomain: LABEL.or(z.literal('')).optional(),
      serviceAccountName: TEXT.optional(),
      serviceAccount: TEXT.optional(),
      restartPolicy: z.enum(['Always', 'OnFailure', 'Never']).optional(),
      automountServiceAccountToken: FLAG.optional(),
      securityContext: security.optional(),
    },
    { withoutEffect: PLACEMENT, usual: { dnsPolicy: /^ClusterFirst(WithHostNet)?$/ } },
  );
}

type PodSpec = z.output<ReturnType<typeof podForm>>;
export type ContainerSpec = PodSpec['containers'][number];
export type VolumeSpec = PodSpec['volumes'][number];
export type ProbeSpec = NonNullable<ContainerSpec['livenessProbe']>;
export type HookSpec = NonNullable<NonNullable<ContainerSpec['lifecycle']>['preStop']>;
export type Claim = z.output<ReturnType<typeof claimForm>>;
