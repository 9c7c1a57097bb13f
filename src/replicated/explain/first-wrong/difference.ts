/** Compares what nodes held at the same position of the log. A node that merely lags is at another position. */

import type { Placed } from '../../../engine/recorded-events.ts';
import { firstItem, valueAt } from '../../../sim/invariant.ts';
import type { Scene } from '../scene.ts';
import { type Act, actsOf } from './acts.ts';

/** A node's digest, or its data as a probe has read it. */
interface Reading extends Placed<object> {
  readonly position: number;
  /** Readings with the same key must have the same data. */
  readonly key: string;
  readonly data: string;
  readonly items?: ReadonlyMap<string, string>;
}

export interface Difference {
  readonly own: Reading;
  readonly other: Reading;
  /** The node's last earlier reading that equals one of a peer. */
  readonly agreed: Reading | undefined;
  /** What it did between the two. */
  readonly acts: readonly Act[];
}

function readingsIn(scene: Scene): Reading[] {
  const digests = scene.all('digest').map((each) => ({
    ...each,
    position: each.event.position,
    key: `${each.event.position}`,
    data: each.event.digest,
  }));
  const probed = (scene.run.probes ?? []).flatMap(({ atUs, copies }) =>
    copies.map((event) => {
      const { host, position, items } = event;
      const [key, data] = [`${position} ${atUs}`, JSON.stringify(items)];
      return { host, atUs, event, place: scene.run.records.length, position, key, data, items: new Map(items) };
    }),
  );
  return [...digests, ...probed].sort((one, other) => one.atUs - other.atUs);
}

/** Of the two sides, that one has changed whose nodes have all just replaced data, or else the smaller, or else the later. */
export function firstDifference(scene: Scene): Difference | undefined {
  const readings = readingsIn(scene);
  const byKey = Map.groupBy(readings, ({ key }) => key);
  const first = readings.find(({ key, data }) => data !== firstItem(valueAt(byKey, key)).data);
  if (first === undefined) return undefined;
  const group = valueAt(byKey, first.key);
  const isShared = ({ host, key, data }: Reading): boolean =>
    key !== first.key && valueAt(byKey, key).some((each) => each.host !== host && each.data === data);
  const differenceOf = (own: Reading): Difference => {
    const agreed = readings.findLast((each) => each.host === own.host && each.atUs < own.atUs && isShared(each));
    const acts = actsOf(scene, own.host).filter(({ atUs }) => atUs > (agreed?.atUs ?? 0) && atUs <= own.atUs);
    const others = group.filter(({ data }) => data !== own.data);
    return { own, other: others.find(({ host }) => host !== own.host) ?? firstItem(others), agreed, acts };
  };
  const sides = [...Map.groupBy(group, ({ data }) => data).values()].map((side) => side.map(differenceOf));
  const isIdle = (side: readonly Difference[]): number => Number(side.some(({ acts }) => acts.length === 0));
  return firstItem(sides.reverse().sort((one, other) => isIdle(one) - isIdle(other) || one.length - other.length))[0];
}
