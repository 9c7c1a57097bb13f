import type { Contents, SavedData, Table } from '../../programs/servers/data.ts';
import type { RunDriver } from './driver.ts';

/** So long a transaction may stay open before it is taken for leaked. */
const REST_MS = 5_000;

/** A moment of the system to which it can be brought back. */
export interface Saved {
  readonly contents: Contents;
  readonly unixMs: number;
  /** `keys` is as in `SavedData`. With `skewMs` the clocks show a little more than they did, which reveals timestamps. */
  restore(keys: 'same' | 'fresh', skewMs: number): void;
}

/** What keeps one trial from seeing the effects of another. The search uses nothing else for that. */
export interface Isolation {
  save(): Saved;
  /** The data of all servers now. */
  read(): Contents;
}

/**
 * All trials share one running system, whose data and wall clocks are put back. The memory of the programs is not, so
 * what a trial shows here is only a suspicion until a fresh run has shown it too.
 */
export class SharedSystem implements Isolation {
  private readonly driver: RunDriver;

  constructor(driver: RunDriver) {
    this.driver = driver;
  }

  read(): Contents {
    const all: [string, Contents][] = [];
    this.awaitRest();
    this.driver.run.servers.withData((data, { name }) => all.push([name, data.read()]));
    return joined(all);
  }

  save(): Saved {
    const { driver } = this;
    const all: [string, SavedData][] = [];
    this.awaitRest();
    driver.run.servers.withData((data, { name }) => all.push([name, data.save()]));
    const { unixMs } = driver;
    const restore: Saved['restore'] = (keys, skewMs) => {
      if (!this.awaitRest()) {
        driver.restart();
        this.awaitRest();
      }
      driver.unixMs = unixMs + skewMs;
      driver.run.servers.withData((_, { name }) => all.find(([each]) => each === name)?.[1].restore(keys));
    };
    return { contents: joined(all.map(([name, { contents }]) => [name, contents])), unixMs, restore };
  }

  private awaitRest(): boolean {
    return this.driver.wait(REST_MS, () => this.driver.run.servers.isAtRest);
  }
}

function joined(all: readonly (readonly [server: string, contents: Contents])[]): Contents {
  if (all.length === 1) return all[0]![1];
  const tables = new Map<string, Table>();
  for (const [server, contents] of all)
    for (const [name, table] of contents) tables.set(tables.has(name) ? `${name} on ${server}` : name, table);
  return tables;
}
