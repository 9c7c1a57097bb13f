/** An HTTP GET that passes with a status from 200 to 399. */
export interface Probe {
  readonly port: number;
  readonly path: string;
  /** These four are those of a manifest, and default as they do there, to 0, 10, 1 and 3. */
  readonly initialDelaySeconds?: number;
  readonly periodSeconds?: number;
  readonly timeoutSeconds?: number;
  readonly failureThreshold?: number;
}

/** How a service runs under Docker and Kubernetes. */
export interface ContainerSettings {
  /** Its image without the tag. Unless given, that is its `name`, in any registry. */
  readonly image?: string;
  /** Its files outlive its containers. Those of a real server always do. */
  readonly volume?: boolean;
  /** The container's name in a pod. The default is the service's `name`. */
  readonly name?: string;
  /** A stateful set where it has a volume, and else a deployment, unless given. */
  readonly workload?: 'Deployment' | 'StatefulSet';
  /** Of a stateful set. The default is `OrderedReady`, under which one pod that is not ready holds up all changes. */
  readonly podManagementPolicy?: 'OrderedReady' | 'Parallel';
  /** The name of a config map that holds its variables. */
  readonly configMap?: string;
  readonly readiness?: Probe;
  readonly liveness?: Probe;
}
