import { ok, refused } from '../../command.ts';
import { moveBytes } from '../../device-work.ts';
import { humanBytes } from '../../sizes.ts';
import { type Call, fail, gap, lines, type Steps, sleep, type Tool, tool } from '../../tool.ts';
import { type DataEntry, diskName, entryOf } from './data-files.ts';

const ABSENT = 'No such file or directory';

export const rm = tool(
  {
    name: 'rm',
    about:
      "Removes files of the data directory: from the page cache at once, for good with the next sync. A product's guard may refuse it.",
    options: '-r,-R,--recursive -f,--force -v,--verbose',
    operands: 'FILE...',
  },
  function* (call) {
    const { args, fleet, machine } = call;
    const [wanted, errors]: [string[], string[]] = [[], []];
    for (const word of args.operands) {
      const entry = entryOf(call, word);
      if (entry === null && !args.has('-f')) errors.push(`rm: cannot remove '${word}': ${ABSENT}`);
      else if (entry?.isFolder === true && !args.has('-r')) errors.push(`rm: cannot remove '${word}': Is a directory`);
      else wanted.push(...(entry?.files.keys() ?? []));
    }
    const refusal = wanted.length === 0 ? '' : fleet.refuseRemoval(machine, wanted);
    if (refusal !== '') return refused(1, `rm: refused: ${refusal}\n`);
    yield sleep(1_000 + 500 * wanted.length);
    if (wanted.length > 0) fleet.changing(machine, 'rm');
    const accounted = wanted.filter((file) => !machine.disk.fileExists(file));
    if (accounted.length > 0) fleet.removeAccounted(machine, accounted);
    for (const file of wanted) machine.disk.removeFile(file);
    const told = args.has('-v') ? wanted.map((file) => `removed '${fleet.dataDirectory}/${file}'`) : [];
    return { stdout: lines(told), stderr: lines(errors), code: errors.length > 0 ? 1 : 0 };
  },
);

/** Reads the files and counts them as evidence. What then lies at `to` is a note with their size, not their bytes. */
function* copyAway(call: Call, to: string, sources: () => readonly DataEntry[]): Steps {
  const { args, fleet, machine } = call;
  if (diskName(fleet, call.resolvePath?.(to) ?? to) !== null) gap(args, `writing into ${fleet.dataDirectory}`);
  const bytes = sources()
    .flatMap(({ files }) => [...files.values()])
    .reduce((sum, size) => sum + size, 0);
  yield* moveBytes(fleet, machine, bytes);
  call.writeFile(to, `copy of ${humanBytes(bytes)} from ${machine.name}:${fleet.dataDirectory}\n`);
  fleet.keepEvidence('copy', machine.id, to);
  return ok('');
}

export const cp = tool(
  {
    name: 'cp',
    about: 'Copies files of the data directory away, as evidence.',
    options: '-a,--archive -r,-R,--recursive -p,--preserve -f,--force',
    operands: 'SOURCE... DEST',
  },
  (call) => {
    const { args } = call;
    const [from, to] = [args.operands.slice(0, -1), args.operands.at(-1) as string];
    const isFolder = call.exists?.(to) === true && call.readFile(to) === null;
    return copyAway(call, isFolder ? `${to}/${/([^/]*)\/*$/.exec(from[0] ?? '')?.[1]}` : to, () =>
      from.map((word) => {
        const entry = entryOf(call, word) ?? fail(1, `cp: cannot stat '${word}': ${ABSENT}`);
        return entry.isFolder && !args.has('-a', '-r')
          ? fail(1, `cp: -r not specified; omitting directory '${word}'`)
          : entry;
      }),
    );
  },
);

const pack = tool(
  {
    name: 'tar',
    about: 'Packs files of the data directory into an archive, as evidence.',
    options: '-c,--create! -f,--file=! -z,--gzip -v,--verbose -C,--directory=',
    operands: 'FILE...',
  },
  (call) => {
    const { args } = call;
    const pathOf = (word: string): string =>
      args.has('-C') && !word.startsWith('/') ? `${args.text('-C')}/${word}` : word;
    const file = args.text('-f') as string;
    if (file === '-') gap(args, 'an archive of the data disk in a pipe');
    return copyAway(call, file, () =>
      args.operands.map((word) => entryOf(call, pathOf(word)) ?? fail(2, `tar: ${word}: Cannot stat: ${ABSENT}`)),
    );
  },
);

/** The old form without a dash (`tar czf`) is the same. */
export const tar: Tool = (argv, stdin, ctx) =>
  pack(
    argv.map((word, at) => (at === 0 ? word.replace(/^\b/, '-') : word)),
    stdin,
    ctx,
  );
