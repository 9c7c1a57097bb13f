/**
 * Follows the positions that the nodes report. Every rule holds for a position that stands still, so one that does not
 * move with acknowledged writes would turn its rules off in silence. checks/movement.ts demands that they do.
 */
import { valueAt } from '../../sim/invariant.ts';
import type { Us } from '../../sim/time.ts';
import type { NodeState } from '../../system/definition/cluster.ts';

/** One position of a node, by the words for it. A digest moves by changing, and a number by rising. */
export type Position = readonly [name: string, value: number | string];

interface Course {
  value: Position[1];
  highest: number;
  movedUs: Us;
  /** When it last got beyond all that it had been, also in earlier processes. */
  passedUs: Us;
}

export const matchName = (peer: string): string => `match for ${peer}`;

/** An empty list of terms says nothing about any entry. A peer that a leader does not list has no match. */
export function positionsOf(state: NodeState, peers: readonly string[]): Position[] {
  const { commit_number, op_number, synced_number, applied_number, digest, log_terms, matches, role } = state;
  const all: (readonly [string, Position[1] | undefined])[] = [
    ['commit_number', commit_number],
    ['op_number', op_number],
    ['synced_number', synced_number],
    ['applied_number', applied_number],
    ['digest', digest === undefined ? undefined : String(digest)],
    ['log_terms', log_terms && ((log_terms[0]?.[0] ?? Infinity) <= (op_number ?? -1) ? op_number : 0)],
  ];
  if (matches !== undefined && role === 'leader')
    for (const peer of peers) all.push([matchName(peer), matches[peer] ?? 0]);
  return all.filter((each): each is Position => each[1] !== undefined);
}

export const hasMoved = (from: Position[1], to: Position[1]): boolean =>
  typeof to === 'string' ? to !== from : to > Number(from);

export class Positions {
  private readonly names: readonly string[];
  /** By node and position. */
  private readonly courses = new Map<string, Map<string, Course>>();

  constructor(names: readonly string[]) {
    this.names = names;
  }

  take(node: string, state: NodeState, atUs: Us): void {
    const courses = this.courses.get(node) ?? valueAt(this.courses.set(node, new Map()), node);
    for (const [name, value] of positionsOf(state, this.names)) {
      const course = courses.get(name) ?? { value: 0, highest: 0, movedUs: -1, passedUs: -1 };
      courses.set(name, course);
      if (hasMoved(course.value, value)) course.movedUs = atUs;
      course.value = value;
      if (typeof value === 'string' || value <= course.highest) continue;
      course.highest = value;
      course.passedUs = atUs;
    }
  }

  /** A commit number that only climbs back after a restart has not followed a new write. */
  hasMovedSince(node: string, name: string, sinceUs: Us): boolean {
    const { movedUs = -1, passedUs = -1 } = this.courses.get(node)?.get(name) ?? {};
    return (name === 'commit_number' ? passedUs : movedUs) >= sinceUs;
  }
}
