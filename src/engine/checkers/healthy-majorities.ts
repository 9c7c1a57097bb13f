import type { Us } from '../../sim/time.ts';

type Electorates = readonly { readonly voters: readonly number[] }[];

/** What the world, not the protocol, has to bring for a cluster to serve. */
export interface Health {
  /** Whether the replica runs, has its vote, and nothing is the matter with its host. */
  isHealthy(replica: number): boolean;
  /** Whether two hosts exchange messages both ways and in good time; replicas must also agree on the time. */
  areInTouch(one: number, other: number): boolean;
  /** The sets of voters of each of which this replica needs a quorum. */
  electoratesOf(replica: number): Electorates;
  /** Since when their disks have been holding all that these replicas need to go on; -1: they do not. May be slow. */
  wholeSinceUs(replicas: readonly number[]): Us;
}

/** Healthy replicas that are all in touch with each other and need nobody else. */
export interface Majority {
  readonly replicas: readonly number[];
  readonly sinceUs: Us;
  /** Voters outside of it: each may be next in line to lead. */
  readonly absent: number;
}

const NEVER = Number.MAX_SAFE_INTEGER;

/** Keeps since when each two replicas have been healthy and in touch, and finds the majorities in that. */
export class HealthyMajorities {
  private readonly health: Omit<Health, 'wholeSinceUs'>;
  private readonly count: number;
  /** By pair, the lower replica first; a replica with itself: since when it is healthy. */
  private readonly sinceUs: Float64Array;
  /** By replica: whose quorums it needed at the last look. */
  private readonly electorates: Electorates[];
  /** By replica, then by their text: those that it needed before, and until when. */
  private readonly former: Map<string, { readonly electorates: Electorates; readonly untilUs: Us }>[];

  constructor(health: Omit<Health, 'wholeSinceUs'>, replicaCount: number) {
    this.health = health;
    this.count = replicaCount;
    this.sinceUs = new Float64Array(replicaCount * replicaCount).fill(NEVER);
    this.electorates = new Array(replicaCount).fill([]);
    this.former = this.electorates.map(() => new Map());
  }

  /** Looks at every replica and every pair. */
  look(nowUs: Us): void {
    const { health, count, sinceUs } = this;
    let healthy = 0;
    for (let high = 0; high < count; high++) {
      if (health.isHealthy(high)) healthy |= 1 << high;
      this.noteElectorates(high, nowUs);
      for (let low = 0; low <= high; low++) {
        const pair = (1 << low) | (1 << high);
        const isWell = (healthy & pair) === pair && (low === high || health.areInTouch(low, high));
        const at = low * count + high;
        sinceUs[at] = isWell ? Math.min(nowUs, sinceUs[at] as number) : NEVER;
      }
    }
  }

  private noteElectorates(replica: number, nowUs: Us): void {
    const electorates = this.electorates[replica] as Electorates;
    const present = this.health.electoratesOf(replica);
    if (present === electorates) return;
    this.electorates[replica] = present;
    const text = electorates.map(({ voters }) => voters.join()).join(' ');
    this.former[replica]?.set(text, { electorates, untilUs: nowUs });
  }

  /** What happens between two looks must count, too. */
  interrupt(replica: number): void {
    this.sinceUs[replica * this.count + replica] = NEVER;
  }

  /** Every majority that has stood since `untilUs` or longer. Exponential in the replicas: for outages only. */
  standingSince(untilUs: Us): Majority[] {
    const groups = [{ replicas: [] as number[], sinceUs: 0 }];
    for (let next = 0; next < this.count; next++) {
      for (const group of [...groups]) {
        const replicas = [...group.replicas, next];
        const pairsUs = replicas.map((each) => this.sinceUs[each * this.count + next] as number);
        const sinceUs = Math.max(group.sinceUs, ...pairsUs);
        if (sinceUs <= untilUs) groups.push({ replicas, sinceUs });
      }
    }
    return groups.slice(1).flatMap(({ replicas, sinceUs: wellUs }) => {
      const absent = this.absentFrom(replicas);
      const sinceUs = Math.max(wellUs, this.outvotedUntilUs(replicas));
      return absent < 0 || sinceUs > untilUs ? [] : [{ replicas, sinceUs, absent }];
    });
  }

  /** A majority of new voters may have been none of the former ones; one of both keeps its time. */
  private outvotedUntilUs(replicas: readonly number[]): Us {
    let latestUs = 0;
    for (const replica of replicas) {
      for (const { electorates, untilUs } of this.former[replica]?.values() ?? []) {
        if (!isMajority(replicas, electorates)) latestUs = Math.max(latestUs, untilUs);
      }
    }
    return latestUs;
  }

  /** -1 when the replicas are no majority for one of them, or one of them is no voter for another. */
  private absentFrom(replicas: readonly number[]): number {
    const absent = new Set<number>();
    for (const replica of replicas) {
      const electorates = this.health.electoratesOf(replica);
      if (!replicas.every((each) => electorates.some(({ voters }) => voters.includes(each)))) return -1;
      if (!isMajority(replicas, electorates)) return -1;
      for (const { voters } of electorates)
        for (const voter of voters) if (!replicas.includes(voter)) absent.add(voter);
    }
    return absent.size;
  }
}

function isMajority(replicas: readonly number[], electorates: Electorates): boolean {
  return electorates.every(
    ({ voters }) => 2 * voters.filter((voter) => replicas.includes(voter)).length > voters.length,
  );
}
