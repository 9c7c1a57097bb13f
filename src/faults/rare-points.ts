import { SECOND, type Us } from '../sim/time.ts';

/** The name under which triggers count every coverage point that a server reaches rarely, whatever that point is called. */
export const RARE_MARK = 'rare:point';

/** Begins the coverage points that a user's system has without naming them: steps of its connections, and kinds of messages. */
export const IO_MARK = 'io:';

/** Begins the coverage points in a Node program's own code: its branches, and the calls that it waits for. */
export const CODE_MARK = 'code:';

/** Begins the coverage points that are made from what the nodes of a user's cluster print, store and report. */
export const SEEN_MARK = 'seen:';

/** Reached once for each episode in which a fault took effect. */
export const FAULT_EPISODE = 'fault-episode';

/** A point that a host reaches again within this time belongs to its routine work. */
export const ROUTINE_US: Us = 2 * SECOND;

/** Whether a mark says what the system did. The others say what was done to it, or count the answers to clients. */
export function isCoveragePoint(mark: string): boolean {
  return !/^(fault:|call:|struck:|write:|rare:|operator:|ack$|mutant-fired$)/.test(mark);
}

/** Tells a change of state from routine work, without knowing the system: the host has not been at that point lately. */
export class RarePoints {
  /** By mark, then by host: when it was last reached. null for a mark that is no coverage point. */
  private readonly reachedUs = new Map<string, Us[] | null>();

  /** Notes that the host has reached the mark, and returns whether that is rare. */
  reach(mark: string, host: number, nowUs: Us): boolean {
    let byHost = this.reachedUs.get(mark);
    if (byHost === undefined) {
      // Only some runs report points of code, and a branch must count as its stem did. Stored plans may be
      // older than the points that are seen.
      byHost = isCoveragePoint(mark) && !mark.startsWith(CODE_MARK) && !mark.startsWith(SEEN_MARK) ? [] : null;
      this.reachedUs.set(mark, byHost);
    }
    if (byHost === null || host < 0) return false;
    const lastUs = byHost[host];
    byHost[host] = nowUs;
    return lastUs === undefined || nowUs - lastUs > ROUTINE_US;
  }
}
