// Edits of store.c that keep its bugs, and the fixes of those. An edit returns the new source and says what it did.

/** The functions that change files. Each has no parameter and one statement on each line. */
const FUNCTIONS = /^static void (\w+)\(void\) \{\n(.*?)^\}\n/gms;

/** None of these syncs a file, or changes a byte that the store reads. */
const HARMLESS_CALLS = [
  'pwrite(log_file, "hint", 4, 8);',
  'pwrite(log_file, "hint", 4, 8);',
  'for (int hint = 0; hint < 3; hint++) pwrite(log_file, "hint", 4, 4 * hint);',
  'pwrite(snapshot, table, 1, 0);',
  'log_line("debug", "one more step");',
  'close(open("statistics", O_WRONLY | O_CREAT | O_TRUNC, 0644));',
];

function functionsOf(source) {
  return [...source.matchAll(FUNCTIONS)].map(([whole, name, body]) => ({
    whole,
    name,
    statements: body.split(/(?<=\n)(?= {2}\S)/),
  }));
}

const textOf = (name, statements) => `static void ${name}(void) {\n${statements.join('')}}\n`;
const newName = (draw) => `${draw.pick(['write', 'save', 'do', 'apply', 'store'])}_step_${draw.int(1, 9_999)}`;

function addCall(source, { whole, name, statements }, draw) {
  const [at, call] = [draw.int(0, statements.length), draw.pick(HARMLESS_CALLS)];
  const edited = textOf(name, statements.toSpliced(at, 0, `  ${call}\n`));
  return [source.replace(whole, edited), `add ${call} at ${at} of ${name}`];
}

function rename(source, { name }, draw) {
  return [source.replaceAll(new RegExp(`\\b${name}(?=\\()`, 'g'), newName(draw)), `rename ${name}`];
}

/** Moves some statements into one new function, or each into its own. */
function split(source, { whole, name, statements }, draw) {
  const first = statements.findLastIndex((each) => each.includes('return')) + 1;
  const from = draw.int(first, statements.length - 1);
  const moved = statements.slice(from, draw.int(from + 1, statements.length));
  const parts = (draw.chance(1, 2) ? [moved] : moved.map((each) => [each])).map((part) => [newName(draw), part]);
  const rest = statements.toSpliced(from, moved.length, ...parts.map(([part]) => `  ${part}();\n`));
  const edited = [...parts.map((part) => textOf(...part)), textOf(name, rest)].join('\n');
  return [source.replace(whole, edited), `split ${moved.length} from ${from} of ${name} into ${parts.length}`];
}

function inline(source, { whole, name, statements }) {
  const body = statements.join(' ').replace(/\s+/g, ' ').replaceAll('return;', 'break;');
  return [
    source.replace(whole, '').replaceAll(new RegExp(`\\b${name}\\(\\);`, 'g'), `do {${body}} while (0);`),
    `inline ${name}`,
  ];
}

/** Makes `count` edits. Most are in a function that has the bug or calls such a one, where they matter most. */
export function edited(given, bug, count, draw) {
  let source = given;
  const edits = [];
  while (edits.length < count) {
    const all = functionsOf(source);
    const buggy = all.filter(({ whole }) => whole.includes(`"${bug}"`));
    const calls = (caller, { name }) => caller.statements.some((each) => each.includes(` ${name}()`));
    const near = all.filter((each) =>
      buggy.some((other) => each === other || calls(each, other) || calls(other, each)),
    );
    const choices = draw.pick([buggy, buggy, near, all].filter((each) => each.length > 0));
    const [next, words] = draw.pick([addCall, addCall, rename, split, split, inline])(source, draw.pick(choices), draw);
    source = next;
    edits.push(words);
  }
  return { source, edits };
}

/** These two fixes keep the file calls that came with their bugs. */
const FIXES = {
  'fourth-start': ['SEEK_END) == 4', 'SEEK_END) < 0'],
  'half-record': ['length < RECORD &&', 'length > RECORD &&'],
};

export function fixed(source, bug) {
  const [wrong, right] = FIXES[bug] ?? [`has("${bug}")`, `!"${bug}"`];
  if (!source.includes(wrong)) throw new Error(`store.c no longer has ${wrong}`);
  return source.replaceAll(wrong, right);
}
