/** Gives names to the places in a user's own code at which a thread can sleep. */

import type { PlaceName } from '../../../plan/own-code.ts';
import type { Binary } from '../../../programs/linux/symbols/binary.ts';
import type { CodeMap, Frame } from '../../../programs/linux/symbols/code-map.ts';
import type { SleepAddress, SleepAddresses } from '../../../programs/linux/symbols/sleep-places.ts';
import { lastAtMost } from '../../../programs/linux/tracing/breakpoints.ts';

export interface SleepPlace extends SleepAddress, PlaceName {}

export interface SleepPlaces extends Omit<SleepAddresses, 'addresses'> {
  /** By ascending address. The inlined copies of a place have one name. */
  readonly places: readonly SleepPlace[];
}

interface OwnCode {
  readonly binary: Binary;
  code(): CodeMap;
  functionsAt(address: number): Frame[];
}

export function sleepPlacesOf(own: OwnCode): SleepPlaces {
  const map = own.code();
  const ownStarts = map.addresses.filter((_, index) => map.placeAt[index]! >= 0);
  const { addresses, ...rest } = own.binary.sleepAddresses(
    ({ from, to }) => lastAtMost(ownStarts, to - 1) > lastAtMost(ownStarts, from - 1),
  );
  const distinct = new Map(addresses.map((each) => [each.address, each]));
  const framed = [...distinct.values()].flatMap((at) => {
    const [frame] = own.functionsAt(at.operationAt);
    return frame === undefined ? [] : [{ at, frame }];
  });
  const groups = Map.groupBy(framed, ({ at, frame }) => `${frame.name} ${at.operation}`);
  const places = [...groups.values()].flatMap((group) => {
    const lines = [...new Set(group.map(({ frame }) => frame.line))].sort((one, other) => one - other);
    return group.map(({ at, frame }) => ({
      ...at,
      function: frame.name,
      place: `${at.operation} ${lines.indexOf(frame.line) + 1}`,
    }));
  });
  return { ...rest, places: places.sort((one, other) => one.address - other.address) };
}
