/**
 * The facts of a finding that code reads. A finding stores them in `args`, as texts and numbers, among whatever else its
 * check reports. Users have stored those names and forms, so none may change.
 */

type Stored = number | string;

/** The brand rejects `args['on']`. Read a fact with `readFacts`. */
export type Args = Readonly<Record<string & { readonly isArgName: true }, Stored>>;

interface Form<Value> {
  /** A user's own check may give any name a value of another type. */
  read(stored: Stored): Value | undefined;
  readonly separator?: string;
}

const TEXT: Form<string> = { read: String };
const NUMBER: Form<number> = { read: (stored) => (typeof stored === 'number' ? stored : undefined) };
const EITHER: Form<Stored> = { read: (stored) => stored };
const list = (separator: string): Form<readonly string[]> => ({
  read: (stored) => (stored ? `${stored}`.split(separator) : []),
  separator,
});
const LINES = list('\n');

const FORMS = {
  /** The name of the host that has failed. */
  on: TEXT,
  /** The file and line of an assertion or an endless loop. Users' checks often give a time this name. */
  at: EITHER,
  /** What is wrong, in a sentence. For a step, it is the kind of its deviation. */
  problem: TEXT,
  /** The whole reply that a team's own model has rejected. */
  got: EITHER,
  /** The replies that the model allows. */
  want: EITHER,
  /** What the run has waited for in vain. */
  pending: TEXT,
  /** The name of the adapter's action that does not work. */
  action: TEXT,
  /** How long it has waited. */
  waitedUs: NUMBER,
  /** What the user can change if the behaviour is intended. */
  hint: TEXT,
  /** What a built-in check takes for granted. */
  assumes: TEXT,

  /** The message of a crash or an exit. */
  error: TEXT,
  /** The exit code of a program or a step. */
  code: NUMBER,
  /** When the program exited. */
  exitedUs: NUMBER,
  /** The printed line that counts as fatal, or the number of a line in a step's script. */
  line: EITHER,
  /** The printed line that most likely says why a node stalls, or why a command has failed. */
  printed: TEXT,
  /** The message of the latest exit of a service that stays down. */
  lastWords: TEXT,
  /** The printed lines near that message which may give its reason. */
  linesAround: LINES,
  /** The first error, of which the crash is only a consequence. */
  causedBy: TEXT,
  /** The function that has crashed. */
  function: TEXT,
  /** Its file and line, if they come from unwinding the stack. */
  crashLine: TEXT,
  /** The functions on the stack of the crash, from the innermost. */
  crashStack: LINES,
  /** The file and line from which each of them was called. */
  callLines: LINES,
  /** The same for the process that has reported the crash of another. */
  reporterStack: LINES,

  /** The restart that lies among the operations of a wrong answer, as `writeCircumstance` words it. */
  circumstance: TEXT,
  /** It is 1 if that restart is the last one of the run, which was only a kill. */
  acrossLastKill: NUMBER,
  /** The losses and crashes that an accepted entry of this failure demands. */
  needs: LINES,
  /** All that this run offers to meet the `needs` of an entry. */
  conditions: LINES,
  /** The same for a broken invariant, from the start of the run. */
  earlierEvents: LINES,
  /** The `Causes` of lost data, as JSON. `causesOf` parses them. */
  causes: TEXT,
  /** The kinds of files whose loss the failure needs. It is absent until further runs have tested that. */
  files: LINES,
  /** The keys of the failure, as JSON with digests in the place of its messages. They outlast its publication. */
  keyDigests: TEXT,
  /** What has happened around the failure, as `writeSign` words it, and the same with digests for a program's texts. */
  signs: LINES,
  signDigests: LINES,

  /** The site that earlier releases gave to a race. */
  formerSite: TEXT,
  /** The `circumstance` that they reported. */
  formerCircumstance: TEXT,
  /** The `printed` line that they reported. */
  formerPrinted: TEXT,
  /** The place in a wrapper at which they reported a crash. */
  wrapperSite: TEXT,
  /** The function of that place. */
  wrapperFunction: TEXT,

  /** The sentence of a broken rule of a log. */
  breach: TEXT,
  /** The functions in which the node has reported the state that breaks it, from the innermost. */
  hookStack: LINES,
  /** What the nodes did before a broken rule, as JSON. `actsOf` parses it. */
  acts: TEXT,
  /** The least usual functions of the step that has broken the rule, which an accepted entry demands. */
  entered: LINES,
  /** All that this step offers to meet the `entered` of an entry. */
  alsoEntered: LINES,
  /** The functions in which the node has sent the message that breaks the rule, from the innermost. */
  messageStack: LINES,
  /** How many file calls of the node have failed in that step, or just before it. */
  diskErrors: NUMBER,
  /** The term that has two leaders or two votes. */
  term: NUMBER,
  /** The ballot that has two leaders. */
  ballot: EITHER,
  /** The earlier one of two values that contradict each other. */
  was: EITHER,
  /** The later one. */
  is: EITHER,
  /** The second node of a contradiction: its name, or its number in a model. */
  other: EITHER,
  /** The position in the log up to which two digests differ. */
  position: NUMBER,
  /** The nodes whose membership is in dispute. */
  disputed: list(', '),
  /** What a race has done to the data or the answers. */
  harm: TEXT,

  /** The id of the operator's step. */
  step: TEXT,
  /** The command of that step which went wrong. */
  command: TEXT,
  /** The end of what the step has printed. */
  output: TEXT,
  /** The file and line of the runbook's command, or of the alert's rule. */
  place: TEXT,
  /** The id of the alert that has fired wrongly, or not at all. */
  alert: TEXT,
  /** What the expression of its rule came to. */
  value: TEXT,
  /** The ids of the alerts that still fire. */
  alerts: list(' '),
  /** The id of the gate that the operator has missed. */
  gate: TEXT,

  /** In a model: the number of the server that has failed. */
  replica: NUMBER,
  /** The same, where it need not be a replica. */
  host: NUMBER,
  /** In a model: the number of the op in the log, or the kind of an operation. */
  op: EITHER,
  /** In a model: the key of the store. */
  key: EITHER,
  /** In a model: the id of a job. */
  job: EITHER,
  /** In a model: the first of two jobs or votes. */
  first: EITHER,
  /** In a model: the id of a transfer. */
  transfer: EITHER,
  /** In a model: the name of a table. */
  table: TEXT,
  /** In a model: a process that works on that table. */
  pid: EITHER,
  /** In a model: another one that does so at the same time. */
  beside: EITHER,
  /** In a model: what was out of service. */
  outage: TEXT,
  /** In a model: the figure that a tool has got wrong. */
  figure: TEXT,
};

