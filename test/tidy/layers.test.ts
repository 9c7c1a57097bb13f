import { describe, expect, it } from 'vitest';
import { importsOf } from './imports.ts';
import { layerFindings } from './layers.ts';
import { parse } from './source.ts';

describe('the layer test refuses', () => {
  const judge = (path: string, text: string): string[] =>
    layerFindings(importsOf(parse(path, text))).map(({ message }) => message);

  it.each([
    [
      'src/sim/a.ts',
      `import '../plan/b.ts'`,
      'sim may not import plan, which is above it; see test/tidy/layer-table.ts',
    ],
    [
      'src/sim/a.ts',
      `import type { B } from '../cluster/vsr/b.ts'`,
      'sim may not import cluster/vsr, which is above it; see test/tidy/layer-table.ts',
    ],
    [
      'src/plan/a.ts',
      `import { b } from '../sim/b.ts'`,
      'plan may import only types of sim; see test/tidy/layer-table.ts',
    ],
    [
      'src/cluster/vsr/a.ts',
      `export * from '../raft/b.ts'`,
      'cluster/vsr may not import cluster/raft; see test/tidy/layer-table.ts',
    ],
    [
      'src/cluster/kimberlite/a.ts',
      `export { b } from '../aitbc/b.ts'`,
      'cluster/kimberlite may not import cluster/aitbc; see test/tidy/layer-table.ts',
    ],
    [
      'src/faults/a.ts',
      `type B = import('../cluster/vsr/b.ts').B`,
      'faults may not import cluster/vsr, which is above it; see test/tidy/layer-table.ts',
    ],
    [
      'src/cluster/vsr/properties/a.ts',
      `import { b } from '../b.ts'`,
      'cluster/<protocol>/properties may import only types of cluster/vsr; see test/tidy/layer-table.ts',
    ],
    [
      'src/report/a.ts',
      `const b = await import('../scenarios/b.ts')`,
      'report may not import scenarios; see test/tidy/layer-table.ts',
    ],
    [
      'src/platform/alerts/a.ts',
      `import b = require('../../campaign/storage/database/b.ts')`,
      'platform/alerts may not import campaign/storage/database, which is above it; see test/tidy/layer-table.ts',
    ],
    [
      'src/report/tui/a.ts',
      `new URL('../../cli/b.ts', import.meta.url)`,
      'report/tui may not import cli, which is above it; see test/tidy/layer-table.ts',
    ],
    ['src/cli/a.ts', `import '../../test/b.ts'`, 'cli may not import test/b.ts; see test/tidy/layer-table.ts'],
    ['src/sim/a.ts', `import 'node:fs'`, 'sim may not import node:fs; see test/tidy/layers.ts'],
    ['src/scenarios/plan.ts', `import 'fs/promises'`, 'scenarios may not import node:fs; see test/tidy/layers.ts'],
    ['src/cli/a.ts', `import { RE2JS } from 're2js'`, 'cli may not import re2js; see test/tidy/layers.ts'],
    [
      'src/cli/a.ts',
      `import 'left-pad'`,
      'left-pad is not listed in test/tidy/layers.ts: say there which layers may import it',
    ],
    [
      'src/cli/gate/a.ts',
      `import '../fuzz/b.ts'`,
      'the command gate may not import the command fuzz; move what they share to a lower layer',
    ],
    [
      'src/system/a.ts',
      `import '../replicated/b.ts'`,
      'system may not import replicated, which is above it; see test/tidy/layer-table.ts',
    ],
    [
      'src/replicated/a.ts',
      `import type { B } from '../web/races/b.ts'`,
      'replicated may not import web/races, which is above it; see test/tidy/layer-table.ts',
    ],
    [
      'src/system/http/a.ts',
      `import '../run/b.ts'`,
      'system/http may not import system/run; see test/tidy/layer-table.ts',
    ],
    ['src/system/run/a.ts', `import '../odd/b.ts'`, 'system/odd is not listed in test/tidy/layer-table.ts'],
    ['src/odd/a.ts', `import './b.ts'`, 'src/odd/a.ts stands in no layer; see test/tidy/layer-table.ts'],
  ])('%s: %s', (path, text, message) => {
    expect(judge(path, text)).toEqual([message]);
  });

  it.each([
    ['src/plan/a.ts', `import type { Us } from '../sim/time.ts'`],
    ['src/plan/a.ts', `import { type Us, type Event } from '../sim/time.ts'`],
    ['src/cluster/vsr/properties/a.ts', `export type { B } from '../b.ts'`],
    ['src/cluster/vsr/properties/a.ts', `import { b } from '../observe.ts'`],
    [
      'src/cluster/kimberlite/a.ts',
      `import '../vsr/b.ts'; import '../storage/b.ts'; import './c.ts'; import '../../engine/system.ts'`,
    ],
    ['src/scenarios/a.ts', `import 're2js'; import '../platform/alerts/b.ts'`],
    ['src/cli/a.ts', `import 'node:fs'; const b = await import('../report/tui/b.ts')`],
  ])('but not %s: %s', (path, text) => {
    expect(judge(path, text)).toEqual([]);
  });

  it('an import whose name is computed', () => {
    expect(() => importsOf(parse('src/cli/a.ts', 'const b = await import(name)'))).toThrow(
      'src/cli/a.ts:1 imports a computed name',
    );
  });
});
