import { SECOND, type Us } from '../../../sim/time.ts';
import { method } from '../runtime/packet.ts';

export const PREFECT_PORT = 4200;
export const API_TIMEOUT_US: Us = 60 * SECOND;

export interface FlowRun {
  /** When it is due, in ms since 1970. */
  readonly id: number;
  /** Given by whoever created it by hand; else ''. */
  readonly name: string;
  readonly state: 'SCHEDULED' | 'RUNNING' | 'COMPLETED' | 'FAILED' | 'CANCELLED';
}

export interface Overview {
  readonly deployment: string;
  readonly intervalUs: Us;
  readonly isPaused: boolean;
  readonly hasWorker: boolean;
  /** The newest first. */
  readonly runs: readonly FlowRun[];
}

/** Takes every run that is due, the late ones too, and learns how long it is to the next. */
export const CLAIM = method<null, { readonly runs: readonly number[]; readonly nextInUs: Us }>('prefect.claim');
/** A real worker asks every ten seconds. To save those events, ours is told when a run is due out of turn. */
export const WAKE = method<null, void>('prefect.wake');
/** False when there is no such run. */
export const SET_STATE = method<Omit<FlowRun, 'name'>, boolean>('prefect.set-state');
/** Takes the run's name, and answers with its id. */
export const CREATE_RUN = method<string, number>('prefect.create-run');
export const SET_PAUSED = method<boolean, void>('prefect.set-paused');
export const OVERVIEW = method<null, Overview>('prefect.overview');