export type FactName = keyof typeof FORMS;
type ReadFacts = { readonly [Name in keyof typeof FORMS]?: ReturnType<(typeof FORMS)[Name]['read']> };

/** No code reads these. They are printed, or stored for those who read the JSON. */
type UnreadName =
  | ('last' | 'holds' | 'beforeUs' | 'afterUs' | 'leader' | 'write' | 'sentUs' | 'commit_number' | 'op_number')
  | ('detail' | 'brokenOn' | 'thenFailed' | 'nearbyLine' | 'binary' | 'without' | 'adapterError')
  | ('access' | 'accessStack' | 'earlierAccess' | 'earlierStack')
  | ('wanted' | 'pattern' | 'labels' | 'atS' | 'mttrS' | 'act' | 'about' | 'dueS');

/** What a check reports. A fact that is undefined is left out. */
export type FindingFacts = ReadFacts & { readonly [Name in UnreadName]?: Stored | undefined };

/** The checks of the models and of users may add any names. */
export type OpenFacts = ReadFacts & Readonly<Record<string, Stored | readonly string[] | undefined>>;

type StrictProperty =
  'INV-ALWAYS' | 'INV-NO-EXCEPTION' | 'INV-RECOVERS' | 'INV-WORKLOAD' | 'INV-STEP-AS-EXPECTED' | 'INV-ALERT-FIRES';
/** The properties whose findings are explained and accepted by their facts take only declared names. */
export type FactsFor<Property> = Property extends StrictProperty ? FindingFacts : OpenFacts;

const formOf = (name: string): Form<unknown> | undefined =>
  Object.hasOwn(FORMS, name) ? FORMS[name as FactName] : undefined;

export function readFacts(args: Args = {}): ReadFacts {
  return Object.fromEntries(Object.entries(args).map(([name, stored]) => [name, formOf(name)?.read(stored)]));
}

/** The stored form of `facts`, in their order. They are added to `args`, where an undefined fact removes its argument. */
export function writeFacts(facts: FindingFacts, args: Args = {}): Args {
  const given = Object.entries<OpenFacts[string]>({ ...args, ...facts }).filter(([, value]) => value !== undefined);
  return Object.fromEntries(
    given.map(([name, value]) => [name, typeof value === 'object' ? value.join(formOf(name)?.separator) : value!]),
  );
}

/** Leaves out empty texts and lists. The type checker sees a misspelt name here, but not in `...(text && { text })`. */
export function nonEmpty(facts: FindingFacts): FindingFacts {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || value === '' || (Array.isArray(value) && value.length === 0);
  return Object.fromEntries(Object.entries(facts).filter(([, value]) => !isEmpty(value)));
}

/** For a name that is data, such as that in a template. */
export const argNamed = (args: Args, name: string): Stored | undefined => args[name as keyof Args];
