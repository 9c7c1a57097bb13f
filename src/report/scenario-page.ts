import wrapAnsi from 'wrap-ansi';

/** A scenario as `firedrill explain` shows it: a page for somebody on call. All texts are ready to print. */
export interface ScenarioPage {
  /** R30: what it is that was tried. */
  readonly subject: string;
  readonly id: string;
  readonly system: string;
  readonly title: string;
  readonly severity: string;
  readonly why: string;
  /** Where the procedure stands, and what the catalogue says of it when followed to the letter; null when unknown. */
  readonly source: {
    readonly document: string;
    readonly section: string;
    readonly lines?: string;
    readonly literal: string;
    readonly ambiguities: readonly string[];
  } | null;
  readonly breaks: readonly PageFault[];
  readonly alerts: readonly PageAlert[];
  /** Alerts that may fire beside those, and how many others are watched that must stay silent. */
  readonly mayFire: readonly string[];
  readonly silentCount: number;
  /** Whose steps these are, and how they repair. Missing in reports of former releases. */
  readonly procedure?: string;
  /** When the first command is typed. */
  readonly starts: string;
  readonly prepare: readonly PageStep[];
  readonly diagnose: readonly PageStep[];
  readonly resolve: readonly PageStep[];
  readonly gates: readonly string[];
  readonly wrong: PageLiteral | null;
  /** How the variants end in other profiles; absent where the scenario does not say. */
  readonly elsewhere?: readonly string[];
  /** What a pass would show. It says nothing about any run. */
  readonly proven: readonly string[];
}

export interface PageFault {
  readonly label: string;
  readonly kind: string;
  readonly text: string;
}

export interface PageAlert {
  readonly id: string;
  readonly severity: string;
  readonly expr: string;
  readonly text: string;
}

export interface PageStep {
  readonly id: string;
  /** Host whose shell it is typed in; empty: the operator's. */
  readonly on: string;
  readonly run: string;
  /** What the output must and must not show, as regular expressions, and the exit code where it is not 0. */
  readonly shows: readonly string[];
}

export interface PageLiteral {
  readonly title: string;
  readonly property: string;
  readonly meaning: string;
  readonly seeds: string;
  /** Labels of the faults under which it fails. */
  readonly adversary: readonly string[];
  readonly guardsOff: readonly string[];
  readonly instruction?: string;
  /** The class, what the controls showed, and each control run. Missing where no results of controls are stored. */
  readonly class?: string;
  readonly shown?: string;
  /** The standing, and a few sentences on why. Missing where none is stored. */
  readonly standing?: string;
  readonly judged?: string;
  readonly controls?: readonly string[];
  /** The steps that it puts in the place of the safe ones; empty when the steps are the same. */
  readonly steps: readonly PageStep[];
}

/** Longer lines are hard to read, however wide the terminal is. */
const WIDTH_MAX = 110;

/** The page as text, in lines that fit into `columns`, except for commands. */
export function scenarioPageText(page: ScenarioPage, columns = WIDTH_MAX): string {
  const wrapped: Wrap = (text, indent, bullet) => wrap(text, indent, bullet ?? '', Math.min(columns, WIDTH_MAX));
  const lines = [
    `${page.id} (${page.system}, ${page.severity})`,
    ...wrapped(page.title, ''),
    '',
    ...wrapped(page.subject, ''),
    ...sourceLines(page, wrapped),
    ...(page.why === page.title ? [] : ['', 'WHY', ...wrapped(page.why, '  ')]),
    '',
    'WHAT BREAKS',
    ...(page.breaks.length === 0 ? ['  nothing'] : page.breaks.flatMap(({ text }) => wrapped(text, '  ', '- '))),
    '',
    'WHAT YOU WILL SEE',
    ...alertLines(page, wrapped),
    '',
    'WHAT TO TYPE',
    ...(page.procedure === undefined ? [] : wrapped(page.procedure, '  ')),
    ...wrapped(page.starts, '  '),
    ...stepLines('before anything breaks', page.prepare),
    ...stepLines('diagnose', page.diagnose),
    ...stepLines('resolve', page.resolve),
    ...(page.gates.length === 0
      ? []
      : ['', '  deadlines', ...page.gates.flatMap((gate) => wrapped(gate, '    ', '- '))]),
    '',
    'WHAT CAN GO WRONG',
    ...wrongLines(page.wrong, wrapped),
    ...(page.elsewhere === undefined
      ? []
      : ['', 'IN OTHER PROFILES', ...page.elsewhere.flatMap((text) => wrapped(text, '  ', '- '))]),
    '',
    'WHAT A PASS SHOWS',
    ...page.proven.flatMap((text) => wrapped(text, '  ', '- ')),
  ];
  return `${lines.join('\n')}\n`;
}

