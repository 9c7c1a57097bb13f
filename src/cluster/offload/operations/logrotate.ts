import { ok } from '../../../platform/host/command.ts';
import { type Call, fail, gap, tool } from '../../../platform/host/tool.ts';

/** Those that say when to rotate mean nothing under --force. */
const DIRECTIVE =
  /^(hourly|daily|weekly|monthly|(max|min)?size \w+|rotate \d{1,3}|copytruncate|create|compress|missingok|notifempty)$/;

export const logrotate = tool(
  { name: 'logrotate', about: 'Rotates the one log of a rule now.', options: '-f,--force', operands: 'FILE' },
  (call) => {
    const { args, readFile, onHost } = call;
    const [file = ''] = args.operands;
    if (!args.has('-f')) gap(args, 'a run without --force');
    const text = readFile(file) ?? fail(1, `error: cannot stat ${file}: No such file or directory`);
    const [, log = '', body = ''] =
      /^(\/[\w./-]+)\s*\{([^{}]*)\}$/.exec(text.replace(/^\s*#.*/gm, '').trim()) ??
      gap(args, 'anything but one rule for one log');
    const directives = body.split('\n').flatMap((line) => line.trim() || []);
    for (const each of directives) if (!DIRECTIVE.test(each)) gap(args, `the directive ${each}`);
    const script = rotation(call, log, directives).join('\n');
    return { ...ok(''), exec: { host: onHost, argv: ['bash', '-ec', script] } };
  },
);

/** The shell's own programs move the files, so a process that has the log open keeps the old one unless it is copied. */
function rotation({ readFile, exists }: Call, log: string, directives: readonly string[]): string[] {
  const has = (word: string): boolean => directives.includes(word);
  const text = readFile(log);
  if (text === null) return has('missingok') ? [] : fail(1, `error: stat of ${log} failed: No such file or directory`);
  if (text === '' && has('notifempty')) return [];
  const kept = Number(directives.findLast((each) => each.startsWith('rotate '))?.split(' ')[1] ?? 0);
  const old = (nth: number): string => `${log}.${nth}${has('compress') ? '.gz' : ''}`;
  const present = Array.from({ length: kept }, (_, at) => kept - at).filter((nth) => exists?.(old(nth)));
  return [
    ...present.map((nth) => `mv ${old(nth)} ${old(nth + 1)}`),
    `${has('copytruncate') ? 'cp' : 'mv'} ${log} ${log}.1`,
    ...(has('copytruncate') || has('create') ? [`: > ${log}`] : []),
    ...(has('compress') ? [`gzip ${log}.1`] : []),
    `rm -f ${old(kept + 1)}`,
  ];
}
