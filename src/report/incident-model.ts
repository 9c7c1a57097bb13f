/** One run of a scenario as plain data, in the JSON of `run` and in reports. Times are virtual microseconds. */
export interface Incident {
  readonly events: readonly IncidentEvent[];
  /** How long the recovery took, and its target, in words. */
  readonly recovery: string;
  /** The moment from which the recovery counts. Absent without an incident, and where it counts from the end of each fault. */
  readonly beganUs?: number;
  /** 0: no target. */
  readonly targetUs: number;
  /** Of a system with a workload: the longest time without an acknowledged write. */
  readonly outageUs?: number;
  readonly outageFromUs?: number | undefined;
  /** What this run has shown. A line that begins with spaces belongs to the one before it. */
  readonly shown: readonly string[];
  /** What a pass rests on, or what the reader of another verdict should also know. */
  readonly notes: readonly string[];
}

export interface IncidentEvent {
  readonly atUs: number;
  /** The end of a command, or of alerts that have all cleared. */
  readonly untilUs?: number;
  readonly kind:
    | 'fault'
    | 'alert'
    | 'cleared'
    | 'prepare'
    | 'diagnose'
    | 'resolve'
    | 'command'
    | 'recovered'
    | 'FAILED';
  readonly text: string;
  readonly details?: readonly string[];
  /** Its position among the commands of the run. */
  readonly command?: number;
}
