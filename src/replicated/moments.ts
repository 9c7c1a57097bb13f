import type { FailedRun, Moment } from '../engine/narrator.ts';
import type { Finding } from '../plan/result.ts';
import { READY } from '../system/definition/cluster.ts';
import type { ProgramLine } from '../system/run/story.ts';

export function clusterMoments(run: FailedRun, lines: readonly ProgramLine[]): Moment[] | undefined {
  return isOfCluster(run.finding) ? nodeMoments(run, lines) : undefined;
}

function isOfCluster({ property, site }: Finding): boolean {
  return (
    property === 'INV-WORKLOAD' || /no-(progress|final-read)$/.test(site) || Object.values<string>(READY).includes(site)
  );
}

/** Nodes talk all the time. Only their trouble is shown, and where each first stored a value that the finding names. */
function nodeMoments({ plan, finding }: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const values = String(finding.args['problem']).match(/\bv\d{3,}\b/g) ?? [];
  const seen = new Set<string>();
  return lines.flatMap(({ place, host, site, text }): Moment[] => {
    if (host >= plan.cluster.replicaCount) return [];
    const moment = { place, host, kind: 'event', text, source: site.includes(':') ? site : '' } as const;
    const value = /^(p?write|append)/.test(text) ? values.find((each) => text.includes(each)) : undefined;
    if (value !== undefined && seen.size < seen.add(`${host} ${value}`).size) return [{ ...moment, weight: 7 }];
    const isTrouble = /^(crashes: |exits with|is lost )|\b(EIO|ENOSPC|FATAL|panic)\b/.test(text);
    return isTrouble ? [{ ...moment, weight: 6 }] : [];
  });
}
