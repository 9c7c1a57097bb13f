import { describe, expect, it } from 'vitest';
import { excerptOf } from '../../../src/system/explain/excerpt.ts';
import { Package } from '../../../src/system/project/package.ts';
import { rejectFramework } from '../../../src/system/project/scripts.ts';
import type { Boot } from '../../../src/web/init/boot.ts';
import { serviceVariables } from '../../../src/web/init/environment.ts';
import { settle } from '../../../src/web/init/settle.ts';
import { testFile } from '../../../src/web/init/templates.ts';
import { answersWith, bootWith, WORKING } from '../../support/init-situation.ts';
import { userProject } from '../../support/user-project.ts';

type Variables = Readonly<Record<string, string>>;

/** Settles a service that reads the variables in `source`, and prints an error or works. */
function settled(source: string, env: Variables, errorOf: (env: Variables) => string) {
  const observed = (source.match(/[A-Z_]{3,}/g) ?? []).map((variable) => ({ variable, isOwn: true }));
  const answers = answersWith({ service: { entry: 'server.js', args: [], env } }, source);
  return settle(answers, async ({ service }): Promise<Boot> => {
    const error = errorOf(service.env);
    return error === '' ? WORKING : bootWith({ observed, printed: [error] });
  });
}

describe('a guess', () => {
  const production = { NODE_ENV: 'production' };

  it('is taken back if it only leads to another error', async () => {
    const { setup, boot, undone } = await settled('env.MIRROR_URL', production, (env) =>
      env['MIRROR_URL'] ? 'bad mirror' : env['NODE_ENV'] === 'production' ? 'no licence' : 'wrong mode',
    );
    expect([setup.service.env, boot.printed]).toEqual([production, ['no licence']]);
    expect(undone!.join()).toMatch(/bad mirror.*wrong mode/);
  });

  it('stays if the next error can be repaired', async () => {
    const { setup } = await settled('env.POOL_SIZE', production, (env) =>
      env['NODE_ENV'] === 'production' ? 'no certificate' : env['POOL_SIZE'] ? '' : 'POOL_SIZE is required',
    );
    expect(setup.service.env).toEqual({ NODE_ENV: 'development', POOL_SIZE: '1000' });
  });

  it('gives no value to a switch', async () => {
    const source = 'use(env.BUCKET, env.QUIET, env.SKIP_EMAIL); if (env.STOP_EARLY) stop(); a = !!env.TRACE_URL';
    const { setup } = await settled(source, {}, (env) => (env['BUCKET'] ? '' : 'it broke; try STOP_EARLY'));
    expect(Object.keys(setup.service.env)).toEqual(['BUCKET']);
    expect(serviceVariables({ IGNORE_EXPIRY: '' }, ['USE_SECRET'], { port: 1 })).toEqual({
      PORT: '1',
      IGNORE_EXPIRY: '',
    });
  });
});

it('shows the first error whole, however much follows it', () => {
  const lines = (text: string): string[] => Array.from({ length: 50 }, (_, at) => text + at);
  const error = ["Error: Cannot find module 'png'", 'Require stack:', ...lines('- /app/file')];
  expect(excerptOf([...lines('starts '), ...error, ...lines('stops ')])).toEqual([
    ...error,
    '(35 more lines)',
    ...lines('stops ').slice(35),
  ]);
});

const packageWith = (manifest: object): Package =>
  new Package(userProject({ 'package.json': JSON.stringify(manifest), 'test/a.test.js': '' }));

it("writes a test that an old Jest can load, and that the project's suite skips", () => {
  const [, text] = testFile(answersWith({ runner: 'jest', own: packageWith({}) }));
  const outcomeWith = (env: Variables): string[] => {
    const seen: string[] = [];
    const test = Object.assign(() => seen.push('runs'), { skip: () => seen.push('skipped') });
    new Function('require', 'test', 'process', text)((name: string) => seen.push(name), test, { env });
    return seen;
  };
  expect(outcomeWith({})).toEqual(['child_process', 'skipped']);
  expect(outcomeWith({ FIREDRILL_SEEDS: '5' })).toEqual(['child_process', 'runs']);
});

it('keeps its test away from another runner', () => {
  const own = packageWith({ devDependencies: { mocha: '8' } });
  expect(testFile(answersWith({ runner: 'node', own }))[0]).toBe('firedrill.check.mjs');
});

it('names a framework that cannot run', () => {
  expect(() => rejectFramework([packageWith({ scripts: { start: 'dotenv next start' } })])).toThrow('Next.js');
});
