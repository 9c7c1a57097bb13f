/** A binary prints the paths that its sources had on the machine that built it. An entry must hold on other machines too. */
import { dirname, resolve } from 'node:path';
import { readFacts, writeFacts } from '../../../plan/finding-facts.ts';
import type { Finding } from '../../../plan/result.ts';
import { activeConfig } from '../../active-config.ts';

/** Only a place in the code has a line number. The paths of data files stay whole. */
const SOURCE_FILE = /(?<![\w@+!~./-])[\w@+!~./-]+\.(?:rs|go|zig|[ch](?:c|h|pp|xx)?)(?=:\d)/g;
/** Where Cargo and Go keep libraries, and where a project keeps its copies of them. */
const LIBRARIES = /^(?:.*\/)?(?:registry\/src\/[^/]+|git\/checkouts|pkg\/mod|vendor)\//;
/** What a cache adds to a library's name, and a copy lacks: Cargo's version or revision, and Go's version. */
const VERSION = /(?<=^[^/]+)(?:-\d+\.\d+\.\d+[^/]*|-[\da-f]{16}\/[\da-f]{7,})(?=\/)|@v\d[^/]*/;

/** The path from the library's name on, or from the project's folder on. */
function portablePath(path: string): string {
  const config = activeConfig()?.file;
  const project = config === undefined ? '' : `${resolve(dirname(config))}/`;
  const own = path.startsWith(project) ? path.slice(project.length) : path;
  return LIBRARIES.test(own) ? own.replace(LIBRARIES, '').replace(VERSION, '') : own;
}

/** Undefined if the finding's lines name no such folder. */
export function withoutBuildFolders(finding: Finding): Finding | undefined {
  const { line, error, printed, lastWords, linesAround } = readFacts(finding.args);
  const portable = (text: string): string => text.replace(SOURCE_FILE, portablePath);
  const texts = [line, error, printed, lastWords, ...(linesAround ?? [])];
  if (texts.every((text) => typeof text !== 'string' || portable(text) === text)) return undefined;
  const facts = {
    line: typeof line === 'string' ? portable(line) : line,
    error: error && portable(error),
    printed: printed && portable(printed),
    lastWords: lastWords && portable(lastWords),
    linesAround: linesAround?.map(portable),
  };
  return { ...finding, args: writeFacts(facts, finding.args) };
}
