import { checkWorkload } from '../../engine/histories/workloads/check.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { attemptText } from '../../engine/histories/workloads/words.ts';
import { countText } from '../../plan/count-text.ts';
import { readWorkloadHistory } from '../../replicated/history/history-file.ts';
import type { TextOutput } from '../../report/text-output.ts';

/** Returns the exit code. */
export function checkWorkloadFile(file: string, lines: Iterable<string>, json: boolean, out: TextOutput): number {
  const [workload, attempts] = readWorkloadHistory(file, lines);
  const found = checkWorkload(workload, attempts);
  const say = (fields: object, text: string): void => {
    const document = { ...fields, file, model: 'workload', workload, operations: attempts.length };
    out.stdout(`${json ? JSON.stringify(document) : `${file}: ${text}`}\n`);
  };
  const seesLosses = !kindOf(workload).hasData || attempts.some(({ isFinal }) => isFinal);
  const caveat = seesLosses ? '' : '; no read is `final`, so lost writes may go unnoticed';
  if (found === null)
    say(
      { valid: true },
      `no anomaly in ${countText(attempts.length, 'operation')} of the workload ${workload.kind}${caveat}`,
    );
  else if (found === 'too-large') say({ valid: 'unknown' }, 'inconclusive: the history is too large to check');
  else {
    const shown = found.attempts.map((each, at) => `#${at + 1} client ${each.client}: ${attemptText(each)}`);
    const fields = { valid: false, anomaly: found.name, problem: found.text, counterexample: shown };
    say(fields, [`${found.name}: ${found.text}`, ...shown].join('\n  '));
  }
  return found === null ? 0 : found === 'too-large' ? 2 : 1;
}
