/** The times of Kubernetes that hold for modelled pods and for those with real containers alike. */
import { SECOND, type Us } from '../../../sim/time.ts';

const BACKOFF_US: Us = 10 * SECOND;
const BACKOFF_US_MAX: Us = 300 * SECOND;
/** So long a life makes a container's earlier deaths forgotten. */
export const BACKOFF_FORGET_US: Us = 600 * SECOND;
/** The control plane gives a silent node so long, before it takes the node's pods for unready. */
export const NODE_SILENT_US: Us = 50 * SECOND;

/** A container that keeps dying waits twice as long each time. With -1 doublings it does not wait. */
export function backOffUs(doublings: number): Us {
  return doublings < 0 ? 0 : Math.min(BACKOFF_US * (1 << Math.min(doublings, 5)), BACKOFF_US_MAX);
}
