/** `firedrill lint`: reads files with the readers of the commands that use them, and tells what those would refuse. */

import { readAcceptedFailures, symptomEntriesIn } from '../../campaign/known-failures/accepted-file.ts';
import { readBundle } from '../../campaign/storage/bundles/bundle.ts';
import { policyNames } from '../../commands/gate/inputs.ts';
import { readConfig } from '../../commands/gate/policy/config.ts';
import { policyWarnings, readPolicy } from '../../commands/gate/policy/read-policy.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { type Diagnostic, diagnosticText, InputError, wholeFile } from '../../plan/input/diagnostics.ts';
import { FILE_KINDS, type FileKind, kindOfText } from '../../plan/input/file-kind.ts';
import { readLines, readText } from '../../plan/input/text.ts';
import { UserError } from '../../plan/user-error.ts';
import { loadRuleSet } from '../../platform/alerts/rule-file.ts';
import type { TextOutput } from '../../report/text-output.ts';
import { holdsPlan, readPlanFile, readPlanScenario } from '../../scenarios/selection/plan-files.ts';
import { OwnReader } from '../../scenarios/selection/shelf.ts';
import { readHistoryFile } from '../read-history.ts';

export interface LintOptions {
  readonly files: readonly string[];
  readonly kind: FileKind | undefined;
  readonly json: boolean;
}

interface Linted {
  readonly file: string;
  readonly kind: FileKind | null;
  readonly mistakes: readonly Diagnostic[];
  readonly warnings: readonly Diagnostic[];
}

const LINT_VERSION = 1;
/** Characters that say what a file is: a history may be larger than memory, and begin with a long log. */
const HEAD_LENGTH = 1 << 20;

export async function lint(options: LintOptions, out: TextOutput, engine: Pick<Engine, 'source'>): Promise<number> {
  const reader = new OwnReader((text) => out.stderr(`firedrill: ${text}\n`));
  const files: Linted[] = [];
  for (const file of options.files) {
    let kind = options.kind ?? null;
    try {
      kind ??= kindOf(file);
      files.push({ file, kind, mistakes: [], warnings: await read(file, kind, reader, engine) });
    } catch (error) {
      const told = error instanceof UserError ? wholeFile(file, error.problem, error.remedy) : error;
      if (!(told instanceof InputError)) throw error;
      files.push({ file, kind, mistakes: told.diagnostics, warnings: [] });
    }
    if (!options.json) out.stdout(lintedText(files.at(-1)!));
  }
  if (options.json) out.stdout(`${JSON.stringify({ version: LINT_VERSION, files }, null, 2)}\n`);
  return files.some(({ mistakes }) => mistakes.length > 0) ? EXIT.usage : EXIT.expected;
}

function kindOf(file: string): FileKind {
  let head = '';
  for (const line of readLines(file, 'input')) {
    head += `${line}\n`;
    if (head.length > HEAD_LENGTH) break;
  }
  const kind = kindOfText(head.slice(0, HEAD_LENGTH));
  if (kind !== undefined) return kind;
  throw wholeFile(
    file,
    'has the keys of no file that firedrill reads',
    `say what it is meant to be: --kind ${FILE_KINDS.join('|')}`,
  );
}

/** Throws the mistakes, gives the warnings. */
async function read(
  file: string,
  kind: FileKind,
  reader: OwnReader,
  engine: Pick<Engine, 'source'>,
): Promise<Diagnostic[]> {
  if (kind === 'rules') {
    return loadRuleSet([{ file, text: readText(file, 'rule') }]).refused.map(({ line, name, reason }) => {
      return {
        file,
        line,
        column: 1,
        path: '',
        problem: `rule ${name} is left out: ${reason}`,
        remedy: 'name it in no scenario',
      };
    });
  }
  const readers = {
    scenario: () => (holdsPlan(file) ? readPlanScenario(file) : reader.read(file)),
    policy: async () => readPolicy(readText(file, kind), file, policyNames((await engine.source()).list())),
    configuration: () => readConfig(readText(file, kind), file),
    plan: () => readPlanFile(file),
    bundle: () => readBundle(file),
    history: () => readHistoryFile(file),
    accepted: () => readAcceptedFailures(file),
  };
  await readers[kind]();
  if (kind !== 'policy' && kind !== 'accepted') return [];
  const ofModels = (await engine.source()).list().filter(({ system }) => isBuiltIn(system));
  const symptoms = symptomEntriesIn(file, (scenario) => ofModels.some(({ id }) => id === scenario));
  return [...(kind === 'policy' ? policyWarnings(readText(file, kind), file) : []), ...symptoms];
}

function lintedText({ file, kind, mistakes, warnings }: Linted): string {
  const lines = [...mistakes, ...warnings.map((each) => ({ ...each, problem: `warning: ${each.problem}` }))].map(
    diagnosticText,
  );
  return `${[...lines, ...(mistakes.length === 0 ? [`${file}: no errors (${kind})`] : [])].join('\n')}\n`;
}
