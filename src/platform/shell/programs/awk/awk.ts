import { toBytes, toText } from '../../../../sim/byte-strings.ts';
import { FileProblem } from '../../kernel/file-problem.ts';
import { Failure, notModelled, WrongUse } from '../../language/leave.ts';
import { foreseen } from '../../language/unoffered.ts';
import { readPathOr } from '../inputs.ts';
import { AwkMachine } from './machine.ts';
import { compileAwk } from './program.ts';
import { unescapeAwk } from './tokens.ts';
import { fromOption } from './values.ts';

const USAGE = "usage: awk [-W option] [-F value] [-v var=value] [--] 'program text' [file ...]";

/** `awk` as Debian 12 has it: mawk 1.3.4, which works on bytes. */
export const awk = foreseen(function* (shell, args) {
  const settings: [string, string][] = [];
  let text: string | null = null;
  let at = 0;
  for (; args[at]?.startsWith('-') === true && args[at] !== '-'; at++) {
    const word = args[at] as string;
    if (word === '--') {
      at++;
      break;
    }
    const value = word.length > 2 ? word.slice(2) : (args[++at] ?? '');
    if (word.startsWith('-F')) settings.push(['FS', value]);
    else if (word.startsWith('-f')) text = `${text ?? ''}${toText(yield* readPathOr(shell, value, 2))}\n`;
    else if (word.startsWith('-v')) {
      const setting = /^([A-Za-z_]\w*)=([\s\S]*)$/.exec(value);
      if (setting === null) throw new Failure(`improper assignment: -v ${value}`, 2);
      settings.push([setting[1] as string, setting[2] as string]);
    } else if (word.startsWith('-W')) readFirstOption(['-W', value]);
    else throw new WrongUse('unknown-option', `not an option: ${word}`, 2);
  }
  const program = text ?? args[at++];
  if (program === undefined) throw new Failure(USAGE, 2);
  const machine = new AwkMachine(
    shell,
    shell.host.memo.get('awk', program, () => compileAwk(toBytes(program))),
    args.slice(at).map(toBytes),
    args.slice(0, at).some((word) => word.startsWith('-W')),
  );
  for (const [name, value] of settings) machine.cell(name).value = fromOption(unescapeAwk(toBytes(value)));
  try {
    return yield* machine.run();
  } catch (error) {
    const failure = error instanceof FileProblem ? new Failure(`${error.path} (${error.reason})`) : error;
    if (!(failure instanceof Failure)) throw failure;
    yield* machine.flush();
    throw failure.code === 1 ? new Failure(failure.message, 2) : failure;
  }
}, readFirstOption);

function readFirstOption([word = '', next = '']: readonly string[]): void {
  const value = word.slice(2) || next;
  if (word.startsWith('-W') && !'interactive'.startsWith(value)) throw notModelled(`option -W ${value}`);
}
