import type { Property, Report } from '../../../../engine/property.ts';
import { MINUTE, SECOND } from '../../../../sim/time.ts';
import { nodeName } from '../../config.ts';
import type { FleetEvent } from '../events.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { OPERATION_SECONDS } from '../monitoring/exporter.ts';
import { type Logged, p99Us, shareOf } from '../request-log.ts';
import { healthyMembers, leaderOf, walOf } from '../truth.ts';

/** The window of the runbook's queries, and the error that the catalogue allows them. */
const WINDOW_US = 5 * MINUTE;
const TOLERANCE = 0.05;

/** A text, or the range in which a number is right. */
type Truth = string | readonly [least: number, most: number];

const near = (value: number): Truth => [value * (1 - TOLERANCE), value * (1 + TOLERANCE)];
/** A share divides two rates, each with its error. */
const nearShare = (share: number): Truth => [share * (1 - 2 * TOLERANCE), share * (1 + 2 * TOLERANCE)];
const recent = ({ requests, world }: Fleet): Logged[] => requests.filter(({ atUs }) => atUs > world.nowUs - WINDOW_US);
const operations = (fleet: Fleet, name = ''): Logged[] =>
  recent(fleet).filter(({ operation, code }) => operation !== '' && operation.startsWith(name) && code !== 307);

/** A histogram knows no more than the bucket. */
function bucketOf(seconds: number): Truth {
  return [
    OPERATION_SECONDS.findLast((bound) => bound < seconds) ?? 0,
    OPERATION_SECONDS.find((bound) => bound >= seconds) ?? seconds,
  ];
}

/** What an operator may report, computed from the requests and the disks without any metric. */
export const FIGURES: ReadonlyMap<string, (fleet: Fleet) => Truth> = new Map<string, (fleet: Fleet) => Truth>([
  ['operations-per-second', (fleet) => near((operations(fleet).length * SECOND) / WINDOW_US)],
  ['put-p99-seconds', (fleet) => bucketOf(p99Us(operations(fleet, 'put').map(({ tookUs }) => tookUs)) / SECOND)],
  ['error-share', (fleet) => nearShare(shareOf(recent(fleet), ({ code }) => code >= 500))],
  ['hit-share', (fleet) => nearShare(shareOf(operations(fleet, 'get'), ({ isCacheHit }) => isCacheHit))],
  ['wal-mb', ({ cluster }) => near(Math.max(...cluster.members.map((host) => walOf(cluster, host).bytes)) / 1_048_576)],
  ['keys', ({ cluster }) => near(cluster.expected().size)],
  ['leader', ({ cluster }) => (leaderOf(cluster) < 0 ? 'none' : nodeName(leaderOf(cluster)))],
  ['healthy', ({ cluster }) => healthyMembers(cluster).map(nodeName).join(' ')],
]);

/** The operator has reported a figure, and each one is true. */
export function figuresAreTrue(report: Report, fleet: Fleet): Property<FleetEvent> {
  let isReported = false;
  return {
    id: 'INV-OBS',
    onEvent(event) {
      if (event.kind === 'recovery' && !isReported) report(this.id, 'nothing-reported', {});
      if (event.kind !== 'reported') return;
      isReported = true;
      const { figure, value } = event;
      const truth = FIGURES.get(figure)!(fleet);
      const isTrue =
        typeof truth === 'string'
          ? value === truth
          : value !== '' && Number(value) >= truth[0] && Number(value) <= truth[1];
      if (isTrue) return;
      report(this.id, 'wrong-figure', {
        figure,
        value,
        truth: typeof truth === 'string' ? truth : truth.map((end) => end.toFixed(3)).join(' to '),
      });
    },
  };
}
