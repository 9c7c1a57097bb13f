import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { plant } from '../../programs/node/loading/trees.ts';

const OBSERVER = new URL('../../../src/web/init/observer.ts', import.meta.url).href;

it("reports Joi's complaints in the forms of old and new releases, and throws nothing into the service", () => {
  const cwd = plant({
    'node_modules/joi/lib/errors.js': 'exports.process = (path) => ({ details: [{ path, message: "is required" }] })',
    'main.cjs': "for (const path of ['a.b', ['c', 0], null]) require('joi/lib/errors').process(path)",
  });
  const printed = execFileSync(process.execPath, ['--import', OBSERVER, 'main.cjs'], { cwd, encoding: 'utf8' });
  expect(printed.match(/(?<="invalid":\{"path":)\[.*?\]/g)).toEqual(['["a","b"]', '["c","0"]']);
});