/** Words in lines; the first line begins with `bullet`, the others are indented as far. */
type Wrap = (text: string, indent: string, bullet?: string) => string[];

function sourceLines({ source }: ScenarioPage, wrapped: Wrap): string[] {
  if (source === null) return [];
  const { document, section, literal, ambiguities } = source;
  const open = ambiguities.length === 0 ? '' : ` (${ambiguities.join(', ')})`;
  const worth = literal === '' ? '' : `. Predicted from the text alone: ${literal}`;
  return wrapped(`Runbook: ${document}, ${section}${worth}${open}.`, '');
}

function alertLines({ alerts, mayFire, silentCount }: ScenarioPage, wrapped: Wrap): string[] {
  const lines = alerts.flatMap(({ id, severity, expr, text }) => [
    ...wrapped(`${id} (${severity}) ${text}`, '  ', '- '),
    `      ${expr}`,
  ]);
  if (alerts.length === 0) lines.push('  no alert is required: somebody plans this work, or notices the need');
  if (mayFire.length > 0) lines.push(...wrapped(`may fire, too: ${mayFire.join(', ')}`, '  '));
  if (silentCount > 0) lines.push(`  ${silentCount} other alert rules are watched and must stay silent`);
  return lines;
}

function stepLines(head: string, steps: readonly PageStep[]): string[] {
  if (steps.length === 0) return [];
  return [
    '',
    `  ${head}`,
    ...steps.flatMap(({ id, on, run, shows }, index) => [
      `  ${index + 1}. ${id}${on === '' ? '' : `, on ${on}`}`,
      ...run
        .trimEnd()
        .split('\n')
        .map((line) => `       ${line}`),
      ...shows.map((text) => `       # ${text}`),
    ]),
  ];
}

function wrongLines(wrong: PageLiteral | null, wrapped: Wrap): string[] {
  if (wrong === null)
    return ['  There is no literal variant. firedrill drill shows what mistakes in these steps lead to.'];
  const { title, property, meaning, seeds, adversary, guardsOff, steps } = wrong;
  return [
    ...wrapped(`To the letter: ${title}.`, '  '),
    ...(wrong.instruction === undefined ? [] : wrapped(`The instruction: ${wrong.instruction}.`, '  ')),
    ...wrapped(`It fails ${property}: ${meaning}; ${seeds}, under ${adversary.join(', ') || 'no fault at all'}.`, '  '),
    ...(guardsOff.length === 0
      ? []
      : wrapped(`With these protections of the product switched off: ${guardsOff.join(', ')}.`, '  ')),
    ...(wrong.class === undefined
      ? wrapped(
          'Its class and standing are not known yet: firedrill run with --variant literal runs its controls.',
          '  ',
        )
      : wrapped(`Class: ${wrong.class}. ${wrong.shown} The control runs:`, '  ')),
    ...(wrong.controls ?? []).flatMap((text) => wrapped(text, '  ', '- ')),
    ...(wrong.standing === undefined ? [] : wrapped(`Standing: ${wrong.standing}. ${wrong.judged}`, '  ')),
    ...stepLines('instead of the steps above', steps),
  ];
}

function wrap(text: string, indent: string, bullet: string, width: number): string[] {
  // A long word may be a command or a path, which must stay whole.
  const lines = wrapAnsi(text.replace(/\s+/g, ' '), width - indent.length - bullet.length).split('\n');
  return lines.map((line, at) => indent + (at === 0 ? bullet : ' '.repeat(bullet.length)) + line);
}
