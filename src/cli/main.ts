#!/usr/bin/env node
// The version gate stands before everything else: whatever is imported statically would be loaded by a Node that may
// not be able to read it, so this file imports nothing.

/** The oldest Node of `engines` in package.json. A test keeps the two equal. */
const NODE_MIN = '26.10.0';

/** No text of the user's is known before the real one is loaded. */
let terminalText = (text: string): string => text;

const version = process.versions.node;
if (version.localeCompare(NODE_MIN, 'en', { numeric: true }) < 0) {
  process.stderr.write(
    `firedrill: Node ${version} is too old, at least ${NODE_MIN} is needed\n` +
      '  remedy: npm ci installs the pinned one in a clone of firedrill, and `npm install --save-dev node` a current one in your project; npx and npm scripts then use it\n',
  );
  process.exitCode = 64;
} else {
  // Node would end with 1 on an error that nobody catches, and 1 says that a run failed.
  process.on('uncaughtException', lost);
  await start().catch(lost);
}

function lost(error: unknown): void {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  process.stderr.write(
    `firedrill: an error of firedrill itself, please report it (Node ${version}):\n${terminalText(text)}\n`,
  );
  process.exit(70);
}

async function start(): Promise<void> {
  (await import('../campaign/quick-load.ts')).loadQuickly();
  (await import('../campaign/started-as.ts')).noteStart(process.argv[1]!);
  await (await import('../campaign/workers/restart.ts')).restartWithWorkerFlags(process.argv.slice(2));
  ({ terminalText } = await import('../plan/publishing/text.ts'));
  const { processOutput } = await import('./terminal/output.ts');
  const { dispatch } = await import('./dispatch.ts');
  process.exitCode = await dispatch(process.argv.slice(2), processOutput());
}
