import type { Machine } from '../../../../../sim/host/machine.ts';
import type { Document } from '../../../documents.ts';
import type { Call } from '../../../tool.ts';

/** What kubectl talks to. Whatever the API server would turn down ends the command by `fail`. */
export interface Api {
  readonly namespace: string;
  readonly kinds: readonly Kind[];
}

export interface ApiCall extends Call {
  readonly api: Api;
}

export interface Kind {
  /** Singular and plural as kubectl prints them, then what else may be typed. */
  readonly names: readonly [string, string, ...string[]];
  readonly titles: readonly string[];
  readonly wideTitles: readonly string[];
  /** Its objects are in no namespace. */
  readonly isGlobal?: true;
  list(): Resource[];
  /** Creates or replaces an object. */
  apply?(name: string, manifest: unknown): void;
}

/**
 * An object of the API: those fields of the real one that the model knows, its row in `kubectl get -o wide`, and what can
 * be done to it. What is left out is not modelled.
 */
export interface Resource {
  readonly name: string;
  readonly document: Document;
  readonly cells: readonly string[];
  /** Of a pod, or of one pod of a workload, a ready one if there is any. */
  readonly container?: () => Container;
  /** Its own lines in `kubectl describe`. */
  readonly describe?: () => readonly string[];
  /** Begins a measurement for `kubectl top`; its end gives the cells, or null without figures. */
  readonly measure?: () => () => readonly string[] | null;
  /** Begins the deletion; the result tells whether it is gone. */
  readonly remove?: (isForced: boolean) => () => boolean;
  /** False when nothing has changed. */
  readonly patch?: (patch: unknown) => boolean;
  readonly scale?: (replicas: number) => void;
  readonly setImage?: (container: string, image: string) => boolean;
  readonly setEnv?: (variables: ReadonlyMap<string, string | null>) => boolean;
  readonly restart?: () => void;
  /** 0: the revision before the present one. The result is what kubectl says of it. */
  readonly undo?: (revision: number) => string;
  readonly pause?: (isPaused: boolean) => void;
  readonly history?: () => readonly (readonly [revision: number, cause: string])[];
  /** The line of `rollout status`, which begins with "waiting" until all is done, or with "error". */
  readonly progress?: () => string;
  /** Makes a job of a cron job. */
  readonly runNow?: (name: string) => void;
}

export interface Container {
  readonly name: string;
  readonly machine: Machine;
  readonly restarts: number;
}
