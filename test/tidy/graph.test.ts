import { describe, expect, it } from 'vitest';
import { deadFiles, eagerImports, fileCycles, layerCycles, webImportsOfLogs } from './graph.ts';
import { importsOf } from './imports.ts';
import { parse } from './source.ts';

describe('the graph tests refuse', () => {
  const files = (texts: Record<string, string>) =>
    Object.entries(texts).flatMap(([path, text]) => importsOf(parse(path, text)));

  it('a way from a command to the code of web services, unless it is taken on demand', () => {
    const found = webImportsOfLogs(
      files({
        'src/cli/main.ts': `import('./fuzz/fuzz.ts'); import('../commands/assembly/journeys.ts'); import('../web/races/a.ts')`,
        'src/cli/fuzz/fuzz.ts': `import type { A } from '../../web/races/a.ts'; import '../../system/run/a.ts'`,
        'src/commands/assembly/journeys.ts': `import '../../web/races/a.ts'`,
        'src/system/run/a.ts': `import '../../programs/servers/a.ts'`,
      }),
    );
    expect(found.map(({ path }) => path)).toEqual(['src/system/run/a.ts']);
  });

  it('value cycles but not erased ones, and layer cycles of any kind', () => {
    const value = files({
      'src/sim/a.ts': `import './b.ts'`,
      'src/sim/b.ts': `import './c.ts'`,
      'src/sim/c.ts': `export * from './a.ts'`,
    });
    expect(fileCycles(value)).toEqual([['src/sim/a.ts', 'src/sim/b.ts', 'src/sim/c.ts']]);
    const erased = files({ 'src/sim/a.ts': `import './b.ts'`, 'src/sim/b.ts': `import type { A } from './a.ts'` });
    expect(fileCycles(erased)).toEqual([]);
    const layered = files({
      'src/sim/a.ts': `import type { B } from '../plan/b.ts'`,
      'src/plan/c.ts': `import type { D } from '../sim/d.ts'`,
    });
    expect(layerCycles(layered)).toEqual([['plan', 'sim']]);
  });

  it('dead files, and a command that loads a layer before it looks at its arguments', () => {
    const graph = files({
      'src/cli/main.ts': `import './run.ts'; const t = await import('../report/tui/a.ts')`,
      'src/cli/run.ts': `import '../scenarios/a.ts'; import type { Us } from '../sim/time.ts'`,
      'src/sim/dead.ts': `import './time.ts'`,
      'test/x.test.ts': `import '../src/sim/tested.ts'`,
    });
    const paths = [
      'src/cli/main.ts',
      'src/cli/run.ts',
      'src/scenarios/a.ts',
      'src/report/tui/a.ts',
      'src/sim/time.ts',
      'src/sim/dead.ts',
      'src/sim/tested.ts',
      'test/x.test.ts',
    ];
    expect(deadFiles(paths, graph).map(({ path }) => path)).toEqual(['src/sim/dead.ts']);
    expect(eagerImports(graph).map(({ path, line }) => `${path}:${line}`)).toEqual(['src/cli/run.ts:1']);
  });
});
