import type { FailedRun, Moment } from '../engine/narrator.ts';
import { isOfType } from '../engine/recorded-events.ts';
import { READY } from '../system/definition/cluster.ts';
import { MOMENTS } from '../system/definition/roles.ts';
import type { ProgramLine } from '../system/explain/story.ts';

export function clusterMoments(run: FailedRun, lines: readonly ProgramLine[]): Moment[] | undefined {
  return isOfCluster(run) ? nodeMoments(run, lines) : undefined;
}

function isOfCluster({ finding: { property, site }, records }: FailedRun): boolean {
  if (property === 'INV-WORKLOAD' || property === 'INV-QUORUM-SERVES' || Object.values<string>(READY).includes(site))
    return true;
  if (/no-(progress|final-read|write)$|^writes-stay-slow$|^not-healthy$|^node-does-not-answer$/.test(site)) return true;
  // The traffic of a workload would bury the crash of a Linux program.
  const isOfLinux = records.some(({ event }) => event?.type === 'write');
  return property === 'INV-NO-EXCEPTION' && isOfLinux && records.some(({ text }) => text === MOMENTS.acknowledgement);
}

/** Nodes talk all the time. Only their trouble is shown, and where each first stored a value that the finding names. */
function nodeMoments({ plan, finding }: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const values = String(finding.args['problem']).match(/\bv\d{3,}\b/g) ?? [];
  const seen = new Set<string>();
  const isAboutCrash = finding.property === 'INV-NO-EXCEPTION';
  const crashed = new Set<number>();
  return lines.flatMap(({ place, host, site, text, event }): Moment[] => {
    if (host >= plan.cluster.replicaCount) return [];
    const moment = { place, host, kind: 'event', text, source: site.includes(':') ? site : '' } as const;
    const value =
      event?.type === 'file-call' && /^(write|append)/.test(event.call)
        ? values.find((each) => text.includes(each))
        : undefined;
    if (value !== undefined && seen.size < seen.add(`${host} ${value}`).size) return [{ ...moment, weight: 7 }];
    const isCrash = event?.type === 'crash';
    if (isCrash && isAboutCrash) return [{ ...moment, weight: 10 }];
    const isExit = isOfType(event, 'exit', 'error-exit', 'clean-exit');
    // A crash that is not the failure gets one step, without its stack and its exit.
    if (isCrash) return crashed.size < crashed.add(host).size ? [{ ...moment, weight: 10 }] : [];
    if (isExit && crashed.delete(host)) return [];
    const isTrouble =
      isExit || event?.type === 'killed-in-call' || (event?.type !== 'print' && /\b(EIO|ENOSPC|FATAL)\b/.test(text));
    return isTrouble ? [{ ...moment, weight: 6 }] : [];
  });
}
